package bed

import (
	"os"
	"testing"
)

// IsFull reports whether this run includes the long tests.
func IsFull() bool { return os.Getenv("SHIKIRI_TEST_FULL") == "1" }

// FullOnly skips a long test in the default run.
func FullOnly(t testing.TB) {
	t.Helper()
	if !IsFull() {
		t.Skip("needs SHIKIRI_TEST_FULL=1")
	}
}
