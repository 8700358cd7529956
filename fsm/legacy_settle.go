package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// Before feature.Settling, each command updated verdicts and served queues itself. These functions replay
// that, and those that commands call do nothing at later levels. New code never calls them.

// legacySettle is settle, which only followed offers and freed slots.
func (tx *Tx) legacySettle() {
	tx.withdrawMarkedOffers()
	tx.fillFreedSlots()
	*tx.Changes() = store.ChangeLog{}
}

// legacyUpdateTeamEligibility re-evaluates every member and serves the queue after a team has changed.
func (tx *Tx) legacyUpdateTeamEligibility(team store.Team) {
	if tx.Has(feature.Settling) {
		return
	}
	if !team.Rotation.DrainsInBatches() {
		tx.endDraining(team)
	}
	seats := slices.Collect(tx.Members.Ring(team.Handle).After(rotation.Key{}))
	inOrder := hasSharedLimits(tx.State, team) // serving the queue also serves the reservations that precede it
	for _, s := range seats {
		m, _ := tx.Members.Lookup(team.Handle, store.AgentHandle(s.Agent))
		agent, _ := tx.Agents.Get(m.Agent)
		tx.updateEligibility(team, m, agent)
		if !inOrder {
			tx.serveReservations(m.Agent, store.TeamChanged)
		}
	}
	tx.legacyServeChangedTeam(team)
	if inOrder {
		for _, s := range seats {
			tx.serveReservations(store.AgentHandle(s.Agent), store.TeamChanged)
		}
	}
}

// legacyServeChangedTeam serves the queue and the fallbacks of a team that has changed.
func (tx *Tx) legacyServeChangedTeam(team store.Team) {
	if tx.Has(feature.Settling) {
		return
	}
	if tx.Queues.Find(team.Handle) != nil {
		tx.resetQueueAlert(team)
		if tx.seatBudget.multipleTeams && tx.Queues.Len() > 1 && hasSharedLimits(tx.State, team) {
			tx.serveQueueLater(team.Handle)
		} else {
			tx.serveQueue(team, store.TeamChanged)
		}
	}
	tx.runDueFallbacks(team.Handle, store.TeamChanged)
	tx.fallbackChains = append(tx.fallbackChains, team.Handle)
}

// legacyUpdateEligibilityInAllTeams re-evaluates an agent in all their teams, and serves the queues of
// the teams in which they became eligible.
func (tx *Tx) legacyUpdateEligibilityInAllTeams(agent store.Agent, trigger store.EventType) {
	if tx.Has(feature.Settling) {
		return
	}
	var returned []store.Team
	for handle := range tx.Members.TeamsOf(agent.Handle) {
		team, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Lookup(handle, agent.Handle)
		if tx.updateEligibility(team, m, agent) {
			returned = append(returned, team)
		}
	}
	if agent.Limits.Open > 0 { // only with an overall limit do teams compete for the agent
		tx.sortTeamsByUrgency(returned)
	}
	for _, team := range returned {
		tx.serveQueueForAgent(team, agent.Handle, trigger)
	}
	tx.serveReservations(agent.Handle, trigger)
}

// legacyServeAfterAttributeChange serves the queues of an agent's teams after their languages, regions or
// skills changed.
func (tx *Tx) legacyServeAfterAttributeChange(agent store.Agent) {
	if tx.Has(feature.Settling) {
		return
	}
	tx.markOfferIfStale(agent.Handle)
	var teams []store.Team
	for handle := range tx.Members.TeamsOf(agent.Handle) {
		team, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Lookup(handle, agent.Handle)
		if m.Draining && !hasQueuedFor(tx.State, team, agent.Handle, 0) {
			tx.endDrainingOf(team, agent.Handle)
		} else if m.Verdict == rotation.Eligible || tx.Has(feature.SkillsServeOverrides) && hasQueuedOverrides(tx.State, handle) {
			teams = append(teams, team)
		}
	}
	for _, team := range teams {
		tx.serveQueueForAgent(team, agent.Handle, store.AgentChanged)
	}
}

// legacyServeQueuesAfterGroupChange serves the queues after a group's members change, because agents may
// have gained access to an inbox. Call it after storing the group.
func (tx *Tx) legacyServeQueuesAfterGroupChange(group store.Group) {
	if tx.Has(feature.Settling) {
		return
	}
	tx.markStaleOffers() // the group may determine who is on a shift
	if _, named := store.First(tx.Inboxes.ListingParticipant(store.RosterEntry{Group: group.Handle})); named {
		tx.legacyServeAllQueues()
	}
}

// legacyServeAllQueues serves all queues, because an inbox's conversations can be queued in any team.
// It visits every queue in this entry. Each assignment costs a step, and later entries finish
// the rest.
func (tx *Tx) legacyServeAllQueues() {
	if tx.Has(feature.Settling) {
		return
	}
	tx.markStaleOffers()
	var teams []store.TeamHandle
	for q := range tx.Queues.All() {
		teams = append(teams, q.Team)
	}
	for _, handle := range teams {
		team, _ := tx.Teams.Get(handle)
		for _, agent := range slices.Collect(tx.Members.DrainingIn(handle)) {
			tx.endNeedlessDraining(handle, agent)
		}
		tx.serveQueue(team, store.InboxChanged)
	}
	tx.serveAllReservations(store.InboxChanged)
}

