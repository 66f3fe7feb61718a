//go:build bench

package suite

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/proc"
)

// manyPods is the size of the backlog. There is a node for every two pods.
var manyPods = func() int {
	n, err := strconv.Atoi(cmp.Or(os.Getenv("SHIKIRI_E2E_PODS"), "1000"))
	if err != nil || n < 1 {
		log.Fatal("SHIKIRI_E2E_PODS must be a positive number")
	}
	return n
}()

// contender is one way to schedule the backlog.
type contender struct {
	name      string
	config    map[string]any // of kube-scheduler; nil: its defaults
	queueMode string         // empty: shikirid does not run

	took time.Duration
	cpu  map[string]time.Duration // by process
}

// TestAThousandPods schedules a backlog twice with each contender. The order of rounds is symmetric, so drift
// cancels out.
func TestAThousandPods(t *testing.T) {
	b := bed.Make(t, bed.Setup{Direct: true, Open: true, Idle: true, Tenants: strangers(),
		Nodes: nodes("n", (manyPods+1)/2, gpu.Whole(2))})
	contenders := makeContenders(b)
	backward := slices.Clone(contenders)
	slices.Reverse(backward)
	for round, c := range slices.Concat(contenders, backward) {
		c.runRound(b, round)
	}
	t.Logf("%-15s %7s %9s   CPU ms per pod: %9s %10s %6s %8s", "", "pods/s", "queue on", "scheduler", "API server", "etcd", "extender")
	for _, c := range contenders {
		pods := float64(2 * manyPods)
		ms := func(name string) float64 { return c.cpu[name].Seconds() * 1000 / pods }
		t.Logf("%-15s %7.0f %7.2f x %17s %9.2f %10.2f %6.2f %8.2f", c.name, pods/c.took.Seconds(),
			c.took.Seconds()/contenders[0].took.Seconds(), "", ms("scheduler"), ms("apiserver"), ms("etcd"), ms("shikirid")+ms(emptyExtender))
	}
}

func makeContenders(b *bed.Bed) []*contender {
	b.RewritePolicy(throughputPolicy("enforce"))
	b.Must(b.Daemon.Start())
	ours, empty, none := b.SchedulerConfig("second"), b.SchedulerConfig("second"), b.SchedulerConfig("second")
	empty["extenders"] = []any{object{"urlPrefix": startEmptyExtender(b), "filterVerb": "filter", "nodeCacheCapable": true}}
	delete(none, "extenders")
	return []*contender{{name: "queue on", config: ours, queueMode: "enforce"}, {name: "queue off", config: ours, queueMode: "off"},
		{name: "empty extender", config: empty}, {name: "no extender", config: none}, {name: "defaults"}}
}

func throughputPolicy(queueMode string) map[string]map[string]any {
	return map[string]map[string]any{"packing": {"narrow": true}, "queue": {"mode": queueMode}}
}

func (c *contender) runRound(b *bed.Bed, round int) {
	b.Must(b.Daemon.Stop())
	if c.queueMode != "" {
		b.RewritePolicy(throughputPolicy(c.queueMode))
		b.Must(b.Daemon.Start())
	}
	createBacklog(b, round)
	before, after := scheduleBacklog(b, c.config)
	took := after.at.Sub(before.at)
	b.T.Logf("%-15s %4.0f pods/s", c.name, float64(manyPods)/took.Seconds())
	c.took += took
	if c.cpu == nil {
		c.cpu = map[string]time.Duration{}
	}
	for name, used := range after.cpu {
		c.cpu[name] += used - before.cpu[name]
	}
	b.Clear()
	if c.queueMode != "" {
		b.JudgeLedger() // a deletion that shikirid misses counts as forced
	}
}

const (
	emptyExtender        = "empty-extender"
	emptyExtenderAddress = "SHIKIRI_E2E_EMPTY_EXTENDER"
)

// startEmptyExtender runs this program again as the extender, so that its CPU time is counted apart.
func startEmptyExtender(b *bed.Bed) (url string) {
	ports, err := proc.FreePorts(1)
	b.Must(err)
	address := "127.0.0.1:" + ports[0]
	process, err := proc.Start(proc.Spec{Name: emptyExtender, Folder: b.Folder, Argv: os.Args[:1],
		Env: []string{emptyExtenderAddress + "=" + address}})
	b.Must(err)
	b.T.Cleanup(process.Kill)
	bed.Await(b.T, "the empty extender listens", bed.Patience, func() bool {
		connection, err := net.Dial("tcp", address)
		return err == nil && connection.Close() == nil
	})
	return "http://" + address
}

func init() {
	if address := os.Getenv(emptyExtenderAddress); address != "" {
		log.Fatal(http.ListenAndServe(address, http.HandlerFunc(passFirstNode)))
	}
}

// passFirstNode is the cheapest filter verb. kube-scheduler does not score a single node.
func passFirstNode(w http.ResponseWriter, r *http.Request) {
	var nodes struct{ NodeNames []string }
	if json.NewDecoder(r.Body).Decode(&nodes) != nil || len(nodes.NodeNames) == 0 {
		http.Error(w, "no node names", http.StatusBadRequest)
		return
	}
	nodes.NodeNames = nodes.NodeNames[:1]
	_ = json.NewEncoder(w).Encode(nodes)
}

func createBacklog(b *bed.Bed, round int) {
	var pods []*kube.Pod
	for i := range manyPods {
		pods = append(pods, bed.NewPod([]string{"red", "blue"}[i%2], fmt.Sprintf("pod-%d-%d", round, i), gpu.Card, 1))
	}
	b.CreateAll(pods)
}

type cpuSample struct {
	at  time.Time
	cpu map[string]time.Duration
}

func sampleCPU() cpuSample { return cpuSample{time.Now(), proc.CPUTimes()} }

// scheduleBacklog runs a scheduler, a stock one if config is nil. It measures from the scheduler's
// readiness or its first binding, whichever is seen first, to its last binding.
func scheduleBacklog(b *bed.Bed, config map[string]any) (before, after cpuSample) {
	begin := sync.OnceValue(sampleCPU)
	listed := make(chan struct{})
	bound := map[string]bool{}
	ctx, stop := context.WithTimeout(b.T.Context(), 3*time.Minute)
	defer stop()
	go kube.Follow(ctx, b.Admin, "/api/v1/pods", listed, func(pod kube.Pod, _ bool) {
		if pod.Spec.NodeName != "" {
			begin()
			bound[pod.Metadata.UID] = true
		}
		if len(bound) == manyPods {
			stop()
		}
	})
	<-listed
	if config != nil {
		b.Scheduler = b.Schedule("scheduler", config)
	} else {
		b.Scheduler = b.StockScheduler("scheduler", bed.SchedulerName)
	}
	defer b.Scheduler.Stop()
	begin()
	<-ctx.Done()
	if ctx.Err() == context.DeadlineExceeded {
		b.T.Fatal("not all pods were bound")
	}
	return begin(), sampleCPU()
}
