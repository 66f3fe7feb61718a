package suite

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"shikiri.dev/e2e/gpu"
)

// byLabel are the admission values that 0.2.8 had by default.
const byLabel = "--set=admission.guardAllNamespaces=false,admission.hideUnrequestedGPUs=false"

// A workload has a namespace of its name. It is a pod, or a controller of that kind and spec, which has no pod.
type strandable struct {
	pod        object
	phase      string
	label      string
	kind       string
	spec       object
	isBound    bool
	isStranded bool
}

func strandables() map[string]strandable {
	one := limits(gpu.Card, 1)
	other := func() object { return podWith(one, object{"schedulerName": defaultScheduler}) }
	probe := object{"tcpSocket": object{"port": 1}, "terminationGracePeriodSeconds": 3601}
	claim := []object{{"name": "a", "resourceClaimName": "a"}}
	noGrace := func(list string, entry object) object {
		return podWith(one, object{"terminationGracePeriodSeconds": 0, list: []object{entry}})
	}
	hook := object{"postStart": object{"exec": object{"command": []string{"true"}}}}
	slowProbe := object{"tcpSocket": object{"port": 1}, "terminationGracePeriodSeconds": 31}
	return map[string]strandable{
		"default-scheduler": {pod: other(), isBound: true, isStranded: true},
		"slice":             {pod: podWith(limits(gpu.Slice("1g.10gb"), 1), object{"schedulerName": "mine"}), isStranded: true},
		"claim":             {pod: podWith(nil, object{"schedulerName": "mine", "resourceClaims": claim}), isStranded: true},
		"node-name":         {pod: podWith(one, object{"nodeName": "gpu"}), isStranded: true},
		"long-grace":        {pod: podWith(one, object{"terminationGracePeriodSeconds": 3601}), isStranded: true},
		"long-probe":        {pod: podWith(nil, object{"containers": []object{container("a", one, "livenessProbe", probe)}}), isStranded: true},
		"no-grace": {pod: podWith(nil, object{"terminationGracePeriodSeconds": 0,
			"containers": []object{container("a", one), container("b", nil)}}), isStranded: true},
		"nightly":          {pod: other(), kind: "CronJob", isStranded: true},
		"nightly-node":     {pod: podWith(one, object{"nodeName": "gpu"}), kind: "CronJob", isStranded: true},
		"no-grace-hook":    {pod: noGrace("containers", container("a", one, "lifecycle", hook)), isStranded: true},
		"no-grace-probe":   {pod: noGrace("containers", container("a", one, "livenessProbe", slowProbe)), isStranded: true},
		"no-grace-sidecar": {pod: noGrace("initContainers", container("a", nil, "restartPolicy", "Always")), isStranded: true},
		"init":             {pod: podWith(nil, object{"schedulerName": "mine", "initContainers": []object{container("a", one)}}), isStranded: true},

		"waits":                  {pod: podWith(one, nil)},
		"runs":                   {pod: podWith(one, object{"terminationGracePeriodSeconds": 3600}), isBound: true},
		"stops-at-once":          {pod: podWith(one, object{"terminationGracePeriodSeconds": 0})},
		"no-grace-init":          {pod: noGrace("initContainers", container("a", nil))},
		"nightly-ours":           {pod: podWith(one, nil), kind: "CronJob"},
		"finished":               {pod: other(), phase: "Succeeded"},
		"no-gpus":                {pod: podWith(limits(gpu.Card, 0), object{"schedulerName": "mine", "terminationGracePeriodSeconds": 86400})},
		"already":                {pod: other(), label: "true"},
		"exempt":                 {pod: other(), label: "false"},
		"gpu-operator":           {pod: other()},
		"static":                 {pod: ownedBy("v1", "Node", other())},
		"void":                   {pod: podSetting("void")},
		"device-plugin":          {pod: ownedBy("apps/v1", "DaemonSet", podSetting("all"))},
		"validator":              {pod: ownedBy("nvidia.com/v1", "ClusterPolicy", podSetting("all"))},
		"management":             {pod: annotated("nvidia.cdi.k8s.io/pod", "management.nvidia.com/gpu=all")},
		"exempt-all":             {pod: podSetting("all"), label: "false"},
		"finished-all":           {pod: podSetting("all"), phase: "Failed"},
		"sets-all":               {pod: podSetting("all"), label: "true", isStranded: true},
		"sets-nightly":           {pod: podSetting("0"), kind: "CronJob", isStranded: true},
		"sets-nightly-annotated": {pod: annotated("nvidia.cdi.k8s.io/pod", "nvidia.com/gpu=0"), kind: "CronJob", isStranded: true},
		"sets-annotated":         {pod: annotated("nvidia.cdi.k8s.io/pod", "nvidia.com/gpu=0"), isStranded: true},
	}
}

