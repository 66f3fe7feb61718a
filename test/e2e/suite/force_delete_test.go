package suite

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

func pathOfPod(pod *kube.Pod) string {
	return "/api/v1/namespaces/" + pod.Metadata.Namespace + "/pods/" + pod.Metadata.Name
}

// kubelet forgets the GPU of a force-deleted pod, so the next pod could get it in place of the free one.
func TestAForceDeletionClosesThePool(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Whole(2))})
	pod := b.Pod("red", "forced", gpu.Card, 1, bed.WithGrace(3600), bed.StoppingFor(time.Hour))
	b.Running(pod)
	b.AskDelete(pod)
	b.Must(b.Admin.DeleteNow(pathOfPod(pod), pod.Metadata.UID))
	bed.Await(t, "kubelet forgets the GPU", bed.Patience, func() bool { return b.Fleet.Holders("n-0")[0].Forgotten })
	bed.Await(t, "shikirid sees the deletion", bed.Patience, func() bool {
		row := rowOf(b, pod)
		return row != nil && row.Until != ""
	})
	b.WaitingFor(b.Pod("blue", "other", gpu.Card, 1), "ForceDeletedPod")
	b.Must(b.Fleet.Remove("n-0"))
}

// A controller that deletes without a grace period gets its replacement, whatever the pod's own grace period.
func TestASingleForceDeletionEndsSoon(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Whole(1))})
	pod := b.Pod("red", "forced", gpu.Card, 1, bed.WithGrace(3600), bed.StoppingFor(time.Hour))
	b.Running(pod)
	b.Must(b.User("red").DeleteNow(pathOfPod(pod), pod.Metadata.UID))
	b.Running(b.Pod("blue", "other", gpu.Card, 1))
}

