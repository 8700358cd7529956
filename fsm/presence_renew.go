package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// MaxRenewed limits the agents in one RenewPresence, so that the entry is fast to apply even if
// all of them become available.
const MaxRenewed = 256

// RenewPresence records heartbeats. It renews each agent's lease, and makes agents who were
// waiting for a heartbeat available. Agents who do not exist or have no lease are ignored, so
// they do not fail the batch.
//
// A node batches all its pending heartbeats into one command. A plain renewal emits no event.
type RenewPresence struct {
	// The ids of the agents who sent a heartbeat, from 1 to 256.
	Agents []store.AgentID `json:"agents" cbor:"1,keyasint"`
}

// Check implements Command.
func (c RenewPresence) Check() error {
	var check store.Checker
	switch {
	case len(c.Agents) == 0:
		check.Add("/agents", "required", "at least one agent is required")
	case len(c.Agents) > MaxRenewed:
		check.Add("/agents", "too_many", "%d items, but at most %d are allowed", len(c.Agents), MaxRenewed)
		return check.Err()
	}
	for _, id := range c.Agents {
		check.ID("/agents", string(id))
	}
	return check.Err()
}

func (c RenewPresence) apply(tx *Tx) (store.Result, error) {
	for _, id := range c.Agents {
		agent, ok := tx.Agents.ByID(id)
		lease := agent.Presence.Lease
		switch {
		case !ok || lease.PeriodMs == 0:
		case lease.Awaiting:
			tx.setPresence(agent, store.Presence{Status: rotation.StatusAvailable, Reason: ReasonHeartbeat, By: tx.actor, Lease: tx.newLease(lease.PeriodMs)}, "")
		default:
			tx.renewLease(agent)
		}
	}
	return store.Result{}, nil
}

// renewLease renews a running lease. It emits no event and keeps the agent's revision, so
// heartbeats do not invalidate a client's If-Match.
func (tx *Tx) renewLease(agent store.Agent) {
	lease := &agent.Presence.Lease
	if lease.PeriodMs > 0 && !lease.Awaiting {
		lease.ExpiresMs = tx.NowMs + lease.PeriodMs
		tx.Agents.Put(agent)
	}
}
