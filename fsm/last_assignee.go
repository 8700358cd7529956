package fsm

import "github.com/rondohq/rondo/fsm/store"

// saveLastAssignee records the assignee of a conversation that is being deleted, unless that is
// the inbox's bot.
func (tx *Tx) saveLastAssignee(c store.Conversation) {
	inbox, _ := tx.Inboxes.Get(c.Inbox)
	if had := c.Assignment.Assignee; c.Inbox != 0 && had != 0 && had != inbox.Rules.Bot {
		tx.LastAssignees.Put(store.LastAssignee{Contact: c.Contact, Inbox: c.Inbox, Agent: had})
	}
}

// mergeLastAssignees moves the LastAssignee rows of from to into. If both have a row for an inbox,
// into's row wins.
func (tx *Tx) mergeLastAssignees(from, into store.ContactHandle) {
	for _, row := range tx.LastAssignees.Take(from) {
		if _, own := tx.LastAssignees.Of(into, row.Inbox); !own {
			row.Contact = into
			tx.LastAssignees.Put(row)
		}
	}
}
