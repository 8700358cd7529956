package main

import (
	"os"
	"strings"
	"testing"
)

// The tour of cli.md is typed while the demo runs: nothing in it may meet what the demo has
// made already.
func TestCLITour(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../httpapi/manual/cli.md")
	if err != nil {
		t.Fatal(err)
	}
	_, tour, _ := strings.Cut(string(page), "## A tour")
	_, tour, _ = strings.Cut(tour, "```sh\n")
	tour, _, _ = strings.Cut(tour, "```")
	tour, _, ends := strings.Cut(tour, "rondo inbox watch ida") // which never ends
	before, after, explains := strings.Cut(tour, "rondo conversation explain ID")
	if !ends || !explains {
		t.Fatalf("cli.md has another tour:\n%s", tour)
	}
	script := `set -ex
rondo() { "$RONDO_PROGRAM" "$@"; }
` + before + `
ID=$(rondo conversation list --filter assignee=ida -o name)
CONTACT=$(rondo contact list -o name)
rondo conversation explain $ID` + strings.NewReplacer(" ID", " $ID", " CONTACT", " $CONTACT").Replace(after)

	c := startDevCluster(t, "--demo", "--nodes", "1")
	p := startProcess(t, "the tour", []string{"RONDO_PROGRAM=" + rondoBinary, "RONDO_SERVERS=" + c.nodeAt(0).url}, "sh", "-c", script)
	if code := p.wait(t, timeout); code != 0 {
		t.Errorf("the tour ends with %d\n%s%s", code, p.stdout, p.stderr)
	}
}