func (r *helmRelease) createWorkload(namespace string, w strandable) {
	noError(r.t, r.Admin.Create("/api/v1/namespaces", object{"metadata": object{"name": namespace}}, nil))
	if w.label != "" {
		r.kubectl("label", "namespace", namespace, "shikiri.dev/guarded="+w.label)
	}
	pods := "/api/v1/namespaces/" + namespace + "/pods"
	if w.kind != "" {
		r.createController(namespace, w)
		return
	}
	noError(r.t, r.Admin.Create(pods, w.pod, nil))
	if w.phase != "" {
		noError(r.t, r.Admin.MergeStatus(pods+"/door", object{"status": object{"phase": w.phase}}))
	}
	if w.isBound {
		noError(r.t, r.Admin.Create(pods+"/door/binding", object{"metadata": object{"name": "door"}, "target": object{"name": "gpu"}}, nil))
	}
}

// createController gives the controller the owners of w.pod.
func (r *helmRelease) createController(namespace string, w strandable) {
	group, spec, metadata := "batch", object{"template": w.pod}, w.pod["metadata"].(object)
	owners := metadata["ownerReferences"]
	delete(metadata, "ownerReferences")
	if strings.HasSuffix(w.kind, "Job") {
		w.pod["spec"].(object)["restartPolicy"] = "Never"
	} else {
		group, metadata["labels"], spec["selector"] = "apps", object{"app": "door"}, object{"matchLabels": object{"app": "door"}}
	}
	if w.kind == "CronJob" {
		spec = object{"schedule": "0 0 * * *", "jobTemplate": object{"spec": spec}}
	}
	maps.Copy(spec, w.spec)
	path := "/apis/" + group + "/v1/namespaces/" + namespace + "/" + strings.ToLower(w.kind) + "s"
	noError(r.t, r.Admin.Create(path, object{"metadata": object{"name": "door", "ownerReferences": owners}, "spec": spec}, nil))
}

// printedCommand returns the arguments of the first kubectl command in a refusal.
func printedCommand(printed string) []string {
	_, command, _ := strings.Cut(printed, "  kubectl ")
	command, _, _ = strings.Cut(command, "\n")
	return strings.Fields(command)
}

