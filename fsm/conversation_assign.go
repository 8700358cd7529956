package fsm

import (
	"errors"
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// AssignConversation assigns a conversation to an agent manually, replacing any current
// assignee. It does not use a turn.
type AssignConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// The id of the new assignee.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
	// Reject the request with `assignee_changed` unless this agent is the current assignee. With
	// null, the conversation must be unassigned.
	IfAssignee Expectation `json:"if_assignee" cbor:"3,keyasint"`

	// Reject the request with `decision_changed` unless this is the id of the latest decision
	// about the conversation.
	IfDecision string `json:"if_decision" cbor:"20,keyasint,omitempty"`
	// The id of a team to transfer the conversation to at the same time.
	Team store.TeamID `json:"team" cbor:"21,keyasint,omitempty"`
	// The reason, shown in the event history. At most 200 characters. Do not include personal data
	// about the customer.
	Reason Remark `json:"reason" cbor:"22,keyasint,omitempty"`
}

// An Expectation is the assignee that a client expects; "" means unassigned. The zero value
// expects nothing.
type Expectation struct {
	_     struct{} `cbor:",toarray"`
	Set   bool
	Agent store.AgentID
}

// UnmarshalJSON accepts an agent id, or null for unassigned.
func (e *Expectation) UnmarshalJSON(data []byte) error {
	e.Set, e.Agent = true, ""
	if string(data) == "null" {
		return nil
	}
	id, err := strconv.Unquote(string(data))
	if err != nil {
		return errors.New("must be an agent id, or null for unassigned")
	}
	e.Agent = store.AgentID(id)
	return nil
}

// Check implements Command.
func (c AssignConversation) Check() error {
	var check store.Checker
	check.IDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	check.ID("/agent", string(c.Agent))
	checkExpectations(&check, TeamExpectation{}, c.IfAssignee, c.IfDecision)
	if c.Team != "" {
		check.ID("/team", string(c.Team))
	}
	checkRemark(&check, "/reason", c.Reason)
	return check.Err()
}

func (c AssignConversation) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	if err != nil {
		return store.Result{}, err
	}
	agent, err := findAssignee(tx.State, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	team, ok := tx.Teams.ByID(c.Team)
	if !ok && c.Team != "" {
		return store.Result{}, store.RejectUnknown("/team", "team", string(c.Team))
	}
	moves := c.Team != "" && team.Handle != row.Assignment.Team
	isAssignee := isAlreadyAssignedTo(row, agent)
	if err := tx.rejectReassignment(row, reassignment{agent, c.IfAssignee, c.IfDecision, isAssignee && !moves}); err != nil {
		return store.Result{}, err
	}
	if by := tx.caller().Agent; by.Handle == agent.Handle && by.Role == store.RoleAgent && !isAssignee {
		if err := rejectClaimOverLimit(tx.State, row, agent); err != nil { // assigning to oneself is a claim
			return store.Result{}, err
		}
	}
	tx.subject = row.Handle
	switch {
	case moves:
		tx.callerReason = string(c.Reason)
		row.Home = team.Handle
		tx.assignManuallyInTeam(&row, agent, store.DecidedTransfer, team.Handle)
	case isAssignee:
		tx.lastDecision = tx.LastDecision(row)
	default:
		tx.callerReason = string(c.Reason)
		tx.assignManually(&row, agent, store.DecidedManual)
	}
	result := tx.conversationResult(false)
	result.Warnings = tx.assigneeWarnings(row, agent)
	return result, nil
}

// findUnclosedConversation returns the conversation with the given id, and rejects a closed one.
func (tx *Tx) findUnclosedConversation(id store.ConversationID) (store.Conversation, error) {
	row, ok := tx.Conversations.ByID(id)
	switch {
	case !ok:
		return row, NoConversation(tx.State, id)
	case row.Status == store.StatusClosed:
		return row, store.Reject(store.ConversationClosed, "conversation %q is closed; reopen it first", id)
	default:
		return row, nil
	}
}

// assignManually assigns a conversation to an agent outside the rotation.
func (tx *Tx) assignManually(row *store.Conversation, agent store.Agent, kind store.DecisionKind) {
	tx.assignManuallyInTeam(row, agent, kind, row.Assignment.Team)
}

// assignManuallyInTeam is like take, but also moves the conversation to the team to.
func (tx *Tx) assignManuallyInTeam(row *store.Conversation, agent store.Agent, kind store.DecisionKind, to store.TeamHandle) {
	team, _ := tx.Teams.Get(row.Assignment.Team)
	before := row.Assignment.Assignee
	tx.removeFromQueue(row, team)
	tx.openForAssignee(row, agent)
	tx.setAssignment(row,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: to, Assignee: agent.Handle, Individual: true},
		store.Decision{Kind: kind, Trigger: store.ConversationAssigned, Before: before}, store.ConversationAssigned)
}

// conflictRejection returns the rejection for a request that lost a race. It names the current assignee and
// the latest decision.
func (tx *Tx) conflictRejection(row store.Conversation, reason store.Reason, format string, args ...any) *store.Rejection {
	assignee, _ := tx.Agents.Get(row.Assignment.Assignee)
	r := store.Reject(reason, format, args...)
	r.Assignee, r.Decision, r.SinceMs = assignee.ID, tx.LastDecision(row), row.Assignment.SinceMs
	return r
}

func agentOrNobody(id store.AgentID) store.Sentence {
	if id == "" {
		return store.Say("nobody")
	}
	return store.Say("%q", id)
}
