package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// An indirect write changes conversations that its command does not name.
//
// Invariant: the caller must see each conversation that the command closes, reassigns or starts a rule on.
// Ordinary routing is exempt: presence, a team's settings or an assignment that frees a slot or makes an owner
// affect everything that waits.

// seesSideEffects reports whether the caller sees the conversations that c changes indirectly, beyond those that
// checkAffectedConversations checks at every feature level.
func seesSideEffects(s *store.State, by Caller, c Command) bool {
	switch c := c.(type) {
	case ReleaseAgent:
		return c.To != toRequeue || seesWorkOf(s, by, c.Agent, 0)
	case DeleteMember:
		team, known := s.Teams.ByID(c.Team)
		return !known || c.Conversations != toRequeue || seesWorkOf(s, by, c.Agent, team.Handle)
	case ClaimConversation:
		return seesWhatFollowsLead(s, by, c.Conversation)
	case AssignConversation:
		return seesWhatFollowsLead(s, by, c.Conversation)
	case SubmitForm: // as with a message, a channel's delivery is never rejected
		return by.role == store.RoleConnector || by.role == store.RoleIntegration || seesLeadThatFormJoins(s, by, c)
	case PutAccount:
		owner, _ := s.Agents.ByIDIncludingRemoved(c.Owner)
		return seesAccountChange(s, by, store.Account{ID: c.ID, Name: c.Name, Domains: c.Domains, Owner: owner.Handle})
	case DeleteAccount:
		return seesAccountChange(s, by, store.Account{ID: c.ID})
	}
	row, old := contactAfter(s, c)
	return old.Handle == 0 || seesContactChange(s, by, row, old)
}

// seesWorkOf reports whether the caller sees an agent's unclosed conversations in a team, or in all if team is 0.
func seesWorkOf(s *store.State, by Caller, id store.AgentID, team store.TeamHandle) bool {
	agent, _ := s.Agents.ByID(id)
	row, found := nextUnclosedOfAgent(s.Conversations, agent.Handle, 0)
	for found {
		if (team == 0 || row.Assignment.Team == team) && !by.SeesConversation(s, row) {
			return false
		}
		row, found = nextUnclosedOfAgent(s.Conversations, agent.Handle, row.Handle+1)
	}
	return true
}

// seesWhatFollowsLead reports whether the caller sees the conversations that would move to a lead's assignee.
func seesWhatFollowsLead(s *store.State, by Caller, id store.ConversationID) bool {
	lead, _ := s.Conversations.ByID(id)
	return !lead.ClosesOnAssignment() || lead.FromForm || lead.Status == store.StatusClosed || seesUnclosedConversationsOf(s, by, lead.Contact)
}

func seesLeadThatFormJoins(s *store.State, by Caller, form SubmitForm) bool {
	inbox, _ := s.Inboxes.ByID(form.Inbox)
	contact, _ := s.Contacts.BySender(form.identifyingSender(s))
	lead, joins := s.Conversations.UnclosedInboxLead(contact.Handle, inbox.Handle)
	return !joins || by.SeesConversation(s, lead)
}

func seesAccountChange(s *store.State, by Caller, row store.Account) bool {
	old, _ := s.Accounts.ByID(row.ID)
	if row.Owner == old.Owner && row.Name == old.Name && slices.Equal(row.Domains, old.Domains) {
		return true
	}
	return seesAll(s, by, s.ReservationsOfAccounts(s.AccountsReferencedBy(old, row)))
}

