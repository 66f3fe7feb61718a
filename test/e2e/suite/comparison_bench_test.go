//go:build bench

package suite

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/proc"
	"shikiri.dev/e2e/replay"
)

const longestReplay = 8 * time.Minute

// sharing is one way to share a cluster between tenants.
type sharing struct {
	name       string
	controller string // the process; empty: Kubernetes needs no other
	start      func(*testing.T, replay.Workload) replay.Player
	delay      time.Duration // see replay.Player

	rounds [][]replay.Measure
}

// TestAgainstQuotasAndKueue replays a workload under each set-up. Each round has the next seed, and begins with another set-up.
func TestAgainstQuotasAndKueue(t *testing.T) {
	rows, err := regexp.Compile(os.Getenv("SHIKIRI_E2E_ROWS"))
	noError(t, err)
	// Kueue reacts a second late to a new job and to a job's end. The others get the same delays.
	delay, err := time.ParseDuration(cmp.Or(os.Getenv("SHIKIRI_E2E_DELAY"), "1s"))
	noError(t, err)
	setups := slices.DeleteFunc([]*sharing{
		{name: "ResourceQuotas", start: withQuotas, delay: delay},
		{name: "Kueue", controller: "kueue", start: withKueue},
		{name: "shikiri", controller: "shikirid", start: withShikiri, delay: delay},
	}, func(s *sharing) bool { return !rows.MatchString(s.name) })
	if len(setups) == 0 {
		t.Fatalf("SHIKIRI_E2E_ROWS=%s matches no row", rows)
	}
	var results replayResults
	for round := range positiveSetting("SHIKIRI_E2E_ROUNDS", "5") {
		seed := positiveSetting("SHIKIRI_E2E_SEED", "1") + round
		w := chooseWorkload(t, seed)
		t.Log(w)
		for i := range setups {
			s := setups[(round+i)%len(setups)]
			t.Run(fmt.Sprint(s.name, "-", seed), func(t *testing.T) { results.add(t, s.name, seed, s.run(t, w)) })
		}
	}
	t.Log("medians and ranges\n" + comparisonTable(setups))
}

// replayResults has a header, and a row for each replay.
type replayResults [][]string

// add also saves all rows, for test/bench/comparison/chart.py.
func (r *replayResults) add(t *testing.T, setup string, seed int, measures []replay.Measure) {
	header, row := []string{"Set-up", "Seed"}, []string{setup, strconv.Itoa(seed)}
	for _, measure := range measures {
		header, row = append(header, measure.Name), append(row, fmt.Sprintf("%.3f", measure.Value))
	}
	if *r == nil {
		*r = replayResults{header}
	}
	*r = append(*r, row)
	var text bytes.Buffer
	noError(t, csv.NewWriter(&text).WriteAll(*r))
	noError(t, os.WriteFile(filepath.Join(os.Getenv("SHIKIRI_E2E_FOLDER"), "comparison.csv"), text.Bytes(), 0o600))
}

func chooseWorkload(t *testing.T, seed int) replay.Workload {
	directory := os.Getenv("SHIKIRI_E2E_TRACE")
	if directory == "" {
		return replay.Seeded(uint64(seed))
	}
	day, err := strconv.Atoi(cmp.Or(os.Getenv("SHIKIRI_E2E_DAY"), "0"))
	noError(t, err)
	w, err := replay.ReadTrace(directory, cmp.Or(os.Getenv("SHIKIRI_E2E_TENANTS"), filepath.Join(directory, "tenants.csv")), day)
	noError(t, err)
	return w
}

