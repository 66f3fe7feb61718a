//go:build bench

package suite

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// TestSinglePodsBesideGroups measures from the creation of a single pod to its bind, while undeclared groups arrive.
// One shikirid alternates between the default queue.inferGroups and [], so that both see the same machine.
func TestSinglePodsBesideGroups(t *testing.T) {
	b := bed.Make(t, bed.Setup{Direct: true, Nodes: nodes("n", 12, gpu.Whole(8)), Tenants: strangers(),
		Policy: map[string]map[string]any{}})
	var boundAt sync.Map
	listed := make(chan struct{})
	go kube.Follow(t.Context(), b.Admin, "/api/v1/pods", listed, func(pod kube.Pod, _ bool) {
		if pod.Spec.NodeName != "" {
			boundAt.LoadOrStore(pod.Metadata.UID, time.Now())
		}
	})
	<-listed
	singles, members := map[bool][]float64{}, map[bool][]float64{}
	for round := range 2 * positiveSetting("SHIKIRI_E2E_ROUNDS", "6") {
		infers := round%4 == 0 || round%4 == 3
		inferGroups(b, infers)
		singlePods, memberPods := submitSinglesAndGroups(b, round)
		delays := delaysToBind(b, singlePods, &boundAt)
		t.Logf("inference %t: median %.1f ms, worst %.1f ms", infers, median(delays), slices.Max(delays))
		singles[infers] = append(singles[infers], delays...)
		members[infers] = append(members[infers], delaysToBind(b, memberPods, &boundAt)...)
		b.Clear()
	}
	for _, infers := range []bool{true, false} {
		ms := slices.Sorted(slices.Values(singles[infers]))
		t.Logf("inference %t: %d single pods, median %.1f ms, 95th percentile %.1f ms, worst %.1f ms; members' median %.0f ms",
			infers, len(ms), median(ms), ms[len(ms)*95/100], slices.Max(ms), median(members[infers]))
	}
}

func inferGroups(b *bed.Bed, infers bool) {
	queue := "{inferGroups: []}"
	if infers {
		queue = "{}"
	}
	b.Must(os.WriteFile(b.Daemon.Policy,
		[]byte("{apiVersion: shikiri.dev/v1, kind: Policy, metadata: {name: groups}, spec: {queue: "+queue+"}}"), 0o600))
	b.Daemon.Signal(syscall.SIGHUP)
	bed.Await(b.T, "shikirid has the policy", bed.Patience, func() bool {
		var policy json.RawMessage
		return b.Daemon.Get("/policy", &policy) == nil && strings.Contains(string(policy), "inferGroups") != infers // it omits defaults
	})
}

// creationTimes are by pod UID.
type creationTimes map[string]time.Time

func (times creationTimes) create(b *bed.Bed, pod *kube.Pod) {
	began := time.Now()
	times[b.Create(pod).Metadata.UID] = began
}

// For six seconds, two tenants take turns to create a single pod every 200 ms. In the first four, one of them also creates
// a JobSet of 8 pods each second. It has a LeaderWorkerSet's leader too, whose workers never come.
func submitSinglesAndGroups(b *bed.Bed, round int) (singles, members creationTimes) {
	const lws = "leaderworkerset.sigs.k8s.io/"
	singles, members = creationTimes{}, creationTimes{}
	b.Create(gpus(1, bed.Labelled(lws+"group-key", fmt.Sprint("r", round)), bed.Annotated(lws+"size", "2")).pod("red", "leader"))
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for i := range 60 {
		<-tick.C
		if i%2 == 0 {
			singles.create(b, gpus(1).pod([]string{"red", "blue"}[i/2%2], fmt.Sprint("single-", i)))
		}
		for k := 0; i%10 == 1 && i < 40 && k < 8; k++ {
			job := fmt.Sprint("job-", round, "-", i)
			members.create(b, gpus(1, bed.Labelled("jobset.sigs.k8s.io/jobset-name", job)).pod("red", fmt.Sprint(job, "-", k)))
		}
	}
	return singles, members
}

func delaysToBind(b *bed.Bed, pods creationTimes, boundAt *sync.Map) (ms []float64) {
	for uid, created := range pods {
		bed.Await(b.T, "every pod is bound", 2*bed.Patience, func() bool {
			at, isBound := boundAt.Load(uid)
			if isBound {
				ms = append(ms, at.(time.Time).Sub(created).Seconds()*1000)
			}
			return isBound
		})
	}
	return ms
}
