package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A command only writes rows. The tables log those writes (store.ChangeLog), and settle derives their
// consequences at the end of the unit of work: a command, a timer, or one step of a job or rule.
//
// The order of the steps gives queue order. All changed verdicts are recomputed before any queue is served,
// and the queues are served before anything is routed again, because routing assumes that no waiting
// conversation can be assigned.
//
// Invariant: after settle, the invariants of invariants.go hold, except for work that the entry had no steps
// for. Such work leaves a due timer or an unserved queue, so the next entry continues it.

// finishUnitOfWork finishes a command, timer or job step.
func (tx *Tx) finishUnitOfWork() {
	if tx.Has(feature.Settling) {
		tx.settle()
	} else {
		tx.legacySettle()
	}
	tx.resetFallbackTimers()
	if tx.checker != nil {
		tx.checker.checkUnitOfWork()
	}
}

// settle repeats its steps until none has work, because an assignment is a write too.
func (tx *Tx) settle() {
	for {
		tx.processLoadChanges()
		switch {
		case tx.plannedServing != nil || tx.hasConfigurationChanges():
			tx.settleConfiguration()
		case tx.Offers.Stale.Len() > 0 && tx.spendBudgetStep():
			tx.withdrawMarkedOffers()
		case len(tx.freedSlots) > 0:
			tx.fillFreedSlots()
		case len(tx.Changes().Members) > 0:
			tx.settleMembers()
		case tx.hasConversationsToReview():
			tx.reviewConversations()
		default:
			return
		}
	}
}

// finishBackgroundWork settles what was written outside a unit of work, for example by retention.
func (tx *Tx) finishBackgroundWork() {
	if tx.Has(feature.Settling) {
		tx.finishUnitOfWork()
		tx.runRules()
	}
}

// takeAll empties a list and returns what it held.
func takeAll[T any](list *[]T) []T {
	taken := *list
	*list = nil
	return taken
}

// A servingPlan lists what to serve once all changed verdicts are up to date.
type servingPlan struct {
	queues []servingTarget
	agents []servingTarget    // whose reservations are served
	teams  []store.TeamHandle // whose fallbacks may be due
}

type servingTarget struct {
	team    store.TeamHandle
	agent   store.AgentHandle // for a queue: the only member who may have become eligible; 0: any
	trigger store.EventType
}

// addQueue plans to serve a queue once, for all members who have become eligible.
func (plan *servingPlan) addQueue(queue servingTarget) {
	at := slices.IndexFunc(plan.queues, func(target servingTarget) bool { return target.team == queue.team })
	if at < 0 {
		plan.queues = append(plan.queues, queue)
	} else if plan.queues[at].agent != queue.agent {
		plan.queues[at].agent = 0
	}
}

// planServing returns the plan that settle serves next.
func (tx *Tx) planServing() *servingPlan {
	if tx.plannedServing == nil {
		tx.plannedServing = new(servingPlan)
	}
	return tx.plannedServing
}

func (tx *Tx) hasConfigurationChanges() bool {
	log := tx.Changes()
	return len(log.Agents)+len(log.Teams)+len(log.Memberships)+len(log.Inboxes)+len(log.Groups)+len(log.Schedules) > 0
}

// settleConfiguration recomputes the verdicts that changes of presence and configuration affect, and assigns
// what those changes have unblocked.
func (tx *Tx) settleConfiguration() {
	plan := *tx.planServing()
	tx.plannedServing = nil
	tx.trackWaitsOfConfiguration()
	tx.attendAfterChanges()
	tx.retryHandOvers()
	listed := tx.narrowChanges()
	for _, change := range takeAll(&tx.Changes().Agents) {
		tx.settleAgent(&plan, change)
	}
	for _, change := range takeAll(&tx.Changes().Teams) {
		tx.settleTeam(&plan, change)
	}
	for _, m := range takeAll(&tx.Changes().Memberships) {
		tx.settleMember(&plan, m, store.TeamChanged)
		plan.agents = append(plan.agents, servingTarget{agent: m.Agent, trigger: store.TeamChanged})
		if agent := tx.Agents.Find(m.Agent); len(agent.Regions) > 0 {
			tx.settleRegionsOfTeam(&plan, m.Team, store.TeamChanged)
		}
	}
	tx.settleListedAgents(&plan, listed)
	groups := takeAll(&tx.Changes().Groups)
	inboxes := takeAll(&tx.Changes().Inboxes)
	for _, group := range groups {
		inboxes = slices.AppendSeq(inboxes, tx.Inboxes.ListingParticipant(store.RosterEntry{Group: group}))
	}
	if len(inboxes) > 0 {
		tx.settleInboxes(&plan, inboxes)
	}
	if schedules := takeAll(&tx.Changes().Schedules); len(schedules)+len(groups) > 0 {
		tx.settleSchedules(&plan, schedules) // a group can be on a shift
	}
	tx.serveByPlan(&plan)
}

