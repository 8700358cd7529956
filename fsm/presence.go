package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// Reasons for automatic presence changes.
const (
	ReasonLeaseExpired = "lease_expired"
	ReasonHeartbeat    = "heartbeat"
	ReasonUntilPassed  = "until_passed"
	ReasonSignedOut    = "signed_out"
)

// setPresence sets and stores an agent's presence, emits the event, and serves the queues of the
// teams in which the agent is now eligible. planned is the principal who scheduled the change,
// if any.
//
// Invariant: every status change goes through setPresence.
func (tx *Tx) setPresence(agent store.Agent, next store.Presence, planned string) {
	was, wasOnTimeOff, wasDeclared := agent.Presence, agent.IsOnTimeOff(), hasDeclaredTimeOff(&agent)
	next = tx.withAutomaticLease(agent, next)
	next = withStandingDeputy(tx.State, &agent, next)
	next.SinceMs = tx.NowMs
	if tx.sharedInstantMs != 0 && next.Status == rotation.StatusAvailable {
		next.SinceMs = max(tx.sharedInstantMs, was.SinceMs) // so that dwell times end together, whichever entry starts them
	}
	if next.Status == was.Status {
		next.SinceMs = was.SinceMs
	} else {
		agent.MissedOffers = 0
	}
	tx.cancelPresenceTimers(agent)
	if next.UntilMs > 0 {
		tx.Timers.Put(store.Timer{DueMs: next.UntilMs, Kind: store.TimerPresenceEnd, Agent: agent.Handle})
	}
	next.Lease.TimerMs = 0
	if due := next.LeaseExpiresMs(tx.State); due > 0 {
		next.Lease.TimerMs = due
		tx.Timers.Put(store.Timer{DueMs: due, Kind: store.TimerLease, Agent: agent.Handle})
	}

	if was.Status == rotation.StatusAvailable && next.Status != was.Status {
		agent.LeftMs = tx.NowMs
	}
	agent.Presence, agent.Revision = next, tx.Seq
	tx.followTimeOff(&agent, wasOnTimeOff, wasDeclared, tx.actor == timerPrincipal)
	agent.LatestPresence = tx.emit(store.Record{
		Event: store.PresenceChanged, Agent: agent.Handle, Status: next.Status, Previous: agent.LatestPresence,
		EventDetails: store.EventDetails{Reason: next.Reason, UntilMs: next.UntilMs, PlannedBy: planned},
	}, nil)
	tx.Agents.Put(agent)
	tx.updateTeamsAfterPresence(agent)
}

// isBotWithoutStatus reports whether the agent is a bot that works because nobody has given it a status.
func isBotWithoutStatus(s *store.State, agent *store.Agent) bool {
	return agent.Kind == store.Bot && agent.LatestPresence == 0 && s.Has(feature.PendingFollowsBot)
}

// hasPresence reports whether setting the agent's presence would change nothing.
func hasPresence(s *store.State, agent *store.Agent, presence store.Presence) bool {
	return !isBotWithoutStatus(s, agent) && agent.Presence.IsEquivalent(withStandingDeputy(s, agent, presence))
}

// effectivePresence returns the presence to which the agent would return after a timed absence.
func effectivePresence(s *store.State, agent *store.Agent) store.Presence {
	presence := agent.Presence
	if isBotWithoutStatus(s, agent) {
		presence.Status = rotation.StatusAvailable
	}
	return presence
}

// updateTeamsAfterPresence starts requeueing an agent's conversations where a team's when_away requires it.
func (tx *Tx) updateTeamsAfterPresence(agent store.Agent) {
	for handle := range tx.Members.TeamsOf(agent.Handle) {
		team, _ := tx.Teams.Get(handle)
		tx.scheduleAwayRequeue(team, agent)
	}
	tx.legacyUpdateEligibilityInAllTeams(agent, store.PresenceChanged)
}

// cancelPresenceTimers cancels the timers of the agent's current presence.
func (tx *Tx) cancelPresenceTimers(agent store.Agent) {
	p := agent.Presence
	tx.Timers.Delete(store.Timer{DueMs: p.UntilMs, Kind: store.TimerPresenceEnd, Agent: agent.Handle})
	tx.Timers.Delete(store.Timer{DueMs: p.Lease.TimerMs, Kind: store.TimerLease, Agent: agent.Handle})
}

// expireLease expires a lease, unless a heartbeat or a new leader has extended it.
func (tx *Tx) expireLease(agent store.Agent) {
	lease := agent.Presence.Lease
	due := agent.Presence.LeaseExpiresMs(tx.State)
	if tx.newTerm {
		// This entry starts a term, but timers fire before its commands, so grant the extension
		// here.
		due = max(due, tx.NowMs+lease.PeriodMs)
	}
	if due > tx.NowMs {
		agent.Presence.Lease.TimerMs = due
		tx.Timers.Put(store.Timer{DueMs: due, Kind: store.TimerLease, Agent: agent.Handle})
		tx.Agents.Put(agent)
		return
	}
	tx.setPresence(agent, tx.presenceAwaitingHeartbeat(lease, ReasonLeaseExpired), "")
}

// presenceAwaitingHeartbeat returns the presence of an agent who is unavailable until their next
// heartbeat.
func (tx *Tx) presenceAwaitingHeartbeat(lease store.Lease, reason string) store.Presence {
	return store.Presence{Status: rotation.StatusUnavailable, Reason: reason, By: tx.actor,
		Lease: store.Lease{PeriodMs: lease.PeriodMs, ExpiresMs: lease.ExpiresMs, Awaiting: true}}
}

