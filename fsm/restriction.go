package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A assigneeCriteria is everything that a conversation requires of its assignee. The members who meet a
// demand take turns separately: text identifies their cursor, if they have one (see OwnRings).
type assigneeCriteria struct {
	state *store.State
	text  string
	needs []store.Need

	isAtCapacity func(agent store.AgentHandle) bool // reports whether an agent is at the inbox's capacity; nil if there is no limit
}

// criteriaOf returns the demand of a conversation. All sources of demands are combined here.
func criteriaOf(s *store.State, c *store.Conversation) assigneeCriteria {
	serving, requires := servingInbox(s, *c), store.RequirementOf(c)
	d := assigneeCriteria{state: s, isAtCapacity: atCapacityFunc(s, c, serving)}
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

// atCapacityFunc returns a function that reports whether an agent is at the capacity of c's inbox, or
// nil if no limit applies. serving is c's serving inbox.
func atCapacityFunc(s *store.State, c *store.Conversation, serving store.Inbox) func(store.AgentHandle) bool {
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
	return func(agent store.AgentHandle) bool { return atInboxLimit(s, c, agent) }
}

// noAgent stands for an agent who has no row. It is never modified.
var noAgent store.Agent

// verdictFor returns the verdict of the first need that the agent does not meet, or Eligible.
func (d assigneeCriteria) verdictFor(agent store.AgentHandle) rotation.Verdict {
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

// canExclude reports whether the demand can exclude any member.
func (d assigneeCriteria) canExclude() bool { return len(d.needs) > 0 || d.isAtCapacity != nil }

// allowsWithCapacity reports whether an agent meets the demand and is below the inbox's capacity.
func (d assigneeCriteria) allowsWithCapacity(agent store.AgentHandle) bool {
	return d.allows(agent) && (d.isAtCapacity == nil || !d.isAtCapacity(agent))
}

func (d assigneeCriteria) allows(agent store.AgentHandle) bool {
	return d.verdictFor(agent) == rotation.Eligible
}

// serveAfterAttributeChange serves the queues of an agent's teams after their languages, regions or
// skills changed.
func (tx *Tx) serveAfterAttributeChange(agent store.Agent) {
	tx.markOfferIfStale(agent.Handle)
	var teams []store.Team
	for handle := range tx.Members.TeamsOf(agent.Handle) {
		team, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Of(handle, agent.Handle)
		if m.Draining && !hasQueuedFor(tx.State, team, agent.Handle, 0) {
			tx.endDrainingOf(team, agent.Handle)
		} else if m.Verdict == rotation.Eligible {
			teams = append(teams, team)
		}
	}
	for _, team := range teams {
		tx.serveQueueForAgent(team, agent.Handle, store.AgentChanged)
	}
}
