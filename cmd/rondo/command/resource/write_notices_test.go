package resource

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func TestEveryAgentFlagAcceptsAnAddress(t *testing.T) {
	var fields []catalog.Field
	for _, group := range groups {
		fields = append(fields, group.kind.Fields...)
		for _, a := range group.actions {
			fields = append(fields, a.fields...)
		}
	}
	for _, f := range fields {
		if f.CompletesFrom == "agents" && f.Flag != "" && !slices.Contains(cli.AgentFlags, f.Flag) {
			t.Errorf("--%s names an agent: add it to cli.AgentFlags", f.Flag)
		}
	}
}

// A token that may not list contacts can still write, but after an outage the text could be somebody's address.
func TestWriteAfterFailedAddressLookup(t *testing.T) {
	for _, c := range []struct {
		args             string
		status           int
		writes, exitCode int
	}{
		{"contact block +15550203", http.StatusForbidden, 1, cli.ExitOK},
		{"contact block +15550203 --timeout 50ms", http.StatusServiceUnavailable, 0, cli.ExitTimeout},
		{"contact erase +15550203 --timeout 50ms", http.StatusServiceUnavailable, 0, cli.ExitUsage},
	} {
		_, writes, err := runWithHandler(t, func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				w.WriteHeader(c.status)
			}
			_, _ = io.WriteString(w, `{}`)
		}, strings.Fields(c.args)...)
		exitCode := cli.ExitOK
		if err != nil {
			exitCode, _ = cli.ExitCode(err)
		}
		if len(writes) != c.writes || exitCode != c.exitCode {
			t.Errorf("rondo %s after status %d: exit code %d (%v), sent %+v", c.args, c.status, exitCode, err, writes)
		}
	}
}
