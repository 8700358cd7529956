package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A conversation can be queued although its customer has an owner: the owner was absent or busy, or became the owner
// later. It goes to the owner or their deputy as soon as they can take it. As on arrival, they use neither a turn nor a
// drain allowance.
//
// Invariant: an owner changes who gets a queued conversation, never its position. Conversation.QueuedOwner only lets the
// owner find it; queuedOwnerDecision decides.

// queuedOwnerDecision returns the decision that gives the queued conversation c to the owner of its contact or account, or
// to that owner's deputy. The decision has no assignee if the rotation is to assign c. A contact that is about to get the
// successor of its deleted owner does not go to its account's owner.
func queuedOwnerDecision(s *store.State, c *store.Conversation, trigger store.EventType) store.Decision {
	team := s.Teams.Find(c.Assignment.Team)
	if !s.Has(feature.QueuesServeOwners) || isQueuedDespiteOwner(c) || team.Rotation.ExcludesByTag(*c) {
		return store.Decision{}
	}
	if trigger == store.ContactChanged { // it would mark the decision as a person's; see Decision.IsAutomatic
		trigger = store.QueueResumed
	}
	d := store.Decision{Kind: store.DecidedOwner, Trigger: trigger}
	direct := directAssignment{route: routeOwner, conversation: c, team: team.Handle, agent: ownerFor(s, c)}
	if direct.agent == 0 {
		account, _ := accountOwnerOf(s, c, accountSettingsOf(s, c))
		direct.route, direct.agent = routeAccountOwner, account.agent
		d = account.decision(s, trigger, 0)
	}
	switch {
	case direct.agent == 0 || direct.agent == c.TakenFrom || s.ExcludesAgent(c, direct.agent):
	case direct.route == routeOwner && failedOwnerChecks(s, c, direct.agent) != 0:
	case direct.route == routeAccountOwner && servesLongestWaiting(s) && reservationsAwaitSuccessors(s, s.ContactOf(*c).Owner):
	case !isAvailableIn(s, team.Handle, direct.agent):
		inbox := servingInbox(s, *c)
		inbox.Team = team.Handle
		d = deputyDecision(s, c, direct.agent, trigger)
		d.Assignee = deputyOf(s, c, inbox, direct.agent)
	case direct.failedChecks(s) == 0:
		d.Assignee = direct.agent
	}
	if d.Assignee == 0 || wouldUndoReassignment(s, c, d.Assignee) {
		return store.Decision{}
	}
	return d
}

// UpdateAwaitedOwner sets the fields by which an owner, or a change to an account, finds the waiting conversation c. It reports
// whether they have changed. The caller stores c.
func UpdateAwaitedOwner(s *store.State, c *store.Conversation) (changed bool) {
	var owner store.AgentHandle
	var company *string
	switch {
	case c.IsReserved():
		company = reservationCompanyHashes(s, c, c.Assignment.Cause)
	case c.Assignment.State != store.StateWaiting || !servesLongestWaiting(s):
		return false
	default:
		owner = ownerFor(s, c)
		if settings := accountSettingsOf(s, c); owner == 0 && settings.SameCompany != nil {
			account, _ := accountOwnerOf(s, c, settings)
			owner, company = account.agent, companyHashesOf(s, c)
		}
	}
	changed = owner != c.QueuedOwner || *cmp.Or(company, new("")) != *cmp.Or(c.Assignment.Company, new(""))
	c.QueuedOwner, c.Assignment.Company = owner, company
	return changed
}

func updateQueuedOwner(s *store.State, c *store.Conversation) {
	if c.Assignment.State == store.StateWaiting {
		UpdateAwaitedOwner(s, c)
	}
}

// refreshQueuedOwners follows a change of settings that can give any queued conversation another owner.
func (tx *Tx) refreshQueuedOwners() {
	for _, key := range slices.Collect(tx.Conversations.Queues.From(store.QueueKey{})) {
		tx.refreshCompanyHashes(*tx.Conversations.Find(key.Handle))
	}
}

func isQueuedOwner(s *store.State, agent store.AgentHandle) bool {
	_, found := store.First(store.NamedWaitClasses(s.Conversations.NamedWaits.ForOwner, uint32(agent), uint32(agent)))
	return found
}

// refreshQueuedOwnersOf follows a change to a contact. An ownership that an assignment has brought cannot wait for settle, because
// the same unit of work may give the owner a younger conversation.
func (tx *Tx) refreshQueuedOwnersOf(change store.ContactChange) {
	for _, handle := range waitsDependingOn(tx.State, change) {
		if c := tx.Conversations.Find(handle); c.Assignment.State == store.StateWaiting {
			tx.refreshCompanyHashes(*c)
		}
	}
}

// changesOwnerRoutes reports whether an edit of an inbox can change who owns its conversations, or the leads of its team.
func changesOwnerRoutes(old, row store.Inbox) bool {
	isSameRule := old.Rules.FormOwners == row.Rules.FormOwners && old.Rules.Reassign == row.Rules.Reassign
	isSameTeam := old.Team == row.Team && old.Removed == row.Removed
	isSameCompany := store.IsSameRow(store.Inbox{SameCompany: old.SameCompany}, store.Inbox{SameCompany: row.SameCompany})
	return !isSameCompany || old.Handle != 0 && !isSameRule || row.SameCompany != nil && !isSameTeam
}

// isQueuedDespiteOwner reports whether a rule that takes precedence over owners has queued c.
func isQueuedDespiteOwner(c *store.Conversation) bool {
	return c.ReplacesOwner || isInTeamOfRule(c) && !c.Constraints.OwnerFirst
}

func isInTeamOfRule(c *store.Conversation) bool {
	return c.Constraints != nil && c.Constraints.Team == c.HomeTeam
}

// wouldUndoReassignment reports whether the queued conversation c was taken from the agent, or was sent to a team that the
// agent is not in.
func wouldUndoReassignment(s *store.State, c *store.Conversation, agent store.AgentHandle) bool {
	if agent == c.TakenFrom || c.WasOffered(agent) {
		return true
	}
	wasTransferred := c.HomeTeam != 0 && !isInTeamOfRule(c)
	hasReplyDestination := !c.Lead && c.RepliesTo != store.ReplyDestination{}
	_, isMember := s.Members.Lookup(c.Assignment.Team, agent)
	return (wasTransferred || hasReplyDestination) && !isMember
}
