package suite

import (
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

const labPool = `{"apiVersion": "shikiri.dev/v1", "kind": "NodePool", "metadata": {"name": "lab"},
	"spec": {"nodeSelector": {"matchLabels": {"owner": "lab"}}, "tenants": ["owner"]}}`

func toleratingAll(pod *kube.Pod) { pod.Spec.Tolerations = []kube.Toleration{{Operator: "Exists"}} }

// Half of the GPUs are on a tainted node, and the other half are guaranteed to a tenant that lends none.
func TestNodePoolKeepsAnUnlentGuarantee(t *testing.T) {
	borrowing := map[string]bed.Limit{bed.Equivalents: {Guaranteed: "0", Ceiling: "8"}}
	b := bed.Make(t, bed.Setup{Idle: true,
		Nodes: []kubelet.Node{node("general", gpu.Whole(4)),
			{Name: "owned", Shape: gpu.Whole(4), Labels: map[string]string{"owner": "lab"}}},
		Tenants: []bed.Tenant{{Name: "borrower", Quota: borrowing}, {Name: "owner", Quota: borrowing},
			{Name: "keeper", Quota: map[string]bed.Limit{bed.Equivalents: {Guaranteed: "4", Lendable: "0"}}}}})
	b.Must(b.Admin.Merge("/api/v1/nodes/owned",
		object{"spec": object{"taints": []kube.Taint{{Key: "owner", Value: "lab", Effect: "NoSchedule"}}}}))
	b.Must(b.Daemon.Start())
	b.StartScheduler("scheduler", "second", bed.SchedulerName)
	expectOn := func(wanted string, pod *kube.Pod) *kube.Pod {
		t.Helper()
		if got := b.Running(pod); got != wanted {
			t.Fatalf("%s runs on %s, not on %s", pod.Key(), got, wanted)
		}
		return pod
	}

	// A taint alone lets the borrower take the only node that the keeper can use.
	b.Delete(expectOn("general", b.Pod("borrower", "before", gpu.Card, 4)))
	b.JudgeLedger()

	b.Must(b.Daemon.Apply(labPool))
	b.WaitingFor(b.Pod("borrower", "after", gpu.Card, 4), "QuotaBorrowUnavailable")
	b.WaitingFor(b.Pod("borrower", "intruder", gpu.Card, 1, toleratingAll), "NodePoolNotAllowed")
	expectOn("owned", b.Pod("owner", "borrowed", gpu.Card, 4, toleratingAll))
	expectOn("general", b.Pod("keeper", "guaranteed", gpu.Card, 4))
	if list := string(b.Ctl("get", "allocations", "--node", "owned", "-o", "json")); !strings.Contains(list, `"lab"`) {
		t.Errorf("the allocation lacks its pool: %s", list)
	}
}
