package suite

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/postgres"
	"shikiri.dev/e2e/proxy"
)

const withDatabase = "--set=postgresql.existingSecret=db-app,postgresql.caSecret=db-ca"

// replicatedRelease runs shikirid's pods behind the Service, with Kubernetes' own endpoint controllers.
type replicatedRelease struct {
	*helmRelease
	service  *proxy.Service
	replicas map[string]deployedPod
	created  int
}

const volumeLease = "/apis/coordination.k8s.io/v1/namespaces/shikiri-system/leases/shikiri-ledger"

func (r *helmRelease) recordedLedger(path string) string {
	r.t.Helper()
	var lease struct{ Metadata kube.Meta }
	noError(r.t, r.Admin.Get(path, &lease))
	id := lease.Metadata.Annotations["shikiri.dev/ledger-id"]
	if id == "" {
		r.t.Error(path + " records no ledger")
	}
	return id
}

func TestChartMovesToPostgreSQLAndBack(t *testing.T) {
	if os.Getenv("SHIKIRI_TEST_FULL") != "1" {
		t.Skip("needs SHIKIRI_TEST_FULL=1")
	}
	r := newReplicatedRelease(t)
	r.startReplica()
	r.awaitEndpoint("shikirid-1")
	r.roll("shikiri-scheduler", r.schedulerImage, "10259", "--bind-address", r.podIP)
	r.bindAndEdit("on-sqlite")
	claim := r.claimUID()
	sqliteID := r.recordedLedger(volumeLease)

	r.expectRefusal("stop shikirid before", withDatabase, "--set=replicas=2")
	r.deploy("upgrade", "--set=replicas=0")
	r.recordedLedger(volumeLease)
	r.replicas["shikirid-1"].process.Kill() // its Pod remains, as on a failed node
	r.deploy("upgrade", withDatabase, "--set=replicas=0,postgresql.copy=from-volume")
	r.copyLedger()
	expectText(t, r.deploy("upgrade", withDatabase), "get lease shikirid")
	r.startReplica()
	r.awaitEndpoint("shikirid-2")
	r.deleteReplica("shikirid-1")
	r.bindAndEdit("one-replica")
	r.ctl("ledger", "backup", "/var/lib/shikiri/backup.db")
	r.ctl("ledger", "backup", "--to", "/var/lib/shikiri/download.db")
	ledgerID := r.recordedLedger(leaderLease)

	r.deploy("upgrade", withDatabase, "--set=replicas=2")
	if electedPod(r.Admin, r.service) != "shikirid-2" {
		t.Error("the upgrade reset the Lease or the EndpointSlice")
	}
	if r.recordedLedger(leaderLease) != ledgerID || ledgerID != sqliteID {
		t.Error("the upgrade or the copy changed the ledger's ID")
	}
	r.startReplica()
	r.deleteReplica("shikirid-2")
	r.awaitEndpoint("shikirid-3")
	r.bindAndEdit("after-failover")
	expectText(t, r.doctorAfterBind(), `"error": 0`)
	r.expectLimitedWrites()

	r.expectRefusal("stop shikirid before")
	r.deploy("upgrade", withDatabase, "--set=replicas=0")
	r.deleteReplica("shikirid-3")
	outputOf(t, "sh", "-c", `cd "$0" && mkdir old && mv ledger.db* old`, r.Folder+"/claim-"+claim)
	r.deploy("upgrade", withDatabase, "--set=replicas=0,postgresql.copy=to-volume")
	r.copyLedger()
	r.deploy("upgrade")
	r.startReplica()
	r.awaitEndpoint("shikirid-4")
	r.bindAndEdit("back-on-sqlite")
	for _, name := range []string{"on-sqlite", "one-replica", "after-failover"} {
		r.ctl("get", "tenants", name)
	}
	if r.claimUID() != claim {
		t.Error("the claim was replaced")
	}
}

