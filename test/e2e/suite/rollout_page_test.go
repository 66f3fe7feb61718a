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

const (
	wayBack         = ", back" // after a heading, names the part of its section that undoes it
	rolloutPatience = 8 * bed.Patience
)

type codeBlock struct{ language, file, text string }

// rolloutPage does what docs/guide/rollout.md says. It runs each sh block, saves each yaml block that has a
// name, and merges the other yaml blocks into values.yaml.
type rolloutPage struct {
	*helmRelease
	text          string
	parts         map[string][]codeBlock // the blocks that have not run yet, by heading
	folder        string
	values        object
	duringUpgrade func()
}

// The simulated kubelets forward no ports, so a relay does. shikirictl keeps its port-forward open.
const kubectlWithRelay = `#!/bin/sh
case "$*" in
*port-forward\ --address*) echo "Forwarding from %s -> 8444" && exec sleep 300 ;;
*port-forward*) ;;
*) exec '%s' "$@" ;;
esac
`

func newRolloutPage(t *testing.T, r *helmRelease) *rolloutPage {
	p := &rolloutPage{helmRelease: r, text: contentOf(t, inSource("docs/guide/rollout.md")),
		parts: map[string][]codeBlock{}, folder: r.Folder + "/work"}
	for _, section := range regexp.MustCompile(`(?m)^##+ `).Split(p.text, -1) {
		heading, body, _ := strings.Cut(section, "\n")
		forth, back, _ := strings.Cut(body, "**The way back:**")
		p.parts[heading], p.parts[heading+wayBack] = blocksToRun(forth), blocksToRun(back)
	}
	relay, err := proxy.StartRelay(t.Context(), "127.0.0.1:0", func() string { return r.podIP + ":8444" })
	noError(t, err)
	r.kubectl("version", "--client") // finds the program
	noError(t, os.MkdirAll(p.folder+"/bin", 0o700))
	p.write("bin/kubectl", fmt.Sprintf(kubectlWithRelay, relay.Address(), r.kubectlPath))
	noError(t, os.Symlink(r.helmPath, p.folder+"/bin/helm"))
	noError(t, os.Symlink(inSource("deploy"), p.folder+"/deploy"))
	return p
}

// test/api/test_docs.py runs the console blocks.
func blocksToRun(text string) (blocks []codeBlock) {
	for _, match := range fence.FindAllStringSubmatch(text, -1) {
		if match[1] != "console" {
			blocks = append(blocks, codeBlock{match[1], match[2], match[3]})
		}
	}
	return blocks
}

func (p *rolloutPage) write(name, text string) {
	noError(p.t, os.WriteFile(filepath.Join(p.folder, name), []byte(text), 0o700))
}

// follow runs the rest of a part, and returns what it prints.
func (p *rolloutPage) follow(part string) string {
	p.t.Helper()
	return p.runBlocks(part, len(p.parts[part]))
}

// followThrough stops after the block that contains the text.
func (p *rolloutPage) followThrough(part, text string) string {
	p.t.Helper()
	return p.runBlocks(part, 1+slices.IndexFunc(p.parts[part], func(b codeBlock) bool { return strings.Contains(b.text, text) }))
}

func (p *rolloutPage) runBlocks(part string, n int) (printed string) {
	p.t.Helper()
	if n == 0 {
		p.t.Fatalf("%q has no such block", part)
	}
	for _, block := range p.parts[part][:n] {
		switch {
		case block.language == "sh":
			printed += p.shell(block.text)
		case block.file != "":
			p.write(block.file, block.text)
		default:
			p.editValues(block.text)
		}
		if strings.HasPrefix(block.text, "helm ") {
			p.duringUpgrade()
			p.runDeployments()
		}
	}
	p.parts[part] = p.parts[part][n:]
	return printed
}

func (p *rolloutPage) expectAllBlocksRan() {
	for part, blocks := range p.parts {
		if len(blocks) > 0 {
			p.t.Errorf("%q has blocks that did not run: %v", part, blocks)
		}
	}
}

func (p *rolloutPage) editValues(change string) {
	documents, err := p.Documents([]byte(contentOf(p.t, p.folder+"/values.yaml") + "\n---\n" + change))
	noError(p.t, err)
	p.values = documents[0]
	mergeValues(p.values, documents[1])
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

func (p *rolloutPage) advises() bool { return p.values["topology"] == "advise" }

// shell runs a script that must succeed.
func (p *rolloutPage) shell(script string) string {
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
func (p *rolloutPage) runDeployments() {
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
func (p *rolloutPage) await(what string, met func() bool) {
	p.t.Helper()
	bed.Await(p.t, what, rolloutPatience, func() bool {
		if met() {
			return true
		}
		time.Sleep(200 * time.Millisecond)
		return false
	})
}

func (p *rolloutPage) doctor() string { return p.shell("shikirictl doctor -o json || [[ $? == 1 ]]") }

// expectNoAlarm allows doctor's notes, SharedDisguised and these warnings. The page must list each warning.
func (p *rolloutPage) expectNoAlarm(warnings ...string) {
	p.t.Helper()
	var report struct {
		Findings []struct{ ID, Severity, What string }
		Summary  struct{ Reached bool }
	}
	noError(p.t, json.Unmarshal([]byte(p.doctor()), &report))
	if !report.Summary.Reached {
		p.t.Error("doctor did not reach shikirid")
	}
	for _, finding := range report.Findings {
		isExpected := slices.Contains(append(warnings, "SharedDisguised"), finding.ID) && strings.Contains(p.text, "\n| `"+finding.ID+"` |")
		if finding.Severity != "note" && (finding.Severity != "warning" || !isExpected) {
			p.t.Errorf("doctor reports %v", finding)
		}
	}
}
