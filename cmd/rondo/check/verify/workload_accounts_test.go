package verify

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// This file adds accounts, skill levels and exclusions to the workload. It draws no random numbers unless
// randomWorkload.accounts is set, so the other seeds are unaffected.

func (l *randomWorkload) withSkills(r *store.Requirement) *store.Requirement {
	if !l.accounts {
		return r
	}
	if l.IntN(2) == 0 {
		r.Language, r.Region = "", ""
	}
	for _, skill := range l.randomSubset("law", "sql") {
		steps := []store.RelaxStep{{AfterSeconds: oneOf[uint32](l, 5, 20), Level: 1}, {AfterSeconds: oneOf[uint32](l, 30, 90)}}
		r.Skills = append(r.Skills, store.SkillNeed{Skill: skill, Level: uint8(2 + l.IntN(3)), Relax: steps[:l.IntN(3)]})
	}
	r.Not = slices.Compact(oneOf(l, nil, []store.AgentID{l.randomAgent()}, []store.AgentID{l.randomAgent(), l.randomAgent()}))
	return r
}

func (l *randomWorkload) withLevels(a fsm.PutAgent) fsm.PutAgent {
	if l.accounts {
		a.SkillLevels = map[string]uint8{}
		for _, skill := range l.randomSubset("law", "sql") {
			a.Skills, a.SkillLevels[skill] = append(a.Skills, skill), uint8(1+l.IntN(4))
		}
	}
	return a
}

func (l *randomWorkload) withAccounts(in fsm.PutInbox) fsm.PutInbox {
	if l.accounts && l.IntN(4) > 0 {
		in.Assignment.SameCompany = &store.SameCompany{By: oneOf(l, "domain", "field", "both"), Except: rareValue(l, []string{"d0.example"})}
		in.Assignment.SetOwner = oneOf(l, "first_assignee", "first_assignee", "never")
	}
	return in
}

// accountCommands changes a contact's company or a saved account, or lets two new colleagues write.
func (l *randomWorkload) accountCommands() []fsm.Command {
	domain := oneOf(l, "gmail.com", l.randomID("d", 6)+".example", l.randomID("eu.d", 6)+".example", l.randomID("d", 6)+".co.uk")
	id, inbox := l.randomContact(), l.randomInbox()
	writes := func() fsm.Command {
		c := l.newConversationID()
		return fsm.OpenConversation{ID: c, Inbox: inbox, From: &store.Sender{Address: fmt.Sprintf("%s@new%d.example", c, l.opened/4)}, MintedContact: store.ContactID(c)}
	}
	switch l.IntN(10) {
	case 0:
		return []fsm.Command{fsm.PutAccount{ID: store.AccountID(l.randomID("k", 3)), Name: l.randomID("Firm", 4), Domains: []string{domain}, Owner: maybeValue(l, l.randomAgent())}}
	case 1:
		return []fsm.Command{oneOf[fsm.Command](l, fsm.DeleteAccount{ID: store.AccountID(l.randomID("k", 3))}, fsm.PutAccountSettings{Free: maybeValue(l, []string{domain})})}
	case 2, 3:
		return []fsm.Command{writes(), writes()}
	default:
		return []fsm.Command{fsm.PutContact{ID: id, Name: "P", Addresses: []string{fmt.Sprint(id, "@", domain)}, Fields: maybeValue(l, map[string]string{"company": l.randomID("FIRM", 4)})}}
	}
}

// auditAccount compares the owner that the index finds for one account with a scan of all contacts.
func (l *randomWorkload) auditAccount() string {
	s := l.state
	contact, _ := s.Contacts.ByID(l.randomContact())
	for _, account := range s.AccountMemberships(&contact, nil) {
		present := func(handle store.AgentHandle) bool {
			agent, ok := s.Agents.Get(handle)
			return ok && !agent.Removed
		}
		same := func(m store.AccountMembership) bool { return m.Key == account.Key }
		var first store.Contact
		for row := range s.Contacts.All() {
			if present(row.Owner) && !row.Blocked && (first.Handle == 0 || row.OwnedSeq < first.OwnedSeq) && slices.ContainsFunc(s.AccountMemberships(&row, nil), same) {
				first = row
			}
		}
		if !present(account.Saved.Owner) {
			account.Saved.Owner = 0
		}
		if got, _ := s.AccountOwner([]store.AccountMembership{account}); got != cmp.Or(account.Saved.Owner, first.Owner) {
			return fmt.Sprintf("entry %d: account %s has owner %d, but a scan finds %d", s.Index, account.Key, got, first.Owner)
		}
	}
	return ""
}
