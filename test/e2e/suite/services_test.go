package suite

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

const (
	a100 = "NVIDIA-A100-SXM4-80GB"
	h100 = "NVIDIA-H100-80GB-HBM3"
)

func TestServices(t *testing.T) {
	s := newReferenceSite(t, "rename-off")
	s.importQuotas()
	s.runCase(siteCase{name: "budget", run: (*referenceSite).lendToAServiceWithABudget})
	s.runCase(siteCase{name: "guide", run: (*referenceSite).followTheServicesPage})
}

// deploy creates a Deployment whose replicas each request one whole GPU of the model.
func (s *referenceSite) deploy(namespace, name, model, priorityClass string, replicas int) {
	s.T.Helper()
	s.submit(namespace, "online", "online", name, "replicas: 1", fmt.Sprint("replicas: ", replicas), "mig-3g.40gb", "gpu",
		"gpu-critical", priorityClass+"\n      nodeSelector: {nvidia.com/gpu.product: "+model+"}")
}

// The service borrows one H100 node, and a guaranteed pod runs on the other. The lender needs a whole node.
func (s *referenceSite) lendToAServiceWithABudget() {
	s.kubectl("-n", "inference", "create", "pdb", "api", "--selector=app=api", "--max-unavailable=1")
	s.deploy("inference", "api", h100, "gpu-high", 8)
	replicas := s.awaitPods("inference", "api", "Running", 8)
	s.awaitBorrowed("inference", "8")
	s.kubectl("-n", "inference", "wait", "--for=jsonpath={.status.disruptionsAllowed}=1", "pdb/api", "--timeout=90s")
	s.submit("team-b", "offline")
	s.awaitPods("team-b", "offline", "Running", 1)

	s.submit("team-a", "large")
	equal := s.awaitPods("team-a", "large", "Pending", 1)[0]
	awaitExplanation(s.Bed, &equal, "a PodDisruptionBudget protects them")
	bed.Never(s.T, "a replica is evicted for a lender of its own priority", quiet, func() bool {
		return slices.ContainsFunc(replicas, func(pod kube.Pod) bool { return evicted(s.Bed, &pod) })
	})

	s.submit("team-a", "large", "large", "critical", "gpu-high", "gpu-critical")
	s.awaitPods("team-a", "critical", "Running", 1)
	for _, pod := range replicas {
		bed.Await(s.T, pod.Key()+" is preempted", bed.Patience, func() bool {
			return strings.Contains(strings.Join(s.Events(&pod), "\n"), "Preempted: ")
		})
	}
}

// servicesPage follows docs/guide/services.md. The site has six whole A100s, of which the page guarantees four.
type servicesPage struct {
	*referenceSite
	watch *podWatch
}

func (s *referenceSite) followTheServicesPage() {
	defer s.Admin.Delete("/apis/apps/v1/namespaces/serving/deployments")
	s.deploy("team-b", "sweep", a100, "gpu-high", 9)
	s.awaitPods("team-b", "sweep", "Running", 6)
	s.awaitBorrowed("team-b", "6")

	p := servicesPage{referenceSite: s}
	p.takeSteps()
	p.expectGuaranteedReplicas()
	p.watch = s.watchServices(map[string]int{"serving/chat": 3})

	// A borrower from before the guarantee still has the spare GPU, until the first rollout needs it.
	s.deploy("team-a", "urgent", a100, "system-node-critical", 4)
	p.expectUrgentPodsToWait()
	for _, version := range []string{"2", "3"} {
		p.rollOutSlowReplicas(version)
		p.expectGuaranteedReplicas()
		p.expectHarms("a rollout", "team-b/sweep was evicted")
		s.awaitPods("team-b", "sweep", "Running", 0)
		s.awaitPods("team-a", "urgent", "Running", 2)
		p.expectUrgentPodsToWait()
	}

	// The first drain leaves three replicas on two nodes, so the second has to move two.
	for range 2 {
		node := p.fullestNode()
		s.kubectl("drain", node, "--timeout=90s")
		p.expectGuaranteedReplicas()
		s.kubectl("uncordon", node)
		bed.Await(s.T, "borrowers fill the A100s again", 2*bed.Patience, func() bool { return p.countBorrowers() == 2 })
		p.expectHarms("the drain of "+node, "team-b/sweep was evicted", "team-a/urgent was evicted",
			"serving/chat was evicted", "serving/chat fell to 2 replicas")
	}
}

