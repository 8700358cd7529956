package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A demand is everything that a conversation requires of its assignee. The members who meet a
// demand take turns separately: text identifies their cursor, if they have one (see OwnRings).
type demand struct {
	state *store.State
	text  string
	needs []store.Need

	full func(agent store.AgentHandle) bool // reports whether an agent is at the inbox's capacity; nil if there is no limit
}

// demandOf returns the demand of a conversation. All sources of demands are combined here.
func demandOf(s *store.State, c *store.Conversation) demand {
	serving, requires := servingInbox(s, *c), store.RequirementOf(c)
	d := demand{state: s, full: fullOf(s, c, serving)}
	if requires.IsZero() && !serving.Demands() {
		return d
	}
	needs := requires.Needs()
	if serving.Demands() {
		needs = append(needs, needOfInbox(s, serving))
	}
	store.SortNeeds(needs)
	d.text, d.needs = store.TextOf(needs), needs
	return d
}

// needOfInbox returns the need that the assignee is allowed by the inbox's lists.
func needOfInbox(s *store.State, inbox store.Inbox) store.Need {
	return store.Need{Name: "inbox", Value: string(inbox.ID), Verdict: rotation.NoAccess, Met: func(a *store.Agent) bool { return store.InboxAllowsAgent(s, inbox, a.Handle) }}
}

// fullOf returns a function that reports whether an agent is at the capacity of c's inbox, or
// nil if no limit applies. serving is c's serving inbox.
func fullOf(s *store.State, c *store.Conversation, serving store.Inbox) func(store.AgentHandle) bool {
	if s.Inboxes.Limited.Len() == 0 {
		return nil
	}
	inbox := serving
	if serving.Handle != c.Inbox {
		inbox, _ = s.Inboxes.Get(c.Inbox)
	}
	if !inbox.Capacity.Limits() || ignoresCapacity(s, c.Assignment.Team) {
		return nil
	}
	return func(agent store.AgentHandle) bool { return inboxFull(s, c, agent) }
}

// noAgent stands for an agent who has no row. It is never modified.
var noAgent store.Agent

// objection returns the verdict of the first need that the agent does not meet, or Eligible.
func (d demand) objection(agent store.AgentHandle) rotation.Verdict {
	if len(d.needs) == 0 {
		return rotation.Eligible
	}
	row := cmp.Or(d.state.Agents.Find(agent), &noAgent)
	for _, a := range d.needs {
		if !a.Met(row) {
			return a.Verdict
		}
	}
	return rotation.Eligible
}

// narrows reports whether the demand can exclude any member.
func (d demand) narrows() bool { return len(d.needs) > 0 || d.full != nil }

// takes reports whether an agent meets the demand and is below the inbox's capacity.
func (d demand) takes(agent store.AgentHandle) bool {
	return d.allows(agent) && (d.full == nil || !d.full(agent))
}

func (d demand) allows(agent store.AgentHandle) bool { return d.objection(agent) == rotation.Eligible }

// attributesChanged serves the queues of an agent's teams after their languages, regions or
// skills changed.
func attributesChanged(tx *Tx, agent store.Agent) {
	reviewOffer(tx, agent.Handle)
	var teams []store.Team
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
		serveFor(tx, team, agent.Handle, store.AgentChanged)
	}
}
