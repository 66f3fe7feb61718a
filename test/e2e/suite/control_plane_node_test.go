package suite

import (
	"encoding/json"
	"os"
	"testing"

	"shikiri.dev/e2e/cluster"
	"shikiri.dev/e2e/proc"
)

const (
	installationPage = "docs/reference/installation.md"
	configurePart    = "Configure the scheduler"

	schedulerKubeconfig = "/etc/kubernetes/scheduler.conf"
	schedulerFolder     = "/etc/kubernetes/shikiri"
)

// controlPlaneNode runs the cluster's own scheduler as a static pod, which can mount only the node's files.
type controlPlaneNode struct {
	*terminal
	root      string // This folder stands in for the node's root directory.
	scheduler *proc.Process
}

// kubeadmScheduler is the part `scheduler` of kubeadm's ClusterConfiguration.
type kubeadmScheduler struct {
	ExtraArgs    []struct{ Name, Value string }
	ExtraVolumes []hostVolume
}

type hostVolume struct{ Name, HostPath, MountPath string }

func newControlPlaneNode(t *testing.T, r *helmRelease) *controlPlaneNode {
	n := &controlPlaneNode{terminal: newTerminal(t, r), root: r.Folder + "/node"}
	noError(t, os.MkdirAll(n.root+schedulerFolder, 0o700))
	noError(t, cluster.Kubeconfig{Server: r.Server, CA: r.CA.PEM, Token: r.SchedulerToken}.Write(n.root+schedulerKubeconfig))
	t.Cleanup(n.stopScheduler)
	return n
}

func (n *controlPlaneNode) copyFiles() {
	n.shell("cp scheduler.yaml ca.crt client.crt client.key '" + n.root + schedulerFolder + "'")
}

func (n *controlPlaneNode) stopScheduler() {
	if n.scheduler != nil {
		n.scheduler.Kill()
	}
}

// restartScheduler builds the pod as kubeadm does. Leader election is off, so that a restart waits for no lease.
func (n *controlPlaneNode) restartScheduler(settings kubeadmScheduler) {
	command := []string{"controlplane", "scheduler", "--kubeconfig=" + schedulerKubeconfig, "--secure-port=0", "--leader-elect=false"}
	for _, arg := range settings.ExtraArgs {
		command = append(command, "--"+arg.Name+"="+arg.Value)
	}
	var volumes, mounts []object
	for _, volume := range append(settings.ExtraVolumes, hostVolume{"kubeconfig", schedulerKubeconfig, schedulerKubeconfig}) {
		volumes = append(volumes, object{"name": volume.Name, "hostPath": object{"path": n.root + volume.HostPath}})
		mounts = append(mounts, object{"name": volume.Name, "mountPath": volume.MountPath})
	}
	spec, err := json.Marshal(object{"automountServiceAccountToken": false, "volumes": volumes,
		"containers": []object{{"name": "own-scheduler", "command": command, "volumeMounts": mounts}}})
	noError(n.t, err)
	container, err := n.runtime.Create(n.schedulerImage, spec)
	noError(n.t, err)
	n.stopScheduler()
	n.scheduler, err = container.Start()
	noError(n.t, err)
}

// restartWithExtender uses the argument and the volume that the manual gives to kubeadm.
func (n *controlPlaneNode) restartWithExtender() {
	documents, err := n.Documents([]byte(blockWith(n.t, n.section(installationPage, "With kubeadm"), "extraArgs")))
	noError(n.t, err)
	text, err := json.Marshal(documents[0]["scheduler"])
	noError(n.t, err)
	var settings kubeadmScheduler
	noError(n.t, json.Unmarshal(text, &settings))
	n.restartScheduler(settings)
}
