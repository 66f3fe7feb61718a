package suite

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/cluster"
	"shikiri.dev/e2e/daemon"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/oracle"
	"shikiri.dev/e2e/postgres"
	"shikiri.dev/e2e/proxy"
)

const (
	failoverPatience = 4 * bed.Patience
	leaderLease      = "/apis/coordination.k8s.io/v1/namespaces/shikiri-system/leases/shikirid"
	leaderSlice      = "/apis/discovery.k8s.io/v1/namespaces/shikiri-system/endpointslices/shikiri"
)

// replica is one shikirid with its own network paths to the API server and the first database server.
type replica struct {
	*daemon.Daemon
	name          string
	api, database *proxy.Relay
}

// haCluster runs replicas behind a Service. The Service listens on the ports of Bed.Daemon, which is never
// started, so the scheduler and Bed's helpers reach the leader.
type haCluster struct {
	*bed.Bed
	owner                     *testing.T // outlives the subtests
	service                   *proxy.Service
	database, standbyDatabase *postgres.Server
	toStandby                 *proxy.Relay // partitioned until the standby exists
	replicas                  []*replica
	created                   int
	usage                     *oracle.Usage
}

func newHACluster(t *testing.T, setup bed.Setup) *haCluster {
	c := &haCluster{owner: t, usage: oracle.NewUsage()}
	setup.Idle, setup.Watcher = true, c.usage
	c.Bed = bed.Make(t, setup)
	c.grantLeaderElection()
	c.database, c.standbyDatabase = postgres.New(t, c.Folder), postgres.New(t, c.Folder)
	c.database.StartPrimary(t, c.CA)
	c.toStandby = c.relayTo(c.standbyDatabase.Address())
	c.toStandby.Partitioned.Store(true)
	var err error
	c.service, err = proxy.StartService(t.Context(), c.Admin, map[string]string{
		"extender": strings.TrimPrefix(c.Daemon.Extender, "http://"), "admin": strings.TrimPrefix(c.Daemon.Admin, "http://")})
	c.Must(err)
	c.addReplica()
	c.addReplica()
	c.leader()
	c.StartScheduler("scheduler", "second", bed.SchedulerName)
	return c
}

// grantLeaderElection applies the chart's Lease, Role and admission policy for this test.
func (c *haCluster) grantLeaderElection() {
	objects, err := c.Documents([]byte(outputOf(c.T, outputOf(c.T, inSource("test/tool.sh"), "helm"),
		"template", inSource("deploy/chart"), "--namespace=shikiri-system", "--kube-version=1.36.3",
		"--set=image.repository=shikiri,postgresql.existingSecret=database", "--show-only=templates/leader-election.yaml")))
	c.Must(err)
	c.ApplyForTest(objects)
	c.T.Cleanup(func() { _ = c.Admin.Delete(leaderSlice) })
}

func (c *haCluster) relayTo(address string) *proxy.Relay {
	relay, err := proxy.StartRelay(c.owner.Context(), "127.0.0.1:0", func() string { return address })
	c.Must(err)
	return relay
}

// addReplica returns when the new replica passes its readiness probe.
func (c *haCluster) addReplica(env ...string) *replica {
	c.created++
	r := &replica{name: fmt.Sprint("shikirid-", c.created),
		api: c.relayTo(strings.TrimPrefix(c.Proxy.URL(), "https://")), database: c.relayTo(c.database.Address())}
	spec := c.Daemon.Spec
	spec.Folder = filepath.Join(c.Folder, r.name)
	spec.Kubeconfig = filepath.Join(spec.Folder, "kubeconfig")
	spec.Ledger = fmt.Sprintf("postgresql://%s@%s,%s/%s?sslmode=disable&target_session_attrs=read-write",
		postgres.User, r.database.Address(), c.toStandby.Address(), postgres.Database)
	spec.Env = append(env, "PGPASSWORD="+postgres.Password)
	spec.Args = slices.Concat(spec.Args, []string{"--lease", "shikiri-system/shikirid", "--endpoint-slice", "shikiri",
		"--pod-name", r.name, "--advertise-address", podAddress(c.created)})
	c.Must(os.Mkdir(spec.Folder, 0o700))
	c.Must(cluster.Kubeconfig{Server: "https://" + r.api.Address(), CAFile: c.CAFile(), TokenFile: c.TokenFile()}.Write(spec.Kubeconfig))
	var err error
	r.Daemon, err = daemon.New(spec)
	c.Must(err)
	c.service.AddPod(r.name, "127.0.0.1")
	c.owner.Cleanup(r.Kill)
	c.Must(r.Launch())
	c.replicas = append(c.replicas, r)
	c.awaitReady(r)
	return r
}

// podAddress is reserved for documentation, and nothing connects to it. EndpointSlices cannot hold loopback.
func podAddress(n int) string { return fmt.Sprint("192.0.2.", n) }

func (c *haCluster) await(what string, met func() bool) {
	c.T.Helper()
	bed.Await(c.T, what, failoverPatience, met)
}

func (c *haCluster) awaitReady(r *replica) {
	c.await(r.name+" is ready", func() bool { return !r.Alive() || r.Ready() })
	if !r.Alive() {
		c.T.Fatalf("%s exited:\n%s", r.name, r.LogTail())
	}
}

func (c *haCluster) removeReplica(r *replica) {
	c.Must(r.Stop())
	c.replicas = slices.DeleteFunc(c.replicas, func(other *replica) bool { return other == r })
}

// electedPod holds the Lease and is the Service's only endpoint; "" if there is none.
func electedPod(client *kube.Client, service *proxy.Service) string {
	var lease struct {
		Spec struct{ HolderIdentity string }
	}
	pods := service.Pods()
	if len(pods) != 1 || client.Get(leaderLease, &lease) != nil || !strings.HasPrefix(lease.Spec.HolderIdentity, pods[0]+"_") {
		return ""
	}
	return pods[0]
}

// leader waits for a ready leader that is not one of the given replicas.
func (c *haCluster) leader(except ...*replica) *replica {
	c.T.Helper()
	var i int
	c.await("a replica leads", func() bool {
		name := electedPod(c.Admin, c.service)
		i = slices.IndexFunc(c.replicas, func(r *replica) bool { return r.name == name })
		return i >= 0 && !slices.Contains(except, c.replicas[i]) && c.replicas[i].Get("/allocations", nil) == nil
	})
	return c.replicas[i]
}

// armLeader replaces the replicas with a leader that has this environment, and a standby.
func (c *haCluster) armLeader(env ...string) *replica {
	for _, r := range slices.Clone(c.replicas) {
		c.removeReplica(r)
	}
	armed := c.addReplica(env...)
	c.leader()
	c.addReplica()
	return armed
}
