package suite

import (
	"fmt"
	"strings"
	"time"

	"shikiri.dev/e2e/bed"
)

func init() {
	siteCases = append(siteCases,
		siteCase{name: "lender", run: (*referenceSite).takeBackWholeGPUs},
		siteCase{name: "slices", run: (*referenceSite).takeBackSlicesAfterARollout},
		siteCase{name: "grant", run: (*referenceSite).grantAGuarantee},
		siteCase{name: "pool", run: (*referenceSite).scaleThePool, shares: true})
}

// awaitBorrowed waits until the namespace's GPUQuota shows that many borrowed GPUs.
func (s *referenceSite) awaitBorrowed(namespace, gpus string) {
	s.T.Helper()
	s.kubectl("-n", namespace, "wait", "--for=create", "gpuquota/shikiri", "--timeout=90s")
	s.kubectl("-n", namespace, "wait", "--for=jsonpath={.status.borrowed}="+gpus, "gpuquota/shikiri", "--timeout=90s")
}

func (s *referenceSite) rollOut(namespace, name string) {
	s.T.Helper()
	s.kubectl("-n", namespace, "rollout", "restart", "deployment", name)
	s.kubectl("-n", namespace, "rollout", "status", "deployment", name, "--timeout=90s")
}

// The borrower has the lender's priority, so only reclaim can evict it.
func (s *referenceSite) takeBackWholeGPUs() {
	s.submit("team-b", "offline", "gpu-low", "gpu-high")
	guaranteed := s.awaitPods("team-b", "offline", "Running", 1)[0]
	s.submit("team-b", "large")
	borrowed := s.awaitPods("team-b", "large", "Running", 1)[0]
	expectText(s.T, borrowed.Metadata.Annotations["shikiri.dev/quota-class"], "borrowed")
	s.submit("team-a", "large")
	s.awaitPods("team-a", "large", "Running", 1)
	s.Running(&guaranteed)
	bed.Await(s.T, "the borrower is told", bed.Patience, func() bool {
		return strings.Contains(strings.Join(s.Events(&borrowed), "\n"), "GPUReclaimed")
	})
}

// The service is younger than its team's batch pods after the rollout, and keeps the guarantee by its priority.
// At the default rate, the evictions would take two minutes.
func (s *referenceSite) takeBackSlicesAfterARollout() {
	s.curl("PATCH", "/tenants/team-b/quota?reason=service", `{"spec": {"nvidia.com/mig-1g.10gb": {"guaranteed": 1, "ceiling": "unlimited"}}}`)
	batch := []string{"embeddings", "batch", "gpu-high", "gpu-low", "replicas: 1"}
	s.submit("team-b", "embeddings")
	s.submit("team-b", "embeddings", append(batch, "replicas: 19")...)
	s.awaitPods("team-b", "batch", "Running", 19)
	s.rollOut("team-b", "embeddings")
	service := s.awaitPods("team-b", "embeddings", "Running", 1)[0]
	s.submit("team-a", "embeddings", append(batch, "replicas: 14")...)
	s.awaitPods("team-a", "batch", "Running", 14)
	s.awaitPods("team-b", "batch", "Running", 6)
	s.Running(&service)
}

func (s *referenceSite) grantAGuarantee() {
	s.submit("team-b", "large")
	s.awaitBorrowed("team-b", "8")
	s.curl("POST", "/grants", fmt.Sprintf(
		"{metadata: {name: deadline}, spec: {tenant: team-b, unit: nvidia.com/gpu/H100, guaranteed: 4, until: %q, reason: deadline}}",
		time.Now().Add(time.Hour).UTC().Format(time.RFC3339)))
	s.expectNoWarning()
	s.awaitBorrowed("team-b", "0")
}

// inference keeps the second of its nodes until it lends it, and then takes it back from team-a.
// The bed's oracle checks every device that a kubelet assigns.
func (s *referenceSite) scaleThePool() {
	s.submit("inference", "pool")
	s.submit("team-b", "notebook")
	s.submit("team-a", "pool", "replicas: 2", "replicas: 16")
	s.awaitPods("team-a", "pool", "Running", 16)
	s.submit("team-a", "notebook")
	s.awaitWaiting("QuotaBorrowUnavailable")
	unit := map[string]string{"rename-off": "nvidia.com/gpu/L40S", "rename-on": "nvidia.com/gpu.shared"}[s.variant]
	s.curl("PATCH", "/tenants/inference/quota?reason=test", fmt.Sprintf(`{"spec": {%q: {"lendable": 16}}}`, unit))
	expectText(s.T, s.warnings(), "may not come back")
	s.awaitPods("team-a", "notebook", "Running", 1)
	s.kubectl("-n", "inference", "scale", "deployment", "pool", "--replicas=20")
	s.awaitPods("inference", "pool", "Running", 20)
	s.awaitPods("team-a", "notebook", "Running", 0)
	s.rollOut("inference", "pool")
	s.awaitPods("team-a", "pool", "Running", 16)
	s.awaitPods("team-b", "notebook", "Running", 1)
	owners := map[string]string{}
	for _, pod := range s.Pods() {
		node, tenant := pod.Spec.NodeName, pod.Metadata.Namespace
		if pod.Status.Phase != "Running" {
			continue
		}
		if owner := owners[node]; !strings.HasPrefix(node, "l40s") || owner != "" && owner != tenant {
			s.T.Errorf("%s runs on %s, beside %q", pod.Key(), node, owner)
		}
		owners[node] = tenant
	}
}