func TestTenantsCannotCloseAPoolForLong(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Whole(24))})
	user, one, pods := b.User("red"), limits(gpu.Card, 1), "/api/v1/namespaces/red/pods"
	probe := object{"exec": object{"command": []string{"true"}}}
	slowProbe := object{"exec": object{"command": []string{"true"}}, "terminationGracePeriodSeconds": 600}
	with := func(more ...any) []object { return []object{container("main", one, more...)} }
	made := 0
	running := func(grace int, spec object) string {
		made++
		spec["terminationGracePeriodSeconds"] = grace
		pod, created := podWith(one, spec), &kube.Pod{}
		pod["metadata"] = object{"name": fmt.Sprint("p-", made), "annotations": object{"e2e.shikiri.dev/stop-time": "1h"}}
		b.Must(user.Create(pods, pod, created))
		b.Running(created)
		return pathOfPod(created)
	}
	terminating := func(grace int) string {
		path := running(600, object{})
		b.Must(user.Try(remove, path, "application/json", object{"gracePeriodSeconds": grace}))
		return path
	}
	grace := func(seconds int) object { return object{"gracePeriodSeconds": seconds} }
	eviction := func(options object) object {
		return object{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": object{"name": "p-1"}, "deleteOptions": options}
	}
	evictedByTaint := func(key string) string {
		path := running(600, object{"initContainers": []object{container("beside", nil, "restartPolicy", "Always")},
			"tolerations": []object{{"key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 60}}})
		b.Must(b.Admin.MergeStatus(path, object{"status": object{"conditions": []object{
			{"type": "DisruptionTarget", "status": "True", "reason": "DeletionByTaintManager"}}}}))
		b.Must(b.Admin.Delete(path))
		return path
	}
	slow, unreachable, hidden := terminating(600), evictedByTaint("node.kubernetes.io/unreachable"), evictedByTaint(gpu.Card)
	var stored struct {
		Spec struct{ Tolerations []object }
	}
	b.Must(user.Get(hidden, &stored))
	delete(stored.Spec.Tolerations[0], "tolerationSeconds")
	b.Must(user.Merge(hidden, object{"spec": object{"tolerations": stored.Spec.Tolerations}}))
	probed, edited := running(600, object{"containers": with("livenessProbe", probe)}), running(600, object{})
	b.Must(user.Try(patch, edited, "application/strategic-merge-patch+json",
		object{"spec": object{"containers": []object{{"name": "main", "image": "train:2"}}}}))

	hook := object{"postStart": object{"exec": object{"command": []string{"true"}}}}
	two := object{"containers": append(with(), container("second", nil))}
	sidecar := object{"initContainers": []object{container("beside", nil, "restartPolicy", "Always")}}
	debug := object{"spec": object{"ephemeralContainers": []object{container("debug", nil)}}}
	debugged, ending := running(30, object{}), running(30, two)
	b.Must(b.Admin.Try(patch, debugged+"/ephemeralcontainers", strategicPatch, debug))
	b.Must(user.Try(remove, ending, "application/json", grace(1)))
	noGrace := func(spec object) object {
		return podWith(one, merged(spec, object{"terminationGracePeriodSeconds": 0}))
	}

	for _, a := range []attempt{
		{"a force deletion with an init container", user, remove, running(30, object{"initContainers": []object{container("first", nil)}}), grace(0), ""},
		{"a short deletion with two containers", user, remove, running(30, two), grace(1), ""},
		{"one container without a grace period", user, create, pods, noGrace(nil), ""},
		{"a force deletion", user, remove, running(600, object{}), grace(0), ""},
		{"a force deletion with a probe and the default grace period", user, remove, running(30, object{"containers": with("livenessProbe", probe)}), grace(0), ""},
		{"a short deletion with a probe", user, remove, probed, grace(1), ""},
		{"the same deletion again", user, remove, slow, nil, ""},
		{"a force deletion after a short one", user, remove, terminating(29), grace(0), ""},
		{"a force deletion on an unreachable node", user, remove, unreachable, grace(0), ""},
		{"an administrator's force deletion", b.Admin, remove, slow, grace(0), ""},
		{"the pod garbage collector's", b.Admin.As("system:serviceaccount:kube-system:pod-garbage-collector"), remove, slow, grace(0), ""},
		{"an eviction", user, create, slow + "/eviction", eviction(object{}), ""},

		{"a force deletion during termination", user, remove, slow, grace(0), guard},
		{"a force deletion after the pod's own toleration ended", user, remove, evictedByTaint(gpu.Card), grace(0), guard},
		{"the same after that toleration was edited", user, remove, hidden, grace(0), guard},
		{"a shorter grace period during termination", user, remove, slow, grace(1), guard},
		{"the same by eviction", user, create, slow + "/eviction", eviction(grace(0)), guard},
		// Once the shorter period has passed, the API server stores 1 s, which would allow a force deletion.
		{"an eviction with 30 s during termination", user, create, slow + "/eviction", eviction(grace(30)), guard},
		{"a force deletion with a probe", user, remove, probed, grace(0), guard},
		{"a force deletion with a slow probe", user, remove, running(30, object{"containers": with("startupProbe", slowProbe)}), grace(0), guard},
		{"a force deletion with a deadline", user, remove, running(600, object{"activeDeadlineSeconds": 900}), grace(0), guard},
		{"a force deletion with a sidecar", user, remove, running(30, sidecar), grace(0), guard},
		{"a force deletion after a new image", user, remove, edited, grace(0), guard},
		{"a force deletion with a hook", user, remove, running(30, object{"containers": with("lifecycle", hook)}), grace(0), guard},
		{"a force deletion with two containers", user, remove, running(30, two), grace(0), guard},
		{"the same after a short deletion", user, remove, ending, grace(0), guard},
		{"a force deletion with an ephemeral container", user, remove, debugged, grace(0), guard},
		{"two containers without a grace period", user, create, pods, noGrace(two), guard},
		{"a hook without a grace period", user, create, pods, podWith(one, object{"terminationGracePeriodSeconds": 0, "containers": with("lifecycle", hook)}), guard},
		{"a slow probe without a grace period", user, create, pods, podWith(one, object{"terminationGracePeriodSeconds": 0, "containers": with("livenessProbe", slowProbe)}), guard},
	} {
		a.try(t)
	}
	// Before Kubernetes 1.35, the API server drops image volumes by default.
	volume := object{"volumes": []object{{"name": "model", "image": object{"reference": "model:1"}}}}
	withVolume, text := running(30, volume), json.RawMessage{}
	b.Must(b.Admin.Get(withVolume, &text))
	stops := ""
	if strings.Contains(string(text), "model:1") {
		stops = guard
	}
	attempt{"a force deletion with an image volume", user, remove, withVolume, grace(0), stops}.try(t)
	attempt{"an image volume without a grace period", user, create, pods, noGrace(volume), stops}.try(t)
	b.Must(b.Fleet.Remove("n-0"))
}

// Removing a scheduling gate raises the pod's generation, but kubelet never sees the earlier spec.
func TestAPodThatWasGatedIsNotEdited(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Whole(2))})
	user := b.User("red")
	start := func(name string) *kube.Pod {
		pod, created := podWith(limits(gpu.Card, 1), object{"terminationGracePeriodSeconds": 3600,
			"schedulingGates": []object{{"name": "example.com/later"}}}), &kube.Pod{}
		// The Binding must replace the generation that an edit will reach.
		pod["metadata"] = object{"name": name, "annotations": object{"e2e.shikiri.dev/stop-time": "1h", "shikiri.dev/generation": "3"}}
		b.Must(user.Create("/api/v1/namespaces/red/pods", pod, created))
		b.Must(user.Merge(pathOfPod(created), object{"spec": object{"schedulingGates": nil}}))
		b.Running(created)
		return created
	}
	unchanged, edited := start("unchanged"), pathOfPod(start("edited"))
	b.Must(user.Try(patch, edited, strategicPatch, object{"spec": object{"containers": []object{{"name": "main", "image": "train:2"}}}}))
	attempt{"a force deletion after a new image", user, remove, edited, object{"gracePeriodSeconds": 0}, guard}.try(t)
	attempt{"hiding the new image", user, patch, edited, object{"metadata": object{"annotations": object{"shikiri.dev/generation": "3"}}}, guard}.try(t)

	b.Must(user.DeleteNow(pathOfPod(unchanged), unchanged.Metadata.UID))
	b.Running(b.Pod("blue", "other", gpu.Card, 1))
	b.Must(b.Fleet.Remove("n-0"))
}

// The device plugin hands out replicas of used GPUs before kubelet or the labels say so.
func TestASharingChangeClosesTheNode(t *testing.T) {
	b := bed.Make(t, bed.Setup{Tenants: strangers(), Nodes: nodes("n", 1, gpu.Whole(4))})
	first := b.Pod("red", "first", gpu.Card, 2)
	b.Running(first)
	report, relabel, err := b.Fleet.ChangeSharing("n-0", "sliced", gpu.Shared(4, 4, gpu.TimeSliced))
	b.Must(err)
	bed.Await(t, "shikirid sees the label", bed.Patience, func() bool {
		var node struct{ Status struct{ State string } }
		return b.Daemon.Get("/nodes/n-0", &node) == nil && node.Status.State == "SharingChanging"
	})
	early := b.Pod("blue", "early", gpu.Card, 2)
	b.WaitingFor(early, "SharingChanging")
	b.Must(report())
	other := b.Pod("blue", "other", gpu.CardShared, 1)
	b.WaitingFor(other, "SharingChanging")
	b.Must(relabel())
	b.Delete(first)
	b.Running(other)
}
