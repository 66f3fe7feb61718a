package suite

import (
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"shikiri.dev/e2e/gpu"
)

// expectSchedulerConfig checks that the chart's scheduler runs with that configuration.
func (r *helmRelease) expectSchedulerConfig(text string) {
	running := r.kubectl("-n", "shikiri-system", "get", "configmap", "shikiri-scheduler", "-o", `jsonpath={.data.config\.yaml}`)
	configs, err := r.Documents([]byte(text + "---\n" + running))
	if noError(r.t, err); !reflect.DeepEqual(configs[0], configs[1]) {
		r.t.Errorf("the page has\n%s\nbut the scheduler has\n%s", text, running)
	}
}

// runInOneShell returns the output of each script. The pod's address stands in for a forwarded port.
func (r *helmRelease) runInOneShell(scripts []string) []string {
	all := strings.Join(scripts, "printf '\\f'\n")
	command := exec.Command("bash", "-euo", "pipefail", "-c", strings.ReplaceAll(all, "127.0.0.1:9444", r.podIP+":8444"))
	command.Dir = r.t.TempDir()
	command.Env = append(os.Environ(), "PATH="+filepath.Dir(r.kubectlPath)+":"+os.Getenv("PATH"),
		"KUBECONFIG="+r.Folder+"/kubeconfig", "no_proxy=*")
	out, err := command.CombinedOutput()
	if err != nil {
		r.t.Fatalf("%v: %s", err, out)
	}
	return strings.Split(string(out), "\f")
}

// A reader takes longer than shikirid's watch does, and so sees no warning about the new namespace.
const awaitNamespace = `for _ in {1..300}; do [[ $(api /warnings) == *"has no namespace"* ]] || break; sleep 0.1; done
`

// TestAPIGuide follows docs/guide/api.md. A json block there is the output of the sh block before it.
func TestAPIGuide(t *testing.T) {
	r := newHelmRelease(t, node("gpu-small", gpu.Whole(4)))
	r.deploy("install", "--create-namespace")
	r.runJob()
	r.rollOut()

	var config string
	var scripts []string
	shown := map[int]string{}
	for _, block := range fence.FindAllStringSubmatch(contentOf(t, inSource("docs/guide/api.md")), -1) {
		switch block[1] {
		case "yaml":
			config = block[3]
		case "sh":
			script := block[3]
			if strings.Contains(script, "kubectl create namespace") {
				script += awaitNamespace
			}
			scripts = append(scripts, script)
		case "json":
			shown[len(scripts)-1] = block[3]
		}
	}
	if config == "" || len(shown) == 0 {
		t.Fatal("the page shows no configuration or no output")
	}
	r.expectSchedulerConfig(config)
	ownState := func() string {
		return r.ctl("export") + r.kubectl("get", "namespace", "research", "-o=jsonpath={.metadata.labels}")
	}
	before := ownState()
	expectText(t, before, "kind: Tenant")
	printed := r.runInOneShell(scripts)
	if after := ownState(); after != before {
		t.Errorf("the site had\n%s\nand now has\n%s", before, after)
	}
	for i, text := range shown {
		if printed[i] != text {
			t.Errorf("%s\nprinted\n%s\nand not\n%s", scripts[i], printed[i], text)
		}
	}
}
