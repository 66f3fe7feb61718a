//go:build bench

package suite

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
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
var manyPods = positiveSetting("SHIKIRI_E2E_PODS", "1000")

// contender is one way to schedule the backlog.
type contender struct {
	name     string
	config   map[string]any // of kube-scheduler; nil: its defaults
	shikirid string         // the program; empty: none runs
	queue    object         // that section of its policy; nil: the default

	rates []float64            // pods per second, by round
	cpuMS map[string][]float64 // per pod, by process and round
}

// TestAThousandPods schedules a backlog with each contender in each round. Every other round runs them backward,
// so drift cancels out.
func TestAThousandPods(t *testing.T) {
	b := bed.Make(t, bed.Setup{Direct: true, Open: true, Idle: true, Tenants: strangers(),
		Nodes: nodes("n", (manyPods+1)/2, gpu.Whole(2))})
	contenders := selectContenders(b)
	order := slices.Clone(contenders)
	for round := range positiveSetting("SHIKIRI_E2E_ROUNDS", "9") {
		for i, c := range order {
			c.run(b, round*len(order)+i)
		}
		slices.Reverse(order)
	}
	t.Logf("%-15s %7s %11s   CPU ms per pod: %9s %10s %6s %8s", "medians", "pods/s", "range", "scheduler", "API server", "etcd", "extender")
	for _, c := range contenders {
		ms := func(name string) float64 { return median(c.cpuMS[name]) }
		t.Logf("%-15s %7.0f %4.0f to %3.0f %17s %9.2f %10.2f %6.2f %8.2f", c.name, median(c.rates), slices.Min(c.rates),
			slices.Max(c.rates), "", ms("scheduler"), ms("apiserver"), ms("etcd"), ms("shikirid")+ms(emptyExtender))
	}
}

// median is 0 without values.
func median(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// latest is 0 without values.
func latest(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	return values[len(values)-1]
}

func makeContenders(b *bed.Bed) []*contender {
	program := bed.Program("shikirid")
	startShikirid(b, program, nil, "config") // the scheduler's configuration depends on the policy
	ours, empty, none := b.SchedulerConfig("second"), b.SchedulerConfig("second"), b.SchedulerConfig("second")
	empty["extenders"] = []any{object{"urlPrefix": startEmptyExtender(b), "filterVerb": "filter", "nodeCacheCapable": true}}
	delete(none, "extenders")
	contenders := []*contender{
		{name: "queue on", config: ours, shikirid: program},
		{name: "queue off", config: ours, shikirid: program, queue: object{"mode": "off"}},
		{name: "empty extender", config: empty},
	}
	if build := os.Getenv("SHIKIRI_E2E_BASELINE"); build != "" {
		contenders = append(contenders, &contender{name: "baseline", config: ours, shikirid: filepath.Join(build, "cmd/shikirid/shikirid")})
	}
	return append(contenders, &contender{name: "no extender", config: none}, &contender{name: "defaults"})
}

func selectContenders(b *bed.Bed) []*contender {
	rows, err := regexp.Compile(os.Getenv("SHIKIRI_E2E_ROWS"))
	b.Must(err)
	contenders := slices.DeleteFunc(makeContenders(b), func(c *contender) bool { return !rows.MatchString(c.name) })
	if len(contenders) == 0 {
		b.T.Fatalf("SHIKIRI_E2E_ROWS=%s matches no row", rows)
	}
	return contenders
}

// startShikirid uses a new ledger, and a policy with only the keys that it changes, so an older build can read both.
func startShikirid(b *bed.Bed, program string, queue object, name string) {
	spec := object{"packing": object{"narrow": true}}
	if queue != nil {
		spec["queue"] = queue
	}
	policy, err := json.Marshal(object{"apiVersion": "shikiri.dev/v1", "kind": "Policy", "metadata": object{"name": "throughput"}, "spec": spec})
	b.Must(err)
	b.Daemon.Binary = program
	b.Daemon.Ledger = filepath.Join(b.Folder, "ledger-"+name+".db")
	b.Daemon.Policy = filepath.Join(b.Folder, "policy.json")
	b.Must(os.WriteFile(b.Daemon.Policy, policy, 0o600))
	b.Must(b.Daemon.Start())
}

func (c *contender) run(b *bed.Bed, number int) {
	b.Must(b.Daemon.Stop())
	if c.shikirid != "" {
		startShikirid(b, c.shikirid, c.queue, strconv.Itoa(number))
	}
	createBacklog(b, number)
	c.record(scheduleBacklog(b, c.config))
	b.T.Logf("%-15s %4.0f pods/s, CPU ms per pod: API server %5.2f, shikirid %4.2f", c.name, latest(c.rates),
		latest(c.cpuMS["apiserver"]), latest(c.cpuMS["shikirid"]))
	b.Clear()
	if c.shikirid != "" {
		b.JudgeLedger()
	}
}

func (c *contender) record(before, after cpuSample) {
	c.rates = append(c.rates, float64(manyPods)/after.at.Sub(before.at).Seconds())
	if c.cpuMS == nil {
		c.cpuMS = map[string][]float64{}
	}
	for name, used := range after.cpu {
		c.cpuMS[name] = append(c.cpuMS[name], (used-before.cpu[name]).Seconds()*1000/float64(manyPods))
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

func createBacklog(b *bed.Bed, number int) {
	var pods []*kube.Pod
	for i := range manyPods {
		pods = append(pods, bed.NewPod([]string{"red", "blue"}[i%2], fmt.Sprintf("pod-%d-%d", number, i), gpu.Card, 1))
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