func (tx *Tx) serveByPlan(plan *servingPlan) {
	for _, target := range plan.queues {
		team, _ := tx.Teams.Get(target.team)
		tx.serveQueueForAgent(team, target.agent, target.trigger)
	}
	for _, target := range plan.agents {
		tx.settleReservationsOf(target.agent, target.trigger)
	}
	for _, team := range plan.teams {
		tx.runDueFallbacks(team, store.TeamChanged)
		tx.fallbackChains = append(tx.fallbackChains, team)
	}
}

func (tx *Tx) settleAgent(plan *servingPlan, change store.AgentChange) {
	agent := change.New.Handle
	trigger := store.AgentChanged
	switch {
	case change.Old.LatestPresence != change.New.LatestPresence:
		trigger = store.PresenceChanged
		tx.scheduleRetriesOfAssignee(agent)
	case change.Old.WrapUpMs != change.New.WrapUpMs:
		trigger = store.WrapUpEnded
	default:
		tx.markReservationsOf(agent)
	}
	if change.Old.Removed && !change.New.Removed {
		tx.markAccountReservations() // a restored agent owns their contacts and accounts again
	}
	if change.New.Removed && isQueuedOwner(tx.State, agent) {
		tx.refreshQueuedOwners() // the owners of their contacts' accounts take over
	}
	if !slices.Equal(change.Old.Regions, change.New.Regions) {
		for team := range tx.Members.TeamsOf(agent) {
			tx.settleRegionsOfTeam(plan, team, store.AgentChanged)
		}
	}
	if !change.Old.IsActiveAdmin() && change.New.IsActiveAdmin() {
		tx.endTokenExemptions(agent)
	}
	if change.Old.Kind == store.Bot {
		tx.markPendingOf(agent)
	}
	tx.scheduleEscalationRetries(agent)
	tx.settleAgentInAllTeams(plan, agent, trigger)
}

func (tx *Tx) settleAgentInAllTeams(plan *servingPlan, agent store.AgentHandle, trigger store.EventType) {
	for team := range tx.Members.TeamsOf(agent) {
		if trigger == store.AgentChanged {
			tx.endNeedlessDraining(team, agent)
		}
		tx.settleMember(plan, store.Membership{Team: team, Agent: agent}, trigger)
	}
	plan.agents = append(plan.agents, servingTarget{agent: agent, trigger: trigger})
}

// settleMember recomputes a member's verdict, and adds the team's queue to the plan if they may now take
// something from it.
func (tx *Tx) settleMember(plan *servingPlan, key store.Membership, trigger store.EventType) {
	m, isMember := tx.Members.Lookup(key.Team, key.Agent)
	if !isMember {
		return
	}
	returned := tx.updateEligibility(*tx.Teams.Find(key.Team), m, *tx.Agents.Find(key.Agent))
	mayHaveNewSkills := trigger == store.AgentChanged && m.Verdict == rotation.Eligible
	if !returned && !mayHaveNewSkills || tx.Queues.Find(key.Team) == nil {
		return
	}
	plan.addQueue(servingTarget{key.Team, key.Agent, trigger})
}

func (tx *Tx) settleTeam(plan *servingPlan, change store.TeamChange) {
	if store.IsSameRow(teamSettings(*change.Old), teamSettings(*change.New)) {
		return
	}
	team, _ := tx.Teams.Get(change.New.Handle)
	for _, class := range reservationClasses(tx.State) {
		if class.Team == team.Handle { // the team's limits also bind owners who are not members
			plan.agents = append(plan.agents, servingTarget{agent: class.Agent, trigger: store.TeamChanged})
		}
	}
	if team.Removed {
		return
	}
	tx.planNamedWaits(plan, team.Handle, store.TeamChanged)
	if servesLongestWaiting(tx.State) {
		tx.scheduleEscalationRetries(0) // the team's limits also bind the agents whom its steps name
	}
	if !team.Rotation.DrainsInBatches() {
		tx.endDraining(team)
	}
	plan.queues = append(plan.queues, servingTarget{team: team.Handle, trigger: store.TeamChanged})
	for _, seat := range slices.Collect(tx.Members.Ring(team.Handle).After(rotation.Key{})) {
		tx.settleMember(plan, store.Membership{Team: team.Handle, Agent: store.AgentHandle(seat.Agent)}, store.TeamChanged)
	}
	tx.resetQueueAlert(team)
	plan.teams = append(plan.teams, team.Handle)
}

// teamSettings clears a team's bookkeeping, and its list of members, whose changes are logged one by one.
// Any other field, including a new one, counts as a setting that can affect every member.
func teamSettings(team store.Team) store.Team {
	team.Revision = 0
	team.Members = 0
	team.Roster = nil
	team.Weights = nil
	team.Unattended = false
	team.LastSuccessor = 0
	team.RetriesPaidMs = 0
	return team
}

