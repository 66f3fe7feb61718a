package suite

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/cluster"
	"shikiri.dev/e2e/proc"
)

// operator is a controller that test/e2e/run.sh has built. Its paths are within its module.
type operator struct {
	module   string // the last element of the module's path
	program  string
	crds     string
	webhooks string // "": it has none
	config   string // the API group of its configuration file
}

var (
	lwsOperator    = operator{"lws", "cmd", "config/crd/bases/*.yaml", "config/webhook/manifests.yaml", "config.lws.x-k8s.io"}
	jobSetOperator = operator{"jobset", "jobset", "config/components/crd/bases/*.yaml",
		"config/components/webhook/manifests.yaml", "config.jobset.x-k8s.io"}
	mpiOperator     = operator{module: "mpi-operator", program: "mpi", crds: "manifests/base/kubeflow.org_mpijobs.yaml"}
	pytorchOperator = operator{module: "training-operator", program: "pytorch", crds: "manifests/base/crds/kubeflow.org_pytorchjobs.yaml"}
)

// read returns the objects in files of the operator's own source.
func (o operator) read(b *bed.Bed, pattern string) (objects []object) {
	for source := range strings.Lines(os.Getenv("SHIKIRI_E2E_OPERATOR_SOURCES")) {
		files, _ := filepath.Glob(filepath.Join(strings.TrimSpace(source), pattern))
		if strings.HasPrefix(filepath.Base(source), o.module+"@") {
			objects = readYAML(b, files...)
		}
	}
	if len(objects) == 0 {
		b.T.Fatalf("the source of %s has no %s; test/e2e/run.sh downloads it", o.module, pattern)
	}
	return objects
}

// readYAML reads YAML files, and the YAML blocks of Markdown files.
func readYAML(b *bed.Bed, files ...string) (objects []object) {
	for _, file := range files {
		text, err := os.ReadFile(file)
		b.Must(err)
		if filepath.Ext(file) != ".md" {
			objects = append(objects, parseYAML(b, string(text))...)
			continue
		}
		for _, block := range fence.FindAllStringSubmatch(string(text), -1) {
			if block[1] == "yaml" {
				objects = append(objects, parseYAML(b, block[3])...)
			}
		}
	}
	return objects
}

func (o operator) installCRDs(b *bed.Bed) {
	for _, crd := range o.read(b, o.crds) {
		b.Must(b.Admin.Create(kueuePath(crd), crd, nil))
	}
}

// start runs the operator on loopback until the current test ends.
func (o operator) start(b *bed.Bed) {
	kubeconfig := filepath.Join(b.Folder, o.module+".kubeconfig")
	b.Must(cluster.Kubeconfig{Server: b.Server, CA: b.CA.PEM, Token: b.AdminToken}.Write(kubeconfig))
	argv := []string{filepath.Join(os.Getenv("SHIKIRI_E2E_OPERATORS"), o.program)}
	if o.webhooks != "" {
		argv = append(argv, "--config="+o.installWebhooks(b))
	}
	process, err := proc.Start(proc.Spec{Name: o.module, Folder: b.Folder, Argv: argv, Env: []string{"KUBECONFIG=" + kubeconfig}})
	b.Must(err)
	b.T.Cleanup(process.Kill)
}

// installWebhooks returns the configuration file with which the operator serves them.
func (o operator) installWebhooks(b *bed.Bed) string {
	ports, err := proc.FreePorts(1)
	b.Must(err)
	port, err := strconv.Atoi(ports[0])
	b.Must(err)
	pair, err := b.CA.Serving(o.module)
	b.Must(err)
	b.Must(pair.Write(filepath.Join(b.Folder, "tls.crt"), filepath.Join(b.Folder, "tls.key")))
	for _, configuration := range o.read(b, o.webhooks) {
		for _, item := range configuration["webhooks"].([]any) {
			webhook := item.(object)
			url := fmt.Sprint("https://127.0.0.1:", port, within(webhook, "clientConfig", "service")["path"])
			webhook["clientConfig"] = object{"url": url, "caBundle": b.CA.PEM}
		}
		b.Must(b.Admin.Create(kueuePath(configuration), configuration, nil))
		b.T.Cleanup(func() { b.Must(b.Admin.Delete(objectPath(configuration))) })
	}
	file := filepath.Join(b.Folder, o.module+".yaml")
	b.Must(os.WriteFile(file, []byte(jsonOf(b.T, object{"apiVersion": o.config + "/v1alpha1", "kind": "Configuration",
		"webhook": object{"host": "127.0.0.1", "port": port, "certDir": b.Folder},
		"health":  object{"healthProbeBindAddress": "0"}, "metrics": object{"bindAddress": "0"},
		"leaderElection": object{"leaderElect": false}, "internalCertManagement": object{"enable": false}})), 0o600))
	return file
}

func objectPath(o object) string { return fmt.Sprint(kueuePath(o), "/", within(o, "metadata")["name"]) }

// installSchedulerName applies the chart's policy that sends GPU pods to shikiri's scheduler.
func installSchedulerName(b *bed.Bed, namespace string) {
	b.ApplyForTest(parseYAML(b, outputOf(b.T, outputOf(b.T, inSource("test/tool.sh"), "helm"),
		"template", inSource("deploy/chart"), "--namespace=shikiri-system", "--kube-version=1.36.3",
		"--set=image.repository=shikiri", "--show-only=templates/mutation.yaml")))
	probe := gpus(1, bed.By("default-scheduler")).pod(namespace, "probe")
	bed.Await(b.T, "admission sets schedulerName", bed.Patience, func() bool {
		return b.Admin.Create("/api/v1/namespaces/"+namespace+"/pods?dryRun=All", probe, nil) == nil
	})
}
