package suite

import (
	"fmt"
	"maps"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

func mounting(claim string) bed.Option {
	return func(pod *kube.Pod) {
		pod.Spec.Volumes = []any{object{"name": "data", "persistentVolumeClaim": object{"claimName": claim}}}
	}
}

// bindVolume creates a claim and its volume as the PersistentVolume controller leaves them.
func bindVolume(b *bed.Bed, namespace, claim string, source, nodes object) {
	const volumes = "/api/v1/persistentvolumes"
	claims := "/api/v1/namespaces/" + namespace + "/persistentvolumeclaims"
	volume, modes, size := namespace+"-"+claim, []string{"ReadWriteOnce"}, object{"storage": "1Gi"}
	create := func(collection, name string, annotations, spec object) {
		path := collection + "/" + name
		b.Must(b.Admin.Create(collection, object{"metadata": object{"name": name, "annotations": annotations}, "spec": spec}, nil))
		b.Must(b.Admin.MergeStatus(path, object{"status": object{"phase": "Bound"}}))
		b.T.Cleanup(func() {
			b.Must(b.Admin.Merge(path, object{"metadata": object{"finalizers": nil}}))
			b.Must(b.Admin.Delete(path))
		})
	}
	spec := object{"accessModes": modes, "capacity": size, "nodeAffinity": object{"required": nodes},
		"claimRef": object{"namespace": namespace, "name": claim}}
	maps.Copy(spec, source)
	create(volumes, volume, nil, spec)
	create(claims, claim, object{"pv.kubernetes.io/bind-completed": "yes"},
		object{"accessModes": modes, "resources": object{"requests": size}, "volumeName": volume})
}

// newVolumeBed has the nodes a-0 and b-0. For each, red has the claims zonal-NODE and local-NODE, and the
// lender has local-NODE.
func newVolumeBed(t *testing.T) *bed.Bed {
	b := bed.Make(t, bed.Setup{Idle: true, Direct: true, Args: []string{"--reclaim", "evict"},
		Nodes:   []kubelet.Node{zonalNode("a-0", 0), zonalNode("b-0", 0)},
		Tenants: append(strangers(), lender, borrower)})
	b.GrantAlso("deploy/manifests/reclaim")
	for _, node := range b.Fleet.Names() {
		disk := object{"csi": object{"driver": "disk.example.com", "volumeHandle": node}}
		bindVolume(b, "red", "zonal-"+node, disk, nodeSelectorFor(zoneLabel, node[:1]))
		for _, tenant := range []string{"red", lender.Name} {
			local := object{"local": object{"path": "/mnt/" + tenant}}
			bindVolume(b, tenant, "local-"+node, local, nodeSelectorFor("kubernetes.io/hostname", node))
		}
	}
	b.Must(b.Daemon.Start())
	b.StartScheduler("scheduler", "second", bed.SchedulerName)
	return b
}

// The groups run in both zones, so that one of them is not the planner's first choice.
func TestVolumes(t *testing.T) {
	b := newVolumeBed(t)
	pair := inGroup("group", 2)
	for _, order := range [][]string{{"a-0", "b-0"}, {"b-0", "a-0"}} {
		node := order[0]
		scenario(b, "a group with a topology and a zonal volume at "+node, func() {
			submitPods(b, "red", "group", 2, gpus(1, pair, inOneZone, mounting("zonal-"+node))).awaitOn(node, node)
		})
		scenario(b, "a group with a zonal volume at "+node, func() {
			submitPods(b, "red", "group", 2, gpus(4, pair, mounting("zonal-"+node))).awaitOn(node, node)
		})
		scenario(b, "members with local volumes, the first at "+node, func() {
			for i, node := range order {
				b.Create(gpus(8, pair, mounting("local-"+node)).pod("red", fmt.Sprint("group-", i)))
			}
			podSet{b, "red", "group"}.awaitOn(order...)
		})
	}
	scenario(b, "a group that is too large for its zone", func() {
		expectNoPartialStart(submitPods(b, "red", "group", 2, gpus(8, pair, mounting("zonal-a-0"))), 2)
	})
	scenario(b, "reclaim beside an empty node", func() {
		runPods(b, borrower.Name, "victim", 1, gpus(8, on("b-0")))
		submitPods(b, lender.Name, "notebook", 1, gpus(8, mounting("local-b-0"))).awaitOn("b-0")
	})
	scenario(b, "reclaim on a full cluster", func() {
		runPods(b, borrower.Name, "victim", 2, gpus(4, on("b-0")))
		cheaper := runPods(b, borrower.Name, "bystander", 1, gpus(8, on("a-0")))
		submitPods(b, lender.Name, "notebook", 1, gpus(8, mounting("local-b-0"))).awaitOn("b-0")
		cheaper.expectUntouched(1)
	})
}
