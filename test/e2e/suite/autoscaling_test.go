package suite

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/proc"
)

// autoscalingFile decodes a file of deploy/autoscaling.
func autoscalingFile(b *bed.Bed, name string, into any) {
	text, err := os.ReadFile(filepath.Join(os.Getenv("SHIKIRI_SOURCE"), "deploy/autoscaling", name))
	b.Must(err)
	documents, err := b.Documents(text)
	b.Must(err)
	text, err = json.Marshal(documents[0])
	b.Must(err)
	b.Must(json.Unmarshal(text, into))
}

func createFromYAML(b *bed.Bed, path, format string, args ...any) {
	documents, err := b.Documents(fmt.Appendf(nil, format, args...))
	b.Must(err)
	b.Must(b.Admin.Create(path, documents[0], nil))
}

func servingPods(b *bed.Bed, phase string) []kube.Pod {
	var list struct{ Items []kube.Pod }
	if b.Admin.Get("/api/v1/namespaces/serving/pods?fieldSelector=status.phase="+phase, &list) != nil {
		return nil
	}
	return list.Items
}

// startExporter simulates dcgm-exporter at the pod IP that the simulated kubelet gives out.
func startExporter(b *bed.Bed, percent, xid *atomic.Int64) {
	listener, err := net.Listen("tcp", "127.0.0.1:9400")
	b.Must(err)
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for i, pod := range servingPods(b, "Running") {
			labels := fmt.Sprintf(`{gpu="%d",UUID="GPU-%[1]d",namespace="serving",pod=%q}`, i, pod.Metadata.Name)
			fmt.Fprintln(w, "DCGM_FI_DEV_GPU_UTIL"+labels, percent.Load())
			fmt.Fprintln(w, "DCGM_FI_DEV_XID_ERRORS"+labels, xid.Load())
		}
	})}
	go server.Serve(listener)
	b.T.Cleanup(func() { server.Close() })
	b.Running(b.Pod("kube-system", "exporter", "", 0, bed.Labelled("app", "dcgm")))
}

// promQuery evaluates PromQL and returns the values by pod; none after an error.
type promQuery func(expression string) map[string]float64

func startPrometheus(b *bed.Bed) (string, promQuery) {
	tools, err := exec.Command(filepath.Join(os.Getenv("SHIKIRI_SOURCE"), "test/prometheus.sh")).Output()
	b.Must(err)
	ports, err := proc.FreePorts(1)
	b.Must(err)
	address, config := "127.0.0.1:"+ports[0], filepath.Join(b.Folder, "prometheus.yaml")
	// The target labels are those that a ServiceMonitor adds.
	b.Must(os.WriteFile(config, fmt.Appendf(nil, `scrape_configs:
- {job_name: shikiri, scrape_interval: 2s, honor_labels: true,
   static_configs: [{targets: [%q], labels: {namespace: shikiri-system, pod: shikirid}}]}`,
		strings.TrimPrefix(b.Daemon.Admin, "http://")), 0o600))
	process, err := proc.Start(proc.Spec{Name: "prometheus", Folder: b.Folder, Argv: []string{
		strings.TrimSpace(string(tools)) + "/prometheus", "--config.file=" + config, "--web.listen-address=" + address,
		"--storage.tsdb.path=" + b.Folder + "/tsdb"}})
	b.Must(err)
	b.T.Cleanup(process.Kill)
	return address, func(expression string) map[string]float64 {
		response, err := http.PostForm("http://"+address+"/api/v1/query", url.Values{"query": {expression}})
		if err != nil {
			return nil
		}
		defer response.Body.Close()
		var answer struct {
			Data struct {
				Result []struct {
					Metric struct{ Pod string }
					Value  [2]any
				}
			}
		}
		if json.NewDecoder(response.Body).Decode(&answer) != nil {
			return nil
		}
		values := map[string]float64{}
		for _, series := range answer.Data.Result {
			values[series.Metric.Pod], _ = strconv.ParseFloat(fmt.Sprint(series.Value[1]), 64)
		}
		return values
	}
}

