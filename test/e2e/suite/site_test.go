package suite

import (
	"slices"
	"strings"
	"testing"
)

// siteCase starts on an empty cluster with the recommended quotas. Files add theirs in init.
type siteCase struct {
	name   string
	run    func(s *referenceSite)
	shares bool // it uses time-sliced GPUs, so it also runs with renameByDefault on
}

var siteCases = []siteCase{{name: "workloads", run: (*referenceSite).startEveryWorkload, shares: true}}

func TestReferenceSite(t *testing.T) {
	for _, variant := range []string{"rename-off", "rename-on"} {
		t.Run(variant, func(t *testing.T) {
			s := newReferenceSite(t, variant)
			s.importQuotas()
			for _, one := range siteCases {
				if one.shares || variant == "rename-off" {
					s.runCase(one)
				}
			}
		})
	}
}

func (s *referenceSite) runCase(one siteCase) {
	s.Run(one.name, func(t *testing.T) {
		defer func() {
			if t.Failed() {
				t.Logf("%s%s%s", s.Ctl("get", "allocations"), s.Ctl("get", "waiting", "-o", "wide"), s.Ctl("get", "reclaims"))
			}
			s.reset()
		}()
		one.run(s)
	})
}

func (s *referenceSite) warnings() string {
	var all struct{ Documents, IneffectiveLimits, WaitingLenders, GuaranteesAtRisk, GuaranteesUnmet []string }
	s.decode(s.curl("GET", "/warnings", ""), &all)
	return strings.Join(slices.Concat(all.Documents, all.IneffectiveLimits, all.WaitingLenders, all.GuaranteesAtRisk, all.GuaranteesUnmet), "\n")
}

func (s *referenceSite) expectNoWarning() {
	s.T.Helper()
	if text := s.warnings(); text != "" {
		s.T.Errorf("warnings: %s", text)
	}
}

func (s *referenceSite) importQuotas() {
	quotas := s.write("quotas.json", s.kubectl("get", "resourcequotas", "-A", "-o", "json"))
	answer := s.curl("POST", "/apply", string(s.Ctl("import", "resourcequotas", "-f", quotas)))
	if strings.Contains(answer, "nvidia.com/gpu/NVIDIA-L40S (see docs/guide/tenants.md#divide-a-guarantee)") != (s.variant == "rename-off") {
		s.T.Errorf("the imported ceiling needs a warning only if it counts replicas: %s", answer)
	}
	s.kubectl("delete", "-f", s.file("resourcequotas.yaml"))
	s.curl("POST", "/tenants", "{metadata: {name: inference}, spec: {namespaces: [inference]}}")
	s.reset()
	s.expectNoWarning()
}

var siteWorkloads = []struct {
	namespace, name string
	pods            int
	node, isolation string
	gpus            float64 // of each pod
}{
	{"team-a", "online", 1, "a100", "mig", 0.5},
	{"team-a", "embeddings", 1, "a100", "mig", 1.0 / 7},
	{"inference", "pool", 2, "l40s", "shared", 0.25},
	{"team-b", "offline", 1, "h100", "card", 4},
	{"team-a", "large", 1, "h100", "card", 8},
	{"team-a", "notebook", 1, "l40s", "shared", 0.25},
	{"team-b", "notebook", 1, "l40s", "shared", 0.25},
}

type siteDryRun struct {
	Verdict string
	Caveats []string
	Pods    []struct{ Node string }
}

func (s *referenceSite) dryRun(namespace, workload string, oldNew ...string) (report siteDryRun) {
	s.decode(s.curl("POST", "/dry-runs?namespace="+namespace, s.manifest(workload, oldNew...)), &report)
	return report
}

func (s *referenceSite) startEveryWorkload() {
	for _, w := range siteWorkloads {
		report := s.dryRun(w.namespace, w.name)
		if report.Verdict != "Fits" || len(report.Pods) != w.pods || strings.Contains(strings.Join(report.Caveats, " "), "warning") {
			s.T.Fatalf("the dry run of %s: %+v", w.name, report)
		}
		s.submit(w.namespace, w.name)
		for i, pod := range s.awaitPods(w.namespace, w.name, "Running", w.pods) {
			node, got := pod.Spec.NodeName, pod.Metadata.Annotations
			if !strings.HasPrefix(node, w.node) || node != report.Pods[i].Node ||
				got["shikiri.dev/isolation-class"] != w.isolation || got["shikiri.dev/quota-class"] != "guaranteed" {
				s.T.Errorf("%s runs on %s with %v; the dry run said %s", pod.Key(), node, got, report.Pods[i].Node)
			}
		}
	}
}
