package suite

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/oracle"
)

// red and blue compete for one shared pool, capped with itself, and free always fits.
var (
	drillTenants = []bed.Tenant{{Name: "red"}, {Name: "blue"}, {Name: "free"},
		{Name: "capped", Quota: map[string]bed.Limit{bed.Equivalents: {Ceiling: "4"}}},
		{Name: "steady", Quota: map[string]bed.Limit{gpu.Card: {Ceiling: "8"}}}}
	drillNodes = slices.Concat(nodes("card", 8, gpu.Whole(8)), nodes("shared", 2, gpu.Shared(2, 4, gpu.TimeSliced)))
	arrivals   = []struct{ tenant, resource string }{{"free", gpu.Card}, {"red", gpu.CardShared},
		{"free", gpu.Card}, {"blue", gpu.CardShared}, {"free", gpu.Card}, {"capped", gpu.Card}}
)

const (
	arrivalInterval   = 200 * time.Millisecond
	jobLength         = 700 * time.Millisecond
	editInterval      = 500 * time.Millisecond
	steadyEquivalents = 8.25
)

// underLoad injects a fault while pods and edits arrive, waits for recovery and checks the invariants.
func (c *haCluster) underLoad(fault func()) {
	blocked := c.startSteadyPods()
	began := time.Now()
	edits := c.withArrivals(func() {
		c.awaitBinding()
		fault()
		c.leader()
		c.awaitBinding()
	})
	_, gap := c.usage.Starts(began)
	for _, r := range c.replicas {
		c.awaitReady(r)
	}
	c.awaitCompletion()
	c.JudgeLedgerWithin(failoverPatience)
	c.expectSteadyUsage(began)
	for _, pod := range blocked {
		c.Delete(pod)
	}
	c.Clear()
	c.JudgeLedgerWithin(failoverPatience)
	c.Judge()
	c.expectCharges()
	c.expectEdits(edits)
	c.Ctl("ledger", "verify")
	started, _ := c.usage.Starts(began)
	c.T.Logf("binding paused for %.1f s (%d pods, %d acknowledged edits)", gap.Seconds(), started, len(edits))
}

// startSteadyPods fills a ceiling and takes a pool. A leader that forgets either binds a blocked pod.
func (c *haCluster) startSteadyPods() (blocked []*kube.Pod) {
	pool := bed.Selecting("kubernetes.io/hostname", "shared-0")
	c.RunningWithin(c.Pod("steady", "cards", gpu.Card, 8), failoverPatience)
	c.RunningWithin(c.Pod("steady", "share", gpu.CardShared, 1, pool), failoverPatience)
	blocked = []*kube.Pod{c.Pod("steady", "blocked", gpu.Card, 1), c.Pod("red", "blocked", gpu.CardShared, 1, pool)}
	c.WaitingFor(blocked[0], "QuotaCeiling")
	c.WaitingFor(blocked[1], "TrustBoundary")
	return blocked
}

// withArrivals returns the names of the documents whose creation was acknowledged while f ran.
func (c *haCluster) withArrivals(f func()) (edits []string) {
	ctx, stop := context.WithCancel(c.T.Context())
	var group sync.WaitGroup
	defer group.Wait()
	defer stop()
	every := func(interval time.Duration, step func(i int)) {
		group.Go(func() {
			for i, tick := 0, time.Tick(interval); ctx.Err() == nil; i++ {
				step(i)
				<-tick
			}
		})
	}
	every(arrivalInterval, func(i int) {
		next := arrivals[i%len(arrivals)]
		pod := bed.NewPod(next.tenant, fmt.Sprint("job-", i), next.resource, 1, bed.RunningFor(jobLength))
		if err := c.Admin.Create("/api/v1/namespaces/"+next.tenant+"/pods", pod, nil); err != nil {
			c.T.Error(err)
		}
	})
	every(editInterval, func(int) {
		if name := fmt.Sprint("edit-", time.Now().UnixMilli()); createDomain(c.Daemon.Admin, name, 3*time.Second) {
			edits = append(edits, name)
		}
	})
	f()
	stop()
	group.Wait()
	return edits
}

