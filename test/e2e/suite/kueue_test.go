package suite

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kubelet"
)

const (
	visionJobs   = "/apis/batch/v1/namespaces/vision/jobs"
	productLabel = "nvidia.com/gpu.product"
)

// kueuePage is the YAML blocks of docs/guide/integrations.md#kueue.
type kueuePage struct {
	values, queues, configuration, job string
}

func readKueuePage(t *testing.T) kueuePage {
	text, err := os.ReadFile(inSource("docs/guide/integrations.md"))
	noError(t, err)
	_, section, _ := strings.Cut(string(text), "\n## Kueue\n")
	blocks := fence.FindAllStringSubmatch(section, -1)
	if len(blocks) != 4 {
		t.Fatalf("the page has %d blocks, and this test knows 4", len(blocks))
	}
	return kueuePage{blocks[0][3], blocks[1][3], blocks[2][3], blocks[3][3]}
}

func parseYAML(b *bed.Bed, text string) []object {
	documents, err := b.Documents([]byte(text))
	b.Must(err)
	return documents
}

// within follows a path of keys through nested objects.
func within(o object, keys ...string) object {
	for _, key := range keys {
		o = o[key].(object)
	}
	return o
}

// TestKueue follows docs/guide/integrations.md#kueue with Kueue's controller and the Job controller. The page's Job needs 8 of
// the 16 GPUs of its flavor.
func TestKueue(t *testing.T) {
	bed.FullOnly(t)
	page := readKueuePage(t)
	h200 := nodes("h200", 2, gpu.Whole(8))
	for i := range h200 {
		h200[i].Labels = map[string]string{productLabel: "NVIDIA-H200"}
	}
	b := bed.Make(t, bed.Setup{APIServer: []string{}, Nodes: append(h200, node("h100", gpu.Whole(8))),
		Tenants: []bed.Tenant{{Name: "vision"}, {Name: "other"}}})
	b.Must(b.Daemon.Apply(jsonOf(t, object{"apiVersion": "shikiri.dev/v1", "kind": "Tenant", "metadata": object{"name": "vision"},
		"spec": within(parseYAML(b, page.values)[0], "tenants", "vision")})))
	b.Must(b.StartControllers("job-controller"))
	startKueue(b, parseYAML(b, page.configuration)[0])
	for _, queue := range parseYAML(b, page.queues) {
		createOnceAccepted(b, kueuePath(queue), queue)
	}
	defer deleteJobs(b, visionJobs)

	// Kueue does not see these pods, which fill its flavor.
	fillers := runPods(b, "other", "filler", 2, gpus(8, bed.Selecting(productLabel, "NVIDIA-H200"))).bound()
	first := submitKueueJob(b, page, "first", "")
	bed.Await(t, "Kueue admits the first Job", bed.Patience, func() bool { return len(first.all()) == 4 })
	first.awaitRejection("")
	second := submitKueueJob(b, page, "second", "6s")
	bed.Never(t, "Kueue admits a Job before the first is ready", quiet, func() bool { return len(second.all()) > 0 })
	first.expectBound(0)

	endPods(b, fillers...)
	awaitBound(4, first)
	bed.Await(t, "Kueue admits the second Job", bed.Patience, func() bool { return len(second.all()) == 4 })
	third := submitKueueJob(b, page, "third", "")
	awaitBound(4, third)
	second.expectBound(0) // the quota of 16 was free only after it had finished
	for _, pod := range slices.Concat(first.all(), second.all(), third.all()) {
		if !strings.HasPrefix(pod.Spec.NodeName, "h200-") || pod.Metadata.Annotations["shikiri.dev/tenant"] != "vision" {
			t.Errorf("%s is on %q with annotations %v", pod.Key(), pod.Spec.NodeName, pod.Metadata.Annotations)
		}
	}
}

// submitKueueJob creates the page's Job under another name. Its pods run for that long, or until they are deleted.
func submitKueueJob(b *bed.Bed, page kueuePage, name, runFor string) podSet {
	job := parseYAML(b, page.job)[0]
	within(job, "metadata")["name"] = name
	within(job, "spec", "template")["metadata"] = object{"annotations": object{kubelet.RunFor: runFor}}
	createOnceAccepted(b, visionJobs, job)
	return podSet{b, "vision", name}
}

func kueuePath(o object) string {
	path := fmt.Sprint("/apis/", o["apiVersion"])
	if namespace, found := within(o, "metadata")["namespace"]; found {
		path += fmt.Sprint("/namespaces/", namespace)
	}
	return path + "/" + strings.ToLower(fmt.Sprint(o["kind"], "s"))
}

// createOnceAccepted retries, because Kueue's webhooks serve only some time after it has started.
func createOnceAccepted(b *bed.Bed, path string, o object) {
	var err error
	defer func() {
		if err != nil {
			b.T.Log(err)
		}
	}()
	bed.Await(b.T, path+" accepts the object", 2*bed.Patience, func() bool {
		err = b.Admin.Create(path, o, nil)
		return err == nil
	})
}
