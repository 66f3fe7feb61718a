package suite

import (
	"net/http"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
)

// A Queued pod starts on reserved GPUs once it has the deadline that explain names, and cannot get rid of that deadline.
func TestBackfill(t *testing.T) {
	b := bed.Make(t, bed.Setup{Direct: true, Nodes: nodes("n", 1, gpu.Whole(8)), Tenants: []bed.Tenant{lender, {Name: "red"}}})
	setDeadline := func(name string, seconds any) error {
		return b.Admin.Merge("/api/v1/namespaces/red/pods/"+name, object{"spec": object{"activeDeadlineSeconds": seconds}})
	}
	long := runPods(b, "red", "long", 1, gpus(1))
	large := submitPods(b, lender.Name, "large", 1, gpus(8))
	large.awaitRejection("")
	awaitExplanation(b, &large.all()[0], "state:Pending")
	small := submitPods(b, "red", "small", 2, gpus(1, bed.WithGrace(10)))
	small.awaitRejection("Queued")
	awaitExplanation(b, &small.all()[0], "activeDeadlineSeconds")
	if advice := string(b.Ctl("explain", "pod", "red/small-0")); !strings.Contains(advice, `"activeDeadlineSeconds":3890`) {
		t.Errorf("explain names no deadline:\n%s", advice)
	}
	b.Must(setDeadline("small-1", 3891))
	b.Must(setDeadline("small-0", 3890))
	awaitBound(1, small)
	small.expectBound(1)
	for _, seconds := range []any{3891, nil} {
		if err := setDeadline("small-0", seconds); !kube.Refused(err, http.StatusUnprocessableEntity) {
			t.Errorf("changing the deadline to %v: %v", seconds, err)
		}
	}
	endPods(b, append(long.bound(), small.bound()...)...)
	awaitBound(1, large)
}
