package suite

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

// Whoever kube-scheduler evicts without us, it evicts with us, and the pod gets the same node. Each random
// cluster stands twice in this one, told apart by a label of its nodes: in one copy a scheduler that asks
// nobody places the urgent pod, in the other ours.
func TestPreemptLikeKubernetes(t *testing.T) {
	const alone = "alone"
	clusters := 8
	if bed.IsFull() {
		clusters = 20
	}
	b := bed.Make(t, bed.Setup{Open: true, Tenants: []bed.Tenant{{Name: "red", Domain: "friends"}, {Name: "blue", Domain: "friends"}}})
	b.StockScheduler(alone, alone)
	var theirs, ours []*world
	for seed := range uint64(clusters) {
		theirs = append(theirs, newWorld(seed, "theirs", alone))
		ours = append(ours, newWorld(seed, "ours", bed.SchedulerName))
	}
	populate(b, append(slices.Clone(theirs), ours...))
	if n, err := b.Daemon.Metric("shikiri_extender_requests_total", `verb="preempt"`); err != nil || n < float64(clusters) {
		t.Errorf("we were asked %.0f times (%v), so this shows little", n, err)
	}
	alive := map[string]string{}
	for _, pod := range b.Pods() {
		alive[pod.Metadata.Name] = pod.Spec.NodeName
	}
	for seed := range clusters {
		t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
			want, got := theirs[seed].fate(alive), ours[seed].fate(alive)
			if want != got {
				t.Errorf("without us: %s\nwith us: %s", want, got)
			}
			t.Log(want)
		})
	}
}

const worldLabel = "e2e.shikiri.dev/world"

// world is one copy of a random cluster, full but for CPUs, and a pod that is urgent there.
type world struct {
	name      string
	nodes     []kubelet.Node
	residents []*kube.Pod
	urgent    *kube.Pod

	chance *rand.Rand
	ages   []int // each a pod's own, so that there is one best choice
}

// What nodes are made of, and may be asked for in one pod.
var worldShapes = []gpu.Shape{gpu.Whole(4), gpu.Whole(2), gpu.Mixed(1, "all-1g.10gb"), gpu.Mixed(2, "all-balanced")}

const (
	podsPerWorld = 100 // at most
	cpusPerPod   = 14  // fewer than that; a node has room for them all
)

func newWorld(seed uint64, copy, scheduler string) *world {
	w := &world{name: fmt.Sprintf("%s-%d", copy, seed), chance: rand.New(rand.NewPCG(seed, seed))}
	w.ages = w.chance.Perm(podsPerWorld)
	priority := dear + w.chance.IntN(urgent-dear+1)
	// On the first node all are cheaper, so there is a choice at all.
	first := w.addNode(priority - 1)
	for range 2 + w.chance.IntN(3) {
		w.addNode(urgent)
	}
	offers := first.Offers()
	resource := slices.Sorted(maps.Keys(offers))[w.chance.IntN(len(offers))]
	w.urgent = w.pod("urgent", resource, 1+w.chance.IntN(min(2, offers[resource])), bed.By(scheduler),
		bed.WithPriority(priority), bed.WithCPU(1+w.chance.IntN(first.CPUs)), bed.Selecting(worldLabel, w.name))
	return w
}

func (w *world) addNode(highest int) gpu.Shape {
	shape := worldShapes[w.chance.IntN(len(worldShapes))]
	node := kubelet.Node{Name: fmt.Sprintf("%s-node-%d", w.name, len(w.nodes)), Shape: shape, Labels: map[string]string{worldLabel: w.name}}
	w.nodes = append(w.nodes, node)
	offers := shape.Offers()
	for _, resource := range slices.Sorted(maps.Keys(offers)) {
		for left := offers[resource]; left > 0; {
			n := 1 + w.chance.IntN(min(3, left))
			w.addResident(node.Name, resource, n, highest)
			left -= n
		}
	}
	w.addResident(node.Name, "", 0, highest)
	return shape
}

func (w *world) addResident(node, resource string, n, highest int) {
	i := len(w.residents)
	w.residents = append(w.residents, w.pod(fmt.Sprintf("pod-%d", i), resource, n, bed.OnNode(node), bed.Foreign(),
		bed.WithPriority(w.chance.IntN(highest+1)), bed.WithCPU(w.chance.IntN(cpusPerPod)), bed.Aged(time.Duration(1+w.ages[i])*time.Hour)))
}

func (w *world) pod(name, resource string, n int, options ...bed.Option) *kube.Pod {
	return bed.NewPod([]string{"red", "blue"}[w.chance.IntN(2)], w.name+"-"+name, resource, n, options...)
}

// fate says where the urgent pod is and who isn't there any more, in words that both copies have.
func (w *world) fate(alive map[string]string) string {
	words := []string{"urgent on " + alive[w.urgent.Metadata.Name] + ", evicted"}
	for _, pod := range w.residents {
		if _, there := alive[pod.Metadata.Name]; !there {
			words = append(words, pod.Metadata.Name)
		}
	}
	return strings.ReplaceAll(strings.Join(words, " "), w.name+"-", "")
}

// populate returns when all urgent pods run and nobody is leaving any more.
func populate(b *bed.Bed, worlds []*world) {
	b.T.Helper()
	var residents, urgent []*kube.Pod
	for _, w := range worlds {
		b.AddNodes(w.nodes...)
		residents = append(residents, w.residents...)
		urgent = append(urgent, w.urgent)
	}
	settled := func() bool {
		return !slices.ContainsFunc(b.Pods(), func(pod kube.Pod) bool {
			return pod.Status.Phase != "Running" || pod.Metadata.DeletionTimestamp != nil
		})
	}
	b.CreateAll(residents)
	bed.Await(b.T, "the residents run", 2*bed.Patience, settled)
	b.CreateAll(urgent)
	bed.Await(b.T, "the urgent pods run", 2*bed.Patience, settled)
}
