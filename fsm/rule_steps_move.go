package fsm

import "slices"

func runMoveStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.Move
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	if s.Inbox == "" {
		return perform(tx, TransferConversation{Conversation: c.ID, Team: s.Team})
	}
	row, err := findOpen(tx, c.ID)
	if err != nil {
		return err
	}
	inbox, ok := tx.Inboxes.ByID(s.Inbox)
	switch {
	case !ok:
		return reject(NotFound, "there is no inbox %q", s.Inbox)
	case row.Lead:
		return refuseLead(row)
	case row.Inbox != inbox.Handle:
		moveInto(tx, &row, inbox)
	}
	return nil
}

// moveInto moves a conversation to another inbox, and clears its transfer team and reply target.
// The assignee keeps it if they have access to the new inbox and capacity there. An unassigned
// conversation is routed as if it had arrived there, unless it is pending, snoozed, outbound, held
// or left to a rule.
func moveInto(tx *Tx, c *Conversation, inbox Inbox) {
	tx.subject = c.Handle
	was := c.Assignment
	team, _ := tx.Teams.Get(was.Team)
	leave(tx, c, team)
	c.Inbox, c.Home, c.RepliesTo = inbox.Handle, 0, ReplyTarget{}
	stays := c.Status != StatusOpen || slices.Contains([]AssignmentState{StateOutbound, StateHeld}, was.State) || c.leftToRule()
	if was.Assignee != 0 {
		stays = hasAccess(tx.State, inbox, was.Assignee) && !outgrowsInOrder(tx, c, inbox.Team)
	}
	switch {
	case stays:
		was.Team = inbox.Team
		give(tx, c, was, Decision{Kind: DecidedTransfer, Trigger: ConversationMoved, Before: was.Assignee, Cause: was.Cause}, ConversationMoved)
	case c.Status != StatusOpen:
		next := Assignment{SinceMs: tx.NowMs, Team: inbox.Team}
		if c.Status == StatusPending {
			next.State, next.Cause = StateManual, CausePending
		}
		give(tx, c, next, Decision{Kind: DecidedTransfer, Trigger: ConversationMoved, Before: was.Assignee, Cause: next.Cause}, ConversationMoved)
	default:
		routeUsual(tx, c, inbox, ConversationMoved)
	}
}
