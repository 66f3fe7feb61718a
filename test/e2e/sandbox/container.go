// Package sandbox runs a pod template's container with bubblewrap: in a read-only root, with the
// template's command, environment, user, volumes and service account. All containers share the host's network.
package sandbox

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"shikiri.dev/e2e/cluster"
	"shikiri.dev/e2e/kube"
	"shikiri.dev/e2e/proc"
)

// ErrMissingKey means that kubelet would keep the pod in ContainerCreating.
var ErrMissingKey = errors.New("the pod needs a key that its Secret lacks")

// Image is an unpacked image.
type Image struct {
	Root string
	Path string // $PATH
}

// Runtime starts the containers of one namespace.
type Runtime struct {
	Plane     *cluster.ControlPlane
	Namespace string
	Hosts     string            // content of /etc/hosts
	Fields    map[string]string // the downward API's values, by field path
}

type volume struct {
	Name      string
	ConfigMap *struct{ Name string }
	Secret    *struct {
		SecretName string
		Optional   bool
		Items      []struct{ Key, Path string }
	}
	PersistentVolumeClaim *struct{ ClaimName string }
	EmptyDir              *struct{}
	HostPath              *struct{ Path string }
}

type envVar struct {
	Name, Value string
	ValueFrom   struct {
		FieldRef     *struct{ FieldPath string }
		SecretKeyRef *struct {
			Name, Key string
			Optional  bool
		}
	}
}

type podSpec struct {
	ServiceAccountName           string
	AutomountServiceAccountToken bool
	SecurityContext              struct{ RunAsUser, RunAsGroup int }
	Volumes                      []volume
	Containers                   []struct {
		Name          string
		Command, Args []string
		Env           []envVar
		VolumeMounts  []struct{ Name, MountPath string }
	}
}

// Container is ready to start. Its volumes are copies, which do not follow later changes.
type Container struct {
	Command []string

	name, folder string
	sandbox      []string
}

// Create prepares the first container of a PodSpec.
func (r Runtime) Create(image Image, spec json.RawMessage) (*Container, error) {
	pod := podSpec{AutomountServiceAccountToken: true}
	if err := json.Unmarshal(spec, &pod); err != nil {
		return nil, err
	}
	first := pod.Containers[0]
	server, serverErr := url.Parse(r.Plane.Server)
	account, accountErr := r.serviceAccount(pod)
	etc, etcErr := r.write(map[string][]byte{"hosts": []byte(r.Hosts)})
	if err := errors.Join(serverErr, accountErr, etcErr); err != nil {
		return nil, err
	}
	sandbox := []string{"bwrap", "--die-with-parent", "--unshare-user", "--cap-drop", "ALL",
		"--uid", fmt.Sprint(pod.SecurityContext.RunAsUser), "--gid", fmt.Sprint(pod.SecurityContext.RunAsGroup),
		"--clearenv", "--setenv", "PATH", image.Path,
		"--setenv", "KUBERNETES_SERVICE_HOST", server.Hostname(), "--setenv", "KUBERNETES_SERVICE_PORT", server.Port(),
		"--bind", image.Root, "/", "--ro-bind", "/proc", "/proc", "--dev", "/dev", "--ro-bind", etc + "/hosts", "/etc/hosts",
		"--ro-bind", account, "/var/run/secrets/kubernetes.io/serviceaccount"}
	command := append(first.Command, first.Args...)
	for _, variable := range first.Env {
		value, isSet, err := r.resolve(variable)
		if err != nil {
			return nil, err
		}
		if isSet {
			sandbox = append(sandbox, "--setenv", variable.Name, value)
			for i := range command {
				command[i] = strings.ReplaceAll(command[i], "$("+variable.Name+")", value)
			}
		}
	}
	binds := map[string][]string{}
	for _, v := range pod.Volumes {
		flag, source, err := r.volume(v)
		if err != nil {
			return nil, err
		}
		binds[v.Name] = []string{flag, source}
	}
	for _, mount := range first.VolumeMounts {
		sandbox = append(append(sandbox, binds[mount.Name]...), mount.MountPath)
	}
	return &Container{Command: command, name: first.Name, folder: r.Plane.Folder,
		sandbox: append(sandbox, "--remount-ro", "/")}, nil
}

