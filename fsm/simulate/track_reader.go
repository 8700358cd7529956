package simulate

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// trackInProgress is a track that is being read.
type trackInProgress struct {
	*conversationTrack
	formSeq uint64 // of the command that opened it as a form's lead

	tenure    assignmentHistory
	decisions decisionIDs
	offerMs   int64 // when its open offer was made
}

// addStep adds the step for the request that wrote rec.
func (r *historyReader) addStep(c *trackInProgress, s trackStep, rec *store.Record) {
	s.atMs, s.order, s.actor, s.after = rec.TimeMs, r.order, rec.Actor, c.tenure
	s.byHolder = c.tenure.holder != "" && rec.Actor == agentActor(c.tenure.holder)
	s.work = c.tenure.holder != "" && (s.work || s.byHolder) && s.kind != stepMessage
	r.hasManualDecisions = r.hasManualDecisions || s.kind == stepDecision
	if !c.addStep(s) {
		c.tenure.restart(rec.TimeMs)
	}
}

func (r *historyReader) readConversation(rec *store.Record) {
	c := r.trackOf(rec)
	switch end, ends := offerEnds[rec.Event]; {
	case rec.Event == store.OfferMade:
		c.offerMs = rec.TimeMs
	case ends:
		c.offerResponses = append(c.offerResponses, offerResponse{rec.TimeMs - cmp.Or(c.offerMs, rec.TimeMs), r.order, end})
		c.offerMs = 0
		if agent := r.now.Agents.IDOf(rec.Agent); end == store.OfferEndAccepted || end == store.OfferEndDeclined {
			r.responses[agent] = append(r.responses[agent], rec.TimeMs)
		}
	}
	if rec.Decision != nil {
		c.decisions.add(rec)
		c.tenure.recordAssignee(r.now.Agents.IDOf(rec.Decision.Assignee), rec.TimeMs)
	}
	c.actual.applyRecord(r.now, rec)
}

var offerEnds = map[store.EventType]store.OfferStatus{
	store.OfferAccepted: store.OfferEndAccepted, store.OfferDeclined: store.OfferEndDeclined,
	store.OfferTimedOut: store.OfferEndTimedOut, store.OfferWithdrawn: store.OfferEndWithdrawn,
}

// trackOf returns the track of a record's conversation. It begins one at the first record in the period. A new
// conversation counts as a lead until a request is found to have opened it.
func (r *historyReader) trackOf(rec *store.Record) *trackInProgress {
	if c := r.open[rec.Conversation]; c != nil {
		return c
	}
	row, _ := r.now.ConversationIncludingDeleted(rec.Conversation)
	row.Handle = rec.Conversation
	c := &trackInProgress{conversationTrack: &conversationTrack{id: withTextOf(row, row).ID, erased: store.IsErased(&r.now.Contacts, rec.Contact)}}
	r.open[rec.Conversation], r.tracks = c, append(r.tracks, c.conversationTrack)
	if rec.Previous == 0 {
		c.leadOf = r.now.Contacts.IDOf(rec.Contact)
		return c
	}
	then, found, _ := closedRowBefore(rec) // completeStart reports the error
	if !found && r.start != nil {
		then, found = r.start.Conversations.Get(rec.Conversation)
	}
	if !found {
		then.Assignment.Assignee = assigneeAt(r.now, rec.Previous, rec, row)
	}
	if then.Assignment.State == store.StateOffered {
		c.offerMs = r.start.NowMs
	}
	c.tenure.holder = r.now.Agents.IDOf(then.Assignment.Assignee)
	c.tenure.restart(rec.TimeMs) // so that its next step keeps its time
	c.tenure.count = carriedOver
	return c
}

// carriedOver is the tenure count of a conversation that was open before the start. No run reaches it.
const carriedOver = 1 << 20

// assigneeAt returns a conversation's assignee after the record at p. next is the record that follows.
func assigneeAt(s *store.State, p store.RecordPosition, next *store.Record, row store.Conversation) store.AgentHandle {
	for rec, ok := s.Records.At(p); ok; rec, ok = s.Records.At(rec.Previous) {
		if rec.Decision != nil {
			return rec.Decision.Assignee
		}
	}
	if next.Decision != nil { // retention has deleted the decision
		return next.Decision.PreviousAssignee
	}
	return row.Assignment.Assignee
}
