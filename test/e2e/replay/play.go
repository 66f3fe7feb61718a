package replay

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

// Player acts as the jobs' controller. The Job controller would add backoffs of up to minutes, which cannot be compressed.
type Player struct {
	Bed *bed.Bed
	// Declare adds to a pod what the set-up needs to know of its job.
	Declare func(pod *kube.Pod, job *Record)
	// Remind, if set, is called in the background after every ten seconds that a job's pods have waited.
	Remind func(namespace, job string) error
	// IsCapped holds a job until all its pods fit in the tenant's guarantee.
	IsCapped bool
	// Delay is how long a job holds its GPUs in vain, both before and after its work. It imitates a slower controller.
	Delay time.Duration
}

// Record is what became of a job. Its times count from the start of the replay.
type Record struct {
	Job
	Name    string
	Attempt int // how many sets of pods it has had

	IsGuaranteed bool // at its arrival, its tenant's running and waiting jobs fit in the guarantee
	IsTooLarge   bool // for the cluster or the cap, so it was not submitted
	Runs         []Run
	IsFinished   bool

	pods      []*kube.Pod // of this attempt, as last seen; nil between attempts
	remindAt  time.Duration
	isRunning bool
	isEvicted bool // the pods of this attempt are being deleted
}

// Run is a time during which all pods of a job ran. The first part of it, Kept, was not lost to an eviction.
type Run struct{ Start, Length, Kept time.Duration }

func (r *Record) left() time.Duration {
	left := r.Length
	for _, run := range r.Runs {
		left -= run.Kept
	}
	return left
}

func (r *Record) lastRun() *Run { return &r.Runs[len(r.Runs)-1] }

// closeRun keeps the work of the current run, if there is one, up to its last checkpoint.
// A job whose work is done has finished, even if it is evicted during its Delay.
func (r *Record) closeRun(now time.Duration) {
	if r.isRunning && now < r.lastRun().Start {
		r.Runs, r.isRunning = r.Runs[:len(r.Runs)-1], false
	}
	if r.isRunning {
		ran := min(now-r.lastRun().Start, r.left())
		r.lastRun().Length, r.lastRun().Kept = ran, ran
		if r.IsFinished = r.left() == 0; !r.IsFinished {
			r.lastRun().Kept = ran.Truncate(checkpoint)
		}
	}
}

// session is one call of Play.
type session struct {
	Player
	began     time.Time
	reminders sync.WaitGroup
	active    []*Record // jobs that have arrived and not finished, oldest first
}

const (
	tick        = 10 * time.Millisecond
	remindAfter = 10 * time.Second
)

// Play returns when all jobs have finished, or after limit. The name must differ from that of earlier calls.
func (p Player) Play(name string, w Workload, limit time.Duration) (result Result) {
	ctx, stop := context.WithCancel(p.Bed.T.Context())
	defer stop()
	changes, listed := make(chan kube.Pod, 1024), make(chan struct{})
	go kube.Follow(ctx, p.Bed.Admin, "/api/v1/pods", listed, func(pod kube.Pod, gone bool) {
		if gone {
			pod.Status.Phase = "Failed"
		}
		if strings.HasPrefix(pod.Metadata.Name, name+"-") {
			select {
			case changes <- pod:
			case <-ctx.Done():
			}
		}
	})
	<-listed
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	s := &session{Player: p, began: time.Now()}
	defer s.reminders.Wait()
	for next := 0; (next < len(w.Jobs) || len(s.active) > 0) && s.now() < limit; {
		<-ticker.C
		from := s.now()
		for range len(changes) {
			pod := <-changes
			s.see(&pod)
		}
		s.finishJobs()
		for ; next < len(w.Jobs) && w.Jobs[next].Arrival <= s.now(); next++ {
			result.Jobs = append(result.Jobs, s.arrive(fmt.Sprint(name, "-", next), w.Jobs[next], w.GPUs()))
		}
		s.submitJobs()
		result.Lag = max(result.Lag, s.now()-from)
	}
	result.GPUs, result.End = w.GPUs(), s.now()
	for _, job := range s.active {
		job.closeRun(result.End)
	}
	return result
}

func (s *session) now() time.Duration { return time.Since(s.began) }

