package suite

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

const (
	// A nomination is withdrawn once its node has refused the pod for this long, unless it lacks GPUs.
	longRefusal = 2 * time.Minute
	sceneLabel  = "e2e.shikiri.dev/scene"
)

// refusalScene is a scene in which a node refuses its nominated pod. Each has its own nodes and tenants, so that
// several can wait together.
type refusalScene struct {
	name    string
	devices eightDevices
	isGroup bool
	// begin returns once the refusal has begun. Its result plays the rest of the scene.
	begin func(*refusalScene) (finish func())

	b               *bed.Bed
	victims, spared []*kube.Pod
}

// playRefusals begins all scenes, lets that time pass, and finishes each in a subtest.
func playRefusals(t *testing.T, lasting time.Duration, scenes []*refusalScene) {
	bed.FullOnly(t)
	b := bed.Make(t, bed.Setup{Direct: true, Args: []string{"--reclaim", "evict"}, Tenants: []bed.Tenant{{Name: "guest"}},
		Policy: map[string]map[string]any{"reclaim": {"perMinute": 60}, "queue": {"maxReserved": "1"}}})
	b.GrantAlso("deploy/manifests/reclaim")
	var finishes []func()
	for _, s := range scenes {
		s.b = b
		finishes = append(finishes, s.begin(s))
	}
	time.Sleep(lasting)
	for i, s := range scenes {
		b.Run(s.name, func(*testing.T) {
			finishes[i]()
			onlyEvicted(b, append(s.spared, s.victims...), s.victims...)
		})
	}
}

// addNode returns the full name of a new node. The first letter of the given name is its zone.
func (s *refusalScene) addNode(name string) string {
	node := kubelet.Node{Name: s.name + "-" + name, Shape: s.devices.shape, Labels: map[string]string{sceneLabel: s.name, zoneLabel: name[:1]}}
	s.b.AddNodes(node)
	return node.Name
}

// addTenant returns the full name of a new tenant that lends its whole guarantee.
func (s *refusalScene) addTenant(name string, guaranteed, ceiling int) string {
	name = s.name + "-" + name
	s.b.MakeNamespace(name)
	s.b.Guard(name, true)
	s.b.Change(bed.Tenant{Name: name, Quota: map[string]bed.Limit{
		s.devices.resource: {Guaranteed: fmt.Sprint(guaranteed), Lendable: fmt.Sprint(guaranteed), Ceiling: fmt.Sprint(ceiling)}}})
	return name
}

// pod creates a pod that can run only on the scene's nodes.
func (s *refusalScene) pod(tenant, name string, n, priority int, options ...bed.Option) *kube.Pod {
	return s.b.Create(request{s.devices.resource, n, options}.with(bed.WithPriority(priority), bed.Selecting(sceneLabel, s.name)).pod(tenant, name))
}

// fill runs a pod on all devices of the node.
func (s *refusalScene) fill(node, tenant string, priority int, options ...bed.Option) *kube.Pod {
	return resident(s.b, tenant, node, s.devices.resource, 8, priority, append(options, pinnedTo(node))...)
}

// addVictim fills the node with a borrower that terminates until the scene stops it.
func (s *refusalScene) addVictim(node string) *kube.Pod {
	victim := s.fill(node, "guest", cheapest, bed.WithGrace(110), bed.StoppingFor(time.Hour))
	s.b.T.Cleanup(func() { s.b.Fleet.StopContainers(victim) })
	s.victims = append(s.victims, victim)
	return victim
}

func (s *refusalScene) stop(victim *kube.Pod) {
	s.b.Fleet.StopContainers(victim)
	bed.Await(s.b.T, victim.Key()+" is gone", bed.Patience, func() bool { return s.b.Now(victim) == nil })
}

// replace also submits the victim again. That pod would start on the freed GPUs if the nomination ended.
func (s *refusalScene) replace(victim *kube.Pod) {
	s.stop(victim)
	s.spared = append(s.spared, s.pod("guest", victim.Metadata.Name, 8, cheapest))
}

// addKeeper adds a node with a guaranteed pod. kube-scheduler takes that for a victim, and so keeps a refused nomination.
func (s *refusalScene) addKeeper() {
	s.spared = append(s.spared, s.fill(s.addNode("b-kept"), s.addTenant("keeper", 8, 8), cheap))
}

// preempt adds a node with a victim, and returns once a pod of the tenant has preempted there. kube-scheduler preempts
// for a group only if one member is missing, so a group's pod replaces a lost member.
func (s *refusalScene) preempt(tenant, name string, options ...bed.Option) (pod, victim *kube.Pod, node string) {
	node = s.addNode(name)
	if s.isGroup {
		options = append(options, inGroup("job", 2))
		member := request{s.devices.resource, 8, options}.with(bed.WithPriority(dear))
		first := s.b.Create(member.with(pinnedTo(s.addNode("a-member"))).pod(tenant, "first"))
		lost := s.b.Create(member.with(pinnedTo(node)).pod(tenant, "lost"))
		s.b.Running(first)
		s.b.Running(lost)
		s.b.Delete(lost)
		s.spared = append(s.spared, first)
	}
	victim = s.addVictim(node)
	return s.nominate(tenant, name, options...), victim, node
}

// nominate returns a new pod once it is nominated, and shikirid has seen that its victim is terminating.
func (s *refusalScene) nominate(tenant, name string, options ...bed.Option) *kube.Pod {
	// For 200 ms after an eviction, preemption leaves pods to reclaim, which does not nominate them.
	time.Sleep(time.Second)
	pod := s.pod(tenant, name, 8, dear, options...)
	bed.Await(s.b.T, pod.Key()+" is nominated", bed.Patience, func() bool { return s.b.Now(pod).Status.NominatedNodeName != "" })
	awaitExplanation(s.b, pod, "whose grace period ends by")
	return pod
}