func startScaledDeployment(b *bed.Bed) {
	const deployments = "/apis/apps/v1/namespaces/serving/deployments"
	// shikiri runs as local processes here, so its own Deployments must get no pods.
	b.Must(b.Admin.Delete("/apis/apps/v1/namespaces/shikiri-system/deployments"))
	b.Must(b.StartControllers("deployment,replicaset,horizontalpodautoscaling"))
	createFromYAML(b, deployments, `metadata: {name: serve}
spec:
  selector: {matchLabels: {app: serve}}
  template:
    metadata: {labels: {app: serve}}
    spec: {schedulerName: %s, containers: [{name: main, image: serve, resources: {limits: {%s: 1}}}]}`, bed.SchedulerName, gpu.Card)
	b.T.Cleanup(func() {
		b.Must(b.Admin.Merge(deployments+"/serve", json.RawMessage(`{"spec":{"replicas":0}}`)))
		bed.Await(b.T, "no replica is left", bed.Patience, func() bool { return len(servingPods(b, "Running")) == 0 })
	})
	var hpa map[string]any
	autoscalingFile(b, "hpa.yaml", &hpa)
	hpa["spec"].(map[string]any)["behavior"] = json.RawMessage(`{"scaleDown":{"stabilizationWindowSeconds":0}}`)
	b.Must(b.Admin.Create("/apis/autoscaling/v2/namespaces/serving/horizontalpodautoscalers", hpa, nil))
}

func TestTelemetryDrivesAutoscalingAndCordons(t *testing.T) {
	bed.FullOnly(t)
	const patience = 4 * time.Minute
	adapter := buildAdapter(t)
	b := bed.Make(t, bed.Setup{Nodes: nodes("n", 1, gpu.Whole(8)), APIServer: aggregationFlags(t),
		Tenants: []bed.Tenant{{Name: "serving", Quota: map[string]bed.Limit{gpu.Card: {Ceiling: "2"}}}},
		Policy:  map[string]map[string]any{"health": {"action": "cordon"}},
		Args:    []string{"--dcgm-pods=kube-system/app=dcgm", "--dcgm-interval=1s", "--pod-metrics"}})
	var percent, xid atomic.Int64
	percent.Store(100)
	startExporter(b, &percent, &xid)
	prometheus, query := startPrometheus(b)
	startAdapter(b, adapter, prometheus)
	startScaledDeployment(b)

	var keda struct {
		Spec struct {
			Triggers [1]struct{ Metadata struct{ Query string } }
		}
	}
	autoscalingFile(b, "keda.yaml", &keda)
	bed.Await(t, "two busy replicas", patience, func() bool { return query(keda.Spec.Triggers[0].Metadata.Query)[""] == 200 })
	bed.Await(t, "a third replica", patience, func() bool { return len(servingPods(b, "Pending")) > 0 })
	b.WaitingFor(&servingPods(b, "Pending")[0], "QuotaCeiling: ")
	if len(query(`shikiri_quota_remaining{tenant="serving"} == 0`)) != 1 {
		t.Error("the remaining quota is not 0")
	}

	percent.Store(5)
	bed.Await(t, "one replica", patience, func() bool {
		return len(servingPods(b, "Running")) == 1 && len(servingPods(b, "Pending")) == 0
	})

	xid.Store(79)
	bed.Await(t, "an event on the node", bed.Patience, func() bool {
		var events struct{ Items []any }
		b.Must(b.Admin.Get("/api/v1/events?fieldSelector=reason=GPUUnhealthy,involvedObject.kind=Node", &events))
		return len(events.Items) == 1
	})
	b.WaitingFor(b.Pod("serving", "late", gpu.Card, 1), "GpuUnhealthy: ")
}
