package suite

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"shikiri.dev/e2e/bed"
	"shikiri.dev/e2e/cluster"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
	"shikiri.dev/e2e/proc"
	"shikiri.dev/e2e/sandbox"
)

const (
	serviceHost  = "shikiri.shikiri-system.svc"
	systemCore   = "/api/v1/namespaces/shikiri-system/"
	systemApps   = "/apis/apps/v1/namespaces/shikiri-system/"
	systemBatch  = "/apis/batch/v1/namespaces/shikiri-system/"
	researchPods = "/api/v1/namespaces/research/pods"

	podSecurityLabel = "pod-security.kubernetes.io/enforce"
)

type podTemplate struct{ Metadata, Spec json.RawMessage }

type templated struct {
	Spec struct{ Template podTemplate }
}

type deployedPod struct {
	template  string
	port      string
	container *sandbox.Container
	process   *proc.Process
}

// helmRelease is an empty cluster with Helm. It stands in for the workload controllers and kubelet.
type helmRelease struct {
	*cluster.ControlPlane
	t                     *testing.T
	helmPath, podIP       string
	kubectlPath           string // found at its first use
	runtime               sandbox.Runtime
	image, schedulerImage sandbox.Image
	pods                  map[string]deployedPod
}

func newHelmRelease(t *testing.T, moreNodes ...kubelet.Node) *helmRelease {
	if out, err := exec.Command("unshare", "--user", "--map-root-user", "--mount", "true").CombinedOutput(); err != nil {
		t.Skipf("running the image needs user namespaces: %s", out)
	}
	folder, err := os.MkdirTemp(os.Getenv("SHIKIRI_E2E_FOLDER"), t.Name())
	noError(t, err)
	plane, err := cluster.Start(os.Getenv("SHIKIRI_E2E_CONTROLPLANE"), folder)
	noError(t, err)
	t.Cleanup(plane.Stop)
	noError(t, cluster.Kubeconfig{Server: plane.Server, CA: plane.CA.PEM, Token: plane.AdminToken}.Write(folder+"/kubeconfig"))
	t.Setenv("KUBECACHEDIR", folder+"/cache")

	// With a loopback address of their own, the pods can keep their ports.
	r := &helmRelease{ControlPlane: plane, t: t, helmPath: outputOf(t, inSource("test/tool.sh"), "helm"),
		podIP: fmt.Sprintf("127.1.%d.%d", rand.N(256), 1+rand.N(254)), pods: map[string]deployedPod{}}
	r.runtime = sandbox.Runtime{Plane: plane, Namespace: "shikiri-system", Hosts: r.podIP + " " + serviceHost + "\n"}
	if bed.Lag(t) > 0 {
		proxied := *plane
		proxied.Server = bed.StartProxy(t, plane, folder).URL()
		r.runtime.Plane = &proxied
	}
	r.image, _, _ = unpackImage(t)
	r.schedulerImage = sandbox.Image{Root: t.TempDir(), Path: "/"}
	outputOf(t, "cp", plane.Binary, r.schedulerImage.Root+"/controlplane")
	t.Cleanup(r.stopPods)
	go r.runtime.RunHooks(t.Context(), r.image, func(err error) { t.Error(err) })

	fleet := kubelet.Start(t.Context(), r.Admin, kubelet.Distributed, 1)
	for _, one := range append(moreNodes, node("gpu", gpu.Whole(8))) {
		noError(t, fleet.Add(one))
	}
	for name, level := range map[string]string{"research": "baseline", "restricted": "restricted"} {
		labels := map[string]string{podSecurityLabel: level}
		noError(t, r.Admin.Create("/api/v1/namespaces", object{"metadata": kube.Meta{Name: name, Labels: labels}}, nil))
	}
	isDefault := object{"storageclass.kubernetes.io/is-default-class": "true"}
	noError(t, r.Admin.Create("/apis/storage.k8s.io/v1/storageclasses",
		object{"metadata": object{"name": "standard", "annotations": isDefault}, "provisioner": "example.com/none"}, nil))
	return r
}

func (r *helmRelease) helm(args ...string) string {
	r.t.Helper()
	return outputOf(r.t, append([]string{r.helmPath, "--kubeconfig", r.Folder + "/kubeconfig", "-n", "shikiri-system"}, args...)...)
}

// deploy installs or upgrades the chart with the values of the quick start.
func (r *helmRelease) deploy(verb string, flags ...string) string {
	r.t.Helper()
	return r.helm(append([]string{verb, "shikiri", inSource("deploy/chart"),
		"--set", "image.repository=registry.example.com/shikiri", "--set", "tenants.research.namespaces={research}"}, flags...)...)
}

// refusal is what Helm prints for an installation or an upgrade that must fail.
func (r *helmRelease) refusal(verb string, flags ...string) string {
	r.t.Helper()
	out, err := exec.Command(r.helmPath, append([]string{"--kubeconfig", r.Folder + "/kubeconfig", "-n", "shikiri-system",
		verb, "shikiri", inSource("deploy/chart"), "--set=image.repository=shikiri"}, flags...)...).CombinedOutput()
	if err == nil {
		r.t.Fatalf("helm %s %v succeeded", verb, flags)
	}
	return string(out)
}

