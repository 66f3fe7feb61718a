package suite

import (
	"fmt"
	"net/http"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/proxy"
)

// Each way to claim devices counts for what it can take. The judges compare what the ledger says of the
// devices.
func TestEveryClaimCounts(t *testing.T) {
	// A claim with alternatives is charged by the largest until it is allocated.
	const enough = 9
	b := bed.Make(t, bed.Setup{Tenants: []bed.Tenant{atMost("red", enough, bed.Equivalents)}, Nodes: nodes("n", 2, gpu.Claimed(gpu.Whole(4)))})
	b.Claim("red", "one-more", bed.Devices(gpu.ClassCard, 1))
	for i, c := range []struct {
		name      string
		requests  []map[string]any
		template  bool
		pods      int
		different int // devices that they hold
	}{
		{"of the user's own", []map[string]any{bed.Devices(gpu.ClassCard, 2)}, false, 1, 2},
		{"by a template", []map[string]any{bed.Devices(gpu.ClassCard, 1)}, true, 2, 2},
		{"one for several pods", []map[string]any{bed.Devices(gpu.ClassCard, 1)}, false, 3, 1},
		{"the first available", []map[string]any{bed.Devices(gpu.ClassCard, enough), bed.Devices(gpu.ClassCard, 1)}, false, 1, 1},
		{"all of a node", []map[string]any{bed.Devices(gpu.ClassCard, 0)}, false, 1, 4},
	} {
		b.Run(c.name, func(t *testing.T) {
			defer b.Clear()
			b.Change(atMost("red", enough, bed.Equivalents))
			name, make, claim := fmt.Sprintf("claim-%d", i), b.Claim, bed.Claiming
			if c.template {
				make, claim = b.Template, bed.ClaimingLike
			}
			make("red", name, c.requests...)
			held := map[string]bool{}
			for n := range c.pods {
				pod := b.Pod("red", fmt.Sprintf("%s-%d", name, n), "", 0, claim(name))
				b.Running(pod)
				for _, device := range b.Holds(pod) {
					held[device] = true
				}
			}
			if len(held) != c.different {
				t.Errorf("they hold %v", held)
			}
			b.JudgeLedger()
			b.Change(atMost("red", 1, bed.Equivalents))
			b.WaitingFor(b.Pod("red", "one-more", "", 0, bed.Claiming("one-more")), "QuotaCeiling")
		})
	}
}

func TestASharedClaimIsChargedOnce(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: []bed.Tenant{atMost("red", 1, bed.Equivalents)}, Nodes: nodes("n", 2, gpu.Claimed(gpu.Whole(2)))})
	b.Claim("red", "shared", bed.Devices(gpu.ClassCard, 1))
	b.Claim("red", "other", bed.Devices(gpu.ClassCard, 1))
	first := b.Pod("red", "first", "", 0, bed.Claiming("shared"))
	b.Running(first)
	second := b.Pod("red", "second", "", 0, bed.Claiming("shared"))
	b.Running(second)
	b.Delete(first)
	other := b.Pod("red", "other", "", 0, bed.Claiming("other"))
	b.WaitingFor(other, "QuotaCeiling")
	b.Delete(second)
	b.Running(other)
}

// The scheduler has allocated a claim when it asks for the bind, and leaves the device with it if the answer is
// no. A pod that may run on one node only would keep the card from everybody.
func TestARefusedClaimIsTakenBack(t *testing.T) {
	const allocating = "/resourceclaims/mine/status"
	changed := make(chan struct{})
	b := bed.Make(t, bed.Setup{Proxied: true, Tenants: []bed.Tenant{atMost("red", 1, bed.Equivalents), {Name: "blue"}}, Nodes: nodes("n", 1, gpu.Claimed(gpu.Whole(1)))})
	undo := b.Proxy.Inject(proxy.Fault{Method: http.MethodPut, Path: allocating, Until: changed, Times: 1})
	b.Claim("red", "mine", bed.Devices(gpu.ClassCard, 1))
	pod := b.Pod("red", "pinned", "", 0, bed.Claiming("mine"), on("n-0"))
	bed.Await(t, "the claim is being allocated", bed.Patience, func() bool { return asked(b, http.MethodPut, allocating) > 0 })
	b.Change(atMost("red", 0, bed.Equivalents))
	close(changed)
	b.WaitingFor(pod, "QuotaCeiling")
	if undo() != 1 {
		t.Error("the bind didn't come late, so this shows nothing")
	}
	b.Claim("blue", "theirs", bed.Devices(gpu.ClassCard, 1))
	other := b.Pod("blue", "other", "", 0, bed.Claiming("theirs"))
	b.Running(other)
	b.Delete(other)
	b.Change(atMost("red", 1, bed.Equivalents))
	b.Running(pod)
}

// The scheduler deletes the claim that it made for a name when the bind fails, and leaves its name in the pod. A
// kubelet would look for that claim for ever, on a node of the device plugin too.
func TestAPodWhoseClaimIsGoneRunsOnANodeOfThePlugin(t *testing.T) {
	bed.Since(t, namesSince, namesWhy)
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Claimed(gpu.Whole(1)))})
	b.Proxy.Inject(proxy.Fault{Method: http.MethodPost, Path: "/binding", Status: http.StatusBadRequest, Times: 1})
	pod := b.Pod("red", "moves", gpu.Card, 1)
	bed.Await(t, "the Binding is refused", bed.Patience, func() bool { return asked(b, http.MethodPost, "/binding") > 0 })
	b.Must(b.Admin.Merge("/api/v1/nodes/n-0", object{"spec": object{"unschedulable": true}}))
	b.AddNodes(node("plugin", gpu.Whole(1)))
	home := "plugin"
	if bed.Minor(t) >= 37 { // nobody can take the name out any more, so the pod has to keep off
		b.WaitingFor(pod, "Held")
		b.Must(b.Admin.Merge("/api/v1/nodes/n-0", object{"spec": object{"unschedulable": false}}))
		home = "n-0"
	}
	if where := b.Running(pod); where != home {
		t.Errorf("it runs on %s", where)
	}
}