func (s *sharing) run(t *testing.T, w replay.Workload) []replay.Measure {
	player := s.start(t, w)
	player.Delay = s.delay
	delays := []replay.Measure{
		{Name: "Wait on an empty cluster, min", Value: waitOnEmptyCluster(player, w)},
		{Name: "From a job's end to the next start, min", Value: handover(player, w)},
	}
	before := proc.CPUTimes()
	result := player.Play("job", w, longestReplay)
	after := proc.CPUTimes()
	cpu := func(name string) float64 { return (after[name] - before[name]).Seconds() }
	measures := slices.Concat(delays, result.Measures(), []replay.Measure{
		{Name: "Controller: CPU, s", Value: cpu(s.controller)},
		{Name: "Controller: peak memory, MiB", Value: proc.PeakMiB(s.controller)},
		{Name: "kube-scheduler: CPU, s", Value: cpu("scheduler")},
		{Name: "API server and etcd: CPU, s", Value: cpu("apiserver") + cpu("etcd")},
		{Name: "Load average at the end", Value: loadAverage(t)},
	})
	s.rounds = append(s.rounds, measures)
	for _, measure := range measures {
		t.Logf("%-40s %7.2f", measure.Name, measure.Value)
	}
	writeJobs(player.Bed, result)
	for _, job := range result.Jobs {
		if job.IsFinished {
			continue
		}
		t.Logf("%s of %s, with %d GPUs, started %d times and did not finish", job.Name, job.Tenant.Name, job.GPUs, len(job.Runs))
		// A cap may well keep a job from running. A shared cluster must run all that fit.
		if !player.IsCapped && !job.IsTooLarge {
			t.Fail()
		}
	}
	return measures
}

// writeJobs leaves each job's record beside the logs.
func writeJobs(b *bed.Bed, result replay.Result) {
	b.Must(os.WriteFile(filepath.Join(b.Folder, "jobs.json"), []byte(jsonOf(b.T, result.Jobs)), 0o600))
}

// probe plays jobs that must all finish soon.
func probe(player replay.Player, name string, w replay.Workload) replay.Result {
	result := player.Play(name, w, 2*bed.Patience)
	if slices.ContainsFunc(result.Jobs, func(job *replay.Record) bool { return !job.IsFinished }) {
		player.Bed.T.Fatalf("a job of the probe %q did not finish", name)
	}
	return result
}

func largestTenant(w replay.Workload) replay.Tenant {
	return slices.MaxFunc(w.Tenants, func(a, b replay.Tenant) int { return a.Guaranteed - b.Guaranteed })
}

// waitOnEmptyCluster is the median of five one-GPU jobs, each of which is alone.
func waitOnEmptyCluster(player replay.Player, w replay.Workload) float64 {
	var waits []float64
	w.Jobs = []replay.Job{{Tenant: largestTenant(w), GPUs: 1, Length: 300 * time.Millisecond}}
	for i := range 5 {
		result := probe(player, fmt.Sprint("alone", i), w)
		waits = append(waits, replay.Minutes(result.FirstWait(result.Jobs[0])))
	}
	return median(waits)
}

// handover fills every guarantee with one job, and lets one more job wait for the first of them to end.
func handover(player replay.Player, w replay.Workload) float64 {
	const length = 4 * time.Second
	w.Jobs = nil
	for _, tenant := range w.Tenants {
		if tenant.Guaranteed > 0 {
			w.Jobs = append(w.Jobs, replay.Job{Tenant: tenant, GPUs: tenant.Guaranteed, Length: length + time.Second})
		}
	}
	w.Jobs[0].Length = length
	w.Jobs = append(w.Jobs, replay.Job{Tenant: w.Jobs[0].Tenant, GPUs: 1, Arrival: length - time.Second, Length: time.Second / 10})
	jobs := probe(player, "full", w).Jobs
	firstEnd := longestReplay
	for _, job := range jobs[:len(jobs)-1] {
		firstEnd = min(firstEnd, job.Runs[0].Start+job.Length)
	}
	return replay.Minutes(jobs[len(jobs)-1].Runs[0].Start - firstEnd)
}

func loadAverage(t *testing.T) (load float64) {
	_, err := fmt.Sscan(contentOf(t, "/proc/loadavg"), &load)
	noError(t, err)
	return load
}

func comparisonTable(setups []*sharing) string {
	setups = slices.DeleteFunc(setups, func(s *sharing) bool { return len(s.rounds) == 0 })
	if len(setups) == 0 {
		return ""
	}
	var table strings.Builder
	table.WriteString("| Measure |")
	for _, s := range setups {
		fmt.Fprintf(&table, " %s |", s.name)
	}
	table.WriteString("\n|---|" + strings.Repeat("---|", len(setups)))
	for i, measure := range setups[0].rounds[0] {
		fmt.Fprintf(&table, "\n| %s |", measure.Name)
		for _, s := range setups {
			var values []float64
			for _, round := range s.rounds {
				values = append(values, round[i].Value)
			}
			fmt.Fprintf(&table, " %.2f (%.2f–%.2f) |", median(values), slices.Min(values), slices.Max(values))
		}
	}
	return table.String()
}
