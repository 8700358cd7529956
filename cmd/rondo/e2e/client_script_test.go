package e2e

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestClientScripts runs the scripts in testdata/client against one real three-node cluster, at
// $RONDO_SERVERS. They run concurrently, so each uses its own names. Nothing listens at $NOBODY, and $HOOK
// accepts webhooks. Besides the commands of TestCommandLineScripts, they can use:
//
//	grab NAME               stores the last command's output in $NAME
func TestClientScripts(t *testing.T) {
	tier.Require(t, tier.All)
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
			env.Setenv("CHAOS_CLOCK", os.Getenv("CHAOS_CLOCK")) // for scripts/atdate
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

// setScheduleDateVariables sets variables for days of three future weeks, because a schedule does not cover
// the past. d-ana is on duty in the first of these weeks in schedules.txtar.
func setScheduleDateVariables(env *testscript.Env) {
	saturday := time.Date(2027, time.January, 9, 0, 0, 0, 0, time.UTC)
	for time.Until(saturday) < 24*time.Hour || saturday.YearDay() == 1 { // that schedule is closed on New Year's Day
		saturday = saturday.AddDate(0, 0, 14)
	}
	for name, days := range map[string]int{"SAT1": 0, "MON2": 2, "SAT2": 7, "SAT3": 14} {
		env.Setenv(name, saturday.AddDate(0, 0, days).Format(time.DateOnly))
	}
}

// unreachableAddress returns an address that refuses connections and that no other process can take during
// the test: the client end of an open connection.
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

// captureOutputToEnv stores the last command's output, such as an id, in a variable.
func captureOutputToEnv(ts *testscript.TestScript, neg bool, args []string) {
	output := strings.TrimSpace(ts.ReadFile("stdout"))
	if neg || len(args) != 1 || output == "" || strings.ContainsAny(output, " \n") {
		ts.Fatalf("usage: grab NAME, behind a command that says one word; it said %q", output)
	}
	ts.Setenv(args[0], output)
}
