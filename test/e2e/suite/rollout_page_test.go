package suite

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"shikiri.dev/e2e/bed"
)

const wayBack = ", back" // after a heading, names the part of its section that undoes it

type codeBlock struct{ language, file, text string }

// rolloutPage does what docs/guide/rollout.md says. It runs each sh block, saves each yaml block that has a
// name, and merges the other yaml blocks into values.yaml.
type rolloutPage struct {
	*terminal
	text          string
	parts         map[string][]codeBlock // the blocks that have not run yet, by heading
	duringUpgrade func()
}

func newRolloutPage(t *testing.T, r *helmRelease) *rolloutPage {
	p := &rolloutPage{terminal: newTerminal(t, r), text: contentOf(t, inSource("docs/guide/rollout.md")),
		parts: map[string][]codeBlock{}}
	for _, section := range regexp.MustCompile(`(?m)^##+ `).Split(p.text, -1) {
		heading, body, _ := strings.Cut(section, "\n")
		forth, back, _ := strings.Cut(body, "**The way back:**")
		p.parts[heading], p.parts[heading+wayBack] = blocksToRun(forth), blocksToRun(back)
	}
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

// expectNoAlarm allows doctor's notes, SharedDisguised and these warnings. The page must list each warning.
func (p *rolloutPage) expectNoAlarm(warnings ...string) {
	p.t.Helper()
	// These two findings can appear while shikirid has not yet learned of a Binding.
	isEarly := func(finding bed.Finding) bool {
		return finding.ID == "BindNotCalled" || finding.ID == "OtherScheduler"
	}
	alarms := p.alarms()
	for end := time.Now().Add(bed.Patience); slices.ContainsFunc(alarms, isEarly) && time.Now().Before(end); {
		alarms = p.alarms()
	}
	for _, finding := range alarms {
		isExpected := slices.Contains(append(warnings, "SharedDisguised"), finding.ID) && strings.Contains(p.text, "\n| `"+finding.ID+"` |")
		if finding.Severity != "warning" || !isExpected {
			p.t.Errorf("doctor reports %v", finding)
		}
	}
}
