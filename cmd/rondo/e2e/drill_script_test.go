package e2e

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
	"github.com/rondohq/rondo/scripts/tier"
)

var manualScript = regexp.MustCompile("(?s)```sh\n(#!/bin/sh\n.*?)```")

// TestDrillScriptOfTheManual runs the script with an ssh that signals local processes, and with shorter pauses.
func TestDrillScriptOfTheManual(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	script := manualScript.FindStringSubmatch(readFile(t, "../../../httpapi/manual/drill.md"))[1]
	const fakeSSH = `cd "$0"; ssh() { eval "pid=\$PID_$1"; kill -s "${5#--signal=}" "$pid"; }` + "\n"
	for limit, want := range map[string]struct {
		result string
		code   int
	}{"1m": {runreport.Pass, 0}, "1ms": {runreport.Fail, 1}} {
		t.Run(limit, func(t *testing.T) {
			c := startDevCluster(t)
			env := []string{"RONDO_PROGRAM=" + rondoBinary, "RONDO_SERVERS=" + c.nodeAt(0).url}
			for node, pid := range c.pids() {
				env = append(env, fmt.Sprintf("PID_%s=%d", node, pid))
			}
			adapt := strings.NewReplacer("rondo drill", `"$RONDO_PROGRAM" drill`, "sleep 10", "sleep 2", "outage 5s", "outage "+limit)
			dir := t.TempDir()
			p := startProcess(t, "the script", env, "sh", "-c", fakeSSH+adapt.Replace(script), dir)
			if code := p.wait(t, 4*timeout); code != want.code {
				t.Fatalf("exit code %d, want %d\n%s%s", code, want.code, p.stderr, p.stdout)
			}
			files, _ := filepath.Glob(filepath.Join(dir, "*", runreport.JSONFile))
			if len(files) != 1 {
				t.Fatalf("got the reports %q, want one", files)
			}
			var report runreport.Report
			must(t, json.Unmarshal([]byte(readFile(t, files[0])), &report))
			if len(report.Faults) != 3 {
				t.Errorf("got the labels %+v, want one for each node", report.Faults)
			}
			results := map[string]string{}
			for _, check := range report.Checks {
				results[check.Name] = check.Result
			}
			if results["outage"] != want.result {
				t.Errorf("the check outage has the result %q, want %q", results["outage"], want.result)
			}
		})
	}
}

func TestDrillFollowsMembership(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	all := newTestServers(t, 3)
	bootstrapSingleNode(t, all[0])
	d := startDrill(t, nil, "--server", all[0].url)
	d.awaitConversations(t, all[0].nodeClient, 10)
	startJoiningNode(t, all[1])
	startJoiningNode(t, all[2])
	all[0].awaitVoters(t, 3)
	d.stderr.awaitMatch(t, d.process, "n3 at .* has joined")
	all[1].runClusterCommand(t, 0, "remove", all[0].id, "--yes")
	d.stderr.awaitMatch(t, d.process, "n1 at .* has left")
	all[0].stop(t)
	d.awaitConversations(t, all[1].nodeClient, 20)
	report := d.finish(t, "pass")
	if len(report.Nodes) != len(all) {
		t.Errorf("the report has %d nodes, want %d", len(report.Nodes), len(all))
	}
	wantContains(t, d.stdout.String(), "compared n2, n3")
	wantNoDrillResources(t, all[1].nodeClient)
}
