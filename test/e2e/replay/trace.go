package replay

import (
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// ReadTrace reads one day of a trace in the format of test/bench/README.md. It leaves out the jobs of less than an hour,
// and cuts the others to ten hours.
func ReadTrace(directory, tenantsFile string, day int) (w Workload, err error) {
	tenants, err := readTable(tenantsFile, "cluster,name,guaranteed", 0, 2)
	if err != nil {
		return w, err
	}
	for _, row := range tenants {
		if row[1]%NodeGPUs != 0 {
			return w, fmt.Errorf("%s: guaranteed must be a multiple of 8", tenantsFile)
		}
		tenant, path := w.addTenant(row[1]), filepath.Join(directory, fmt.Sprintf("cluster%02d.csv", row[0]))
		jobs, err := readTable(path, "job_id,submission_time,duration,num_gpu", 1, 2, 3)
		if err != nil {
			return w, err
		}
		for _, row := range jobs {
			job := Job{Tenant: tenant, GPUs: row[2], Arrival: time.Duration(row[0])*Hour/3600 - time.Duration(day)*Day,
				Length: min(time.Duration(row[1])*Hour/3600, longestJob)}
			if job.GPUs == 0 || job.GPUs > NodeGPUs && job.GPUs%NodeGPUs != 0 {
				return w, fmt.Errorf("%s: num_gpu must be 1 to 8, or a multiple of 8", path)
			}
			if job.Arrival >= 0 && job.Arrival < Day && job.Length >= Hour {
				w.Jobs = append(w.Jobs, job)
			}
		}
	}
	if len(w.Jobs) == 0 || w.GPUs() == 0 {
		return w, fmt.Errorf("%s: the trace has no jobs on day %d, or no GPUs", tenantsFile, day)
	}
	w.sortJobs()
	return w, nil
}

// readTable returns those columns, which must hold whole numbers.
func readTable(path, header string, columns ...int) (rows [][]int, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	records, err := csv.NewReader(file).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if len(records) == 0 || strings.Join(records[0], ",") != header {
		return nil, fmt.Errorf("%s: the header must be %s", path, header)
	}
	for _, record := range records[1:] {
		var row []int
		for _, column := range columns {
			n, err := strconv.ParseUint(record[column], 10, 30)
			if err != nil {
				return nil, fmt.Errorf("%s: %s must be a whole number, not %q", path, records[0][column], record[column])
			}
			row = append(row, int(n))
		}
		rows = append(rows, row)
	}
	return rows, nil
}