func createDomain(server, name string, timeout time.Duration) (acknowledged bool) {
	client := http.Client{Timeout: timeout, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Post(server+"/apis/shikiri.dev/v1/apply", "application/yaml", strings.NewReader(
		"apiVersion: shikiri.dev/v1\nkind: TrustDomain\nmetadata: {name: "+name+"}\nspec: {isolation: mig}\n"))
	return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
}

func (c *haCluster) awaitBinding() {
	c.T.Helper()
	now := time.Now()
	c.await("pods are being bound", func() bool {
		n, _ := c.usage.Starts(now)
		return n >= 5
	})
}

// kube-scheduler never retries an acknowledged bind, so a lost one leaves its pod Pending.
func (c *haCluster) awaitCompletion() {
	var unfinished []kube.Pod
	defer func() {
		for _, pod := range unfinished {
			c.T.Logf("%s: %+v", pod.Key(), pod.Status)
		}
	}()
	c.await("all jobs succeed", func() bool {
		time.Sleep(arrivalInterval)
		unfinished = slices.DeleteFunc(c.Pods(), func(pod kube.Pod) bool {
			return pod.Status.Phase == "Succeeded" || !strings.HasPrefix(pod.Metadata.Name, "job-")
		})
		return len(unfinished) == 0
	})
}

// reportedSeconds is the usage report in GPU-equivalent seconds by tenant.
func (c *haCluster) reportedSeconds(from, to int64) map[string]float64 {
	var report struct {
		Items []struct {
			Tenant             string
			GPUEquivalentHours float64 `json:",string"`
		}
	}
	format := func(s int64) string { return time.Unix(s, 0).UTC().Format(time.RFC3339) }
	c.Must(c.Daemon.Get("/usage?by=tenant&from="+format(from)+"&to="+format(to), &report))
	seconds := map[string]float64{}
	for _, item := range report.Items {
		seconds[item.Tenant] = item.GPUEquivalentHours * 3600
	}
	return seconds
}

func (c *haCluster) expectSeconds(tenant string, reported, counted float64) {
	c.T.Helper()
	const rounding = 0.00051 * 3600 // the report has hours with three decimals
	if math.Abs(reported-counted) > rounding {
		c.T.Errorf("%s: %.1f GPU-seconds reported, %.1f counted", tenant, reported, counted)
	}
}

// The steady pods ran throughout, so their usage is known to the second. Only they still run.
func (c *haCluster) expectSteadyUsage(began time.Time) {
	from, to := began.Unix(), time.Now().Unix()
	c.expectSeconds("steady", c.reportedSeconds(from, to)["steady"], steadyEquivalents*float64(to-from))
	c.await("quota usage equals the running pods", func() bool {
		used, err := c.Daemon.Metric("shikiri_quota_used", `unit="gpuEquivalents"`)
		return err == nil && used == steadyEquivalents
	})
}

// The API does not report each pod's intervals, so this reads the database. Amounts are in SHK_PARTS.
const chargesQuery = `SELECT json_agg(c ORDER BY seq) FROM (
	SELECT seq, convert_from(object, 'UTF8') AS uid, convert_from(tenant, 'UTF8') AS tenant,
		from_s AS "from", to_s AS "to", gpu_equivalents / 5354228880.0 AS equivalents
	FROM uses JOIN journal USING (seq) JOIN accounts ON accounts.id = account
	WHERE kind NOT IN ('alloc-add', 'alloc-move')) c`

func (c *haCluster) expectCharges() {
	var charges []oracle.Charge
	c.Must(json.Unmarshal([]byte(c.database.SQL(c.T, chargesQuery)), &charges))
	for _, difference := range c.usage.Compare(charges) {
		c.T.Error(difference)
	}
	counted := map[string]float64{}
	for _, charge := range charges {
		counted[charge.Tenant] += charge.Equivalents * float64(charge.To-charge.From)
	}
	reported := c.reportedSeconds(charges[0].From-3600, time.Now().Unix()+1)
	for tenant, seconds := range counted {
		c.expectSeconds(tenant, reported[tenant], seconds)
	}
	// A leader adopts a pod whose reservation was lost.
	if adopted := c.database.SQL(c.T, `SELECT convert_from(body, 'UTF8') FROM journal WHERE body LIKE '%"foreign"%'`); adopted != "" {
		c.T.Errorf("pods were adopted:\n%s", adopted)
	}
}

func (c *haCluster) expectEdits(names []string) {
	var audit struct{ Items []struct{ Name string } }
	c.Must(c.Daemon.Get("/audit?limit=500", &audit))
	entries := map[string]int{}
	for _, entry := range audit.Items {
		entries[entry.Name]++
	}
	documents := string(c.Ctl("export"))
	for _, name := range names {
		if exists := strings.Contains(documents, name); !exists || entries[name] != 1 {
			c.T.Errorf("%s: exists %t, %d audit entries", name, exists, entries[name])
		}
	}
	if len(names) == 0 {
		c.T.Error("no edit was acknowledged")
	}
}
