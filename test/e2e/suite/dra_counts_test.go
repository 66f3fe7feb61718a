package suite

import (
	"fmt"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// lendOneGPU makes a cluster of one GPU, which red lends to blue within their trust domain.
func lendOneGPU(t *testing.T, shape gpu.Shape) *bed.Bed {
	b := bed.Make(t, bed.Setup{Nodes: nodes("n", 1, gpu.Claimed(shape)), Args: []string{"--reclaim", "evict"}, Tenants: []bed.Tenant{
		{Name: "red", Domain: "lab", Quota: map[string]bed.Limit{bed.Equivalents: {Guaranteed: "1", Lendable: "1", Ceiling: "1"}}},
		{Name: "blue", Domain: "lab", Quota: map[string]bed.Limit{bed.Equivalents: {Ceiling: "1"}}}}})
	b.GrantAlso("deploy/manifests/reclaim")
	return b
}

func TestALenderReclaimsAShareOfMemory(t *testing.T) {
	bed.Since(t, namesSince, namesWhy)
	shape := gpu.Shared(1, 4, gpu.TimeSliced)
	shape.ByMemory = true
	b := lendOneGPU(t, shape)
	for tenant, memory := range map[string]string{"blue": "19Gi", "red": "38Gi"} {
		request := bed.Devices(gpu.ClassCard, 1)
		request["capacity"] = map[string]any{"requests": map[string]any{"memory": memory}}
		b.Template(tenant, "share", request)
	}
	options := []bed.Option{bed.ClaimingLike("share"), bed.Annotated(acceptShares, "true")}
	var borrowers []*kube.Pod
	for i := range 4 {
		borrowers = append(borrowers, b.Pod("blue", fmt.Sprintf("borrower-%d", i), "", 0, options...))
		b.Running(borrowers[i])
	}
	b.Running(b.Pod("red", "lender", "", 0, options...))
	left := 0
	for _, pod := range borrowers {
		if now := b.Now(pod); now != nil && now.Metadata.DeletionTimestamp == nil {
			left++
		}
	}
	if left != 2 {
		t.Errorf("%d borrowers are left, want 2", left)
	}
}

func TestALenderReclaimsThroughASitesOwnClass(t *testing.T) {
	b := lendOneGPU(t, gpu.Whole(1))
	rule := fmt.Sprintf("device.driver == '%[1]s' && device.attributes['%[1]s'].productName.contains('H100')", gpu.Driver)
	b.ApplyForTest([]map[string]any{{"apiVersion": "resource.k8s.io/v1", "kind": "DeviceClass", "metadata": map[string]any{"name": "training"},
		"spec": map[string]any{"selectors": []any{map[string]any{"cel": map[string]any{"expression": rule}}}}}})
	b.Template("blue", "gpu", bed.Devices(gpu.ClassCard, 1))
	b.Template("red", "gpu", bed.Devices("training", 1))
	borrower := b.Pod("blue", "borrower", "", 0, bed.ClaimingLike("gpu"))
	b.Running(borrower)
	b.Running(b.Pod("red", "lender", "", 0, bed.ClaimingLike("gpu")))
	if b.Now(borrower) != nil {
		t.Error("the borrower was not evicted")
	}
}
