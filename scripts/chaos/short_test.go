package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/scripts/chaos/nemesis"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// asCommand is the variable that makes the test binary run as the chaos command, which saves
// building it.
const asCommand = "CHAOS_TEST_AS_COMMAND"

func TestMain(m *testing.M) {
	if os.Getenv(asCommand) != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// requireTestbed skips a test that starts nodes below the tier All, or if this machine cannot run them.
func requireTestbed(t *testing.T) {
	t.Helper()
	tier.Require(t, tier.All)
	if missing := testbed.MissingPrerequisite(); missing != "" {
		const why = "NO CHAOS: this machine lacks "
		if os.Getenv("RONDO_TEST_STRICT") == "1" {
			t.Fatal(why + missing)
		}
		t.Skip(why + missing)
	}
}

// runChaos runs the command, which creates the directories of its runs in dir. It returns the
// output and its last line.
func runChaos(t *testing.T, dir string, args ...string) (out, verdict string, err error) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, args...)
	cmd.Env = append(os.Environ(), asCommand+"=1", "TMPDIR="+dir)
	raw, err := cmd.CombinedOutput()
	out = string(bytes.TrimSpace(raw))
	return out, out[strings.LastIndex(out, "\n")+1:], err
}

// TestShortRunsCoverEveryFault runs --short against real processes, and checks in the saved histories that every
// kind of fault took effect in a run that passed. Long runs are started manually; see scripts/TESTING.md.
func TestShortRunsCoverEveryFault(t *testing.T) {
	requireTestbed(t)
	dir, err := os.MkdirTemp("", "rondo-chaos-test-") // kept if the test fails
	if err != nil {
		t.Fatal(err)
	}
	kinds := slices.Clone(nemesis.Kinds)
	out, verdict, err := runChaos(t, dir, "--short", "--keep", "--nemesis", strings.Join(kinds, ","),
		"--gray", "leader-port-closed", "--seed", fmt.Sprint(1+tier.Seed()))
	if err != nil || !strings.HasPrefix(verdict, "verdict: pass") {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Log(out)
	runs, err := filepath.Glob(filepath.Join(dir, "rondo-chaos-*"))
	if err != nil {
		t.Fatal(err)
	}
	injected := map[string]bool{}
	for _, saved := range runs {
		run, err := history.Load(saved)
		if err != nil {
			t.Fatal(err)
		}
		if !checker.CheckRun(run).Passed() {
			continue // the run was invalid and was repeated
		}
		for _, f := range run.Faults {
			injected[f.Kind] = injected[f.Kind] || !f.Missed
		}
	}
	if left := slices.DeleteFunc(kinds, func(kind string) bool { return injected[kind] }); len(left) > 0 {
		t.Fatalf("no run that passed injected %v", left)
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Error(err)
	}
}

func TestVoidRunPrintsWhyANodeExited(t *testing.T) {
	requireTestbed(t)
	const cause = "the port is taken"
	dir := t.TempDir()
	server := filepath.Join(dir, "server")
	release, err := released.Build(".", released.Newest()) // issues the certificates
	if err != nil {
		t.Fatal(err)
	}
	script := fmt.Sprintf("#!/bin/sh\n[ $1 = server ] || exec %q \"$@\"\necho %q >&2\nexit 2\n", release, cause)
	if err := os.WriteFile(server, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	out, verdict, err := runChaos(t, dir, "--binary", server, "--nemesis", nemesis.Delay)
	if err == nil || !strings.HasPrefix(verdict, "verdict: void") || !strings.Contains(verdict, "n1 exited") || !strings.Contains(verdict, "exit status 2") {
		t.Errorf("the command ends with %v and %q, want a void verdict that names the node and its exit status", err, verdict)
	}
	if !strings.Contains(out, "n1.log:\n    "+cause) {
		t.Errorf("the output lacks the node's log:\n%s", out)
	}
}

func TestVoidHistoryPrintsMinimumsAndExits(t *testing.T) {
	dir := t.TempDir()
	w := history.NewWriter(dir)
	w.WriteConfig(history.Config{Nemeses: []string{nemesis.Kill}, Rate: 100})
	w.AppendExit(history.Exit{Node: "n2", AtUs: 1e6, How: "exit status 2", Output: "an earlier exit\n"})
	w.AppendExit(history.Exit{Node: "n2", AtUs: 2e6, How: "exit status 1", Output: "starting\nthe disk is full\n"})
	w.WriteEnd(history.RunSummary{})
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	out, _, err := runChaos(t, dir, "--check", dir)
	for _, want := range []string{"void: 0 operations per second, need 100", "void: 0 faults of kind kill, need 1",
		"n2 exited after 2.0 s (exit status 1):\n    starting\n    the disk is full\n"} {
		if err == nil || !strings.Contains(out, want) {
			t.Errorf("the command ends with %v, want a failure and %q:\n%s", err, want, out)
		}
	}
}
