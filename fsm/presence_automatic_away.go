package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// In a team with automatic_away, an available member's first heartbeat starts a lease. A member who
// sends none therefore never gets one, and a lease that a client has set is left alone.

// automaticLeaseMs outlasts several heartbeats of a hidden browser tab, whose timers run once a minute.
const automaticLeaseMs = 180_000

func hasAutomaticAway(s *store.State, agent store.AgentHandle) bool {
	for handle := range s.Members.TeamsOf(agent) {
		if team, _ := s.Teams.Get(handle); team.AutomaticAway != nil {
			return true
		}
	}
	return false
}

// HeartbeatChangesLease reports whether a heartbeat would start or end an agent's automatic lease.
func HeartbeatChangesLease(s *store.State, agent store.Agent) bool {
	lease := agent.Presence.Lease
	if agent.Presence.Status != rotation.StatusAvailable || lease.PeriodMs > 0 && !lease.Automatic {
		return false
	}
	return lease.Automatic != hasAutomaticAway(s, agent.Handle)
}

// toggleAutomaticLease starts or ends the lease of an agent for whom HeartbeatChangesLease holds.
func (tx *Tx) toggleAutomaticLease(agent store.Agent) {
	next := agent.Presence
	if next.Lease = (store.Lease{}); !agent.Presence.Lease.Automatic {
		next.Lease = tx.newLease(automaticLeaseMs)
		next.Lease.Automatic = true
	}
	tx.setPresence(agent, next, "")
}

// isAutomatic reports whether a lease period only repeats that of the current, automatic lease.
// Clients send the current period with each change of status, so that the lease stays.
func isAutomatic(current store.Lease, periodMs int64) bool {
	return current.Automatic && periodMs == current.PeriodMs
}

// withAutomaticLease carries an automatic lease over to the next presence or, if none of the agent's
// teams has automatic_away any more, returns the presence that the agent has without a lease.
func (tx *Tx) withAutomaticLease(agent store.Agent, next store.Presence) store.Presence {
	switch {
	case !isAutomatic(agent.Presence.Lease, next.Lease.PeriodMs):
	case hasAutomaticAway(tx.State, agent.Handle):
		next.Lease.Automatic = true
	case next.Lease.Awaiting && (next.Reason == ReasonLeaseExpired || next.Reason == ReasonSignedOut):
		next = agent.Presence
		next.Lease = store.Lease{}
	case next.Lease.Awaiting:
		next.Status, next.Lease = rotation.StatusAvailable, store.Lease{}
	default:
		next.Lease = store.Lease{}
	}
	return next
}
