package suite

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
)

const typedDeployment = `{"apiVersion": "apps/v1", "kind": "Deployment",
"metadata": {"name": "a", "namespace": "default", "annotations": {"a": "b"}},
"spec": {"replicas": 1, "minReadySeconds": 1, "paused": false, "selector": {"matchLabels": {"a": "b"}},
 "strategy": {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 1, "maxUnavailable": "25%"}},
 "template": {"metadata": {"labels": {"a": "b"}}, "spec": {
  "hostIPC": true, "nodeSelector": {"a": "b"}, "imagePullSecrets": [{"name": "a"}], "serviceAccountName": "a",
  "securityContext": {"runAsUser": 1, "supplementalGroups": [1], "seccompProfile": {"type": "RuntimeDefault"}},
  "tolerations": [{"key": "a", "operator": "Equal", "value": "b", "effect": "NoExecute", "tolerationSeconds": 1}],
  "dnsConfig": {"options": [{"name": "ndots", "value": "2"}]},
  "topologySpreadConstraints": [{"maxSkew": 1, "topologyKey": "a", "whenUnsatisfiable": "ScheduleAnyway"}],
  "affinity": {
   "nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [
    {"matchExpressions": [{"key": "a", "operator": "Gt", "values": ["1"]}]}]}},
   "podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [
    {"topologyKey": "a", "labelSelector": {"matchLabels": {"a": "b"}}}]}},
  "resourceClaims": [{"name": "a", "resourceClaimTemplateName": "a"}],
  "volumes": [{"name": "a", "emptyDir": {"medium": "Memory", "sizeLimit": "1Gi"}},
   {"name": "b", "configMap": {"name": "a", "defaultMode": 420, "items": [{"key": "a", "path": "a", "mode": 420}]}}],
  "containers": [{"name": "a", "image": "a", "command": ["a"], "args": ["a"], "ports": [{"containerPort": 80}],
   "env": [{"name": "a", "value": "1"}, {"name": "b", "valueFrom": {"secretKeyRef": {"name": "a", "key": "a"}}}],
   "resources": {"limits": {"cpu": "1", "nvidia.com/gpu": 1}, "claims": [{"name": "a"}]},
   "readinessProbe": {"httpGet": {"path": "/", "port": "web"}, "periodSeconds": 1},
   "securityContext": {"runAsNonRoot": true, "capabilities": {"add": ["IPC_LOCK"]}},
   "volumeMounts": [{"name": "a", "mountPath": "/a", "readOnly": true}]}]}}}}`

// withEachType gives each value below node every other JSON type in turn, and calls check.
func withEachType(path string, node any, check func(path string, value any)) {
	vary := func(path string, own any, set func(any)) {
		for _, other := range []any{"1", 1.0, true, []any{}, map[string]any{}} {
			if fmt.Sprintf("%T", other) != fmt.Sprintf("%T", own) {
				set(other)
				check(path, other)
			}
		}
		set(own)
		withEachType(path, own, check)
	}
	switch node := node.(type) {
	case map[string]any:
		for key, own := range node {
			vary(path+"."+key, own, func(value any) { node[key] = value })
		}
	case []any:
		for i, own := range node {
			vary(fmt.Sprintf("%s[%d]", path, i), own, func(value any) { node[i] = value })
		}
	}
}

func TestDryRunsRefuseTheTypesThatTheAPIServerRefuses(t *testing.T) {
	setup := bed.Setup{Direct: true}
	setup.Nodes = append(setup.Nodes, node("n-0", gpu.Whole(1)))
	b := bed.Make(t, setup)
	var manifest map[string]any
	b.Must(json.Unmarshal([]byte(typedDeployment), &manifest))
	create := func() error {
		return b.Admin.Try(http.MethodPost, "/apis/apps/v1/namespaces/default/deployments?dryRun=All",
			"application/json", manifest)
	}
	isRefused := func() bool {
		var report prediction
		return b.Daemon.DryRun(manifest, &report) != nil || report.Verdict == "Invalid"
	}
	b.Must(create())
	if isRefused() {
		t.Fatal("the dry run refuses the valid manifest")
	}
	withEachType("", manifest, func(path string, value any) {
		if err := create(); isRefused() != (err != nil) {
			t.Errorf("%s = %#v: the dry run differs from the API server: %v", path, value, err)
		}
	})
}
