package fsm

import "github.com/rondohq/rondo/rotation"

// A demand is everything that a conversation requires of its assignee. The members who meet a
// demand take turns separately: text identifies their cursor, if they have one (see OwnRings).
type demand struct {
	state *State
	text  string
	needs []need

	full func(agent AgentHandle) bool // reports whether an agent is at the inbox's capacity; nil if there is no limit
}

// demandOf returns the demand of a conversation. All sources of demands are combined here.
func demandOf(s *State, c *Conversation) demand {
	serving, requires := servingInbox(s, *c), requirementOf(c)
	d := demand{state: s, full: fullOf(s, c, serving)}
	if requires.IsZero() && !serving.demands() {
		return d
	}
	needs := requires.needs()
	if serving.demands() {
		needs = append(needs, needOfInbox(s, serving))
	}
	sortNeeds(needs)
	d.text, d.needs = textOf(needs), needs
	return d
}

// needOfInbox returns the need that the assignee is allowed by the inbox's lists.
func needOfInbox(s *State, inbox Inbox) need {
	return need{"inbox", string(inbox.ID), rotation.NoAccess, func(a Agent) bool { return inboxAllows(s, inbox, a.Handle) }}
}

// fullOf returns a function that reports whether an agent is at the capacity of c's inbox, or
// nil if no limit applies. serving is c's serving inbox.
func fullOf(s *State, c *Conversation, serving Inbox) func(AgentHandle) bool {
	if s.Inboxes.limited.Len() == 0 {
		return nil
	}
	inbox := serving
	if serving.Handle != c.Inbox {
		inbox, _ = s.Inboxes.Get(c.Inbox)
	}
	if !inbox.Capacity.limits() || ignoresCapacity(s, c.Assignment.Team) {
		return nil
	}
	return func(agent AgentHandle) bool { return inboxFull(s, c, agent) }
}

// objection returns the verdict of the first need that the agent does not meet, or Eligible.
func (d demand) objection(agent AgentHandle) rotation.Verdict {
	if len(d.needs) == 0 {
		return rotation.Eligible
	}
	row, _ := d.state.Agents.Get(agent)
	for _, a := range d.needs {
		if !a.met(row) {
			return a.verdict
		}
	}
	return rotation.Eligible
}

// narrows reports whether the demand can exclude any member.
func (d demand) narrows() bool { return len(d.needs) > 0 || d.full != nil }

// takes reports whether an agent meets the demand and is below the inbox's capacity.
func (d demand) takes(agent AgentHandle) bool {
	return d.allows(agent) && (d.full == nil || !d.full(agent))
}

func (d demand) allows(agent AgentHandle) bool { return d.objection(agent) == rotation.Eligible }

// attributesChanged serves the queues of an agent's teams after their languages, regions or
// skills changed.
func attributesChanged(tx *Tx, agent Agent) {
	reviewOffer(tx, agent.Handle)
	var teams []Team
	for handle := range tx.Members.TeamsOf(agent.Handle) {
		team, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Of(handle, agent.Handle)
		if m.Draining && !waitsFor(tx.State, team, agent.Handle, 0) {
			endDrainingOf(tx, team, agent.Handle)
		} else if m.Verdict == rotation.Eligible {
			teams = append(teams, team)
		}
	}
	for _, team := range teams {
		serveFor(tx, team, agent.Handle, AgentChanged)
	}
}
