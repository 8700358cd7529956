package store

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/casefold"
	"github.com/rondohq/rondo/fsm/domains"
	"github.com/rondohq/rondo/fsm/feature"
)

// An account is the contacts of one company. Membership is never stored: it follows from a
// contact's addresses or company field. An account needs a row only to have a name, tags, several
// domains or a fixed owner. Otherwise its owner is derived from the owners of its contacts
// (account_colleagues.go), so erasing or merging a contact leaves nothing to clean up.
//
// In package fsm, read route_owner.go for routing, and account.go for the commands.

// AccountID and AccountHandle identify a saved account.
type (
	AccountID     string
	AccountHandle uint32
)

// An Account is a saved account.
type Account struct {
	Handle   AccountHandle `cbor:"1,keyasint"`
	ID       AccountID     `cbor:"2,keyasint"`
	Name     string        `cbor:"3,keyasint,omitempty"`
	Domains  []string      `cbor:"4,keyasint,omitempty"`
	Owner    AgentHandle   `cbor:"5,keyasint,omitempty"` // 0: derived from its contacts
	Tags     []string      `cbor:"6,keyasint,omitempty"` // sorted
	Revision uint64        `cbor:"7,keyasint"`           // Seq of the last change
	Removed  bool          `cbor:"8,keyasint,omitempty"` // the row stays, so that records can name it
}

// Accounts is the table of saved accounts.
type Accounts struct {
	NamedTable[AccountID, AccountHandle, Account]
	aliases Index[accountAlias, Account]
	owners  Index[handlePair, Account] // owner and account
}

// An accountAlias is a domain of an account with the prefix "@", or its folded id or name with
// the prefix "=".
type accountAlias = idKey[string, AccountHandle]

func newAccounts() Accounts {
	return Accounts{
		newSoftDeleteTable(func(a *Account) (AccountID, AccountHandle) { return a.ID, a.Handle }, func(a *Account) bool { return a.Removed }),
		newMultiKeyIndex[Account](idKeys[string, AccountHandle]()), // maintained by Put
		newIndex(numberKeys[handlePair](), func(a *Account) (handlePair, bool) {
			return handlePair(packPair(uint32(a.Owner), uint32(a.Handle))), a.Owner != 0
		}),
	}
}

func (t Accounts) clone() Accounts {
	return Accounts{cloneNamedTable(t.NamedTable), cloneIndex(t.aliases), cloneIndex(t.owners)}
}

// Put stores row under its handle.
func (t Accounts) Put(row Account) {
	old := t.put(row.Handle, &row)
	reindexAll(t.aliases, old.aliases(), row.aliases())
	t.owners.reindex(old, &row)
}

// OwnedBy yields the accounts that name an agent as their owner, even if the agent was removed.
func (t Accounts) OwnedBy(agent AgentHandle) iter.Seq[AccountHandle] {
	return func(yield func(AccountHandle) bool) {
		for key := range t.owners.From(handlePair(packPair(uint32(agent), 0))) {
			if highHalf[AgentHandle](uint64(key)) != agent || !yield(lowHalf[AccountHandle](uint64(key))) {
				return
			}
		}
	}
}

func (a *Account) aliases() (keys []accountAlias) {
	if a == nil || a.Removed {
		return nil
	}
	for _, domain := range a.Domains {
		keys = append(keys, accountAlias{"@" + domain, a.Handle})
	}
	for _, name := range []string{string(a.ID), a.Name} {
		keys = append(keys, accountAlias{"=" + normalizeCompanyName(name), a.Handle})
	}
	return keys
}

// ByAlias returns the oldest account that has an alias.
func (t Accounts) ByAlias(alias string) (Account, bool) {
	if key, ok := t.aliases.Next(accountAlias{id: alias}); ok && key.id == alias {
		return t.Get(key.handle)
	}
	return Account{}, false
}

// normalizeCompanyName returns the form in which company names are compared.
func normalizeCompanyName(text string) string { return casefold.Text(strings.Trim(text, " ")) }

// placeholderCompanyNames are what people without a company enter when a form requires one.
var placeholderCompanyNames = []string{"", "n/a", "n.a", "na", "no", "no company", "none", "null", "unknown", "private", "personal", "self", "self-employed",
	"self employed", "freelance", "freelancer", "student", "k.a", "keine", "privat"}

