package fsm

import (
	"errors"
	"strconv"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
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
	IfAssignee ExpectedAssignee `json:"if_assignee" cbor:"3,keyasint"`

	// Reject the request with `decision_changed` unless this is the id of the latest decision
	// about the conversation.
	IfDecision string `json:"if_decision" cbor:"20,keyasint,omitempty"`
	// The id of a team to transfer the conversation to at the same time.
	Team store.TeamID `json:"team" cbor:"21,keyasint,omitempty"`
	// The reason, shown in the event history. At most 200 characters. Do not include personal data
	// about the customer.
	Reason DecisionReason `json:"reason" cbor:"22,keyasint,omitempty"`
}

// An ExpectedAssignee is the assignee that a client expects; "" means unassigned. The zero value
// expects nothing.
type ExpectedAssignee struct {
	_     struct{} `cbor:",toarray"`
	Set   bool
	Agent store.AgentID
}

// UnmarshalJSON accepts an agent id, or null for unassigned.
func (e *ExpectedAssignee) UnmarshalJSON(data []byte) error {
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

// Validate implements Command.
func (c AssignConversation) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	check.CheckID("/agent", string(c.Agent))
	checkExpectations(&check, ExpectedTeam{}, c.IfAssignee, c.IfDecision)
	if c.Team != "" {
		check.CheckID("/team", string(c.Team))
	}
	checkDecisionReason(&check, "/reason", c.Reason)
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
		return store.Result{}, store.RejectUnknownReference("/team", "team", string(c.Team))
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
		tx.reassigned = row.Handle
		row.HomeTeam = team.Handle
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
		return row, ConversationNotFound(tx.State, id)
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

// assignManuallyInTeam is like assignManually, but also moves the conversation to the team to.
func (tx *Tx) assignManuallyInTeam(row *store.Conversation, agent store.Agent, kind store.DecisionKind, to store.TeamHandle) {
	team, _ := tx.Teams.Get(row.Assignment.Team)
	before := row.Assignment.Assignee
	tx.removeFromQueue(row, team)
	tx.openForAssignee(row, agent)
	tx.setAssignment(row,
		store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: to, Assignee: agent.Handle, Individual: true},
		store.Decision{Kind: kind, Trigger: store.ConversationAssigned, PreviousAssignee: before}, store.ConversationAssigned)
}

// conflictRejection returns the rejection for a request that lost a race. It names the current
// assignee and the latest decision.
func (tx *Tx) conflictRejection(row store.Conversation, reason store.RejectionReason, format string, args ...any) *store.Rejection {
	assignee, _ := tx.Agents.Get(row.Assignment.Assignee)
	r := store.Reject(reason, format, args...)
	r.Assignee, r.Decision, r.SinceMs = assignee.ID, tx.LastDecision(row), row.Assignment.SinceMs
	return r
}

func agentOrNobody(id store.AgentID) store.Message {
	if id == "" {
		return store.FormatMessage("nobody")
	}
	return store.FormatMessage("%q", id)
}

// ClaimConversation lets an agent take an unassigned conversation, or a pending one from its bot. If two agents claim
// it at the same time, exactly one succeeds. Where only supervisors reassign, only they can claim from a bot.
type ClaimConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// The id of the agent who claims the conversation.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
	// Reject the request with `decision_changed` unless this is the id of the latest decision
	// about the conversation.
	IfDecision string `json:"if_decision" cbor:"20,keyasint,omitempty"`
}

// Validate implements Command.
func (c ClaimConversation) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	check.CheckID("/agent", string(c.Agent))
	checkDecisionID(&check, "/if_decision", c.IfDecision)
	return check.Err()
}

