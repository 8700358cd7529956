package checker

import (
	"cmp"
	"maps"
	"slices"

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
	check := &Check{Name: "available", Examined: formatCount(len(run.Probes), "probe")}
	byNode := map[string][]history.Probe{}
	for _, p := range run.Probes {
		byNode[p.Node] = append(byNode[p.Node], p)
	}
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		probes := byNode[node]
		slices.SortFunc(probes, func(a, b history.Probe) int { return cmp.Compare(a.BeginUs, b.BeginUs) })
		for len(probes) > 0 {
			length, failed := leadingFailureStreak(probes)
			first, last := probes[0], probes[length-1]
			if last.BeginUs-first.BeginUs > readyGraceUs && 3*failed >= 2*length {
				check.addViolation("%s was ready but failed %d of %d writes between %.0f s and %.0f s: %s",
					node, failed, length, float64(first.BeginUs)/1e6, float64(last.BeginUs)/1e6, last.Error)
			}
			probes = probes[length:]
		}
	}
	return check
}

// leadingFailureStreak measures the series of failures with which probes begin. Without one, length is 1.
func leadingFailureStreak(probes []history.Probe) (length, failed int) {
	length = 1
	if !isReadyButFailed(probes[0]) {
		return length, 0
	}
	for at, p := range probes {
		if p.BeginUs-probes[length-1].BeginUs > readyStreakGapUs {
			break
		}
		if isReadyButFailed(p) {
			length = at + 1
			failed++
		}
	}
	return length, failed
}