// isPlaceholderCompany reports whether a folded company name stands for no company.
func isPlaceholderCompany(name string) bool {
	return slices.Contains(placeholderCompanyNames, strings.Trim(name, " -–—_./?*"))
}

// emailDomain returns the folded domain of a normalised address, or "" if it is no email address.
func emailDomain(address string) string {
	at := strings.LastIndexByte(address, '@')
	if at <= 0 || !IsDomain(address[at+1:]) {
		return ""
	}
	return casefold.Text(address[at+1:])
}

// IsDomain reports whether text has several labels and is not an IP address.
func IsDomain(text string) bool {
	dot := strings.LastIndexByte(text, '.')
	return dot > 0 && text[0] != '.' && !strings.Contains(text, "..") && strings.Trim(text[dot+1:], "0123456789") != "" &&
		!strings.ContainsFunc(text, func(r rune) bool { return r < 0x80 && (!IsIDRune(r) || r == '@' || r == ':' || r == '+') })
}

// The ways in which a contact belongs to an account.
const (
	ByDomain = "domain"
	ByField  = "field"
	byBoth   = "both"
)

// An AccountMembership is the account that a contact belongs to in one way.
type AccountMembership struct {
	By    string  // ByDomain or ByField
	Key   string  // the saved account's id, or else the company's domain or folded name; "": no account
	Saved Account // zero if the account has no row

	IgnoreAgentChoices bool // AccountOwner ignores contacts with OwnerByAgent
}

func (a Account) membership(by string) AccountMembership {
	return AccountMembership{By: by, Key: string(a.ID), Saved: a}
}

// contactMembership returns the contact's account by one way. Domains in except form no account.
func (s *State) contactMembership(contact *Contact, by string, except []string) AccountMembership {
	if by == ByField {
		return s.membershipByCompanyName(normalizeCompanyName(AttributeValue(contact.Fields, s.Settings.Accounts.CompanyField())))
	}
	for i := range contact.Addresses {
		if domain := emailDomain(contact.NormalizedAddress(i)); domain != "" && FindParentDomain(except, domain) == "" {
			if m := s.MembershipByDomain(domain); m.Key != "" {
				return m
			}
		}
	}
	return AccountMembership{}
}

// membershipByCompanyName returns the account of a folded company name.
func (s *State) membershipByCompanyName(name string) AccountMembership {
	if saved, ok := s.Accounts.ByAlias("=" + name); ok && name != "" {
		return saved.membership(ByField)
	}
	if s.Has(feature.PlaceholderCompanies) && isPlaceholderCompany(name) {
		name = ""
	}
	return AccountMembership{By: ByField, Key: name}
}

// MembershipByDomain returns the account of an email domain. The most specific saved domain wins.
func (s *State) MembershipByDomain(domain string) AccountMembership {
	if FindParentDomain(s.Settings.Accounts.Free, domain) != "" {
		return AccountMembership{}
	}
	company := cmp.Or(FindParentDomain(s.Settings.Accounts.Business, domain), domains.CompanyDomain(domain, s.FeatureLevel))
	for name := range domains.Parents(domain) {
		if company == "" || len(name) < len(company) {
			break
		}
		if saved, ok := s.Accounts.ByAlias("@" + name); ok {
			return saved.membership(ByDomain)
		}
	}
	return AccountMembership{By: ByDomain, Key: company}
}

// FindParentDomain returns the most specific entry of list that is domain or above it, or "".
func FindParentDomain(list []string, domain string) string {
	for name := range domains.Parents(domain) {
		if slices.Contains(list, name) {
			return name
		}
	}
	return ""
}

// AccountMemberships returns the contact's accounts under an inbox's setting, or by both ways if how is
// nil. Saved accounts come first, and then the field before the domain.
func (s *State) AccountMemberships(contact *Contact, settings *SameCompany) (list []AccountMembership) {
	if settings == nil {
		settings = &SameCompany{By: byBoth}
	}
	for _, by := range [...]string{ByField, ByDomain} {
		if settings.By != by && settings.By != byBoth {
			continue
		}
		if m := s.contactMembership(contact, by, settings.Except); m.Key != "" {
			list = append(list, m)
		}
	}
	if len(list) == 2 && list[0].Saved.Handle == 0 && list[1].Saved.Handle != 0 {
		slices.Reverse(list)
	}
	return list
}

