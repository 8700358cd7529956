package fsm

import (
	"cmp"
	"strconv"
)

// defaultCompanyField is the contact field that names the company, unless the settings name another.
const defaultCompanyField = "company"

// AccountSettings determine which contacts form an account.
type AccountSettings struct {
	Field    string   `cbor:"1,keyasint,omitempty"` // "": defaultCompanyField
	Free     []string `cbor:"2,keyasint,omitempty"` // copy on write
	Business []string `cbor:"3,keyasint,omitempty"` // copy on write
	Revision uint64   `cbor:"4,keyasint,omitempty"` // Seq of the last change; 0: never
}

// CompanyField returns the name of the contact field that names the company.
func (a AccountSettings) CompanyField() string { return cmp.Or(a.Field, defaultCompanyField) }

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
	var check checker
	if c.Field != "" {
		check.id("/field", c.Field)
	}
	checkDomains(&check, "/free_domains", c.Free, MaxListedDomains)
	checkDomains(&check, "/business_domains", c.Business, MaxListedDomains)
	if len(check.fields) > 0 {
		return check.err()
	}
	for i, domain := range c.Business {
		if free := listedParent(c.Free, domain); free != "" {
			check.add("/business_domains/"+strconv.Itoa(i), "ambiguous", "free_domains has %q; remove the domain from one of the lists", free)
		}
	}
	return check.err()
}

func (PutAccountSettings) allowed(*Tx, Agent) bool { return false }

func (PutAccountSettings) target(s *State) Target {
	return Target{"account settings", "field", s.Settings.Accounts.Revision > 0, s.Settings.Accounts.Revision, true}
}

func (c PutAccountSettings) apply(tx *Tx) (Result, error) {
	old := tx.Settings.Accounts
	next := AccountSettings{c.Field, orNil(c.Free), orNil(c.Business), old.Revision}
	if next.Field == defaultCompanyField {
		next.Field = ""
	}
	if !same(next, old) {
		next.Revision = tx.Seq
		tx.Settings.Accounts = next
		reviewReservations(tx)
	}
	return Result{Created: old.Revision == 0 && tx.Settings.Accounts.Revision != 0}, nil
}
