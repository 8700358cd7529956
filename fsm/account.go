package fsm

import (
	"slices"
	"strconv"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// PutAccount creates or replaces a saved account. The change applies to later conversations; it
// moves no assigned conversation and changes no contact's owner.
type PutAccount struct {
	// The id of the account.
	ID store.AccountID `json:"id" cbor:"1,keyasint"`
	// The company's name, at most 200 characters. A contact belongs to the account if their company
	// field has this name or the id, ignoring case.
	Name string `json:"name" cbor:"2,keyasint,omitempty"`
	// The company's email domains in lower case, at most 32. Each includes its subdomains, and can
	// belong to only one account.
	Domains []string `json:"domains" cbor:"3,keyasint,omitempty"`
	// The id of the agent who owns the account. If null or omitted, it is the owner of the account's
	// contact that has had an owner for longest.
	Owner store.AgentID `json:"owner" cbor:"4,keyasint,omitempty"`
	// The account's tags, at most 32, in the same format as ids. Rules can test them.
	Tags []string `json:"tags" cbor:"5,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutAccount) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	check.CheckText("/name", c.Name, store.MaxNameRunes)
	store.CheckDomains(&check, "/domains", c.Domains, store.MaxAccountDomains)
	if c.Owner != "" {
		check.CheckID("/owner", string(c.Owner))
	}
	store.CheckTags(&check, "/tags", c.Tags)
	return check.Err()
}

// isAllowed requires a supervisor, because an account directs all of a company's conversations.
func (PutAccount) isAllowed(_ *Tx, by store.Agent) bool    { return by.Role == store.RoleSupervisor }
func (DeleteAccount) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c PutAccount) target(s *store.State) Target    { return accountTarget(s, c.ID, true) }
func (c DeleteAccount) target(s *store.State) Target { return accountTarget(s, c.ID, false) }

func accountTarget(s *store.State, id store.AccountID, creates bool) Target {
	row, ok := s.Accounts.ByID(id)
	return Target{store.ResourceAccount.String(), string(id), ok, row.Revision, creates}
}

func (c PutAccount) apply(tx *Tx) (store.Result, error) {
	old, ever := tx.Accounts.ByIDIncludingRemoved(c.ID)
	owner, _ := tx.Agents.ByIDIncludingRemoved(c.Owner)
	if c.Owner != "" && (owner.Handle == 0 || owner.Removed && owner.Handle != old.Owner) { // a removed owner must not block other changes
		return store.Result{}, store.RejectUnknownReference("/owner", "agent", string(c.Owner))
	}
	var check store.Validator
	for i, domain := range c.Domains {
		if other, taken := tx.Accounts.ByAlias("@" + domain); taken && other.ID != c.ID {
			return store.Result{}, store.Reject(store.AddressTaken,
				"account %q already has the domain %q; leave it out, or have someone with access to that account remove it",
				other.ID, domain)
		}
		if !slices.Contains(old.Domains, domain) && IsFreeDomain(tx.State, domain) {
			check.Add("/domains/"+strconv.Itoa(i), "free_mail",
				"%q is a free-mail domain or a public suffix; if it belongs to one company, change business_domains or free_domains in the account settings first", domain)
		}
	}
	if err := check.Err(); err != nil {
		return store.Result{}, err
	}

	row := store.Account{Handle: old.Handle, ID: c.ID, Name: c.Name, Domains: store.NilIfEmpty(c.Domains), Owner: owner.Handle, Tags: store.SortedTags(c.Tags), Revision: old.Revision, Removed: false}
	if !ever {
		row.Handle = store.AccountHandle(tx.NewSmallHandle())
	}
	if !store.IsSameRow(row, old) {
		tx.putAccount(row, store.AccountChanged)
	}
	return store.Result{Created: !ever || old.Removed, Subject: store.ResourceRef{Kind: store.ResourceAccount, Handle: uint64(row.Handle)}}, nil
}

// putAccount stores row, and reviews the reservations of the accounts that gain or lose contacts or
// an owner through it.
func (tx *Tx) putAccount(row store.Account, event store.EventType) {
	old, _ := tx.Accounts.Get(row.Handle)
	before := tx.State.AccountsReferencedBy(old, row)
	row.Revision = tx.Seq
	tx.Accounts.Put(row)
	tx.emit(store.Record{Event: event, EventDetails: store.EventDetails{Account: row.Handle}}, nil)
	old.Tags, old.Revision = row.Tags, row.Revision
	switch {
	case !tx.Has(feature.NarrowReservationReview):
		tx.legacyReviewReservations()
	case store.IsSameRow(old, row):
	case tx.Has(feature.Settling): // the change log cannot tell which accounts these were before the write
		tx.markConversations(tx.ReservationsOfAccounts(append(before, tx.AccountsReferencedBy(old, row)...))...)
	default:
		tx.legacyScheduleObsoleteReviews(tx.State.ReservationsOfAccounts(append(before, tx.State.AccountsReferencedBy(old, row)...)))
	}
}

// DeleteAccount deletes a saved account and its revisions. Its contacts and their owners are
// unaffected.
type DeleteAccount struct {
	// The id of the account.
	ID store.AccountID `json:"id" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c DeleteAccount) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	return check.Err()
}

