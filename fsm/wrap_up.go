package fsm

import "github.com/rondohq/rondo/rotation"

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
	Agent AgentID `json:"agent" cbor:"1,keyasint"`
}

// Check implements Command.
func (c EndWrapUp) Check() error { return DeletePlan(c).Check() }

func (c EndWrapUp) target(s *State) Target        { return DeletePlan(c).target(s) }
func (c EndWrapUp) allowed(tx *Tx, by Agent) bool { return DeletePlan(c).allowed(tx, by) }

// apply accepts an agent who is not in wrap-up, because the request races with the timer.
func (c EndWrapUp) apply(tx *Tx) (Result, error) {
	agent, ok := tx.Agents.ByID(c.Agent)
	if !ok {
		return Result{}, reject(NotFound, "there is no agent %q", c.Agent)
	}
	endWrapUp(tx, agent)
	return Result{Subject: Subject{NounAgent, uint64(agent.Handle)}}, nil
}

func (a Agent) wrapUpTimer() Timer {
	return Timer{DueMs: a.WrapUpMs, Kind: TimerWrapUp, Agent: a.Handle}
}

// startWrapUp starts or extends an agent's wrap-up after one of their conversations in team was
// closed. A conversation that a rule closes leaves no work to wrap up. It must run before the freed
// slot is filled.
func startWrapUp(tx *Tx, team Team, handle AgentHandle) {
	agent, ok := tx.Agents.shown(handle)
	untilMs := tx.NowMs + team.WrapUpMs
	if !ok || agent.Kind == Bot || tx.answers.course != nil || untilMs <= agent.WrapUpMs {
		return
	}
	tx.Timers.Delete(agent.wrapUpTimer())
	agent.WrapUpMs = untilMs
	tx.Agents.Put(agent)
	tx.Timers.Put(agent.wrapUpTimer())
	tx.emit(Record{Event: WrapUpStarted, Agent: handle, Telling: Telling{UntilMs: untilMs}}, nil)
	for other := range tx.Members.TeamsOf(handle) {
		if m, _ := tx.Members.Of(other, handle); m.Verdict == rotation.Eligible || m.Verdict == rotation.DrainAllowance {
			m.Verdict = rotation.WrapUp
			tx.Members.Put(m)
		}
	}
}

func endWrapUp(tx *Tx, agent Agent) {
	if agent.WrapUpMs == 0 {
		return
	}
	tx.Timers.Delete(agent.wrapUpTimer())
	agent.WrapUpMs = 0
	tx.Agents.Put(agent)
	tx.emit(Record{Event: WrapUpEnded, Agent: agent.Handle}, nil)
	rejudgeEverywhere(tx, agent, WrapUpEnded)
	letGo(tx, agent.Handle)
}

func inWrapUp(s *State, handle AgentHandle) bool {
	if s.Agents.limited.Len() == 0 {
		return false
	}
	agent, _ := s.Agents.Get(handle)
	return agent.WrapUpMs != 0
}

// onlyWrapUpHolds reports whether the agent would be available for a team but for wrap-up.
func onlyWrapUpHolds(tx *Tx, team TeamHandle, agent AgentHandle) bool {
	if m, member := tx.Members.Of(team, agent); member {
		return m.Verdict == rotation.WrapUp
	}
	return inWrapUp(tx.State, agent) && pickable(tx, team, agent) && !reached(tx.State, share{agent: agent})
}

// holdForWrapUp reserves c for an owner who could take it but for wrap-up, and reports whether it
// did. A lead has no inbox, so it remembers the one whose settings apply.
func holdForWrapUp(tx *Tx, c *Conversation, inbox Inbox, owner AgentHandle, event Event) bool {
	team := inbox.Team
	if c.Lead && tx.Semantics < 9 || !onlyWrapUpHolds(tx, team, owner) {
		return false
	}
	if c.Lead {
		c.AwaitsAccount = inbox.Handle
	}
	give(tx, c,
		Assignment{State: StateManual, Cause: CauseOwnerWrapUp, SinceMs: tx.NowMs, Team: team, For: owner},
		Decision{Kind: DecidedWaiting, Trigger: event, Before: c.Assignment.Assignee, Cause: CauseOwnerWrapUp}, event)
	return true
}

// awaitsWrapUp reports whether holdForWrapUp's reservation of c still stands: the agent owns the
// contact or its account, and is in wrap-up or can take c now.
func awaitsWrapUp(s *State, c *Conversation, agent AgentHandle) bool {
	inbox, _ := s.Inboxes.Get(c.Inbox)
	if ownerOf(s, customerOf(s, *c)) != agent && !awaitsAccountOwner(s, c, agent) {
		return false
	}
	team := c.Assignment.Team
	return inWrapUp(s, agent) || hasAccess(s, inbox, agent) && pickableIn(s, team, agent) && !crowded(s, &Conversation{Inbox: c.Inbox}, team, agent)
}
