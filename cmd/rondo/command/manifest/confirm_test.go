package manifest

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func TestApplyAsksBeforeItDeletes(t *testing.T) {
	canPrompt = func() bool { return true }
	t.Cleanup(func() { canPrompt = cli.IsInteractive })
	cluster, run := startFakeCluster(t)
	path := filepath.Join(t.TempDir(), "desk.yaml")
	for _, c := range []struct {
		file, answer, flag string
		applies            bool
	}{
		{"groups: {night: {name: Night}}", "", "--prune", true},
		{"groups: {}", "n\n", "--prune", false},
		{"groups: {}", "y\n", "--prune", true},
		{"retention: {closed_days: 365}", "", "--prune=false", false},
		{"retention: {closed_days: 365}", "", "--yes", true},
	} {
		if err := os.WriteFile(path, []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		cluster.writes = nil
		out, err := run(c.answer, "apply", "-f", path, c.flag)
		if errors.Is(err, cli.ErrDeclined) == c.applies || (len(cluster.writes) > 0) != c.applies {
			t.Errorf("%+v: %v after %v\n%s", c, err, cluster.writes, out)
		}
	}
}
