package suite

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
	"shikiri.dev/e2e/site"
)

const (
	hubScheduler    = "hub-user-scheduler" // the notebook names it, as JupyterHub's do
	unspreadService = "team-a/embeddings"  // has no spread constraint until the page adds one
	ownTaint        = "example.com/old"    // The site has it before the page adds another.
)

// The replicas of each service, by namespace and name.
var runningServices = map[string]int{"team-a/pool": 4, "team-b/pool": 4, "inference/pool": 4, unspreadService: 2, "team-b/online": 1}

// What the reference site has only because of shikiri.
var linesForShikiri = regexp.MustCompile(`(?m)^.*(schedulerName|tolerations|shikiri\.dev/).*\n`)

// runningSite is the reference site before shikiri, with the default scheduler and its teams at work.
type runningSite struct {
	*rolloutPage
	watch       *podWatch
	serial      int
	jobs        []string // the short Jobs that must still succeed, by namespace and name
	tolerations []kube.Toleration
}

func newRunningSite(t *testing.T) *runningSite {
	r := newHelmRelease(t)
	if !r.hasMutation() {
		t.Skip("the page's commands need MutatingAdmissionPolicy, which Kubernetes serves from 1.36 on")
	}
	s := &runningSite{rolloutPage: newRolloutPage(t, r), watch: &podWatch{pods: map[string]kube.Pod{}, replicas: runningServices}}
	s.duringUpgrade = s.submitShortJob
	go kube.Follow(t.Context(), s.Admin, "/api/v1/pods", nil, s.watch.see)
	s.startCluster()
	roomForSurge := strings.NewReplacer(`gpu: "8"`, `gpu: "16"`, `gpu: "4"`, `gpu: "12"`)
	s.kubectlWith(s.manifest("cluster")+"---\n"+roomForSurge.Replace(s.manifest("resourcequotas")), "apply", "-f", "-")
	s.limitCPU("team-b")
	s.kubectl("label", "namespace", "team-a", podSecurityLabel+"=baseline")
	s.kubectl("taint", "nodes", "h100-1", ownTaint+":PreferNoSchedule")
	for service, replicas := range runningServices {
		s.createService(service, replicas)
	}
	// The default scheduler spreads a ReplicaSet only once it has seen that object.
	s.awaitPhase(unspreadService, "Running")
	noError(t, s.Admin.Merge(deploymentPath(unspreadService), object{"spec": object{"replicas": runningServices[unspreadService]}}))
	s.createNotebook(hubScheduler, nil)
	s.submitTraining("team-a", "training")
	s.awaitPhase("team-a/training", "Running")
	s.awaitServices()
	return s
}

func (s *runningSite) limitCPU(namespace string) {
	path := "/api/v1/namespaces/" + namespace
	noError(s.t, s.Admin.Create(path+"/limitranges", object{"metadata": object{"name": "cpu"},
		"spec": object{"limits": []object{{"type": "Container", "defaultRequest": object{"cpu": "100m"}}}}}, nil))
	noError(s.t, s.Admin.Merge(path+"/resourcequotas/gpus", object{"spec": object{"hard": object{"requests.cpu": "100"}}}))
}

func (s *runningSite) startCluster() {
	noError(s.t, s.Admin.Delete("/api/v1/nodes/gpu"))
	nodes, err := site.Nodes(s.ControlPlane, inSource("deploy/example/site/rename-off"))
	noError(s.t, err)
	fleet := kubelet.Start(s.t.Context(), s.Admin, kubelet.Distributed, 1)
	for _, one := range append(nodes, node("cpu", gpu.Described(map[string]string{}, nil))) {
		noError(s.t, fleet.Add(one))
	}
	s.startControllers()
	scheduler, err := s.StartScheduler(defaultScheduler,
		object{"apiVersion": "kubescheduler.config.k8s.io/v1", "kind": "KubeSchedulerConfiguration",
			"profiles": []object{{"schedulerName": defaultScheduler}, {"schedulerName": hubScheduler}}}, s.SchedulerToken)
	noError(s.t, err)
	s.t.Cleanup(scheduler.Kill)
}

// startControllers provides a volume and the controllers, without which `helm --wait` would not return.
func (r *helmRelease) startControllers() {
	noError(r.t, r.Admin.Create("/api/v1/persistentvolumes", object{"metadata": object{"name": "ledger"}, "spec": object{
		"storageClassName": "standard", "capacity": object{"storage": "16Gi"}, "accessModes": []string{"ReadWriteOnce"},
		"csi": object{"driver": "example.com", "volumeHandle": "ledger"}}}, nil))
	noError(r.t, r.StartControllers(site.Controllers+",resourcequota-controller,persistentvolume-binder-controller"))
}

func (s *runningSite) manifest(file string) string {
	return linesForShikiri.ReplaceAllString(contentOf(s.t, inSource("deploy/example/site/"+file+".yaml")), "")
}

func (s *runningSite) submitWorkload(path, file string, change object) {
	documents, err := s.Documents([]byte(s.manifest(file)))
	noError(s.t, err)
	mergeValues(documents[0], change)
	noError(s.t, s.Admin.Create(path, documents[0], nil))
}

func (s *runningSite) createService(service string, replicas int) {
	namespace, name, _ := strings.Cut(service, "/")
	file := "workloads/" + name
	if name == "pool" {
		file = "rename-off/pool"
	}
	// As the default scheduler spreads a ReplicaSet, but even before it has seen that object.
	spread := []object{{"topologyKey": "kubernetes.io/hostname", "maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway",
		"labelSelector": object{"matchLabels": object{"app": name}}, "matchLabelKeys": []string{"pod-template-hash"}}}
	if service == unspreadService {
		spread, replicas = nil, 1
	}
	s.submitWorkload("/apis/apps/v1/namespaces/"+namespace+"/deployments", file, object{"spec": object{
		"replicas": replicas, "revisionHistoryLimit": 0, "strategy": object{"rollingUpdate": object{"maxUnavailable": 0, "maxSurge": 1}},
		"template": object{"spec": object{"topologySpreadConstraints": spread}}}})
}

