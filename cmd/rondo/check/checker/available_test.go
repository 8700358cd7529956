package checker

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// probedRun returns a run with a probe per second for each character: '.' is served, 'X' fails on a ready
// node, '-' fails on an unready node, and 'o' is served by an unready node. Seconds 3 to 8 are judged.
func probedRun(n1, n2 string) *history.Run {
	run := healthyHistory().buildRun()
	run.Faults = append(run.Faults, history.Fault{Kind: "gray", Nodes: []string{"n1"}, SlowDisk: true, RecoverByUs: 3e6, EndUs: 13e6})
	for node, marks := range map[string]string{"n1": n1, "n2": n2} {
		for second, mark := range marks {
			probe := history.Probe{Node: node, BeginUs: int64(second) * 1e6, Ready: mark == '.' || mark == 'X'}
			if mark == 'X' || mark == '-' {
				probe.Error = "timeout"
			}
			run.Probes = append(run.Probes, probe)
		}
	}
	return run
}

func TestAvailability(t *testing.T) {
	for name, test := range map[string]struct{ n1, n2, verdict, says string }{
		"recovered in time":       {"XXX------", "XXX......", "pass", ""},
		"a brief election":        {"---------", "....X-...", "pass", ""},
		"ready but failing":       {".........", "XXXXXXXXX", "violation: available", "n2 was ready but failed 6 of 6"},
		"failing half the time":   {".........", "...X.X.X.....", "violation: available", "n2 was ready but failed 3 of 6"},
		"no node serves":          {"---------", "---------", "violation: available", "no node was ready"},
		"serving but never ready": {"ooooooooo", "ooooooooo", "violation: available", "no node was ready"},
		"too few probes":          {".....", ".....", "void", ""},
	} {
		run := probedRun(test.n1, test.n2)
		verdict, found := CheckRun(run).String(), strings.Join(checkAvailability(run).First, "\n")
		if verdict != test.verdict || !strings.Contains(found, test.says) {
			t.Errorf("%s: %s (%s), want %s (%s)", name, verdict, found, test.verdict, test.says)
		}
	}
}

func TestExitDuringGrayFailure(t *testing.T) {
	for node, want := range map[string]string{"n1": "violation: available", "n2": "violation: servers"} {
		run := probedRun("---------", "---------")
		run.Exits = []history.Exit{{Node: node, AtUs: 2e6}}
		if got := CheckRun(run).String(); got != want {
			t.Errorf("%s exits: %s, want %s", node, got, want)
		}
	}
}
