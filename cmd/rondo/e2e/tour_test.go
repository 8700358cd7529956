package e2e

import (
	"os"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestCLITour runs the tour in cli.md while the demo is running. Nothing in the tour may collide with the
// demo's resources.
func TestCLITour(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	page, err := os.ReadFile("../../../httpapi/manual/cli.md")
	if err != nil {
		t.Fatal(err)
	}
	_, tour, _ := strings.Cut(string(page), "## A tour")
	_, tour, _ = strings.Cut(tour, "```sh\n")
	tour, _, _ = strings.Cut(tour, "```")
	tour, _, ends := strings.Cut(tour, "rondo inbox watch ida") // this command never exits
	before, after, explains := strings.Cut(tour, "rondo explain ID")
	if !ends || !explains {
		t.Fatalf("cli.md has another tour:\n%s", tour)
	}
	script := `set -ex
rondo() { "$RONDO_PROGRAM" "$@"; }
` + before + `
ID=$(rondo conversation list --filter assignee=ida -o name)
CONTACT=$(rondo contact list --address +15550112 -o name)
rondo explain $ID` + strings.NewReplacer(" ID", " $ID", " CONTACT", " $CONTACT").Replace(after)

	c := startDevCluster(t, "--demo", "--nodes", "1", "--traffic", "1")
	p := startProcess(t, "the tour", []string{"RONDO_PROGRAM=" + rondoBinary, "RONDO_SERVERS=" + c.nodeAt(0).url}, "sh", "-c", script)
	if code := p.wait(t, timeout); code != 0 {
		t.Errorf("the tour ends with %d\n%s%s", code, p.stdout, p.stderr)
	}
}