// gpusOf adds up the tenant's active jobs, or only those that have pods.
func (s *session) gpusOf(tenant Tenant, onlySubmitted bool) (sum int) {
	for _, job := range s.active {
		if job.Tenant == tenant && (job.pods != nil || !onlySubmitted) {
			sum += job.GPUs
		}
	}
	return sum
}

func (s *session) arrive(name string, job Job, clusterGPUs int) *Record {
	record := &Record{Job: job, Name: name, IsGuaranteed: s.gpusOf(job.Tenant, false)+job.GPUs <= job.Tenant.Guaranteed,
		IsTooLarge: job.GPUs > clusterGPUs || s.IsCapped && job.GPUs > job.Tenant.Guaranteed}
	if !record.IsTooLarge {
		s.active = append(s.active, record)
	}
	return record
}

// submitJobs creates the pods that are missing. Under a cap, a job that fits passes an older one that does not.
func (s *session) submitJobs() {
	for _, job := range s.active {
		if job.pods == nil && (!s.IsCapped || s.gpusOf(job.Tenant, true)+job.GPUs <= job.Tenant.Guaranteed) {
			job.pods, job.remindAt = []*kube.Pod{}, s.now()+remindAfter
			job.Attempt++
		}
		if s.Remind != nil && job.pods != nil && !job.isRunning && !job.isEvicted && s.now() >= job.remindAt {
			job.remindAt = s.now() + remindAfter
			s.reminders.Go(func() {
				if err := s.Remind(job.Tenant.Name, job.Name); err != nil {
					s.Bed.T.Error(err)
				}
			})
		}
		for job.pods != nil && len(job.pods) < job.Pods() && !job.isEvicted {
			pod := bed.NewPod(job.Tenant.Name, fmt.Sprint(job.Name, "-", job.Attempt, "-", len(job.pods)), gpu.Card,
				min(job.GPUs, NodeGPUs), bed.Annotated(kubelet.KillTime, grace.String()))
			s.Declare(pod, job)
			err := s.Bed.Admin.Create("/api/v1/namespaces/"+job.Tenant.Name+"/pods", pod, pod)
			if s.IsCapped && kube.Refused(err, http.StatusForbidden) {
				break // the quota controller has not yet seen that a pod ended
			}
			s.Bed.Must(err)
			job.pods = append(job.pods, pod)
		}
	}
}

// finishJobs ends the jobs whose work is done, unless an eviction has just reached their kubelet.
func (s *session) finishJobs() {
	s.active = slices.DeleteFunc(s.active, func(job *Record) bool {
		if job.isRunning && s.now() >= job.lastRun().Start+job.left()+s.Delay && s.Bed.Fleet.Complete(job.pods) {
			job.closeRun(s.now())
		}
		return job.IsFinished
	})
}

func (s *session) see(pod *kube.Pod) {
	for _, job := range s.active {
		if i := slices.IndexFunc(job.pods, func(p *kube.Pod) bool { return p.ID() == pod.ID() }); i >= 0 {
			job.pods[i] = pod
			s.advance(job)
		}
	}
}

// advance starts a job when all its pods run. If one is evicted, it deletes the others, and lets the job have new pods
// when all have stopped.
func (s *session) advance(job *Record) {
	count := func(is func(*kube.Pod) bool) (n int) {
		for _, pod := range job.pods {
			if is(pod) {
				n++
			}
		}
		return n
	}
	if !job.isEvicted && count(isLeaving) > 0 {
		job.closeRun(s.now())
		job.isRunning, job.isEvicted = false, true
		for _, pod := range job.pods {
			if !isLeaving(pod) {
				s.Bed.AskDelete(pod)
			}
		}
	}
	switch {
	case job.isEvicted && count(hasStopped) == len(job.pods):
		job.pods, job.isEvicted = nil, false
	case !job.isEvicted && !job.isRunning && count(isRunning) == job.Pods():
		job.isRunning = true
		job.Runs = append(job.Runs, Run{Start: s.now() + s.Delay})
	}
}

func isRunning(pod *kube.Pod) bool { return pod.Status.Phase == "Running" }
func isLeaving(pod *kube.Pod) bool { return pod.Ended() || pod.Metadata.DeletionTimestamp != nil }

// hasStopped is also true of a pod without a node that only a finalizer keeps.
func hasStopped(pod *kube.Pod) bool { return pod.Ended() || isLeaving(pod) && pod.Spec.NodeName == "" }
