package suite

import (
	"slices"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

// The borrower has no guarantee, so reclaim may evict any of its pods.
var borrower = bed.Tenant{Name: "borrower", Quota: map[string]bed.Limit{bed.Equivalents: {Guaranteed: "0", Ceiling: "32"}}}

var inOneZone = bed.Annotated("shikiri.dev/pod-group-topology", zoneLabel)

// zonalNode has 8 GPUs. The first letter of its name is its zone.
func zonalNode(name string, nics int) kubelet.Node {
	shape := gpu.Whole(8)
	shape.NICs = nics
	return kubelet.Node{Name: name, Shape: shape, Labels: map[string]string{zoneLabel: name[:1]}}
}

// nodeSelectorFor is a NodeSelector with one term.
func nodeSelectorFor(label, value string) object {
	return object{"nodeSelectorTerms": []any{object{"matchExpressions": []any{
		object{"key": label, "operator": "In", "values": []string{value}}}}}}
}

// awaitOn waits until the set has one bound pod for each of these nodes, in the order of the pods' names.
func (s podSet) awaitOn(nodes ...string) {
	s.b.T.Helper()
	awaitBound(len(nodes), s)
	var got []string
	for _, pod := range s.bound() {
		got = append(got, pod.Spec.NodeName)
	}
	if !slices.Equal(got, nodes) {
		s.b.T.Fatalf("%s is on %v, want %v", s, got, nodes)
	}
}

// expectNoPartialStart checks that a group which cannot start leaves that many nodes to another tenant.
func expectNoPartialStart(group podSet, nodes int) {
	b := group.b
	b.T.Helper()
	bed.Await(b.T, "kube-scheduler has tried every member", bed.Patience, func() bool {
		return !slices.ContainsFunc(group.all(), func(pod kube.Pod) bool { return pod.Condition("PodScheduled") == nil })
	})
	other := submitPods(b, "blue", "other", nodes, gpus(8))
	awaitBound(nodes, group, other)
	group.expectBound(0)
}

func withRDMA(pod *kube.Pod) { pod.Spec.Containers[0].Resources.Limits[gpu.RDMA] = "1" }

func TestGroupsThatNeedRDMA(t *testing.T) {
	b := bed.Make(t, bed.Setup{Direct: true, Tenants: strangers(),
		Nodes: []kubelet.Node{zonalNode("a-0", 0), zonalNode("a-1", 1), zonalNode("b-0", 1), zonalNode("b-1", 1)}})
	submit := func(size int, options ...bed.Option) podSet {
		return submitPods(b, "red", "group", size, gpus(8, withRDMA, inGroup("group", size)).with(options...))
	}
	scenario(b, "on every node that has it", func() { awaitBound(3, submit(3)) })
	scenario(b, "in the zone that has enough", func() { awaitBound(2, submit(2, inOneZone)) })
	scenario(b, "one adapter for each member", func() {
		awaitBound(3, submitPods(b, "red", "group", 3, gpus(1, withRDMA, inGroup("group", 3))))
	})
	scenario(b, "one node too few", func() { expectNoPartialStart(submit(4), 4) })
}

func inZoneOf(label, value string) bed.Option {
	return func(pod *kube.Pod) {
		pod.Spec.Affinity = object{"podAffinity": object{"requiredDuringSchedulingIgnoredDuringExecution": []any{object{
			"topologyKey": zoneLabel, "labelSelector": object{"matchLabels": object{label: value}}}}}}
	}
}

func asLeader(pod *kube.Pod) { pod.Metadata.Labels["role"] = "leader" }

// Packing prefers the small node, whose zone cannot hold the group.
func TestAGroupWithAffinityToItself(t *testing.T) {
	small := zonalNode("a-0", 0)
	small.Shape = gpu.Whole(4)
	b := bed.Make(t, bed.Setup{Direct: true, Tenants: []bed.Tenant{lender, borrower}, Args: []string{"--reclaim", "evict"},
		Nodes: []kubelet.Node{small, zonalNode("b-0", 0)}})
	b.GrantAlso("deploy/manifests/reclaim")
	inEmptyAndFullCluster := func(name string, start func()) {
		scenario(b, name, start)
		scenario(b, name+" by reclaim", func() {
			runPods(b, borrower.Name, "borrowed", 1, gpus(8))
			start()
		})
	}
	inEmptyAndFullCluster("beside each other", func() {
		members := gpus(4, inGroup("group", 2), inZoneOf("shikiri.dev/pod-group", "group"))
		submitPods(b, lender.Name, "group", 2, members).awaitOn("b-0", "b-0")
	})
	inEmptyAndFullCluster("beside a leader", func() {
		workers := submitPods(b, lender.Name, "worker", 2, gpus(3, inGroup("led", 3), inZoneOf("role", "leader")))
		submitPods(b, lender.Name, "leader", 1, gpus(1, inGroup("led", 3), asLeader)).awaitOn("b-0")
		workers.awaitOn("b-0", "b-0")
	})
}

// The scheduler's profile allows only the middle zone, and neither pods nor nodes show that.
func TestAConstraintThatOnlyTheSchedulerKnows(t *testing.T) {
	b := bed.Make(t, bed.Setup{Idle: true, Direct: true, Tenants: append(strangers(), lender, borrower),
		Nodes: []kubelet.Node{zonalNode("a-0", 0), zonalNode("b-0", 0), zonalNode("c-0", 0)}})
	b.Must(b.Daemon.Start())
	config := b.SchedulerConfig("second", "--scheduler-name", bed.SchedulerName)
	profile := config["profiles"].([]any)[0].(object)
	profile["pluginConfig"] = append(profile["pluginConfig"].([]any), object{"name": "NodeAffinity", "args": object{
		"addedAffinity": object{"requiredDuringSchedulingIgnoredDuringExecution": nodeSelectorFor(zoneLabel, "b")}}})
	b.Schedule("scheduler", config)

	scenario(b, "a group with a topology", func() {
		submitPods(b, "red", "group", 2, gpus(1, inGroup("group", 2), inOneZone)).awaitOn("b-0", "b-0")
	})
	scenario(b, "a group that needs two nodes", func() {
		expectNoPartialStart(submitPods(b, "red", "group", 2, gpus(8, inGroup("group", 2))), 1)
	})
	scenario(b, "a reservation", func() {
		halves := runPods(b, borrower.Name, "half", 2, gpus(4)).bound()
		large := submitPods(b, lender.Name, "large", 1, gpus(8))
		awaitReservation(large, "b-0")
		endPods(b, halves[0])
		small := submitPods(b, borrower.Name, "small", 1, gpus(1))
		small.awaitRejection("")
		small.expectBound(0)
		endPods(b, halves[1])
		large.awaitOn("b-0")
	})
}

func awaitReservation(set podSet, node string) {
	set.b.T.Helper()
	bed.Await(set.b.T, set.String()+" reserves "+node, 2*bed.Patience, func() bool {
		var waiting kube.List[struct{ ReservedNodes []string }]
		set.b.Must(set.b.Daemon.Get("/waiting?namespace="+set.tenant, &waiting))
		return len(waiting.Items) == 1 && slices.Equal(waiting.Items[0].ReservedNodes, []string{node})
	})
}
