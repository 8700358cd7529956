package tier

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// sampleCloneScript commits a small module with copies of the scripts that select tests.
const sampleCloneScript = `
commit() {
	mkdir -p "$(dirname "$1")"
	echo "package sample" >>"$1"
	git add .
	git -c user.name=Test -c user.email=test@example.com commit --quiet --message "$1"
}
git init --quiet --initial-branch=main
mkdir scripts
cp "$SCRIPTS/changed" "$SCRIPTS/results" scripts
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

// reusedSuitesScript saves results of --ci, calls change, and prints the suites that need not run again.
const reusedSuitesScript = `
tier=ci resume=true whole_tier=true release=false patterns=() have=1.26 GOFLAGS=''
campaign_seed=1 day=1 chosen_seed='' chosen_day='' work=.git
fail() { touch "$work/$1.failed"; save_result "$1"; }
suites=(lint unit simulation process faults)
. scripts/results
for suite in "${suites[@]}"; do touch "$(result_file "$suite")"; done
change
. scripts/results
for suite in "${suites[@]}"; do
	if can_reuse_result "$suite"; then echo "$suite"; fi
done
`

func TestResultsSurviveOnlyUnrelatedChanges(t *testing.T) {
	Require(t, CI)
	for change, want := range map[string]string{
		"true":                           "lint unit simulation process faults",
		"commit scripts/README.md":       "simulation process faults",
		"commit httpapi/manual/guide.md": "simulation faults",
		"commit cluster/a_test.go":       "process",
		"commit cmd/rondo/e2e/a_test.go": "simulation",
		"commit fsm/a.go":                "",
		"commit deploy/unknown.kind":     "",
		"touch untracked":                "",
		"have=1.27":                      "",
		"resume=false":                   "",
		"tier=all resume=false":          "lint",
		"tier=all fail unit":             "lint simulation process faults",
		"release=true":                   "lint unit simulation process",
	} {
		got := runInSampleClone(t, "change() { "+change+"; }"+reusedSuitesScript)
		if got != want {
			t.Errorf("after %q: got %q, want %q", change, got, want)
		}
	}
}

func TestContinueKeepsTheSeedAndDay(t *testing.T) {
	Require(t, CI)
	got := runInSampleClone(t, `
tier=all patterns=() chosen_seed='' chosen_day=''
. scripts/results
for run in "false 1 10" "true 2 20" "false 3 30"; do
	read -r resume campaign_seed day <<<"$run"
	remember_campaign
	echo "$campaign_seed/$day"
done`)
	if want := "1/10 1/10 3/30"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
