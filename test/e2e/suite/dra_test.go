package suite

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kubelet"
)

// atMost is a tenant with a ceiling in one unit.
func atMost(name string, most int, unit string) bed.Tenant {
	return bed.Tenant{Name: name, Quota: map[string]bed.Limit{unit: {Ceiling: fmt.Sprint(most)}}}
}

// Whoever asks for a card by the name that he always used gets one, also where no device plugin offers it.
func TestAnOrdinaryPodRunsOnANodeOfDRA(t *testing.T) {
	bed.Since(t, namesSince, namesWhy)
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Claimed(gpu.Whole(2)))})
	pod := b.Pod("red", "ordinary", gpu.Card, 1)
	b.Running(pod)
	if class := b.Now(pod).Metadata.Annotations["shikiri.dev/isolation-class"]; class != "card" {
		t.Errorf("isolation class %q", class)
	}
	b.Running(b.Pod("blue", "beside", gpu.Card, 1))
}

// Cards of both sorts of nodes are counted together.
func TestCardsOfClaimsCountForTheCeiling(t *testing.T) {
	bed.Since(t, namesSince, namesWhy)
	b := bed.Make(t, bed.Setup{Tenants: []bed.Tenant{atMost("red", 4, gpu.Card)},
		Nodes: []kubelet.Node{node("dra", gpu.Claimed(gpu.Whole(6))), node("plugin", gpu.Whole(2))}})
	b.Running(b.Pod("red", "plugin", gpu.Card, 1, on("plugin")))
	for i := range 3 {
		b.Running(b.Pod("red", fmt.Sprintf("dra-%d", i), gpu.Card, 1, on("dra")))
	}
	for _, name := range []string{"dra", "plugin"} {
		b.WaitingFor(b.Pod("red", "fifth-"+name, gpu.Card, 1, on(name)), "QuotaCeiling")
	}
}

// A DeviceClass has a name of its own for containers. It opens no door.
func TestTheNameOfAClassGoesPastNothing(t *testing.T) {
	bed.Since(t, namesSince, namesWhy)
	const class = gpu.ByClass + gpu.ClassCard
	b := bed.Make(t, bed.Setup{Tenants: []bed.Tenant{atMost("red", 1, gpu.Card), {Name: "blue"}},
		Nodes: []kubelet.Node{node("whole", gpu.Claimed(gpu.Whole(4))), node("shared", gpu.Claimed(gpu.Shared(2, 4, gpu.TimeSliced)))}})
	b.MakeNamespace("nobodys")
	shares := bed.Annotated(acceptShares, "true")
	b.Running(b.Pod("red", "first", class, 1, shares, on("shared")))
	b.Run("tenancy", func(t *testing.T) {
		b.WaitingFor(b.Pod("nobodys", "lost", class, 1, on("whole")), "TenantUnknown")
	})
	b.Run("quota", func(t *testing.T) {
		b.WaitingFor(b.Pod("red", "second", class, 1, on("whole")), "QuotaCeiling")
	})
	b.Run("trust", func(t *testing.T) {
		b.WaitingFor(b.Pod("blue", "beside", class, 1, shares, on("shared")), "TrustBoundary")
	})
}

func TestTheLedgerNamesTheDevices(t *testing.T) {
	whole, cut := gpu.Claimed(gpu.Whole(2)), gpu.Claimed(gpu.Mixed(1, "all-balanced"))
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: []kubelet.Node{node("whole", whole), node("cut", cut)}})
	b.Template("red", "cards", bed.Devices(gpu.ClassCard, 2))
	b.Template("red", "slice", bed.Devices(gpu.ClassMIG, 1))
	for name, c := range map[string]struct {
		shape    gpu.Shape
		template string
	}{"whole": {whole, "cards"}, "cut": {cut, "slice"}} {
		pod := b.Pod("red", name, "", 0, bed.ClaimingLike(c.template))
		b.Running(pod)
		var want []gpu.Record
		holds := b.Holds(pod)
		for _, device := range c.shape.Claimable() {
			if slices.Contains(holds, name+"/"+device.Name) {
				want = append(want, c.shape.Record(name, device))
			}
		}
		if row := rowOf(b, pod); row == nil || len(want) == 0 || !slices.Equal(row.Devices, want) {
			t.Errorf("the row of %s is %+v; its claim holds %+v", name, row, want)
		}
	}
}

