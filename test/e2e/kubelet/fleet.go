// Package kubelet plays the kubelets of all the fake nodes of a test. Nothing runs, but what a kubelet
// would report of its pods is reported, devices are given out as NVIDIA's device plugin gives them out,
// and it is remembered who got which.
package kubelet

import (
	"context"
	"math/rand/v2"
	"sync"

	"shikiri.dev/e2e/kube"
)

// Annotations on a pod that steer the fake kubelet; the values are durations.
const (
	RunFor   = "e2e.shikiri.dev/run-for"   // then it has Succeeded
	LoadTime = "e2e.shikiri.dev/load-time" // It holds its devices for so long before it runs and is ready.
	StopTime = "e2e.shikiri.dev/stop-time" // from the deletion to the end of its containers
	KillTime = "e2e.shikiri.dev/kill-time" // the same, but the pod has then Failed
	HangTime = "e2e.shikiri.dev/hang-time" // Its containers need so much longer to stop, whatever its grace period is.
	Age      = "e2e.shikiri.dev/age"       // how long it has run already when it comes to its node
)

// Watcher is told of every device given out and returned, in the order in which it happened. It is
// called under the fleet's lock, so it has to be quick and may not call back.
type Watcher interface {
	Given(*Holding)
	Returned(*Holding)
}

// Fleet is all fake nodes of one API server.
type Fleet struct {
	client   *kube.Client
	policy   Policy
	watchers []Watcher
	calls    chan struct{} // one token for each call to the API server that may be under way

	mu       sync.Mutex
	chance   *rand.Rand
	machines map[string]*machine
	runs     map[string]*run // by pod UID
	refused  []Refused
}

// Refused is a pod that a kubelet had to turn away: a scheduler promised it what wasn't there.
type Refused struct{ Pod, Node, Reason, Message string }

const callsAtOnce = 16

// Start plays the kubelets until ctx ends. The same seed lets chance choose the same devices.
func Start(ctx context.Context, client *kube.Client, policy Policy, seed uint64, watchers ...Watcher) *Fleet {
	f := &Fleet{client: client, policy: policy, watchers: watchers, calls: make(chan struct{}, callsAtOnce),
		chance: rand.New(rand.NewPCG(seed, seed)), machines: map[string]*machine{}, runs: map[string]*run{}}
	go kube.Follow(ctx, client, "/api/v1/pods", nil, func(pod kube.Pod, gone bool) { f.see(ctx, &pod, gone) })
	return f
}

// see starts the life of a pod that is new on one of our nodes, and tells a life what it has to know.
func (f *Fleet) see(ctx context.Context, pod *kube.Pod, gone bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	r := f.runs[pod.Metadata.UID]
	if r == nil && !gone && !pod.Ended() {
		m := f.machines[pod.Spec.NodeName]
		if m == nil {
			return
		}
		r = newRun(f, m, pod)
		f.runs[pod.Metadata.UID] = r
		go r.live(ctx)
	}
	if r == nil {
		return
	}
	switch {
	case gone:
		r.gone.happen()
		delete(f.runs, pod.Metadata.UID)
	case pod.Metadata.DeletionTimestamp != nil && graceful(pod):
		r.stopTime.Store(int64(max(duration(pod, StopTime), duration(pod, KillTime))))
		r.isKilled.Store(duration(pod, KillTime) > 0 && !r.complete.hasHappened())
		r.deletion.happen()
	}
}

// StopContainers ends the pod's containers now, even if they are slow to stop or hang.
func (f *Fleet) StopContainers(pod *kube.Pod) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r := f.runs[pod.ID()]; r != nil {
		r.complete.happen()
	}
}

// Complete lets all these pods succeed now. It does nothing, and returns false, if one of them is being deleted or is gone.
func (f *Fleet) Complete(pods []*kube.Pod) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, pod := range pods {
		if r := f.runs[pod.ID()]; r == nil || r.deletion.hasHappened() {
			return false
		}
	}
	for _, pod := range pods {
		f.runs[pod.ID()].complete.happen()
	}
	return true
}

// graceful says that the API server leaves the pod's end to its kubelet. Without a grace period it takes
// the pod out right after this event.
func graceful(pod *kube.Pod) bool {
	seconds := pod.Metadata.DeletionGracePeriodSeconds
	return seconds != nil && *seconds > 0
}

// give admits the pod or turns it away.
func (f *Fleet) give(m *machine, pod *kube.Pod, claims []kube.ResourceClaim) (*Holding, *refusal) {
	f.mu.Lock()
	defer f.mu.Unlock()
	var holding *Holding
	claimed, no := m.prepare(pod, claims)
	if no == nil {
		holding, no = m.admit(pod, claimed, f.policy, f.chance)
	}
	if no != nil && no.busy {
		return nil, no
	}
	if no != nil {
		f.refused = append(f.refused, Refused{pod.Key(), m.name, no.reason, no.message})
		return nil, no
	}
	for _, w := range f.watchers {
		w.Given(holding)
	}
	return holding, nil
}

// forget lets the device manager give the holding's devices to others, although they are still in use.
func (f *Fleet) forget(holding *Holding) {
	f.mu.Lock()
	defer f.mu.Unlock()
	holding.Forgotten = true
}

// takeBack frees the holding's devices, once.
func (f *Fleet) takeBack(m *machine, holding *Holding) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if m.holdings[holding.UID] != holding {
		return
	}
	delete(m.holdings, holding.UID)
	for _, w := range f.watchers {
		w.Returned(holding)
	}
}

// Refusals lists the pods that were turned away so far.
func (f *Fleet) Refusals() []Refused {
	f.mu.Lock()
	defer f.mu.Unlock()
	return append([]Refused(nil), f.refused...)
}

// Holders lists what is given out now on a node.
func (f *Fleet) Holders(node string) []Holding {
	f.mu.Lock()
	defer f.mu.Unlock()
	var holders []Holding
	if m := f.machines[node]; m != nil {
		for _, holding := range m.holdings {
			holders = append(holders, *holding)
		}
	}
	return holders
}
