package suite

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// readmeSite is a cluster on which only the README's installation has run, with the tenant vision.
type readmeSite struct{ *terminal }

// Each step continues from the one before.
func TestTheReadmesInstallIsSafe(t *testing.T) {
	s := readmeSite{newTerminal(t, newHelmRelease(t, node("shared", gpu.Shared(1, 4, gpu.TimeSliced))))}
	s.runSteps(t, []releaseStep{
		{"install", s.install}, {"a tenant without a label", s.unlabelledTenant}, {"no tenant", s.noTenant},
		{"the variable", s.variable}, {"other pods while shikirid is down", s.otherPods},
		{"a webhook adds the request", s.lateRequest}, {"the validator", s.validator},
		{"exemption", s.exemption}, {"admission off", s.admissionOff},
	})
}

// install leaves out the image's build and selftest, which need a registry and real kubelets.
func (s readmeSite) install() {
	block := blockWith(s.t, s.section("README.md", "Install"), "helm install")
	block = regexp.MustCompile(`(?m)^(deploy/image|export PATH).*\n| --wait`).ReplaceAllString(block, "")
	before, after, _ := strings.Cut(strings.ReplaceAll(block, "research", "vision"), "shikirictl selftest\n")
	s.shell(before)
	s.runJob()
	s.rollOut()
	s.shell(after)
	s.kubectl("create", "namespace", "speech")
	s.kubectl("create", "priorityclass", "high", "--value=1000")
	s.applyTenant("speech", "namespaces: [speech], quota: {gpuEquivalents: {ceiling: 1}}")
	s.waitReady(tenantResources, "vision", "speech")
	s.awaitAdmission("other", "")
}

// start creates a GPU pod as a user who has never heard of shikiri, and waits until it has the text.
// A cluster that cannot set the scheduler's name must reject that pod first.
func (s readmeSite) start(pod *kube.Pod, text string) {
	s.t.Helper()
	pods := "/api/v1/namespaces/" + pod.Metadata.Namespace + "/pods"
	pod.Spec.SchedulerName = ""
	if !s.hasMutation() {
		attempt{pod.Key(), s.Admin, create, pods, asObject(s.t, pod), guard}.try(s.t)
		pod.Spec.SchedulerName = bed.SchedulerName
	}
	s.await("admission accepts "+pod.Key(), func() bool { return s.Admin.Create(pods, pod, nil) == nil })
	s.await(pod.Key()+" has "+text, func() bool {
		var now json.RawMessage
		return s.Admin.Get(pods+"/"+pod.Metadata.Name, &now) == nil && strings.Contains(string(now), text)
	})
}

func asObject(t *testing.T, value any) (converted object) {
	text, err := json.Marshal(value)
	noError(t, err)
	noError(t, json.Unmarshal(text, &converted))
	return converted
}

func (s readmeSite) unlabelledTenant() {
	s.start(bed.NewPod("vision", "notebook", gpu.CardShared, 1), `"shikiri.dev/tenant":"vision"`)
	s.start(bed.NewPod("speech", "notebook", gpu.CardShared, 1), "TrustBoundary")
	s.start(bed.NewPod("speech", "train", gpu.Card, 8), "QuotaCeiling")
}

func (s readmeSite) noTenant() {
	s.start(bed.NewPod("vision", "train", gpu.Card, 4), `"shikiri.dev/quota-class":"guaranteed"`)
	s.start(bed.NewPod("default", "urgent", gpu.Card, 8, func(pod *kube.Pod) { pod.Spec.PriorityClassName = "high" }), "Unschedulable")
	if marks := s.kubectl("get", "pods", "-A", "-o=jsonpath={..deletionTimestamp}{..nominatedNodeName}"); marks != "" {
		s.t.Errorf("the guaranteed pod was preempted: %s", marks)
	}
	s.start(bed.NewPod("default", "small", gpu.Card, 1), "TenantUnknown")
}

func (s readmeSite) variable() {
	hidden := map[bool]string{true: "void", false: "unset"}[s.hasMutation()]
	for _, namespace := range []string{"vision", "default"} {
		s.await("admission hides GPUs in "+namespace, func() bool {
			return admittedValue(s.Admin, namespace, podWith(nil, nil)) == hidden &&
				admittedValue(s.Admin, namespace, podSetting("all")) == "rejected"
		})
	}
}

