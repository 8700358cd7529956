package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

func runMoveStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Move
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	if s.Inbox == "" {
		return tx.applyStepCommand(TransferConversation{Conversation: c.ID, Team: s.Team})
	}
	row, err := tx.findUnclosedConversation(c.ID)
	if err != nil {
		return err
	}
	inbox, ok := tx.Inboxes.ByID(s.Inbox)
	switch {
	case !ok:
		return store.Reject(store.NotFound, "there is no inbox %q", s.Inbox)
	case row.Lead:
		return rejectIfLead(row)
	case row.Inbox != inbox.Handle:
		tx.moveToInbox(&row, inbox)
	}
	return nil
}

// moveToInbox moves a conversation to another inbox, and clears its transfer team and reply target.
// The assignee keeps it if they have access to the new inbox and capacity there. An unassigned
// conversation is routed as if it had arrived there, unless it is pending, snoozed, outbound, held
// or left to a rule.
func (tx *Tx) moveToInbox(c *store.Conversation, inbox store.Inbox) {
	tx.subject = c.Handle
	was := c.Assignment
	team, _ := tx.Teams.Get(was.Team)
	tx.removeFromQueue(c, team)
	c.Inbox, c.Home, c.RepliesTo = inbox.Handle, 0, store.ReplyTarget{}
	stays := c.Status != store.StatusOpen || slices.Contains([]store.AssignmentState{store.StateOutbound, store.StateHeld}, was.State) || c.LeftToRule()
	if was.Assignee != 0 {
		stays = tx.canAssigneeKeep(routeMoved, *c, inbox.Team)
	}
	switch {
	case stays:
		was.Team = inbox.Team
		tx.setAssignment(c, was, store.Decision{Kind: store.DecidedTransfer, Trigger: store.ConversationMoved, Before: was.Assignee, Cause: was.Cause}, store.ConversationMoved)
	case c.Status != store.StatusOpen:
		next := store.Assignment{SinceMs: tx.NowMs, Team: inbox.Team}
		if c.Status == store.StatusPending {
			next.State, next.Cause = store.StateManual, store.CausePending
		}
		tx.setAssignment(c, next, store.Decision{Kind: store.DecidedTransfer, Trigger: store.ConversationMoved, Before: was.Assignee, Cause: next.Cause}, store.ConversationMoved)
	default:
		tx.routeWithoutRules(c, inbox, store.ConversationMoved)
	}
}