// The allocator puts everybody onto the first device that has room, so those that several may use are one pool.
func TestDevicesForSeveralHaveOneDomainAtATime(t *testing.T) {
	bed.Since(t, namesSince, namesWhy)
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Claimed(gpu.Shared(2, 4, gpu.TimeSliced)))})
	shares := bed.Annotated(acceptShares, "true")
	b.Claim("blue", "mine", bed.Devices(gpu.ClassCard, 1))
	first := b.Pod("red", "first", gpu.Card, 1, shares)
	b.Running(first)
	friend := b.Pod("red", "friend", gpu.Card, 1, shares)
	b.Running(friend)
	b.Delete(friend)
	other := b.Pod("blue", "other", "", 0, shares, bed.Claiming("mine"))
	b.WaitingFor(other, "TrustBoundary")
	b.JudgeClaims()

	b.AddNodes(node("elsewhere", gpu.Claimed(gpu.Shared(1, 4, gpu.TimeSliced))))
	if where := b.Running(other); where != "elsewhere" {
		t.Errorf("it runs on %s", where)
	}
	third := b.Pod("blue", "third", gpu.Card, 1, shares, on("n-0"))
	b.WaitingFor(third, "TrustBoundary")
	b.Delete(first)
	b.Running(third)
}

// No tenant passes its ceiling by changing between the names of a card, or between nodes of both sorts.
func TestQuotaHoldsInChurnOverBothSortsOfNodes(t *testing.T) {
	bed.Since(t, namesSince, namesWhy)
	const length = 25 * time.Second
	c := churnOn(bed.Make(t, bed.Setup{Tenants: churnTenants, Nodes: slices.Concat(
		nodes("plugin", 2, gpu.Whole(4)), nodes("dra", 3, gpu.Claimed(gpu.Whole(4))), nodes("demand", 2, gpu.OnDemand(2)),
		nodes("cut", 1, gpu.Claimed(gpu.Mixed(2, "all-balanced"))), nodes("shared", 1, gpu.Claimed(gpu.Shared(2, 4, gpu.TimeSliced))))}),
		[]wish{{gpu.Card, 3}, {gpu.ByClass + gpu.ClassCard, 2}, {"card", 0}, {"slice", 0}})
	for _, tenant := range churnTenants {
		c.b.Template(tenant.Name, "card", bed.Devices(gpu.ClassCard, 1))
		c.b.Template(tenant.Name, "slice", bed.Devices(gpu.ClassMIG, 1))
	}
	c.whilePodsComeAndGo(func() { time.Sleep(length) })
	c.settle()
	if _, given := c.b.Trust.Violations(); given < c.made/10 {
		t.Errorf("only %d of %d pods ran: this shows little", given, c.made)
	}
}

// Before 1.34 there is no such API, and later ones can be told to leave it out.
func TestAClusterWithoutDRA(t *testing.T) {
	off := []string{"--emulated-version=1.34", "--feature-gates=AllBeta=false,DynamicResourceAllocation=false"}
	b := bed.Make(t, bed.Setup{Idle: true, Tenants: []bed.Tenant{atMost("red", 1, gpu.Card)}, Nodes: nodes("n", 1, gpu.Whole(2)),
		APIServer: []string{"--runtime-config=resource.k8s.io/v1=false"}})
	var version struct{ Minor string }
	if b.Must(b.Admin.Get("/version", &version)); version.Minor >= "38" {
		t.Skip("from Kubernetes 1.38 on, kube-scheduler has no feature gate that turns DRA off")
	}
	b.Must(b.Daemon.Start())
	b.Schedule("scheduler", b.SchedulerConfig("second", "--scheduler-name", bed.SchedulerName), off...)
	b.Running(b.Pod("red", "first", gpu.Card, 1))
	b.WaitingFor(b.Pod("red", "second", gpu.Card, 1), "QuotaCeiling")
	if !b.Daemon.Ready() {
		t.Error("shikirid isn't ready")
	}
}
