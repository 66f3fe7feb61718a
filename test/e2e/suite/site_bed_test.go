package suite

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/site"
)

var siteTenants = []string{"team-a", "team-b", "inference"}

// referenceSite is deploy/example/site on a control plane of its own. Each tenant has the namespace of its name.
type referenceSite struct {
	*bed.Bed
	variant  string // rename-off or rename-on
	helmPath string
	tools    *helmRelease
	quotas   map[string]json.RawMessage // the recommended ones, by tenant
}

func newReferenceSite(t *testing.T, variant string) *referenceSite {
	s := &referenceSite{Bed: bed.Make(t, bed.Setup{Idle: true, Direct: true, APIServer: []string{}}), variant: variant,
		helmPath: outputOf(t, inSource("test/tool.sh"), "helm"), quotas: map[string]json.RawMessage{}}
	s.tools = installCustomResources(s.Bed)
	nodes, err := site.Nodes(s.ControlPlane, s.file(variant))
	s.Must(err)
	s.AddNodes(nodes...)
	s.readQuotas()
	s.kubectl("apply", "-f", s.file("cluster.yaml"), "-f", s.file("resourcequotas.yaml"))
	s.Must(s.Admin.Delete(systemApps + "deployments")) // shikirid and the scheduler run as processes
	s.Must(s.StartControllers(site.Controllers))
	t.Cleanup(s.StopControllers)
	s.install()
	s.Scheduler = s.StartScheduler("scheduler", "second", bed.SchedulerName)
	return s
}

// file is the path of one of the site's files.
func (s *referenceSite) file(name string) string {
	for _, folder := range []string{"", "workloads", s.variant} {
		path := inSource(filepath.Join("deploy/example/site", folder, name))
		if _, err := os.Stat(path); err == nil {
			return path
		}
	}
	s.T.Fatalf("the site has no file %s", name)
	return ""
}

func (s *referenceSite) write(name, text string) (path string) {
	path = filepath.Join(s.Folder, name)
	s.Must(os.WriteFile(path, []byte(text), 0o600))
	return path
}

func (s *referenceSite) readQuotas() {
	var tenants []struct {
		Metadata kube.Meta
		Spec     struct{ Quota json.RawMessage }
	}
	s.Must(site.Read(s.ControlPlane, s.file("tenants.yaml"), &tenants))
	for _, tenant := range tenants {
		s.quotas[tenant.Metadata.Name] = tenant.Spec.Quota
	}
}

// install restarts shikirid with the configuration and permissions that the chart gives it, for the
// recommended values and these Helm flags.
func (s *referenceSite) install(flags ...string) {
	objects, err := s.Documents([]byte(outputOf(s.T, append([]string{s.helmPath, "template", "shikiri", inSource("deploy/chart"),
		"-n", "shikiri-system", "--kube-version", "1.36.0", "-f", inSource("deploy/chart/values-recommended.yaml"),
		"--set", "image.repository=registry.example.com/shikiri"}, flags...)...)))
	s.Must(err)
	isFirst := !s.Daemon.Alive()
	s.Must(s.Daemon.Stop())
	for _, one := range objects {
		if data, _ := one["data"].(object); data["policy.yaml"] != nil {
			s.configure(data)
		} else if isFirst && one["apiVersion"] == "rbac.authorization.k8s.io/v1" {
			s.Must(s.Apply(one, false))
		}
	}
	s.Must(s.Daemon.Start())
}

// The settings that only apply in a pod. TestChart covers them.
var podSettings = regexp.MustCompile(`(?i)listen|tls|client|auth|ledger|policy|apply`)

func (s *referenceSite) configure(files object) {
	config, err := s.Documents([]byte(files["config.yaml"].(string)))
	s.Must(err)
	maps.DeleteFunc(config[0], func(key string, _ any) bool { return podSettings.MatchString(key) })
	text, err := json.Marshal(config[0])
	s.Must(err)
	s.Daemon.Args = []string{"--auth", "none", "--config", s.write("config.json", string(text))}
	s.Daemon.Policy = s.write("policy.yaml", files["policy.yaml"].(string))
	s.Daemon.Documents = s.write("tenants.yaml", files["tenants.yaml"].(string))
}

