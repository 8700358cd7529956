package fsm

import "github.com/rondohq/rondo/fsm/store"

// Invariant: a suspended agent cannot act, has no session and is never assigned a conversation.
// Their password, tokens, contacts and memberships are kept, and count again once they are reinstated.

// suspendAgent takes an agent whose row has just been marked as suspended off duty.
func (tx *Tx) suspendAgent(agent store.Agent) {
	if tx.endSessions(agent.Handle) {
		tx.emit(store.Record{Event: store.SignedOut, Agent: agent.Handle}, nil)
	}
	_, _ = ReleaseAgent{Agent: agent.ID, To: toRequeue}.apply(tx) // it only rejects an unknown agent
}

// reinstateAgent makes the presence of an agent whose suspension has just ended follow their shifts again.
func (tx *Tx) reinstateAgent(handle store.AgentHandle) {
	if follows, on := shiftStatus(tx.State, handle); follows {
		agent, _ := tx.Agents.Get(handle)
		tx.setShiftPresence(agent, on, on)
	}
}

// isSuspended reports whether the agent with the id exists and is suspended.
func isSuspended(s *store.State, id store.AgentID) bool {
	agent, _ := s.Agents.ByID(id)
	return agent.Suspended
}

// isActiveAgent reports whether an agent is neither removed nor suspended.
func isActiveAgent(s *store.State, handle store.AgentHandle) bool {
	agent, there := s.Agents.Shown(handle)
	return there && !agent.Suspended
}

// rejectSuspendedCaller rejects a request that acts as a suspended agent, or uses their token.
func rejectSuspendedCaller(s *store.State, actor string, token store.Token) *store.Rejection {
	agent, _ := actingAgent(s, actor)
	if !agent.Suspended {
		agent, _ = s.Agents.Get(token.Agent)
	}
	if agent.Suspended {
		return suspendedRejection(store.NotPermitted, agent)
	}
	return nil
}

func suspendedRejection(reason store.Reason, agent store.Agent) *store.Rejection {
	return store.Reject(reason, "agent %q is suspended; ask an admin to reinstate the agent", agent.ID)
}

// findAssignee returns the agent whom a request names in the field agent.
func findAssignee(s *store.State, id store.AgentID) (store.Agent, error) {
	agent, ok := s.Agents.ByID(id)
	if !ok {
		return agent, store.RejectUnknown("/agent", "agent", string(id))
	}
	var check store.Checker
	if agent.Suspended {
		check.Add("/agent", "suspended", "agent %q is suspended; choose another agent, or reinstate this one", id)
	}
	return agent, check.As(store.UnknownReference)
}
