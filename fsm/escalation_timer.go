package fsm

import (
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func escalationTimer(c store.ConversationHandle, dueMs int64) store.Timer {
	return store.Timer{DueMs: dueMs, Kind: store.TimerEscalation, Ref: uint64(c)}
}

// updateEscalation updates c's escalation state from rec, and sets or stops its timer.
// consequences calls it for each record, before the caller stores c.
func (tx *Tx) updateEscalation(rec *store.Record, c *store.Conversation) {
	if c.Escalation == nil && !tx.Teams.HasEscalations(c.Assignment.Team) {
		return
	}
	if c.Status == store.StatusClosed {
		if e := c.Escalation; e != nil && e.DueMs != 0 {
			tx.Timers.Delete(escalationTimer(c.Handle, e.DueMs))
		}
		c.Escalation = nil
		return
	}
	c.Escalation = tx.escalationAfterRecord(rec, c)
	tx.setEscalationTimer(c)
}

// escalationAfterRecord returns c's escalation state after rec.
func (tx *Tx) escalationAfterRecord(rec *store.Record, c *store.Conversation) *store.Escalation {
	e := escalationOf(tx.State, c, rec.Previous)
	d := rec.Decision
	if c.Escalation == nil && (rec.Previous == 0 || wasClosedBefore(d)) {
		e.Seq = tx.Seq
	}
	if e.Team != c.Assignment.Team {
		e.Team, e.SinceMs = c.Assignment.Team, tx.NowMs // Seen is kept, because the assignee may be unchanged
		e.Carried = nil
	}
	byPerson := d != nil && (d.Kind == store.DecidedClaim || d.Kind == store.DecidedManual || isDecidedByPerson(tx.State, *rec))
	if byPerson {
		e.SinceMs, e.OfferedMs = tx.NowMs, 0
	}
	replied := rec.Event == store.MessageSent && !rec.Automatic && countsAsReply(tx.State, rec.Actor, c)
	if byPerson || replied {
		e.Completed, e.TriedAgents, e.Carried = nil, nil, nil
	}
	if c.Status != store.StatusOpen { // every step gets its whole time after a snooze
		e.Carried = nil
	}
	if replied || rec.Event == store.ConversationRead && readsAsAssignee(tx.State, c, rec.Actor) {
		e.Seen = true
	}
	if replied { // otherwise finished steps would be due again immediately
		e.SinceMs = tx.NowMs
		if e.OfferedMs != 0 {
			e.OfferedMs = tx.NowMs
		}
	}
	if isAssignmentRecord(tx.State, rec) {
		if e.AssignmentCount < math.MaxUint8 {
			e.AssignmentCount++
		}
		e.Seen = isSelfAssignment(tx.State, rec)
	}
	switch c.Assignment.State {
	case store.StateOffered:
		if e.OfferedMs == 0 {
			e.OfferedMs = tx.NowMs
		}
	case store.StateWaiting, store.StateNone: // between two offers
	default:
		e.OfferedMs = 0
	}
	return &e
}

// escalationOf returns c's escalation state, creating it if needed. Earlier assignments are
// counted from the history up to drawUpTo.
func escalationOf(s *store.State, c *store.Conversation, upTo store.RecordPosition) store.Escalation {
	if c.Escalation != nil {
		return *c.Escalation
	}
	e := store.Escalation{Team: c.Assignment.Team, AssignmentCount: countAssignmentsSinceOpen(s, upTo),
		Seen: c.Messages.Unread == 0 && c.Messages.InboundMs != 0 ||
			c.Messages.HasPersonWritten() && c.Messages.OutboundMs >= c.Assignment.SinceMs}
	if offer, open := s.Offers.OpenOfferOfConversation(c.Handle); open {
		e.OfferedMs = offer.MadeMs
	}
	return e
}

// readsAsAssignee reports whether a read by reader counts as the assignee having seen c: the reader
// is the assignee, or a program assumed to act for them.
func readsAsAssignee(s *store.State, c *store.Conversation, reader string) bool {
	by, known := actingAgent(s, reader)
	return !known || by.Handle == c.Assignment.Assignee
}

// isUnseenByAssignee reports whether reader counts as the assignee and has not yet seen c, even if
// others have read it.
func isUnseenByAssignee(s *store.State, c *store.Conversation, reader string) bool {
	e := c.Escalation
	unseen := c.Messages.Unseen || e != nil && !e.Seen
	return unseen && c.Assignment.State == store.StateAssigned && readsAsAssignee(s, c, reader)
}

// isSelfAssignment reports whether the new assignee took the conversation themselves.
func isSelfAssignment(s *store.State, rec *store.Record) bool {
	d := rec.Decision
	if d.Kind == store.DecidedClaim || d.Kind == store.DecidedOffer && d.Trigger == store.OfferAccepted {
		return true
	}
	by, known := actingAgent(s, rec.Actor)
	return known && by.Handle == d.Assignee && rec.Event == d.Trigger
}

// isAssignmentRecord reports whether rec assigns the conversation, including to its previous
// assignee on reopening. A bot that has it before the handoff is not its first assignee.
func isAssignmentRecord(s *store.State, rec *store.Record) bool {
	if rec.Routing.Status == store.StatusPending && s.Has(feature.BotsDoNotReply) {
		return false
	}
	d := rec.Decision
	return d != nil && d.Assignee != 0 && (d.Assignee != d.PreviousAssignee || wasClosedBefore(d))
}

func wasClosedBefore(d *store.Decision) bool {
	return d != nil && d.PreviousState != nil && d.PreviousState.Status == store.StatusClosed
}

// countAssignmentsSinceOpen counts the assignments since the conversation was last opened, up to
// the record at. It reads at most 64 records.
func countAssignmentsSinceOpen(s *store.State, at store.RecordPosition) (n uint8) {
	const enough = 64
	for range enough {
		rec, ok := s.Records.At(at)
		if at == 0 || !ok || rec.Event == store.ConversationIsClosed {
			return n
		}
		if isAssignmentRecord(s, &rec) {
			n++
		}
		at = rec.Previous
	}
	return n
}

// setEscalationTimer sets c's timer for the next step, or stops it, and schedules the retry of a blocked step. The caller stores c.
func (tx *Tx) setEscalationTimer(c *store.Conversation) {
	blocked, leftWaiting := len(listBlockedSteps(tx.State, c)) > 0, isLeftWaiting(tx.State, c)
	if blocked != c.Escalation.Blocked || leftWaiting != c.Escalation.LeftWaiting {
		c.Escalation = new(*c.Escalation)
		c.Escalation.Blocked, c.Escalation.LeftWaiting = blocked, leftWaiting
		tx.trackWait(c) // a change of settings emits no record about c
	}
	if blocked && servesLongestWaiting(tx.State) {
		c.Escalation = new(*c.Escalation)
		c.Escalation.Seq = tx.queueAssignmentIn(c, store.Team{}).QueueSeq
		tx.scheduleRetryOf(c)
	}
	_, _, due, _ := NextEscalation(tx.State, *c)
	e := c.Escalation
	if due == e.DueMs {
		return
	}
	if e.DueMs != 0 {
		tx.Timers.Delete(escalationTimer(c.Handle, e.DueMs))
	}
	row := *e
	if row.DueMs = due; due != 0 {
		tx.Timers.Put(escalationTimer(c.Handle, due))
	}
	c.Escalation = &row
}

// startEscalationJobIfChanged starts JobEscalate if the team's escalations have changed.
func (tx *Tx) startEscalationJobIfChanged(old, row store.Team) {
	if !slices.Equal(old.Escalations, row.Escalations) || old.Removed && len(row.Escalations) > 0 {
		tx.startJob(store.Job{Kind: store.JobEscalate, Team: row.Handle, Trigger: store.TeamChanged})
	}
}

// stepEscalationJob runs one step of JobEscalate. It stores the job's new position, or deletes
// the finished job.
func (tx *Tx) stepEscalationJob(c store.Job) {
	next, found := store.NextOpenConversation(tx.Conversations.ByTeam, uint32(c.Team), c.Resume.Conversation())
	if !found {
		tx.Jobs.Delete(c)
		return
	}
	if !tx.spendBudgetStep() {
		return
	}
	c.Resume = store.JobPosition(next) + 1
	tx.Jobs.Put(c)
	row, _ := tx.Conversations.Get(store.ConversationHandle(next))
	if row.Escalation == nil && !tx.Teams.HasEscalations(c.Team) {
		return
	}
	e := escalationOf(tx.State, &row, row.Latest)
	row.Escalation = &e
	tx.setEscalationTimer(&row)
	tx.Conversations.Put(row)
}