func TestALastingRefusalEndsANomination(t *testing.T) {
	playRefusals(t, longRefusal, []*refusalScene{
		{name: "grant", begin: expireGrant, devices: eightGPUs},
		{name: "grant-mig", begin: expireGrant, devices: eightSlices},
		{name: "grant-group", begin: expireGrant, devices: eightGPUs, isGroup: true},
		{name: "cordon", begin: cordonNominatedNode, devices: eightGPUs},
		{name: "cordon-mig", begin: cordonNominatedNode, devices: eightSlices},
		{name: "cordon-group", begin: cordonNominatedNode, devices: eightGPUs, isGroup: true},
	})
}

// The nominated pod can no longer start, and another tenant's guaranteed pod needs the empty node.
func expireGrant(s *refusalScene) func() {
	guarantee := 0
	if s.isGroup {
		guarantee = 8 // Otherwise the other tenant would reclaim from the running member at once.
	}
	tenant := s.addTenant("borrower", guarantee, guarantee+4)
	grantUntil := func(until time.Time) {
		s.b.Must(s.b.Daemon.Apply(fmt.Sprintf(`{apiVersion: shikiri.dev/v1, kind: Grant, metadata: {name: %s},
  spec: {tenant: %[1]s, unit: %s, ceiling: 4, until: %q, reason: deadline}}`, tenant, s.devices.resource, until.UTC().Format(time.RFC3339))))
	}
	grantUntil(time.Now().Add(time.Hour))
	s.addKeeper()
	// The quota oracle knows no grants, so it must ignore these pods.
	pod, victim, node := s.preempt(tenant, "a", bed.Foreign())
	expiry := time.Now().Add(2 * time.Second)
	grantUntil(expiry)
	time.Sleep(time.Until(expiry))
	s.stop(victim)
	small := s.pod(s.addTenant("lender", 2, 2), "small", 2, 0)
	s.b.Waiting(small)
	awaitNomination(s.b, pod, node)
	return func() { s.b.Running(small) }
}

// The other borrower has the nominated pod's priority, so only reclaim can evict it.
func cordonNominatedNode(s *refusalScene) func() {
	s.addKeeper()
	s.victims = append(s.victims, s.fill(s.addNode("a-lent"), "guest", dear))
	pod, victim, node := s.preempt(s.addTenant("lender", 16, 16), "a")
	s.b.Must(s.b.Admin.Merge("/api/v1/nodes/"+node, fieldPatch("spec", "unschedulable", true)))
	// The watches show this node after the cordon.
	s.b.AddNodes(kubelet.Node{Name: s.name + "-marker", Shape: s.devices.shape})
	s.fill(s.name+"-marker", "guest", urgent)
	s.stop(victim)
	return func() { s.b.Running(pod) }
}

// These refusals outlast the ten seconds after which a nomination that lacks GPUs is withdrawn, and a round of reclaim.
func TestABriefRefusalCostsNoEviction(t *testing.T) {
	playRefusals(t, 30*time.Second, []*refusalScene{
		{name: "spread", begin: freeOneZoneFirst, devices: eightGPUs},
		{name: "cpu", begin: takeNominatedCPUs, devices: eightGPUs},
		{name: "not-ready", begin: cutOffNominatedNode, devices: eightGPUs},
	})
}

// The second replica in zone a cannot start before one in zone b has.
func freeOneZoneFirst(s *refusalScene) func() {
	s.addKeeper()
	for _, name := range []string{"a-0", "a-1", "b-0", "b-1"} {
		s.addVictim(s.addNode(name))
	}
	service := podSet{s.b, s.addTenant("serve", 0, 32), "web"}
	for i := range 4 {
		s.nominate(service.tenant, fmt.Sprint("web-", i), ofOneService, bed.Labelled(bed.App, "web"), func(pod *kube.Pod) {
			pod.Spec.TopologySpreadConstraints = []any{object{"maxSkew": 1, "topologyKey": zoneLabel,
				"whenUnsatisfiable": "DoNotSchedule", "labelSelector": object{"matchLabels": object{bed.App: "web"}}}}
		})
	}
	s.replace(s.victims[0])
	s.replace(s.victims[1])
	awaitBound(1, service)
	return func() {
		service.expectBound(1)
		s.replace(s.victims[2])
		s.replace(s.victims[3])
		awaitBound(4, service)
	}
}

// An urgent pod without GPUs leaves too few of the node's 128 CPUs.
func takeNominatedCPUs(s *refusalScene) func() {
	s.addKeeper()
	pod, victim, node := s.preempt(s.addTenant("borrower", 0, 8), "a", bed.WithCPU(100))
	urgentPod := resident(s.b, "guest", "urgent", "", 0, urgent, bed.WithCPU(100), pinnedTo(node))
	s.replace(victim)
	return func() {
		s.b.Delete(urgentPod)
		s.b.Running(pod)
	}
}

// Without its nomination, the pod would reclaim the other borrower's node.
func cutOffNominatedNode(s *refusalScene) func() {
	s.addKeeper()
	s.spared = append(s.spared, s.fill(s.addNode("a-lent"), "guest", dear))
	pod, victim, node := s.preempt(s.addTenant("lender", 8, 8), "a")
	s.b.Must(s.b.Fleet.CutOff(node))
	reconnect := sync.OnceFunc(func() { s.b.Must(s.b.Fleet.Return(node)) })
	s.b.T.Cleanup(reconnect)
	return func() {
		reconnect()
		s.replace(victim)
		s.b.Running(pod)
	}
}
