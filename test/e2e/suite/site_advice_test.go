package suite

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

// These cases paste what explain prints, and check what happens to the other pods.
func init() {
	siteCases = append(siteCases,
		siteCase{name: "advice-preempt", run: (*referenceSite).preemptPartOfAJob},
		siteCase{name: "advice-evict", run: (*referenceSite).evictByGuide},
		siteCase{name: "advice-wait", run: (*referenceSite).waitForAJob},
		siteCase{name: "advice-rollout", run: (*referenceSite).keepGPUsOfAWaitingRollout},
		siteCase{name: "advice-template", run: (*referenceSite).keepReplicasOfAGrowingService})
}

const pasteSucceeded = "status=0"

type printedFix struct{ Kind, Text, Command string }

// paste types the text into an interactive shell, which must survive it. An editor quits without saving.
func (s *referenceSite) paste(text string) string {
	s.T.Helper()
	ctx, stop := context.WithTimeout(s.T.Context(), rolloutPatience)
	defer stop()
	shell := exec.CommandContext(ctx, "bash", "--norc", "--noediting", "-i")
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // It must not take the developer's terminal.
	shell.Stdin, shell.WaitDelay = strings.NewReader(text+"\necho status=$?\n"), bed.Patience
	shell.Env = append(os.Environ(), "KUBECONFIG="+s.tools.Folder+"/kubeconfig", "SHIKIRI_SERVER="+s.Daemon.Admin,
		"PATH="+filepath.Dir(s.tools.kubectlPath)+":"+filepath.Dir(bed.Program("shikirictl"))+":"+os.Getenv("PATH"),
		"KUBE_EDITOR=true", "HISTFILE=", "no_proxy=*")
	printed, err := shell.CombinedOutput()
	if err != nil || !regexp.MustCompile(`status=\d`).Match(printed) {
		s.T.Fatalf("the shell has ended: %v\n%s", err, printed)
	}
	return string(printed)
}

// follow lets the test go on after an error, because a command that fails may have done harm too.
func (s *referenceSite) follow(fix printedFix) {
	if printed := s.paste(fix.Command); !strings.Contains(printed, pasteSucceeded) {
		s.T.Errorf("the command failed: %s", printed)
	}
}

func (s *referenceSite) fixes(pod string) []printedFix {
	var explanation struct{ Unblockers []printedFix }
	s.decode(string(s.Ctl("explain", "pod", pod, "-o", "json")), &explanation)
	return explanation.Unblockers
}

// fix waits until explain offers a fix with these words.
func (s *referenceSite) fix(pod, words string) (found printedFix) {
	s.T.Helper()
	bed.Await(s.T, "explain says "+words, bed.Patience, func() bool {
		return slices.ContainsFunc(s.fixes(pod), func(one printedFix) bool {
			found = one
			return strings.Contains(one.Text, words)
		})
	})
	return found
}

// pendingPod returns the key of an app's only Pending pod, once shikirid knows it.
func (s *referenceSite) pendingPod(namespace, app string) string {
	pod := s.awaitPods(namespace, app, "Pending", 1)[0]
	s.awaitWaiting(pod.Metadata.Name)
	return pod.Key()
}

func (s *referenceSite) removeGuarantees() {
	for _, tenant := range siteTenants {
		s.replaceQuota(tenant, "gpuEquivalents: {ceiling: 24}")
	}
}

// watchServices waits until each service runs so many pods.
func (s *referenceSite) watchServices(replicas map[string]int) *podWatch {
	watch := &podWatch{pods: map[string]kube.Pod{}, replicas: replicas}
	go kube.Follow(s.T.Context(), s.Admin, "/api/v1/pods", nil, watch.see)
	for service, n := range replicas {
		s.awaitWatched(watch, service, n)
	}
	return watch
}

func (s *referenceSite) expectNoHarm(watch *podWatch) {
	s.T.Helper()
	if harms := watch.takeHarms(); len(harms) > 0 {
		s.T.Fatal(harms)
	}
}

// expectChangesKeepService pastes each change that explain offers for the Pending pod of team-a's
// Deployment online. That must still want its running pods once its controller has caught up.
func (s *referenceSite) expectChangesKeepService(replicas int) {
	running := s.awaitPods("team-a", "online", "Running", replicas)
	for _, fix := range s.fixes(s.pendingPod("team-a", "online")) {
		if fix.Kind == "change" {
			s.follow(fix)
		}
	}
	generation := s.kubectl("-n", "team-a", "get", "deployment", "online", "-o", "jsonpath={.metadata.generation}")
	s.kubectl("-n", "team-a", "wait", "deployment/online", "--for=jsonpath={.status.observedGeneration}="+generation)
	if s.kubectl("-n", "team-a", "get", "replicaset", "online-"+running[0].Metadata.Labels["pod-template-hash"],
		"-o", "jsonpath={.spec.replicas}") == "0" {
		s.T.Fatal("the advice has stopped the service's pods")
	}
	for _, pod := range running {
		s.expectUndisturbed(&pod)
	}
}

