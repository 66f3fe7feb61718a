package suite

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/cluster"
	"shikiri.dev/e2e/gpu"
)

// The cluster's own scheduler, with the files that the README's configuration names.
const ownScheduler = `{"automountServiceAccountToken": false,
  "containers": [{"name": "own-scheduler", "command": ["controlplane", "scheduler", "--config=/etc/kubernetes/config.yaml", "--secure-port=0"],
    "volumeMounts": [{"name": "config", "mountPath": "/etc/kubernetes"}, {"name": "tls", "mountPath": "/etc/shikiri/tls"}]}],
  "volumes": [{"name": "config", "secret": {"secretName": "own-scheduler"}}, {"name": "tls", "secret": {"secretName": "shikiri-client"}}]}`

// allowLoopbackService lets the Service have the pod's address, because no kube-proxy runs.
func (r *helmRelease) allowLoopbackService() {
	noError(r.t, r.Admin.Create("/apis/networking.k8s.io/v1/servicecidrs",
		object{"metadata": object{"name": "loopback"}, "spec": object{"cidrs": []string{"127.1.0.0/16"}}}, nil))
	probe := object{"metadata": object{"name": "probe"}, "spec": object{"clusterIP": "127.1.1.0", "ports": []object{{"port": 1}}}}
	bed.Await(r.t, "the range is in effect", bed.Patience, func() bool {
		return r.Admin.Create("/api/v1/namespaces/research/services", probe, nil) == nil
	})
}

// TestReadmeRegistersTheExtender runs kube-scheduler with the unchanged output of the README's command.
func TestReadmeRegistersTheExtender(t *testing.T) {
	r := newHelmRelease(t)
	readme := strings.ReplaceAll(contentOf(t, inSource("README.md")), "CLUSTER-IP", r.podIP)
	words := func(pattern string) []string { return strings.Fields(regexp.MustCompile(pattern).FindString(readme)) }
	r.allowLoopbackService()
	_, section, _ := strings.Cut(readme, "\n## Register the extender\n")
	values := r.Folder + "/values.yaml"
	noError(t, os.WriteFile(values, []byte(fence.FindStringSubmatch(section)[3]), 0o600))
	r.deploy("install", "-f", values, "--create-namespace")
	r.runJob()
	r.rollDaemon()

	kubeconfig := r.Folder + "/scheduler.conf"
	noError(t, cluster.Kubeconfig{Server: r.Server, CA: r.CA.PEM, Token: r.SchedulerToken}.Write(kubeconfig))
	files := object{"config.yaml": r.ctl(words("scheduler-config.*")...), "scheduler.conf": contentOf(t, kubeconfig)}
	noError(t, r.Admin.Create(systemCore+"secrets", object{"metadata": object{"name": "own-scheduler"}, "stringData": files}, nil))
	container, err := r.runtime.Create(r.schedulerImage, json.RawMessage(ownScheduler))
	noError(t, err)
	scheduler, err := container.Start()
	noError(t, err)
	t.Cleanup(scheduler.Kill)

	r.kubectl("label", "namespace", "research", "shikiri.dev/guarded=true")
	r.awaitAdmission("other", "")
	noError(t, r.Admin.Create(researchPods, bed.NewPod("research", "train", gpu.Card, 1, bed.By("")), nil))
	r.awaitBound("train")
}

// TestAnInstalledChartKeepsItsAddress changes the topology after the install, in the README's order.
func TestAnInstalledChartKeepsItsAddress(t *testing.T) {
	r := newHelmRelease(t)
	r.deploy("install", "--create-namespace")
	r.runJob()
	r.kubectl("label", "namespace", "research", "shikiri.dev/guarded=true")
	var service struct{ Spec struct{ ClusterIP string } }
	noError(t, r.Admin.Get(systemCore+"services/shikiri", &service))
	address := service.Spec.ClusterIP

	r.expectRefusal("set service.clusterIP to "+address, "--set=topology=default,service.clusterIP=192.0.2.1")
	expectText(t, r.helm("status", "shikiri"), "REVISION: 1")

	r.deploy("upgrade", "--set=topology=default,service.clusterIP="+address)
	r.runJob()
	noError(t, r.certificate("shikiri-serving").Leaf.VerifyHostname(address))
	r.awaitAdmission("", "default-scheduler")
}
