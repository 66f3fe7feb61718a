package proc

import (
	"fmt"
	"os"
	"strings"
)

// PeakMiB is the most resident memory that the live child of that name has had, or 0 if there is none.
func PeakMiB(name string) float64 {
	var kib float64
	for pid, other := range running.Range {
		if other == name {
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
			_, peak, _ := strings.Cut(string(status), "VmHWM:")
			_, _ = fmt.Sscan(peak, &kib)
		}
	}
	return kib / 1024
}