func (c DeleteAccount) apply(tx *Tx) (store.Result, error) {
	old, ok := tx.Accounts.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no %s %q", "account", c.ID)
	}
	resource := store.ResourceRef{Kind: store.ResourceAccount, Handle: uint64(old.Handle)}
	tx.Revisions.DeleteOfResource(resource) // a sole trader's name and domain are personal data
	tx.putAccount(store.Account{Handle: old.Handle, ID: old.ID, Removed: true}, store.AccountRemoved)
	return store.Result{Subject: resource}, nil
}

// IsFreeDomain reports whether a folded text is a domain that forms no account.
func IsFreeDomain(s *store.State, text string) bool {
	return s.Has(feature.Accounts) && store.IsDomain(text) && s.MembershipByDomain(text).Key == ""
}

// PutAccountSettings sets which contacts form an account. It applies to all contacts immediately.
type PutAccountSettings struct {
	// The name of the contact field that holds the company's name or id. The default is `company`.
	Field string `json:"field" cbor:"1,keyasint,omitempty"`
	// Domains that never form an account, in addition to the built-in list of free-mail providers.
	// Each includes its subdomains. At most 1000.
	Free []string `json:"free_domains" cbor:"2,keyasint,omitempty"`
	// Domains that form one account each, even if the built-in lists have them as a free-mail provider
	// or a public suffix. Each includes its subdomains. At most 1000.
	Business []string `json:"business_domains" cbor:"3,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutAccountSettings) Validate() error {
	var check store.Validator
	if c.Field != "" {
		check.CheckID("/field", c.Field)
	}
	store.CheckDomains(&check, "/free_domains", c.Free, store.MaxListedDomains)
	store.CheckDomains(&check, "/business_domains", c.Business, store.MaxListedDomains)
	if len(check.Fields) > 0 {
		return check.Err()
	}
	for i, domain := range c.Business {
		if free := store.FindParentDomain(c.Free, domain); free != "" {
			check.Add("/business_domains/"+strconv.Itoa(i), "ambiguous", "free_domains has %q; remove the domain from one of the lists", free)
		}
	}
	return check.Err()
}

func (PutAccountSettings) isAllowed(*Tx, store.Agent) bool { return false }

func (PutAccountSettings) target(s *store.State) Target {
	return Target{"account settings", "field", s.Settings.Accounts.Revision > 0, s.Settings.Accounts.Revision, true}
}

func (c PutAccountSettings) apply(tx *Tx) (store.Result, error) {
	old := tx.Settings.Accounts
	next := store.AccountSettings{Field: c.Field, Free: store.NilIfEmpty(c.Free), Business: store.NilIfEmpty(c.Business), Revision: old.Revision}
	if next.Field == store.DefaultCompanyField {
		next.Field = ""
	}
	if !store.IsSameRow(next, old) {
		next.Revision = tx.Seq
		tx.Settings.Accounts = next
		tx.legacyReviewReservations()
	}
	return store.Result{Created: old.Revision == 0 && tx.Settings.Accounts.Revision != 0}, nil
}

// ownershipStartSeq returns the OwnedSeq for row, which replaces old. A contact keeps its seniority when
// its owner changes, so reassigning the first contact reassigns the account.
func ownershipStartSeq(s *store.State, row, old store.Contact) uint64 {
	switch {
	case row.Owner == 0 || !s.Has(feature.Accounts):
		return 0
	case row.Owner != old.Owner && ownerOf(s, old) == 0:
		return s.Seq
	default:
		return old.OwnedSeq
	}
}

// mergedOwnedSeq returns the OwnedSeq for row, the result of merging from into into: the earliest
// among those whose owner it kept.
func mergedOwnedSeq(row, into, from store.Contact) uint64 {
	if row.Owner == from.Owner && (row.Owner != into.Owner || from.OwnedSeq < into.OwnedSeq) {
		return from.OwnedSeq
	}
	return into.OwnedSeq
}
