package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// ReleaseAgent takes an agent off duty, for example because of illness. The agent becomes
// unavailable, and their open conversations are requeued or kept, as `to` specifies.
type ReleaseAgent struct {
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint"`
	// What happens to the agent's open conversations: `requeue` returns them to the rotation, and
	// `keep` leaves them assigned. Required.
	To string `json:"to" cbor:"2,keyasint"`
	// A free-text reason, at most 200 characters.
	Reason string `json:"reason" cbor:"3,keyasint,omitempty"`
	// When the agent returns to the previous status, in RFC 3339, at most a year ahead. If
	// omitted, the absence has no end.
	Until string `json:"until" cbor:"4,keyasint,omitempty"`
}

// Check implements Command.
func (c ReleaseAgent) Check() error {
	var check store.Checker
	check.ID("/agent", string(c.Agent))
	check.Text("/reason", c.Reason, store.MaxReasonRunes)
	if c.To == "" {
		check.Add("/to", "required", "specify what happens to the agent's conversations: requeue or keep")
	}
	check.OneOf("/to", c.To, toRequeue, toKeep)
	checkTime(&check, "/until", c.Until)
	return check.Err()
}

func (c ReleaseAgent) target(s *store.State) Target { return agentTarget(s, c.Agent, false) }

func (c ReleaseAgent) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.Agent)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.Agent)
	}
	untilMs, err := tx.parseFutureTime("/until", c.Until)
	if err != nil {
		return store.Result{}, err
	}
	tx.emit(store.Record{Event: store.AgentReleased, Agent: agent.Handle}, nil)
	next := store.Presence{Status: rotation.StatusUnavailable, Reason: c.Reason, By: tx.actor, UntilMs: untilMs}
	next.Before = tx.statusesToRestore(agent.Presence, next, false)
	if !agent.Presence.Same(next) {
		tx.setPresence(agent, next, "")
	}
	tx.markOfferForWithdrawal(agent.Handle)
	if c.To == toRequeue {
		tx.startJob(store.Chore{Kind: store.ChoreRequeue, Agent: agent.Handle, Because: store.AgentReleased})
	}
	return store.Result{Subject: store.Subject{Noun: store.NounAgent, Handle: uint64(agent.Handle)}, Warnings: tx.releasedAgentWarnings(agent)}, nil
}

// releasedAgentWarnings warns if the agent is still eligible in a team that ignores presence.
func (tx *Tx) releasedAgentWarnings(agent store.Agent) store.Warnings {
	for handle := range tx.Members.TeamsOf(agent.Handle) {
		if m, _ := tx.Members.Of(handle, agent.Handle); m.Verdict == rotation.Eligible {
			return store.WarnStillPicked
		}
	}
	return 0
}
