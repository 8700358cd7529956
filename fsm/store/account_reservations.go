package store

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/domains"
	"github.com/rondohq/rondo/fsm/unicode17"
)

// A companyKey is a key in the index of reserved and queued conversations by the traits of their contacts.
type companyKey struct {
	companyHash uint32
	handle      ConversationHandle
}

var companyKeys = newNumberPacking(
	func(k companyKey) NumberKey { return NumberKey{uint64(k.companyHash), uint64(k.handle), 0} },
	func(n NumberKey) companyKey { return companyKey{uint32(n.a), ConversationHandle(n.b)} })

func (c *Conversation) companyKeys() (keys []companyKey) {
	if c == nil || c.Assignment.Company == nil || !c.IsReserved() && c.Assignment.State != StateWaiting {
		return nil
	}
	for text := range strings.FieldsFuncSeq(*c.Assignment.Company, unicode17.IsSpace) {
		trait, _ := strconv.ParseUint(text, 16, 32)
		keys = append(keys, companyKey{uint32(trait), c.Handle})
	}
	return keys
}

// ContactCompanyHashes returns Assignment.Company for a contact: the traits of their domains and company field, in
// hexadecimal.
// Invariant: it includes one of the traits of every account that the contact can belong to.
func (s *State) ContactCompanyHashes(contact *Contact) string {
	var traits []byte
	for i := range contact.Addresses {
		for name := range domains.Parents(emailDomain(contact.NormalizedAddress(i))) {
			traits = fmt.Appendf(traits, "%x ", companyHash("", name))
		}
	}
	field := s.Settings.Accounts.CompanyField()
	if name := normalizeCompanyName(AttributeValue(contact.Fields, field)); name != "" {
		traits = fmt.Appendf(traits, "%x ", companyHash(field, name))
	}
	return string(traits)
}

// HasWaitsByCompany reports whether ReservationsOfAccounts can find anything.
func (t Conversations) HasWaitsByCompany() bool { return t.byCompany.Len() > 0 }

// ReservationsOfAccounts returns, in handle order, the reserved and queued conversations whose contacts may
// belong to one of the accounts.
func (s *State) ReservationsOfAccounts(accounts []AccountMembership) (handles []ConversationHandle) {
	var traits []uint32
	for _, m := range accounts {
		traits = append(traits, s.companyHashes(m)...)
	}
	slices.Sort(traits)
	for _, trait := range slices.Compact(traits) {
		s.Conversations.byCompany.Each(companyKey{companyHash: trait}, func(key companyKey) bool {
			if key.companyHash == trait {
				handles = append(handles, key.handle)
			}
			return key.companyHash == trait
		})
	}
	slices.Sort(handles)
	return slices.Compact(handles)
}

// AccountsReferencedBy returns the accounts that the domains, ids and names of the rows stand for now.
func (s *State) AccountsReferencedBy(rows ...Account) (accounts []AccountMembership) {
	for _, row := range rows {
		for _, domain := range row.Domains {
			accounts = append(accounts, s.MembershipByDomain(domain))
		}
		for _, name := range []string{string(row.ID), row.Name} {
			accounts = append(accounts, s.membershipByCompanyName(normalizeCompanyName(name)))
		}
	}
	return accounts
}
