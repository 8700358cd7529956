package fsm

import (
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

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

// Check implements Command.
func (c PutAccountSettings) Check() error {
	var check store.Checker
	if c.Field != "" {
		check.ID("/field", c.Field)
	}
	store.CheckDomains(&check, "/free_domains", c.Free, store.MaxListedDomains)
	store.CheckDomains(&check, "/business_domains", c.Business, store.MaxListedDomains)
	if len(check.Fields) > 0 {
		return check.Err()
	}
	for i, domain := range c.Business {
		if free := store.ListedParent(c.Free, domain); free != "" {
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
	next := store.AccountSettings{Field: c.Field, Free: store.OrNil(c.Free), Business: store.OrNil(c.Business), Revision: old.Revision}
	if next.Field == store.DefaultCompanyField {
		next.Field = ""
	}
	if !store.SameRow(next, old) {
		next.Revision = tx.Seq
		tx.Settings.Accounts = next
		tx.reviewReservations()
	}
	return store.Result{Created: old.Revision == 0 && tx.Settings.Accounts.Revision != 0}, nil
}
