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
	checkDecision(&check, "/if_decision", c.IfDecision)
	return check.Err()
}

func (c ClaimConversation) apply(tx *Tx) (store.Result, error) {
	row, err := findOpen(tx, c.Conversation)
	if err != nil {
		return store.Result{}, err
	}
	agent, ok := tx.Agents.ByID(c.Agent)
	if !ok {
		return store.Result{}, store.RejectUnknown("/agent", "agent", string(c.Agent))
	}
	inbox, _ := tx.Inboxes.Get(row.Inbox)
	if !store.AgentHasAccess(tx.State, inbox, agent.Handle) {
		return store.Result{}, store.Reject(store.NoAccess, "agent %q has no access to inbox %q; grant access, or ask a supervisor to assign conversation %q", agent.ID, inbox.ID, row.ID)
	}
	tx.subject = row.Handle
	if err := refusePending(tx, row, agent); err != nil {
		return store.Result{}, err
	}
	if row.Assignment.State == store.StateAssigned && (row.Assignment.Assignee != agent.Handle || worksOn(row, agent)) {
		if row.Assignment.Assignee == agent.Handle {
			tx.decided = tx.LastDecision(row)
			result := tx.accept(false)
			result.Warnings = warnOfAssignee(tx, row, agent)
			return result, nil
		}
		holder, _ := tx.Agents.Get(row.Assignment.Assignee)
		return store.Result{}, lost(tx, row, store.AlreadyAssigned, "%s has been the assignee of conversation %q since %s",
			orNobody(holder.ID), row.ID, clockTime(row.Assignment.SinceMs))
	}
	if newest := tx.LastDecision(row); c.IfDecision != "" && c.IfDecision != newest.String() {
		return store.Result{}, lost(tx, row, store.DecisionChanged, "the latest decision about conversation %q is %s, not %s; review it before you retry", row.ID, newest, c.IfDecision)
	}
	if err := refuseBeyond(tx.State, &row, agent); err != nil {
		return store.Result{}, err
	}
	take(tx, &row, agent, store.DecidedClaim)
	result := tx.accept(false)
	result.Warnings = warnOfAssignee(tx, row, agent)
	return result, nil
}
