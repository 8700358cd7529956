package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
)

func TestMissingNodeConfigIsAnError(t *testing.T) {
	path := filepath.Join(t.TempDir(), "rondo.toml")
	t.Setenv(credentials.NodeConfigEnv, path)
	t.Setenv(cli.ServersEnv, startEchoServer(t, http.StatusOK))
	for _, command := range []string{"agent delete ana", "cluster status", "export", "recover"} {
		_, err := captureOutput(t, strings.Fields(command)...)
		if exitCodeOf(err) != cli.ExitUsage || !strings.Contains(err.Error(), path) {
			t.Errorf("rondo %s: got %v, want a usage error that names the file", command, err)
		}
	}
	for _, name := range []string{"init", "join", "version"} {
		cmd, _, _ := rootCommand().Find([]string{name})
		if err := checkNodeConfig(cmd, nil); err != nil {
			t.Errorf("rondo %s: %v", name, err)
		}
	}
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := captureOutput(t, "agent", "list", "-o", "json"); err != nil {
		t.Errorf("with the file: %v", err)
	}
}

func TestRootBuildsOnlyAsFarAsTheCommand(t *testing.T) {
	whole := rootCommand()
	for _, want := range whole.Commands() {
		got, _, err := rootCommand(want.Name()).Find([]string{want.Name()})
		if err != nil || got.Long != want.Long || got.UsageString() != want.UsageString() {
			t.Errorf("rondo %s differs from the command in the whole tree (%v)", want.Name(), err)
		}
	}
	all := len(whole.Commands())
	for first, want := range map[string]int{"version": 1, "man": all, "help": all, "__complete": all, "agents": all, "agnet": all} {
		if got := len(rootCommand(first).Commands()); got != want {
			t.Errorf("rondo %s: got %d commands, want %d", first, got, want)
		}
	}
}