// largePod has that many containers, each with that many variables. The pod also has as many annotations.
func largePod(containers, variables int) object {
	env, annotations := []object{}, object{}
	for i := range variables {
		env = append(env, object{"name": fmt.Sprint("V", i)})
		annotations[fmt.Sprint("a", i)] = ""
	}
	all := []object{}
	for i := range containers {
		all = append(all, container(fmt.Sprint("c", i), limits("cpu", 1, "memory", "1Gi", "example.com/fuse", 1), "env", env))
	}
	pod := podWith(nil, object{"schedulerName": "mine", "terminationGracePeriodSeconds": 86400, "containers": all})
	pod["metadata"].(object)["annotations"] = annotations
	return pod
}

func (s readmeSite) otherPods() {
	s.stopPods()
	for what, pod := range map[string]object{
		"the default scheduler": podWith(nil, object{"schedulerName": defaultScheduler}),
		"another scheduler":     podWith(nil, object{"schedulerName": "mine"}),
		"nodeName":              podWith(nil, object{"schedulerName": defaultScheduler, "nodeName": "gpu"}),
		"a day to stop":         podWith(nil, object{"schedulerName": defaultScheduler, "terminationGracePeriodSeconds": 86400}),
		"no time to stop":       podWith(nil, object{"schedulerName": defaultScheduler, "terminationGracePeriodSeconds": 0, "containers": []object{container("a", nil), container("b", nil)}}),
		"1,000 containers":      largePod(1000, 0),
		"5,000 variables":       largePod(1, 5000),
		"50 containers of 200":  largePod(50, 200),
	} {
		var admitted kube.Pod
		if err := s.Admin.Create("/api/v1/namespaces/default/pods?dryRun=All", pod, &admitted); err != nil {
			s.t.Errorf("%s: %.400v", what, err)
		} else if given := pod["spec"].(object)["schedulerName"]; admitted.Spec.SchedulerName != given {
			s.t.Errorf("%s: the scheduler is %s", what, admitted.Spec.SchedulerName)
		}
	}
	s.rollOut()
}

// lateRequest has a webhook that adds the request, as the Spark operator's does.
func (s readmeSite) lateRequest() {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		var review struct{ Request struct{ UID string } }
		noError(s.t, json.NewDecoder(request.Body).Decode(&review))
		noError(s.t, json.NewEncoder(w).Encode(object{"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview",
			"response": object{"uid": review.Request.UID, "allowed": true, "patchType": "JSONPatch",
				"patch": []byte(`[{"op": "add", "path": "/spec/containers/0/resources", "value": {"limits": {"nvidia.com/gpu": "1"}}}]`)}}))
	}))
	server.StartTLS()
	defer server.Close()
	const webhooks = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"
	noError(s.t, s.Admin.Create(webhooks, object{"metadata": object{"name": "spark"}, "webhooks": []object{{
		"name": "spark.example.com", "sideEffects": "None", "admissionReviewVersions": []string{"v1"},
		"objectSelector": object{"matchLabels": object{"app": "spark"}},
		"clientConfig":   object{"url": server.URL, "caBundle": certificatePEM(server.Certificate().Raw)},
		"rules":          []object{{"apiGroups": []string{""}, "apiVersions": []string{"v1"}, "operations": []string{"CREATE"}, "resources": []string{"pods"}}},
	}}}, nil))
	pod := podWith(nil, object{"containers": []object{container("main", nil, "env", []object{{"name": "OTHER"}})}})
	pod["metadata"].(object)["labels"] = object{"app": "spark"}
	var admitted json.RawMessage
	s.await("the webhook adds the request", func() bool {
		return s.Admin.Create("/api/v1/namespaces/vision/pods?dryRun=All", pod, &admitted) == nil && strings.Contains(string(admitted), gpu.Card)
	})
	if value := admittedValue(s.Admin, "vision", pod); value != "unset" {
		s.t.Errorf("the container that requests a GPU has the value %s", value)
	}
	noError(s.t, s.Admin.Delete(webhooks+"/spark"))
}