// endTimedPresence ends a presence that has reached its end time. An agent with a lease becomes
// available only with a heartbeat, and an off-shift agent only with their next shift.
func (tx *Tx) endTimedPresence(agent store.Agent) {
	if !tx.Has(feature.NestedAbsences) {
		tx.legacyEndTimedPresence(agent)
		return
	}
	tx.setPresence(agent, tx.presenceAfterAbsence(agent), "")
}

// startPlannedPresence makes the agent's scheduled presence the current one.
func (tx *Tx) startPlannedPresence(agent store.Agent) {
	plan := agent.Plan
	tx.setPlans(&agent, agent.LaterPlans)
	if lease := agent.Presence.Lease; lease.Automatic && plan.LeaseMs == 0 {
		plan.LeaseMs = lease.PeriodMs
	}
	overlaps := agent.Presence.UntilMs == 0 || agent.Presence.UntilMs > plan.FromMs
	if overlaps && plan.Deputy == 0 && plan.Status != rotation.StatusAvailable && tx.Has(feature.OverlapsKeepDeputy) {
		plan.Deputy = agent.Presence.NamedDeputy()
	}
	next := store.Presence{Status: plan.Status, Reason: plan.Reason, By: plan.By, UntilMs: plan.UntilMs, Lease: tx.newLease(plan.LeaseMs), Deputy: plan.Deputy}
	next.Indefinite = plan.Indefinite || staysIndefinite(agent.Presence, next)
	next.Before = tx.statusesToRestore(effectivePresence(tx.State, &agent), next, true)
	if next.UntilMs == 0 && agent.Presence.UntilMs > plan.FromMs && tx.Has(feature.TimeOffStays) {
		next = tx.keepTimeOff(agent.Presence, next, next.Status != rotation.StatusInBreak)
		agent.Presence.Before = next.Before // in case nothing else changes
	}
	if hasPresence(tx.State, &agent, next) {
		agent.Revision = tx.Seq
		tx.Agents.Put(agent)
		return
	}
	tx.setPresence(agent, next, plan.By)
}

func (tx *Tx) newLease(periodMs int64) store.Lease {
	if periodMs == 0 {
		return store.Lease{}
	}
	return store.Lease{PeriodMs: periodMs, ExpiresMs: tx.NowMs + periodMs}
}

// MaxRenewedAgents limits the agents in one RenewPresence, so that the entry is fast to apply even if
// all of them become available.
const MaxRenewedAgents = 256

// RenewPresence records heartbeats. It renews each agent's lease, and makes agents who were
// waiting for a heartbeat available. Agents who do not exist or have no lease are ignored, so
// they do not fail the batch.
//
// A node batches all its pending heartbeats into one command. A plain renewal emits no event.
type RenewPresence struct {
	// The ids of the agents who sent a heartbeat, from 1 to 256.
	Agents []store.AgentID `json:"agents" cbor:"1,keyasint"`

	// AgesMs holds how long the node has buffered the heartbeat of each agent. It is empty if they were not buffered.
	AgesMs []uint32 `json:"-" cbor:"240,keyasint,omitempty" since:"11"`
}

// Validate implements Command.
func (c RenewPresence) Validate() error {
	var check store.Validator
	switch {
	case len(c.Agents) == 0:
		check.Add("/agents", "required", "at least one agent is required")
	case len(c.Agents) > MaxRenewedAgents:
		check.Add("/agents", "too_many", "%d items, but at most %d are allowed", len(c.Agents), MaxRenewedAgents)
		return check.Err()
	}
	for _, id := range c.Agents {
		check.CheckID("/agents", string(id))
	}
	return check.Err()
}

func (c RenewPresence) apply(tx *Tx) (store.Result, error) {
	for i, id := range c.Agents {
		buffered := i < len(c.AgesMs)
		agent, ok := tx.Agents.ByID(id)
		lease := agent.Presence.Lease
		switch {
		case ok && HeartbeatChangesLease(tx.State, agent):
			tx.toggleAutomaticLease(agent)
		case !ok || lease.PeriodMs == 0:
		case buffered && lease.Awaiting && agent.Presence.Reason == ReasonSignedOut: // the heartbeat may predate the sign-out
		case lease.Awaiting:
			tx.setPresence(agent, store.Presence{Status: rotation.StatusAvailable, Reason: ReasonHeartbeat, By: tx.actor, Lease: tx.newLease(lease.PeriodMs)}, "")
		case buffered:
			agent.Presence.Lease.ExpiresMs = max(lease.ExpiresMs, tx.NowMs-int64(c.AgesMs[i])+lease.PeriodMs)
			tx.Agents.Put(agent)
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

// MaxDwellSeconds is the maximum of dwell_seconds.
const MaxDwellSeconds = 3600

// updateDwellTimer sets the timer of an otherwise eligible member who is still within the team's dwell
// time, and reports whether it did. That keeps agents with a flapping connection from being picked.
// The dwell does not apply if
// the team ignores presence, or if the member was already eligible or only at the drain limit.
//
// The caller stores the row.
func (tx *Tx) updateDwellTimer(team store.Team, row *store.Member, agent store.Agent) bool {
	tx.Timers.Delete(row.DwellTimer())
	was := row.Verdict
	row.SettledMs = 0
	if team.DwellMs == 0 || team.Rotation.AssignTo == rotation.AssignToAnyone || was.IsPresent() {
		return false
	}
	due := agent.Presence.SinceMs + team.DwellMs
	if due <= tx.NowMs {
		return false
	}
	row.SettledMs = due
	tx.Timers.Put(row.DwellTimer())
	return true
}
