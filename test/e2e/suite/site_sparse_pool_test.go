package suite

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

func init() {
	siteCases = append(siteCases,
		siteCase{name: "free-node-by-guide", run: (*referenceSite).freeNodeByGuide},
		siteCase{name: "free-node-by-explain", run: (*referenceSite).freeNodeByExplain})
}

// The guide's task frees this node.
const sparseNode = "l40s-2"

// The waiting team has no guarantee.
func (s *referenceSite) freeNodeByGuide() {
	_, task, _ := strings.Cut(contentOf(s.T, inSource("docs/guide/tasks.md")), "\n## Free a shared node\n")
	task, _, _ = strings.Cut(task, "\n## ")
	blocks := blocksToRun(task)
	if len(blocks) != 1 {
		s.T.Fatalf("the task has %d blocks", len(blocks))
	}
	s.lockOutNotebook("gpuEquivalents: {ceiling: 16}")
	if !slices.ContainsFunc(s.Doctor(object{}), func(one bed.Finding) bool {
		return one.ID == "SharedPoolSparse" && strings.HasPrefix(one.What, "team-b/notebook could use "+sparseNode) &&
			strings.HasSuffix(one.What, "room for Deployment/pool in inference")
	}) {
		s.T.Fatalf("doctor does not name %s: %+v", sparseNode, s.Doctor(object{}))
	}
	expectText(s.T, string(s.Ctl("explain", "pod", "team-b/notebook")), "free "+sparseNode)
	s.expectScriptFreesNode(blocks[0].text)
}

// The waiting team has lent its shared pool, and the pods that hold it are guaranteed.
func (s *referenceSite) freeNodeByExplain() {
	s.lockOutNotebook("nvidia.com/gpu/L40S: {guaranteed: 16, lendable: 16}")
	for line := range strings.Lines(string(s.Ctl("explain", "pod", "team-b/notebook"))) {
		if at := strings.Index(line, "kubectl cordon"); at >= 0 {
			s.expectScriptFreesNode(line[at:])
			return
		}
	}
	s.T.Fatal("explain prints no command that frees a node")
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

// expectScriptFreesNode also fails if a service ever runs fewer pods than at first.
func (s *referenceSite) expectScriptFreesNode(script string) {
	watch := &podWatch{pods: map[string]kube.Pod{}, replicas: map[string]int{"inference/pool": 3, "inference/chat": 3, "team-a/search": 1}}
	go kube.Follow(s.T.Context(), s.Admin, "/api/v1/pods", nil, watch.see)
	for service, n := range watch.replicas {
		s.awaitWatched(watch, service, n)
	}
	defer s.kubectl("uncordon", sparseNode) // A script that fails must not disturb the other cases.
	outputOf(s.T, "env", "PATH="+filepath.Dir(s.tools.kubectlPath)+":"+os.Getenv("PATH"), "KUBECONFIG="+s.tools.Folder+"/kubeconfig",
		"no_proxy=*", "timeout", fmt.Sprint(rolloutPatience.Seconds()), "bash", "-euc", script)
	s.awaitWatched(watch, "team-b/notebook", 1)
	if node := s.awaitPods("team-b", "notebook", "Running", 1)[0].Spec.NodeName; node != sparseNode {
		s.T.Errorf("the notebook runs on %s", node)
	}
	if harms := watch.takeHarms(); len(harms) > 0 {
		s.T.Error(harms)
	}
}
