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

// A companyContactKey is a key in that index. Sorting by owner lets a lookup skip all contacts of a removed
// agent at once.
type companyContactKey struct {
	companyHash uint32
	owner       AgentHandle
	ownedSeq    uint64
	contact     ContactHandle
}

var colleagueKeys = newNumberPacking(
	func(c companyContactKey) NumberKey {
		return NumberKey{packPair(c.companyHash, uint32(c.owner)), c.ownedSeq, uint64(c.contact)}
	},
	func(n NumberKey) companyContactKey {
		return companyContactKey{highHalf[uint32](n.a), lowHalf[AgentHandle](n.a), n.b, ContactHandle(n.c)}
	})

// maxUnrelatedContacts limits how many contacts of other accounts one lookup examines per owner. They share
// a parent domain with the account, or a hash.
const maxUnrelatedContacts = 32

// companyHash hashes a folded field value or, if field is "", a domain.
func companyHash(field, value string) uint32 { return crc32.ChecksumIEEE([]byte(field + "=" + value)) }

func (c *Contact) companyContactKeys() (keys []companyContactKey) {
	if c == nil || c.Owner == 0 {
		return nil
	}
	add := func(field, value string) {
		keys = append(keys, companyContactKey{companyHash(field, value), c.Owner, c.OwnedSeq, c.Handle})
	}
	for i := range c.Addresses {
		for name := range domains.Parents(emailDomain(c.NormalizedAddress(i))) {
			add("", name)
		}
	}
	for _, field := range c.Fields {
		add(field.Name, normalizeCompanyName(field.Value))
	}
	return keys
}

// companyHashes returns the hashes under which the account's contacts are indexed.
func (s *State) companyHashes(m AccountMembership) (traits []uint32) {
	field := s.Settings.Accounts.CompanyField()
	switch {
	case m.Saved.Handle == 0 && m.By == ByField:
		return []uint32{companyHash(field, m.Key)}
	case m.Saved.Handle == 0:
		return []uint32{companyHash("", m.Key)}
	}
	for _, domain := range m.Saved.Domains {
		traits = append(traits, companyHash("", domain))
	}
	return append(traits, companyHash(field, normalizeCompanyName(m.Key)), companyHash(field, normalizeCompanyName(m.Saved.Name)))
}

// longestOwnedContact returns the account's contact that has had an owner for longest, ignoring removed
// owners, or the zero value. It costs a few lookups for each distinct owner.
func (s *State) longestOwnedContact(m AccountMembership) (first companyContactKey) {
	for _, trait := range s.companyHashes(m) {
		for from := (companyContactKey{companyHash: trait}); ; {
			key, ok := s.Contacts.colleagues.Next(from)
			if !ok || key.companyHash != trait {
				break
			}
			from.owner = key.owner + 1
			if _, exists := s.Agents.GetUnlessRemoved(key.owner); exists {
				first = s.longerOwnedContact(m, key, first)
			}
		}
	}
	return first
}

// longerOwnedContact returns the first contact of the account with the trait and owner of from, unless best
// has had an owner for longer.
func (s *State) longerOwnedContact(m AccountMembership, from, best companyContactKey) companyContactKey {
	looked := 0
	for key := range s.Contacts.colleagues.From(from) {
		if looked++; key.companyHash != from.companyHash || key.owner != from.owner || looked > maxUnrelatedContacts ||
			best.contact != 0 && cmp.Or(cmp.Compare(key.ownedSeq, best.ownedSeq), cmp.Compare(key.contact, best.contact)) >= 0 {
			break
		}
		row, _ := s.Contacts.Get(key.contact)
		if !row.Blocked && !(m.IgnoreAgentChoices && row.OwnerByAgent) && slices.ContainsFunc(s.AccountMemberships(&row, nil), m.IsSameAccount) {
			return key
		}
	}
	return best
}

// IsSameAccount reports whether both are memberships of one account.
func (m AccountMembership) IsSameAccount(other AccountMembership) bool {
	return m.Saved.Handle == other.Saved.Handle && (m.Saved.Handle != 0 || m.By == other.By && m.Key == other.Key)
}
