package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A standalone lead has no inbox, but the access list of its first form's inbox applies to it.
//
// Invariant: a submission joins a standalone lead only if the same agents may see both, and both treat owners alike.

// formAccessOf returns the inbox of a standalone lead's form, reduced to its access list. For any other
// conversation, it returns an inbox that restricts nobody.
func formAccessOf(s *store.State, c *store.Conversation) store.Inbox {
	inbox, _ := s.Inboxes.Get(s.RestrictingFormInbox(c))
	return store.Inbox{Handle: inbox.Handle, ID: inbox.ID, People: store.InboxPeople{Access: inbox.People.Access}}
}

// publisherSeesForm reports whether a rule may act on the forms of an inbox, which have no conversation to check yet.
func publisherSeesForm(s *store.State, rule store.Rule, form store.InboxHandle) bool {
	inbox, exists := s.Inboxes.Get(form)
	if !exists || !s.Has(feature.LeadsFollowAccess) {
		return true
	}
	sample := store.Conversation{Inbox: form, Assignment: store.Assignment{Team: inbox.Team}}
	version, _ := s.RuleVersions.Get(store.RuleVersionKey{Rule: rule.Handle, Version: rule.Version})
	if scope := version.Publisher; scope != nil && len(scope.Teams) > 0 && !s.Settings.IsolateInboxes {
		sample.Assignment.Team = scope.Teams[0] // a form has no team until a rule gives it one
	}
	return publisherSeesConversation(s, rule.Handle, rule.Version, &sample)
}

// mayJoinLead reports whether a submission to the inbox form may join a standalone lead.
func mayJoinLead(s *store.State, lead *store.Conversation, form store.InboxHandle) bool {
	return mayShareLead(s, s.Conversations.OriginInboxOf(lead), form)
}

// mayShareLead reports whether the forms of two inboxes may be in one lead. 0 stands for a lead without a form.
func mayShareLead(s *store.State, origin, form store.InboxHandle) bool {
	if origin == form || !s.Has(feature.LeadsFollowAccess) {
		return true
	}
	first, _ := s.Inboxes.Get(origin)
	second, _ := s.Inboxes.Get(form)
	return !s.Settings.IsolateInboxes && first.Rules.FormOwners == second.Rules.FormOwners &&
		hasSameEntries(first.People.Access, second.People.Access)
}

func hasSameEntries(a, b store.Roster) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(entry store.RosterEntry) bool { return !slices.Contains(b, entry) })
}

// latestLeadForForm returns the contact's open standalone lead that a submission to the inbox form may join, or else
// the newest such lead. If form is 0, any standalone lead matches that does not ignore owners.
func latestLeadForForm(s *store.State, contact store.ContactHandle, form store.InboxHandle) (store.Conversation, bool) {
	if form == 0 || !s.Has(feature.LeadsFollowAccess) {
		return latestLeadForOwner(s, contact)
	}
	if lead, open := openLeadForForm(s, contact, form); open {
		return lead, true
	}
	return s.Conversations.NewestMatching(contact, 0, func(lead *store.Conversation) bool { return mayJoinLead(s, lead, form) })
}

func latestLeadForOwner(s *store.State, contact store.ContactHandle) (store.Conversation, bool) {
	if lead, found := s.Conversations.LatestInInbox(contact, 0); !ignoresOwners(s, &lead) {
		return lead, found
	}
	return s.Conversations.NewestMatching(contact, 0, func(lead *store.Conversation) bool {
		return lead.Status != store.StatusClosed && !ignoresOwners(s, lead)
	})
}

// openLeadForForm returns the contact's open standalone lead that a submission to the inbox form joins. It prefers
// that inbox's own lead, because several can match after an access list has changed.
func openLeadForForm(s *store.State, contact store.ContactHandle, form store.InboxHandle) (match store.Conversation, found bool) {
	for _, handle := range openStandaloneLeads(s, contact) {
		lead, _ := s.Conversations.Get(handle)
		if s.Conversations.OriginInboxOf(&lead) == form || !found && mayJoinLead(s, &lead, form) {
			match, found = lead, true
		}
	}
	return match, found
}

// openStandaloneLeads returns the contact's open standalone leads, oldest first.
func openStandaloneLeads(s *store.State, contact store.ContactHandle) (leads []store.ConversationHandle) {
	key, ok := s.Conversations.Live.Next(store.ContactInboxKey{Contact: contact})
	for ok && key.Contact == contact && key.Inbox == 0 {
		leads = append(leads, key.Handle)
		if !s.Has(feature.LeadsFollowAccess) {
			break
		}
		key.Handle++
		key, ok = s.Conversations.Live.Next(key)
	}
	return leads
}

// duplicateLeadOf returns an unclosed lead of the contact that cannot be open at the same time as lead.
func duplicateLeadOf(s *store.State, contact store.ContactHandle, lead *store.Conversation) (store.Conversation, bool) {
	if lead.Inbox != 0 {
		return s.Conversations.UnclosedInboxLead(contact, lead.Inbox)
	}
	return openLeadForForm(s, contact, s.Conversations.OriginInboxOf(lead))
}

// setFormInbox names the inbox of a lead's forms, unless inbox is 0. A new lead needs it before it is routed.
func (tx *Tx) setFormInbox(lead *store.Conversation, inbox store.InboxHandle) {
	if inbox != 0 && tx.Has(feature.LeadsFollowAccess) {
		lead.FormInboxes = tx.Conversations.InternInboxList([]store.InboxHandle{inbox})
		updateLeadQueueLine(tx.State, lead)
	}
}

// updateLeadQueueLine keeps a lead that nobody with access can take from holding up other inboxes' leads.
func updateLeadQueueLine(s *store.State, lead *store.Conversation) {
	lead.QueuesByFormInbox = s.RestrictingFormInbox(lead) != 0
}

// updateQueuedLeadLines calls updateLeadQueueLine for the leads that are queued when their access lists begin to apply.
func (tx *Tx) updateQueuedLeadLines() {
	var leads []store.ConversationHandle
	for queue := range tx.Queues.All() {
		for key := range tx.Conversations.Lines.From(store.QueueLineKey{QueueKey: store.QueueKey{Team: queue.Team}}) {
			if key.Team != queue.Team || key.Inbox != 0 {
				break
			}
			leads = append(leads, key.Handle)
		}
	}
	for _, handle := range leads {
		lead, _ := tx.Conversations.Get(handle)
		updateLeadQueueLine(tx.State, &lead)
		tx.Conversations.Put(lead)
	}
}
