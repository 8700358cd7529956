package main

import (
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/scripts/tier"
)

func TestRecoveryTimeAndGap(t *testing.T) {
	for _, test := range []struct {
		marks         string // one probe per second; see timelineLegend
		flaps         bool
		recovery, gap time.Duration
	}{
		{"..........", false, 0, time.Second},
		{"XX-.......", false, 3 * time.Second, 3 * time.Second},
		{"X....X....", false, 6 * time.Second, 2 * time.Second},
		{"X.......X.", false, notRecovered, 2 * time.Second},
		{"X...XX..X.", true, 2 * time.Second, 3 * time.Second},
		{"----------", true, notRecovered, 10 * time.Second},
	} {
		var rounds [][]history.Probe
		for second, mark := range test.marks {
			probe := history.Probe{Node: "n1", BeginUs: int64(second) * 1e6, EndUs: int64(second) * 1e6, Ready: mark != '-'}
			if mark != '.' {
				probe.Error = "timeout"
			}
			rounds = append(rounds, []history.Probe{probe})
		}
		recovery, gap := recoveryTime(rounds, 0, 10e6, test.flaps), longestGap(rounds, 0, 10e6)
		if recovery != test.recovery || gap != test.gap {
			t.Errorf("%s: recovery %s and gap %s, want %s and %s", test.marks, recovery, gap, test.recovery, test.gap)
		}
		if got := formatTimeline(rounds, []int{0}); got != "  L n1 "+test.marks+"\n" {
			t.Errorf("%s: the timeline is %q", test.marks, got)
		}
	}
}

// TestGrayFailureTargets runs the benchmark, which fails if a target is missed, on one fault of each kind.
func TestGrayFailureTargets(t *testing.T) {
	tier.Require(t, tier.All)
	requireTestbed(t)
	out, _, err := runChaos(t, t.TempDir(), "gray", "--fault", "leader-port-closed,leader-sync-2s,receiver-cut", "--parallel", "2")
	if err != nil || strings.Count(out, " s | 1/1 |") != 3 {
		t.Errorf("the benchmark ends with %v, want three targets met:\n%s", err, out)
	}
}