func (c ClaimConversation) apply(tx *Tx) (store.Result, error) {
	row, err := tx.findUnclosedConversation(c.Conversation)
	if err != nil {
		return store.Result{}, err
	}
	agent, err := findAssignee(tx.State, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	inbox, _ := tx.Inboxes.Get(tx.State.AccessInboxOf(&row))
	if failedClaimChecks(tx.State, row, agent)&checkAccessList != 0 {
		return store.Result{}, store.Reject(store.NoAccess, "agent %q has no access to inbox %q; grant access, or ask a supervisor to assign conversation %q", agent.ID, inbox.ID, row.ID)
	}
	tx.subject = row.Handle
	takesOver := tx.mayTakeOver(&row, agent) && tx.Has(feature.PeopleTakeOver)
	if err := tx.rejectTakingFromBot(row, agent); err != nil && !takesOver {
		return store.Result{}, err
	}
	isTaken := row.Assignment.State == store.StateAssigned && !takesOver
	if isTaken && (row.Assignment.Assignee != agent.Handle || isAlreadyAssignedTo(row, agent)) {
		if row.Assignment.Assignee == agent.Handle {
			tx.lastDecision = tx.LastDecision(row)
			result := tx.conversationResult(false)
			result.Warnings = tx.assigneeWarnings(row, agent)
			return result, nil
		}
		assignee, _ := tx.Agents.Get(row.Assignment.Assignee)
		return store.Result{}, tx.conflictRejection(row, store.AlreadyAssigned, "%s has been the assignee of conversation %q since %s",
			agentOrNobody(assignee.ID), row.ID, formatTime(row.Assignment.SinceMs))
	}
	if newest := tx.LastDecision(row); c.IfDecision != "" && c.IfDecision != newest.String() {
		return store.Result{}, tx.conflictRejection(row, store.DecisionChanged, "the latest decision about conversation %q is %s, not %s; review it before you retry", row.ID, newest, c.IfDecision)
	}
	if err := rejectClaimOverLimit(tx.State, row, agent); err != nil {
		return store.Result{}, err
	}
	tx.assignManually(&row, agent, store.DecidedClaim)
	result := tx.conversationResult(false)
	result.Warnings = tx.assigneeWarnings(row, agent)
	return result, nil
}

// failedClaimChecks returns what keeps the agent from taking c themself. Limits apply only if they
// bind the agent (BindsPeople).
func failedClaimChecks(s *store.State, c store.Conversation, agent store.Agent) agentCheckSet {
	inbox, _ := s.Inboxes.Get(c.Inbox)
	c.Status = store.StatusOpen // its status once taken
	direct := directAssignment{route: routeClaim, conversation: &c, inbox: &inbox, team: c.Assignment.Team, agent: agent.Handle, waiveOptional: !agent.Limits.BindsManual}
	return direct.failedChecks(s)
}

// rejectClaimOverLimit rejects a claim that would exceed a limit that binds the agent.
func rejectClaimOverLimit(s *store.State, c store.Conversation, agent store.Agent) error {
	switch failed := failedClaimChecks(s, c, agent); {
	case failed&checkCapacity != 0:
		return store.Reject(store.AtCapacity, "agent %q is at capacity, and their limits also apply to claims (binds_people); close one of their "+
			"conversations first, or ask a supervisor to assign conversation %q", agent.ID, c.ID)
	case failed&checkQuota != 0:
		return store.Reject(store.AtCapacity, "agent %q has reached the team's rate limit or quota, which also applies to their claims (binds_people); "+
			"wait until it is renewed, or ask a supervisor to assign conversation %q", agent.ID, c.ID)
	default:
		return nil
	}
}

// UnassignConversation removes a conversation's assignee and puts it on hold. Automatic
// assignment ignores it until it is requeued or claimed.
type UnassignConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// Reject the request with `assignee_changed` unless this agent is the current assignee. With
	// null, the conversation must be unassigned.
	IfAssignee OptionalExpectation `json:"if_assignee" cbor:"20,keyasint,omitzero"`
	// Reject the request with `decision_changed` unless this is the id of the latest decision
	// about the conversation.
	IfDecision string `json:"if_decision" cbor:"21,keyasint,omitempty"`
	// The reason, shown in the event history. At most 200 characters. Do not include personal data
	// about the customer.
	Reason DecisionReason `json:"reason" cbor:"22,keyasint,omitempty"`
}

// Validate implements Command.
func (c UnassignConversation) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	checkExpectations(&check, ExpectedTeam{}, c.IfAssignee.expectation(), c.IfDecision)
	checkDecisionReason(&check, "/reason", c.Reason)
	return check.Err()
}

func checkConversation(id store.ConversationID) error {
	var check store.Validator
	check.CheckIDUpTo("/conversation", string(id), store.MaxLongIDBytes)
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
	tx.reassigned = row.Handle
	team, _ := tx.Teams.Get(row.Assignment.Team)
	before := row.Assignment.Assignee
	deprioritizeAgent(tx.State, &row, row.Assignment.Offered)
	tx.removeFromQueue(&row, team)
	tx.setAssignment(&row,
		store.Assignment{State: store.StateHeld, Cause: store.CauseUnassigned, SinceMs: tx.NowMs, Team: row.Assignment.Team, Individual: true},
		store.Decision{Kind: store.DecidedUnassign, Trigger: store.ConversationUnassigned, PreviousAssignee: before, Cause: store.CauseUnassigned},
		store.ConversationUnassigned)
	return tx.conversationResult(false), nil
}

// formatTime formats a time for a message.
func formatTime(ms int64) string {
	return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04:05") + " UTC"
}
