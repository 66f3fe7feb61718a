package suite

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
)

const hidingStarts = "From now on, admission hides GPUs"

func (p *terminal) awaitHiding(wanted string) {
	p.t.Helper()
	p.await("a container without GPUs has the value "+wanted, func() bool {
		return admittedValue(p.Admin, "research", podWith(nil, nil)) == wanted
	})
}

func TestTheNotesAnnounceTheHidingAfterAKubernetesUpgrade(t *testing.T) {
	bed.Since(t, 36, "MutatingAdmissionPolicy is not served by default")
	p := newTerminal(t, newHelmRelease(t))
	noError(t, p.RestartAPIServer("--emulated-version=1.35"))
	before := p.deploy("install", "--create-namespace")
	expectText(t, before, "On Kubernetes 1.36, the first helm upgrade starts to hide GPUs")

	noError(t, p.RestartAPIServer())
	p.awaitHiding("unset")
	expectText(t, p.deploy("upgrade"), hidingStarts)
	p.awaitHiding("void")
	if again := p.deploy("upgrade"); strings.Contains(before+again, hidingStarts) {
		t.Errorf("the notes announce a hiding that does not start:\n%s\n%s", before, again)
	}
}

func TestTheBetaFlagsMustOutlastTheFirstUpgrade(t *testing.T) {
	bed.Since(t, 36, "MutatingAdmissionPolicy has no v1")
	p := newTerminal(t, newHelmRelease(t))
	flags := []string{"--feature-gates=MutatingAdmissionPolicy=true", "--runtime-config=admissionregistration.k8s.io/v1beta1=true"}
	noError(t, p.RestartAPIServer(flags...))
	// A newer API server cannot emulate 1.35 with these flags, so a copy of the chart overlooks v1 instead.
	expectText(t, p.shell(`cp -rL deploy/chart beta && sed -i 's|/v1/MutatingAdmissionPolicy|/v0/Absent|' beta/templates/_admission.tpl
		helm install shikiri beta -n shikiri-system --create-namespace --set image.repository=shikiri`), hidingStarts)
	p.awaitHiding("void")

	noError(t, p.RestartAPIServer())
	expectText(t, p.refusal("upgrade"), "admissionregistration.k8s.io/v1beta1")
	noError(t, p.RestartAPIServer(flags...))
	p.deploy("upgrade")
	noError(t, p.RestartAPIServer())
	p.deploy("upgrade")
	p.awaitHiding("void")
}

func TestAnEmergencyStopsOnlyTheHiding(t *testing.T) {
	bed.Since(t, 36, "MutatingAdmissionPolicy is not served by default")
	p := newTerminal(t, newHelmRelease(t))
	p.deploy("install", "--create-namespace")
	p.awaitHiding("void")
	setUp, stop := emergencyCommands(p), blockWith(t, p.section(emergencyPage, "Stop hiding GPUs"), "upgrade")
	p.shell(setUp + stop)
	p.awaitHiding("unset")
	p.awaitAdmission("other", "")

	// The page's table has the way out of Helm's refusal.
	p.await("a pod that sets the variable starts", func() bool { return p.Admin.Create(researchPods, podSetting("all"), nil) == nil })
	setUp = regexp.MustCompile(`(?m)^helm get values.*`).ReplaceAllString(setUp, "")
	expectText(t, p.shell(setUp+"! upgrade 2>&1"), "admission would strand workloads")
	p.shell(setUp + stop)
	p.kubectl("-n", "research", "delete", "pod", "door", "--now")
	p.shell(setUp + "upgrade")
	p.awaitHiding("void")
}

func TestAPodWithoutContainersGetsKubernetesOwnMessage(t *testing.T) {
	bed.Since(t, 36, "only mutating policies run before the API server's validation")
	p := newTerminal(t, newHelmRelease(t))
	p.deploy("install", "--create-namespace", "--set=quotaGate=true")
	p.await("all mutating policies apply", func() bool {
		var admitted json.RawMessage
		err := p.Admin.Create(researchPods+"?dryRun=All", podWith(limits(gpu.Card, 1), object{"schedulerName": defaultScheduler}), &admitted)
		return err == nil && strings.Contains(string(admitted), "shikiri.dev/quota") && strings.Contains(string(admitted), bed.SchedulerName)
	})
	p.awaitHiding("void")
	for _, spec := range []object{{}, {"containers": []object{}}} {
		err := p.Admin.Create(researchPods, object{"metadata": object{"name": "empty"}, "spec": spec}, nil)
		if err == nil || !strings.Contains(err.Error(), "spec.containers: Required value") {
			t.Errorf("%v: %v", spec, err)
		}
	}
}
