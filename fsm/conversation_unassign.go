package fsm

import (
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// UnassignConversation removes a conversation's assignee and puts it on hold. Automatic
// assignment ignores it until it is requeued or claimed.
type UnassignConversation struct {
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
func (c UnassignConversation) Check() error {
	var check store.Checker
	check.IDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	checkExpectations(&check, TeamExpectation{}, c.IfAssignee.expectation(), c.IfDecision)
	checkRemark(&check, "/reason", c.Reason)
	return check.Err()
}

func checkConversation(id store.ConversationID) error {
	var check store.Checker
	check.IDUpTo("/conversation", string(id), store.MaxLongIDBytes)
	return check.Err()
}

func (c UnassignConversation) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	if err != nil {
		return store.Result{}, err
	}
	if err := tx.rejectReassignment(row, reassignment{ifAssignee: c.IfAssignee.expectation(), ifDecision: c.IfDecision, idle: row.Assignment.State == store.StateHeld}); err != nil {
		return store.Result{}, err
	}
	tx.subject = row.Handle
	if row.Assignment.State == store.StateHeld {
		tx.lastDecision = tx.LastDecision(row)
		return tx.conversationResult(false), nil
	}
	tx.callerReason = string(c.Reason)
	team, _ := tx.Teams.Get(row.Assignment.Team)
	before := row.Assignment.Assignee
	avoidAgent(tx.State, &row, row.Assignment.Offered)
	tx.removeFromQueue(&row, team)
	tx.setAssignment(&row,
		store.Assignment{State: store.StateHeld, Cause: store.CauseUnassigned, SinceMs: tx.NowMs, Team: row.Assignment.Team, Individual: true},
		store.Decision{Kind: store.DecidedUnassign, Trigger: store.ConversationUnassigned, Before: before, Cause: store.CauseUnassigned},
		store.ConversationUnassigned)
	return tx.conversationResult(false), nil
}

// formatTime formats a time for a message.
func formatTime(ms int64) string {
	return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04:05") + " UTC"
}
