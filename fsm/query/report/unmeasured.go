package report

import "github.com/rondohq/rondo/fsm/store"

// measuredInboxes caches State.MeasuresReplies for one report. Elsewhere, every customer would count as unanswered.
type measuredInboxes struct {
	state *store.State
	known map[store.InboxHandle]bool
}

func newMeasuredInboxes(s *store.State) measuredInboxes {
	return measuredInboxes{state: s, known: map[store.InboxHandle]bool{}}
}

func (m measuredInboxes) has(inbox store.InboxHandle) bool {
	measures, known := m.known[inbox]
	if !known {
		measures = m.state.MeasuresReplies(inbox)
		m.known[inbox] = measures
	}
	return measures
}

// countedLevel returns what the outcomes of an inbox add to a service level.
func (m measuredInboxes) countedLevel(inbox store.InboxHandle, l ServiceLevelStats) ServiceLevelStats {
	if m.has(inbox) {
		return l
	}
	return ServiceLevelStats{NotMeasured: l.Met + l.Breached + l.Abandoned}
}

// lacksReplyOf reports whether a reply in the case went unseen, or will. Only a case that closed unassigned surely had none.
func (m measuredInboxes) lacksReplyOf(c *supportCase) bool {
	closedUnassigned := c.isClosed() && !c.waited.hasEnded()
	return !closedUnassigned && !c.replied.hasEnded() && (!m.has(c.inbox) || m.isExemptTicket(c))
}

func (m measuredInboxes) isExemptTicket(c *supportCase) bool {
	if m.state.DeskSyncs.Len() == 0 {
		return false // saves reading the row
	}
	row := m.state.Conversations.Find(c.handle)
	return row != nil && row.IsExemptFromReplyTimes()
}
