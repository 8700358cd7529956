package checker

import (
	"fmt"
	"math"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// A restore or a site failover creates a new cluster from a prefix of the old one's log. The writes after
// that prefix are the RPO. Everything else is checked as usual, so a write that is missing although a later
// one survived is still a violation. Operations are matched to events by their actors, because
// releases up to 0.15.0 use the lost events' ids again.

// A Recovery is a restore or a site failover.
type Recovery struct {
	ClusterID string `json:"cluster_id"` // of the new cluster
	RTO       Outage `json:"rto"`
	RPO       *Loss  `json:"rpo"` // nil if the final state could not be read

	gap Outage // from the old cluster's last acknowledged write to the new one's first; a part of RTO
}

// A Loss is the acknowledged writes that a Recovery discarded.
type Loss struct {
	WritesLost int   `json:"writes_lost"`
	LengthUs   int64 `json:"length_us"` // from the first lost write to the outage
}

// replacementLagUs is how long a new cluster may serve writes before a drill notices its id.
const replacementLagUs = 3e6

func findRecoveries(run *history.Run) (list []Recovery) {
	gaps, outages := writeGaps(run), Outages(run)
	for _, r := range run.Replacements {
		gap := LongestOutageBetween(gaps, min(r.PreviousSeenUs, r.AtUs-replacementLagUs), r.AtUs)
		if gap == (Outage{}) { // the clients had stopped
			gap = Outage{r.PreviousSeenUs, r.AtUs, true}
		}
		if len(list) > 0 && gap.BeginUs <= list[len(list)-1].gap.BeginUs { // a second attempt in the same outage
			list[len(list)-1].ClusterID = r.ClusterID
			continue
		}
		recovery := Recovery{ClusterID: r.ClusterID, RTO: gap, gap: gap}
		if at := slices.IndexFunc(outages, func(o Outage) bool { return o.BeginUs <= gap.BeginUs && gap.EndUs <= o.EndUs }); at >= 0 {
			recovery.RTO = outages[at]
		}
		list = append(list, recovery)
	}
	return list
}

// findLostWrites returns the acknowledged writes that must have caused an event, but have none.
func findLostWrites(e *indexedRun) (lost []*history.Op) {
	conversations := map[string]string{} // by event id
	for _, r := range e.records {
		conversations[r.ID] = r.Conversation
	}
	for i := range e.Ops {
		op := &e.Ops[i]
		if !isFirstAck(op) || e.tookEffect(op) {
			continue
		}
		if e.needsEvent(op) || op.Response.Decision != "" && conversations[op.Response.Decision] != op.Response.Conversation {
			lost = append(lost, op)
		}
	}
	return lost
}

// needsEvent reports whether op cannot succeed without an event. An assignment can, if its agent already was the assignee.
func (e *indexedRun) needsEvent(op *history.Op) bool {
	switch op.Kind {
	case history.Open, history.Message, history.Form, history.Snooze, history.Close, history.Presence, history.Requeue, history.Offer:
		return true
	case history.Assign, history.Claim:
		return !e.mayHaveMet(op, func(v conversationVersion) bool {
			return v.assignee == op.Subject.Agent && v.status == statusOpen && v.event.Seq <= op.Response.Revision
		})
	}
	return false
}

func isFirstAck(op *history.Op) bool {
	return op.IsWrite() && op.Outcome == history.OK && op.Attempts.ResendOf == 0
}

func (e *indexedRun) tookEffect(op *history.Op) bool { return len(e.recordsByActor[op.Actor]) > 0 }

// withoutDiscardedOps sets r.RPO, extends e.unsettled, and returns the run without the operations that r discarded.
func withoutDiscardedOps(e *indexedRun, r *Recovery) *history.Run {
	outageUs := r.gap.BeginUs
	resentLater := map[int]bool{} // the new cluster may have applied these operations again
	for _, op := range e.Ops {
		if op.Attempts.ResendOf != 0 && op.EndUs > outageUs && e.ops[op.Actor] != nil && e.ops[op.Actor].EndUs <= outageUs {
			resentLater[op.N] = true
		}
	}
	survivorUs := int64(0) // everything that was acknowledged before this time precedes a surviving write
	for i := range e.Ops {
		if op := &e.Ops[i]; isFirstAck(op) && op.EndUs <= outageUs && e.tookEffect(op) && !resentLater[op.N] {
			survivorUs = max(survivorUs, op.BeginUs)
		}
	}
	isDiscarded := func(op *history.Op) bool { return survivorUs <= op.EndUs && op.EndUs <= outageUs && !e.tookEffect(op) }
	e.unsettled = append(e.unsettled, Outage{BeginUs: survivorUs, EndUs: r.gap.EndUs})
	r.RPO = &Loss{}
	for _, op := range findLostWrites(e) {
		if isDiscarded(op) {
			r.RPO.WritesLost++
			r.RPO.LengthUs = max(r.RPO.LengthUs, outageUs-op.BeginUs)
		}
	}
	kept := *e.Run
	kept.Ops = nil
	presenceKnown := map[string]bool{}
	for _, op := range e.Ops {
		if isDiscarded(&op) || resentLater[op.N] && op.Attempts.ResendOf != 0 {
			continue
		}
		if resentLater[op.N] {
			op.Outcome = history.Unknown
		}
		// A client does not know an agent's restored status, so its first change may be none.
		if op.Kind == history.Presence && op.Outcome == history.OK && op.EndUs > outageUs && !presenceKnown[op.Subject.Agent] {
			presenceKnown[op.Subject.Agent] = true
			if !e.tookEffect(&op) {
				op.Outcome = history.Unknown
			}
		}
		kept.Ops = append(kept.Ops, op)
	}
	return &kept
}

// describeDiscardedWrites accounts for the acknowledged writes of all that kept lacks, so that a report's counts add up.
func describeDiscardedWrites(all, kept *history.Run, recoveries []Recovery) (text string) {
	inRPO := 0
	for _, r := range recoveries {
		inRPO += r.RPO.WritesLost
	}
	if inRPO > 0 {
		text = fmt.Sprintf("; %d more in the RPO", inRPO)
	}
	if rest := AcknowledgedWrites(all) - AcknowledgedWrites(kept) - inRPO; rest > 0 {
		text += fmt.Sprintf("; %d more that may have changed nothing, or that the drill resent to the new cluster", rest)
	}
	return text
}

// AcknowledgedWrites counts each acknowledged write once, even if it was resent.
func AcknowledgedWrites(run *history.Run) (count int) {
	for i := range run.Ops {
		if isFirstAck(&run.Ops[i]) {
			count++
		}
	}
	return count
}

// checkNoStaleReadsPerCluster checks each cluster's reads against its own writes. Either cluster
// may have served a read during the outage between them.
func checkNoStaleReadsPerCluster(run *history.Run, recoveries []Recovery, stripped strippedHeaders) *Check {
	all := &Check{Name: "stale"}
	fromUs := int64(0)
	for at, r := range append(slices.Clone(recoveries), Recovery{gap: Outage{BeginUs: math.MaxInt64}}) {
		ops := slices.DeleteFunc(slices.Clone(run.Ops), func(op history.Op) bool {
			return op.EndUs < fromUs || op.EndUs > r.gap.BeginUs || at > 0 && op.Kind == history.Stale // an old node may still serve these
		})
		one := checkNoStaleReads(&indexedRun{Run: &history.Run{Ops: ops}, stripped: stripped})
		all.Violations += one.Violations
		all.First = append(all.First, one.First...)
		if at > 0 {
			all.Examined += "; after a recovery, "
		}
		all.Examined += one.Examined
		fromUs = r.gap.EndUs
	}
	return all
}

// keyOpsBeforeRecovery returns the run with the operations on keys that no recovery can have affected.
func keyOpsBeforeRecovery(run *history.Run, recoveries []Recovery) *history.Run {
	if len(recoveries) == 0 {
		return run
	}
	outageUs := recoveries[0].gap.BeginUs
	before := *run
	before.KeyOps = nil
	for _, op := range run.KeyOps {
		if op.EndUs > outageUs {
			op.Outcome = history.Unknown
			op.Read = nil
		}
		if op.BeginUs <= outageUs {
			before.KeyOps = append(before.KeyOps, op)
		}
	}
	return &before
}

// checkLatestDeliveries checks the deliveries of the last cluster's own events. After a restore, an
// operator may drop the earlier ones.
func checkLatestDeliveries(e *indexedRun, recoveries []Recovery) *Check {
	if !e.Config.Webhook {
		return &Check{Name: "delivered", Off: "the drill ran without --receiver"}
	}
	if len(recoveries) == 0 {
		return checkDeliveries(e)
	}
	sinceUs := recoveries[len(recoveries)-1].gap.EndUs
	first := slices.IndexFunc(e.records, func(r history.Record) bool { return e.ops[r.Actor] != nil && e.ops[r.Actor].BeginUs > sinceUs })
	if first < 0 {
		return &Check{Name: "delivered", Off: "the new cluster assigned nothing"}
	}
	firstID, _ := parseEventID(e.records[first].ID)
	latest := *e.Run
	latest.Nodes = map[string]history.Dump{"": {Events: e.Nodes[slices.Min(sortedKeys(e.Nodes))].Events[first:]}}
	latest.Deliveries = slices.DeleteFunc(slices.Clone(e.Deliveries), func(d history.Delivery) bool {
		id, _ := parseEventID(d.ID)
		return d.AtUs < sinceUs || id.before(firstID)
	})
	check := checkDeliveries(&indexedRun{Run: &latest})
	check.Examined = fmt.Sprintf("since the recovery, %s", check.Examined)
	return check
}
