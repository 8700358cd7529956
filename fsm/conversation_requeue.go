package fsm

import "github.com/rondohq/rondo/fsm/store"

// RequeueConversation returns an assigned or held conversation to the rotation. The next
// assignment uses a turn, and goes to the previous assignee only if no one else is eligible.
type RequeueConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// Reject the request with `assignee_changed` unless this agent is the current assignee. With
	// null, the conversation must be unassigned.
	IfAssignee Belief `json:"if_assignee" cbor:"20,keyasint,omitzero"`
	// Reject the request with `decision_changed` unless this is the id of the latest decision
	// about the conversation.
	IfDecision string `json:"if_decision" cbor:"21,keyasint,omitempty"`
	// The reason, shown in the event history. At most 200 characters. Do not include personal data
	// about the customer.
	Reason Remark `json:"reason" cbor:"22,keyasint,omitempty"`
}

// Check implements Command.
func (c RequeueConversation) Check() error {
	var check store.Checker
	check.IDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	checkExpectations(&check, TeamExpectation{}, c.IfAssignee.expectation(), c.IfDecision)
	checkRemark(&check, "/reason", c.Reason)
	return check.Err()
}

func (c RequeueConversation) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	if err != nil {
		return store.Result{}, err
	}
	if row.Status == store.StatusPending {
		return store.Result{}, store.Reject(store.ConversationPending, "conversation %q is pending and cannot be requeued; hand it off instead", row.ID)
	}
	inbox := servingInbox(tx.State, row)
	switch _, named := explicitTeam(tx.State, row); {
	case row.Lead && !named:
		return store.Result{}, store.Reject(store.NoRotation, "the team of lead %q was deleted; assign or claim the lead", row.ID)
	case inbox.Mode != store.ModeRotation && !named:
		return store.Result{}, store.Reject(store.NoRotation, "inbox %q has no rotation; assign or claim conversation %q instead", inbox.ID, row.ID)
	}
	if row.Assignment.State == store.StateWaiting {
		return store.Result{}, store.Reject(store.AlreadyWaiting, "conversation %q is already queued", row.ID)
	}
	if err := tx.rejectReassignment(row, reassignment{ifAssignee: c.IfAssignee.expectation(), ifDecision: c.IfDecision}); err != nil {
		return store.Result{}, err
	}
	tx.unsnooze(&row)
	avoidAgent(tx.State, &row, row.Assignment.Offered)
	tx.removeFromQueue(&row, store.Team{}) // withdraws any open offer
	tx.callerReason = string(c.Reason)
	tx.requeue(&row, store.ConversationRequeued)
	result := tx.conversationResult(false)
	result.Warnings = tx.noEligibleMemberWarnings(row.Handle)
	return result, nil
}

// avoidAgent makes the rotation prefer anyone else to the agent, if not 0, until c is assigned or
// closed.
func avoidAgent(s *store.State, c *store.Conversation, agent store.AgentHandle) {
	if s.Semantics >= 6 && agent != 0 {
		c.GaveUp = agent
	}
}

// requeue routes c again, to its explicit team or inbox if it has one, or else by its inbox's
// mode. It bypasses the contact's owner and last assignee. If the contact is blocked, it closes c.
func (tx *Tx) requeue(c *store.Conversation, event store.Event) {
	tx.subject = c.Handle
	inbox, had := servingInbox(tx.State, *c), c.Assignment.Assignee
	avoidAgent(tx.State, c, had)
	switch {
	case tx.closeRequeuedIfBlocked(c):
	case tx.tryExplicitDestination(c, event):
	case inbox.Mode == store.ModeDefaultAssignee && (inbox.Rules.DefaultAssignee == had ||
		c.GaveUp != 0 && tx.deputyOf(c, inbox, inbox.Rules.DefaultAssignee) == c.GaveUp):
		tx.leaveUnassigned(c, inbox.Team, store.CauseMode, event) // otherwise it would go straight back to the same agent
	default:
		tx.routeByInboxMode(c, inbox, event)
	}
}