// AccountOwner returns the owner of the first of the accounts that has one, or 0. colleague is the
// contact from whom the owner is derived, or 0 if a saved account names the owner.
func (s *State) AccountOwner(accounts []AccountMembership) (owner AgentHandle, colleague ContactHandle) {
	for _, m := range accounts {
		if agent, ok := s.Agents.GetUnlessRemoved(m.Saved.Owner); ok {
			return agent.Handle, 0
		}
		if first := s.longestOwnedContact(m); first.contact != 0 {
			return first.owner, first.contact
		}
	}
	return 0, 0
}

// Limits of accounts; each is tested.
const (
	MaxAccountDomains = 32   // per account
	MaxListedDomains  = 1000 // per list in a setting
)

// CheckDomains requires domains in the form in which addresses are compared.
func CheckDomains(check *Validator, pointer string, list []string, limit int) {
	for i, domain := range CheckListLength(check, pointer, list, limit) {
		switch at := pointer + "/" + strconv.Itoa(i); {
		case len(domain) > MaxAddressBytes:
			check.Add(at, "too_long", "%d bytes, but at most %d are allowed", len(domain), MaxAddressBytes)
		case !IsDomain(domain) || ReplaceUnprintable(domain) != domain:
			check.Add(at, "domain", "%q is not an email domain; use the part after the @, such as example.com", TruncateText(ReplaceUnprintable(domain)))
		case casefold.Text(domain) != domain:
			check.Add(at, "domain", "write the domain in lower case, as %q", TruncateText(casefold.Text(domain)))
		case strings.Contains("."+domain, ".xn--"):
			check.Add(at, "domain", "write an international domain with its own letters, not in the xn-- form")
		case slices.Contains(list[:i], domain):
			check.Add(at, "duplicate", "%q is listed twice", TruncateText(domain))
		}
	}
}

// DefaultCompanyField is the contact field that names the company, unless the settings name another.
const DefaultCompanyField = "company"

// AccountSettings determine which contacts form an account.
type AccountSettings struct {
	Field    string   `cbor:"1,keyasint,omitempty"` // "": DefaultCompanyField
	Free     []string `cbor:"2,keyasint,omitempty"` // copy on write
	Business []string `cbor:"3,keyasint,omitempty"` // copy on write
	Revision uint64   `cbor:"4,keyasint,omitempty"` // Seq of the last change; 0: never
}

// CompanyField returns the name of the contact field that names the company.
func (a AccountSettings) CompanyField() string { return cmp.Or(a.Field, DefaultCompanyField) }

// SameCompany sends a contact who has no owner to the owner of their account, without a turn. If
// that agent is absent or at a limit, `when_owner_absent` applies. If they do not meet the
// conversation's requirements, it is routed as usual.
type SameCompany struct {
	// How colleagues are recognised: by email `domain` (the default), by the contact's company
	// `field`, or by `both`.
	By string `json:"by" cbor:"1,keyasint,omitempty" since:"8" enum:"same company"`
	// Domains that form no account in this inbox, in addition to free-mail providers. Each includes
	// its subdomains. At most 1000.
	Except []string `json:"except,omitempty" cbor:"2,keyasint,omitempty"`
}

// Check adds the validation errors of the value to the checker.
func (c *SameCompany) Check(check *Validator) {
	if c != nil {
		check.CheckOneOf("/assignment/same_company/by", c.By, ByDomain, ByField, byBoth)
		CheckDomains(check, "/assignment/same_company/except", c.Except, MaxListedDomains)
	}
}

// WithDefaults returns the setting with its default filled in.
func (c *SameCompany) WithDefaults() *SameCompany {
	if c == nil {
		return nil
	}
	return &SameCompany{cmp.Or(c.By, ByDomain), NilIfEmpty(c.Except)}
}

// A CompanyInboxKey is a key in the index of inboxes that route by account.
type CompanyInboxKey struct {
	Team  TeamHandle
	Inbox InboxHandle
}

var companyInboxKeys = newNumberPacking(
	func(k CompanyInboxKey) NumberKey { return NumberKey{uint64(k.Team), uint64(k.Inbox), 0} },
	func(n NumberKey) CompanyInboxKey { return CompanyInboxKey{TeamHandle(n.a), InboxHandle(n.b)} })

func newCompanyInboxIndex() Index[CompanyInboxKey, Inbox] {
	return newIndex(companyInboxKeys, func(i *Inbox) (CompanyInboxKey, bool) {
		return CompanyInboxKey{i.Team, i.Handle}, i.SameCompany != nil && !i.Removed
	})
}
