package suite

import (
	"slices"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

const nominatedCondition = "shikiri.dev/Nominated"

// turnNomination is the status patch with which shikirid nominates a pod.
func turnNomination(node string) object {
	return object{"status": object{"nominatedNodeName": node,
		"conditions": []object{{"type": nominatedCondition, "status": "True", "reason": "Turn", "message": node}}}}
}

func statusPath(pod *kube.Pod) string {
	return "/api/v1/namespaces/" + pod.Metadata.Namespace + "/pods/" + pod.Metadata.Name + "/status"
}

func TestTurnNominations(t *testing.T) {
	b := bed.Make(t, bed.Setup{Direct: true, Nodes: nodes("n", 1, gpu.Whole(1)), Tenants: strangers()})
	scenario(b, "a pod is nominated behind a long backlog", func() {
		runPods(b, "red", "running", 1, gpus(1))
		submitPods(b, "blue", "pending", 44, gpus(1)).awaitRejection("")
		// kube-scheduler may reach a pod before its nomination does, so several GPUs may have to be freed.
		isBound := func(pod kube.Pod) bool { return pod.Spec.NodeName != "" }
		for range 10 {
			endPods(b, slices.DeleteFunc(b.Pods(), func(pod kube.Pod) bool { return !isBound(pod) })...)
			bed.Await(b.T, "a pod is bound", bed.Patience, func() bool { return slices.ContainsFunc(b.Pods(), isBound) })
			if slices.ContainsFunc(b.Pods(), func(pod kube.Pod) bool { return isBound(pod) && pod.Condition(nominatedCondition) != nil }) {
				return
			}
		}
		b.T.Error("no bound pod had been nominated")
	})
	// kube-scheduler never clears this pod's nomination, and retries the other pod only when shikirid does.
	scenario(b, "a new process withdraws an outdated nomination", func() {
		never := func(pod *kube.Pod) { pod.Spec.PriorityClassName = "stale-nominee" }
		createForTest(b, "/apis/scheduling.k8s.io/v1/priorityclasses", "stale-nominee", object{"value": 0, "preemptionPolicy": "Never"})
		bed.Await(b.T, "admission knows the class", bed.Patience, func() bool {
			pod := podWith(object{}, object{"priorityClassName": "stale-nominee"})
			return b.Admin.Try(create, "/api/v1/namespaces/red/pods?dryRun=All", "application/json", pod) == nil
		})
		stale := submitPods(b, "red", "stale", 1, gpus(2, never))
		stale.awaitRejection("")
		b.Must(b.Daemon.Stop())
		b.Must(b.Admin.Try(patch, statusPath(&stale.all()[0]), "application/strategic-merge-patch+json", turnNomination("n-0")))
		other := submitPods(b, "blue", "other", 1, gpus(1))
		other.awaitRejection("Insufficient")
		b.Must(b.Daemon.Start())
		bed.Await(b.T, "the other pod is bound", bed.Patience, func() bool { return len(other.bound()) == 1 })
	})
}

func TestTheDaemonReplacesNoNomination(t *testing.T) {
	b := bed.Make(t, bed.Setup{Idle: true, Tenants: strangers()})
	daemon := b.Admin.As("system:serviceaccount:shikiri-system:shikirid")
	unschedulable := object{"status": object{"conditions": []object{{"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}}}}
	node := func(name any) object { return object{"status": object{"nominatedNodeName": name}} }
	podAfter := func(name string, patches ...object) string {
		path := statusPath(b.Pod("red", name, "", 0, bed.By("nobody")))
		for _, body := range patches {
			b.Must(b.Admin.Try(patch, path, "application/strategic-merge-patch+json", body))
		}
		return path
	}
	untried, waiting := podAfter("untried"), podAfter("waiting", unschedulable)
	own, preemptor := podAfter("own", unschedulable, turnNomination("n")), podAfter("preemptor", unschedulable, node("n"))
	moved := podAfter("moved", unschedulable, turnNomination("n"), node("m"))
	unmark := []object{{"type": nominatedCondition, "$patch": "delete"}}
	withdrawal := object{"status": object{"nominatedNodeName": nil, "conditions": unmark}}
	for _, a := range []attempt{
		{"a nomination", daemon, patch, waiting, turnNomination("n"), ""},
		{"its withdrawal", daemon, patch, own, withdrawal, ""},
		{"the removal of an outdated condition", daemon, patch, moved, object{"status": object{"conditions": unmark}}, ""},
		{"a nomination without the condition", daemon, patch, waiting, node("n"), "shikirid"},
		{"a nomination of an untried pod", daemon, patch, untried, turnNomination("n"), "shikirid"},
		{"another node for a preemptor", daemon, patch, preemptor, turnNomination("m"), "shikirid"},
		{"the condition on a preemptor", daemon, patch, preemptor, turnNomination("n"), "shikirid"},
		{"the withdrawal of a preemptor's nomination", daemon, patch, preemptor, withdrawal, ""},
		{"the same for a pod that is not unschedulable", daemon, patch, podAfter("binding", node("n")), withdrawal, "shikirid"},
		{"the same beside an outdated condition", daemon, patch, moved, withdrawal, "shikirid"},
	} {
		a.try(t)
	}
}
