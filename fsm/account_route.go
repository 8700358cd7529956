package fsm

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/rotation"
)

// SameCompany sends a contact who has no owner to the owner of their account, without a turn. If
// that agent is absent or at a limit, `when_owner_absent` applies. If they do not meet the
// conversation's requirements, it is routed as usual.
type SameCompany struct {
	// How colleagues are recognised: by email `domain` (the default), by the contact's company
	// `field`, or by `both`.
	By string `json:"by" cbor:"1,keyasint,omitempty" since:"8,domain=8,field=8,both=8"`
	// Domains that form no account in this inbox, in addition to free-mail providers. Each includes
	// its subdomains. At most 1000.
	Except []string `json:"except,omitempty" cbor:"2,keyasint,omitempty"`
}

func (c *SameCompany) check(check *checker) {
	if c != nil {
		check.oneOf("/assignment/same_company/by", c.By, ByDomain, ByField, byBoth)
		checkDomains(check, "/assignment/same_company/except", c.Except, MaxListedDomains)
	}
}

// stored returns the setting with its default filled in.
func (c *SameCompany) stored() *SameCompany {
	if c == nil {
		return nil
	}
	return &SameCompany{cmp.Or(c.By, ByDomain), orNil(c.Except)}
}

// A companyInbox is a key in the index of inboxes that route by account.
type companyInbox struct {
	team  TeamHandle
	inbox InboxHandle
}

var companyInboxKeys = packNumbers(
	func(k companyInbox) numbers { return numbers{uint64(k.team), uint64(k.inbox), 0} },
	func(n numbers) companyInbox { return companyInbox{TeamHandle(n.a), InboxHandle(n.b)} })

func newCompanyInboxes() Index[companyInbox, Inbox] {
	return newIndex(companyInboxKeys, func(i *Inbox) (companyInbox, bool) {
		return companyInbox{i.Team, i.Handle}, i.SameCompany != nil && !i.Removed
	})
}

// An accountOwner is the owner of a contact's account, and what makes them the owner.
type accountOwner struct {
	agent     AgentHandle   // 0: none
	saved     AccountHandle // 0: the account has no row
	colleague ContactHandle // 0: the saved account names the agent
}

// accountOwnerOf returns the owner of the account of c's contact under the inbox's setting, and
// whether the contact has an account. A contact with an owner of their own has none here.
func accountOwnerOf(s *State, c *Conversation, inbox Inbox) (owner accountOwner, belongs bool) {
	if inbox.SameCompany == nil {
		return owner, false
	}
	contact := customerOf(s, *c)
	if contact.Blocked || ownerOf(s, contact) != 0 {
		return owner, false
	}
	accounts := MembershipsOf(s, &contact, inbox.SameCompany)
	for i, m := range accounts {
		if agent, colleague := AccountOwner(s, accounts[i:i+1]); agent != 0 {
			return accountOwner{agent, m.Saved.Handle, colleague}, true
		}
	}
	return owner, len(accounts) > 0
}

// decision returns the decision that gives a conversation to o.
func (o accountOwner) decision(s *State, trigger Event, before AgentHandle) Decision {
	d := Decision{Kind: DecidedAccountOwner, Trigger: trigger, Before: before}
	if s.Semantics >= ownersCheckableSince {
		d.Account, d.Colleague = o.saved, o.colleague
	}
	return d
}

// toAccountOwner assigns c to the owner of its contact's account or to that owner's deputy, or
// reserves it for the owner. It reports false if the caller must continue routing.
func toAccountOwner(tx *Tx, c *Conversation, inbox Inbox, event Event) bool {
	account, belongs := accountOwnerOf(tx.State, c, inbox)
	owner, records := account.agent, tx.records
	if owner == 0 {
		if belongs {
			c.AwaitsAccount = inbox.Handle
		}
		return false
	}
	there := pickable(tx, inbox.Team, owner)
	if !there && toDeputy(tx, c, inbox, owner, event) {
		return true
	}
	rule := inbox.Rules.WhenOwnerAbsent
	switch {
	case !hasAccess(tx.State, inbox, owner) || !demandOf(tx.State, c).allows(owner):
	case (there || rule == OwnerKeep) && !crowdedInOrder(tx, c, inbox.Team, owner):
		if tx.Semantics >= ownersCheckableSince && tx.records != records { // the work served ahead of c may have changed an owner
			own := ownerOf(tx.State, customerOf(tx.State, *c))
			return own != 0 && toOwner(tx, c, inbox, own, event) || toAccountOwner(tx, c, inbox, event)
		}
		give(tx, c,
			Assignment{State: StateAssigned, SinceMs: tx.NowMs, Team: inbox.Team, Assignee: owner},
			account.decision(tx.State, event, c.Assignment.Assignee), event)
		return true
	case rule == OwnerReassign && holdForWrapUp(tx, c, inbox, owner, event):
		return true
	case rule != OwnerReassign || onlyWrapUpHolds(tx, inbox.Team, owner):
		c.AwaitsAccount = inbox.Handle
		give(tx, c,
			Assignment{State: StateManual, Cause: CauseAccountOwnerAbsent, SinceMs: tx.NowMs, Team: inbox.Team, For: owner},
			Decision{Kind: DecidedWaiting, Trigger: event, Before: c.Assignment.Assignee, Cause: CauseAccountOwnerAbsent}, event)
		return true
	}
	addNote(tx, AccountOwnerSkipped)
	return false
}

