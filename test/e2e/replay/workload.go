// Package replay plays a day of training jobs on a control plane, in compressed time, and measures how they fare.
package replay

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

// Durations of the workload, in the time of the replay.
const (
	Hour = 6 * time.Second
	Day  = 24 * Hour

	checkpoint = Hour
	grace      = Hour / 120
	longestJob = 10 * Hour
)

// Minutes converts a duration of the replay to minutes of the simulated day.
func Minutes(d time.Duration) float64 { return 60 * float64(d) / float64(Hour) }

// NodeGPUs is the size of every node.
const NodeGPUs = 8

// Tenant has the namespace of its name.
type Tenant struct {
	Name       string
	Guaranteed int
}

// Job has one pod, or one for each node that it fills.
type Job struct {
	Tenant          Tenant
	GPUs            int
	Arrival, Length time.Duration
}

// Pods is their number.
func (j Job) Pods() int { return (j.GPUs + NodeGPUs - 1) / NodeGPUs }

// Workload runs on a cluster that is the sum of its guarantees.
type Workload struct {
	Tenants []Tenant
	Jobs    []Job // by arrival
}

// GPUs is the size of the cluster.
func (w Workload) GPUs() (sum int) {
	for _, tenant := range w.Tenants {
		sum += tenant.Guaranteed
	}
	return sum
}

func (w Workload) String() string {
	var work time.Duration
	bySize := map[int]int{}
	for _, job := range w.Jobs {
		work += job.Length * time.Duration(job.GPUs)
		bySize[job.GPUs]++
	}
	return fmt.Sprintf("%d jobs of %d tenants ask for %.0f%% of a day of %d GPUs; jobs by GPUs: %v",
		len(w.Jobs), len(w.Tenants), 100*work.Seconds()/Day.Seconds()/float64(w.GPUs()), w.GPUs(), bySize)
}

func (w *Workload) addTenant(guaranteed int) Tenant {
	tenant := Tenant{fmt.Sprint("tenant-", len(w.Tenants)+1), guaranteed}
	w.Tenants = append(w.Tenants, tenant)
	return tenant
}

func (w *Workload) sortJobs() {
	slices.SortStableFunc(w.Jobs, func(a, b Job) int { return cmp.Compare(a.Arrival, b.Arrival) })
}

// Seeded is a busy day on 128 GPUs. Each tenant submits 90% of what its guarantee can run in a day, so the guarantees are
// right on average. Half of its jobs arrive at any time, and half in a busy period of its own.
func Seeded(seed uint64) (w Workload) {
	const (
		load       = 0.9
		busyPeriod = 4 * Hour
		shortest   = 3 * Hour
	)
	sizes := []int{1, 1, 1, 1, 1, 2, 2, 2, 4, 4, 4, 8, 8, 8, 16}
	chance := rand.New(rand.NewPCG(seed, seed))
	upTo := func(d time.Duration) time.Duration { return time.Duration(chance.Int64N(int64(d))) }
	for _, guaranteed := range []int{32, 32, 16, 16, 16, 16} {
		tenant := w.addTenant(guaranteed)
		busyFrom := upTo(Day - busyPeriod)
		for left := time.Duration(load * float64(Day) * float64(guaranteed)); left >= shortest; {
			job := Job{Tenant: tenant, GPUs: sizes[chance.IntN(len(sizes))], Arrival: upTo(Day),
				Length: time.Duration(float64(shortest) * math.Pow(float64(longestJob)/float64(shortest), chance.Float64()))}
			if chance.IntN(2) == 0 {
				job.Arrival = busyFrom + upTo(busyPeriod)
			}
			if work := job.Length * time.Duration(job.GPUs); work <= left {
				left -= work
				w.Jobs = append(w.Jobs, job)
			}
		}
	}
	w.sortJobs()
	return w
}
