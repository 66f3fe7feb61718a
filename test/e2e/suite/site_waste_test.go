package suite

import (
	"fmt"
	"regexp"
	"time"

	"shikiri.dev/e2e/bed"
)

func init() {
	siteCases = append(siteCases, siteCase{name: "kept", run: (*referenceSite).nameWhoKeepsGPUsIdle})
}

// wastedSince returns the hours in the CLI's waste report, by "KIND TENANT".
func (s *referenceSite) wastedSince(from string) map[string]float64 {
	var report struct {
		Totals []struct {
			Kind, Tenant       string
			GPUEquivalentHours float64 `json:",string"`
		}
	}
	s.decode(string(s.Ctl("waste", "--from", from, "--to", "2100-01-01", "-o", "json")), &report)
	hours := map[string]float64{}
	for _, total := range report.Totals {
		hours[total.Kind+" "+total.Tenant] = total.GPUEquivalentHours
	}
	return hours
}

// team-a keeps four of the eight free H100s, so the second large job of team-b waits until team-a lends them.
func (s *referenceSite) nameWhoKeepsGPUsIdle() {
	s.Must(s.Daemon.Stop())
	s.Daemon.Args = append(s.Daemon.Args, "--dcgm-interval=1s")
	s.Must(s.Daemon.Start())
	defer s.install()
	from := time.Now().UTC().Format(time.RFC3339)
	s.submit("team-b", "large")
	s.awaitPods("team-b", "large", "Running", 1)
	s.submit("team-b", "large", "large", "second")
	s.awaitWaiting("QuotaBorrowUnavailable")
	bed.Await(s.T, "team-a keeps GPUs idle", bed.Patience, func() bool { return s.wastedSince(from)["kept team-a"] > 0 })

	s.curl("PATCH", "/tenants/team-a/quota?reason=lend", `{"spec": {"nvidia.com/gpu/H100": {"lendable": 8}}}`)
	s.awaitPods("team-b", "second", "Running", 1)

	// A pod that waits at team-b's ceiling shows that shikirid has looked again.
	later := time.Now().UTC().Add(2 * time.Second).Format(time.RFC3339)
	s.submit("team-b", "embeddings")
	bed.Await(s.T, "a later survey", bed.Patience, func() bool { return s.wastedSince(later)["pending team-b"] > 0 })
	if hours, isFound := s.wastedSince(later)["kept team-a"]; isFound {
		s.T.Errorf("team-a has kept %g GPU hours since it lent its GPUs", hours)
	}

	thisMonth := time.Now().UTC().Format("2006-01") + "-01"
	page := startBrowser(s.Bed).as("admin")
	page("go", "waste")
	page("sees", "tbody tr", fmt.Sprintf("^team-a.*%s$", regexp.QuoteMeta(fmt.Sprint(s.wastedSince(thisMonth)["kept team-a"]))))
}
