package suite

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

type dryRunReport struct {
	Verdict string
	Pods    []prediction
	Caveats []string
}

func dryRun(b *bed.Bed, manifest any) (report dryRunReport) {
	b.T.Helper()
	b.Must(b.Daemon.DryRun(manifest, &report))
	return report
}

func jobOf(namespace string, pod object) object {
	return object{"apiVersion": "batch/v1", "kind": "Job", "metadata": object{"name": "job", "namespace": namespace},
		"spec": object{"template": object{"metadata": pod["metadata"], "spec": pod["spec"]}}}
}

type admissionCase struct {
	pod   object
	cause string // The dry run's detail or warning has these words. The API server admits a pod without a cause.
}

func admissionCases() map[string]admissionCase {
	one := limits(gpu.Card, 1)
	pair := func(resources object) object {
		return object{"terminationGracePeriodSeconds": 0,
			"containers": []object{container("a", resources), container("b", nil)}}
	}
	variable := object{"containers": []object{container("a", one, "env", []object{{"name": visibleDevices, "value": "0"}})}}
	return map[string]admissionCase{
		"the variable":                  {podSetting("all"), visibleDevices},
		"the variable beside a GPU":     {podWith(nil, variable), visibleDevices},
		"the annotation":                {annotated("nvidia.cdi.k8s.io/pod", "a"), "nvidia.cdi.k8s.io"},
		"nodeName":                      {podWith(one, object{"nodeName": "n-0"}), "with nodeName"},
		"no grace period":               {podWith(nil, pair(one)), "terminationGracePeriodSeconds"},
		"a third scheduler":             {podWith(one, object{"schedulerName": "volcano"}), "scheduler volcano"},
		"a plain GPU pod":               {podWith(one, nil), ""},
		"void":                          {podSetting("void"), ""},
		"a management device":           {annotated("nvidia.cdi.k8s.io/pod", "management.nvidia.com/gpu=all"), ""},
		"one container without grace":   {podWith(one, object{"terminationGracePeriodSeconds": 0}), ""},
		"nodeName without GPUs":         {podWith(nil, object{"nodeName": "n-0"}), ""},
		"no grace period without GPUs":  {podWith(nil, pair(nil)), ""},
		"another scheduler without GPU": {podWith(nil, object{"schedulerName": "volcano"}), ""},
	}
}

// The API server and shikirid each learn of a changed binding in their own time, so this waits for both.
func compareAdmission(b *bed.Bed, namespace string, denies, warns bool) {
	for name, c := range admissionCases() {
		b.Run(name, func(t *testing.T) {
			c.pod["spec"].(object)["restartPolicy"] = "Never"
			isRejected := denies && c.cause != ""
			bed.Await(t, fmt.Sprint("the API server's rejection is ", isRejected), bed.Patience, func() bool {
				err := b.Admin.Create("/api/v1/namespaces/"+namespace+"/pods?dryRun=All", c.pod, nil)
				return isRejected && kube.Refused(err, http.StatusUnprocessableEntity) || !isRejected && err == nil
			})
			var report dryRunReport
			bed.Await(t, "the dry run agrees", bed.Patience, func() bool {
				report = dryRun(b, jobOf(namespace, c.pod))
				return report.Verdict == map[bool]string{true: "Invalid", false: "Fits"}[isRejected]
			})
			_, warning, isWarned := strings.Cut(strings.Join(report.Caveats, "\n"), "admission rejects")
			if isWarned != (warns && c.cause != "") || isWarned && !strings.Contains(warning, c.cause) ||
				isRejected && !strings.Contains(report.Pods[0].Detail, c.cause) {
				t.Errorf("%+v", report)
			}
		})
	}
}

func TestDryRunsPredictAdmission(t *testing.T) {
	b := bed.Make(t, bed.Setup{Direct: true, Idle: true, Open: true, Tenants: strangers(), Nodes: nodes("n", 1, gpu.Whole(1))})
	b.Guard("red", true)
	b.Must(b.Daemon.Start())
	setAction := func(action string) {
		for _, name := range []string{guard, "shikiri-visible-devices", "shikiri-cdi-annotations"} {
			b.Must(b.Admin.Merge("/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings/"+name,
				object{"spec": object{"validationActions": []string{action}}}))
		}
	}
	b.Run("Deny", func(*testing.T) { compareAdmission(b, "red", true, false) })
	b.Run("exempt", func(*testing.T) { compareAdmission(b, "blue", false, false) })
	// Later tests share the API server.
	t.Cleanup(func() {
		setAction("Deny")
		for _, c := range admissionCases() {
			awaitAdmission(b, c.pod, c.cause == "")
		}
	})
	setAction("Warn")
	b.Run("Warn", func(*testing.T) { compareAdmission(b, "red", false, true) })
}
