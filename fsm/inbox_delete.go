package fsm

import "github.com/rondohq/rondo/fsm/store"

// DeleteInbox removes an inbox, which then accepts no messages and frees its channel address.
// All its conversations must be closed first. They are kept, but cannot be reopened unless the
// inbox is restored by creating one with the same id.
type DeleteInbox struct {
	// The id of the inbox.
	Inbox store.InboxID `json:"inbox" cbor:"1,keyasint"`
}

// Check implements Command.
func (c DeleteInbox) Check() error {
	var check store.Checker
	check.ID("/inbox", string(c.Inbox))
	return check.Err()
}

func (c DeleteInbox) apply(tx *Tx) (store.Result, error) {
	row, ok := tx.Inboxes.ByID(c.Inbox)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no inbox %q", c.Inbox)
	}
	if open, found := tx.Conversations.ByInbox.Next(store.PhaseKey{Owner: uint32(row.Handle)}); found &&
		open.Owner == uint32(row.Handle) && !open.Phase.Closed() {
		c, _ := tx.Conversations.Get(open.Handle)
		return store.Result{}, store.Reject(store.InUse, "inbox %q has open conversations, such as %q; close them first", row.ID, c.ID)
	}
	row.Removed, row.Revision = true, tx.Seq
	tx.Inboxes.Put(row)
	tx.emit(store.Record{Event: store.InboxChanged, Inbox: row.Handle}, nil)
	if row.Demands() {
		tx.serveAllQueues() // its lists no longer restrict queued replies that were routed to it
	}
	return store.Result{Subject: store.Subject{Noun: store.NounInbox, Handle: uint64(row.Handle)}, Warnings: ruleReferenceWarnings(tx.State, store.NounInbox, string(row.ID))}, nil
}
