package suite

import (
	"strings"

	"shikiri.dev/e2e/bed"
)

func init() {
	siteCases = append(siteCases, siteCase{name: "reason", run: (*referenceSite).giveOneReason})
}

// A band protects the borrower. All reports say so, and the lender starts once the band is gone.
func (s *referenceSite) giveOneReason() {
	const reason = "because their band has reclaimable: false"
	s.submit("team-b", "offline", "gpu-low", "gpu-high")
	s.awaitPods("team-b", "offline", "Running", 1)
	s.submit("team-b", "large")
	s.awaitPods("team-b", "large", "Running", 1)
	s.JudgeLedger()
	expectText(s.T, s.curl("POST", "/dry-runs?namespace=team-a", s.manifest("large")), "after reclaim evicts 1 pod")

	s.curl("POST", "/priority-bands", "{metadata: {name: all}, spec: {minPriority: 0, maxPriority: 1000000000, reclaimable: false}}")
	expectText(s.T, s.curl("POST", "/dry-runs?namespace=team-a", s.manifest("large")), reason)
	s.submit("team-a", "large")
	lender := s.awaitPods("team-a", "large", "Pending", 1)[0]
	bed.Await(s.T, "the GPUQuota has the reason", 2*bed.Patience, func() bool {
		return strings.Contains(s.kubectl("-n", "team-a", "get", "gpuquota", "-o", "json"), reason)
	})
	expectText(s.T, s.curl("GET", "/pods/team-a/"+lender.Metadata.Name+"/explanation", ""), reason)

	s.curl("DELETE", "/priority-bands/all", "")
	s.awaitPods("team-a", "large", "Running", 1)
}