func newReplicatedRelease(t *testing.T) *replicatedRelease {
	r := &replicatedRelease{helmRelease: newHelmRelease(t), replicas: map[string]deployedPod{}}
	noError(t, r.StartControllers("endpoints-controller,endpointslice-controller,endpointslice-mirroring-controller,garbage-collector-controller"))
	r.deploy("install", "--create-namespace")
	r.runJob()
	var err error
	r.service, err = proxy.StartService(t.Context(), r.Admin, map[string]string{"extender": r.podIP + ":8443", "admin": r.podIP + ":8444"})
	noError(t, err)
	database := postgres.New(t, r.Folder)
	database.StartPrimary(t, r.CA)
	for name, data := range map[string]object{
		"db-app": {"host": "127.0.0.1", "port": database.Port, "dbname": postgres.Database, "user": postgres.User, "password": postgres.Password},
		"db-ca":  {"ca.crt": string(r.CA.PEM)},
	} {
		noError(t, r.Admin.Create(systemCore+"secrets", object{"metadata": object{"name": name}, "stringData": data}, nil))
	}
	return r
}

func (r *replicatedRelease) startReplica() {
	r.created++
	name, template := fmt.Sprint("shikirid-", r.created), r.template("shikirid")
	host := fmt.Sprint("127.", 1+r.created, strings.TrimPrefix(r.podIP, "127.1"))
	r.runtime.Fields = map[string]string{"metadata.name": name, "status.podIP": podAddress(r.created)}
	container := r.create(r.image, template)
	process, err := container.Start("--listen", host+":8443", "--admin-listen", host+":8444")
	noError(r.t, err)
	r.t.Cleanup(process.Kill)
	r.replicas[name] = deployedPod{port: "8444", container: container, process: process}
	r.pods["shikirid"] = r.replicas[name] // for ctl
	r.service.AddPod(name, host)

	metadata := kube.Meta{Name: name, Labels: map[string]string{"app.kubernetes.io/name": "shikirid"}}
	noError(r.t, r.Admin.Create(systemCore+"pods", object{"metadata": metadata, "spec": template.Spec}, nil))
	noError(r.t, r.Admin.MergeStatus(systemCore+"pods/"+name, object{"status": object{"podIP": podAddress(r.created)}}))
}

func (r *replicatedRelease) deleteReplica(name string) {
	r.replicas[name].process.Kill()
	noError(r.t, r.Admin.DeleteNow(systemCore+"pods/"+name, ""))
}

func (r *replicatedRelease) awaitEndpoint(name string) {
	r.t.Helper()
	bed.Await(r.t, name+" is the only endpoint and serves", failoverPatience, func() bool {
		if process := r.replicas[name].process; !process.Alive() {
			r.t.Fatal(contentOf(r.t, process.Log))
		}
		if !slices.Equal(r.service.Pods(), []string{name}) {
			return false
		}
		_, err := r.tryCtl("get", "nodes")
		return err == nil
	})
}

func (r *replicatedRelease) bindAndEdit(name string) {
	r.t.Helper()
	noError(r.t, r.Admin.Create(researchPods, bed.NewPod("research", name, "nvidia.com/gpu", 1), nil))
	r.awaitBound(name)
	r.ctl("create", "tenant", name, "--namespace", name)
	r.ctl("ledger", "verify")
}

func (r *helmRelease) claimUID() string {
	var claim struct{ Metadata kube.Meta }
	noError(r.t, r.Admin.Get(systemCore+"persistentvolumeclaims/shikiri-ledger", &claim))
	return claim.Metadata.UID
}

func (r *replicatedRelease) copyLedger() {
	var job templated
	noError(r.t, r.Admin.Get(systemBatch+"jobs/shikiri-ledger-copy", &job))
	container := r.create(r.image, job.Spec.Template)
	outputOf(r.t, container.Exec(container.Command...)...)
}

func (r *replicatedRelease) expectLimitedWrites() {
	account := r.Admin.As("system:serviceaccount:shikiri-system:shikirid", "system:authenticated")
	otherService := kube.Meta{Name: "shikiri", Labels: map[string]string{"kubernetes.io/service-name": "other"}}
	for path, body := range map[string]object{
		strings.TrimSuffix(leaderLease, "/shikirid"): {"metadata": kube.Meta{Name: "other"}},
		strings.TrimSuffix(leaderSlice, "/shikiri"):  {"metadata": otherService, "addressType": "IPv4"},
	} {
		expectText(r.t, fmt.Sprint(account.Create(path+"?dryRun=All", body, nil)), "only write its own Lease and EndpointSlice")
	}
}
