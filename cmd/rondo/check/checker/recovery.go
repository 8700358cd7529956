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

// An Outage is the time between two acknowledged writes.
type Outage struct {
	BeginUs int64 `json:"begin_us"`
	EndUs   int64 `json:"end_us"`
	Ongoing bool  `json:"ongoing"` // it lasted until the end of the run
}

// LengthUs returns the length of the outage.
func (o Outage) LengthUs() int64 { return o.EndUs - o.BeginUs }

// A Recovery is a restore or a site failover.
type Recovery struct {
	ClusterID string `json:"cluster_id"` // of the new cluster
	RTO       Outage `json:"rto"`
	RPO       *Loss  `json:"rpo"` // nil if the final state could not be read
}

// A Loss is the acknowledged writes that a Recovery discarded.
type Loss struct {
	WritesLost int   `json:"writes_lost"`
	LengthUs   int64 `json:"length_us"` // from the first lost write to the outage
}

// replacementLagUs is how long a new cluster may serve writes before a drill notices its id.
const replacementLagUs = 3e6

// LongestOutage returns the longest time in which no node acknowledged a write.
func LongestOutage(run *history.Run) Outage { return longestOutageBetween(run, 0, math.MaxInt64) }

// longestOutageBetween returns the longest outage that overlaps a period.
func longestOutageBetween(run *history.Run, fromUs, toUs int64) (longest Outage) {
	for _, gap := range Outages(run) {
		if gap.EndUs >= fromUs && gap.BeginUs <= toUs && gap.LengthUs() > longest.LengthUs() {
			longest = gap
		}
	}
	return longest
}

// Outages returns every pause between acknowledged writes, however short, in time order.
func Outages(run *history.Run) (outages []Outage) {
	var acks []int64
	firstUs, lastUs := int64(math.MaxInt64), int64(0)
	add := func(beginUs, endUs int64, acked bool) {
		firstUs = min(firstUs, beginUs)
		lastUs = max(lastUs, beginUs)
		if acked {
			acks = append(acks, endUs)
		}
	}
	for _, op := range run.Ops {
		if !op.IsWrite() {
			continue
		}
		add(op.BeginUs, op.EndUs, op.Outcome == history.OK)
		if op.Outcome == history.Unknown || op.Outcome == history.Unsent { // it was retried on every node until its end
			lastUs = max(lastUs, op.EndUs)
		}
	}
	for _, p := range run.Probes {
		add(p.BeginUs, p.EndUs, p.Served())
	}
	slices.Sort(acks)
	previousUs := firstUs
	for at, ackUs := range append(acks, lastUs) {
		gap := Outage{previousUs, ackUs, at == len(acks)}
		// Once the clients have stopped, a pause between their last responses is no outage.
		if gap.BeginUs <= lastUs && gap.LengthUs() > 0 {
			outages = append(outages, gap)
		}
		previousUs = ackUs
	}
	return outages
}

func findRecoveries(run *history.Run) (list []Recovery) {
	for _, r := range run.Replacements {
		outage := longestOutageBetween(run, min(r.PreviousSeenUs, r.AtUs-replacementLagUs), r.AtUs)
		if outage == (Outage{}) { // the clients had stopped
			outage = Outage{r.PreviousSeenUs, r.AtUs, true}
		}
		if len(list) > 0 && outage.BeginUs <= list[len(list)-1].RTO.BeginUs { // a second attempt in the same outage
			list[len(list)-1].ClusterID = r.ClusterID
			continue
		}
		list = append(list, Recovery{ClusterID: r.ClusterID, RTO: outage})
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
		if !e.exact || !isFirstAck(op) || e.tookEffect(op) {
			continue
		}
		alwaysHasEvent := slices.Contains([]string{history.Open, history.Message, history.Close, history.Presence}, op.Kind)
		if alwaysHasEvent || op.Response.Decision != "" && conversations[op.Response.Decision] != op.Response.Conversation {
			lost = append(lost, op)
		}
	}
	return lost
}

func isFirstAck(op *history.Op) bool {
	return op.IsWrite() && op.Outcome == history.OK && op.Attempts.ResendOf == 0
}

func (e *indexedRun) tookEffect(op *history.Op) bool { return len(e.recordsByActor[op.Actor]) > 0 }

// withoutDiscardedOps sets r.RPO, and returns the run without the operations that r discarded.
func withoutDiscardedOps(e *indexedRun, r *Recovery) *history.Run {
	outageUs := r.RTO.BeginUs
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
func checkNoStaleReadsPerCluster(run *history.Run, recoveries []Recovery) *Check {
	all := &Check{Name: "stale"}
	fromUs := int64(0)
	for at, r := range append(slices.Clone(recoveries), Recovery{RTO: Outage{BeginUs: math.MaxInt64}}) {
		ops := slices.DeleteFunc(slices.Clone(run.Ops), func(op history.Op) bool {
			return op.EndUs < fromUs || op.EndUs > r.RTO.BeginUs || at > 0 && op.Kind == history.Stale // an old node may still serve these
		})
		one := checkNoStaleReads(&indexedRun{Run: &history.Run{Ops: ops}})
		all.Violations += one.Violations
		all.First = append(all.First, one.First...)
		if at > 0 {
			all.Examined += "; after a recovery, "
		}
		all.Examined += one.Examined
		fromUs = r.RTO.EndUs
	}
	return all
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
	sinceUs := recoveries[len(recoveries)-1].RTO.EndUs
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
	check := checkDeliveries(&indexedRun{Run: &latest, exact: true})
	check.Examined = fmt.Sprintf("since the recovery, %s", check.Examined)
	return check
}
