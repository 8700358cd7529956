package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// addToTotal counts a decision that gave a conversation of a team to a new assignee.
func (tx *Tx) addToTotal(handle store.TeamHandle, d *store.Decision) {
	if tx.Teams.Limited.Len() == 0 {
		return
	}
	team, _ := tx.Teams.Get(handle)
	if team.Rotation.Strategy != store.FewestGiven || !team.Rotation.Totals.CountsDecision(d) {
		return
	}
	m, member := tx.Members.Lookup(handle, d.Assignee)
	if !member {
		return
	}
	m.Total = tx.State.TeamTotalsReader(team).TotalOf(m)
	m.Total.Count++
	if offer, _ := tx.Offers.Get(tx.offer); !d.UsedCredit() && (d.Kind != store.DecidedOffer || offer.Credit == 0) {
		m.Total.Level++
	}
	tx.Members.Put(m)
}

// resetTotalsIfChanged clears the totals of a team that has just selected fewest_given, or another
// period or time zone. Otherwise totals from earlier in the period would count again.
func (tx *Tx) resetTotalsIfChanged(old, row store.Team) {
	zone := func(team store.Team) string { return cmp.Or(team.Zone, &store.TimeZone{}).Name }
	if !tx.Has(feature.TotalsResetOnChange) {
		return
	}
	if row.Rotation.Strategy != store.FewestGiven ||
		old.Rotation.Strategy == store.FewestGiven && old.Rotation.Totals.Period() == row.Rotation.Totals.Period() && zone(old) == zone(row) {
		return
	}
	for _, m := range tx.MembersOf(row.Handle) {
		m.Total = store.MemberTotal{}
		tx.Members.Put(m)
	}
	for _, former := range slices.Collect(tx.FormerMembers.OfTeam(row.Handle)) {
		former.Member.Total = store.MemberTotal{}
		tx.FormerMembers.Put(former)
	}
}

// withTurnCounted returns m with one more turn in their level, if the team keeps totals.
func withTurnCounted(s *store.State, team store.Team, m store.Member) store.Member {
	if team.Rotation.Strategy == store.FewestGiven {
		m.Total = s.TeamTotalsReader(team).TotalOf(m)
		m.Total.Level++
	}
	return m
}

// subtractFromTotal removes a refunded turn from the displayed total. The refund's credit makes up
// for its level.
func (tx *Tx) subtractFromTotal(rec store.Record) {
	m, _ := tx.Members.Lookup(rec.Team, rec.Decision.Assignee)
	if m.Total.Count > 0 && rec.TimeMs >= m.Total.FromMs && m.Agent != rec.Decision.PreviousAssignee {
		m.Total.Count--
		tx.Members.Put(m)
	}
}

// markFewestGiven marks a choice as made by fewest_given, in which eligible members are skipped for
// their level and not for their load.
func (ch *turnPick) markFewestGiven() {
	ch.byLowestTotal = true
	for i := range ch.Passed {
		if ch.Passed[i].Verdict == rotation.Busier {
			ch.Passed[i].Verdict = rotation.Ahead
		}
	}
	for i := range ch.Counts {
		if ch.Counts[i].Verdict == rotation.Busier {
			ch.Counts[i].Verdict = rotation.Ahead
		}
	}
	slices.SortFunc(ch.Counts, func(a, b rotation.Count) int { return cmp.Compare(a.Verdict, b.Verdict) })
}

// Invariant: nothing that an agent is permitted to do gives them more turns than the team's settings
// grant. TestGreedyAgent plays such an agent. The rules that keep the invariant are:
//
//   - only a supervisor sets a weight (PutMember.allowed);
//   - leaving a team keeps a member's counts (saveFormerMemberCounts);
//   - only a missed turn earns a credit on return (markMissedTurns);
//   - a peer starts no colleague's wrap-up (startWrapUp) and adds nothing to their total (addQuotaNotes);
//   - a peer withdraws no colleague's offer where only supervisors reassign (rejectActionAffectingColleagues);
//   - an owner whom an agent chose owns no account where only supervisors reassign (ownerChosenByAgent).

// callerIfPlainMember returns the caller if they are an agent with no authority over the team's other
// members, and otherwise 0.
func (tx *Tx) callerIfPlainMember(team store.Team) store.AgentHandle {
	if by := tx.caller().Agent; isPlainTeamMember(tx.State, team, by) {
		return by.Handle
	}
	return 0
}

func isPlainTeamMember(s *store.State, team store.Team, by store.Agent) bool {
	return s.Has(feature.PeerActionsLimited) && by.Handle != 0 && by.Handle != store.NoAgent && by.Kind != store.Bot && by.Role == store.RoleAgent && !store.SupervisesTeam(team, by)
}

// isCalledByPeerOf reports whether the caller is a peer other than the agent.
func (tx *Tx) isCalledByPeerOf(team store.Team, agent store.AgentHandle) bool {
	peer := tx.callerIfPlainMember(team)
	return peer != 0 && peer != agent
}

