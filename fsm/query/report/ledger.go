package report

import (
	"context"
	"math"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// An EventLedger is a node's summary of the event history. It is safe for concurrent use.
type EventLedger struct {
	mu       sync.RWMutex
	lastRead store.RecordID // the last record read
	index    uint64         // Raft index of the state last read
	slots    []ringVisit
	cases    supportCaseLog

	adjustments  []TurnAdjustment   // in record order
	moves        []move             // in record order
	requirements []requirementEntry // in record order
	actions      agentActionLog

	statuses statusLog
	staff    agentDirectory

	offers map[store.AgentHandle]turnOrigin // of each agent's latest offer
}

// Follow reads new records periodically until ctx ends, so that report requests do not have to.
func (l *EventLedger) Follow(ctx context.Context, view func() *store.State) {
	const pause = 20 * time.Second
	soon := time.NewTicker(pause)
	defer soon.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-soon.C:
			l.catchUp(view())
		}
	}
}

// catchUp reads the records of s that the ledger has not seen.
func (l *EventLedger) catchUp(s *store.State) {
	newest := s.Records.NewestRecordID()
	l.mu.RLock()
	done := newest.Compare(l.lastRead) <= 0 && s.Index <= l.index
	l.mu.RUnlock()
	if done {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if s.Index < l.index {
		return // another goroutine has caught up
	}
	_, exists := s.Records.ByID(l.lastRead)
	isRestored := !exists && !l.lastRead.IsZero() && !s.Deleted.HasDeletedAfter(l.lastRead) && l.lastRead != s.Deleted.Last
	if isRestored || l.cases.needsRenumbering() {
		l.lastRead, l.cases, l.actions = store.RecordID{}, supportCaseLog{}, agentActionLog{}
		l.slots, l.adjustments, l.moves, l.requirements, l.statuses = nil, nil, nil, nil, nil
	}
	version := s.ConfigurationVersion()
	if l.staff.version != version {
		l.staff = newAgentDirectory(s)
	}
	l.cases.totals = slices.DeleteFunc(l.cases.totals, func(t runningTotals) bool { return t.version != version })
	targets := newServiceLevelTargetCache(s)
	for rec := range s.Records.PartialRecords(l.lastRead) {
		number := l.cases.caseToRecount(rec)
		l.cases.addCaseToTotals(number, -1, targets)
		l.addRecord(s, rec, l.staff)
		l.cases.addCaseToTotals(number, 1, targets)
	}
	l.lastRead, l.index = newest, s.Index
	l.dropBefore(RetainedSince(s))
}

// dropBefore drops entries that retention has deleted, once they are the majority.
func (l *EventLedger) dropBefore(beforeMs int64) {
	if old := l.firstVisitFrom(beforeMs); 2*old > len(l.slots) {
		l.slots = dropFirst(l.slots, old)
	}
	if old := firstIndexFrom(l.requirements, beforeMs); 2*old > len(l.requirements) {
		l.requirements = dropFirst(l.requirements, old)
	}
	l.adjustments = slices.DeleteFunc(l.adjustments, func(a TurnAdjustment) bool { return a.Ms < beforeMs })
	if old := firstIndexFrom(l.moves, beforeMs); 2*old > len(l.moves) {
		l.moves = dropFirst(l.moves, old)
	}
	if n := len(l.actions.list); n > 0 && l.actions.list[n/2].ms < beforeMs {
		l.actions.list = dropFirst(l.actions.list, n/2+1)
	}
	l.statuses.dropBefore(beforeMs)
	l.cases.dropBefore(beforeMs)
}

// addRecord adds a record to the ledger.
func (l *EventLedger) addRecord(s *store.State, rec *store.Record, staff agentDirectory) {
	if rec.Event == store.PresenceChanged {
		l.statuses.add(rec)
		return
	}
	isUndo := rec.Event == store.DecisionUndone
	if mayUndoJunk := rec.Event == store.ConversationReopened && rec.MessageID == ""; isUndo || mayUndoJunk {
		full, _ := s.Records.ByID(rec.ID) // a partial record does not say what it undoes
		whole := *rec
		whole.Undoes, whole.FromMs = full.Undoes, full.FromMs
		rec = &whole
	}
	l.addVisits(s, rec)
	l.actions.addRecord(s, rec)
	if rec.Event == store.OfferWithdrawn {
		return
	}
	l.addMove(s, rec)
	l.addRequirementEntry(rec)
	switch rec.Event {
	case store.RequirementRelaxed:
		return
	case store.ConversationSnoozed, store.ConversationRequeued, store.ConversationTransferred:
		if rec.Decision == nil {
			return
		}
	case store.TurnRefunded:
		l.setRefunded(s, rec, true)
	case store.TurnsCredited, store.CreditCancelled, store.SkipPlanned, store.SkipCancelled:
		if rec.Conversation == 0 {
			l.addAdjustment(s, rec.ID)
		} else if cancelled, found := s.Records.ByID(rec.ID); found { // by undoing junk
			l.setRefunded(s, &cancelled, false)
		}
		return
	default:
	}
	l.cases.addRecord(rec, staff)
}

// setRefunded marks a turn as refunded, or as kept again.
func (l *EventLedger) setRefunded(s *store.State, refund *store.Record, isRefunded bool) {
	oldKind, newKind, oldRoute, newRoute := visitTurn, visitRefunded, routeTurn, routeRefundedTurn
	if !isRefunded {
		oldKind, newKind, oldRoute, newRoute = newKind, oldKind, newRoute, oldRoute
	}
	rec, _ := s.Records.ByID(refund.Refunds)
	instant := Period{FromMs: rec.TimeMs, ToMs: rec.TimeMs + 1}
	visits, moves := sliceInPeriod(l.slots, instant), sliceInPeriod(l.moves, instant)
	if i := slices.IndexFunc(visits, func(at ringVisit) bool {
		return at.kind == oldKind && at.seq == rec.Seq && at.conversation == rec.Conversation && at.agent == refund.Agent
	}); i >= 0 {
		visits[i].kind = newKind
	}
	if i := slices.IndexFunc(moves, func(m move) bool {
		return m.route == oldRoute && m.seq == rec.Seq && m.conversation == rec.Conversation && m.agent == refund.Agent
	}); i >= 0 {
		moves[i].route = newRoute
	}
}

// firstVisitFrom returns the index of the first slot at or after ms.
func (l *EventLedger) firstVisitFrom(ms int64) int {
	return sort.Search(len(l.slots), func(i int) bool { return l.slots[i].ms >= ms })
}

// A Period selects the events that a report covers.
type Period struct {
	FromMs int64 // inclusive
	ToMs   int64 // exclusive

	// Counts reports whether to include conversations of this inbox and team.
	Counts func(inbox store.InboxHandle, team store.TeamHandle) bool
}

// Previous returns the period of the same length that ends where p begins. A period that begins at
// midnight in zone is moved by whole days. If p has not ended at nowMs, the result is shortened
// to the part that has elapsed, so that totals are comparable.
func (p Period) Previous(nowMs int64, zone *time.Location) Period {
	endMs, elapsedMs := p.ToMs, min(p.ToMs, nowMs+1)
	if endMs == math.MaxInt64 {
		endMs = elapsedMs
	}
	from := time.UnixMilli(p.FromMs).In(zone)
	if y, m, d := from.Date(); !from.Equal(time.Date(y, m, d, 0, 0, 0, 0, zone)) {
		return p.withBounds(p.FromMs-(endMs-p.FromMs), elapsedMs-(endMs-p.FromMs))
	}
	days := max(1, int((endMs-p.FromMs)/(24*time.Hour).Milliseconds()))
	if from.AddDate(0, 0, days).UnixMilli() < endMs {
		days++
	}
	return p.withBounds(from.AddDate(0, 0, -days).UnixMilli(), time.UnixMilli(elapsedMs).In(zone).AddDate(0, 0, -days).UnixMilli())
}

// withBounds returns p with other bounds. A very long period has a predecessor that would end before
// the year 0, which RFC 3339 cannot express, so the end is never before the epoch.
func (p Period) withBounds(fromMs, toMs int64) Period {
	p.FromMs, p.ToMs = fromMs, max(toMs, 1)
	return p
}

// RetainedSince returns the time from which the event history is complete, or 0 if nothing has been
// deleted.
func RetainedSince(s *store.State) int64 {
	if !s.Deleted.HasAny() {
		return 0
	}
	for oldest := range s.Records.From(store.RecordID{}) {
		return oldest.TimeMs + 1 // other records with that time may have been deleted
	}
	return s.NowMs
}

// clipToRetained clips p to the retained history.
func (p Period) clipToRetained(s *store.State) Period {
	p.FromMs = max(p.FromMs, RetainedSince(s))
	return p
}
