package suite

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

// withholdKind takes one kind out of shikirid's shipped ClusterRole, until the returned function is called.
func withholdKind(b *bed.Bed, kind string) (restore func()) {
	b.T.Helper()
	const path = "/apis/rbac.authorization.k8s.io/v1/clusterroles/shikirid"
	var role struct{ Rules []object }
	b.Must(b.Admin.Get(path, &role))
	var rules []object
	for _, rule := range role.Rules {
		resources, _ := rule["resources"].([]any)
		if !slices.Contains(resources, any(kind)) {
			rules = append(rules, rule)
		} else if rest := slices.DeleteFunc(slices.Clone(resources), func(r any) bool { return r == kind }); len(rest) > 0 {
			rules = append(rules, object{"apiGroups": rule["apiGroups"], "resources": rest, "verbs": rule["verbs"]})
		}
	}
	set := func(rules []object, may bool) {
		// Later tests apply the shipped role again, which a patch by another field manager would block.
		shipped := b.Manifests[slices.IndexFunc(b.Manifests, func(o object) bool {
			return o["kind"] == "ClusterRole" && o["metadata"].(object)["name"] == "shikirid"
		})]
		b.Must(b.Apply(object{"apiVersion": shipped["apiVersion"], "kind": shipped["kind"], "metadata": shipped["metadata"], "rules": rules}, false))
		bed.Await(b.T, "the API server has the role", bed.Patience, func() bool {
			return b.DaemonMay("list", "resource.k8s.io", kind, "") == may
		})
	}
	restore = func() { set(role.Rules, true) }
	b.T.Cleanup(restore)
	set(rules, false)
	return restore
}

// The bed's oracles fail the test if a stranger joins red's shared GPU, or if blue passes its ceiling.
func acrossARefusedList(t *testing.T, kind string, atStart bool) {
	bed.Since(t, namesSince, namesWhy)
	const retry = 30 * time.Second
	b := bed.Make(t, bed.Setup{Tenants: []bed.Tenant{{Name: "red"}, atMost("blue", 1, gpu.Card), {Name: "green"}},
		Args: []string{"--reclaim", "evict"},
		Nodes: []kubelet.Node{node("shared", gpu.Claimed(gpu.Shared(1, 4, gpu.TimeSliced))),
			node("whole", gpu.Claimed(gpu.Whole(4))), node("plugin", gpu.Whole(1))}})
	shares := bed.Annotated(acceptShares, "true")
	for _, tenant := range []string{"red", "blue", "green"} {
		b.Template(tenant, "card", bed.Devices(gpu.ClassCard, 1))
	}
	resident := b.Pod("red", "resident", "", 0, bed.ClaimingLike("card"), shares, on("shared"))
	b.Running(resident)
	b.JudgeLedger()
	before := rowOf(b, resident)

	restore := withholdKind(b, kind)
	if atStart {
		b.Must(b.Daemon.Stop())
		b.Must(b.Daemon.Start())
	} else {
		b.Proxy.Cut() // An open watch outlasts its permission.
	}
	bed.Await(t, "shikirid is refused", bed.Patience, func() bool { return b.Proxy.Answered(403) > 0 && b.Daemon.Ready() })

	outsiders := []*kube.Pod{
		b.Pod("green", "by-claim", "", 0, bed.ClaimingLike("card"), shares, on("shared")),
		b.Pod("green", "by-name", gpu.Card, 1, shares, on("shared")),
		b.Pod("green", "by-class", gpu.ByClass+gpu.ClassCard, 1, shares, on("shared")),
	}
	var capped []*kube.Pod
	for i := range 3 {
		capped = append(capped, b.Pod("blue", fmt.Sprintf("capped-%d", i), "", 0, bed.ClaimingLike("card"), on("whole")))
	}
	for _, pod := range slices.Concat(outsiders, capped) {
		b.WaitingFor(pod, "shikirid has no permission to list "+kind)
	}
	if where := b.Running(b.Pod("red", "plain", gpu.Card, 1)); where != "plugin" {
		t.Errorf("the device plugin's pod runs on %s", where)
	}

	restore()
	bed.Await(t, "one of blue's pods starts by itself", retry+bed.Patience, func() bool {
		return slices.ContainsFunc(capped, func(pod *kube.Pod) bool { return b.Now(pod).Status.Phase == "Running" })
	})
	if after := rowOf(b, resident); after == nil || fmt.Sprint(*after) != fmt.Sprint(*before) || b.Now(resident).Status.Phase != "Running" {
		t.Errorf("the resident's allocation was %+v, and is %+v", before, after)
	}
	b.Delete(resident)
	for _, pod := range outsiders {
		b.Running(pod)
	}
}

func TestPodsWaitWhileADRAKindIsRefused(t *testing.T) {
	for _, kind := range []string{"resourceclaims", "resourceslices", "deviceclasses"} {
		for _, when := range []string{"start", "later"} {
			t.Run(kind+"-"+when, func(t *testing.T) {
				if kind != "resourceclaims" || when != "start" {
					bed.FullOnly(t)
				}
				acrossARefusedList(t, kind, when == "start")
			})
		}
	}
}