// addQuotaNotes adds the notes that say how d counts for its assignee's quota and total, where the
// kind of decision does not. The caller stores c.
func (tx *Tx) addQuotaNotes(d *store.Decision, c *store.Conversation) {
	if !tx.Has(feature.QuotaNotes) || tx.Teams.Limited.Len() == 0 || d.Assignee == d.PreviousAssignee {
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	evens := team.Rotation.Strategy == store.FewestGiven
	var former []store.AgentHandle
	if c.FormerAssignees != nil {
		former = *c.FormerAssignees
	}
	if evens && d.PreviousAssignee != 0 && len(former) < store.MaxMembers {
		former = withAgent(former, d.PreviousAssignee)
		c.FormerAssignees = new(former)
	}
	if _, member := tx.Members.Lookup(team.Handle, d.Assignee); !member {
		return
	}
	if evens && team.Rotation.Totals.CountsDecision(d) && (slices.Contains(former, d.Assignee) || !d.IsAutomatic() && tx.isCalledByPeerOf(team, d.Assignee)) {
		d.Notes = append(d.Notes, store.NotInTotal)
	}
	if agent, _ := tx.Agents.Get(d.Assignee); agent.Limits.BindsManual && team.Rate.LimitFor(d.Assignee) > 0 && tx.isClaimOrSelfAssignment(d) {
		d.Notes = append(d.Notes, store.ClaimUsesQuota)
	}
}

// isClaimOrSelfAssignment reports whether d is a claim, or an agent's assignment to themself.
func (tx *Tx) isClaimOrSelfAssignment(d *store.Decision) bool {
	if d.Kind != store.DecidedManual && d.Kind != store.DecidedTransfer {
		return d.Kind == store.DecidedClaim
	}
	by := tx.caller().Agent
	return by.Handle == d.Assignee && by.Role == store.RoleAgent
}

// ownerChosenByAgent returns the OwnerByAgent of row, which replaces old. Moving an owned contact
// into another account counts as choosing that account's owner.
func (tx *Tx) ownerChosenByAgent(row, old store.Contact) bool {
	switch {
	case row.Owner == 0:
		return false
	case tx.callerIfPlainMember(store.Team{}) == 0:
		return old.OwnerByAgent && row.Owner == old.Owner
	case row.Owner != old.Owner || old.OwnerByAgent:
		return true
	}
	before := tx.State.AccountMemberships(&old, nil)
	return slices.ContainsFunc(tx.State.AccountMemberships(&row, nil), func(m store.AccountMembership) bool { return !slices.ContainsFunc(before, m.IsSameAccount) })
}

// saveFormerMemberCounts stores what a leaving member must not lose by rejoining.
func (tx *Tx) saveFormerMemberCounts(m store.Member) {
	team, _ := tx.Teams.Get(m.Team)
	m.SetAssignmentTimes(m.RateLimitedAssignments(tx.State, team))
	if !tx.Has(feature.FormerMembersKeepCounts) {
		return
	}
	if m.AssignmentTimes == "" && m.Total.Level == 0 && !m.Skips && !m.Draining && len(team.Weights) == 0 {
		return
	}
	former := store.FormerMember{Member: m, LeftMs: tx.NowMs, LeftSeq: tx.Seq}
	tx.FormerMembers.Put(former)
	tx.Timers.Put(former.Timer())
}

// restoreFormerMemberCounts returns the new member m with the counts that they had when they left.
// The caller stores the row.
func (tx *Tx) restoreFormerMemberCounts(team store.Team, m store.Member) store.Member {
	former, found := tx.FormerMembers.Lookup(m.Team, m.Agent)
	if !found {
		return m
	}
	tx.FormerMembers.Delete(m.Team, m.Agent)
	if tx.Timers.Delete(former.Timer()); former.Timer().DueMs <= tx.NowMs {
		return m
	}
	was := former.Member
	m.Total, m.Skips, m.MoreSkips = was.Total, was.Skips, was.MoreSkips
	if team.Rate.LimitFor(m.Agent) > 0 {
		m.AssignmentTimes = was.AssignmentTimes
		m.ChargedDecisions = was.ChargedDecisions
	}
	q, _ := tx.Queues.Get(m.Team)
	if was.Draining && q.SinceMs <= former.LeftMs && team.Rotation.DrainsInBatches() && hasQueuedFor(tx.State, team, m.Agent, 0) {
		if m.Draining, m.Allowance = true, min(was.Allowance, team.Rotation.DrainBurst); m.Allowance == 0 && was.AllowanceMs > tx.NowMs {
			m.AllowanceMs = was.AllowanceMs
			tx.Timers.Put(m.Timer())
		} else {
			m.Allowance = max(m.Allowance, 1)
		}
	}
	return m
}

// rejoinsMidLap reports whether the agent is rejoining a team with weights by themself, after a turn was
// taken without them. The slots of a weighted lap shift with the team's size, so their slot could come
// twice in one lap; PutMember therefore debits one turn.
func (tx *Tx) rejoinsMidLap(team store.Team, agent store.AgentHandle) bool {
	former, found := tx.FormerMembers.Lookup(team.Handle, agent)
	if !found || len(team.Weights) == 0 || tx.callerIfPlainMember(team) != agent {
		return false
	}
	for cursor := range tx.Cursors.OfTeam(team.Handle) {
		if cursor.UsedSeq >= former.LeftSeq {
			return true
		}
	}
	return false
}

func (tx *Tx) debitRejoiningMember(team store.TeamHandle, agent store.AgentHandle) {
	if m, _ := tx.Members.Lookup(team, agent); m.PendingSkips() < MaxPendingTurns {
		m.SetSkips(m.PendingSkips() + 1)
		tx.Members.Put(m)
		tx.emit(store.Record{Event: store.SkipPlanned, Team: team, Agent: agent, EventDetails: store.EventDetails{Reason: "rejoined", Turns: 1}}, nil)
	}
}
