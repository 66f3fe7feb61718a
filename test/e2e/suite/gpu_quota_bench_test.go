//go:build bench

package suite

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// TestAThousandNamespaces measures from the deletion of a running pod to the bind that follows. All namespaces belong
// to that pod's tenant, so shikirid always has GPUQuotas and events to write.
func TestAThousandNamespaces(t *testing.T) {
	const namespaces, backlog = 1000, 200
	program, rounds := bed.Program("shikirid"), positiveSetting("SHIKIRI_E2E_ROUNDS", "20")
	rows := []waitRow{{name: "events", shikirid: program}, {name: "GPUQuotas", shikirid: program}}
	runWaitRows(t, rows, func(t *testing.T, row waitRow) {
		setup := bed.Setup{Idle: true, Direct: true, APIServer: []string{}, Nodes: nodes("n", 1, gpu.Whole(8)), Tenants: strangers()}
		if row.name == "GPUQuotas" {
			setup.Args = namespaceStatusArgs
		}
		b := bed.Make(t, setup)
		admin := installCustomResources(b)
		for i := range namespaces {
			meta := kube.Meta{Name: fmt.Sprint("student-", i), Labels: map[string]string{"course": "ml"}}
			b.Must(b.Admin.Create("/api/v1/namespaces", object{"metadata": meta}, nil))
		}
		b.Must(os.WriteFile(b.Daemon.Documents, []byte(`{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: blue},
  spec: {namespaces: [blue], namespaceSelector: {matchLabels: {course: ml}}, subtenants: {by: namespace}}}`), 0o600))
		row.start(b, object{})
		b.Scheduler = b.StartScheduler("scheduler", "second", bed.SchedulerName)
		running := runPods(b, "blue", "first", 8, gpus(1, bed.WithPriority(1))).bound()
		w := watchBinds(b)
		for i := range backlog {
			b.Pod(fmt.Sprint("student-", i), "backlog", gpu.Card, 1)
		}
		t.Cleanup(func() { b.Scheduler.Stop() }) // or the backlog would be bound as the running pods are deleted

		var d delays
		for i := range rounds {
			running = append(running, *b.Pod("blue", fmt.Sprint("next-", i), gpu.Card, 1, bed.WithPriority(1)))
			w.sample(&d, 1, "next", func() { b.AskDelete(&running[i]) })
		}
		slices.Sort(d.seconds)
		t.Logf("a freed GPU: least %.3f s, quartiles %.3f, %.3f and %.3f s, most %.3f s", d.seconds[0],
			d.seconds[rounds/4], median(d.seconds), d.seconds[rounds*3/4], d.seconds[rounds-1])
		t.Logf("%d GPUQuotas and %d events were written", strings.Count(admin.kubectl("get", "gpuquota", "-A", "-o", "name"), "\n"),
			strings.Count(admin.kubectl("get", "events", "-A", "--field-selector", "reason=GPUWaiting", "-o", "name"), "\n"))
	})
}
