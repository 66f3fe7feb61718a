package suite

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/cluster"
	"shikiri.dev/e2e/proc"
)

const (
	kueueNamespace = "kueue-system"
	kueueService   = "kueue-webhook-service"
	kueueSecret    = "kueue-webhook-server-cert"
	kueueObjects   = "/api/v1/namespaces/" + kueueNamespace
)

func jsonOf(t *testing.T, value any) string {
	text, err := json.Marshal(value)
	noError(t, err)
	return string(text)
}

// startKueue installs Kueue's CRDs and webhooks, and runs its controller on loopback with these additional settings.
// moreWebhooks names those of the integrations that the settings turn on.
func startKueue(b *bed.Bed, settings object, moreWebhooks ...string) {
	ports, err := proc.FreePorts(1)
	b.Must(err)
	port, err := strconv.Atoi(ports[0])
	b.Must(err)
	installKueue(b, port, moreWebhooks)
	kubeconfig, configFile := filepath.Join(b.Folder, "kueue.kubeconfig"), filepath.Join(b.Folder, "kueue.yaml")
	config := object{"apiVersion": "config.kueue.x-k8s.io/v1beta2", "kind": "Configuration", "namespace": kueueNamespace,
		"webhook": object{"host": "127.0.0.1", "port": port, "certDir": b.Folder},
		"health":  object{"healthProbeBindAddress": "0"}, "metrics": object{"bindAddress": "0"},
		"leaderElection": object{"leaderElect": false}, "integrations": object{"frameworks": []string{"batch/job"}},
		"featureGates": object{"VisibilityOnDemand": false}}
	maps.Copy(config, settings)
	b.Must(os.WriteFile(configFile, []byte(jsonOf(b.T, config)), 0o600))
	b.Must(cluster.Kubeconfig{Server: b.Server, CA: b.CA.PEM, Token: b.AdminToken}.Write(kubeconfig))
	kueue, err := proc.Start(proc.Spec{Name: "kueue", Folder: b.Folder,
		Argv: []string{os.Getenv("SHIKIRI_E2E_KUEUE"), "--config=" + configFile, "--kubeconfig=" + kubeconfig}})
	b.Must(err)
	b.T.Cleanup(kueue.Kill)
	mountKueueCertificate(b)
}

func installKueue(b *bed.Bed, webhookPort int, moreWebhooks []string) {
	b.MakeNamespace(kueueNamespace)
	b.Must(b.Admin.Create(kueueObjects+"/secrets", object{"metadata": object{"name": kueueSecret}}, nil))
	b.Must(b.Admin.Create(kueueObjects+"/services", object{"metadata": object{"name": kueueService},
		"spec": object{"type": "ExternalName", "externalName": "localhost"}}, nil))
	service := object{"namespace": kueueNamespace, "name": kueueService, "port": webhookPort}
	for _, crd := range kueueManifests(b, "crd/bases/*.yaml") {
		// Kueue does not start until it has put its CA into the conversion webhooks.
		convert := object{"path": "/convert"}
		maps.Copy(convert, service)
		within(crd, "spec")["conversion"] = object{"strategy": "Webhook",
			"webhook": object{"conversionReviewVersions": []string{"v1"}, "clientConfig": object{"service": convert}}}
		b.Must(b.Admin.Create(kueuePath(crd), crd, nil))
	}
	// The other webhooks are for integrations that are off.
	used := append([]string{"mjob.kb.io", "vjob.kb.io", "mworkload.kb.io", "vworkload.kb.io", "mclusterqueue.kb.io",
		"vclusterqueue.kb.io", "mresourceflavor.kb.io", "vresourceflavor.kb.io"}, moreWebhooks...)
	for _, configuration := range kueueManifests(b, "webhook/manifests.yaml") {
		webhooks := slices.DeleteFunc(configuration["webhooks"].([]any), func(webhook any) bool {
			return !slices.Contains(used, webhook.(object)["name"].(string))
		})
		for _, webhook := range webhooks {
			maps.Copy(within(webhook.(object), "clientConfig", "service"), service)
		}
		metadata := within(configuration, "metadata")
		configuration["webhooks"], metadata["name"] = webhooks, "kueue-"+metadata["name"].(string)
		b.Must(b.Admin.Create(kueuePath(configuration), configuration, nil))
	}
}

// kueueManifests reads files of Kueue's own source.
func kueueManifests(b *bed.Bed, pattern string) (objects []object) {
	files, _ := filepath.Glob(filepath.Join(os.Getenv("SHIKIRI_E2E_KUEUE_SOURCE"), "config/components", pattern))
	if len(files) == 0 {
		b.T.Fatalf("Kueue's source has no %s; test/e2e/run.sh downloads it", pattern)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		b.Must(err)
		objects = append(objects, parseYAML(b, string(text))...)
	}
	return objects
}

// mountKueueCertificate does what a kubelet would do with the Secret that Kueue fills.
func mountKueueCertificate(b *bed.Bed) {
	var secret struct{ Data map[string][]byte }
	bed.Await(b.T, "Kueue issues its certificate", 2*bed.Patience, func() bool {
		b.Must(b.Admin.Get(kueueObjects+"/secrets/"+kueueSecret, &secret))
		return len(secret.Data["tls.crt"]) > 0
	})
	for _, name := range []string{"tls.key", "tls.crt"} {
		b.Must(os.WriteFile(filepath.Join(b.Folder, name), secret.Data[name], 0o600))
	}
}