func (r *helmRelease) expectRefusal(message string, flags ...string) {
	r.t.Helper()
	expectText(r.t, r.refusal("upgrade", flags...), message)
}

func (r *helmRelease) readObjects(pattern string) (objects []object) {
	files, err := filepath.Glob(inSource(pattern))
	noError(r.t, err)
	for _, file := range files {
		documents, err := r.Documents([]byte(contentOf(r.t, file)))
		noError(r.t, err)
		objects = append(objects, documents...)
	}
	return objects
}

func (r *helmRelease) expectRestricted(podSpec any) {
	r.t.Helper()
	pod := object{"metadata": object{"name": "pod"}, "spec": podSpec}
	noError(r.t, r.Admin.Create("/api/v1/namespaces/restricted/pods?dryRun=All", pod, nil))
}

func (r *helmRelease) create(image sandbox.Image, template podTemplate) *sandbox.Container {
	r.t.Helper()
	r.expectRestricted(template.Spec)
	created, err := r.runtime.Create(image, template.Spec)
	noError(r.t, err)
	return created
}

func (r *helmRelease) runJob() string {
	r.t.Helper()
	var jobs struct{ Items []templated }
	if noError(r.t, r.Admin.Get(systemBatch+"jobs", &jobs)); len(jobs.Items) != 1 {
		r.t.Fatalf("%d Jobs", len(jobs.Items))
	}
	job := r.create(r.image, jobs.Items[0].Spec.Template)
	return outputOf(r.t, job.Exec(job.Command...)...)
}

func (r *helmRelease) cronJob() *sandbox.Container {
	var cronJob struct {
		Spec struct{ JobTemplate templated }
	}
	noError(r.t, r.Admin.Get(systemBatch+"cronjobs/shikiri-certs", &cronJob))
	return r.create(r.image, cronJob.Spec.JobTemplate.Spec.Template)
}

func (r *helmRelease) template(name string) podTemplate {
	var deployment templated
	noError(r.t, r.Admin.Get(systemApps+"deployments/"+name, &deployment))
	return deployment.Spec.Template
}

func (r *helmRelease) listens(port string) bool {
	connection, err := net.Dial("tcp", net.JoinHostPort(r.podIP, port))
	return err == nil && connection.Close() == nil
}

func (r *helmRelease) stopPod(name string) {
	if pod, found := r.pods[name]; found {
		delete(r.pods, name)
		pod.process.Kill()
		bed.Await(r.t, name+" stops", bed.Patience, func() bool { return !r.listens(pod.port) })
	}
}

func (r *helmRelease) stopPods() {
	for name := range r.pods {
		r.stopPod(name)
	}
}

// roll replaces a Deployment's pod only if its template changed.
func (r *helmRelease) roll(name string, image sandbox.Image, port string, flags ...string) {
	template := r.template(name)
	text := string(template.Metadata) + string(template.Spec)
	if r.pods[name].template == text {
		return
	}
	r.stopPod(name)
	created := r.create(image, template)
	if created.Command[0] == "kube-scheduler" {
		created.Command = append([]string{"controlplane", "scheduler"}, created.Command[1:]...)
	}
	process, err := created.Start(flags...)
	noError(r.t, err)
	r.pods[name] = deployedPod{text, port, created, process}
	bed.Await(r.t, name+" listens", bed.Patience, func() bool { return !process.Alive() || r.listens(port) })
	if !process.Alive() {
		r.t.Fatal(contentOf(r.t, process.Log))
	}
}

func (r *helmRelease) rollDaemon() {
	r.roll("shikirid", r.image, "8444", "--listen", r.podIP+":8443", "--admin-listen", r.podIP+":8444")
	bed.Await(r.t, "shikirid is ready", bed.Patience, func() bool {
		_, err := r.tryCtl("probe", "readyz")
		return err == nil
	})
}

func (r *helmRelease) rollOut() {
	r.rollDaemon()
	r.roll("shikiri-scheduler", r.schedulerImage, "10259", "--bind-address", r.podIP)
}

// tryCtl runs the image's shikirictl, which resolves the Service's name, as an administrator.
func (r *helmRelease) tryCtl(args ...string) (string, error) {
	argv := r.pods["shikirid"].container.Exec("shikirictl", "--server", "https://"+serviceHost+":8444",
		"--ca", "/etc/shikiri/tls/ca.crt", "--token-file", "-")
	command := exec.Command(argv[0], append(argv[1:], args...)...)
	command.Stdin = strings.NewReader(r.AdminToken)
	out, err := command.CombinedOutput()
	return string(out), err
}

func (r *helmRelease) ctl(args ...string) string {
	r.t.Helper()
	out, err := r.tryCtl(args...)
	if err != nil {
		r.t.Fatalf("shikirictl %v: %v: %s", args, err, out)
	}
	return out
}
