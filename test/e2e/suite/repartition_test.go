package suite

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

const (
	migLabel    = "nvidia.com/mig.config"
	migNode     = "/api/v1/nodes/n-0"
	smallLayout = "all-1g.10gb"
	largeLayout = "all-3g.40gb"
	migPool     = `
apiVersion: shikiri.dev/v1
kind: MigPool
metadata: {name: all}
spec:
  nodeSelector: {matchLabels: {nvidia.com/mig.strategy: mixed}}
  layouts: {all-1g.10gb: {nvidia.com/mig-1g.10gb: 7}, all-3g.40gb: {nvidia.com/mig-3g.40gb: %d}}
  applyTimeout: %s
`
)

// migBed has one node with small slices. The tests play its MIG Manager.
type migBed struct{ *bed.Bed }

func makeMigBed(t *testing.T, largeSlices int, timeout string) migBed {
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Mixed(1, smallLayout)),
		Args: []string{"--repartition", "apply"}, Open: true})
	b.GrantAlso("deploy/manifests/repartition")
	bed.Await(t, "the role", bed.Patience, func() bool { return b.DaemonMay("patch", "", "nodes", "") })
	b.Must(b.Daemon.Apply(fmt.Sprintf(migPool, largeSlices, timeout)))
	return migBed{b}
}

func (b migBed) largePod() *kube.Pod { return b.Pod("red", "large", gpu.Slice("3g.40gb"), 1) }

func (b migBed) nodeIs(layout string, cordoned bool) bool {
	var node struct {
		Metadata kube.Meta
		Spec     struct{ Unschedulable bool }
	}
	b.Must(b.Admin.Get(migNode, &node))
	return node.Metadata.Labels[migLabel] == layout && node.Spec.Unschedulable == cordoned
}

func (b migBed) awaitLabel(layout string) {
	bed.Await(b.T, "a cordoned node with "+layout, bed.Patience, func() bool { return b.nodeIs(layout, true) })
}

func (b migBed) manage(layout string) {
	b.awaitLabel(layout)
	b.Must(b.Fleet.Reconfigure("n-0", layout, kubelet.ResourcesFirst, nil))
}

type migChange struct{ State, Step, Message string }

func (b migBed) awaitFinished() migChange {
	var list struct{ Items []migChange }
	bed.Await(b.T, "the end of the change", bed.Patience, func() bool {
		b.Must(b.Daemon.Get("/repartitions", &list))
		return len(list.Items) > 0 && list.Items[0].Step == "finished"
	})
	return list.Items[0]
}

func (b migBed) awaitEnd(state, layout, message string) {
	if got := b.awaitFinished(); got.State != state || !strings.Contains(got.Message, message) || !b.nodeIs(layout, false) {
		b.T.Errorf("got %+v, want %s (%s) and an uncordoned node with %s", got, state, message, layout)
	}
}

func fieldPatch(section, field string, value any) map[string]any {
	return map[string]any{section: map[string]any{field: value}}
}

func TestRepartitionStartsAPendingPod(t *testing.T) {
	b := makeMigBed(t, 2, "15m")
	daemon := b.Admin.As("system:serviceaccount:shikiri-system:shikirid")
	for _, patch := range []map[string]any{
		fieldPatch("metadata", "labels", map[string]any{"other": "x"}),
		fieldPatch("metadata", "labels", map[string]any{"nvidia.com/gpu.count": nil}),
		fieldPatch("metadata", "annotations", map[string]any{"other": "x"}),
		fieldPatch("spec", "taints", []any{map[string]any{"key": "x", "effect": "NoExecute"}}),
	} {
		bed.Await(t, fmt.Sprint("the denial of ", patch), bed.Patience, func() bool {
			err := daemon.Merge(migNode+"?dryRun=All", patch)
			return kube.Refused(err, http.StatusForbidden) && strings.Contains(err.Error(), "may only change")
		})
	}
	pod := b.largePod()
	b.manage(largeLayout)
	b.Running(pod)
	b.awaitEnd("done", largeLayout, "")
}

func TestRepartitionFailures(t *testing.T) {
	bed.FullOnly(t)
	t.Run("success with the wrong layout", func(t *testing.T) {
		b := makeMigBed(t, 1, "5s")
		b.largePod()
		b.manage(largeLayout)
		b.manage(smallLayout)
		b.awaitEnd("failed", smallLayout, "applyTimeout")
	})
	t.Run("failed", func(t *testing.T) {
		b := makeMigBed(t, 2, "15m")
		b.largePod()
		b.awaitLabel(largeLayout)
		b.Must(b.Admin.Merge(migNode, fieldPatch("metadata", "labels", gpu.Paused(largeLayout, "failed"))))
		b.manage(smallLayout)
		b.awaitEnd("failed", smallLayout, "reported a failure")
	})
	t.Run("no reply", func(t *testing.T) {
		b := makeMigBed(t, 2, "1s")
		b.largePod()
		b.awaitEnd("failed", smallLayout, "applyTimeout")
	})
	t.Run("a pod arrives", func(t *testing.T) {
		b := makeMigBed(t, 2, "15m")
		b.restart("repartition:3") // after the cordon
		b.largePod()
		if !diesWithin(b.Bed, bed.Patience) {
			t.Fatal("shikirid did not reach the failpoint")
		}
		b.WaitingFor(b.Pod("blue", "scheduled", gpu.Slice("1g.10gb"), 1), "unschedulable")
		b.Running(b.Pod("blue", "pinned", gpu.Slice("1g.10gb"), 1, bed.OnNode("n-0"), bed.Foreign()))
		b.restart("")
		b.awaitEnd("failed", smallLayout, "GPU pod arrived")
	})
	t.Run("a person changes the label", func(t *testing.T) {
		b := makeMigBed(t, 2, "15m")
		b.largePod()
		b.awaitLabel(largeLayout)
		b.Must(b.Fleet.Reconfigure("n-0", "all-2g.20gb", kubelet.LabelsFirst, nil))
		b.awaitEnd("failed", "all-2g.20gb", "another client")
	})
	t.Run("a person cordons first", func(t *testing.T) {
		b := makeMigBed(t, 2, "15m")
		b.restart("repartition:2") // before the cordon
		b.largePod()
		if !diesWithin(b.Bed, bed.Patience) {
			t.Fatal("shikirid did not reach the failpoint")
		}
		b.Must(b.Admin.Merge(migNode, fieldPatch("spec", "unschedulable", true)))
		b.restart("")
		if got := b.awaitFinished(); !strings.Contains(got.Message, "client cordoned") || !b.nodeIs(smallLayout, true) {
			t.Errorf("got %+v, want an unchanged, cordoned node", got)
		}
	})
	t.Run("a crash at each step", func(t *testing.T) {
		b := makeMigBed(t, 2, "15m")
		b.Daemon.Kill()
		b.Daemon.Failpoint = "repartition"
		pod := b.largePod()
		for step := range strings.FieldsSeq("draining cordoning cordon relabeling label verifying uncordoning uncordon finished") {
			if err := b.Daemon.Launch(); !diesWithin(b.Bed, bed.Patience) {
				t.Fatalf("no crash after %s: %v", step, err)
			}
			if step == "verifying" {
				b.manage(largeLayout)
			}
		}
		b.restart("")
		b.Running(pod)
		b.awaitEnd("done", largeLayout, "")
	})
}

func (b migBed) restart(failpoint string) {
	b.Daemon.Kill()
	b.Daemon.Failpoint = failpoint
	b.Must(b.Daemon.Start())
}
