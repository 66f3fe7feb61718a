package suite

import (
	"math"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

type billedPod struct {
	Pod                string
	Start, End         time.Time
	GPUEquivalentHours float64 `json:",string"`
}

func billedPods(b *bed.Bed) map[string]billedPod {
	var report struct{ Items []billedPod }
	b.Must(b.Daemon.Get("/usage?by=pod&from=2020-01-01", &report))
	pods := map[string]billedPod{}
	for _, item := range report.Items {
		pods[item.Pod] = item
	}
	return pods
}

// finishPod writes the status of a pod that has just completed, and returns its finishedAt.
func finishPod(b *bed.Bed, pod *kube.Pod) time.Time {
	now := time.Now().UTC().Truncate(time.Second)
	state := map[string]any{"terminated": map[string]any{"exitCode": 0, "finishedAt": now}}
	b.Must(b.Admin.MergeStatus("/api/v1/namespaces/red/pods/"+pod.Metadata.Name, map[string]any{"status": kube.PodStatus{
		Phase: "Succeeded", ContainerStatuses: []map[string]any{{"name": pod.Spec.Containers[0].Name, "state": state}}}}))
	return now
}

func TestBillsThroughGaps(t *testing.T) {
	const gpus = 4                // so that the three decimals of a report show one second
	const pause = 2 * time.Second // between events whose times a bill must tell apart
	b := bed.Make(t, bed.Setup{Open: true, Tenants: strangers(), Nodes: nodes("n", 1, gpu.Whole(8*gpus))})
	backup := b.Folder + "/backup.db"
	for _, incident := range []struct {
		name       string
		begin, end func()
	}{
		{"crash", b.Daemon.Kill, func() { b.Must(b.Daemon.Start()) }},
		{"restore", func() { b.Ctl("ledger", "backup", "--to", backup) }, func() {
			b.Must(b.Daemon.Stop())
			b.Daemon.Ledger = backup
			b.Must(b.Daemon.Start())
		}},
		{"outage", func() { b.Proxy.Down(true) }, func() { b.Proxy.Down(false) }},
	} {
		before, within := incident.name+"-before", incident.name+"-within"
		first := b.Pod("red", before, gpu.Card, gpus)
		b.Running(first)
		b.JudgeLedger()
		incident.begin()
		time.Sleep(pause)
		second := b.Pod("red", within, gpu.Card, gpus, bed.OnNode("n-0"), bed.Foreign())
		b.Running(second)
		ends := map[string]time.Time{before: finishPod(b, first)}
		time.Sleep(pause)
		ends[within] = finishPod(b, second)
		time.Sleep(pause)
		incident.end()
		bed.Await(t, "reports are served", afterOutage, func() bool { return b.Daemon.Get("/usage", &struct{}{}) == nil })

		bed.Await(t, "both pods are billed until they finished", afterOutage, func() bool {
			bill := billedPods(b)
			return bill[before].End.Equal(ends[before]) && bill[within].End.Equal(ends[within])
		})
		bill := billedPods(b)
		if started := b.Now(second).Status.StartTime; !bill[within].Start.Equal(*started) {
			t.Errorf("started at %s, but billed as %+v", started, bill[within])
		}
		for _, pod := range bill {
			if math.Abs(pod.GPUEquivalentHours-gpus*pod.End.Sub(pod.Start).Hours()) > 0.00101 {
				t.Errorf("not each second is billed once: %+v", pod)
			}
		}
		b.Ctl("ledger", "verify")
	}
}