// Exec is the command line that runs a command in the container.
func (c *Container) Exec(command ...string) []string {
	return append(append([]string{}, c.sandbox...), command...)
}

// Start runs the container's command with additional flags.
func (c *Container) Start(flags ...string) (*proc.Process, error) {
	return proc.Start(proc.Spec{Name: c.name, Folder: c.folder, Argv: append(c.Exec(c.Command...), flags...)})
}

func (r Runtime) path(resource, name string) string {
	return fmt.Sprintf("/api/v1/namespaces/%s/%s/%s", r.Namespace, resource, name)
}

func (r Runtime) resolve(variable envVar) (value string, isSet bool, err error) {
	if field := variable.ValueFrom.FieldRef; field != nil {
		return r.Fields[field.FieldPath], true, nil
	}
	ref := variable.ValueFrom.SecretKeyRef
	if ref == nil {
		return variable.Value, true, nil
	}
	var secret struct{ Data map[string][]byte }
	err = r.Plane.Admin.Get(r.path("secrets", ref.Name), &secret)
	data, isSet := secret.Data[ref.Key]
	if err == nil && !isSet && !ref.Optional {
		err = ErrMissingKey
	}
	return string(data), isSet, err
}

func (r Runtime) write(files map[string][]byte) (string, error) {
	folder, err := os.MkdirTemp(r.Plane.Folder, "volume")
	if err != nil {
		return "", err
	}
	for name, content := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(folder, name), content, 0o440))
	}
	return folder, err
}

func (r Runtime) serviceAccount(pod podSpec) (string, error) {
	if !pod.AutomountServiceAccountToken {
		return r.write(nil)
	}
	var answer struct{ Status struct{ Token string } }
	request := kube.Type{APIVersion: "authentication.k8s.io/v1", Kind: "TokenRequest"}
	if err := r.Plane.Admin.Create(r.path("serviceaccounts", pod.ServiceAccountName)+"/token", request, &answer); err != nil {
		return "", err
	}
	return r.write(map[string][]byte{"token": []byte(answer.Status.Token), "ca.crt": r.Plane.CA.PEM,
		"namespace": []byte(r.Namespace)})
}

// volume returns bubblewrap's flag and the directory. A claim keeps its data as long as its UID.
func (r Runtime) volume(v volume) (flag, source string, err error) {
	if v.HostPath != nil {
		return "--ro-bind", v.HostPath.Path, nil
	}
	if v.EmptyDir != nil {
		source, err = r.write(nil)
		return "--bind", source, err
	}
	if v.PersistentVolumeClaim == nil {
		files, err := r.files(v)
		if err == nil {
			source, err = r.write(files)
		}
		return "--ro-bind", source, err
	}
	var claim struct{ Metadata kube.Meta }
	if err := r.Plane.Admin.Get(r.path("persistentvolumeclaims", v.PersistentVolumeClaim.ClaimName), &claim); err != nil {
		return "", "", err
	}
	if claim.Metadata.DeletionTimestamp != nil {
		return "", "", errors.New("the claim is being deleted")
	}
	source = filepath.Join(r.Plane.Folder, "claim-"+claim.Metadata.UID)
	return "--bind", source, os.MkdirAll(source, 0o700)
}

func (r Runtime) files(v volume) (map[string][]byte, error) {
	files := map[string][]byte{}
	if v.ConfigMap != nil {
		var configMap struct{ Data map[string]string }
		err := r.Plane.Admin.Get(r.path("configmaps", v.ConfigMap.Name), &configMap)
		for key, text := range configMap.Data {
			files[key] = []byte(text)
		}
		return files, err
	}
	var secret struct{ Data map[string][]byte }
	err := r.Plane.Admin.Get(r.path("secrets", v.Secret.SecretName), &secret)
	if v.Secret.Optional && kube.Refused(err, http.StatusNotFound) {
		return files, nil
	}
	if err != nil || v.Secret.Items == nil {
		return secret.Data, err
	}
	for _, item := range v.Secret.Items {
		if files[item.Path] = secret.Data[item.Key]; files[item.Path] == nil {
			return nil, ErrMissingKey
		}
	}
	return files, nil
}
