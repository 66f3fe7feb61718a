package suite

import (
	"slices"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// createAsUser creates a manifest's claims and pods without an administrator's permissions, and returns the pods.
func createAsUser(b *bed.Bed, namespace, manifest string) (pods []*kube.Pod) {
	user := b.User(namespace)
	for _, document := range parseYAML(b, manifest) {
		if document["kind"] == "ResourceClaim" {
			b.Must(user.Create(kube.ClaimsPath(namespace), document, nil))
			continue
		}
		var pod kube.Pod
		b.Must(user.Create("/api/v1/namespaces/"+namespace+"/pods", document, &pod))
		pods = append(pods, &pod)
	}
	return pods
}

// Two teams create the guide's example in guarded namespaces, where the chart's admission policies apply.
// Each has a ceiling of one GPU, so its second pod starts only if the claim is charged once.
func TestTheGuidesSharedClaim(t *testing.T) {
	_, section, _ := strings.Cut(contentOf(t, inSource("docs/guide/sharing.md")), "\n## Share one ResourceClaim\n")
	example := fence.FindStringSubmatch(section)
	if example == nil {
		t.Fatal("the guide has no example")
	}
	teams := []bed.Tenant{atMost("red", 1, bed.Equivalents), atMost("blue", 1, bed.Equivalents)}
	b := bed.Make(t, bed.Setup{Tenants: teams, Nodes: nodes("n", 1, gpu.Claimed(gpu.Whole(4)))})
	// This claim comes first, because a pod whose claim shikirid has not seen is rejected with NotReady.
	b.Claim("red", "second", bed.Devices(gpu.ClassCard, 1))
	var taken []string
	for _, team := range teams {
		var given []string
		for _, pod := range createAsUser(b, team.Name, example[3]) {
			given = append(given, held(b, pod, b.Running(pod))...)
		}
		if len(given) != 2 || given[0] != given[1] || slices.Contains(taken, given[0]) {
			t.Fatalf("the pods of %s got %v, and the other team has %v", team.Name, given, taken)
		}
		taken = append(taken, given[0])
	}
	b.WaitingFor(b.Pod("red", "on-second", "", 0, bed.Claiming("second")), "QuotaCeiling")
}
