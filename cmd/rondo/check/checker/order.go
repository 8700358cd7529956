package checker

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// visitInRealTimeOrder visits ops in real-time order. Before it calls begun for an operation, it calls
// finished for every operation that completed before that one was invoked.
func visitInRealTimeOrder(ops []history.Op, finished, begun func(*history.Op)) {
	byBegin, byEnd := make([]*history.Op, len(ops)), make([]*history.Op, len(ops))
	for i := range ops {
		byBegin[i], byEnd[i] = &ops[i], &ops[i]
	}
	slices.SortFunc(byBegin, func(a, b *history.Op) int { return cmp.Compare(a.BeginUs, b.BeginUs) })
	slices.SortFunc(byEnd, func(a, b *history.Op) int { return cmp.Compare(a.EndUs, b.EndUs) })
	next := 0
	for _, op := range byBegin {
		for next < len(byEnd) && byEnd[next].EndUs < op.BeginUs {
			finished(byEnd[next])
			next++
		}
		begun(op)
	}
}

// checkRealTimeOrder checks real-time order: a write invoked after another was acknowledged comes
// later in the log. checkRotationAgainstModel replays the log on a sequential model, so together they check that
// writes are linearizable.
func checkRealTimeOrder(e *indexedRun) *Check {
	check := &Check{Name: "reordered"}
	by := map[string]string{} // actor by decision id; a response can name another operation's decision
	for i := range e.records {
		by[e.records[i].ID] = e.records[i].Actor
	}
	var newest eventID
	var newestOp *history.Op
	compared := 0
	of := func(op *history.Op) (eventID, bool) {
		if op.Outcome != history.OK || op.Attempts.ResendOf != 0 || by[op.Response.Decision] != op.Actor {
			return eventID{}, false
		}
		return parseEventID(op.Response.Decision)
	}
	visitInRealTimeOrder(e.Ops, func(op *history.Op) {
		if p, ok := of(op); ok && newest.before(p) {
			newest, newestOp = p, op
		}
	}, func(op *history.Op) {
		p, ok := of(op)
		if !ok {
			return
		}
		compared++
		if newestOp != nil && !newest.before(p) {
			check.addViolation("%s %s was decided at %s, although %s was acknowledged at %s before it was invoked", op.Kind, op.Actor, op.Response.Decision, newestOp.Actor, newestOp.Response.Decision)
		}
	})
	check.Examined = english.Plural(compared, "decision", "") + " compared with real time"
	return check
}

// checkNoStaleReads checks that a linearizable read reflects every write acknowledged before the read
// was invoked, and that all responses agree on the content of a revision.
func checkNoStaleReads(e *indexedRun) *Check {
	check := &Check{Name: "stale"}
	newest := uint64(0) // the highest acknowledged log index
	revisions := map[string]uint64{}
	reads := 0
	visitInRealTimeOrder(e.Ops, func(op *history.Op) {
		if op.Outcome != history.OK {
			return
		}
		if p, ok := parseEventID(op.Response.Decision); ok {
			newest = max(newest, p.index)
		}
		if id := op.Response.Conversation; id != "" {
			revisions[id] = max(revisions[id], op.Response.Revision)
		}
	}, func(op *history.Op) {
		if op.Kind != history.Read {
			return
		}
		id := op.Subject.Conversation
		switch {
		case op.Outcome == history.Rejected && op.Response.Status == http.StatusNotFound && revisions[id] > 0:
			check.addViolation("read %s on %s did not find %s, which was already acknowledged", op.Actor, op.Response.Node, id)
		case op.Outcome != history.OK:
		case op.Response.Index < newest && (op.Response.Index > 0 || !e.stripped.index[op.Response.Node]):
			check.addViolation("read %s on %s returned index %d, but %d was already acknowledged", op.Actor, op.Response.Node, op.Response.Index, newest)
		case op.Response.Revision < revisions[id]:
			check.addViolation("read %s on %s returned revision %d of %s, but %d was already acknowledged", op.Actor, op.Response.Node, op.Response.Revision, id, revisions[id])
		}
		reads++
	})
	checkRevisionContent(e, check)
	check.Examined = english.Plural(reads, "linearizable read", "")
	return check
}

func checkRevisionContent(e *indexedRun, check *Check) {
	type version struct {
		id       string
		revision uint64
	}
	seen := map[version]*history.Op{}
	for i := range e.Ops {
		op := &e.Ops[i]
		if op.Outcome != history.OK || op.Response.Conversation == "" {
			continue
		}
		v := version{op.Response.Conversation, op.Response.Revision}
		was := seen[v]
		if was == nil {
			seen[v] = op
			continue
		}
		if was.Response.Assignee != op.Response.Assignee || was.Response.State != op.Response.State {
			check.addViolation("revision %d of %s was %s with assignee %q for %s, but %s with assignee %q for %s", v.revision, v.id,
				was.Response.State, was.Response.Assignee, was.Actor, op.Response.State, op.Response.Assignee, op.Actor)
		}
	}
}

// checkMonotonicEvents checks that event ids increase and that event timestamps never decrease.
func checkMonotonicEvents(e *indexedRun) *Check {
	check := &Check{Name: "time", Examined: english.Plural(len(e.records), "event", "")}
	for i := 1; i < len(e.records); i++ {
		last, r := &e.records[i-1], &e.records[i]
		before, _ := parseEventID(last.ID)
		here, _ := parseEventID(r.ID)
		if !before.before(here) {
			check.addViolation("%s is listed after %s", r.ID, last.ID)
		}
		if r.AtMs < last.AtMs {
			check.addViolation("%s has the timestamp %d ms, but the earlier event %s has %d ms", r.ID, r.AtMs, last.ID, last.AtMs)
		}
	}
	return check
}
