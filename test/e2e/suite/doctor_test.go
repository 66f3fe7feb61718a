package suite

import (
	"errors"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kubelet"
)

func TestDoctorFindsNothingWhereNothingIs(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 2, gpu.Whole(1)),
		Policy: map[string]map[string]any{"units": {"pricesPerHour": map[string]any{"NVIDIA-H100-80GB-HBM3": "3.1"}}}})
	b.Running(b.Pod("red", "first", gpu.Card, 1))
	awaitCall(b, "bind")
	for _, finding := range b.Doctor(b.SchedulerConfig("second", "--scheduler-name", bed.SchedulerName)) {
		t.Errorf("%s %s: %s", finding.Severity, finding.ID, finding.What)
	}
}

func TestDoctorNamesANodeWhoseMIGChangeFailed(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("cut", 1, gpu.Mixed(1, "all-1g.10gb"))})
	config := b.SchedulerConfig("second", "--scheduler-name", bed.SchedulerName)
	awaitFindings := func(want string) {
		t.Helper()
		bed.Await(t, "doctor's findings about the node are ["+want+"]", bed.Patience, func() bool {
			var found []string
			for _, finding := range b.Doctor(config) {
				if strings.Contains(finding.What, "cut-0") {
					found = append(found, finding.Severity+" "+finding.ID)
				}
			}
			return strings.Join(found, ", ") == want
		})
	}
	holder := b.Pod("red", "holder", gpu.Slice("1g.10gb"), 1)
	b.Running(holder)
	err := b.Fleet.Reconfigure("cut-0", "all-3g.40gb", kubelet.LabelsFirst, func(string) { awaitFindings("note NodeClosed") })
	if !errors.Is(err, kubelet.ErrInUse) {
		t.Fatalf("the change ended with %v, although a pod holds a slice", err)
	}
	awaitFindings("warning MigManagerStalled")

	// MIG Manager usually resumes the GPU components after a failure.
	labels := gpu.Resumed()
	labels["nvidia.com/mig.config.state"] = "failed"
	b.Must(b.Admin.Merge("/api/v1/nodes/cut-0", map[string]any{"metadata": map[string]any{"labels": labels}}))
	awaitFindings("warning MigFailed")
	if n, err := b.Daemon.Metric("shikiri_node_fault", `node="cut-0"`); err != nil || n != 1 {
		t.Errorf("shikiri_node_fault is %v (%v)", n, err)
	}

	b.Delete(holder)
	b.Must(b.Fleet.Reconfigure("cut-0", "all-3g.40gb", kubelet.LabelsFirst, nil))
	b.Running(b.Pod("red", "after", gpu.Slice("3g.40gb"), 1))
	awaitFindings("")
}

func TestDoctorFindsWhatIsWrong(t *testing.T) {
	b := bed.Make(t, bed.Setup{Open: true, Tenants: strangers(), Nodes: []kubelet.Node{node("disguised", gpu.Disguised(1, 4)), node("card", gpu.Whole(2))}})
	b.Running(b.Pod("red", "first", gpu.Card, 1))
	past := b.Pod("red", "past-us", gpu.Card, 1, bed.OnNode("card"), bed.Foreign())
	b.Running(past)
	bed.Await(t, "it is adopted", bed.Patience, func() bool { return rowOf(b, past) != nil })
	config := b.SchedulerConfig("second", "--scheduler-name", bed.SchedulerName)
	config["extenders"] = append(config["extenders"].([]any), map[string]any{"urlPrefix": "http://127.0.0.1:1/other", "bindVerb": "bind"})
	found := map[string]bed.Finding{}
	for _, finding := range b.Doctor(config) {
		found[finding.ID] = finding
	}
	for _, id := range []string{"BoundByOthers", "SharedDisguised", "SecondBinder"} {
		if finding, there := found[id]; !there || finding.Fix == "" {
			t.Errorf("%s isn't found, or has no fix: %+v", id, found)
		}
	}
}
