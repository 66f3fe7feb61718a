//go:build bench

package suite

import (
	"fmt"
	"math/rand/v2"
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
	name      string
	shikirid  string   // the program
	qps       int      // of the scheduler's API client; 0: as shikirictl configures it
	flags     []string // of the scheduler
	quotaGate bool
}

// runWaitRows runs each selected row on a bed of its own, and logs the delays that measure returns.
func runWaitRows(t *testing.T, rows []waitRow, measure func(t *testing.T, row waitRow) []float64) {
	if build := os.Getenv("SHIKIRI_E2E_BASELINE"); build != "" {
		rows = append(rows, waitRow{name: "baseline", shikirid: filepath.Join(build, "cmd/shikirid/shikirid")})
	}
	selected, err := regexp.Compile(os.Getenv("SHIKIRI_E2E_ROWS"))
	noError(t, err)
	rows = slices.DeleteFunc(rows, func(row waitRow) bool { return !selected.MatchString(row.name) })
	if len(rows) == 0 {
		t.Fatalf("SHIKIRI_E2E_ROWS=%s matches no row", selected)
	}
	for _, row := range rows {
		t.Run(row.name, func(t *testing.T) {
			seconds := measure(t, row)
			load, err := os.ReadFile("/proc/loadavg")
			noError(t, err)
			t.Logf("%s: median %.2f s, worst %.2f s of %d, load average %s", row.name, median(seconds), slices.Max(seconds),
				len(seconds), strings.Fields(string(load))[0])
		})
	}
}

func (row waitRow) start(b *bed.Bed) {
	b.Daemon.Binary = row.shikirid
	b.Must(b.Daemon.Start())
	config := b.SchedulerConfig("second", "--scheduler-name", bed.SchedulerName)
	if row.qps > 0 {
		config["clientConnection"] = object{"qps": row.qps, "burst": 2 * row.qps}
	}
	b.Scheduler = b.Schedule("scheduler", config, row.flags...)
}

// bindWatch reports when each pod is first seen with a node, and counts the updates of Pending pods.
type bindWatch struct {
	b         *bed.Bed
	binds     chan time.Time
	mu        sync.Mutex
	updates   int
	updatedAt time.Time
}

func watchBinds(b *bed.Bed) *bindWatch {
	w := &bindWatch{b: b, binds: make(chan time.Time, 1000), updatedAt: time.Now()}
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
			w.binds <- w.updatedAt
		}
	})
	<-listed
	return w
}

func (w *bindWatch) read() (updates int, updatedAt time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.updates, w.updatedAt
}

// awaitQuiet returns once no pod has changed for a second.
func (w *bindWatch) awaitQuiet() {
	bed.Await(w.b.T, "no pod changes", 4*bed.Patience, func() bool {
		_, updatedAt := w.read()
		return time.Since(updatedAt) > time.Second
	})
}

// timeToBind returns the seconds from the start of cause to the next bind.
func (w *bindWatch) timeToBind(cause func()) float64 {
	before, _ := w.read()
	began := time.Now()
	cause()
	select {
	case at := <-w.binds:
		after, _ := w.read()
		w.b.T.Logf("%.2f s, after %d updates of Pending pods", at.Sub(began).Seconds(), after-before)
		return at.Sub(began).Seconds()
	case <-time.After(2 * bed.Patience):
		w.b.T.Fatal("no pod was bound")
		return 0
	}
}

// TestLenderDelay measures from the creation of a lender's pod to its bind, which takes one eviction.
func TestLenderDelay(t *testing.T) {
	runWaitRows(t, []waitRow{{name: "shikiri", shikirid: bed.Program("shikirid")}}, func(t *testing.T, row waitRow) (seconds []float64) {
		b := bed.Make(t, bed.Setup{Idle: true, Direct: true, Args: []string{"--reclaim", "evict"},
			Nodes: nodes("n", 2, gpu.Whole(8)), Tenants: []bed.Tenant{lender, borrower}})
		// The policy has no other key, so an older build can read it.
		b.Daemon.Policy = filepath.Join(b.Folder, "policy.yaml")
		b.Must(os.WriteFile(b.Daemon.Policy, []byte(
			"{apiVersion: shikiri.dev/v1, kind: Policy, metadata: {name: delay}, spec: {reclaim: {perMinute: 60}}}"), 0o600))
		b.GrantAlso("deploy/manifests/reclaim")
		row.start(b)
		runPods(b, borrower.Name, "borrowed", 16, gpus(1))
		w := watchBinds(b)
		for i := range 8 {
			w.awaitQuiet()
			seconds = append(seconds, w.timeToBind(func() { b.Pod(lender.Name, fmt.Sprint("own-", i), gpu.Card, 1) }))
		}
		return seconds
	})
}

// TestFreedGPUDelay measures from the deletion of a running pod to the next bind, while 300 borrowers are Pending.
func TestFreedGPUDelay(t *testing.T) {
	program := bed.Program("shikirid")
	runWaitRows(t, []waitRow{
		{name: "shikiri", shikirid: program},
		{name: "50 QPS", shikirid: program, qps: 50},
		{name: "async calls", shikirid: program, flags: []string{"--feature-gates=SchedulerAsyncAPICalls=true"}},
		{name: "quota gate", shikirid: program, quotaGate: true},
	}, func(t *testing.T, row waitRow) (seconds []float64) {
		b := makeBorrowersBed(t, row)
		running := runPods(b, "red", "running", 8, gpus(1)).bound()
		running = append(running, runPods(b, "blue", "running", 8, gpus(1)).bound()...)
		rand.New(rand.NewPCG(1, 1)).Shuffle(len(running), func(i, j int) { running[i], running[j] = running[j], running[i] })
		w := watchBinds(b)
		submitPods(b, "red", "pending", 150, gpus(1))
		submitPods(b, "blue", "pending", 150, gpus(1))
		for i := range min(len(running), positiveSetting("SHIKIRI_E2E_ROUNDS", "16")) {
			w.awaitQuiet()
			seconds = append(seconds, w.timeToBind(func() { b.AskDelete(&running[i]) }))
		}
		endPods(b, slices.DeleteFunc(b.Pods(), func(pod kube.Pod) bool { return pod.Spec.NodeName != "" })...)
		return seconds
	})
}

// Without a ceiling the quota gate would hold no pod, so with the gate each tenant may use the whole cluster and no more.
func makeBorrowersBed(t *testing.T, row waitRow) *bed.Bed {
	setup := bed.Setup{Idle: true, Direct: true, Nodes: nodes("n", 2, gpu.Whole(8)), Tenants: strangers()}
	if row.quotaGate {
		setup.Args = []string{"--quota-gate"}
		for i := range setup.Tenants {
			setup.Tenants[i].Quota = map[string]bed.Limit{bed.Equivalents: {Ceiling: "16"}}
		}
		setup.Tenants = append(setup.Tenants, bed.Tenant{Name: "gated"})
	}
	b := bed.Make(t, setup)
	if row.quotaGate {
		installQuotaGate(t, b)
	}
	row.start(b)
	return b
}
