package suite

import (
	"strings"

	"shikiri.dev/e2e/bed"
)

func init() {
	siteCases = append(siteCases, siteCase{name: "kubectl", run: (*referenceSite).readTheQuotaWithKubectl})
}

// A colleague's job of a higher priority takes over the guarantee, so the running thesis starts to borrow.
func (s *referenceSite) readTheQuotaWithKubectl() {
	const describe = "-n team-b describe gpuquota"
	admin := s.admin()
	s.submit("team-b", "offline", "offline", "thesis")
	thesis := s.awaitPods("team-b", "thesis", "Running", 1)[0]
	row := admin.awaitKubectl("-n team-b get gpuquota", "total 4/-/16, gpu/H100 4/4/-, gpu/L40S 0/16/-, mig-3g.40gb 0/2/-")
	expectText(s.T, row, "PENDING QUOTA(USED/GUARANTEED/CEILING) CAN-START")
	expectText(s.T, row, "21 x mig-1g.10gb")

	s.submit("team-b", "offline", "offline", "colleague", "gpu-low", "gpu-high")
	summary := admin.awaitKubectl(describe, "Borrowing: Job/thesis, with 1 pod")
	expectText(s.T, summary, "Quota nvidia.com/gpu/H100: 8 used, 4 guaranteed")
	expectText(s.T, summary, "on nvidia.com/gpu.product=NVIDIA-L40S-SHARED")
	if strings.Contains(summary, "Borrowing: Job/colleague") {
		s.T.Error("the colleague's job is listed as borrowing")
	}
	admin.awaitKubectl("-n team-b describe pod "+thesis.Metadata.Name, "GPUBorrowing")

	// The site's own tenants belong to the admin API, so they have no resource.
	tenant := s.write("guest.yaml", `{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: guest},
  spec: {quota: {nvidia.com/mig-1g.10gb: {guaranteed: 1, ceiling: 2}}}}`)
	s.kubectl("apply", "-f", tenant)
	defer func() {
		s.kubectl("delete", "-f", tenant)
		bed.Await(s.T, "the tenant is deleted", bed.Patience, func() bool { return !strings.Contains(s.curl("GET", "/tenants", ""), "guest") })
	}()
	expectText(s.T, admin.awaitKubectl("get shkt guest", "mig-1g.10gb 0/1/2"), "AGE QUOTA(USED/GUARANTEED/CEILING)")
}
