package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// When an agent's conversation is closed in a team with a wrap-up time, the agent gets no automatic
// assignment from any team until that time has passed. Wrap-up is not an absence: it changes no
// presence, earns no credit and starts no drain. The agent keeps a conversation that is reopened,
// and new conversations of their own contacts and accounts wait for them.
//
// Invariant: no conversation is held with CauseOwnerWrapUp once the wrap-up has ended. The owner gets
// it, or it is routed again.

// MaxWrapUpSeconds is the maximum of wrap_up_seconds.
const MaxWrapUpSeconds = 3600

// EndWrapUp ends an agent's wrap-up time early.
type EndWrapUp struct {
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c EndWrapUp) Validate() error { return DeletePlan{Agent: c.Agent}.Validate() }

func (c EndWrapUp) target(s *store.State) Target { return DeletePlan{Agent: c.Agent}.target(s) }
func (c EndWrapUp) isAllowed(tx *Tx, by store.Agent) bool {
	return DeletePlan{Agent: c.Agent}.isAllowed(tx, by)
}

// apply accepts an agent who is not in wrap-up, because the request races with the timer.
func (c EndWrapUp) apply(tx *Tx) (store.Result, error) {
	agent, ok := tx.Agents.ByID(c.Agent)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.Agent)
	}
	tx.endWrapUp(agent)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}, nil
}

// startWrapUp starts or extends an agent's wrap-up after one of their conversations in team was
// closed. A conversation that a rule or a peer closes leaves no work to wrap up. It must run before the
// freed slot is filled.
func (tx *Tx) startWrapUp(team store.Team, handle store.AgentHandle) {
	agent, ok := tx.Agents.GetUnlessRemoved(handle)
	untilMs := tx.NowMs + team.WrapUpMs
	if !ok || agent.Kind == store.Bot || tx.rule != nil || untilMs <= agent.WrapUpMs || tx.isCalledByPeerOf(team, handle) {
		return
	}
	tx.Timers.Delete(agent.WrapUpTimer())
	agent.WrapUpMs = untilMs
	tx.Agents.Put(agent)
	tx.Timers.Put(agent.WrapUpTimer())
	tx.emit(store.Record{Event: store.WrapUpStarted, Agent: handle, EventDetails: store.EventDetails{UntilMs: untilMs}}, nil)
	for other := range tx.Members.TeamsOf(handle) {
		if m, _ := tx.Members.Lookup(other, handle); m.Verdict.AllowsDirectAssignment() {
			m.Verdict = rotation.WrapUp
			tx.Members.Put(m)
		}
	}
}

func (tx *Tx) endWrapUp(agent store.Agent) {
	if agent.WrapUpMs == 0 {
		return
	}
	tx.Timers.Delete(agent.WrapUpTimer())
	agent.WrapUpMs = 0
	tx.Agents.Put(agent)
	tx.emit(store.Record{Event: store.WrapUpEnded, Agent: agent.Handle}, nil)
	tx.legacyUpdateEligibilityInAllTeams(agent, store.WrapUpEnded)
	tx.legacyReleaseWrapUpReservations(agent.Handle)
}

// isBlockedOnlyByWrapUp reports whether the agent would be available for a team but for wrap-up.
func isBlockedOnlyByWrapUp(s *store.State, team store.TeamHandle, agent store.AgentHandle) bool {
	if m, member := s.Members.Lookup(team, agent); member {
		if s.IsInWrapUp(agent) && isOnlyOffered(s, m) {
			return !s.IsAtCapacityFor(&store.Conversation{}, team, agent) && !s.IsRateLimited(m)
		}
		return m.Verdict == rotation.WrapUp
	}
	return s.IsInWrapUp(agent) && isAvailableIn(s, team, agent) && !s.IsLimitReached(store.LoadKey{Agent: agent})
}

// holdForWrapUp reserves c for an owner who could take it but for wrap-up, and reports whether it
// did. A lead has no inbox, so it remembers the one whose settings apply.
func (tx *Tx) holdForWrapUp(c *store.Conversation, inbox store.Inbox, owner store.AgentHandle, event store.EventType) bool {
	team := inbox.Team
	if !tx.Has(feature.LeadsWaitForWrapUp) && c.IsStandaloneLead() {
		return false
	}
	if !isBlockedOnlyByWrapUp(tx.State, team, owner) {
		return false
	}
	if c.IsStandaloneLead() {
		c.AwaitsAccount = inbox.Handle
	}
	tx.setAssignment(c,
		store.Assignment{State: store.StateManual, Cause: store.CauseOwnerWrapUp, SinceMs: tx.NowMs, Team: team, ReservedFor: owner},
		store.Decision{Kind: store.DecidedWaiting, Trigger: event, PreviousAssignee: c.Assignment.Assignee, Cause: store.CauseOwnerWrapUp}, event)
	return true
}

// awaitsWrapUp reports whether holdForWrapUp's reservation of c still stands: the agent owns the
// contact or its account, and is in wrap-up or can take c now.
func awaitsWrapUp(s *store.State, c *store.Conversation, agent store.AgentHandle) bool {
	if ownerOf(s, s.ContactOf(*c)) != agent && !awaitsAccountOwner(s, c, agent) {
		return false
	}
	direct := directAssignment{route: routeOwner, conversation: &store.Conversation{Inbox: c.Inbox}, team: c.Assignment.Team, agent: agent}
	return s.IsInWrapUp(agent) || direct.failedChecks(s)&^checkServes == 0
}
