package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/chaos/nemesis"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestFrozenLeaders freezes one leader after another, while it has a backlog of webhook requests and clients chain their saves.
// It catches the bugs of scripts/faults that let a former leader deliver, or an ETag cover a later write.
// A freeze, unlike a pause, lasts until the next leader has retried the failed requests.
func TestFrozenLeaders(t *testing.T) {
	requireTestbed(t)
	dir, err := os.MkdirTemp("", "rondo-chaos-test-") // kept if the test fails
	if err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(dir, "rondo")
	overlay := "-overlay=" + os.Getenv("RONDO_TEST_OVERLAY")
	build := exec.Command("go", "build", "-buildvcs=false", overlay, "-o", binary, "github.com/rondohq/rondo/cmd/rondo")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	out, verdict, err := runChaos(t, dir, "--binary", binary, "--nemesis", nemesis.Freeze, "--at-leader", "--forms",
		"--for", "40s", "--rate", "1", "--replicas", "0", "--seed", fmt.Sprint(1+tier.Seed()))
	if strings.HasPrefix(verdict, "verdict: void") {
		t.Fatalf("void: %s\n%s", verdict, out)
	}
	if err != nil {
		t.Fatalf("%s\n%s", verdict, out)
	}
	if err := os.RemoveAll(dir); err != nil {
		t.Error(err)
	}
}
