package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/scripts/chaos/gray"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

const (
	// stableTime is how long a cluster must be available at the end of a trial to count as recovered.
	stableTime = 3 * time.Second

	notRecovered time.Duration = math.MaxInt64

	timelineLegend = "One character per write: . served, X failed on a ready node, - failed on an unready node, o served by an unready node"
)

// A grayResult is the outcome of a grayTrial.
type grayResult struct {
	recovery  time.Duration
	gap       time.Duration
	elections uint64
	timeline  string
}

// A grayRow holds the results of one fault. A result is nil if it was not measured.
type grayRow struct {
	fault       gray.Fault
	rondo, etcd *grayResult
}

// recoveryTime returns the time from the start of a fault until the cluster is available for good. A flapping
// fault starts many times, so its recovery time is the longest period without availability.
func recoveryTime(rounds [][]history.Probe, fromUs, toUs int64, flaps bool) time.Duration {
	var longestUs int64
	startUs := fromUs
	for at, round := range rounds {
		nextUs := toUs
		if at+1 < len(rounds) {
			nextUs = rounds[at+1][0].BeginUs
		}
		switch {
		case !checker.IsAvailable(round):
			longestUs = max(longestUs, nextUs-startUs)
		case flaps:
			startUs = nextUs
		}
	}
	if len(rounds) == 0 || longestUs > toUs-fromUs-stableTime.Microseconds() {
		return notRecovered
	}
	return time.Duration(longestUs) * time.Microsecond
}

// longestGap returns the longest time in which no node acknowledged a write.
func longestGap(rounds [][]history.Probe, fromUs, toUs int64) time.Duration {
	times := []int64{fromUs, toUs}
	for _, p := range slices.Concat(rounds...) {
		if p.Served() {
			times = append(times, min(p.EndUs, toUs))
		}
	}
	slices.Sort(times)
	var longestUs int64
	for at := range len(times) - 1 {
		longestUs = max(longestUs, times[at+1]-times[at])
	}
	return time.Duration(longestUs) * time.Microsecond
}

// formatTimeline returns a line for each of nodes, which start with L and A. See timelineLegend.
func formatTimeline(rounds [][]history.Probe, nodes []int) string {
	type state struct{ ready, served bool }
	marks := map[state]string{{true, true}: ".", {true, false}: "X", {false, false}: "-", {false, true}: "o"}
	lines := map[string]string{}
	for _, p := range slices.Concat(rounds...) {
		lines[p.Node] += marks[state{p.Ready, p.Served()}]
	}
	var text strings.Builder
	for role, at := range nodes {
		name := testbed.MachineName(at)
		fmt.Fprintf(&text, "  %c %s %s\n", "LABCD"[role], name, lines[name])
	}
	return text.String()
}

// targetOf returns the limit on a fault's grayResult.recovery.
func targetOf(f gray.Fault) time.Duration {
	switch {
	case f.BlocksElection:
		return notRecovered
	case f.BlocksWebhooks:
		return gray.DeliveryTarget
	default:
		return f.RecoveryTarget()
	}
}

func (r *grayResult) meetsTarget(f gray.Fault) bool {
	return r.recovery <= targetOf(f) && (!f.Harmless || r.elections == 0)
}

func (r *grayResult) String() string {
	return fmt.Sprintf("recovery %s, longest gap %s, %d elections", formatSeconds(r.recovery), formatSeconds(r.gap), r.elections)
}

func formatSeconds(d time.Duration) string {
	if d == notRecovered {
		return "never"
	}
	return fmt.Sprintf("%.1f", d.Seconds())
}

// formatFaultTable returns the results in Markdown. Rondo's are bold where they miss the target.
func formatFaultTable(rows []grayRow) string {
	cell := func(r *grayResult) string {
		if r == nil {
			return ""
		}
		return fmt.Sprintf("%s/%s/%d", formatSeconds(r.recovery), formatSeconds(r.gap), r.elections)
	}
	table := "| Recovery (s)/gap (s)/elections | Rondo | etcd |\n|---|--:|--:|\n"
	for _, row := range rows {
		rondo := cell(row.rondo)
		if row.rondo != nil && !row.rondo.meetsTarget(row.fault) {
			rondo = "**" + rondo + "**"
		}
		table += fmt.Sprintf("| %s | %s | %s |\n", row.fault.Description, rondo, cell(row.etcd))
	}
	return table
}

// formatTargetTable returns, in Markdown, how many of the faults of each target Rondo has recovered from in time.
func formatTargetTable(rows []grayRow) string {
	table := "| Fault | Recovery target | Met |\n|---|--:|--:|\n"
	for _, group := range []struct {
		name   string
		target time.Duration
	}{
		{"L's syncs stay slow", gray.SlowLeaderTarget},
		{"L cannot send webhooks", gray.DeliveryTarget},
		{"Others, except the constrained election", gray.WriteTarget},
	} {
		met, total := 0, 0
		for _, row := range rows {
			if targetOf(row.fault) != group.target {
				continue
			}
			total++
			if row.rondo != nil && row.rondo.meetsTarget(row.fault) {
				met++
			}
		}
		if total > 0 {
			table += fmt.Sprintf("| %s | %.0f s | %d/%d |\n", group.name, group.target.Seconds(), met, total)
		}
	}
	return table
}
