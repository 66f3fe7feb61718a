package replay

import (
	"slices"
	"time"
)

// Result is one replay.
type Result struct {
	Jobs []*Record
	GPUs int
	End  time.Duration
	Lag  time.Duration // the longest time for which the player did not follow the pods
}

// Measure is one row of a report.
type Measure struct {
	Name  string
	Value float64
}

// FirstWait ends at the job's first start, or with the replay.
func (r Result) FirstWait(job *Record) time.Duration {
	if len(job.Runs) == 0 {
		return r.End - job.Arrival
	}
	return job.Runs[0].Start - job.Arrival
}

// wait includes the time that evictions cost. For an unfinished job it is the wait so far.
func (r Result) wait(job *Record) time.Duration {
	end := r.End
	if job.IsFinished {
		end = job.lastRun().Start + job.lastRun().Length
	}
	return end - job.Arrival - (job.Length - job.left())
}

// waits are sorted minutes. A job that was too large to be submitted has none.
func (r Result) waits(of func(*Record) time.Duration, includes func(*Record) bool) (minutes []float64) {
	for _, job := range r.Jobs {
		if !job.IsTooLarge && includes(job) {
			minutes = append(minutes, Minutes(of(job)))
		}
	}
	slices.Sort(minutes)
	return minutes
}

// Measures have simulated minutes and real seconds. A measure of no jobs is 0.
func (r Result) Measures() []Measure {
	all := r.waits(r.wait, func(*Record) bool { return true })
	guaranteed := r.waits(r.FirstWait, func(j *Record) bool { return j.IsGuaranteed })
	var work, delivered, lost, evictions, neverStarted, unfinished float64
	for _, job := range r.Jobs {
		gpus := float64(job.GPUs)
		work += gpus * job.Length.Seconds()
		for _, run := range job.Runs {
			delivered += gpus * (min(run.Start+run.Kept, Day) - min(run.Start, Day)).Seconds()
			lost += gpus * (run.Length - run.Kept).Seconds()
		}
		evictions += float64(len(job.Runs))
		if job.IsFinished || job.isRunning {
			evictions--
		}
		if len(job.Runs) == 0 {
			neverStarted++
		} else if !job.IsFinished {
			unfinished++
		}
	}
	return []Measure{
		{"All jobs: mean wait, min", mean(all)},
		{"All jobs: 95th percentile, min", percentile(all, 95)},
		{"All jobs: longest wait, min", percentile(all, 100)},
		{"Under 8 GPUs: mean wait, min", mean(r.waits(r.wait, func(j *Record) bool { return j.GPUs < NodeGPUs }))},
		{"8 GPUs: mean wait, min", mean(r.waits(r.wait, func(j *Record) bool { return j.GPUs == NodeGPUs }))},
		{"Several nodes: mean wait, min", mean(r.waits(r.wait, func(j *Record) bool { return j.GPUs > NodeGPUs }))},
		{"Guaranteed jobs", float64(len(guaranteed))},
		{"Guaranteed: mean wait, min", mean(guaranteed)},
		{"Guaranteed: longest wait, min", percentile(guaranteed, 100)},
		{"Beyond the guarantee: mean wait, min", mean(r.waits(r.wait, func(j *Record) bool { return !j.IsGuaranteed }))},
		{"GPU time delivered during the day, %", 100 * delivered / Day.Seconds() / float64(r.GPUs)},
		{"End of the last job, min", Minutes(r.End)},
		{"Evictions of running jobs", evictions},
		{"Lost work, %", 100 * lost / work},
		{"Jobs that never started", neverStarted},
		{"Jobs that started but did not finish", unfinished},
		{"Longest lag of the player, s", r.Lag.Seconds()},
	}
}

func mean(values []float64) (mean float64) {
	for _, value := range values {
		mean += value / float64(len(values))
	}
	return mean
}

// percentile is by nearest rank.
func percentile(sorted []float64, percent int) float64 {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[(len(sorted)*percent+99)/100-1]
}