// takeSteps saves the page's files, and runs its commands.
func (p servicesPage) takeSteps() {
	page := contentOf(p.T, inSource("docs/guide/services.md"))
	p.T.Chdir(p.Folder)
	for _, block := range blocksToRun(page) {
		p.write(block.file, block.text)
	}
	run := func(commands string) {
		for command := range strings.Lines(commands) {
			p.kubectl(strings.Fields(strings.TrimPrefix(command, "kubectl "))...)
		}
	}
	run(blockWith(p.T, page, "kubectl apply -f serving.yaml"))
	run("kubectl apply -f chat.yaml")
	p.awaitPods("serving", "chat", "Running", 3) // The page's check has no timeout.
	run(blockWith(p.T, page, "rollout status"))
}

func (p servicesPage) expectGuaranteedReplicas() {
	p.T.Helper()
	for _, pod := range p.awaitPods("serving", "chat", "Running", 3) {
		expectText(p.T, pod.Metadata.Annotations["shikiri.dev/quota-class"], "guaranteed")
	}
	p.admin().awaitKubectl("-n serving get gpuquota/shikiri -o=jsonpath={.status.used},{.status.borrowed}.", "3,0.")
}

func (p servicesPage) countBorrowers() int {
	return len(p.podsOf("team-a", "urgent", "Running")) + len(p.podsOf("team-b", "sweep", "Running"))
}

func (p servicesPage) expectUrgentPodsToWait() {
	p.T.Helper()
	bed.Await(p.T, "kube-scheduler has tried every urgent pod", bed.Patience, func() bool {
		pods := podSet{p.Bed, "team-a", "urgent"}.all()
		return len(pods) == 4 && !slices.ContainsFunc(pods, func(pod kube.Pod) bool { return pod.Condition("PodScheduled") == nil })
	})
	bed.Never(p.T, "an urgent pod gets the spare GPU", quiet, func() bool { return len(p.podsOf("team-a", "urgent", "Running")) > 2 })
	p.expectHarms("the urgent pods' wait", "team-b/sweep was evicted")
}

// If replicas started at once, each replacement would be ready before a drain's next eviction, whatever the budget allows.
func (p servicesPage) rollOutSlowReplicas(version string) {
	p.T.Helper()
	annotations := object{"version": version, kubelet.LoadTime: "2s", kubelet.StopTime: "1s"}
	p.Must(p.Admin.Merge(deploymentPath("serving/chat"), object{"spec": object{"template": object{"metadata": object{"annotations": annotations}}}}))
	p.kubectl("-n", "serving", "rollout", "status", "deployment", "chat", "--timeout=90s")
}

// fullestNode returns a node that runs the most replicas.
func (p servicesPage) fullestNode() string {
	replicas := map[string]int{}
	for _, pod := range p.podsOf("serving", "chat", "Running") {
		replicas[pod.Spec.NodeName]++
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(replicas)), func(a, b string) int { return replicas[a] - replicas[b] })
}

// expectHarms allows only these harms since its last call. A pod of the simulated kubelets is ready while it runs.
func (p servicesPage) expectHarms(step string, allowed ...string) {
	p.T.Helper()
	bed.Await(p.T, "the watch has seen the replicas start", bed.Patience, func() bool {
		return p.watch.hasAll(p.podsOf("serving", "chat", "Running"))
	})
	for _, harm := range p.watch.takeHarms() {
		if !slices.Contains(allowed, harm) {
			p.T.Errorf("during %s, %s", step, harm)
		}
	}
}
