package cluster

import (
	"bytes"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// TestDeletionIsPreviewedAndConfirmed checks that a person is asked and a script is not, and that both see the preview.
func TestDeletionIsPreviewedAndConfirmed(t *testing.T) {
	var written atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			written.Store(true)
		}
		_, _ = w.Write([]byte(`{"due":3,"contacts":50,"oldest_at":"2001-02-03T04:05:06Z","history_mib":1024,"used":{"history_mib":900}}`))
	}))
	defer server.Close()
	for args, preview := range map[string]string{
		"retention --closed 90":                 "Would archive and delete 3 closed conversations",
		"retention --closed 90 --archive none":  "Would delete 3 closed conversations",
		"retention --closed 90d --history 30d":  "3 closed conversations now.\nWould delete the events",
		"retention --history 30":                "from 2001-02-03 to",
		"retention --history 36500":             "No event is that old",
		"retention --inactive-contacts 30d":     "Would delete 50 contacts",
		"retention --inactive-contacts forever": "",
		"retention --closed forever":            "",
		"retention --history forever":           "",
		"limits --history-mib 100":              "oldest 800 MiB",
		"limits --history-mib 950":              "",
	} {
		for _, c := range []struct {
			isTerminal   bool
			answer, flag string
			declines     bool
		}{{false, "", "", false}, {true, "\n", "", true}, {true, "y\n", "", false}, {true, "", " --yes", false}} {
			written.Store(false)
			o := &options{servers: []string{server.URL}, timeout: defaultTimeout, format: formatText}
			o.canPrompt = func() bool { return c.isTerminal }
			cmd := &cobra.Command{SilenceUsage: true}
			cmd.AddCommand(o.retentionCommand(), o.limitsCommand())
			var stdout, stderr bytes.Buffer
			cmd.SetIn(strings.NewReader(c.answer))
			cmd.SetOut(&stdout)
			cmd.SetErr(&stderr)
			cmd.SetArgs(strings.Fields(args + c.flag))
			err := cmd.ExecuteContext(t.Context())
			declined := c.declines && preview != ""
			if errors.Is(err, cli.ErrDeclined) != declined || written.Load() == declined || !strings.Contains(stderr.String(), preview) {
				t.Errorf("%s, %+v: written: %v, error: %v\n%s", args, c, written.Load(), err, &stderr)
			}
		}
	}
}

func TestInvalidSettingIsRejectedBeforeThePreview(t *testing.T) {
	for _, args := range []string{
		"retention --closed 6", "retention --history 1", "retention --history 36501", "retention --inactive-contacts 36501",
		"limits --history-mib 1", "limits --history-mib 100 --idempotency-keys 5",
	} {
		out, writes, err := runCommand(t, 200, "{}", strings.Fields(args)...)
		if err == nil || !strings.Contains(err.Error(), "; use ") || len(writes) > 0 {
			t.Errorf("%s: %q, %q, %v", args, out, writes, err)
		}
	}
}
