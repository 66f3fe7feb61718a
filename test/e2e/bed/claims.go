package bed

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// Minor is that of the release that runs.
func Minor(t testing.TB) int {
	t.Helper()
	p, err := shared()
	if err != nil {
		t.Fatalf("control plane: %v", err)
	}
	var version struct{ Minor string }
	if err := p.Admin.Get("/version", &version); err != nil {
		t.Fatal(err)
	}
	minor, err := strconv.Atoi(strings.TrimSuffix(version.Minor, "+"))
	if err != nil {
		t.Fatal(err)
	}
	return minor
}

// Since skips a test that a release before 1.MINOR can't run.
func Since(t testing.TB, minor int, why string) {
	t.Helper()
	if now := Minor(t); now < minor {
		t.Skipf("Kubernetes 1.%d: %s", now, why)
	}
}

// serveClaims lets DRA work in this test: its classes are there, and the controller that makes claims of
// templates and takes them back when their pods have ended.
func (b *Bed) serveClaims() {
	b.T.Helper()
	if b.byClaim {
		return
	}
	b.byClaim = true
	b.Must(b.claimController())
	for _, class := range gpu.Classes() {
		b.Must(b.Apply(class, false))
	}
}

// ServeChannels gives these nodes a ComputeDomain channel. It adds no class for nvidia.com/gpu, with which
// kube-scheduler 1.36.3 fails to bind a pod that has both a claim and a GPU of the device plugin.
func (b *Bed) ServeChannels(nodes ...string) {
	b.T.Helper()
	b.hasChannels = true
	b.Must(b.claimController())
	b.ApplyForTest(gpu.Channels(nodes...))
}

// forgetClaims takes away what isn't a pod's own. Classes would change what other tests' names mean.
func (b *Bed) forgetClaims() {
	if !b.byClaim && !b.hasChannels {
		return
	}
	for name := range b.tenants {
		b.Must(b.Admin.Delete(kube.ClaimsPath(name)))
		b.Must(b.Admin.Delete(strings.TrimSuffix(kube.ClaimsPath(name), "s") + "templates"))
	}
	Await(b.T, "all claims are gone", Patience, func() bool { return len(b.Claims()) == 0 })
	if !b.byClaim {
		return
	}
	for _, class := range gpu.Classes() {
		path, err := kube.PathOf(class)
		b.Must(err)
		b.Must(b.Admin.Delete(path))
	}
}

// Claims are all there are; none where DRA has no part.
func (b *Bed) Claims() []kube.ResourceClaim {
	b.T.Helper()
	var all kube.List[kube.ResourceClaim]
	if b.byClaim || b.hasChannels {
		b.Must(b.Admin.Get(kube.ClaimsPath(""), &all))
	}
	return all.Items
}

// Devices is one request of a claim: n of a class, or (0) all that a node has.
func Devices(class string, n int) map[string]any {
	if n == 0 {
		return map[string]any{"deviceClassName": class, "allocationMode": "All"}
	}
	return map[string]any{"deviceClassName": class, "count": n}
}

// claimSpec is a claim of the first of the requests that can be had.
func claimSpec(requests []map[string]any) map[string]any {
	request := map[string]any{"name": claimName, "exactly": requests[0]}
	if len(requests) > 1 {
		for i, one := range requests {
			one["name"] = "choice-" + strconv.Itoa(i)
		}
		request = map[string]any{"name": claimName, "firstAvailable": requests}
	}
	return map[string]any{"devices": map[string]any{"requests": []any{request}}}
}

// claimName is what pods of tests call their claim.
const claimName = "gpu"

// Claim makes a ResourceClaim, for pods with the option Claiming. Of several requests the first that can be
// had is meant.
func (b *Bed) Claim(namespace, name string, requests ...map[string]any) {
	b.T.Helper()
	b.Must(b.Apply(map[string]any{"apiVersion": "resource.k8s.io/v1", "kind": "ResourceClaim",
		"metadata": map[string]any{"namespace": namespace, "name": name}, "spec": claimSpec(requests)}, false))
}

// Template makes a ResourceClaimTemplate, of which each pod with the option ClaimingLike gets a claim.
func (b *Bed) Template(namespace, name string, requests ...map[string]any) {
	b.T.Helper()
	b.Must(b.Apply(map[string]any{"apiVersion": "resource.k8s.io/v1", "kind": "ResourceClaimTemplate",
		"metadata": map[string]any{"namespace": namespace, "name": name}, "spec": map[string]any{"spec": claimSpec(requests)}}, false))
}

func Claiming(claim string) Option { return claiming(kube.PodClaim{Name: claimName, Claim: claim}) }
func ClaimingLike(template string) Option {
	return claiming(kube.PodClaim{Name: claimName, Template: template})
}

func claiming(claim kube.PodClaim) Option {
	return func(p *kube.Pod) {
		p.Spec.ResourceClaims = []kube.PodClaim{claim}
		p.Spec.Containers[0].Resources.Claims = []kube.PodClaim{{Name: claimName}}
	}
}

// Holds lists what the pod's claims hold, as "node/device".
func (b *Bed) Holds(pod *kube.Pod) []string {
	b.T.Helper()
	var held []string
	for _, claim := range b.Claims() {
		if !claim.For(pod.Metadata.UID) {
			continue
		}
		for _, device := range claim.Allocated() {
			held = append(held, device.Pool+"/"+device.Device)
		}
	}
	slices.Sort(held)
	return held
}