// reservedAccount returns the present owner of the account for whose owner c was reserved.
func reservedAccount(s *State, c *Conversation) accountOwner {
	handle := c.AwaitsAccount
	if c.Assignment.Cause == CauseOwnerWrapUp && !c.Lead {
		handle = c.Inbox
	}
	inbox, _ := s.Inboxes.Get(handle)
	owner, _ := accountOwnerOf(s, c, inbox)
	return owner
}

// awaitsAccountOwner reports whether c, which was reserved for its account's owner, would still go
// to the agent in that role.
func awaitsAccountOwner(s *State, c *Conversation, agent AgentHandle) bool {
	return reservedAccount(s, c).agent == agent && demandOf(s, c).allows(agent)
}

// reviewReservations lets timers reroute the reservations that have become obsolete. Call it after a
// change that can give any number of accounts another owner.
func reviewReservations(tx *Tx) {
	for at := (reservation{agent: 1}); ; {
		next, ok := tx.Conversations.reserved.next(at)
		if !ok {
			return
		}
		if at = next; next.cause == CauseAccountOwnerAbsent {
			tx.Timers.Put(Timer{DueMs: tx.NowMs, Kind: TimerOwner, Agent: next.agent})
			at = reservation{agent: next.agent + 1}
		} else {
			at.handle = math.MaxUint64 // the next class
		}
	}
}

// reviewReservationsOf is reviewReservations for one contact, whose owner or account may have changed.
func reviewReservationsOf(tx *Tx, contact ContactHandle) {
	if tx.Inboxes.byCompany.Len() == 0 || tx.Conversations.reserved.Len() == 0 {
		return
	}
	for key := range tx.Conversations.live.From(thread{contact: contact}) {
		if key.contact != contact {
			return
		}
		if c, _ := tx.Conversations.Get(key.handle); c.Assignment.Cause == CauseAccountOwnerAbsent && c.Assignment.For != 0 {
			tx.Timers.Put(Timer{DueMs: tx.NowMs, Kind: TimerOwner, Agent: c.Assignment.For})
		}
	}
}

// addNote adds a note to the next decision once, although several rule steps may try the same route.
func addNote(tx *Tx, note Note) {
	if !slices.Contains(tx.notes, note) {
		tx.notes = append(tx.notes, note)
	}
}

// leadInbox returns the settings with which a lead that is bound for team goes to an owner: those
// of the form's inbox, if there is one. Its access list and limits do not apply to a lead.
func leadInbox(s *State, team TeamHandle, form InboxHandle) Inbox {
	inbox, _ := s.Inboxes.Get(form)
	settings := Inbox{Handle: inbox.Handle, Team: team, SameCompany: inbox.SameCompany}
	settings.Rules.WhenOwnerAbsent = inbox.Rules.WhenOwnerAbsent
	return settings
}

// leadToAccountOwner is toAccountOwner for a lead that is bound for team. It uses the settings of
// the form's inbox if that routes by account, and otherwise of the team's oldest inbox that does.
func leadToAccountOwner(tx *Tx, lead *Conversation, team TeamHandle, form InboxHandle, event Event) bool {
	if tx.Inboxes.byCompany.Len() == 0 {
		return false
	}
	inbox := leadInbox(tx.State, team, form)
	if key, ok := tx.Inboxes.byCompany.next(companyInbox{team: team}); inbox.SameCompany == nil && ok && key.team == team {
		inbox = leadInbox(tx.State, team, key.inbox)
	}
	return toAccountOwner(tx, lead, inbox, event)
}

// accountFirst assigns c, which is next to be served from team's queue, to the owner that its
// account has gained while c waited. Otherwise colleagues who wait together would be split among
// agents. The owner must be a member who could take c now without overtaking anything.
func accountFirst(tx *Tx, team Team, c Conversation, trigger Event) bool {
	if c.AwaitsAccount == 0 {
		return false
	}
	inbox, _ := tx.Inboxes.Get(c.AwaitsAccount)
	account, _ := accountOwnerOf(tx.State, &c, inbox)
	owner := account.agent
	m, member := tx.Members.Of(team.Handle, owner)
	if !member || m.Verdict != rotation.Eligible || !mayGet(tx.State, team, &c, owner) || crowded(tx.State, &c, team.Handle, owner) ||
		overtakes(tx, team, c, owner) || heldBack(tx, team.Handle, &c, owner) != 0 {
		return false
	}
	if _, reserved := reservedAhead(tx, team, &c, owner); reserved {
		return false
	}
	leave(tx, &c, team)
	give(tx, &c,
		Assignment{State: StateAssigned, SinceMs: tx.NowMs, Team: team.Handle, Assignee: owner},
		account.decision(tx.State, trigger, 0), ConversationAssigned)
	return true
}
