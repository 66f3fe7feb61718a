package suite

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/proxy"
)

const rolloutPatience = 8 * bed.Patience

// terminal is where a reader runs the manual's commands. Its folder has deploy and values.yaml.
type terminal struct {
	*helmRelease
	folder string
	values object
}

// The simulated kubelets forward no ports, so a relay does. shikirictl keeps its port-forward open.
const kubectlWithRelay = `#!/bin/sh
case "$*" in
*port-forward\ --address*) echo "Forwarding from %s -> 8444" && exec sleep 300 ;;
*port-forward*) ;;
*) exec '%s' "$@" ;;
esac
`

func newTerminal(t *testing.T, r *helmRelease) *terminal {
	p := &terminal{helmRelease: r, folder: r.Folder + "/work"}
	relay, err := proxy.StartRelay(t.Context(), "127.0.0.1:0", func() string { return r.podIP + ":8444" })
	noError(t, err)
	r.kubectl("version", "--client") // finds the program
	noError(t, os.MkdirAll(p.folder+"/bin", 0o700))
	p.write("bin/kubectl", fmt.Sprintf(kubectlWithRelay, relay.Address(), r.kubectlPath))
	noError(t, os.Symlink(r.helmPath, p.folder+"/bin/helm"))
	noError(t, os.Symlink(inSource("deploy"), p.folder+"/deploy"))
	return p
}

func (p *terminal) write(name, text string) {
	noError(p.t, os.WriteFile(filepath.Join(p.folder, name), []byte(text), 0o700))
}

func (p *terminal) editValues(change string) {
	documents, err := p.Documents([]byte(contentOf(p.t, p.folder+"/values.yaml") + "\n---\n" + change))
	noError(p.t, err)
	p.values = documents[0]
	mergeValues(p.values, documents[1])
	p.saveValues()
}

func (p *terminal) saveValues() {
	text, err := json.Marshal(p.values)
	noError(p.t, err)
	p.write("values.yaml", string(text))
}

// An empty map replaces the old one.
func mergeValues(values, change object) {
	for key, value := range change {
		old, _ := values[key].(object)
		if inner, _ := value.(object); old != nil && len(inner) > 0 {
			mergeValues(old, inner)
		} else {
			values[key] = value
		}
	}
}

func (p *terminal) advises() bool { return p.values["topology"] == "advise" }

// shell runs a script that must succeed.
func (p *terminal) shell(script string) string {
	p.t.Helper()
	// Without a flag, shikirictl would first try port 8444 of this machine.
	flag := "--context=e2e"
	if p.advises() {
		flag = "--server=http://" + p.podIP + ":8444"
	}
	ctx, stop := context.WithTimeout(p.t.Context(), rolloutPatience)
	defer stop()
	command := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c",
		fmt.Sprintf("shikirictl() { '%s' %s \"$@\"; }\n%s", bed.Program("shikirictl"), flag, script))
	var stdout, stderr strings.Builder
	command.Dir, command.Stdout, command.Stderr, command.WaitDelay = p.folder, &stdout, &stderr, bed.Patience
	command.Env = append(os.Environ(), "PATH="+p.folder+"/bin:"+os.Getenv("PATH"), "KUBECONFIG="+p.Folder+"/kubeconfig", "no_proxy=*")
	if err := command.Run(); err != nil {
		p.t.Fatalf("%s\n%v\n%s%s", script, err, &stdout, &stderr)
	}
	return stdout.String()
}

// runDeployments starts and stops the chart's programs. The simulated kubelets only report their pods as ready.
func (p *terminal) runDeployments() {
	if p.Admin.Get(systemApps+"deployments/shikirid", nil) != nil {
		p.stopPods()
		return
	}
	if !p.advises() {
		p.runJob()
		p.rollOut()
		return
	}
	p.stopPod("shikiri-scheduler")
	p.roll("shikirid", p.image, "8444", "--listen", p.podIP+":8443", "--admin-listen", p.podIP+":8444")
	p.shell("until shikirictl probe readyz; do sleep 0.2; done")
}

// await polls slowly, because its conditions list objects or start programs.
func (p *terminal) await(what string, met func() bool) {
	p.t.Helper()
	bed.Await(p.t, what, rolloutPatience, func() bool {
		if met() {
			return true
		}
		time.Sleep(200 * time.Millisecond)
		return false
	})
}

func (p *terminal) doctor() string { return p.shell("shikirictl doctor -o json || [[ $? == 1 ]]") }

// alarms returns doctor's warnings and errors.
func (p *terminal) alarms() []bed.Finding {
	p.t.Helper()
	var report struct {
		Findings []bed.Finding
		Summary  struct{ Reached bool }
	}
	noError(p.t, json.Unmarshal([]byte(p.doctor()), &report))
	if !report.Summary.Reached {
		p.t.Error("doctor did not reach shikirid")
	}
	return slices.DeleteFunc(report.Findings, func(finding bed.Finding) bool { return finding.Severity == "note" })
}

// section returns the text under a heading, without its subsections. CLUSTER-IP becomes the address of shikirid.
func (p *terminal) section(page, heading string) string {
	p.t.Helper()
	_, rest, found := strings.Cut(contentOf(p.t, inSource(page)), "# "+heading+"\n")
	if !found {
		p.t.Fatalf("%s has no heading %q", page, heading)
	}
	text, _, _ := strings.Cut(rest, "\n##")
	return strings.ReplaceAll(text, "CLUSTER-IP", p.podIP)
}

var anyFence = regexp.MustCompile("(?ms)^( *)```(\\w*)[^\n]*\n(.*?)^ *```$")

// blocksOf also finds the blocks inside a list, and removes their indentation.
func blocksOf(text string) (blocks []codeBlock) {
	for _, match := range anyFence.FindAllStringSubmatch(text, -1) {
		blocks = append(blocks, codeBlock{language: match[2], text: strings.ReplaceAll("\n"+match[3], "\n"+match[1], "\n")[1:]})
	}
	return blocks
}

// blockWith returns the first block that contains the words.
func blockWith(t *testing.T, text, words string) string {
	t.Helper()
	for _, block := range blocksOf(text) {
		if strings.Contains(block.text, words) {
			return block.text
		}
	}
	t.Fatalf("no block has %q", words)
	return ""
}
