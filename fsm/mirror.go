package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// startMirroring starts syncing a conversation with the help desk conversation remote. An existing row
// for the same remote id is kept.
func (tx *Tx) startMirroring(connector store.Connector, remote string, about store.Conversation) {
	row, known := tx.Mirrors.Get(store.MirrorKey{Conversation: about.Handle, Connector: connector.Handle})
	if remote == "" || connector.Assignments() == "" || about.Lead || about.Status == store.StatusClosed || known && row.Remote == remote {
		return
	}
	row = store.Mirror{Conversation: about.Handle, Connector: connector.Handle, Remote: remote}
	tx.requestSync(&row)
	tx.recordFirstAssignee(&row, about)
	if at, due := tx.recentAssignmentMessage(about); due {
		tx.scheduleAssignmentMessage(&row, connector, at)
	}
	tx.Mirrors.Put(row)
}

// recentAssignmentMessage returns a recent assignment.message_due record for the current assignee, which
// could not be sent because the conversation was not linked yet.
func (tx *Tx) recentAssignmentMessage(about store.Conversation) (store.Position, bool) {
	const nearest = 8 // how many records to search back
	at := about.Latest
	for range nearest {
		rec, ok := tx.Records.At(at)
		switch {
		case !ok || rec.TimeMs < tx.NowMs-store.LinkGraceMs:
			return 0, false
		case rec.Event == store.AssignmentMessageDue:
			return at, rec.Agent == about.Holder()
		}
		at = rec.Previous
	}
	return 0, false
}

// stopMirroring stops syncing a conversation whose link has moved to another conversation.
func (tx *Tx) stopMirroring(old store.Link) {
	if row, ok := tx.Mirrors.Get(store.MirrorKey{Conversation: old.Conversation, Connector: old.Connector}); ok && row.Remote == old.Remote {
		row.DueMs, row.Message = 0, 0
		tx.Mirrors.Put(row)
	}
}

// requestSync requests a sync. The caller stores the row.
func (tx *Tx) requestSync(m *store.Mirror) { m.DueMs, m.Asked, m.Tries = max(tx.NowMs, 1), tx.Seq, 0 }

// scheduleAssignmentMessage schedules the assignment message for the record at, if the connector sends them.
func (tx *Tx) scheduleAssignmentMessage(m *store.Mirror, connector store.Connector, at store.Position) {
	if !connector.SendsThroughDesk() || claimedByChannel(tx.State, m.Conversation, at) {
		return
	}
	m.Message, m.MessageMs = at, tx.NowMs
	tx.requestSync(m)
}

// recordFirstAssignee records the conversation's first assignee in the cluster. A claim does not count,
// because it uses no turn.
func (tx *Tx) recordFirstAssignee(m *store.Mirror, about store.Conversation) {
	agent := cmp.Or(about.Holder(), about.Assignment.Offered)
	if m.First != 0 || agent == 0 {
		return
	}
	if rec, ok := tx.Records.At(about.Decided); ok && rec.Decision != nil && rec.Decision.Kind != store.DecidedClaim {
		m.First, m.FirstAt = agent, about.Decided
	}
}

// scheduleHelpDeskSync is called for every record about a conversation. It requests a sync with each
// linked help desk if the assignee changed or an assignment message is due. Closed conversations
// are not synced.
func (tx *Tx) scheduleHelpDeskSync(rec *store.Record, about *store.Conversation) {
	greets := rec.Event == store.AssignmentMessageDue
	if rec.Decision == nil && !greets || tx.Mirrors.Len() == 0 || about.Status == store.StatusClosed {
		return
	}
	for row := range tx.Mirrors.Of(about.Handle) {
		connector, _ := tx.Connectors.Get(row.Connector)
		link, _ := tx.Links.At(row.Connector, row.Remote)
		if connector.Assignments() == "" || link.Conversation != about.Handle { // sync is off, or the link has moved on
			continue
		}
		before := row
		tx.recordFirstAssignee(&row, *about)
		known := row.Looked && row.Agent == about.Holder() || !row.Looked && about.Holder() == 0
		switch {
		case greets:
			tx.scheduleAssignmentMessage(&row, connector, about.Latest)
		case !known:
			tx.requestSync(&row)
		}
		if row != before {
			tx.Mirrors.Put(row)
		}
	}
}
