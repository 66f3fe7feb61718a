package cluster

import (
	"crypto/tls"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"regexp"
	"syscall"

	"shikiri.dev/e2e/proc"
)

// Scheduler is one kube-scheduler with its configuration.
type Scheduler struct {
	Name string

	plane   *ControlPlane
	config  string
	flags   []string
	process *proc.Process
	url     string
}

// StartScheduler runs kube-scheduler with that KubeSchedulerConfiguration as the user of the token. How to
// reach the API server is filled in, and leader election is off: a test that kills one has a second
// one's time otherwise.
func (c *ControlPlane) StartScheduler(name string, config map[string]any, token string, flags ...string) (*Scheduler, error) {
	kubeconfig := c.path(name + ".kubeconfig")
	if err := (Kubeconfig{Server: c.Server, CA: c.CA.PEM, Token: token}).Write(kubeconfig); err != nil {
		return nil, err
	}
	client, isSet := config["clientConnection"].(map[string]any)
	if !isSet {
		client = map[string]any{"qps": 1000, "burst": 1000}
	}
	client["kubeconfig"] = kubeconfig
	config["clientConnection"] = client
	config["leaderElection"] = map[string]any{"leaderElect": false}
	text, err := json.MarshalIndent(config, "", "  ")
	if err != nil {
		return nil, err
	}
	s := &Scheduler{Name: name, plane: c, config: c.path(name + ".yaml"), flags: flags}
	if err := os.WriteFile(s.config, text, 0o600); err != nil {
		return nil, err
	}
	return s, s.Start()
}

// Start runs it (again) and returns when it is ready.
func (s *Scheduler) Start() error {
	ports, err := proc.FreePorts(1)
	if err != nil {
		return err
	}
	s.url = "https://127.0.0.1:" + ports[0]
	s.process, err = proc.Start(proc.Spec{Name: s.Name, Folder: s.plane.Folder, Argv: append([]string{s.plane.Binary, "scheduler",
		"--config=" + s.config, "--bind-address=127.0.0.1", "--secure-port=" + ports[0],
		"--tls-cert-file=" + s.plane.path("apiserver.crt"), "--tls-private-key-file=" + s.plane.path("apiserver.key"),
		"--authentication-skip-lookup", "--authorization-always-allow-paths=/healthz,/livez,/readyz,/metrics"}, s.flags...)})
	if err != nil {
		return err
	}
	return awaitOK(s.process, s.url+"/readyz")
}

var queuedPods = regexp.MustCompile(`(?m)^scheduler_pending_pods\{queue="(active|backoff)"\} [1-9]`)

// IsIdle reports whether it has no pod to try.
func (s *Scheduler) IsIdle() (bool, error) {
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}
	response, err := (&http.Client{Transport: transport}).Get(s.url + "/metrics")
	if err != nil {
		return false, err
	}
	defer response.Body.Close()
	metrics, err := io.ReadAll(response.Body)
	return response.StatusCode == http.StatusOK && !queuedPods.Match(metrics), err
}

// Kill ends it without a word.
func (s *Scheduler) Kill() { s.process.Kill() }

// Stop ends it in order.
func (s *Scheduler) Stop() { s.process.Stop(stopPatience) }

// Freeze keeps the scheduler stopped while do runs.
func (s *Scheduler) Freeze(do func()) {
	s.process.Freeze()
	defer s.Thaw()
	do()
}

// Thaw ends a Freeze early.
func (s *Scheduler) Thaw() { s.process.Signal(syscall.SIGCONT) }
