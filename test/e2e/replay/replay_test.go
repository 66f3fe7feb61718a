package replay

import (
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestASeedFixesTheWorkload(t *testing.T) {
	w := Seeded(1)
	if !slices.Equal(w.Jobs, Seeded(1).Jobs) || slices.Equal(w.Jobs, Seeded(2).Jobs) {
		t.Error("the jobs do not follow from the seed")
	}
	for _, job := range w.Jobs {
		if job.Arrival >= Day || job.Length < 3*Hour || job.Length > longestJob || job.GPUs > job.Tenant.Guaranteed {
			t.Errorf("%+v is out of range", job)
		}
	}
}

func readTraceOf(t *testing.T, tenants, jobs string) (Workload, error) {
	folder := t.TempDir()
	for name, text := range map[string]string{"tenants.csv": tenants, "cluster03.csv": "job_id,submission_time,duration,num_gpu\n" + jobs} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return ReadTrace(folder, filepath.Join(folder, "tenants.csv"), 1)
}

const oneTenant = "cluster,name,guaranteed\n3,a,16\n"

func TestADayOfATrace(t *testing.T) {
	w, err := readTraceOf(t, oneTenant,
		"long,90000,999999,16\nfirst,86400,3600,1\nshort,90000,3599,1\nearly,86399,3600,1\nlate,172800,3600,1\n")
	tenant := Tenant{"tenant-1", 16}
	if want := []Job{{tenant, 1, 0, Hour}, {tenant, 16, Hour, 10 * Hour}}; err != nil || !slices.Equal(w.Jobs, want) {
		t.Errorf("got %v and %v, want %v", w.Jobs, err, want)
	}
}

func TestBadTraces(t *testing.T) {
	for _, bad := range []struct{ tenants, jobs, words string }{
		{"name,guaranteed\n", "", "the header must be"},
		{"cluster,name,guaranteed\n3,a,12\n", "", "guaranteed must be"},
		{"cluster,name,guaranteed\n4,a,8\n", "", "cluster04.csv"},
		{oneTenant, "j,86400,3600,12\n", "num_gpu must be"},
		{oneTenant, "j,86400,-1,1\n", "duration must be"},
		{oneTenant, "j,86400\n", "number of fields"},
		{oneTenant, "j,0,3600,1\n", "no jobs on day 1"},
	} {
		if _, err := readTraceOf(t, bad.tenants, bad.jobs); err == nil || !strings.Contains(err.Error(), bad.words) {
			t.Errorf("%+v: got %v", bad, err)
		}
	}
}

func TestAJobThatIsEvictedAfterItsWorkHasFinished(t *testing.T) {
	job := &Record{Length: Hour / 2, Runs: []Run{{Start: Hour}}, isRunning: true}
	job.closeRun(2 * Hour)
	if !job.IsFinished || job.Runs[0] != (Run{Hour, Hour / 2, Hour / 2}) {
		t.Errorf("got %+v", job)
	}
}

func TestMeasures(t *testing.T) {
	const s = time.Second
	evicted := &Record{GPUs: 8, Length: 20 * s, IsGuaranteed: true, Runs: []Run{{Start: 2 * s}}, isRunning: true}
	evicted.closeRun(10 * s)
	evicted.Runs, evicted.IsFinished = append(evicted.Runs, Run{Day - 4*s, 14 * s, 14 * s}), true
	result := Result{GPUs: 8, End: 200 * s, Jobs: []*Record{
		evicted,
		{GPUs: 1, Arrival: 100 * s, Length: 20 * s},
		{GPUs: 2, Arrival: 140 * s, Length: 30 * s, Runs: []Run{{194 * s, 6 * s, 6 * s}}, isRunning: true},
		{GPUs: 16, Length: 10 * s, IsTooLarge: true},
	}}
	got := map[string]float64{}
	for _, measure := range result.Measures() {
		got[measure.Name] = measure.Value
	}
	for name, want := range map[string]float64{
		"All jobs: mean wait, min":             (1340 + 1000 + 540) / 3,
		"All jobs: longest wait, min":          1340,
		"Several nodes: mean wait, min":        0,
		"Guaranteed: mean wait, min":           20,
		"Beyond the guarantee: mean wait, min": 770,
		"GPU time delivered during the day, %": 100 * 10.0 / 144,
		"Evictions of running jobs":            1,
		"Lost work, %":                         100 * 16.0 / 400,
		"Jobs that never started":              2,
		"Jobs that started but did not finish": 1,
	} {
		if value, found := got[name]; !found || math.Abs(value-want) > 1e-9 {
			t.Errorf("%s is %v, want %v", name, value, want)
		}
	}
}
