package suite

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

const (
	clientNamespace = "clients"
	clientPods      = "/api/v1/namespaces/" + clientNamespace + "/pods"
	daemonUser      = "system:serviceaccount:shikiri-system:shikirid"
	strategicPatch  = "application/strategic-merge-patch+json"
)

// clientTable is testdata/clients.yaml, which explains the fields.
type clientTable struct {
	Pods    map[string]podVariant
	Clients []tableClient
}

type podVariant struct {
	State      string
	Spec, Main object
}

type tableClient struct {
	Name, User          string
	ClusterRules, Rules []object
	Requests            []clientRequest
}

type clientRequest struct {
	What, Verb, Subresource string
	Body                    object
	Pods                    []string
	Rejected                map[string]string
}

// A subjectPod is a variant in the cluster.
type subjectPod struct {
	variant, name string
	hasGPU        bool
	manifest      object // as its owner wrote it
	stored        object // as the API server has it
}

func readClientTable(b *bed.Bed) (table clientTable) {
	documents, err := b.Documents([]byte(contentOf(b.T, "testdata/clients.yaml")))
	b.Must(err)
	text, err := json.Marshal(documents[0])
	b.Must(err)
	b.Must(json.Unmarshal(text, &table))
	return table
}

// merged adds the fields of patch to a copy of base, at any depth.
func merged(base, patch object) object {
	result := object{}
	maps.Copy(result, base)
	for key, value := range patch {
		if nested, isObject := value.(object); isObject {
			before, _ := base[key].(object)
			value = merged(before, nested)
		}
		result[key] = value
	}
	return result
}

// bindAsDaemon removes the pod's gates, and binds it with the annotations that shikirid sets.
func bindAsDaemon(b *bed.Bed, pod *subjectPod) {
	path, annotations := clientPods+"/"+pod.name, object{}
	b.Must(b.Admin.Merge(path, object{"spec": object{"schedulingGates": nil}}))
	if pod.hasGPU {
		var now struct{ Metadata struct{ Generation int } }
		b.Must(b.Admin.Get(path, &now))
		annotations = object{"shikiri.dev/allocation": "v1;1.1;n;nvidia.com/gpu=1", "shikiri.dev/tenant": clientNamespace,
			"shikiri.dev/generation": fmt.Sprint(now.Metadata.Generation)}
	}
	b.Must(b.Admin.As(daemonUser).Create(path+"/binding", object{"apiVersion": "v1", "kind": "Binding",
		"metadata": object{"name": pod.name, "annotations": annotations}, "target": object{"kind": "Node", "name": "n"}}, nil))
}

func createSubjectPod(b *bed.Bed, name string, variant podVariant, hasGPU bool) *subjectPod {
	pod, resources, scheduler := &subjectPod{variant: name, name: "cpu-" + name, hasGPU: hasGPU}, limits("cpu", 1), defaultScheduler
	if hasGPU {
		pod.name, resources, scheduler = "gpu-"+name, limits(gpu.Card, 1), bed.SchedulerName
	}
	spec := object{"schedulerName": scheduler, "containers": []object{merged(container("main", resources), variant.Main)}}
	pod.manifest = object{"apiVersion": "v1", "kind": "Pod", "metadata": object{"name": pod.name}, "spec": merged(spec, variant.Spec)}
	b.Must(b.Admin.Create(clientPods, pod.manifest, nil))

	path, status := clientPods+"/"+pod.name, object{"phase": "Running"}
	switch variant.State {
	case "Succeeded":
		status["phase"] = "Succeeded"
	case "Unreachable":
		status["conditions"] = []object{{"type": "DisruptionTarget", "status": "True", "reason": "DeletionByTaintManager"}}
	}
	if variant.State != "Gated" {
		bindAsDaemon(b, pod)
		b.Must(b.Admin.MergeStatus(path, object{"status": status}))
	}
	if variant.State == "Terminating" || variant.State == "Unreachable" {
		b.Must(b.Admin.Delete(path))
	}
	b.Must(b.Admin.Get(path, &pod.stored))
	return pod
}

// signIn gives the client its rules, and returns once the API server applies them.
func (c tableClient) signIn(b *bed.Bed, index int) *kube.Client {
	if c.User != "" {
		return b.Admin.As(c.User)
	}
	name, namespace, rules := fmt.Sprint("client-", index), "", c.ClusterRules
	if c.Rules != nil {
		namespace, rules = clientNamespace, c.Rules
	}
	// The marker shows when the role is in force.
	marker := object{"apiGroups": []string{""}, "resources": []string{"pods"}, "verbs": []string{"list"}}
	b.ApplyForTest([]object{{"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole",
		"metadata": object{"name": name}, "rules": append(rules, marker)}})
	b.Grant(namespace, name, name)
	client := b.Admin.As(name)
	bed.Await(b.T, c.Name+" has its rules", bed.Patience, func() bool { return client.Get(clientPods+"?limit=1", nil) == nil })
	return client
}

