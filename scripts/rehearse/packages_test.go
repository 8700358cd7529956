package rehearse

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

const (
	deploy    = "../../deploy"
	manualDir = "../../httpapi/manual"
)

// packages builds the release artifacts once for all tests and returns their directory. RONDO_TEST_PACKAGES may name
// an earlier output of scripts/package instead.
var packages = sync.OnceValues(func() (string, error) {
	if dir := os.Getenv("RONDO_TEST_PACKAGES"); dir != "" {
		return dir, nil
	}
	return buildPackages(filepath.Join(scratch, "packages"))
})

// scratch is a temporary directory shared by the tests.
var scratch string

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "rondo-rehearse")
	if err != nil {
		panic(err)
	}
	scratch = dir
	code := m.Run()
	_ = os.RemoveAll(dir)
	os.Exit(code)
}

func buildPackages(into string) (string, error) {
	cmd := exec.Command("../package", "--arch", runtime.GOARCH, into)
	if tier.Current() < tier.All {
		cmd.Args = append(cmd.Args, "--only-deb")
	}
	cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr
	return into, cmd.Run()
}

// builtPackage returns the path of the one artifact that matches pattern.
func builtPackage(t *testing.T, pattern string) string {
	t.Helper()
	dir, err := packages()
	if err != nil {
		t.Fatalf("scripts/package: %v", err)
	}
	found, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil || len(found) != 1 {
		t.Fatalf("scripts/package has built %q as %s, want one file (%v)", found, pattern, err)
	}
	return found[0]
}

// skipUnlessStrict skips the test because the host lacks a prerequisite, or fails it if
// RONDO_TEST_STRICT is 1.
func skipUnlessStrict(t *testing.T, why string) {
	t.Helper()
	if os.Getenv("RONDO_TEST_STRICT") == "1" {
		t.Fatal(why)
	}
	t.Skip(why)
}
