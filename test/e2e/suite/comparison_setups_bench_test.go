//go:build bench

package suite

import (
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/replay"
)

// clusterFor has a control plane of its own, on which nothing schedules yet.
func clusterFor(t *testing.T, w replay.Workload, setup bed.Setup) *bed.Bed {
	setup.Idle, setup.Direct, setup.APIServer = true, true, []string{}
	setup.Nodes = nodes("n", w.GPUs()/replay.NodeGPUs, gpu.Whole(replay.NodeGPUs))
	for _, tenant := range w.Tenants {
		setup.Tenants = append(setup.Tenants, bed.Tenant{Name: tenant.Name})
	}
	return bed.Make(t, setup)
}

// scheduleWithoutExtender runs kube-scheduler as shikiri configures it, so it packs GPUs with MostAllocated.
func scheduleWithoutExtender(b *bed.Bed) {
	var config object
	b.Must(json.Unmarshal(bed.Ctl(b.T, "scheduler-config", "--topology", "second", "-o", "json"), &config))
	delete(config, "extenders")
	b.Schedule("scheduler", config)
}

// withQuotas gives each tenant a ResourceQuota of the size of its guarantee.
func withQuotas(t *testing.T, w replay.Workload) replay.Player {
	b := clusterFor(t, w, bed.Setup{Open: true})
	b.Must(b.StartControllers("resourcequota-controller"))
	for _, tenant := range w.Tenants {
		path := "/api/v1/namespaces/" + tenant.Name + "/resourcequotas"
		b.Must(b.Admin.Create(path, object{"metadata": object{"name": "gpus"},
			"spec": object{"hard": object{"requests." + gpu.Card: tenant.Guaranteed}}}, nil))
		tooLarge := bed.NewPod(tenant.Name, "too-large", gpu.Card, tenant.Guaranteed+1)
		bed.Await(t, "the quota of "+tenant.Name+" is enforced", bed.Patience, func() bool {
			err := b.Admin.Create("/api/v1/namespaces/"+tenant.Name+"/pods?dryRun=All", tooLarge, nil)
			return err != nil && strings.Contains(err.Error(), "exceeded quota")
		})
	}
	scheduleWithoutExtender(b)
	return replay.Player{Bed: b, IsCapped: true, Declare: func(*kube.Pod, *replay.Record) {}}
}

// withKueue puts all tenants in one cohort. As with shikiri's recommended values, only a job within its guarantee evicts.
func withKueue(t *testing.T, w replay.Workload) replay.Player {
	if os.Getenv("SHIKIRI_E2E_KUEUE") == "" {
		t.Fatal("test/e2e/run.sh builds Kueue only if its flags have this test's whole name")
	}
	b := clusterFor(t, w, bed.Setup{Open: true})
	shipped := kueueManifests(b, "manager/controller_manager_config.yaml")[0]
	startKueue(b, object{"controller": shipped["controller"], "integrations": object{"frameworks": []string{"pod"}},
		"clientConnection": object{"qps": 1000, "burst": 1000}}, "mpod.kb.io", "vpod.kb.io")
	create := func(path, kind, name string, spec object) {
		createOnceAccepted(b, kueueAPI+path, object{"apiVersion": "kueue.x-k8s.io/v1beta2", "kind": kind,
			"metadata": object{"name": name}, "spec": spec})
	}
	// If all its flavors have a topology, a ClusterQueue admits a job only onto nodes that have room for all its pods.
	create("/topologies", "Topology", "nodes", object{"levels": []object{{"nodeLabel": "kubernetes.io/hostname"}}})
	create("/resourceflavors", "ResourceFlavor", "gpus", object{"topologyName": "nodes", "nodeLabels": object{"kubernetes.io/os": "linux"}})
	for _, tenant := range w.Tenants {
		create("/clusterqueues", "ClusterQueue", tenant.Name, object{
			"cohortName": "all", "namespaceSelector": object{}, "queueingStrategy": "BestEffortFIFO",
			"preemption": object{"reclaimWithinCohort": "Any", "withinClusterQueue": "LowerPriority"},
			"resourceGroups": []object{{"coveredResources": []string{gpu.Card}, "flavors": []object{{"name": "gpus",
				"resources": []object{{"name": gpu.Card, "nominalQuota": tenant.Guaranteed}}}}}}})
		create("/namespaces/"+tenant.Name+"/localqueues", "LocalQueue", "jobs", object{"clusterQueue": tenant.Name})
	}
	t.Cleanup(func() { // Kueue must still run to remove its finalizers
		for _, tenant := range w.Tenants {
			b.Must(b.Admin.Delete(kueueAPI + "/namespaces/" + tenant.Name + "/workloads"))
		}
		b.Clear()
	})
	scheduleWithoutExtender(b)
	// Kueue can stop trying a Workload that was updated several times within a moment. Any later change queues it again.
	touch := func(namespace, job string) error {
		return b.Admin.Merge(kueueAPI+"/namespaces/"+namespace+"/workloads/"+job,
			object{"metadata": object{"annotations": object{"e2e.shikiri.dev/touched": time.Now().String()}}})
	}
	// Even a single pod is a group, so that an evicted job keeps its Workload and its place in the queue.
	return replay.Player{Bed: b, Remind: touch, Declare: func(pod *kube.Pod, job *replay.Record) {
		pod.Metadata.Labels["kueue.x-k8s.io/queue-name"] = "jobs"
		pod.Metadata.Labels["kueue.x-k8s.io/pod-group-name"] = job.Name
		pod.Metadata.Annotations["kueue.x-k8s.io/pod-group-total-count"] = strconv.Itoa(job.Pods())
	}}
}

const kueueAPI = "/apis/kueue.x-k8s.io/v1beta2"

// withShikiri has the chart's recommended values. The two timers that count in hours are compressed like the workload.
func withShikiri(t *testing.T, w replay.Workload) replay.Player {
	s := &referenceSite{Bed: clusterFor(t, w, bed.Setup{}), helmPath: outputOf(t, inSource("test/tool.sh"), "helm")}
	installCustomResources(s.Bed)
	tenants := object{}
	for _, tenant := range w.Tenants {
		tenants[tenant.Name] = object{"namespaces": []string{tenant.Name}, "quota": object{bed.Equivalents: object{
			"guaranteed": tenant.Guaranteed, "lendable": tenant.Guaranteed, "ceiling": "unlimited"}}}
	}
	timers := object{"halfLife": replay.Day.String(), "reserveAfter": (6 * replay.Hour).String()}
	s.install("-f", s.write("values.json", jsonOf(t, object{"tenants": tenants, "policy": object{"queue": timers}})))
	s.StartScheduler("scheduler", "second", bed.SchedulerName)
	return replay.Player{Bed: s.Bed, Declare: func(pod *kube.Pod, job *replay.Record) {
		if job.Pods() > 1 {
			pod.Metadata.Labels["shikiri.dev/pod-group"] = fmt.Sprint(job.Name, "-", job.Attempt)
			pod.Metadata.Annotations["shikiri.dev/pod-group-size"] = strconv.Itoa(job.Pods())
		}
	}}
}