func (s *runningSite) createNotebook(scheduler string, annotations object) {
	s.awaitServices() // by then, the ResourceQuota admits pods
	s.submitWorkload("/api/v1/namespaces/team-b/pods", "rename-off/notebook",
		object{"metadata": object{"annotations": annotations}, "spec": object{"schedulerName": scheduler}})
	s.awaitPhase("team-b/notebook", "Running")
}

// submitJob requests four H100s.
func (s *runningSite) submitJob(namespace, name string, annotations object) {
	s.submitWorkload("/apis/batch/v1/namespaces/"+namespace+"/jobs", "workloads/offline", object{
		"metadata": object{"name": name},
		"spec": object{"template": object{
			"metadata": object{"labels": object{"app": name}, "annotations": annotations},
			"spec":     object{"tolerations": s.tolerations, "nodeSelector": object{"nvidia.com/gpu.product": "NVIDIA-H100-80GB-HBM3"}}}}})
}

// submitTraining submits a Job that does not end.
func (s *runningSite) submitTraining(namespace, name string) {
	s.submitJob(namespace, name, object{kubelet.Age: "1h"})
}

func (s *runningSite) submitShortJob() {
	s.serial++
	namespace, name := siteTenants[s.serial%2], fmt.Sprint("short-", s.serial)
	s.submitJob(namespace, name, object{kubelet.RunFor: "200ms"})
	s.jobs = append(s.jobs, namespace+"/"+name)
}

func deploymentPath(service string) string {
	return "/apis/apps/v1/namespaces/" + strings.Replace(service, "/", "/deployments/", 1)
}

// work replaces the pods of all services but the given ones, while a Job arrives.
func (s *runningSite) work(except ...string) {
	s.t.Helper()
	s.submitShortJob()
	for service := range runningServices {
		if slices.Contains(except, service) {
			continue
		}
		noError(s.t, s.Admin.Merge(deploymentPath(service),
			object{"spec": object{"template": object{"metadata": object{"annotations": object{"version": fmt.Sprint(s.serial)}}}}}))
	}
	s.awaitServices()
	s.awaitJobs()
}

func (s *runningSite) awaitJobs() {
	s.t.Helper()
	for _, job := range s.jobs {
		s.awaitPhase(job, "Succeeded")
	}
	s.jobs = nil
}

// awaitServices waits until every rolling update is complete, and its old pods are gone.
func (s *runningSite) awaitServices() {
	s.t.Helper()
	for service, n := range runningServices {
		s.await(service+" is rolled out", func() bool {
			type status struct{ ObservedGeneration, Replicas, UpdatedReplicas, AvailableReplicas, TerminatingReplicas int }
			var deployment struct {
				Metadata struct{ Generation int }
				Status   status
			}
			noError(s.t, s.Admin.Get(deploymentPath(service), &deployment))
			return deployment.Status == status{deployment.Metadata.Generation, n, n, n, 0}
		})
	}
}

// podsOf are the pods of a workload, given as NAMESPACE/NAME.
func (s *terminal) podsOf(workload string) []kube.Pod {
	var pods kube.List[kube.Pod]
	noError(s.t, s.Admin.Get("/api/v1/namespaces/"+strings.Replace(workload, "/", "/pods?labelSelector=app=", 1), &pods))
	return pods.Items
}

func (s *terminal) awaitPhase(workload, phase string) {
	s.t.Helper()
	s.await(workload+" is "+phase, func() bool {
		return slices.ContainsFunc(s.podsOf(workload), func(pod kube.Pod) bool { return pod.Status.Phase == phase })
	})
}

// podWatch sees every change of a pod, and records those that users would notice.
type podWatch struct {
	mu       sync.Mutex
	pods     map[string]kube.Pod // the running ones, by UID
	replicas map[string]int      // No service may have fewer running pods.
	harms    []string
}

func workloadOfPod(pod kube.Pod) string {
	return pod.Metadata.Namespace + "/" + pod.Metadata.Labels["app"]
}

func (w *podWatch) see(pod kube.Pod, gone bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	workload := workloadOfPod(pod)
	if pod.Status.Phase == "Failed" && pod.Spec.NodeName != "" {
		w.harms = append(w.harms, workload+" failed")
	}
	if !gone && pod.Status.Phase == "Running" && pod.Metadata.DeletionTimestamp == nil {
		w.pods[pod.ID()] = pod
		return
	}
	if _, ran := w.pods[pod.ID()]; !ran {
		return
	}
	delete(w.pods, pod.ID())
	if pod.Condition("DisruptionTarget") != nil {
		w.harms = append(w.harms, workload+" was evicted")
	}
	if left := w.count(workload); left < w.replicas[workload] {
		w.harms = append(w.harms, fmt.Sprintf("%s fell to %d replicas", workload, left))
	}
}

// count returns how many pods of the workload run. The caller holds the lock.
func (w *podWatch) count(workload string) int {
	n := 0
	for _, other := range w.pods {
		if workloadOfPod(other) == workload {
			n++
		}
	}
	return n
}

// hasAll says whether the watch knows that these pods run.
func (w *podWatch) hasAll(pods []kube.Pod) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !slices.ContainsFunc(pods, func(pod kube.Pod) bool { return w.pods[pod.ID()].ID() == "" })
}

// takeHarms returns what has happened since the last call.
func (w *podWatch) takeHarms() (harms []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	harms, w.harms = w.harms, nil
	return harms
}