// contactAfter returns the contact that c edits, as it would be and as it is. old is zero for other commands.
func contactAfter(s *store.State, c Command) (row, old store.Contact) {
	load := func(id store.ContactID) {
		old, _ = s.Contacts.ByID(id)
		row = old
	}
	switch c := c.(type) {
	case PutContact:
		load(c.ID)
		owner, _ := s.Agents.ByID(c.Owner)
		row = c.appliedTo(row, owner.Handle)
	case PutContactOwner:
		load(c.withCurrentContact(s).Contact)
		owner, _ := s.Agents.ByID(c.Agent)
		row = c.appliedTo(row, owner.Handle)
	case DeleteContactOwner:
		load(c.Contact)
		row.Owner = 0
	case PutContactTag:
		load(c.Contact)
		row.Tags = store.SortedTags(append(slices.Clone(row.Tags), c.Tag))
	case DeleteContactTag:
		load(c.Contact)
		row.Tags = difference(row.Tags, []string{c.Tag})
	case QualifyContact:
		load(c.Contact)
		row.QualifiedMs = s.NowMs
	}
	return row, old
}

func seesContactChange(s *store.State, by Caller, row, old store.Contact) bool {
	// A block also drops the contact's later messages, so inboxes with only closed conversations count too.
	// A removed address can be given to a blocked contact, which has the same effect.
	if (row.Blocked != old.Blocked || removesAddress(row, old)) && !seesInboxesOf(s, by, old.Handle) {
		return false
	}
	var affected []store.ConversationHandle
	changesOwner := row.Owner != old.Owner
	changesAccount := changesOwner || row.Blocked != old.Blocked || s.ContactCompanyHashes(&row) != s.ContactCompanyHashes(&old)
	for key := range s.Conversations.Live.From(store.ContactInboxKey{Contact: old.Handle}) {
		if key.Contact != old.Handle {
			break
		}
		c, _ := s.Conversations.Get(key.Handle)
		if changesOwner && (c.IsReserved() || c.ClosesOnAssignment()) || changesAccount && c.Assignment.Cause == store.CauseAccountOwnerAbsent {
			affected = append(affected, c.Handle)
		}
	}
	if changesAccount {
		accounts := s.AccountMemberships(&old, nil)
		if _, colleague := s.AccountOwner(accounts); colleague == old.Handle {
			affected = append(affected, s.ReservationsOfAccounts(accounts)...)
		}
	}
	return seesAll(s, by, affected) && !startsRuleOnHiddenConversation(s, by, row, old)
}

func removesAddress(row, old store.Contact) bool {
	for i, address := range old.Addresses {
		if !slices.Contains(row.Addresses, address) && !row.HasNormalizedAddress(old.NormalizedAddress(i)) {
			return true
		}
	}
	return false
}

// startsRuleOnHiddenConversation reports whether a change to a contact would start a rule on a conversation that the
// caller cannot see. It tests the triggers of fireContactTriggers.
func startsRuleOnHiddenConversation(s *store.State, by Caller, row, old store.Contact) bool {
	criteria := s.Settings.Criteria.Qualified
	if criteria != nil && row.QualifiedMs == 0 && criteria.IsMet(&store.ConditionContext{State: s, Contact: row}) {
		row.QualifiedMs = s.NowMs
	}
	matches := func(trigger string, values ...string) bool {
		f := firingForContact(s, old, store.ContactChanged)
		if trigger == store.OnContactQualified {
			f.conversation = subjectOfQualification(s, old.Handle)
		}
		facts := f.facts(s)
		if facts.Conversation == nil || by.SeesConversation(s, *facts.Conversation) {
			return false
		}
		facts.Contact = row
		return slices.ContainsFunc(values, func(value string) bool {
			f.triggerName, f.value = trigger, value
			_, _, found := matchRuleWithFacts(s, f, facts)
			return found
		})
	}
	return old.QualifiedMs == 0 && row.QualifiedMs != 0 && matches(store.OnContactQualified, "") ||
		matches(store.OnTagApplied, difference(row.Tags, old.Tags)...) ||
		matches(store.OnTagRemoved, difference(old.Tags, row.Tags)...) ||
		matches(store.OnFieldChanged, changedFieldNames(row.Fields, old.Fields)...)
}

func seesAll(s *store.State, by Caller, conversations []store.ConversationHandle) bool {
	return !slices.ContainsFunc(conversations, func(handle store.ConversationHandle) bool {
		row, _ := s.Conversations.Get(handle)
		return !by.SeesConversation(s, row)
	})
}
