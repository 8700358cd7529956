package tier

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// sampleCloneScript commits a small module with a copy of the script that selects tests.
const sampleCloneScript = `
commit() {
	mkdir -p "$(dirname "$1")"
	echo "package sample" >>"$1"
	git add .
	git -c user.name=Test -c user.email=test@example.com commit --quiet --message "$1"
}
git init --quiet --initial-branch=main
mkdir scripts
cp "$SCRIPTS/changed" scripts
echo "module github.com/rondohq/rondo" >go.mod
commit rotation/ring.go
`

// runInSampleClone runs a shell script in a new clone, and returns the words of its output.
func runInSampleClone(t *testing.T, script string) string {
	t.Helper()
	scripts, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	shell := exec.Command("bash", "-euo", "pipefail", "-c", sampleCloneScript+script)
	shell.Dir = t.TempDir()
	shell.Env = append(shell.Environ(), "SCRIPTS="+scripts, "GIT_CONFIG_GLOBAL="+os.DevNull)
	output, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	return strings.Join(strings.Fields(string(output)), " ")
}

func TestChangedIncludesCommittedWork(t *testing.T) {
	Require(t, CI)
	const both = "./cluster ./fsm ./scripts/tidy"
	for _, c := range []struct{ name, setup, base, want string }{
		{"branch", "git switch --quiet --create work", "", both},
		{"remote", "git update-ref refs/remotes/origin/main HEAD", "", both},
		{"release", "echo released >.gitignore; mkdir scripts/released; git rev-parse HEAD >scripts/released/releases.go", "", both},
		{"named base", "true", "HEAD~1", "./cluster ./scripts/tidy"},
		{"no work", "true", "HEAD", ""},
	} {
		got := runInSampleClone(t, c.setup+"; commit fsm/a.go; commit cluster/a.go; scripts/changed --edited "+c.base)
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// runWithParts runs a shell script that has the functions of scripts/parts, and returns the words of its output.
func runWithParts(t *testing.T, script string) string {
	t.Helper()
	return runInSampleClone(t, `. "$SCRIPTS/parts"; `+script)
}

func TestCoveringParts(t *testing.T) {
	Require(t, CI)
	for packages, want := range map[string]string{
		"./scripts/faults ./scripts/tidy": "",
		"./httpapi/console":               "unit-httpapi race browser regressions dates faults-api fuzz",
		"./scripts/rehearse":              "race packages containers faults-api",
		"./cmd/rondo/check/verify":        "unit-routing race regressions dates faults-routing fuzz",
		"./cluster ./cmd/rondo": "unit-cluster unit-tools race simulation process chaos process-upgrades process-operations " +
			"process-integrations process-race regressions seeds dates faults-cluster faults-api fuzz",
	} {
		if got := runWithParts(t, `printf '%s\n' `+packages+` | list_covering_parts`); got != want {
			t.Errorf("%s: got %q, want %q", packages, got, want)
		}
	}
}

// TestEachPackageHasOnePartOfAFamily guards against planted bugs and tests that no part runs.
func TestEachPackageHasOnePartOfAFamily(t *testing.T) {
	Require(t, CI)
	const packages = "./cluster/wire ./cmd/rondo ./cmd/rondo/internal/month ./fsm ./httpapi ./rotation ./scripts/behaviour ./scripts/new"
	for _, family := range []string{"unit", "faults"} {
		got := runWithParts(t, `for part in $(list_suites all | grep ^`+family+`-); do
			printf '%s\n' `+packages+` | filter_packages "$part"
		done | LC_ALL=C sort`)
		if got != packages {
			t.Errorf("%s: got %q, want %q", family, got, packages)
		}
	}
}