// validator sends the pods of GPU Operator's validator, with its permissions and with a tenant's.
func (s readmeSite) validator() {
	s.kubectl("create", "namespace", "nvidia")
	s.kubectl("-n", "nvidia", "create", "role", "pods", "--verb=create", "--resource=pods")
	s.kubectl("-n", "nvidia", "create", "rolebinding", "pods", "--role=pods", "--user=validator", "--user=tenant")
	s.kubectlWith("{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: validator}, "+
		"rules: [{apiGroups: [nvidia.com], resources: [clusterpolicies/finalizers], verbs: [update]}]}", "create", "-f", "-")
	s.kubectl("create", "clusterrolebinding", "validator", "--clusterrole=validator", "--user=validator")
	onNode := func() object {
		return podWith(limits(gpu.Card, 1), object{"schedulerName": defaultScheduler, "nodeName": "gpu"})
	}
	plugin, validator, pods := ownedBy("nvidia.com/v1", "ClusterPolicy", onNode()), s.Admin.As("validator"), "/api/v1/namespaces/nvidia/pods"
	s.await("the plugin's validation is admitted", func() bool { return validator.Create(pods+"?dryRun=All", plugin, nil) == nil })
	cuda := ownedBy("nvidia.com/v1", "ClusterPolicy", podSetting("all"))
	cuda["metadata"].(object)["annotations"] = object{"nvidia.cdi.k8s.io/container.main": "management.nvidia.com/gpu=all"}
	for _, a := range []attempt{
		{"CUDA's validation", validator, create, pods, cuda, ""},
		{"a forged owner", s.Admin.As("tenant"), create, pods, plugin, guard},
		{"an administrator's pod on a node", s.Admin, create, pods, onNode(), guard},
		{"an owned pod for another scheduler", validator, create, pods,
			ownedBy("nvidia.com/v1", "ClusterPolicy", podWith(limits(gpu.Card, 1), object{"schedulerName": "mine"})), guard},
	} {
		a.try(s.t)
	}
}

func (s readmeSite) exemption() {
	s.kubectl("label", "namespace", "research", "shikiri.dev/guarded=false")
	s.awaitAdmission("other", "other")
	s.await("the variable is admitted", func() bool { return admittedValue(s.Admin, "research", podSetting("all")) == "all" })
	s.kubectl("label", "namespace", "research", "shikiri.dev/guarded-")
	s.awaitAdmission("other", "")
}

const rejectsOurChanges = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: own}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations:
  - expression: "object.spec.containers.all(c, c.?env.orValue([]).all(e, e.name != 'NVIDIA_VISIBLE_DEVICES'))"
  - expression: "object.spec.schedulerName == 'default-scheduler'"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: own}
spec: {policyName: own, validationActions: [Deny]}
`

const emergencyPage = "docs/operations/emergencies.md"

// emergencyCommands defines the page's function upgrade. It does not wait, because no controller reports pods as ready.
func emergencyCommands(p *terminal) string {
	return strings.ReplaceAll(blockWith(p.t, p.section(emergencyPage, "Emergencies"), "upgrade()"), " --wait", "")
}

// admissionOff follows the emergency page, while a policy of the site rejects each pod that admission has changed.
func (s readmeSite) admissionOff() {
	plain, withGPU := podWith(nil, object{"schedulerName": defaultScheduler}), podWith(limits(gpu.Card, 1), object{"schedulerName": defaultScheduler})
	s.kubectlWith(rejectsOurChanges, "create", "-f", "-")
	s.await("the site's policy applies", func() bool { return admittedValue(s.Admin, "vision", podWith(nil, nil)) == "rejected" })
	if value := admittedValue(s.Admin, "shikiri-system", plain); value != "unset" {
		s.t.Errorf("a pod of the release is %s", value)
	}
	setUp := emergencyCommands(s.terminal)
	s.shell(setUp + blockWith(s.t, s.section(emergencyPage, "Turn admission off"), "upgrade"))
	s.await("pods start again", func() bool {
		return admittedValue(s.Admin, "vision", plain) == "unset" && admittedValue(s.Admin, "vision", withGPU) == "unset"
	})
	s.kubectlWith(rejectsOurChanges, "delete", "-f", "-")
	s.await("a pod that sets the variable starts", func() bool { return s.Admin.Create(researchPods, podSetting("all"), nil) == nil })
	s.shell(regexp.MustCompile(`(?m)^helm get values.*`).ReplaceAllString(setUp, "") + "upgrade")
	s.awaitAdmission("other", "")
}
