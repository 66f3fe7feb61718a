package suite

import (
	"encoding/json"
	"os"
	"os/exec"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/cluster"
	"shikiri.dev/e2e/proc"
)

const adapterModule = "sigs.k8s.io/prometheus-adapter@v0.12.0"

// buildAdapter builds prometheus-adapter with the dependencies that its own go.sum pins.
func buildAdapter(t *testing.T) string {
	folder := t.TempDir()
	run := func(dir string, args ...string) []byte {
		command := exec.Command("go", args...)
		command.Dir, command.Env, command.Stderr = dir, append(os.Environ(), "CGO_ENABLED=0"), os.Stderr
		out, err := command.Output()
		if err != nil {
			t.Fatalf("go %v: %v\n%s", args, err, out)
		}
		return out
	}
	var module struct{ Dir string }
	noError(t, json.Unmarshal(run(folder, "mod", "download", "-json", adapterModule), &module))
	run(module.Dir, "build", "-trimpath", "-o", folder, "./cmd/adapter")
	return folder + "/adapter"
}

// aggregationFlags let the API server pass its callers' identities to an extension API server.
func aggregationFlags(t *testing.T) []string {
	folder := t.TempDir()
	ca, err := cluster.NewAuthority("front-proxy")
	noError(t, err)
	client, err := ca.Client("front-proxy-client")
	noError(t, err)
	noError(t, client.Write(folder+"/tls.crt", folder+"/tls.key"))
	noError(t, os.WriteFile(folder+"/ca.crt", ca.PEM, 0o600))
	return []string{"--requestheader-client-ca-file=" + folder + "/ca.crt", "--requestheader-allowed-names=front-proxy-client",
		"--requestheader-username-headers=X-Remote-User", "--requestheader-group-headers=X-Remote-Group",
		"--proxy-client-cert-file=" + folder + "/tls.crt", "--proxy-client-key-file=" + folder + "/tls.key"}
}

// startAdapter serves the custom metrics API with the shipped rules.
func startAdapter(b *bed.Bed, program, prometheus string) {
	var values struct {
		Rules struct{ Custom json.RawMessage }
	}
	autoscalingFile(b, "prometheus-adapter-values.yaml", &values)
	config, kubeconfig := b.Folder+"/adapter.json", b.Folder+"/adapter.kubeconfig"
	b.Must(os.WriteFile(config, []byte(`{"rules":`+string(values.Rules.Custom)+"}"), 0o600))
	b.Must(cluster.Kubeconfig{Server: b.Server, CA: b.CA.PEM, Token: b.AdminToken}.Write(kubeconfig))
	bed.Await(b.T, "the front proxy's CA is published", bed.Patience, func() bool {
		return b.Admin.Get("/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication", nil) == nil
	})
	ports, err := proc.FreePorts(1)
	b.Must(err)
	process, err := proc.Start(proc.Spec{Name: "adapter", Folder: b.Folder, Argv: []string{program,
		"--config=" + config, "--prometheus-url=http://" + prometheus, "--metrics-relist-interval=5s", "--metrics-max-age=1m",
		"--bind-address=127.0.0.1", "--secure-port=" + ports[0], "--cert-dir=" + b.Folder, "--lister-kubeconfig=" + kubeconfig,
		"--authentication-kubeconfig=" + kubeconfig, "--authorization-kubeconfig=" + kubeconfig}})
	b.Must(err)
	b.T.Cleanup(process.Kill)
	createFromYAML(b, "/api/v1/namespaces/default/services",
		"metadata: {name: adapter}\nspec: {type: ExternalName, externalName: localhost}")
	createFromYAML(b, "/apis/apiregistration.k8s.io/v1/apiservices", `metadata: {name: v1beta1.custom.metrics.k8s.io}
spec: {group: custom.metrics.k8s.io, version: v1beta1, groupPriorityMinimum: 100, versionPriority: 100,
  insecureSkipTLSVerify: true, service: {namespace: default, name: adapter, port: %s}}`, ports[0])
	bed.Await(b.T, "the adapter is available", 2*time.Minute, func() bool {
		return b.Admin.Get("/apis/custom.metrics.k8s.io/v1beta1", nil) == nil
	})
}
