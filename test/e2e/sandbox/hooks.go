package sandbox

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"time"

	"shikiri.dev/e2e/kube"
)

type object = map[string]any

type job struct {
	Metadata kube.Meta
	Spec     struct {
		Template struct{ Spec json.RawMessage }
	}
	Status struct{ StartTime *time.Time }
}

func (j job) ID() string { return j.Metadata.UID }

// RunHooks runs each Job that is a Helm hook once, and writes its status, until ctx ends.
// It needs no Job controller or scheduler, and works beside them.
func (r Runtime) RunHooks(ctx context.Context, image Image, report func(error)) {
	seen := map[string]bool{}
	kube.Follow(ctx, r.Plane.Admin, r.jobsPath(), nil, func(hook job, gone bool) {
		if gone || seen[hook.ID()] || hook.Metadata.Annotations["helm.sh/hook"] == "" {
			return
		}
		seen[hook.ID()] = true
		succeeded, err := r.runHook(ctx, image, hook)
		if err = errors.Join(err, r.finish(hook.Metadata.Name, succeeded)); err != nil {
			report(err)
		}
	})
}

func (r Runtime) jobsPath() string { return "/apis/batch/v1/namespaces/" + r.Namespace + "/jobs" }

func (r Runtime) runHook(ctx context.Context, image Image, hook job) (succeeded bool, err error) {
	container, err := r.Create(image, hook.Spec.Template.Spec)
	if err != nil {
		return false, err
	}
	argv := container.Exec(container.Command...)
	log, err := exec.Command(argv[0], argv[1:]...).CombinedOutput()
	if err != nil {
		return false, r.serveLog(ctx, hook, log)
	}
	return true, nil
}

// serveLog gives the Job a pod, on a node of its own whose kubelet only serves this log.
func (r Runtime) serveLog(ctx context.Context, hook job, log []byte) error {
	var spec object
	if err := json.Unmarshal(hook.Spec.Template.Spec, &spec); err != nil {
		return err
	}
	kubelet := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(log) }))
	context.AfterFunc(ctx, kubelet.Close)
	address, name := kubelet.Listener.Addr().(*net.TCPAddr), "hook-"+hook.ID()
	node := object{"metadata": kube.Meta{Name: name}, "status": object{
		"addresses":       []object{{"type": "InternalIP", "address": address.IP}},
		"daemonEndpoints": object{"kubeletEndpoint": object{"Port": address.Port}}}}
	spec["nodeName"] = name
	pod := object{"metadata": kube.Meta{Name: name, Labels: map[string]string{"job-name": hook.Metadata.Name}}, "spec": spec}
	return errors.Join(r.Plane.Admin.Create("/api/v1/nodes", node, nil), r.Plane.Admin.Create(r.path("pods", ""), pod, nil))
}

func (r Runtime) finish(name string, succeeded bool) error {
	path := r.jobsPath() + "/" + name
	var current job
	if err := r.Plane.Admin.Get(path, &current); err != nil {
		return err
	}
	now := time.Now()
	status := object{"active": 0, "ready": 0}
	if current.Status.StartTime == nil {
		status["startTime"] = now
	}
	if succeeded {
		status["succeeded"], status["completionTime"] = 1, now
		status["conditions"] = []kube.Condition{{Type: "SuccessCriteriaMet", Status: "True"}, {Type: "Complete", Status: "True"}}
	} else {
		status["failed"] = 1
		status["conditions"] = []kube.Condition{{Type: "FailureTarget", Status: "True"}, {Type: "Failed", Status: "True"}}
	}
	err := r.Plane.Admin.MergeStatus(path, object{"metadata": kube.Meta{ResourceVersion: current.Metadata.ResourceVersion}, "status": status})
	if kube.Refused(err, http.StatusConflict) { // with a Job controller
		return r.finish(name, succeeded)
	}
	return err
}
