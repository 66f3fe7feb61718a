package suite

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// browser is Chromium with the dashboard, behind test/ui/remote.py.
type browser struct {
	b        *bed.Bed
	requests *json.Encoder
	answers  *json.Decoder
}

func startBrowser(b *bed.Bed) *browser {
	command := exec.Command("python3", inSource("test/ui/remote.py"), b.Daemon.Admin, b.Folder)
	command.Stderr = os.Stderr
	in, err := command.StdinPipe()
	b.Must(err)
	out, err := command.StdoutPipe()
	b.Must(err)
	b.Must(command.Start())
	b.T.Cleanup(func() {
		b.Must(in.Close())
		b.Must(command.Wait())
	})
	return &browser{b, json.NewEncoder(in), json.NewDecoder(out)}
}

// as returns a function that acts in the user's window. The actions sees and lacks wait for the page.
func (c *browser) as(user string) func(action string, args ...string) {
	return func(action string, args ...string) {
		c.b.T.Helper()
		var failure string
		c.b.Must(c.requests.Encode(append([]string{user, action}, args...)))
		c.b.Must(c.answers.Decode(&failure))
		if failure != "" {
			c.b.T.Fatalf("%s, %s: %s", user, action, failure)
		}
	}
}

// startWithResources runs shikirid with --auth kube and eviction, on tenants that are custom resources.
func startWithResources(t *testing.T, tenants ...bed.Tenant) *bed.Bed {
	b := bed.Make(t, bed.Setup{Idle: true, Direct: true, APIServer: []string{}, Nodes: nodes("n", 2, gpu.Whole(8)), Tenants: tenants})
	b.GrantAlso("deploy/manifests/reclaim")
	for _, one := range b.ReadManifests("deploy/manifests/custom-resources") {
		b.Must(b.Apply(one, false))
	}
	resources, err := b.Documents([]byte(bed.Documents(tenants)))
	b.Must(err)
	for _, one := range resources {
		bed.Await(t, "the API server accepts a Tenant", 2*bed.Patience, func() bool { return b.Apply(one, false) == nil })
	}
	b.Rewrite()
	b.Daemon.Args = []string{"--auth", "kube", "--custom-resources", "--reclaim", "evict"}
	b.Daemon.Token = b.Person("default", "admin", "everywhere: shikiri-admin")
	b.Must(b.Daemon.Start())
	b.Scheduler = b.StartScheduler("scheduler", "second", bed.SchedulerName)
	return b
}

// No page is loaded twice, so each change must reach a page that is open.
func TestDashboard(t *testing.T) {
	const grace = 30 * time.Minute
	const orphaned = "deleted, but still has pods"
	other := bed.Tenant{Name: "canary", Quota: lender.Quota}
	b := startWithResources(t, other, borrower)
	b.Must(b.Role("makes-pods", "", "pods"))
	chromium := startBrowser(b)
	member, admin := chromium.as("member"), chromium.as("admin")

	// A RoleBinding makes a member, who sees only that tenant.
	member("signIn", b.Person(borrower.Name, "researcher", "makes-pods"))
	member("go", "tenants")
	member("sees", "main a", "^borrower$")
	member("lacks", "body", other.Name)
	member("go", "tenants/borrower")
	member("sees", "main code", `^kubectl edit tenants\.shikiri\.dev borrower$`)
	admin("signIn", b.Daemon.Token)
	admin("sees", "main a", "^"+other.Name+"$")

	// Another member's RoleBinding is withdrawn. That takes effect slowly, so the test checks it last.
	leaver := chromium.as("leaver")
	leaver("signIn", b.Person(borrower.Name, "leaver", "makes-pods"))
	leaver("sees", "main a", "^borrower$")
	b.Must(b.Admin.Delete("/apis/rbac.authorization.k8s.io/v1/namespaces/borrower/rolebindings/system:serviceaccount:borrower:leaver.makes-pods"))

	// Reclaim evicts one of two borrowers, which then uses its grace period.
	var jobs []*kube.Pod
	for _, name := range []string{"job-a", "job-b"} {
		job := b.Pod(borrower.Name, name, gpu.Card, 8, bed.WithGrace(int64(grace.Seconds())), bed.StoppingFor(grace))
		defer b.Fleet.StopContainers(job)
		b.Running(job)
		awaitExplanation(b, job, "state:Running")
		jobs = append(jobs, job)
	}
	member("go", "workloads")
	member("sees", "tbody tr", "job-a.*Running")
	member("sees", "tbody tr", "job-b.*Running")
	owed := b.Pod(other.Name, "owed", gpu.Card, 8)
	bed.Await(t, "a borrower is evicted", 2*bed.Patience, anyEvicted(b, jobs...))
	victim, survivor := jobs[0], jobs[1]
	if evicted(b, survivor) {
		victim, survivor = survivor, victim
	}
	member("sees", "tbody tr", victim.Metadata.Name+".*Terminating.*evicted to reclaim")
	member("lacks", "tbody tr", survivor.Metadata.Name+".*Terminating")
	member("go", "pod/"+victim.Key())
	member("sees", "main", "The pod is terminating on "+b.Now(victim).Spec.NodeName+".*evicted to reclaim")
	member("lacks", "body", "can be reclaimed|"+other.Name)
	b.Fleet.StopContainers(victim)
	b.Running(owed)
	member("sees", "main", "It held borrowed GPUs")
	b.Delete(owed)

	// A pod outlives its node. Before it ends, the pages learn of a later event than the node's deletion.
	member("go", "cards?as=list")
	b.Must(b.Admin.Delete("/api/v1/nodes/" + b.Now(survivor).Spec.NodeName))
	admin("sees", ".problems li", orphaned)
	b.Running(b.Pod(borrower.Name, "later", gpu.Card, 1))
	member("sees", "tbody tr", "later")
	member("sees", "tbody tr", survivor.Metadata.Name)
	admin("sees", ".figures", "Borrowed GPUs9")
	b.Fleet.StopContainers(survivor)
	member("lacks", "tbody tr", survivor.Metadata.Name)
	admin("lacks", ".problems li", orphaned)
	member("sees", "tbody tr", "later")
	member("lacks", "body", other.Name)

	resubmitJob(b, member)
	editAndDeleteTenant(b, member, admin)
	leaver("losesAccess")
}

