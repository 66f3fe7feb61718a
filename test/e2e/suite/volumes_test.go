package suite

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

func mounting(claim string) bed.Option {
	return func(pod *kube.Pod) {
		pod.Spec.Volumes = []any{object{"name": "data", "persistentVolumeClaim": object{"claimName": claim}}}
	}
}

// createForTest returns the object's path. No controller runs that would remove its finalizers.
func createForTest(b *bed.Bed, collection, name string, fields object) string {
	path := collection + "/" + name
	fields["metadata"] = object{"name": name}
	b.Must(b.Admin.Create(collection, fields, nil))
	b.T.Cleanup(func() {
		b.Must(b.Admin.Merge(path, object{"metadata": object{"finalizers": nil}}))
		b.Must(b.Admin.Delete(path))
	})
	return path
}

func createClaim(b *bed.Bed, namespace, name string, spec object) string {
	maps.Copy(spec, object{"accessModes": []string{"ReadWriteOnce"}, "resources": object{"requests": object{"storage": "1Gi"}}})
	return createForTest(b, "/api/v1/namespaces/"+namespace+"/persistentvolumeclaims", name, object{"spec": spec})
}

// bindVolume creates a claim and its volume as the PersistentVolume controller leaves them.
func bindVolume(b *bed.Bed, namespace, name string, source, nodes object) {
	spec := object{"accessModes": []string{"ReadWriteOnce"}, "capacity": object{"storage": "1Gi"},
		"nodeAffinity": object{"required": nodes}, "claimRef": object{"namespace": namespace, "name": name}}
	maps.Copy(spec, source)
	volume := createForTest(b, "/api/v1/persistentvolumes", namespace+"-"+name, object{"spec": spec})
	claim := createClaim(b, namespace, name, object{"volumeName": namespace + "-" + name})
	b.Must(b.Admin.Merge(claim, object{"metadata": object{"annotations": object{"pv.kubernetes.io/bind-completed": "yes"}}}))
	for _, path := range []string{volume, claim} {
		b.Must(b.Admin.MergeStatus(path, object{"status": object{"phase": "Bound"}}))
	}
}

// createUnmatchedClaim makes a claim that waits for a free local volume. Only kube-scheduler knows that there is none.
func createUnmatchedClaim(b *bed.Bed, namespace, name string) {
	createForTest(b, "/apis/storage.k8s.io/v1/storageclasses", name,
		object{"provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "WaitForFirstConsumer"})
	createClaim(b, namespace, name, object{"storageClassName": name})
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

// provisionSlowly acts as a provisioner that needs six seconds, which is longer than an unused turn lasts.
func provisionSlowly(b *bed.Bed, namespace, name string, meanwhile func()) {
	createForTest(b, "/apis/storage.k8s.io/v1/storageclasses", name,
		object{"provisioner": "files.example.com", "volumeBindingMode": "WaitForFirstConsumer"})
	modes, size := []string{"ReadWriteMany"}, object{"storage": "1Gi"}
	claim := createForTest(b, "/api/v1/namespaces/"+namespace+"/persistentvolumeclaims", name,
		object{"spec": object{"storageClassName": name, "accessModes": modes, "resources": object{"requests": size}}})
	bed.Await(b.T, "kube-scheduler selects a node for the claim", bed.Patience, func() bool {
		var now struct{ Metadata kube.Meta }
		b.Must(b.Admin.Get(claim, &now))
		return now.Metadata.Annotations["volume.kubernetes.io/selected-node"] != ""
	})
	time.Sleep(2 * time.Second)
	meanwhile()
	time.Sleep(4 * time.Second)
	b.Must(b.Admin.Merge(claim, object{"spec": object{"volumeName": name},
		"metadata": object{"annotations": object{"pv.kubernetes.io/bind-completed": "yes"}}}))
	// The watches of claims and volumes are independent, so shikirid can see them in this order.
	time.Sleep(time.Second)
	createForTest(b, "/api/v1/persistentvolumes", name, object{"spec": object{"accessModes": modes, "capacity": size,
		"csi": object{"driver": "files.example.com", "volumeHandle": name}, "claimRef": object{"namespace": namespace, "name": name}}})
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
	scenario(b, "a group whose shared claim is being provisioned", func() {
		group := submitPods(b, "red", "group", 2, gpus(8, pair, mounting("shared")))
		var other podSet
		provisionSlowly(b, "red", "shared", func() { other = submitPods(b, "blue", "other", 1, gpus(1)) })
		awaitBound(2, group, other)
		group.expectBound(2)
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
