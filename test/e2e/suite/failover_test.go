package suite

import (
	"slices"
	"syscall"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/proxy"
)

const (
	// A failpoint fires at this bind, when the load is under way.
	nthBind = ":12"
	// PostgreSQL's CommandComplete message for a COMMIT.
	commitReply = "C\x00\x00\x00\x0bCOMMIT\x00"
)

// The drills share one ledger and use the default Lease duration. They log how long binding paused.
func TestFailover(t *testing.T) {
	c := newHACluster(t, bed.Setup{Tenants: drillTenants, Nodes: drillNodes})
	drill := func(name string, short bool, run func()) {
		passed := c.Run(name, func(t *testing.T) {
			if !short {
				bed.FullOnly(t)
			}
			run()
		})
		if !passed {
			t.FailNow()
		}
	}
	drill("rolling upgrade", true, c.rollingUpgrade)
	for _, step := range steps {
		drill("killed at "+step.name, step.name == "bind-sent", func() { c.killAt(step.name, step.held) })
	}
	drill("queue order", false, c.keepQueueOrder)
	drill("frozen", false, c.freeze)
	drill("frozen in a transaction", false, c.freezeInTransaction)
	drill("cut off from the API server", false, func() { c.partition(c.leader().api) })
	drill("cut off from the database", false, func() { c.partition(c.leader().database) })
	drill("COMMIT reply of a bind lost", false, c.loseBindCommit)
	drill("COMMIT reply of an edit lost", false, c.loseEditCommit)
	drill("PostgreSQL restarted", false, c.restartDatabase)
	drill("synchronous standby promoted", false, c.promoteDatabase)
}

// The leader is replaced first, so the Lease can move twice.
func (c *haCluster) rollingUpgrade() {
	leader := c.leader()
	old := []*replica{leader, c.replicas[1-slices.Index(c.replicas, leader)]}
	c.underLoad(func() {
		c.Rewrite(append(slices.Clone(drillTenants), bed.Tenant{Name: "upgraded"})...)
		for _, r := range old {
			c.addReplica()
			c.removeReplica(r)
			c.leader()
			c.awaitBinding()
		}
	})
	c.Ctl("get", "tenants", "upgraded")
}

func (c *haCluster) killAt(step string, holdWatches bool) {
	armed := c.armLeader("SHIKIRI_FAILPOINT=" + step + nthBind)
	c.underLoad(func() {
		if holdWatches {
			c.Proxy.Hold(true)
			defer c.Proxy.Hold(false)
		}
		c.await("the leader dies", func() bool { return !armed.Alive() })
		c.removeReplica(armed)
		c.addReplica()
	})
}

// The leader stops with a reservation that it has decided on, but not yet sent to the database.
func (c *haCluster) freeze() {
	armed := c.armLeader("SHIKIRI_FAILPOINT=bind-reserved"+nthBind, "SHIKIRI_FAILPOINT_SIGNAL=STOP")
	c.underLoad(func() {
		c.await("the leader stops", armed.Frozen)
		c.resumeAfterAMinute(armed)
	})
}

// shikirid sends a transaction in one piece, so the relay holds back its COMMIT to keep the row locked.
func (c *haCluster) freezeInTransaction() {
	leader := c.leader()
	c.underLoad(func() {
		leader.database.PartitionBefore("job-uncommitted", "COMMIT")
		c.Pod("free", "job-uncommitted", gpu.Card, 1, bed.RunningFor(jobLength))
		c.await("the COMMIT is held back", leader.database.Partitioned.Load)
		leader.Signal(syscall.SIGSTOP)
		c.await("the row is locked", func() bool {
			return c.database.SQL(c.T, "SELECT id FROM holder FOR UPDATE SKIP LOCKED") == ""
		})
		c.resumeAfterAMinute(leader)
	})
}

// resumeAfterAMinute queues an edit at the frozen leader, which must refuse it when it resumes.
func (c *haCluster) resumeAfterAMinute(frozen *replica) {
	resume := time.After(time.Minute)
	c.leader(frozen)
	c.awaitBinding()
	acknowledged := make(chan bool, 1)
	go func() { acknowledged <- createDomain(frozen.Admin, "stale", failoverPatience) }()
	<-resume
	frozen.database.Partitioned.Store(false)
	frozen.Signal(syscall.SIGCONT)
	if <-acknowledged {
		c.T.Error("the former leader accepted an edit")
	}
	c.awaitStandby(frozen)
}

func (c *haCluster) awaitStandby(r *replica) {
	c.await(r.name+" is a ready standby", func() bool {
		leads, err := r.Metric("shikiri_leader", "")
		return err == nil && leads == 0 && r.Ready()
	})
}

// What the former leader sent during the partition arrives while its successor is binding.
func (c *haCluster) partition(path *proxy.Relay) {
	leader := c.leader()
	c.underLoad(func() {
		path.Partitioned.Store(true)
		c.leader(leader)
		c.awaitBinding()
		path.Partitioned.Store(false)
		c.awaitStandby(leader)
	})
}

func (c *haCluster) loseBindCommit() {
	c.underLoad(func() {
		lost := c.leader().database.LoseReply("job-in-doubt", commitReply)
		c.Pod("capped", "job-in-doubt", gpu.Card, 1, bed.RunningFor(jobLength))
		c.await("the reply is lost", lost)
	})
}

// The transaction did commit, so shikirid must find the edit afterwards.
func (c *haCluster) loseEditCommit() {
	c.underLoad(func() {
		lost := c.leader().database.LoseReply("edit-in-doubt", commitReply)
		createDomain(c.Daemon.Admin, "edit-in-doubt", failoverPatience)
		c.await("the reply is lost", lost)
	})
	c.expectEdits([]string{"edit-in-doubt"})
}

func (c *haCluster) restartDatabase() {
	c.underLoad(func() {
		c.database.Crash()
		c.WaitingFor(c.Pod("free", "job-in-outage", gpu.Card, 1, bed.RunningFor(jobLength)), "NotReady")
		c.RunningWithin(c.Pod("free", "without-gpus", "", 0), failoverPatience)
		c.database.Start(c.T)
	})
}

// The primary's node fails: its connections hang, and libpq has to try the URI's second host.
func (c *haCluster) promoteDatabase() {
	c.standbyDatabase.StartStandby(c.T, c.database)
	c.toStandby.Partitioned.Store(false)
	c.underLoad(func() {
		for _, r := range c.replicas {
			r.database.Partitioned.Store(true)
		}
		c.database.Crash()
		c.database = c.standbyDatabase
		c.database.SQL(c.T, "SELECT pg_promote()")
	})
}
