package suite

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/kube"
)

var stepNumber = regexp.MustCompile(`(?m)^\d+\. `)

// TestSwitch takes the steps of the switch to the default scheduler, and of the way back, in the page's order.
func TestSwitch(t *testing.T) {
	s := newBusySite(t)
	s.runSteps(t, []releaseStep{
		{"to the default scheduler", func() { s.switchBy("Switch to the default scheduler", "lender/first", defaultScheduler) }},
		{"back", func() { s.switchBy("Switch back to the second scheduler", "lender/second", bed.SchedulerName) }},
	})
	if t.Failed() {
		t.Log(s.shell("kubectl get pods -A -o wide; shikirictl get waiting -o wide || true"))
	}
}

// switchBy follows a section while the lender waits. Only its last step may evict, and only one borrower.
func (s *busySite) switchBy(heading, lender, scheduler string) {
	s.addLender(lender)
	steps := stepNumber.Split(s.section(installationPage, heading), -1)[1:]
	for i, step := range steps {
		if harms := s.watch.takeHarms(); len(harms) > 0 {
			s.t.Errorf("before step %d: %v", i+1, harms)
		}
		s.t.Log("step", i+1)
		s.takeStep(step)
		s.expectCeilingHolds()
		if i == 1 {
			s.exposeBorrowers(lender)
		}
	}
	if s.t.Failed() {
		return
	}
	s.awaitPhase(lender, "Running")
	var harms []string
	s.await("the watch shows the eviction", func() bool {
		harms = append(harms, s.watch.takeHarms()...)
		return len(harms) > 0
	})
	if len(harms) != 1 || !strings.HasPrefix(harms[0], "borrower/") {
		s.t.Errorf("the lender needed one borrower's GPUs, but %v", harms)
	}
	s.await("the service has only its new pod", func() bool { return len(s.podsOf("research/service")) == 1 })
	for _, workload := range []string{lender, "capped/excess"} {
		if got := s.podsOf(workload)[0].Spec.SchedulerName; got != scheduler {
			s.t.Errorf("%s uses %s", workload, got)
		}
	}
	s.expectSettled(scheduler)
}

// exposeBorrowers deletes their budget, and waits until shikirid has chosen a victim. From then on, only the values protect it.
func (s *busySite) exposeBorrowers(lender string) {
	noError(s.t, s.Admin.Delete(borrowersBudget+"/all"))
	s.awaitCtl(lender, "get", "reclaims")
}

// expectSettled checks that the scheduler has its NetworkPolicy, that the site has kept its values, and that doctor agrees.
func (s *busySite) expectSettled(scheduler string) {
	peer := map[string]string{defaultScheduler: "127.0.0.1/32", bed.SchedulerName: bed.SchedulerName}[scheduler]
	expectText(s.t, s.kubectl("-n", "shikiri-system", "get", "networkpolicy", "shikirid", "-o=jsonpath={.spec.ingress}"), peer)
	expectText(s.t, s.daemonFiles(), "own-operator")
	s.await("doctor reports no error or warning", func() bool {
		alarms := s.alarms()
		if len(alarms) > 0 {
			s.t.Logf("doctor reports %v", alarms)
		}
		return len(alarms) == 0
	})
}

// takeStep runs a step's blocks, and then does what its words and links say.
func (s *busySite) takeStep(step string) {
	printed, blocks := "", blocksOf(step)
	for _, block := range blocks {
		if block.language == "yaml" {
			s.editValues(block.text)
		} else {
			printed += s.shell(block.text)
		}
	}
	isUnderstood := len(blocks) > 0
	for _, action := range []struct {
		words string
		do    func()
	}{
		{"their earlier values", s.restoreValues},
		{"#change-a-value)", s.upgradeRelease},
		{"#configure-the-scheduler)", s.configureScheduler},
		{"Remove `schedulerName`", func() { s.removeSchedulerNames(printed) }},
		{"#replace-pending-pods)", func() { s.replacePods(printed) }},
		{"Guard every namespace", func() { s.awaitNewPodsUse(bed.SchedulerName) }},
		{"the configuration that it had before", func() { s.restartScheduler(kubeadmScheduler{}); s.awaitDefaultScheduler() }},
	} {
		if strings.Contains(step, action.words) {
			isUnderstood = true
			action.do()
		}
	}
	if !isUnderstood {
		s.t.Fatalf("the test cannot take this step: %s", step)
	}
}

// The site's own file had none of these values.
func (s *busySite) restoreValues() {
	for _, key := range []string{"reclaim", "repartition", "networkPolicy"} {
		delete(s.values, key)
	}
	s.saveValues()
}

func (s *busySite) upgradeRelease() {
	s.shell(blockWith(s.t, s.section("docs/guide/install.md", "Change a value"), "helm upgrade"))
	s.runJob()
	s.stopPod("shikirid") // Its volumes are copies, so only a new pod gets a new certificate.
	if s.values["topology"] != "default" {
		s.rollOut()
		s.awaitNewPodsUse(bed.SchedulerName)
		return
	}
	if _, runs := s.pods[bed.SchedulerName]; runs {
		s.stopPod(bed.SchedulerName)
		// A scheduler that kubelet stops gives up its lease, but this one was killed.
		noError(s.t, s.Admin.Delete("/apis/coordination.k8s.io/v1/namespaces/shikiri-system/leases/"+bed.SchedulerName))
	}
	s.rollDaemon()
	s.awaitNewPodsUse(defaultScheduler)
}

func (s *busySite) configureScheduler() {
	blocks := blocksOf(s.section(installationPage, configurePart))
	curl := slices.IndexFunc(blocks, func(block codeBlock) bool { return strings.HasPrefix(block.text, "curl ") })
	for _, block := range blocks[:curl] {
		s.shell(block.text)
	}
	s.copyFiles()
	expectText(s.t, s.shell("cd '"+s.root+schedulerFolder+"'\n"+blocks[curl].text), "HTTP/1.1 405")
	s.restartWithExtender()
	s.awaitDefaultScheduler()
}

func (s *busySite) removeSchedulerNames(listed string) {
	if listed != "research Deployment/service\n" {
		s.t.Fatalf("the page's command lists %q", listed)
	}
	s.kubectl("-n", "research", "patch", "deployment", "service", "-p", "spec: {template: {spec: {schedulerName: null}}}")
	s.kubectl("-n", "research", "rollout", "status", "deployment", "service", "--timeout=4m")
}

// replacePods evicts the pods in kubectl's table, and waits until a scheduler has tried their replacements.
func (s *busySite) replacePods(table string) {
	for _, row := range strings.Split(strings.TrimSpace(table), "\n")[1:] {
		namespace, name := strings.Fields(row)[0], strings.Fields(row)[1]
		path := "/api/v1/namespaces/" + namespace + "/pods/" + name
		if namespace == "shikiri-system" { // The page means only the pods with GPUs.
			continue
		}
		var pod kube.Pod
		noError(s.t, s.Admin.Get(path, &pod))
		noError(s.t, s.Admin.Create(path+"/eviction", object{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": kube.Meta{Name: name}}, nil))
		s.await(pod.Key()+" is gone", func() bool { return s.Admin.Get(path, nil) != nil })
		s.verdictOn(workloadOfPod(pod))
	}
}
