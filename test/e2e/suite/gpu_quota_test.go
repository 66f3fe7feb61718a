package suite

import (
	"fmt"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/cluster"
	"shikiri.dev/e2e/gpu"
)

var namespaceStatusArgs = []string{"--custom-resources", "--namespace-status"}

// kubectlAs has only the kubectl methods of a release.
func kubectlAs(b *bed.Bed, token string) *helmRelease {
	folder := b.T.TempDir()
	b.T.Setenv("KUBECACHEDIR", folder+"/cache")
	b.Must(cluster.Kubeconfig{Server: b.Server, CA: b.CA.PEM, Token: token}.Write(folder + "/kubeconfig"))
	return &helmRelease{ControlPlane: &cluster.ControlPlane{Folder: folder}, t: b.T}
}

// installCustomResources needs a control plane that ends with the test.
func installCustomResources(b *bed.Bed) (admin *helmRelease) {
	admin = kubectlAs(b, b.AdminToken)
	admin.kubectl("apply", "--server-side", "-f", inSource("deploy/manifests/custom-resources"))
	admin.kubectl("wait", "--for=condition=Established", "crd", "--all")
	return admin
}

// awaitKubectl repeats a command until its output has the text, whatever the spaces.
func (r *helmRelease) awaitKubectl(command, text string) string {
	r.t.Helper()
	var out string
	defer func() { r.t.Logf("$ kubectl %s\n%s", command, out) }()
	bed.Await(r.t, fmt.Sprintf("kubectl %s prints %q", command, text), 2*bed.Patience, func() bool {
		out, _ = r.tryKubectl("", strings.Fields(command)...)
		return strings.Contains(strings.Join(strings.Fields(out), " "), text)
	})
	return strings.Join(strings.Fields(out), " ")
}

// A user has only the role view, in the borrower's namespace.
func TestAnswersWithKubectlAlone(t *testing.T) {
	const jobs = "/apis/batch/v1/namespaces/borrower/jobs"
	b := bed.Make(t, bed.Setup{Idle: true, APIServer: []string{}, Args: append([]string{"--reclaim", "evict"}, namespaceStatusArgs...),
		Nodes: nodes("n", 1, gpu.Whole(8)), Tenants: []bed.Tenant{lender, borrower, {Name: "leaving"}}})
	b.GrantAlso("deploy/manifests/reclaim")
	admin := installCustomResources(b)
	b.Must(b.StartControllers("job-controller,clusterrole-aggregation-controller,namespace-controller"))
	defer b.StopControllers()
	b.Must(b.Daemon.Start())
	b.Scheduler = b.StartScheduler("scheduler", "second", bed.SchedulerName)
	user := kubectlAs(b, b.Person("borrower", "researcher", "view"))

	// How much may I use, and what can I start now?
	user.awaitKubectl("-n borrower get gpuquota", "NAME TENANT GUARANTEED CEILING USED BORROWED AVAILABLE PENDING QUOTA(USED/GUARANTEED/CEILING) CAN-START "+
		"shikiri borrower 0 32 0 0 8 0 total 0/0/32 8 x ")
	user.awaitKubectl("-n borrower describe gpuquota", "Per Pod: 8 Resource: nvidia.com/gpu")
	user.expectKubectlFails("", "Forbidden", "-n", "lender", "get", "gpuquota")
	user.expectKubectlFails("", "Forbidden", "-n", "borrower", "delete", "gpuquota", "shikiri")
	if out := admin.kubectl("get", "shikiri", "-A"); strings.Contains(out, "borrower") {
		t.Errorf("the category shikiri has GPUQuotas: %s", out)
	}
	admin.expectKubectlFails("{apiVersion: shikiri.dev/v1, kind: GPUQuota, metadata: {name: mine}}", "Unsupported value", "-n", "borrower", "create", "-f", "-")

	createFromYAML(b, jobs, `metadata: {name: train}
spec:
  parallelism: 2
  completions: 10
  template:
    spec:
      schedulerName: %s
      restartPolicy: Never
      containers: [{name: main, image: train, resources: {limits: {%s: 4}}}]`, bed.SchedulerName, gpu.Card)
	defer deleteJobs(b, jobs)
	awaitBound(2, podSet{b, "borrower", "train"})
	b.Running(b.Pod("lender", "secret", gpu.Card, 4))
	admin.kubectl("delete", "namespace", "leaving", "--wait=false")

	// Why does my job wait?
	for _, command := range []string{"-n borrower describe job train", "-n borrower describe pods"} {
		events := user.awaitKubectl(command, ". Jobs ahead for the same GPUs: 0")
		expectText(t, events, "must borrow 4 GPUs")
		expectText(t, events, "QuotaBorrowUnavailable: ")
	}

	// Why was it evicted? The next morning, the events have expired.
	admin.kubectl("-n", "borrower", "delete", "events", "--all", "--wait=false")
	admin.kubectl("-n", "borrower", "delete", "gpuquota", "shikiri", "--wait=false")
	user.awaitKubectl("-n borrower get gpuquota", "shikiri borrower 0 32 4 4 0 1")
	described := user.awaitKubectl("-n borrower describe gpuquota", "Reason: Reclaimed")
	expectText(t, described, "must borrow 4 GPUs")
	expectText(t, described, "Pods: 1 Position: 1 Reason: QuotaBorrowUnavailable")
	expectText(t, described, "Borrowing: Job/train, with 1 pod Pending: Job/train, with 0 jobs ahead. QuotaBorrowUnavailable: ")
	if strings.Count(described, "Workload: Job/train") != 3 || strings.Contains(described, "lender") || strings.Contains(described, "secret") {
		t.Error("the job is not listed as borrowing, Pending and evicted, or another tenant is named")
	}

	admin.kubectl("wait", "--for=delete", "--timeout=60s", "namespace/leaving")
	b.Must(b.Daemon.Apply("{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: leaving}, spec: {namespaces: [default]}}"))
	admin.awaitKubectl("-n default get gpuquota", "shikiri leaving")
	b.Must(b.Daemon.Apply("{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: leaving}, spec: {}}"))
	admin.awaitKubectl("-n default get gpuquota", "No resources found")

	// The API server stores each status as it was sent, or shikirid would write it again.
	b.Must(b.Daemon.Stop())
	before := asked(b, "PATCH", "/borrower/gpuquotas/")
	admin.kubectl("-n", "lender", "patch", "gpuquota", "shikiri", "--type=merge", "-p", `{"status": {"ceiling": "99"}}`)
	b.Must(b.Daemon.Start())
	admin.awaitKubectl("-n lender get gpuquota", "shikiri lender 8 8 4 0 0 0")
	if n := asked(b, "PATCH", "/borrower/gpuquotas/") - before; n != 0 || before == 0 {
		t.Errorf("%d writes before a restart, and %d after it", before, n)
	}
	if n := b.Proxy.Answered(403); n != 0 {
		t.Errorf("%d calls were forbidden", n)
	}
}
