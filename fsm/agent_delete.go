package fsm

import "github.com/rondohq/rondo/fsm/store"

// DeleteAgent removes an agent, including from all teams, groups and other lists. The agent's
// open conversations are requeued or stay assigned, as `conversations` specifies. The agent keeps
// their contacts unless `to_agent` or `to_team` redistributes them.
//
// The row is kept, without e-mail address, fields and calendar, so that records can still refer
// to it.
type DeleteAgent struct {
	// The id of the agent.
	ID store.AgentID `json:"id" cbor:"1,keyasint"`
	// What happens to the agent's open conversations: `requeue` (the default) or `keep`. It can
	// also be given as a query parameter.
	Conversations string `json:"conversations" cbor:"2,keyasint,omitempty"`
	// The id of the agent who gets the deleted agent's contacts, and their conversations as far as
	// limits allow. It can also be given as a query parameter.
	ToAgent store.AgentID `json:"to_agent" cbor:"90,keyasint,omitempty" since:"8"`
	// Like `to_agent`, but the members of this team share the contacts evenly.
	ToTeam store.TeamID `json:"to_team" cbor:"91,keyasint,omitempty" since:"8"`
}

func (c DeleteAgent) redistribution() RedistributeAgent {
	return RedistributeAgent{c.ID, c.ToAgent, c.ToTeam, c.Conversations}
}

// Check implements Command.
func (c DeleteAgent) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	c.redistribution().checkOptions(&check)
	return check.Err()
}

func (c DeleteAgent) target(s *store.State) Target { return agentTarget(s, c.ID, false) }

func (c DeleteAgent) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.ID)
	}
	if err := rejectIfInUse(tx.State, "agent", string(c.ID), agent.Handle, usesOfAgent); err != nil {
		return store.Result{}, err
	}
	var to store.Succession
	if c.ToAgent != "" || c.ToTeam != "" {
		var err error
		if to, err = c.redistribution().resolveSuccessors(tx.State, agent.Handle); err != nil {
			return store.Result{}, err
		}
	}

	agent.Removed, agent.Email, agent.Fields, agent.Calendar = true, "", nil, nil
	agent.Revision = tx.Seq
	tx.Agents.Put(agent)
	tx.emit(store.Record{Event: store.AgentRemoved, Agent: agent.Handle}, nil)
	for _, depart := range agentRemovalSteps {
		depart(tx, agent)
	}
	if to != (store.Succession{}) {
		tx.startRedistribution(to, agent.Handle)
	} else if c.Conversations != toKeep {
		tx.startJob(store.Chore{Kind: store.ChoreRequeue, Agent: agent.Handle, Because: store.AgentRemoved})
	}
	return store.Result{Subject: store.Subject{Noun: store.NounAgent, Handle: uint64(agent.Handle)}, Warnings: ruleReferenceWarnings(tx.State, store.NounAgent, string(agent.ID))}, nil
}
