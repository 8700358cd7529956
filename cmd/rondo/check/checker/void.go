package checker

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// The minimum activity of a run that is not void, as microseconds of run time per occurrence.
// Every run needs at least one of each, except overlaps.
const (
	usPerFault   = 40e6 // per fault of each kind, and per register or list operation of each kind
	usPerLeader  = 30e6
	usPerUnknown = 10e6
	usPerChange  = 10e6 // per batch, per change of each kind at the desk, and per request of each kind to a read replica
	usPerOverlap = 40e6 // per overlapping fault; shorter runs need none
)

// OpsPerSecond returns the completed operations per second while the nemesis ran. An operation counts
// once, however often it was sent, even if its outcome is unknown. Operations with the outcome
// history.Unsent do not count.
func OpsPerSecond(run *history.Run) float64 {
	return float64(run.End.Ended) / (float64(max(run.End.WorkedUs, 1)) / 1e6)
}

// LeaderChanges returns how often another node became the leader. The re-election of a leader does not count.
func LeaderChanges(run *history.Run) (count int) {
	for at := 1; at < len(run.Terms); at++ {
		if run.Terms[at].Leader != run.Terms[at-1].Leader {
			count++
		}
	}
	return count
}

// CountOverlappingFaults returns the number of faults that overlapped with another fault.
func CountOverlappingFaults(run *history.Run) (n int) {
	for _, f := range run.Faults {
		if f.Overlaps {
			n++
		}
	}
	return n
}

// inconclusiveReasons returns the reasons why a run is void.
func inconclusiveReasons(run *history.Run) []string {
	var list []string
	if rate := OpsPerSecond(run); rate < float64(run.Config.Rate) {
		list = append(list, fmt.Sprintf("%.0f operations per second, need %d", rate, run.Config.Rate))
	}
	if len(leadersByTerm(run)) == 0 {
		list = append(list, "the logs name no leader; they must be in text format, at level info or below")
	}
	return append(list, MissingEvidence(run)...)
}

// MissingEvidence lists the counts that a run has not reached. They depend on its planned length,
// so a slow machine can reach them by running longer.
func MissingEvidence(run *history.Run) (list []string) {
	minimum := func(usEach float64) int { return max(1, int(float64(run.Config.DurationUs)/usEach)) }
	if run.End.Ended < run.Config.MinOps {
		list = append(list, fmt.Sprintf("%d operations, need %d", run.End.Ended, run.Config.MinOps))
	}
	list = append(list, tooFewFaults(run, minimum(usPerFault))...)
	if slices.ContainsFunc(run.Config.Teams, func(t history.Team) bool { return t.Changes }) {
		done := map[string]int{}
		for _, op := range run.Ops {
			if op.Outcome == history.OK {
				done[op.Kind]++
			}
		}
		for _, kind := range []string{history.Offer, history.Member, history.Rule, history.Escalation} {
			if done[kind] < minimum(usPerChange) {
				list = append(list, fmt.Sprintf("%d operations of kind %s succeeded, need %d", done[kind], kind, minimum(usPerChange)))
			}
		}
	}
	list = append(list, tooFewOptionalOps(run, minimum(usPerChange))...)
	if lacksProbes(run) {
		list = append(list, "no gray failure has enough probes")
	}
	if run.Config.ReceiverFailurePercent > 0 && run.End.ReceiverFailures < minimum(usPerChange) {
		list = append(list, fmt.Sprintf("the receiver failed %d webhook requests, need %d", run.End.ReceiverFailures, minimum(usPerChange)))
	}
	list = append(list, tooFewRequests(run, minimum(usPerChange))...)
	list = append(list, tooFewKeyOps(run, minimum(usPerFault))...)
	if n := LeaderChanges(run); n < minimum(usPerLeader) {
		list = append(list, fmt.Sprintf("%d leader changes, need %d", n, minimum(usPerLeader)))
	}
	unknown := 0
	for _, op := range run.Ops {
		if op.IsWrite() {
			unknown += op.Attempts.Unknown
		}
	}
	if unknown < minimum(usPerUnknown) {
		list = append(list, fmt.Sprintf("%d write attempts had an unknown outcome, need %d", unknown, minimum(usPerUnknown)))
	}
	return list
}

// tooFewOptionalOps reports too few snoozes or forms, if the run has them.
func tooFewOptionalOps(run *history.Run, minimum int) (list []string) {
	done := map[string]int{}
	for _, op := range run.Ops {
		if op.Outcome == history.OK {
			done[op.Kind]++
		}
	}
	isOn := map[string]bool{history.Snooze: run.Config.Snoozes, history.Form: run.Config.Forms}
	for _, kind := range history.Kinds {
		if isOn[kind] && done[kind] < minimum {
			list = append(list, fmt.Sprintf("%d operations of kind %s succeeded, need %d", done[kind], kind, minimum))
		}
	}
	return list
}

// tooFewRequests reports too few batches, and too few requests to a read replica.
func tooFewRequests(run *history.Run, minimum int) (list []string) {
	const write = "write"
	batches, served := 0, map[[2]string]int{}
	for _, op := range run.Ops {
		if op.Outcome != history.OK {
			continue
		}
		if op.Kind == history.Batch {
			batches++
		}
		kind := op.Kind
		if op.IsWrite() {
			kind = write
		}
		served[[2]string{op.Response.Node, kind}]++
	}
	if run.Config.Batches && batches < minimum {
		list = append(list, fmt.Sprintf("%d batches succeeded, need %d", batches, minimum))
	}
	for _, replica := range run.Config.Replicas {
		for _, kind := range []string{history.Read, history.Stale, write} {
			if n := served[[2]string{replica, kind}]; n < minimum {
				list = append(list, fmt.Sprintf("read replica %s served %d requests of kind %s, need %d", replica, n, kind, minimum))
			}
		}
	}
	return list
}

// tooFewFaults reports too few faults or overlaps. need is the minimum per kind in a run with up to
// two kinds; it shrinks in proportion with more kinds.
func tooFewFaults(run *history.Run, minimum int) (list []string) {
	kinds, metLines := map[string]int{}, 0
	for _, f := range run.Faults {
		if f.Missed {
			continue
		}
		kinds[f.Kind]++
		if f.Line && f.Overlaps {
			metLines++
		}
	}
	for _, kind := range run.Config.Nemeses {
		required := max(1, minimum*2/max(2, len(run.Config.Nemeses)))
		if kinds[kind] < required {
			list = append(list, fmt.Sprintf("%d faults of kind %s, need %d", kinds[kind], kind, required))
		}
	}
	if len(run.Config.Nemeses) < 2 {
		return list
	}
	required := int(float64(run.Config.DurationUs) / usPerOverlap)
	if n := CountOverlappingFaults(run); n < required {
		list = append(list, fmt.Sprintf("%d faults overlapped, need %d", n, required))
	}
	if run.Config.Lines && metLines < required {
		list = append(list, fmt.Sprintf("%d faults between regions overlapped, need %d", metLines, required))
	}
	return list
}