// A Job is evicted and deleted, and a smaller one takes its name.
func resubmitJob(b *bed.Bed, member func(string, ...string)) {
	const jobs = "/apis/batch/v1/namespaces/borrower/jobs"
	b.Must(b.StartControllers("job-controller"))
	defer b.StopControllers()
	submit := func(gpus int) {
		createFromYAML(b, jobs, `metadata: {name: train}
spec:
  backoffLimit: 0
  template:
    spec:
      schedulerName: %s
      restartPolicy: Never
      containers: [{name: main, image: train, resources: {limits: {%s: %d}}}]`, bed.SchedulerName, gpu.Card, gpus)
	}
	member("go", "workloads")
	submit(4)
	member("sees", "tbody tr", "train.*Running")
	for _, pod := range b.Pods() {
		if strings.HasPrefix(pod.Metadata.Name, "train-") {
			b.Must(b.Admin.Create("/api/v1/namespaces/borrower/pods/"+pod.Metadata.Name+"/eviction",
				map[string]any{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": map[string]any{"name": pod.Metadata.Name}}, nil))
		}
	}
	// The cells are the state, kind, tenant, pods and GPUs.
	member("sees", "tbody tr", "trainEvictedJobborrower14")
	deleteJobs(b, jobs)
	submit(2)
	member("sees", "tbody tr", "trainRunning.*Jobborrower12")
	member("lacks", "tbody tr", "train.*(Evicted|all runs)")
	deleteJobs(b, jobs)
}

// The page polls once a minute, so only an event can show both the problem and its end in less.
func editAndDeleteTenant(b *bed.Bed, member, admin func(string, ...string)) {
	const tenant = "/apis/shikiri.dev/v1/tenants/borrower"
	const rejected = "Tenant/borrower is not in effect"
	claim := func(namespaces ...string) {
		b.Must(b.Admin.Merge(tenant, map[string]any{"spec": map[string]any{"namespaces": namespaces}}))
	}
	claim(borrower.Name, "canary")
	admin("sees", ".problems li", rejected)
	shown := time.Now()
	claim(borrower.Name)
	admin("lacks", ".problems li", rejected)
	if took := time.Since(shown); took > 45*time.Second {
		b.T.Errorf("the problem stayed for %v after the edit was undone", took)
	}

	b.Running(b.Pod(borrower.Name, "stays", gpu.Card, 1))
	member("go", "tenants/borrower")
	member("sees", "main code", "^kubectl edit")
	b.Must(b.Admin.Delete(tenant))
	admin("sees", ".problems li", "^borrower was deleted")
	member("sees", ".subtitle .badge", "^deleted$")
	member("lacks", "main", "suspended|kubectl edit")
}
