package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// "I will pass you to billing" is a reply, but the customer still waits. Where replies are reported, a transfer to another team
// therefore starts a wait like a message does, until an agent of that team writes.
//
// Invariant: no service level counts a wait that only a transfer has started; see ResponseWait.IsOwedByTransfer.

// BulkKeyPrefix starts the idempotency keys of a bulk transfer, which reorganises work and leaves no customer waiting.
const BulkKeyPrefix = "bulk-"

// updateTransferWait starts or ends that wait after rec. The caller stores c.
func (tx *Tx) updateTransferWait(rec *store.Record, c *store.Conversation) {
	d := rec.Decision
	switch {
	case c.Response.IsOwedByTransfer:
		isTakenByReply := d != nil && slices.Contains(d.Notes, store.AssignedByReply)
		if isTakenByReply || c.Status == store.StatusClosed || tx.undoesStartOfWait(d, c) {
			c.Response.IsOwedByTransfer = false
			c.Messages.BeginWait(0)
		}
	case d == nil, c.IsOwedResponse(), !tx.isTransfer(d, c):
	case tx.SeesReplies(c) && tx.Has(feature.TransfersOweReply):
		c.Response.IsOwedByTransfer = true
		c.Messages.BeginWait(tx.NowMs)
	}
}

// undoesStartOfWait reports whether d undoes the transfer with which c began to wait.
func (tx *Tx) undoesStartOfWait(d *store.Decision, c *store.Conversation) bool {
	if d == nil || d.Trigger != store.DecisionUndone {
		return false
	}
	undone, _ := tx.Records.ByID(tx.undoes)
	return undone.TimeMs == c.Messages.SinceMs && undone.Team != c.Assignment.Team
}

// isTransfer reports whether d passes a customer to other people in another team, for a reason that concerns this customer.
func (tx *Tx) isTransfer(d *store.Decision, c *store.Conversation) bool {
	was, at := d.PreviousState, &c.Assignment
	if was == nil || at.Team == 0 || at.Team == was.Team || tx.isBulk || tx.isBulkAction {
		return false
	}
	staysWithAssignee := d.Assignee != 0 && d.Assignee == d.PreviousAssignee
	isInDialogue := c.Status == store.StatusOpen && was.Status == store.StatusOpen && at.State != store.StateOutbound
	if staysWithAssignee || !isInDialogue {
		return false
	}
	if exec := tx.rule; exec != nil && c.Handle == tx.subject {
		followsSilence := exec.rule.Live != nil && exec.rule.Live.On.On == store.OnCustomerSilent
		return !followsSilence && !isAbsenceTrigger(exec.run.Trigger)
	}
	return d.Kind == store.DecidedTransfer || d.Trigger == store.ConversationTransferred || d.Trigger == store.ConversationMoved
}

// recordReply counts a person's message. One from outside the team, such as the former assignee's goodbye, leaves a transferred
// customer waiting.
func (tx *Tx) recordReply(c *store.Conversation) {
	wait := c.Messages.ReplyWait
	c.Messages.RecordOutbound(tx.NowMs)
	if !c.Response.IsOwedByTransfer {
		return
	}
	author, _ := replyAuthor(tx.State, tx.actor, c)
	isAssignee := author != 0 && author == c.CurrentAssignee()
	if isAssignee || tx.Members.LookupRef(c.Assignment.Team, author) != nil {
		c.Response.IsOwedByTransfer = false
		return
	}
	c.Messages.ReplyWait = wait
}
