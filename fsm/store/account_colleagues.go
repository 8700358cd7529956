package store

import (
	"cmp"
	"hash/crc32"
	"slices"

	"github.com/rondohq/rondo/fsm/domains"
)

// Without a saved owner, an account's owner is the owner of the contact that has had one for
// longest. A stand-in who later becomes the owner of another colleague therefore does not take over
// the account.
//
// Only contacts with an owner are indexed. An index depends on the row alone, so it cannot know the
// company field or the public suffixes: it holds a hash of every field and of every parent domain,
// and a lookup confirms each contact that it finds.

// A colleague is a key in that index. Sorting by owner lets a lookup skip all contacts of a removed
// agent at once.
type colleague struct {
	trait    uint32
	owner    AgentHandle
	ownedSeq uint64
	contact  ContactHandle
}

var colleagueKeys = packNumbers(
	func(c colleague) NumberKey {
		return NumberKey{pairOf(c.trait, uint32(c.owner)), c.ownedSeq, uint64(c.contact)}
	},
	func(n NumberKey) colleague {
		return colleague{highOf[uint32](n.a), lowOf[AgentHandle](n.a), n.b, ContactHandle(n.c)}
	})

// maxStrangers limits how many contacts of other accounts one lookup examines per owner. They share
// a parent domain with the account, or a hash.
const maxStrangers = 32

// traitOf hashes a folded field value or, if field is "", a domain.
func traitOf(field, value string) uint32 { return crc32.ChecksumIEEE([]byte(field + "=" + value)) }

func (c *Contact) colleagueKeys() (keys []colleague) {
	if c == nil || c.Owner == 0 {
		return nil
	}
	add := func(field, value string) {
		keys = append(keys, colleague{traitOf(field, value), c.Owner, c.OwnedSeq, c.Handle})
	}
	for i := range c.Addresses {
		for name := range domains.Parents(emailDomain(c.Normal(i))) {
			add("", name)
		}
	}
	for _, field := range c.Fields {
		add(field.Name, companyName(field.Value))
	}
	return keys
}

// traitsOf returns the hashes under which the account's contacts are indexed.
func traitsOf(s *State, m Membership) (traits []uint32) {
	field := s.Settings.Accounts.CompanyField()
	switch {
	case m.Saved.Handle == 0 && m.By == ByField:
		return []uint32{traitOf(field, m.Key)}
	case m.Saved.Handle == 0:
		return []uint32{traitOf("", m.Key)}
	}
	for _, domain := range m.Saved.Domains {
		traits = append(traits, traitOf("", domain))
	}
	return append(traits, traitOf(field, companyName(m.Key)), traitOf(field, companyName(m.Saved.Name)))
}

// firstOwned returns the account's contact that has had an owner for longest, ignoring removed
// owners, or the zero value. It costs a few lookups for each distinct owner.
func firstOwned(s *State, m Membership) (first colleague) {
	for _, trait := range traitsOf(s, m) {
		for from := (colleague{trait: trait}); ; {
			key, ok := s.Contacts.colleagues.Next(from)
			if !ok || key.trait != trait {
				break
			}
			from.owner = key.owner + 1
			if _, there := s.Agents.Shown(key.owner); there {
				first = seniorOf(s, m, key, first)
			}
		}
	}
	return first
}

// seniorOf returns the first contact of the account with the trait and owner of from, unless best
// has had an owner for longer.
func seniorOf(s *State, m Membership, from, best colleague) colleague {
	looked := 0
	for key := range s.Contacts.colleagues.From(from) {
		if looked++; key.trait != from.trait || key.owner != from.owner || looked > maxStrangers ||
			best.contact != 0 && cmp.Or(cmp.Compare(key.ownedSeq, best.ownedSeq), cmp.Compare(key.contact, best.contact)) >= 0 {
			break
		}
		row, _ := s.Contacts.Get(key.contact)
		if !row.Blocked && !(m.IgnoreAgentChoices && row.OwnerByAgent) && slices.ContainsFunc(MembershipsOf(s, &row, nil), m.SameAccount) {
			return key
		}
	}
	return best
}

// SameAccount reports whether both are memberships of one account.
func (m Membership) SameAccount(other Membership) bool {
	return m.Saved.Handle == other.Saved.Handle && (m.Saved.Handle != 0 || m.By == other.By && m.Key == other.Key)
}
