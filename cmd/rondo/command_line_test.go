package main

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// localCommands lists the commands that act on this machine and take no --server, with their subcommands.
var localCommands = []string{
	"rondo server", "rondo init", "rondo join", "rondo dev", "rondo tls", "rondo config", "rondo version",
	"rondo completion", "rondo help", "rondo man", "rondo snapshot inspect", "rondo restore", "rondo recover",
	"rondo preset list", "rondo preset show",
}

// TestClientCommandsAcceptServerFlag checks that every client command takes --server and the HTTPS flags,
// and that its help names the environment variable for each.
func TestClientCommandsAcceptServerFlag(t *testing.T) {
	var walk func(cmd *cobra.Command)
	walk = func(cmd *cobra.Command) {
		for _, own := range localCommands {
			if strings.HasPrefix(cmd.CommandPath()+" ", own+" ") {
				return
			}
		}
		if !cmd.HasSubCommands() {
			for flag, variable := range map[string]string{"server": cli.ServersEnv, "tls-ca": cli.TLSCAEnv, "tls-cert": cli.TLSCertEnv, "tls-key": cli.TLSKeyEnv} {
				if f := cmd.Flag(flag); f == nil || !strings.Contains(f.Usage, variable) {
					t.Errorf("%s: --%s is %+v", cmd.CommandPath(), flag, f)
				}
			}
		}
		for _, sub := range cmd.Commands() {
			walk(sub)
		}
	}
	walk(rootCommand())
}

// runInProcess executes a command line in this process.
func runInProcess(t *testing.T, args ...string) error {
	t.Helper()
	root := rootCommand()
	root.SetArgs(args)
	root.SetOut(t.Output())
	root.SetErr(t.Output())
	return root.ExecuteContext(t.Context())
}

// TestServersFromEnvironment checks that RONDO_SERVERS also works for commands that connect in their own way.
func TestServersFromEnvironment(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log.csv")
	if err := os.WriteFile(log, []byte("Case ID,Activity,Resource,Complete Timestamp\nc1,Take in charge ticket,Ann,2012/10/09 14:50:17.000\nc1,Closed,Ann,2012/10/09 15:50:17.000\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		{"conformance", "--case", "K7", "--reach", "1s"},
		{"replay", log, "--give-up-after", "1s"},
		{"snapshot", "save", filepath.Join(t.TempDir(), "snapshot")},
		{"cluster", "status"},
		{"agent", "list"},
	} {
		var requestCount atomic.Int64
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			requestCount.Add(1)
			http.Error(w, "not here", http.StatusNotFound)
		}))
		t.Setenv(cli.ServersEnv, s.URL)
		if err := runInProcess(t, args...); err == nil || requestCount.Load() == 0 {
			t.Errorf("rondo %v asked %d times: %v", args, requestCount.Load(), err)
		}
		s.Close()
	}
}

// TestUsageErrors checks that every command-line mistake exits with 2 and says what to do.
func TestUsageErrors(t *testing.T) {
	for line, want := range map[string]string{
		"agnet list":             "did you mean agent?",
		"agnet list -o json":     "did you mean agent?",
		"status":                 "rondo cluster status",
		"backup x":               "unknown command",
		"--nonsense":             "See: rondo --help",
		"cluster remvoe n1":      "did you mean remove?",
		"cluster status -o xml":  "use text, json or yaml",
		"cluster remove":         "Usage: rondo cluster remove ID",
		"dev --nodse 3":          "See: rondo dev --help",
		"server --port 1":        "See: rondo server --help",
		"replay":                 "Usage: rondo replay FILE.csv",
		"events --nonsense":      "See: rondo events --help",
		"snapshot sav f":         "unknown command",
		"agent list --nonsense":  "See: rondo agent list --help",
		"conformance --nonsense": "unknown flag",
		"version now":            "Usage: rondo version",

		"team add t --members a":    "did you mean create or members add?",
		"agent remove a":            "did you mean delete?",
		"contact delete kim":        "did you mean erase?",
		"snapshot create f":         "did you mean save?",
		"conversation reassign c a": "did you mean assign or transfer?",
		"lead assign l a":           "rondo conversation assign",
		"create team t":             "name the resource first",
	} {
		err := runInProcess(t, strings.Fields(line)...)
		var coded interface{ ExitCode() int }
		if !errors.As(err, &coded) || coded.ExitCode() != cli.ExitUsage || !strings.Contains(err.Error(), want) {
			t.Errorf("rondo %s: %v; want exit code 2 and %q", line, err, want)
		}
	}
}
