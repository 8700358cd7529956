package e2e

import (
	"os/exec"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

const (
	consoleSources = "../../../httpapi/console"
	consoleTimeout = 90 * time.Minute // it only ends a hang: beside other suites on two CPUs, the full suite can take over 40 minutes
)

// TestConsole runs the console's browser tests against real nodes. CI runs only the main paths.
func TestConsole(t *testing.T) {
	tier.Require(t, tier.CI)
	browser := "chromium-headless-shell"
	if _, err := exec.LookPath("chromium"); err == nil {
		browser = "chromium"
	}
	for tool, from := range map[string]string{"node": "nodejs", "npm": "npm", browser: browser} {
		if _, err := exec.LookPath(tool); err != nil {
			skipOrFailIfMissing(t, "the web console was not tested because "+tool+" is not installed; run apt-get install "+from)
		}
	}
	t.Parallel()
	acquireClusterSlot(t)
	// npm ls fails if any dependency is missing or has another version.
	if err := exec.CommandContext(t.Context(), "npm", "ls", "--prefix", consoleSources).Run(); err != nil {
		cmd := exec.CommandContext(t.Context(), "npm", "ci", "--no-fund", "--no-audit")
		cmd.Dir = consoleSources
		if out, err := cmd.CombinedOutput(); err != nil {
			skipOrFailIfMissing(t, "the web console was not tested because npm ci failed (check the network connection): "+string(out))
		}
	}
	script := "test"
	if tier.Current() < tier.All {
		script = "main-paths"
	}
	tests := startProcess(t, "npm run "+script, []string{"RONDO_BINARY=" + rondoBinary}, "npm", "--prefix", consoleSources, "run", script)
	if code := tests.wait(t, consoleTimeout); code != 0 {
		t.Errorf("exit code %d\n%s\n%s", code, tests.stdout, tests.stderr)
	}
}