func TestTheChartStrandsNoWorkload(t *testing.T) {
	r := newHelmRelease(t)
	for namespace, w := range strandables() {
		r.createWorkload(namespace, w)
	}
	expectNamed := func(printed string) {
		t.Helper()
		for namespace, w := range strandables() {
			if (strings.Contains(printed, " "+namespace+"/") || slices.Contains(printedCommand(printed), namespace)) != w.isStranded {
				t.Errorf("%s is stranded: %v, but Helm says: %s", namespace, w.isStranded, printed)
			}
		}
	}
	expectNamed(r.refusal("install", "--create-namespace"))
	if r.Admin.Get("/api/v1/namespaces/shikiri-system", nil) == nil {
		t.Error("the refused installation created its namespace")
	}

	r.deploy("install", "--create-namespace", byLabel)
	r.deploy("upgrade", "--reuse-values")
	printed := r.refusal("upgrade", "--set=checkValues=false")
	for _, text := range []string{"init/door uses the scheduler mine", "long-grace/door has a forbidden grace period", "nightly-node/door (a CronJob) sets nodeName"} {
		expectText(t, printed, text)
	}
	if strings.Contains(printed, "default-scheduler/door default") {
		t.Errorf("admission can set the scheduler's name, so that workload needs no change: %s", printed)
	}
	expectNamed(printed)
	expectText(t, r.helm("status", "shikiri"), "REVISION: 2")
	if printed := r.refusal("upgrade", "--set=admission.guardAllNamespaces=false"); !strings.Contains(printed, "rejected: sets-all/door. ") ||
		strings.Contains(printed, "kubectl label") {
		t.Errorf("by label, only the labelled namespace counts: %s", printed)
	}

	// The printed steps lead to an upgrade that succeeds.
	r.kubectl(printedCommand(printed)...)
	r.deploy("upgrade", "--set=admission.hideUnrequestedGPUs=false")
	r.deploy("upgrade", "--set=admission.action=Warn")
	expectText(t, r.refusal("upgrade"), "sets-nightly/door (a CronJob)")
	r.deploy("upgrade", "--set=checkValues=false", "--dry-run=server") // as on the emergency page
	for _, namespace := range []string{"sets-all", "sets-nightly", "sets-nightly-annotated", "sets-annotated"} {
		r.kubectl("-n", namespace, "delete", "pod,cronjob", "door", "--ignore-not-found", "--now")
	}
	r.deploy("upgrade")

	// Once the defaults apply, no pod stops an upgrade.
	r.kubectl("label", "namespace", "node-name", "exempt-all", "shikiri.dev/guarded-")
	r.deploy("upgrade")
}

// The label ends the check, so a pod of the default scheduler must be corrected first, unless a policy does that.
func TestTheChartNamesThePodsThatNoPolicyCorrects(t *testing.T) {
	r := newHelmRelease(t)
	r.createWorkload("team", strandables()["default-scheduler"])
	mine := merged(podWith(limits(gpu.Card, 1), object{"schedulerName": "mine"}), object{"metadata": object{"name": "mine"}})
	noError(t, r.Admin.Create("/api/v1/namespaces/team/pods", mine, nil))
	for values, isCorrected := range map[string]bool{
		"admission.setSchedulerName=true": r.hasMutation(), "admission.setSchedulerName=false": false, "admission.kyverno=true": true,
	} {
		printed := r.refusal("install", "--set="+values)
		expectText(t, printed, "team/mine uses the scheduler mine")
		if strings.Contains(printed, "team/door uses the scheduler default-scheduler") == isCorrected {
			t.Errorf("with %s, a policy sets the scheduler: %v, but Helm says: %s", values, isCorrected, printed)
		}
	}
}

// endJob writes the status that the Job controller gives a finished Job.
func (r *helmRelease) endJob(path, target, end string) {
	const at = "2020-01-01T00:00:00Z"
	status := object{"startTime": at, "conditions": []object{{"type": target, "status": "True"}, {"type": end, "status": "True"}}}
	if end == "Complete" {
		status["completionTime"] = at
	}
	noError(r.t, r.Admin.MergeStatus(path, object{"status": status}))
}

