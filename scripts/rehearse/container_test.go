package rehearse

import (
	"archive/tar"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/rehearse/machine"
)

// An image is the layer and configuration of a container image.
type image struct {
	file   string
	layer  string
	config struct {
		User                 string
		Env, Entrypoint, Cmd []string
		Volumes              map[string]struct{}
		Healthcheck          struct{ Test []string }
	}
}

func readImage(t *testing.T) *image {
	t.Helper()
	i := &image{file: builtPackage(t, "rondo-image-*.tar")}
	var manifest []struct {
		Config string
		Layers []string
	}
	readFromTar(t, i.file, "manifest.json", &manifest)
	if len(manifest) != 1 || len(manifest[0].Layers) != 1 {
		t.Fatalf("the image has the manifest %+v", manifest)
	}
	i.layer = manifest[0].Layers[0]
	readFromTar(t, i.file, manifest[0].Config, &struct{ Config any }{&i.config})
	return i
}

func readFromTar(t *testing.T, path, name string, into any) {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for archive := tar.NewReader(f); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			t.Fatalf("%s has no %s", path, name)
		}
		if err != nil {
			t.Fatal(err)
		}
		if header.Name == name {
			if err := json.NewDecoder(archive).Decode(into); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			return
		}
	}
}

// A container runs an image on a machine, using systemd in place of a container engine:
// read-only except for its volume, as the image's user, with no capabilities.
type container struct {
	m       *machine.Machine
	image   *image
	args    []string          // overrides the image's CMD
	env     map[string]string // added to the image's environment
	secrets string            // directory on the machine to mount at /tls
}

// create unpacks the image and creates a volume owned by volumeOwner.
func (c *container) create(t *testing.T, volumeOwner string) {
	t.Helper()
	copyTo(t, c.m, c.image.file)
	runOn(t, c.m, `
		sudo mkdir -p /srv/image /srv/volume /srv/image/tls
		tar -xOf rondo-image-*.tar `+c.image.layer+` | sudo tar -xz -C /srv/image
		sudo chown `+volumeOwner+` /srv/volume
		sudo chmod 2770 /srv/volume`)
}

// run runs command in the container. It waits for the command to exit unless main is true.
func (c *container) run(t *testing.T, main bool, command ...string) (string, error) {
	t.Helper()
	user, group, _ := strings.Cut(c.image.config.User, ":")
	line := []string{
		"sudo", "systemd-run", "--quiet", "--collect", "--property=RootDirectory=/srv/image", "--property=MountAPIVFS=yes", "--property=ProtectSystem=strict",
		"--property=User=" + user, "--property=Group=" + group, "--property=CapabilityBoundingSet=", "--property=NoNewPrivileges=yes", "--property=PrivateDevices=yes",
		"--property=BindReadOnlyPaths=/etc/hosts", "--property=BindPaths=/srv/volume:/data",
	}
	if c.secrets != "" {
		line = append(line, "--property=BindReadOnlyPaths="+c.secrets+":/tls")
	}
	if main {
		line = append(line, "--unit=container", "--service-type=exec")
	} else {
		line = append(line, "--pipe", "--wait")
	}
	for _, pair := range c.image.config.Env {
		line = append(line, "--setenv="+pair)
	}
	for _, name := range slices.Sorted(maps.Keys(c.env)) {
		line = append(line, "--setenv="+name+"="+c.env[name])
	}
	return c.m.Run(shellQuote(append(append(line, "--"), command...)))
}

// shellQuote joins words into a shell command line, quoting each.
func shellQuote(words []string) string {
	var line strings.Builder
	for _, word := range words {
		line.WriteString("'" + strings.ReplaceAll(word, "'", `'\''`) + "' ")
	}
	return line.String()
}

func (c *container) start(t *testing.T) {
	t.Helper()
	args := c.args
	if args == nil {
		args = c.image.config.Cmd
	}
	if _, err := c.run(t, true, append(slices.Clone(c.image.config.Entrypoint), args...)...); err != nil {
		t.Fatal(err)
	}
}

// log returns the end of the container's log, for failure messages.
func (c *container) log() string {
	out, err := c.m.Run("journalctl --no-pager --unit container | tail -n 30")
	return fmt.Sprintf("%s: %s (%v)", c.m.Name, out, err)
}

// awaitHealthyCluster waits until the first container reports all containers as healthy members.
func awaitHealthyCluster(t *testing.T, containers []*container) {
	t.Helper()
	out, err := containers[0].run(t, false, "/usr/bin/rondo", "cluster", "status", "--check", "--wait", "60s")
	// Two spaces match the HEALTH column but not the summary line.
	if healthy := strings.Count(out, "  healthy"); err != nil || healthy != len(containers) {
		t.Errorf("%d of %d nodes are healthy: %v\n%s", healthy, len(containers), err, out)
		for _, c := range containers {
			t.Log(c.log())
		}
	}
}
