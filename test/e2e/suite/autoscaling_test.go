package suite

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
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

const customMetrics = "custom.metrics.k8s.io/v1beta1"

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

func startPrometheus(b *bed.Bed) promQuery {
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
	return func(expression string) map[string]float64 {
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

// startAdapter stands in for prometheus-adapter, and evaluates the shipped rule.
func startAdapter(b *bed.Bed, query promQuery) {
	var values struct {
		Rules struct {
			Custom [1]struct {
				SeriesQuery, MetricsQuery string
				Name                      struct{ As string }
			}
		}
	}
	autoscalingFile(b, "prometheus-adapter-values.yaml", &values)
	rule := values.Rules.Custom[0]
	series, _, _ := strings.Cut(rule.SeriesQuery, "{")
	mux := http.NewServeMux()
	mux.HandleFunc("/apis/"+customMetrics, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"kind":"APIResourceList","apiVersion":"v1","groupVersion":%q,"resources":[
			{"name":"pods/%s","namespaced":true,"kind":"MetricValueList","verbs":["get"]}]}`, customMetrics, rule.Name.As)
	})
	mux.HandleFunc("/apis/"+customMetrics+"/namespaces/serving/pods/{all}/"+rule.Name.As, func(w http.ResponseWriter, _ *http.Request) {
		var names, items []string
		for _, pod := range servingPods(b, "Running") {
			names = append(names, pod.Metadata.Name)
		}
		fill := strings.NewReplacer("<<.Series>>", series, "<<.GroupBy>>", "pod",
			"<<.LabelMatchers>>", fmt.Sprintf(`namespace="serving",pod=~%q`, strings.Join(names, "|")))
		for pod, value := range query(fill.Replace(rule.MetricsQuery)) {
			items = append(items, fmt.Sprintf(`{"describedObject":{"kind":"Pod","name":%q},"timestamp":%q,"value":"%.3f"}`,
				pod, time.Now().Format(time.RFC3339), value))
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"kind":"MetricValueList","apiVersion":%q,"items":[%s]}`, customMetrics, strings.Join(items, ","))
	})
	server := httptest.NewTLSServer(mux)
	b.T.Cleanup(server.Close)
	createFromYAML(b, "/api/v1/namespaces/default/services",
		"metadata: {name: adapter}\nspec: {type: ExternalName, externalName: localhost}")
	createFromYAML(b, "/apis/apiregistration.k8s.io/v1/apiservices", `metadata: {name: v1beta1.custom.metrics.k8s.io}
spec: {group: custom.metrics.k8s.io, version: v1beta1, groupPriorityMinimum: 100, versionPriority: 100,
  insecureSkipTLSVerify: true, service: {namespace: default, name: adapter, port: %d}}`, server.Listener.Addr().(*net.TCPAddr).Port)
	bed.Await(b.T, "the adapter is available", time.Minute, func() bool { return b.Admin.Get("/apis/"+customMetrics, nil) == nil })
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
	if os.Getenv("SHIKIRI_TEST_FULL") != "1" {
		t.Skip("takes minutes; needs SHIKIRI_TEST_FULL=1")
	}
	const patience = 4 * time.Minute
	b := bed.Make(t, bed.Setup{Nodes: nodes("n", 1, gpu.Whole(8)), APIServer: []string{},
		Tenants: []bed.Tenant{{Name: "serving", Quota: map[string]bed.Limit{gpu.Card: {Ceiling: "2"}}}},
		Policy:  map[string]map[string]any{"health": {"action": "cordon"}},
		Args:    []string{"--dcgm-pods=kube-system/app=dcgm", "--dcgm-interval=1s", "--pod-metrics"}})
	var percent, xid atomic.Int64
	percent.Store(100)
	startExporter(b, &percent, &xid)
	query := startPrometheus(b)
	startAdapter(b, query)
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