func TestTheChartStrandsNoIdleWorkload(t *testing.T) {
	r := newHelmRelease(t)
	other := func() object { return podWith(limits(gpu.Card, 1), object{"schedulerName": "mine"}) }
	zero, suspended := object{"replicas": 0}, object{"suspend": true}
	workloads := map[string]strandable{
		"deployment":  {pod: other(), kind: "Deployment", spec: zero, isStranded: true},
		"statefulset": {pod: other(), kind: "StatefulSet", spec: zero, isStranded: true},
		"suspended":   {pod: other(), kind: "Job", spec: suspended, isStranded: true},
		"paused":      {pod: other(), kind: "Job", spec: object{"parallelism": 0}, isStranded: true},
		"sets-all":    {pod: podSetting("all"), kind: "Deployment", spec: zero, isStranded: true},
		"owned":       {pod: ownedBy("example.com/v1", "Revision", other()), kind: "Deployment", spec: zero, isStranded: true},

		"ours":     {pod: podWith(limits(gpu.Card, 1), nil), kind: "Deployment", spec: zero},
		"exempt":   {pod: other(), kind: "Deployment", spec: zero, label: "false"},
		"revision": {pod: ownedBy("serving.knative.dev/v1", "Revision", other()), kind: "Deployment", spec: zero},
		// The pods of these two count instead, because a webhook may have corrected them.
		"scaled-up": {pod: other(), kind: "Deployment"},
		"started":   {pod: other(), kind: "Job"},
		"complete":  {pod: other(), kind: "Job", spec: suspended},
		"failed":    {pod: other(), kind: "Job", spec: suspended},
	}
	for namespace, w := range workloads {
		r.createWorkload(namespace, w)
	}
	r.endJob("/apis/batch/v1/namespaces/complete/jobs/door", "SuccessCriteriaMet", "Complete")
	r.endJob("/apis/batch/v1/namespaces/failed/jobs/door", "FailureTarget", "Failed")

	printed := r.refusal("install", "--create-namespace")
	for namespace, w := range workloads {
		if strings.Contains(printed, " "+namespace+"/door (a "+w.kind+")") != w.isStranded {
			t.Errorf("%s is stranded: %v, but Helm says: %s", namespace, w.isStranded, printed)
		}
	}
	for _, text := range []string{"whose guarantee covers its running pods", "let a running Job finish", "Delete the workloads that are abandoned"} {
		expectText(t, printed, text)
	}
	guard := printedCommand(printed)
	expectText(t, strings.Join(guard, " "), "deployment owned paused statefulset suspended shikiri.dev/guarded=true")
	r.kubectl(guard...)
	r.kubectl("-n", "sets-all", "delete", "deployment", "door")
	r.deploy("install", "--create-namespace")
}

// An upgrade with --reuse-values keeps the defaults of 0.2.8, and so must the emergency page's commands.
func TestAnEmergencyKeepsOlderDefaults(t *testing.T) {
	p := newTerminal(t, newHelmRelease(t))
	p.createWorkload("sets-all", strandables()["sets-all"])
	p.shell(`cp -rL deploy/chart older && sed -i -E 's/^(  (guardAllNamespaces|hideUnrequestedGPUs):).*/\1 false/' older/values.yaml
		helm install shikiri older -n shikiri-system --create-namespace --set image.repository=shikiri
		helm upgrade shikiri deploy/chart -n shikiri-system --reuse-values`)
	p.shell(emergencyCommands(p) + blockWith(t, p.section(emergencyPage, "Stop evictions"), "upgrade"))
	if bindings := p.kubectl("get", "validatingadmissionpolicybindings", "-o=json"); strings.Contains(bindings, "NotIn") {
		t.Errorf("the emergency changed admission: %s", bindings)
	}
}

// The default scheduler's pods stay where they are, but their claims would be rejected.
func TestTheChartStrandsNoWorkloadOfTheDefaultScheduler(t *testing.T) {
	r := newHelmRelease(t)
	r.createWorkload("plain", strandables()["default-scheduler"])
	r.createWorkload("class", strandable{pod: podWith(limits(implicit+"gpu.nvidia.com", 1), object{"schedulerName": defaultScheduler})})
	for i := range 12 {
		noError(t, r.Admin.Create(researchPods, merged(podSetting("all"), object{"metadata": object{"name": fmt.Sprint("p", i)}}), nil))
	}
	printed := r.refusal("install", "--set=topology=default,service.clusterIP=10.0.0.77")
	expectText(t, printed, "kubectl label namespace class shikiri.dev/guarded=false")
	expectText(t, printed, "research/p7 and 2 more")
	for _, values := range []string{"topology=advise", "admission.action=Warn,admission.setSchedulerName=false"} {
		r.deploy("install", "--dry-run=server", "--set="+values)
	}
}