func (s *referenceSite) expectUndisturbed(pod *kube.Pod) {
	s.T.Helper()
	if now := s.Now(pod); now == nil || now.Metadata.DeletionTimestamp != nil {
		s.T.Errorf("the advice has stopped %s, which it does not name", pod.Key())
	}
}

// The Job borrows both nodes of H100s, and one counted failure would end it.
func (s *referenceSite) preemptPartOfAJob() {
	s.install("--set", "reclaim=report")
	defer s.install()
	s.removeGuarantees()
	s.replaceQuota("team-a", "nvidia.com/gpu/H100: {guaranteed: 8, lendable: 8}")
	s.submit("team-b", "large", "gpu: 8", "gpu: 4", "\nspec:", "\nspec:\n  parallelism: 4\n  backoffLimit: 0",
		"labels:", "annotations: {"+kubelet.KillTime+": 100ms}\n      labels:")
	borrowers := s.awaitPods("team-b", "large", "Running", 4)
	s.submit("team-a", "large")
	fix := s.fix(s.pendingPod("team-a", "large"), "by preempting")
	s.follow(fix)
	s.awaitPods("team-a", "large", "Running", 1)
	// A victim keeps its finalizer until the Job's status has recorded it.
	bed.Await(s.T, "the victims are gone", bed.Patience, func() bool {
		return !slices.ContainsFunc(s.Pods(), func(pod kube.Pod) bool { return strings.Contains(fix.Text, pod.Key()) })
	})
	if failed := s.kubectl("-n", "team-b", "get", "job", "large", "-o", "jsonpath={.status..failed}"); failed != "" {
		s.T.Errorf("the Job has counted failures: %s", failed)
	}
	for _, pod := range borrowers {
		if !strings.Contains(fix.Text, pod.Key()) {
			s.expectUndisturbed(&pod)
		}
	}
}

func (s *referenceSite) evictByGuide() {
	s.submit("team-b", "notebook", "notebook", "sweep")
	s.awaitPods("team-b", "sweep", "Running", 1)
	expectText(s.T, s.paste(s.task("Evict a pod")), pasteSucceeded)
	s.awaitPods("team-b", "sweep", "Running", 0)
}

// One of the two pods is deleted. The other succeeds, and its Job keeps it.
func (s *referenceSite) waitForAJob() {
	s.removeGuarantees()
	s.replaceQuota("team-a", "gpuEquivalents: {ceiling: 8}")
	s.submit("team-a", "large", "large", "earlier", "gpu: 8", "gpu: 4", "\nspec:", "\nspec:\n  parallelism: 2")
	earlier := s.awaitPods("team-a", "earlier", "Running", 2)
	s.submit("team-a", "large")
	fix := s.fix(s.pendingPod("team-a", "large"), "wait until team-a/earlier")
	expectWait := func(setup string) {
		expectText(s.T, s.paste(`timeout 3 sh "`+s.write("wait.sh", setup+fix.Command)+`"`), "status=124")
	}

	s.Fleet.Complete([]*kube.Pod{&earlier[0]})
	s.kubectl("-n", "team-a", "wait", "job/earlier", "--for=jsonpath={.status.succeeded}=1")
	expectWait("")
	s.Delete(&earlier[1])
	s.follow(fix)
	expectWait("kubectl() { false; }; ") // An error does not mean that the pods have ended.
	s.awaitPods("team-a", "earlier", "Succeeded", 1)
	s.awaitPods("team-a", "large", "Running", 1)
}

// Another team's pod is ahead of the service's new one, and would take the old one's node.
func (s *referenceSite) keepGPUsOfAWaitingRollout() {
	s.removeGuarantees()
	s.submit("team-a", "online", "nvidia.com/mig-3g.40gb: 1", "nvidia.com/gpu: 8", "gpu-critical", "gpu-high")
	s.submit("inference", "large")
	s.awaitPods("team-a", "online", "Running", 1)
	s.awaitPods("inference", "large", "Running", 1)
	s.submit("team-b", "large")
	s.pendingPod("team-b", "large")
	s.kubectl("-n", "team-a", "rollout", "restart", "deployment", "online")
	fix := s.fix(s.pendingPod("team-a", "online"), "the rollout of Deployment online")
	s.expectChangesKeepService(1)
	expectText(s.T, fix.Text, "pods that are ahead in the queue may take its GPUs")
}

// The service has all six whole A100s, and there are free MIG slices beside them.
func (s *referenceSite) keepReplicasOfAGrowingService() {
	s.removeGuarantees()
	product := s.kubectl("get", "node", "a100-1", "-o", `jsonpath={.metadata.labels.nvidia\.com/gpu\.product}`)
	s.submit("team-a", "online", "nvidia.com/mig-3g.40gb", "nvidia.com/gpu", "replicas: 1", "replicas: 7\n  strategy: {type: Recreate}",
		"priorityClassName: gpu-critical", "nodeSelector: {nvidia.com/gpu.product: "+product+"}")
	s.awaitPods("team-a", "online", "Running", 6)
	fix := s.fix(s.pendingPod("team-a", "online"), "remove the pod's nodeSelector")
	s.expectChangesKeepService(6)
	expectText(s.T, fix.Text, "can replace all its pods")
}