// legacyServeQueuesOnShiftStart serves the queues that may be waiting for an on-shift agent, when a shift
// starts.
func (tx *Tx) legacyServeQueuesOnShiftStart(was, row store.Schedule) {
	if tx.Has(feature.Settling) {
		return
	}
	changes := func(s store.ShiftRow) bool { return tx.shiftChangedAgents(was, row, s.Name) }
	edited := tx.Has(feature.ShiftEditsApplyAtOnce) && was.Revision != row.Revision // a new shift can have the bit of an old one
	if edited && row.Horizon.On>>1 != 0 || row.Horizon.On>>1&^(was.Horizon.On>>1) != 0 || slices.ContainsFunc(row.Hours.Shifts, changes) {
		tx.legacyServeQueuesWithOverrides()
	}
}

// legacyServeQueuesWithOverrides serves the queues that hold conversations with an override, such as a
// shift.
func (tx *Tx) legacyServeQueuesWithOverrides() {
	if tx.Has(feature.Settling) {
		return
	}
	if !hasAnyQueuedOverride(tx.State) {
		return
	}
	for _, waits := range tx.Conversations.Overriding.Keys() {
		team, _ := tx.Teams.Get(waits)
		tx.serveQueue(team, store.ShiftBegan)
	}
}

// legacyRouteHeldForSchedule routes the held conversations of all inboxes that use schedule, if it is open.
func (tx *Tx) legacyRouteHeldForSchedule(schedule store.Schedule) {
	if tx.Has(feature.Settling) {
		return
	}
	if !tx.State.IsScheduleOpen(schedule.Handle) {
		return
	}
	for key := range tx.Inboxes.Hours.From(store.InboxScheduleKey{Schedule: schedule.Handle}) {
		if key.Schedule != schedule.Handle {
			return
		}
		inbox, _ := tx.Inboxes.Get(key.Inbox)
		tx.routeHeldOutsideHours(inbox, store.ScheduleOpened)
	}
}

func (tx *Tx) legacyServeChangedInbox(row, old store.Inbox) {
	if tx.Has(feature.Settling) {
		return
	}
	mayUnblock := !row.People.Equal(old.People) || !row.Capacity.Equal(old.Capacity) || row.Team != old.Team && len(row.People.Excluded) > 0
	if old.Mode == store.ModeDefaultAssignee && (row.Mode != old.Mode || row.Rules.DefaultAssignee != old.Rules.DefaultAssignee) {
		if mayUnblock && tx.Has(feature.InboxQueueGoesFirst) {
			tx.legacyServeAllQueues() // routing assumes that no queued conversation can be assigned
		}
		tx.legacyReleaseObsoleteReservations(old.Rules.DefaultAssignee)
	}
	if old.SameCompany != nil && !store.IsSameRow(row.SameCompany, old.SameCompany) {
		tx.legacyReviewReservations()
	}
	if mayUnblock {
		tx.legacyServeAllQueues()
	}
}

func (tx *Tx) legacyRouteHeldOfInbox(row, old store.Inbox) {
	if tx.Has(feature.Settling) {
		return
	}
	if old.Removed {
		tx.legacyServeAllQueues() // its lists restrict replies routed to it again
	}
	tx.routeHeldOutsideHours(row, store.InboxChanged)
}

func (tx *Tx) legacyServeListedMember(team store.Team, m store.Member, agent store.Agent) {
	if tx.Has(feature.Settling) {
		return
	}
	if tx.updateEligibility(team, m, agent) {
		tx.serveQueueForAgent(team, agent.Handle, store.TeamChanged)
	}
	tx.serveReservations(agent.Handle, store.TeamChanged)
}

func (tx *Tx) legacyServeGroupMember(team store.Team, m store.Member, agent store.Agent) {
	if tx.Has(feature.Settling) {
		return
	}
	tx.updateEligibility(team, m, agent)
	tx.serveReservations(agent.Handle, store.TeamChanged)
	tx.legacyServeChangedTeam(team)
}

func (tx *Tx) legacyServeAfterUndo(c *store.Conversation, back store.Assignment) {
	if tx.Has(feature.Settling) {
		return
	}
	if back.ReservedFor != 0 {
		tx.releaseObsoleteAmong(back.ReservedFor, func() []store.ConversationHandle { return []store.ConversationHandle{c.Handle} })
		tx.serveReservations(back.ReservedFor, store.DecisionUndone)
	}
	if back.Cause == store.CauseOutsideHours { // the inbox may have opened since
		inbox, _ := tx.Inboxes.Get(c.Inbox)
		tx.routeHeldOutsideHours(inbox, store.DecisionUndone)
	}
}

func (tx *Tx) legacyServeChangedAgent(row, old store.Agent) {
	if tx.Has(feature.Settling) {
		return
	}
	if row.NotOnboarded != old.NotOnboarded || row.Suspended != old.Suspended || row.Limits != old.Limits {
		tx.legacyUpdateEligibilityInAllTeams(row, store.AgentChanged)
	}
	tx.legacyServeAfterAttributeChange(row)
}

func (tx *Tx) legacyUpdateRemovedAgentVerdicts(agent store.Agent) {
	if tx.Has(feature.Settling) {
		return
	}
	if !tx.Has(feature.RemovalUpdatesVerdicts) {
		return
	}
	// Leaving a group or team can route conversations while the agent is still in other teams,
	// which must not go by the old status. rejudge would withdraw an offer for the wrong reason.
	for _, handle := range slices.Collect(tx.Members.TeamsOf(agent.Handle)) {
		team, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Lookup(handle, agent.Handle)
		m.Verdict = tx.State.MemberVerdict(team, agent, m, store.PolicyOverride{})
		tx.Members.Put(m)
	}
}

func (tx *Tx) legacyServeAfterRefund(m store.Member) {
	if tx.Has(feature.Settling) {
		return
	}
	tx.freedSlots = append(tx.freedSlots, freedSlot{store.LoadKey{Agent: m.Agent, Team: m.Team}, store.TurnRefunded})
}
