package fsm

import "github.com/rondohq/rondo/fsm/store"

// ClaimConversation lets an agent take an unassigned conversation. If two agents claim it at the
// same time, exactly one succeeds.
type ClaimConversation struct {
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"1,keyasint"`
	// The id of the agent who claims the conversation.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
	// Reject the request with `decision_changed` unless this is the id of the latest decision
	// about the conversation.
	IfDecision string `json:"if_decision" cbor:"20,keyasint,omitempty"`
}

// Check implements Command.
func (c ClaimConversation) Check() error {
	var check store.Checker
	check.IDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	check.ID("/agent", string(c.Agent))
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
	inbox, _ := tx.Inboxes.Get(row.Inbox)
	if failedClaimChecks(tx.State, row, agent)&checkAccessList != 0 {
		return store.Result{}, store.Reject(store.NoAccess, "agent %q has no access to inbox %q; grant access, or ask a supervisor to assign conversation %q", agent.ID, inbox.ID, row.ID)
	}
	tx.subject = row.Handle
	if err := tx.rejectTakingFromBot(row, agent); err != nil {
		return store.Result{}, err
	}
	if row.Assignment.State == store.StateAssigned && (row.Assignment.Assignee != agent.Handle || isAlreadyAssignedTo(row, agent)) {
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
func failedClaimChecks(s *store.State, c store.Conversation, agent store.Agent) agentChecks {
	inbox, _ := s.Inboxes.Get(c.Inbox)
	c.Status = store.StatusOpen // its status once taken
	direct := directAssignment{route: routeClaim, conversation: &c, inbox: &inbox, team: c.Assignment.Team, agent: agent.Handle, waiveOptional: !agent.Limits.BindsPeople}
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
