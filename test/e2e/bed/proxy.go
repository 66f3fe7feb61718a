package bed

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"shikiri.dev/e2e/cluster"
	"shikiri.dev/e2e/proxy"
)

// Lag returns the longest delay that this run adds to the API server's responses to shikirid.
func Lag(t testing.TB) time.Duration {
	t.Helper()
	text := os.Getenv(envLag)
	lag, err := time.ParseDuration(text)
	if text != "" && (err != nil || lag < 0) {
		t.Fatalf("%s is %q, but must be a duration such as 200ms", envLag, text)
	}
	return lag
}

// StartProxy starts a proxy in front of the plane's API server, with this run's lag and a log in the folder.
func StartProxy(t testing.TB, plane *cluster.ControlPlane, folder string) *proxy.Proxy {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	pair, err := plane.CA.Serving("proxy")
	must(err)
	certificate, err := pair.TLS()
	must(err)
	lines, err := os.Create(filepath.Join(folder, "proxy.log"))
	must(err)
	t.Cleanup(func() { lines.Close() })
	started, err := proxy.Start(plane.Server, plane.CA.PEM, certificate, lines)
	must(err)
	t.Cleanup(started.Stop)
	started.Lag(Lag(t))
	return started
}