// admin has the kubectl methods, as the cluster's administrator.
func (s *referenceSite) admin() *helmRelease {
	s.tools.t = s.T
	return s.tools
}

func (s *referenceSite) kubectl(args ...string) string {
	s.T.Helper()
	return s.admin().kubectl(args...)
}

// curl calls the admin API. A body is YAML or JSON, and only JSON with PATCH.
func (s *referenceSite) curl(method, path, body string) string {
	s.T.Helper()
	argv := []string{"curl", "-sS", "--fail-with-body", "--noproxy", "*", "-X", method, s.Daemon.Admin + "/apis/shikiri.dev/v1" + path}
	if method != "GET" && method != "POST" {
		argv = append(argv, "-H", "If-Match: *")
	}
	if method == "PATCH" {
		argv = append(argv, "-H", "Content-Type: application/merge-patch+json", "--data-binary", body)
	} else if body != "" {
		argv = append(argv, "-H", "Content-Type: application/yaml", "--data-binary", body)
	}
	return outputOf(s.T, argv...)
}

func (s *referenceSite) decode(text string, into any) {
	s.T.Helper()
	s.Must(json.Unmarshal([]byte(text), into))
}

// manifest is a workload's file with each old text replaced by the new one after it. The workload's name is
// also its label app, so one pair renames both.
func (s *referenceSite) manifest(workload string, oldNew ...string) string {
	return strings.NewReplacer(oldNew...).Replace(contentOf(s.T, s.file(workload+".yaml")))
}

func (s *referenceSite) submit(namespace, workload string, oldNew ...string) {
	s.T.Helper()
	s.kubectl("-n", namespace, "apply", "--validate=false", "-f", s.write("workload.yaml", s.manifest(workload, oldNew...)))
}

// podsOf are an app's pods in that phase, without those that terminate.
func (s *referenceSite) podsOf(namespace, app, phase string) []kube.Pod {
	var list kube.List[kube.Pod]
	s.Must(s.Admin.Get("/api/v1/namespaces/"+namespace+"/pods?labelSelector=app="+app, &list))
	return slices.DeleteFunc(list.Items, func(pod kube.Pod) bool {
		return pod.Status.Phase != phase || pod.Metadata.DeletionTimestamp != nil
	})
}

// awaitPods waits until exactly n of them are in that phase.
func (s *referenceSite) awaitPods(namespace, app, phase string, n int) (pods []kube.Pod) {
	s.T.Helper()
	bed.Await(s.T, fmt.Sprintf("%d pods of %s/%s are %s", n, namespace, app, phase), 2*bed.Patience, func() bool {
		pods = s.podsOf(namespace, app, phase)
		return len(pods) == n
	})
	return pods
}

func (s *referenceSite) deleteWorkloads() {
	for _, kind := range []string{"apps/v1/namespaces/%s/deployments", "apps/v1/namespaces/%s/replicasets", "batch/v1/namespaces/%s/jobs"} {
		for _, namespace := range siteTenants {
			s.Must(s.Admin.Delete("/apis/" + fmt.Sprintf(kind, namespace) + "?propagationPolicy=Background"))
		}
	}
	s.Clear()
	// If a pod is bound while the API server handles its deletion, it gets no grace period. After such a force
	// deletion, shikirid may keep the allocation for the pod's own 30 s and another 30 s.
	s.JudgeLedgerWithin(time.Minute + bed.Patience)
}

// reset leaves no workload, grant or band, and gives each tenant its recommended quota.
func (s *referenceSite) reset() {
	s.deleteWorkloads()
	for _, collection := range []string{"/grants", "/priority-bands"} {
		var list struct {
			Items []struct{ Metadata struct{ Name string } }
		}
		s.decode(s.curl("GET", collection, ""), &list)
		for _, item := range list.Items {
			s.curl("DELETE", collection+"/"+item.Metadata.Name, "")
		}
	}
	for _, tenant := range siteTenants {
		s.curl("PUT", "/tenants/"+tenant+"/quota?reason=recommended", fmt.Sprintf(`{"spec": %s}`, s.quotas[tenant]))
	}
}
