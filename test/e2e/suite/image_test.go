package suite

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"shikiri.dev/e2e/sandbox"
)

func inSource(path string) string { return filepath.Join(os.Getenv("SHIKIRI_SOURCE"), path) }

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// outputOf runs a command that must succeed.
func outputOf(t *testing.T, argv ...string) string {
	t.Helper()
	var stderr bytes.Buffer
	command := exec.Command(argv[0], argv[1:]...)
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s%s", argv, err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}

func contentOf(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	noError(t, err)
	return string(content)
}

func expectText(t *testing.T, text, wanted string) {
	t.Helper()
	if !strings.Contains(text, wanted) {
		t.Fatalf("%q is not in:\n%s", wanted, text)
	}
}

// imageArchive builds the image once for all tests.
func imageArchive(t *testing.T) string {
	archive := filepath.Join(os.Getenv("SHIKIRI_E2E_FOLDER"), "image.tar")
	if _, err := os.Stat(archive); err != nil {
		outputOf(t, inSource("deploy/image/build.sh"), "--build", os.Getenv("SHIKIRI_BUILD"), archive)
	}
	return archive
}

type imageConfig struct {
	User            string
	Env, Entrypoint []string
	Labels          map[string]string
}

func unpackImage(t *testing.T) (image sandbox.Image, tag string, config imageConfig) {
	layout, root := t.TempDir(), filepath.Join(t.TempDir(), "root")
	outputOf(t, "tar", "-xf", imageArchive(t), "-C", layout)
	tag = outputOf(t, "umoci", "list", "--layout", layout)
	outputOf(t, "umoci", "raw", "unpack", "--rootless", "--image", layout+":"+tag, root)
	inspected := outputOf(t, "skopeo", "inspect", "--config", "oci:"+layout)
	noError(t, json.Unmarshal([]byte(inspected), &struct{ Config *imageConfig }{&config}))
	return sandbox.Image{Root: root, Path: strings.TrimPrefix(config.Env[0], "PATH=")}, tag, config
}

// startRegistry serves the push side of the OCI distribution API. It stores blobs by their
// computed digest, and manifests by their path.
func startRegistry(t *testing.T, stored *sync.Map) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.Header().Set("Location", "/upload")
		switch r.Method {
		case http.MethodHead:
			w.WriteHeader(http.StatusNotFound)
		case http.MethodPost, http.MethodPatch:
			stored.Store(fmt.Sprintf("sha256:%x", sha256.Sum256(body)), body)
			w.WriteHeader(http.StatusAccepted)
		case http.MethodPut:
			stored.Store(r.URL.Path, body)
			w.WriteHeader(http.StatusCreated)
		}
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestImage(t *testing.T) {
	image, tag, config := unpackImage(t)
	archive := contentOf(t, imageArchive(t))
	if len(archive) > 25<<20 {
		t.Errorf("the archive has %d bytes", len(archive))
	}
	programs := strings.Fields(outputOf(t, "find", image.Root, "-path", image.Root+"*bin/*", "-printf", "%f\n"))
	if slices.Sort(programs); !slices.Equal(programs, []string{"shikirictl", "shikirid"}) || config.User != "65532:65532" {
		t.Errorf("programs %v, user %s", programs, config.User)
	}
	expectText(t, contentOf(t, image.Root+"/etc/os-release"), "VERSION_ID=")
	expectText(t, contentOf(t, image.Root+"/var/lib/dpkg/status.d/libsqlite3-0"), "\nVersion: ")
	expectText(t, config.Labels["org.opencontainers.image.version"], tag)
	expectText(t, contentOf(t, inSource("deploy/chart/Chart.yaml")), "appVersion: "+tag+"\n")
	expectText(t, contentOf(t, inSource("deploy/image/Containerfile")),
		fmt.Sprintf("USER %s\nENV %s\nENTRYPOINT %q\n", config.User, config.Env[0], config.Entrypoint))

	var stored sync.Map
	again := filepath.Join(t.TempDir(), "again.tar")
	outputOf(t, inSource("deploy/image/build.sh"), "--build", os.Getenv("SHIKIRI_BUILD"), again,
		"--push", startRegistry(t, &stored)+"/team/shikiri", "--insecure")
	if contentOf(t, again) != archive {
		t.Error("a second build differs")
	}
	pushed, _ := stored.LoadOrStore("/v2/team/shikiri/manifests/"+tag, []byte{})
	var manifest struct{ Layers []struct{ Digest string } }
	noError(t, json.Unmarshal(pushed.([]byte), &manifest))
	if layer, found := stored.Load(manifest.Layers[0].Digest); !found || !strings.Contains(archive, string(layer.([]byte))) {
		t.Error("the registry lacks the archive's layer")
	}
}
