package checker

import (
	"cmp"
	"maps"
	"slices"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

const (
	// readyGraceUs is the longest time that the availability guarantee allows a node to notice a fault.
	readyGraceUs = 10e6

	// readyStreakGapUs is the time without a ready node's failure that ends a series of them.
	readyStreakGapUs = 2e6
)

// checkReadyNodesServe is checkAvailability for faults of unknown timing. It reports each period above
// readyGraceUs in which a node was ready but failed its write in two thirds of the probes.
func checkReadyNodesServe(run *history.Run) *Check {
	check := &Check{Name: "available", Examined: english.Plural(len(run.Probes), "probe", "")}
	for _, streak := range findFailureStreaks(run.Probes) {
		first, last := streak.failed[0], streak.failed[len(streak.failed)-1]
		if last.BeginUs-first.BeginUs > readyGraceUs {
			check.addViolation("%s was ready but failed %d of %d writes between %.0f s and %.0f s: %s",
				first.Node, len(streak.failed), streak.length, float64(first.BeginUs)/1e6, float64(last.BeginUs)/1e6, last.Error)
		}
	}
	return check
}

// groupProbesByNode returns each node's probes in time order.
func groupProbesByNode(probes []history.Probe) map[string][]history.Probe {
	byNode := map[string][]history.Probe{}
	for _, p := range probes {
		byNode[p.Node] = append(byNode[p.Node], p)
	}
	for _, list := range byNode {
		slices.SortFunc(list, func(a, b history.Probe) int { return cmp.Compare(a.BeginUs, b.BeginUs) })
	}
	return byNode
}

// A failureStreak is a series of one node's probes that begins and ends with a failure while the node was ready.
type failureStreak struct {
	length int
	failed []history.Probe
}

// findFailureStreaks returns the streaks in which two thirds of the probes failed.
func findFailureStreaks(all []history.Probe) (streaks []failureStreak) {
	byNode := groupProbesByNode(all)
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		for probes := byNode[node]; len(probes) > 0; {
			streak := leadingFailureStreak(probes)
			if 3*len(streak.failed) >= 2*streak.length {
				streaks = append(streaks, streak)
			}
			probes = probes[streak.length:]
		}
	}
	return streaks
}

// leadingFailureStreak returns the streak with which probes begin. Without one, length is 1.
func leadingFailureStreak(probes []history.Probe) failureStreak {
	streak := failureStreak{length: 1}
	if !isReadyButFailed(probes[0]) {
		return streak
	}
	for at, p := range probes {
		if p.BeginUs-probes[streak.length-1].BeginUs > readyStreakGapUs {
			break
		}
		if isReadyButFailed(p) {
			streak.length = at + 1
			streak.failed = append(streak.failed, p)
		}
	}
	return streak
}