// settleInboxes plans every queue that is not empty, because an inbox's conversations can wait in any team.
func (tx *Tx) settleInboxes(plan *servingPlan, inboxes []store.InboxHandle) {
	tx.markStaleOffersIn(inboxes)
	tx.planNamedWaits(plan, 0, store.InboxChanged)
	tx.scheduleEscalationRetries(0)
	for queue := range tx.Queues.All() {
		for _, agent := range slices.Collect(tx.Members.DrainingIn(queue.Team)) {
			tx.endNeedlessDraining(queue.Team, agent)
		}
		plan.queues = append(plan.queues, servingTarget{team: queue.Team, trigger: store.InboxChanged})
	}
	for _, class := range reservationClasses(tx.State) {
		// A lead without an inbox and a reply for a default assignee can follow the settings of any inbox.
		if class.Inbox == 0 || isForDefaultAssignee(class.Cause) || slices.Contains(inboxes, class.Inbox) {
			plan.agents = append(plan.agents, servingTarget{agent: class.Agent, trigger: store.InboxChanged})
			tx.markReservationClass(class)
		}
	}
	for _, inbox := range inboxes {
		tx.markHeldOutsideHours(inbox, store.InboxChanged)
	}
}

// settleSchedules plans the queues that can wait for a shift, and marks what waits for office hours.
func (tx *Tx) settleSchedules(plan *servingPlan, schedules []store.ScheduleHandle) {
	tx.markStaleOffers()
	tx.scheduleEscalationRetries(0)
	for _, team := range tx.Conversations.Overriding.Keys() {
		plan.queues = append(plan.queues, servingTarget{team: team, trigger: store.ShiftBegan})
	}
	for _, schedule := range schedules {
		for key := range tx.Inboxes.Hours.From(store.InboxScheduleKey{Schedule: schedule}) {
			if key.Schedule != schedule {
				break
			}
			tx.markHeldOutsideHours(key.Inbox, store.ScheduleOpened)
		}
	}
}

// settleMembers follows writes to members' own state, such as a refunded rate charge.
func (tx *Tx) settleMembers() {
	var plan servingPlan
	trigger := store.QueueResumed
	if tx.lastEvent == store.TurnRefunded {
		trigger = store.TurnRefunded
	}
	for _, key := range slices.Compact(takeAll(&tx.Changes().Members)) {
		if m := tx.Members.LookupRef(key.Team, key.Agent); m != nil && isMemberStale(tx.State, m) {
			tx.settleMember(&plan, key, trigger)
		}
		if hasNamedWaits(tx.State) {
			plan.agents = append(plan.agents, servingTarget{agent: key.Agent, trigger: trigger})
		}
	}
	tx.serveByPlan(&plan)
}

// settleAssignee recomputes the verdict of a member whose state an assignment has changed. That cannot wait
// for settle, because the same unit of work may assign another conversation.
func (tx *Tx) settleAssignee(key store.Membership) {
	if !tx.Has(feature.Settling) || !slices.Contains(tx.Changes().Members, key) {
		return
	}
	if m := tx.Members.LookupRef(key.Team, key.Agent); m != nil && m.Verdict == rotation.Eligible && isMemberStale(tx.State, m) {
		tx.updateEligibility(*tx.Teams.Find(key.Team), *m, *tx.Agents.Find(key.Agent))
	}
}

// isMemberStale reports whether m's stored verdict or rate timer differs from the computed one. A rate limit
// that has run out is left to its timer, which lifts the limits of all members together.
func isMemberStale(s *store.State, m *store.Member) bool {
	if isRateTimerDue(s, m) {
		return false
	}
	return m.Verdict != computeVerdict(s, m) || m.RateMs != 0 && !m.HasReachedRateLimit(s, *s.Teams.Find(m.Team))
}

func isRateTimerDue(s *store.State, m *store.Member) bool {
	return m.RateMs != 0 && m.RateMs <= s.NowMs
}

func computeVerdict(s *store.State, m *store.Member) rotation.Verdict {
	return s.MemberVerdict(*s.Teams.Find(m.Team), *s.Agents.Find(m.Agent), *m, store.PolicyOverride{})
}

// stepSettleJob settles one agent as if everything about them had changed. Earlier feature levels could
// leave conversations waiting for no reason.
func (tx *Tx) stepSettleJob(job store.Job) (more bool) {
	agent, found := store.First(tx.Agents.From(job.Resume.Agent()))
	more = tx.advanceJob(job, store.JobPosition(agent.Handle), found)
	if !found || !more {
		return more
	}
	tx.beginTimerWork()
	var plan servingPlan
	tx.settleAgentInAllTeams(&plan, agent.Handle, store.QueueResumed)
	tx.markReservationsOf(agent.Handle)
	tx.markPendingOf(agent.Handle)
	tx.serveByPlan(&plan)
	return true
}
