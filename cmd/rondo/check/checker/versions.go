package checker

import (
	"cmp"
	"slices"
	"sort"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// A conversationVersion is a conversation after one of its events.
type conversationVersion struct {
	event            *history.Record
	status, assignee string
}

func indexVersions(records []history.Record) map[string][]conversationVersion {
	versions := map[string][]conversationVersion{}
	for i := range records {
		r := &records[i]
		if r.Conversation == "" {
			continue
		}
		v := conversationVersion{status: statusOpen}
		if earlier := versions[r.Conversation]; len(earlier) > 0 {
			v = earlier[len(earlier)-1]
		}
		v.event = r
		if r.Decision != nil {
			v.assignee = r.Decision.Assignee
		}
		switch r.Type {
		case typeClosed:
			v.status = statusClosed
		case typeSnoozed:
			v.status = statusSnoozed
		case typeReopened:
			v.status = statusOpen
		}
		versions[r.Conversation] = append(versions[r.Conversation], v)
	}
	return versions
}

// findVersion returns a conversation as it was at a revision. A revision need not have an event of its own.
func (e *indexedRun) findVersion(conversation string, revision uint64) (v conversationVersion, existed bool) {
	versions := e.versions[conversation]
	next := sort.Search(len(versions), func(at int) bool { return versions[at].event.Seq > revision })
	if next == 0 || revision > e.rows[conversation].Revision {
		return v, false
	}
	return versions[next-1], true
}

// mayHaveMet reports whether op's conversation has a matching version that was not known to be replaced when op began.
func (e *indexedRun) mayHaveMet(op *history.Op, matches func(conversationVersion) bool) bool {
	for _, v := range slices.Backward(e.versions[op.Subject.Conversation]) {
		if matches(v) {
			return true
		}
		if e.commits.wasCommittedBefore(v.event, op.BeginUs) {
			break
		}
	}
	return false
}

// A commitTimeline relates the log to the clients' clock, without trusting a node's: an entry was committed
// before any response or stream showed its index. Invariant: neither field decreases from one item to the next.
type commitTimeline []observedIndex

type observedIndex struct {
	atUs  int64
	index uint64
}

// newCommitTimeline covers only the last cluster of a run, because the indexes of two clusters cannot be compared.
func newCommitTimeline(run *history.Run) (timeline commitTimeline) {
	var sinceUs int64
	for _, r := range run.Replacements {
		sinceUs = r.AtUs
	}
	for _, op := range run.Ops {
		if op.Outcome == history.OK && op.Kind != history.Stale { // a node of an old cluster may still serve stale reads
			timeline = append(timeline, observedIndex{op.EndUs, op.Response.Index})
		}
	}
	for _, events := range run.Watches {
		for _, event := range events {
			if id, ok := parseEventID(event.ID); ok && !event.Reset && sinceUs == 0 { // or streams
				timeline = append(timeline, observedIndex{event.AtUs, id.index})
			}
		}
	}
	timeline = slices.DeleteFunc(timeline, func(o observedIndex) bool { return o.atUs <= sinceUs })
	slices.SortFunc(timeline, func(a, b observedIndex) int { return cmp.Compare(a.atUs, b.atUs) })
	for at := 1; at < len(timeline); at++ {
		timeline[at].index = max(timeline[at].index, timeline[at-1].index)
	}
	return timeline
}

// wasCommittedBefore reports whether there is proof that an event existed before a time.
func (t commitTimeline) wasCommittedBefore(event *history.Record, us int64) bool {
	id, _ := parseEventID(event.ID)
	next := sort.Search(len(t), func(at int) bool { return t[at].atUs >= us })
	return next > 0 && t[next-1].index >= id.index
}
