// Package site reads the reference site in deploy/example/site.
package site

import (
	"encoding/json"
	"os"
	"path/filepath"

	"shikiri.dev/e2e/cluster"
	"shikiri.dev/e2e/gpu"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/kubelet"
)

// Controllers run the site's workloads, delete their pods, maintain their PodDisruptionBudgets, and fill the roles view and edit.
const Controllers = "deployment-controller,replicaset-controller,job-controller,garbage-collector-controller," +
	"disruption-controller,namespace-controller,clusterrole-aggregation-controller"

// Nodes are those of a variant, which is the path of rename-off or rename-on.
func Nodes(plane *cluster.ControlPlane, variant string) ([]kubelet.Node, error) {
	var nodes []kubelet.Node
	for _, file := range []string{"../nodes.yaml", "nodes.yaml"} {
		var objects []kube.Node
		if err := Read(plane, filepath.Join(variant, file), &objects); err != nil {
			return nil, err
		}
		for _, node := range objects {
			nodes = append(nodes, kubelet.Node{Name: node.Metadata.Name, Shape: gpu.Described(node.Metadata.Labels, node.Status.Capacity)})
		}
	}
	return nodes, nil
}

// Read decodes a file's YAML documents into a slice.
func Read(plane *cluster.ControlPlane, file string, into any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	documents, err := plane.Documents(text)
	if err != nil {
		return err
	}
	if text, err = json.Marshal(documents); err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