// send makes a dry run of the request.
func (r clientRequest) send(b *bed.Bed, client *kube.Client, pod *subjectPod) error {
	const dryRun, plain = "?dryRun=All", "application/json"
	stored, body := pod.stored["spec"].(object), object{}
	text, err := json.Marshal(merged(body, r.Body))
	b.Must(err)
	b.Must(json.Unmarshal([]byte(strings.ReplaceAll(string(text), `"$grace"`, fmt.Sprint(stored["terminationGracePeriodSeconds"]))), &body))

	path, options := clientPods+"/"+pod.name, merged(body, object{"dryRun": []string{"All"}})
	switch r.Verb {
	case "create":
		return client.Create(clientPods+dryRun, merged(merged(pod.manifest, body), object{"metadata": object{"name": "new"}}), nil)
	case "restore":
		metadata := object{"name": "new", "annotations": pod.stored["metadata"].(object)["annotations"]}
		backup := object{"metadata": metadata, "spec": merged(stored, object{"nodeName": nil, "priority": nil})}
		return client.Create(clientPods+dryRun, merged(backup, body), nil)
	case "evict":
		eviction := object{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": object{"name": pod.name}}
		return client.Create(path+"/eviction"+dryRun, merged(eviction, body), nil)
	case "delete":
		return client.Try(remove, path, plain, options)
	case "deletecollection":
		return client.Try(remove, clientPods+"?fieldSelector=metadata.name="+pod.name, plain, options)
	case "patch":
		return client.Try(patch, strings.TrimSuffix(path+"/"+r.Subresource, "/")+dryRun, strategicPatch, body)
	}
	return fmt.Errorf("unknown verb %q", r.Verb)
}

// replay checks the table's rejections for GPU pods, and that no request about another pod is rejected.
func (r clientRequest) replay(b *bed.Bed, client *kube.Client, pods []*subjectPod) {
	for _, name := range slices.Concat(r.Pods, slices.Collect(maps.Keys(r.Rejected))) {
		if !slices.ContainsFunc(pods, func(pod *subjectPod) bool { return pod.variant == name }) {
			b.T.Errorf("%s: unknown pod %q", r.What, name)
		}
	}
	for _, pod := range pods {
		if r.Pods != nil && !slices.Contains(r.Pods, pod.variant) {
			continue
		}
		err := r.send(b, client, pod)
		if message, isRejected := r.Rejected[pod.variant]; isRejected && pod.hasGPU {
			if !kube.Refused(err, http.StatusUnprocessableEntity) || !strings.Contains(err.Error(), message) {
				b.T.Errorf("%s, %s: want a rejection with %q, got %v", r.What, pod.name, message, err)
			}
		} else if err != nil {
			b.T.Errorf("%s, %s: %v", r.What, pod.name, err)
		}
	}
}

// withoutMutation leaves out the mutating policies, which Kubernetes 1.34 lacks.
func withoutMutation(objects []object) []object {
	return slices.DeleteFunc(objects, func(o object) bool { return strings.HasPrefix(o["kind"].(string), "Mutating") })
}

func installQuotaGateRules(b *bed.Bed, gated string) {
	b.ApplyForTest(withoutMutation(renderQuotaGate(b)))
	bed.Await(b.T, "the policy shikiri-ungate is in force", bed.Patience, func() bool {
		err := b.Admin.As(daemonUser).Merge(gated+"?dryRun=All", object{"spec": object{"activeDeadlineSeconds": 1}})
		return err != nil && strings.Contains(err.Error(), "shikiri-ungate")
	})
}

func TestClientRequests(t *testing.T) {
	b := bed.Make(t, bed.Setup{Idle: true, Open: true, Tenants: []bed.Tenant{{Name: clientNamespace}}})
	table := readClientTable(b)
	var pods []*subjectPod
	for _, name := range slices.Sorted(maps.Keys(table.Pods)) {
		pods = append(pods, createSubjectPod(b, name, table.Pods[name], true), createSubjectPod(b, name, table.Pods[name], false))
	}
	b.Guard(clientNamespace, true)
	installQuotaGateRules(b, clientPods+"/gpu-gated")
	for i, client := range table.Clients {
		b.Run(client.Name, func(*testing.T) {
			user := client.signIn(b, i)
			for _, request := range client.Requests {
				request.replay(b, user, pods)
			}
		})
	}
}

// Argo CD does not create the chart's Leases.
func TestTheDaemonCreatesOnlyItsLedgerLease(t *testing.T) {
	const leases = "/apis/coordination.k8s.io/v1/namespaces/shikiri-system/leases"
	b := bed.Make(t, bed.Setup{Idle: true, Args: []string{"--ledger-id-lease", "shikiri-system/shikiri-ledger"}})
	b.Must(b.Admin.Delete(leases + "/shikiri-ledger"))
	b.Must(b.Daemon.Start())
	var lease struct{ Metadata kube.Meta }
	b.Must(b.Admin.Get(leases+"/shikiri-ledger", &lease))
	if lease.Metadata.Annotations["shikiri.dev/ledger-id"] == "" {
		t.Errorf("the Lease records no ledger: %+v", lease)
	}
	b.Must(b.Admin.Merge(leases+"/shikiri-ledger", object{"metadata": object{"annotations": nil}}))

	other := object{"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": object{"name": "other"}}
	for method, path := range map[string]string{create: leases, http.MethodPut: leases + "/other"} {
		if err := b.Admin.As(daemonUser).Try(method, path, "application/json", other); !kube.Refused(err, http.StatusForbidden) {
			t.Errorf("%s of another Lease: %v", method, err)
		}
	}
}
