package suite

import (
	"fmt"
	"slices"
	"strings"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/kubelet"
)

func init() {
	siteCases = append(siteCases,
		siteCase{name: "free-node-by-guide", run: (*referenceSite).freeNodeByGuide},
		siteCase{name: "free-node-for-lender", run: (*referenceSite).freeNodeForLender},
		siteCase{name: "free-node-refused", run: (*referenceSite).keepServiceThatCannotMove})
}

// The guide's task frees this node.
const sparseNode = "l40s-2"

// task returns the commands under a heading of the guide's routine tasks.
func (s *referenceSite) task(heading string) string {
	_, task, _ := strings.Cut(contentOf(s.T, inSource("docs/guide/tasks.md")), "\n## "+heading+"\n")
	task, _, _ = strings.Cut(task, "\n## ")
	blocks := blocksToRun(task)
	if len(blocks) != 1 {
		s.T.Fatalf("the task has %d blocks", len(blocks))
	}
	return blocks[0].text
}

// The waiting team has no guarantee.
func (s *referenceSite) freeNodeByGuide() {
	s.lockOutNotebook("gpuEquivalents: {ceiling: 16}")
	if !slices.ContainsFunc(s.Doctor(object{}), func(one bed.Finding) bool {
		return one.ID == "SharedPoolSparse" && strings.HasPrefix(one.What, "team-b/notebook could use "+sparseNode) &&
			strings.HasSuffix(one.What, "room for Deployment/pool in inference")
	}) {
		s.T.Fatalf("doctor does not name %s: %+v", sparseNode, s.Doctor(object{}))
	}
	expectText(s.T, string(s.Ctl("explain", "pod", "team-b/notebook")), "free "+sparseNode)
	s.expectTaskFreesNode()
}

// The waiting team has lent its shared pool, and the pods that hold it are guaranteed.
func (s *referenceSite) freeNodeForLender() {
	s.lockOutNotebook("nvidia.com/gpu/L40S: {guaranteed: 16, lendable: 16}")
	expectText(s.T, s.paste(s.fix("team-b/notebook", "free "+sparseNode).Command), "pool-")
	s.expectTaskFreesNode()
}

// The service selects its node, for which another team's notebook waits.
func (s *referenceSite) keepServiceThatCannotMove() {
	s.removeGuarantees()
	onNode := []string{"nvidia.com/gpu.sharing-strategy: time-slicing", "kubernetes.io/hostname: " + sparseNode}
	s.submit("inference", "pool", append(onNode, "replicas: 2", "replicas: 4")...)
	watch := s.watchServices(map[string]int{"inference/pool": 4})
	s.submit("team-b", "notebook", onNode...)
	s.awaitWaiting("TrustBoundary")
	defer s.kubectl("uncordon", sparseNode)
	try := func(strategy, answer, cordon string) {
		s.kubectl("-n", "inference", "patch", "deployment", "pool", "--type=merge", "-p",
			"spec: {progressDeadlineSeconds: 1, strategy: {"+strategy+"}}")
		printed := s.paste(s.task("Free a shared node"))
		s.expectNoHarm(watch)
		expectText(s.T, printed, answer)
		if got := s.kubectl("get", "node", sparseNode, "-o", "jsonpath={.spec.unschedulable}"); got != cordon {
			s.T.Fatalf("with %s, unschedulable is %q", strategy, got)
		}
	}
	const rolling = "type: RollingUpdate, rollingUpdate: "
	for _, strategy := range []string{"type: Recreate, rollingUpdate: null", rolling + "{maxSurge: 25%, maxUnavailable: 25%}",
		rolling + "{maxSurge: 1, maxUnavailable: 1}", rolling + "{maxSurge: 0, maxUnavailable: 10%}"} {
		try(strategy, "give inference/pool the strategy RollingUpdate, with maxSurge: 1 and maxUnavailable: 0", "")
	}
	const safe = rolling + "{maxSurge: 1, maxUnavailable: 0}"
	s.kubectl("cordon", sparseNode)
	try(safe, sparseNode+" is already cordoned", "true")
	s.kubectl("uncordon", sparseNode)
	try(safe, "exceeded its progress deadline", "")
}

// lockOutNotebook leaves the services of inference on three shared nodes, and team-a on the fourth.
// The service named pool runs on two nodes, and is alone on sparseNode. The quota is team-b's.
func (s *referenceSite) lockOutNotebook(quota string) {
	s.replaceQuota("team-b", quota)
	s.replaceQuota("inference", "nvidia.com/gpu/L40S: {guaranteed: 16, ceiling: unlimited}")
	s.scaleOnto("l40s-1", "team-a", "search", 1)
	s.scaleOnto(sparseNode, "inference", "pool", 1)
	s.scaleOnto("l40s-3", "inference", "pool", 3)
	s.scaleOnto("l40s-3", "inference", "chat", 1) // Otherwise the restart could empty this node too.
	s.scaleOnto("l40s-4", "inference", "chat", 3)
	s.submit("team-b", "notebook")
	s.awaitWaiting("TrustBoundary")
	bed.Await(s.T, "shikirid finds a node to free", bed.Patience, func() bool {
		return strings.Contains(s.curl("GET", "/warnings", ""), "team-b/notebook could use")
	})
}

// scaleOnto starts a service's new pods on one node, and leaves their replacements free to move.
// A NodePool closes the other nodes meanwhile. The pods take a moment to stop, as real ones do.
func (s *referenceSite) scaleOnto(node, namespace, name string, replicas int) {
	other := map[string]string{"team-a": "inference", "inference": "team-a"}[namespace]
	s.curl("POST", "/node-pools", fmt.Sprintf(`{metadata: {name: closed}, spec: {tenants: [team-b, %s],
  nodeSelector: {matchExpressions: [{key: kubernetes.io/hostname, operator: NotIn, values: [%s]}]}}}`, other, node))
	defer s.curl("DELETE", "/node-pools/closed", "")
	s.submit(namespace, "pool", "pool", name, "replicas: 2", fmt.Sprint("replicas: ", replicas),
		"annotations: {", "annotations: {"+kubelet.StopTime+": 500ms, ")
	s.awaitPods(namespace, name, "Running", replicas)
}

func (s *referenceSite) awaitWatched(watch *podWatch, workload string, n int) {
	bed.Await(s.T, workload+" runs", 2*bed.Patience, func() bool {
		watch.mu.Lock()
		defer watch.mu.Unlock()
		return watch.count(workload) == n
	})
}

// expectTaskFreesNode also fails if a service ever runs fewer pods than at first.
func (s *referenceSite) expectTaskFreesNode() {
	watch := s.watchServices(map[string]int{"inference/pool": 3, "inference/chat": 3, "team-a/search": 1})
	defer s.kubectl("uncordon", sparseNode) // A script that fails must not disturb the other cases.
	expectText(s.T, s.paste(s.task("Free a shared node")), pasteSucceeded)
	s.awaitWatched(watch, "team-b/notebook", 1)
	if node := s.awaitPods("team-b", "notebook", "Running", 1)[0].Spec.NodeName; node != sparseNode {
		s.T.Errorf("the notebook runs on %s", node)
	}
	s.expectNoHarm(watch)
}
