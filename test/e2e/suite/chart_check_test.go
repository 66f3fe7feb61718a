package suite

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// rejectTypo runs Helm with a value that only shikirid can tell is wrong.
func (r *helmRelease) rejectTypo(verb string, flags ...string) {
	out, err := exec.Command(r.helmPath, append([]string{"--kubeconfig", r.Folder + "/kubeconfig", "-n", "shikiri-system",
		verb, "shikiri", inSource("deploy/chart"), "--set=image.repository=shikiri,policy.queue.halfLife=2d"}, flags...)...).CombinedOutput()
	r.t.Logf("%s", out)
	if err == nil || !regexp.MustCompile(`halfLife.*not a duration`).Match(out) {
		r.t.Fatalf("helm %s must fail and say why: %v", verb, err)
	}
	var failed struct{ Items []templated }
	const checks = systemBatch + "jobs?labelSelector=app.kubernetes.io/name=shikiri-check"
	if noError(r.t, r.Admin.Get(checks, &failed)); len(failed.Items) != 1 {
		r.t.Fatalf("%d Jobs remain for their log", len(failed.Items))
	}
	r.expectRestricted(failed.Items[0].Spec.Template.Spec)
	noError(r.t, r.Admin.Delete(checks+"&propagationPolicy=Background")) // as its TTL would
}

func (r *helmRelease) daemonFiles() string {
	return r.kubectl("-n", "shikiri-system", "get", "configmap", "shikirid", "-o", "jsonpath={.data}")
}

func (r *helmRelease) ranHooks() bool {
	return strings.Contains(r.helm("status", "shikiri", "-o", "json"), `"phase":"Succeeded"`)
}

func (r *helmRelease) typo() {
	files, daemon := r.daemonFiles(), r.pods["shikirid"].process
	r.rejectTypo("upgrade", "--reuse-values")
	if r.rollOut(); !daemon.Alive() || r.daemonFiles() != files {
		r.t.Fatal("the failed upgrade changed shikirid")
	}
	r.submit("after-typo")
	r.awaitBound("after-typo")
}

// The manual's commands skip the check, so they must not take the values of the upgrade that it stopped.
func (r *helmRelease) emergencyAfterTypo() {
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(contentOf(r.t, inSource("docs/operations/emergencies.md")), 3)
	// No controller reports the pods as ready.
	script := strings.NewReplacer(" --wait", "", "deploy/chart", inSource("deploy/chart")).Replace(blocks[0][1] + blocks[2][1])
	outputOf(r.t, "env", "-C", r.t.TempDir(), "KUBECONFIG="+r.Folder+"/kubeconfig", "sh", "-ec", "PATH=$0:$1:$PATH\n"+script,
		filepath.Dir(r.helmPath), filepath.Dir(r.kubectlPath))
	if files := r.daemonFiles(); !strings.Contains(files, `mode: \"off\"`) || strings.Contains(files, "halfLife") {
		r.t.Error(files)
	}
	if r.ranHooks() {
		r.t.Error("the commands waited for the check")
	}
	expectText(r.t, r.daemonFiles(), `name: \"research\"`)
}
