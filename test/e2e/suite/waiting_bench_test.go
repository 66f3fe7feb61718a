//go:build bench

package suite

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// waitRow is one way to run shikirid and kube-scheduler.
type waitRow struct {
	name     string
	shikirid string // the program; empty: kube-scheduler runs alone
	backlog  int    // Pending pods
	depth    int    // queue.gateDepth; 0: there is no quota gate
}

// runWaitRows runs each selected row as a subtest. The baseline is like the first row.
func runWaitRows(t *testing.T, rows []waitRow, measure func(t *testing.T, row waitRow)) {
	if build := os.Getenv("SHIKIRI_E2E_BASELINE"); build != "" {
		rows = append(rows, waitRow{name: "baseline", shikirid: filepath.Join(build, "cmd/shikirid/shikirid"), backlog: rows[0].backlog})
	}
	selected, err := regexp.Compile(os.Getenv("SHIKIRI_E2E_ROWS"))
	noError(t, err)
	rows = slices.DeleteFunc(rows, func(row waitRow) bool { return !selected.MatchString(row.name) })
	if len(rows) == 0 {
		t.Fatalf("SHIKIRI_E2E_ROWS=%s matches no row", selected)
	}
	for _, row := range rows {
		t.Run(row.name, func(t *testing.T) {
			measure(t, row)
			load, err := os.ReadFile("/proc/loadavg")
			noError(t, err)
			t.Logf("load average %s", strings.Fields(string(load))[0])
		})
	}
}

// start gives shikirid a policy with no other keys than these, so that an older build can read it.
func (row waitRow) start(b *bed.Bed, policy object) {
	text, err := json.Marshal(object{"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": object{"name": "delay"}, "spec": policy})
	b.Must(err)
	b.Daemon.Binary, b.Daemon.Policy = row.shikirid, filepath.Join(b.Folder, "policy.json")
	b.Must(os.WriteFile(b.Daemon.Policy, text, 0o600))
	b.Must(b.Daemon.Start())
}

// delays are the samples of one measurement.
type delays struct{ seconds, writes []float64 }

func (d *delays) log(t *testing.T, what string) {
	t.Logf("%s: median %.2f s, worst %.2f s of %d; status writes: median %.0f, most %.0f", what,
		median(d.seconds), slices.Max(d.seconds), len(d.seconds), median(d.writes), slices.Max(d.writes))
}

// bind is the moment at which a pod is first seen with a node.
type bind struct {
	pod kube.Pod
	at  time.Time
}

// bindWatch reports the binds, and counts the updates of Pending pods.
type bindWatch struct {
	b         *bed.Bed
	binds     chan bind
	mu        sync.Mutex
	updates   int
	updatedAt time.Time
}

// longPatience is for kube-scheduler's passes over a deep queue.
const longPatience = 10 * time.Minute

func watchBinds(b *bed.Bed) *bindWatch {
	w := &bindWatch{b: b, binds: make(chan bind, 1000), updatedAt: time.Now()}
	listed := make(chan struct{})
	bound := map[string]bool{}
	for _, pod := range b.Pods() {
		bound[pod.Metadata.UID] = pod.Spec.NodeName != ""
	}
	go kube.Follow(b.T.Context(), b.Admin, "/api/v1/pods", listed, func(pod kube.Pod, _ bool) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.updatedAt = time.Now()
		if pod.Spec.NodeName == "" {
			w.updates++
		} else if !bound[pod.Metadata.UID] {
			bound[pod.Metadata.UID] = true
			w.binds <- bind{pod, w.updatedAt}
		}
	})
	<-listed
	return w
}

// awaitQuiet returns the number of updates so far, once no pod has changed for a second and kube-scheduler is idle.
func (w *bindWatch) awaitQuiet() (updates int) {
	for began := time.Now(); time.Since(began) < longPatience; time.Sleep(250 * time.Millisecond) {
		w.mu.Lock()
		updates, updatedAt := w.updates, w.updatedAt
		w.mu.Unlock()
		if time.Since(updatedAt) < time.Second {
			continue
		}
		isIdle, err := w.b.Scheduler.IsIdle()
		w.b.Must(err)
		if isIdle {
			return updates
		}
	}
	w.b.T.Fatal("the pods keep changing")
	return 0
}

// sample measures from the start of cause until n pods are bound, whose names must have the prefix. It counts the
// updates until the cluster is quiet again.
func (w *bindWatch) sample(d *delays, n int, prefix string, cause func()) {
	before := w.awaitQuiet()
	began := time.Now()
	cause()
	var last bind
	for range n {
		select {
		case last = <-w.binds:
		case <-time.After(longPatience):
			w.b.T.Fatal("no pod was bound")
		}
		if !strings.HasPrefix(last.pod.Metadata.Name, prefix) {
			w.b.T.Fatalf("%s was bound out of turn after %s", last.pod.Key(), last.at.Sub(began))
		}
	}
	d.seconds = append(d.seconds, last.at.Sub(began).Seconds())
	d.writes = append(d.writes, float64(w.awaitQuiet()-before))
	w.b.T.Logf("%.2f s, %.0f updates of Pending pods", latest(d.seconds), latest(d.writes))
}

// TestLenderDelay measures from the creation of a lender's pod to its bind, which takes one eviction.
func TestLenderDelay(t *testing.T) {
	runWaitRows(t, []waitRow{{name: "shikiri", shikirid: bed.Program("shikirid")}}, func(t *testing.T, row waitRow) {
		b := bed.Make(t, bed.Setup{Idle: true, Direct: true, Args: []string{"--reclaim", "evict"},
			Nodes: nodes("n", 2, gpu.Whole(8)), Tenants: []bed.Tenant{lender, borrower}})
		b.GrantAlso("deploy/manifests/reclaim")
		row.start(b, object{"reclaim": object{"perMinute": 60}})
		b.Scheduler = b.StartScheduler("scheduler", "second", bed.SchedulerName)
		runPods(b, borrower.Name, "borrowed", 16, gpus(1))
		w := watchBinds(b)
		var d delays
		for i := range 8 {
			w.sample(&d, 1, "own", func() { b.Pod(lender.Name, fmt.Sprint("own-", i), gpu.Card, 1) })
		}
		d.log(t, "a lender's pod")
	})
}
