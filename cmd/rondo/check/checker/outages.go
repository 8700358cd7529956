package checker

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// An Outage is a time in which the cluster accepted no intake. It begins with the last acknowledged write. Once a
// new conversation or message is waiting, only accepted intake ends it, because a cluster at a limit still accepts
// other writes. While none is waiting, other writes count too, or the pauses of a slow workload would be outages.
type Outage struct {
	BeginUs int64 `json:"begin_us"`
	EndUs   int64 `json:"end_us"`
	Ongoing bool  `json:"ongoing"` // it lasted until the end of the run
}

// LengthUs returns the length of the outage.
func (o Outage) LengthUs() int64 { return o.EndUs - o.BeginUs }

// LongestOutageBetween returns the longest of the outages that overlap a period.
func LongestOutageBetween(outages []Outage, fromUs, toUs int64) (longest Outage) {
	for _, o := range outages {
		if o.EndUs >= fromUs && o.BeginUs <= toUs && o.LengthUs() > longest.LengthUs() {
			longest = o
		}
	}
	return longest
}

// Outages returns every outage, however short, in time order.
func Outages(run *history.Run) []Outage {
	var served []int64
	intakeWaits := false
	for _, step := range listWriteSteps(run) {
		if step.intake {
			intakeWaits = !step.acknowledged
		}
		if step.acknowledged && !intakeWaits {
			served = append(served, step.atUs)
		}
	}
	return gapsBetween(run, served)
}

// writeGaps returns every pause between acknowledged writes of any kind, in time order.
func writeGaps(run *history.Run) []Outage {
	var acks []int64
	for _, step := range listWriteSteps(run) {
		if step.acknowledged {
			acks = append(acks, step.atUs)
		}
	}
	return gapsBetween(run, acks)
}

// A writeStep is the acknowledgement of a write, or the invocation of intake.
type writeStep struct {
	atUs                 int64
	intake, acknowledged bool
}

// listWriteSteps returns the steps of a run in time order.
func listWriteSteps(run *history.Run) (steps []writeStep) {
	for i := range run.Ops {
		op := &run.Ops[i]
		if op.IsIntake() {
			steps = append(steps, writeStep{atUs: op.BeginUs, intake: true})
		}
		if op.IsWrite() && op.Outcome == history.OK || isIntakeToDiscardedInbox(run, op) {
			steps = append(steps, writeStep{atUs: op.EndUs, intake: op.IsIntake(), acknowledged: true})
		}
	}
	for _, p := range run.Probes {
		if p.Served() {
			steps = append(steps, writeStep{atUs: p.EndUs, acknowledged: true})
		}
	}
	slices.SortStableFunc(steps, func(a, b writeStep) int { return cmp.Compare(a.atUs, b.atUs) })
	return steps
}

// isIntakeToDiscardedInbox reports whether a cluster served op, but was restored from a backup that lacks the drill's inbox.
func isIntakeToDiscardedInbox(run *history.Run, op *history.Op) bool {
	restored := len(run.Replacements) > 0 && op.EndUs > run.Replacements[0].PreviousSeenUs
	return restored && op.IsIntake() && (op.Response.Code == codeNotFound || op.Response.Code == codeUnknownReference)
}

// gapsBetween divides the time in which the clients wrote at the given times, which must be in order.
func gapsBetween(run *history.Run, times []int64) (gaps []Outage) {
	previousUs, lastUs := writingPeriod(run)
	for at, us := range append(times, lastUs) {
		gap := Outage{previousUs, us, at == len(times) && run.End.DeniedUs == 0}
		// Once the clients have stopped, a pause between their last responses is no outage.
		if gap.BeginUs <= lastUs && gap.LengthUs() > 0 {
			gaps = append(gaps, gap)
		}
		previousUs = us
	}
	return gaps
}

// writingPeriod returns the time in which the clients sent writes with a valid token.
func writingPeriod(run *history.Run) (firstUs, lastUs int64) {
	firstUs = math.MaxInt64
	for _, op := range run.Ops {
		if !op.IsWrite() {
			continue
		}
		firstUs = min(firstUs, op.BeginUs)
		lastUs = max(lastUs, op.BeginUs)
		wasRetried := op.Attempts.Sent != 1 // on every node, until its end
		if wasRetried && (op.Outcome == history.Unknown || op.Outcome == history.Unsent) {
			lastUs = max(lastUs, op.EndUs)
		}
	}
	for _, p := range run.Probes {
		firstUs = min(firstUs, p.BeginUs)
		lastUs = max(lastUs, p.BeginUs)
	}
	return firstUs, cmp.Or(run.End.DeniedUs, lastUs)
}
