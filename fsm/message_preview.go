package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// The proposing node puts an excerpt into a command only if the inbox keeps previews, because Apply cannot
// take text out of the log. Apply checks again, because the setting can change in between.
//
// Invariant: an excerpt is not part of a request's hash, so a redelivery is recognised whatever the setting.

// addToPreview adds a customer's message to c's preview. Call it before routing c, so that rules can read it.
func (tx *Tx) addToPreview(c *store.Conversation, excerpt store.Excerpt) {
	if excerpt == (store.Excerpt{}) || !tx.State.MayHavePreview(c) {
		return
	}
	row, _ := tx.Previews.Get(c.Handle)
	row.Conversation = c.Handle
	row.Subject = cmp.Or(row.Subject, excerpt.Subject)
	row.First = cmp.Or(row.First, excerpt.Text)
	row.Latest = cmp.Or(excerpt.Text, row.Latest)
	if row.Latest == row.First {
		row.Latest = ""
	}
	tx.Previews.Put(row)
}

// copyPreview gives a conversation the preview of the one that it continues.
func (tx *Tx) copyPreview(from, to *store.Conversation) {
	row := tx.State.PreviewOf(from)
	tx.addToPreview(to, row.Opening())
	tx.addToPreview(to, store.Excerpt{Text: row.Latest})
}

// updatePreviewExpiry makes c's preview follow c's status, and the setting of an inbox that c has moved to.
func (tx *Tx) updatePreviewExpiry(c *store.Conversation) {
	row, found := tx.Previews.Get(c.Handle)
	switch closed := c.Status == store.StatusClosed; {
	case !found:
	case !tx.State.KeepsPreviews(c.Inbox):
		tx.deletePreview(c.Handle)
	case closed && row.ExpiresMs == 0:
		row.ExpiresMs = max(c.ClosedMs+store.PreviewLifeMs, tx.NowMs)
		tx.Timers.Put(row.Timer())
		tx.Previews.Put(row)
	case !closed && row.ExpiresMs != 0:
		tx.Timers.Delete(row.Timer())
		row.ExpiresMs = 0
		tx.Previews.Put(row)
	}
}

func (tx *Tx) deletePreview(conversation store.ConversationHandle) {
	if row, found := tx.Previews.Get(conversation); found {
		tx.Timers.Delete(row.Timer())
		tx.Previews.Remove(conversation)
	}
}

// stepDeletePreviewsJob is one step of JobDeletePreviews.
func (tx *Tx) stepDeletePreviewsJob(job store.Job) (more bool) {
	row, found := store.First(tx.Previews.From(job.Resume.Conversation()))
	c, _ := tx.Conversations.Get(row.Conversation)
	more = tx.advanceJob(job, store.JobPosition(c.Handle), found)
	if found && more && !tx.State.KeepsPreviews(c.Inbox) {
		tx.deletePreview(row.Conversation)
	}
	return more
}
