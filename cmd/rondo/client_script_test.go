package main

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

// The scripts in testdata/client run client commands against one real cluster of
// three nodes, whose addresses are in $RONDO_SERVERS. They share it and run at once,
// so each uses names of its own. Nobody listens at $NOBODY, and $HOOK takes webhooks. Beyond the commands of TestCommandLineScripts they have
//
//	grab NAME               puts what the last command has said into $NAME
func TestClientScripts(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	hook := startWebhookSink(t)
	c := startDevWithEnv(t, []string{"RONDO_WEBHOOK_HOSTS=" + strings.TrimPrefix(hook, "http://")})
	var addresses []string
	for _, n := range c.nodes {
		addresses = append(addresses, n.url)
	}
	nobody := unreachableAddress(t)
	testscript.RunT(sequentialT{t}, testscript.Params{
		Dir: "testdata/client",
		Setup: func(env *testscript.Env) error {
			env.Setenv("GORACE", raceExitImmediately)
			env.Setenv("PATH", filepath.Dir(rondoBinary)+string(os.PathListSeparator)+env.Getenv("PATH"))
			env.Setenv("RONDO_SERVERS", strings.Join(addresses, ","))
			env.Setenv("NOBODY", "http://"+nobody)
			env.Setenv("HOOK", hook)
			env.Setenv("TZ", "UTC")
			setScheduleDateVariables(env)
			return nil
		},
		Cmds:                map[string]func(*testscript.TestScript, bool, []string){"exits": expectExitCode, "grab": captureOutputToEnv},
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
	})
}

// setScheduleDateVariables names days of three weeks to come, since a schedule knows nothing of the past.
// The first of them is one of d-ana, in the duty of schedules.txtar.
func setScheduleDateVariables(env *testscript.Env) {
	saturday := time.Date(2027, time.January, 9, 0, 0, 0, 0, time.UTC)
	for time.Until(saturday) < 24*time.Hour || saturday.YearDay() == 1 { // New Year is closed there
		saturday = saturday.AddDate(0, 0, 14)
	}
	for name, days := range map[string]int{"SAT1": 0, "MON2": 2, "SAT2": 7, "SAT3": 14} {
		env.Setenv(name, saturday.AddDate(0, 0, days).Format(time.DateOnly))
	}
}

// unreachableAddress returns an address that takes no connection, and that nobody else gets
// during the test: the calling end of a connection.
func unreachableAddress(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	caller, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = caller.Close() })
	return caller.LocalAddr().String()
}

// captureOutputToEnv puts what the last command has said into a variable: an id, say.
func captureOutputToEnv(ts *testscript.TestScript, neg bool, args []string) {
	output := strings.TrimSpace(ts.ReadFile("stdout"))
	if neg || len(args) != 1 || output == "" || strings.ContainsAny(output, " \n") {
		ts.Fatalf("usage: grab NAME, behind a command that says one word; it said %q", output)
	}
	ts.Setenv(args[0], output)
}
