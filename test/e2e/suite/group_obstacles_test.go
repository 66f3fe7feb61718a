package suite

import (
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
)

// Borrowers fill both nodes. Each job's first pod alone would get ReclaimNeeded.
func TestAJobIsToldWhatStopsAllOfIt(t *testing.T) {
	lending := func(name, gpus string) bed.Tenant {
		return bed.Tenant{Name: name, Quota: map[string]bed.Limit{bed.Equivalents: {Guaranteed: gpus, Lendable: gpus, Ceiling: "16"}}}
	}
	b := bed.Make(t, bed.Setup{Idle: true, APIServer: []string{}, Args: append([]string{"--reclaim", "evict"}, namespaceStatusArgs...),
		Nodes: nodes("n", 2, gpu.Whole(8)), Tenants: []bed.Tenant{lending("typo", "4"), lending("large", "4"), lending("sound", "8"), borrower}})
	b.GrantAlso("deploy/manifests/reclaim")
	admin := installCustomResources(b)
	b.Must(b.Daemon.Start())
	b.Scheduler = b.StartScheduler("scheduler", "second", bed.SchedulerName)
	borrowers := runPods(b, "borrower", "secret", 2, gpus(8))
	isTold := func(tenant, text string) {
		for _, command := range []string{"get events --field-selector reason=GPUWaiting", "describe gpuquota"} {
			if out := admin.awaitKubectl("-n "+tenant+" "+command, text); strings.Contains(out, "secret") {
				t.Errorf("another tenant's pod is named: %s", out)
			}
		}
	}

	b.Create(gpus(2, inGroup("train", 2)).pod("typo", "master"))
	b.Create(gpus(2, inGroup("train", 2), bed.Selecting("example.com/rack", "typo")).pod("typo", "worker"))
	large := submitPods(b, "large", "train", 2, gpus(4, inGroup("train", 2)))
	// A budget keeps reclaim from starting the sound job before its event is due.
	admin.kubectl("-n", "borrower", "label", "pods", "--all", "app=sweep")
	admin.kubectl("-n", "borrower", "create", "pdb", "sweep", "--selector=app=sweep", "--min-available=2")
	sound := submitPods(b, "sound", "train", 2, gpus(4, inGroup("train", 2)))

	isTold("typo", "GroupDoesNotFit: Group train would not fit even on an empty cluster, because its pod worker gets NodeNotSelected. "+
		"On n-0: the node does not match nodeSelector example.com/rack=typo")
	isTold("large", "GroupDoesNotFit: Group train as a whole exceeds what is left of the guarantee of tenant large")
	isTold("sound", "ReclaimNeeded: ")
	borrowers.expectBound(2)

	admin.kubectl("-n", "borrower", "delete", "pdb", "sweep")
	awaitBound(2, sound)
	borrowers.expectBound(1)
	large.expectBound(0)
}
