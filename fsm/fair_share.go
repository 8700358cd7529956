package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Invariant: nothing that an agent is permitted to do gives them more turns than the team's settings
// grant. TestGreedyAgent plays such an agent. The rules that keep the invariant are:
//
//   - only a supervisor sets a weight (PutMember.allowed);
//   - leaving a team keeps a member's counts (former_member.go);
//   - only a missed turn earns a credit on return (markMissedTurns);
//   - a peer starts no colleague's wrap-up (startWrapUp) and adds nothing to their total (addQuotaNotes);
//   - a peer withdraws no colleague's offer where only supervisors reassign (rejectPeerAction);
//   - an owner whom an agent chose owns no account where only supervisors reassign (ownerChosenByAgent).

// FairShareSince is the feature level from which those rules apply.
const FairShareSince = 10

// actingPeer returns the caller if they are an agent with no authority over the team's other
// members, and otherwise 0.
func (tx *Tx) actingPeer(team store.Team) store.AgentHandle {
	if by := tx.caller().Agent; isPeer(tx.State, team, by) {
		return by.Handle
	}
	return 0
}

func isPeer(s *store.State, team store.Team, by store.Agent) bool {
	return s.Semantics >= FairShareSince && by.Handle != 0 && by.Handle != store.NoAgent && by.Kind != store.Bot && by.Role == store.RoleAgent && !store.Supervises(team, by)
}

// isCalledByPeerOf reports whether the caller is a peer other than the agent.
func (tx *Tx) isCalledByPeerOf(team store.Team, agent store.AgentHandle) bool {
	peer := tx.actingPeer(team)
	return peer != 0 && peer != agent
}

// addQuotaNotes adds the notes that say how d counts for its assignee's quota and total, where the kind of
// decision does not. The caller stores c.
func (tx *Tx) addQuotaNotes(d *store.Decision, c *store.Conversation) {
	if tx.Semantics < FairShareSince || tx.Teams.Limited.Len() == 0 || d.Assignee == d.Before {
		return
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	evens := team.Rotation.Strategy == store.FewestGiven
	if evens && len(c.FormerAssignees) < store.MaxMembers {
		c.FormerAssignees = withAgent(c.FormerAssignees, d.Before)
	}
	if _, member := tx.Members.Of(team.Handle, d.Assignee); !member {
		return
	}
	if evens && team.Rotation.Totals.Counts(d) && (slices.Contains(c.FormerAssignees, d.Assignee) || !d.Automatic() && tx.isCalledByPeerOf(team, d.Assignee)) {
		d.Notes = append(d.Notes, store.NotInTotal)
	}
	if agent, _ := tx.Agents.Get(d.Assignee); agent.Limits.BindsPeople && team.Rate.Of(d.Assignee) > 0 && tx.isClaim(d) {
		d.Notes = append(d.Notes, store.ClaimUsesQuota)
	}
}

// isClaim reports whether d is a claim, or an agent's assignment to themself.
func (tx *Tx) isClaim(d *store.Decision) bool {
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
	case tx.actingPeer(store.Team{}) == 0:
		return old.OwnerByAgent && row.Owner == old.Owner
	case row.Owner != old.Owner || old.OwnerByAgent:
		return true
	}
	before := store.MembershipsOf(tx.State, &old, nil)
	return slices.ContainsFunc(store.MembershipsOf(tx.State, &row, nil), func(m store.Membership) bool { return !slices.ContainsFunc(before, m.SameAccount) })
}
