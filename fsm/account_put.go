package fsm

import (
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/casefold"
)

// Limits of accounts; each is tested.
const (
	MaxAccountDomains = 32   // per account
	MaxListedDomains  = 1000 // per list in a setting
)

// PutAccount creates or replaces a saved account. The change applies to later conversations; it
// moves no assigned conversation and changes no contact's owner.
type PutAccount struct {
	// The id of the account.
	ID AccountID `json:"id" cbor:"1,keyasint"`
	// The company's name, at most 200 characters. A contact belongs to the account if their company
	// field has this name or the id, ignoring case.
	Name string `json:"name" cbor:"2,keyasint,omitempty"`
	// The company's email domains in lower case, at most 32. Each includes its subdomains, and can
	// belong to only one account.
	Domains []string `json:"domains" cbor:"3,keyasint,omitempty"`
	// The id of the agent who owns the account. If null or omitted, it is the owner of the account's
	// contact that has had an owner for longest.
	Owner AgentID `json:"owner" cbor:"4,keyasint,omitempty"`
	// The account's tags, at most 32, in the same format as ids. Rules can test them.
	Tags []string `json:"tags" cbor:"5,keyasint,omitempty"`
}

// Check implements Command.
func (c PutAccount) Check() error {
	var check checker
	check.id("/id", string(c.ID))
	check.text("/name", c.Name, MaxNameRunes)
	checkDomains(&check, "/domains", c.Domains, MaxAccountDomains)
	if c.Owner != "" {
		check.id("/owner", string(c.Owner))
	}
	checkTags(&check, "/tags", c.Tags)
	return check.err()
}

// checkDomains requires domains in the form in which addresses are compared.
func checkDomains(check *checker, pointer string, list []string, limit int) {
	for i, domain := range capped(check, pointer, list, limit) {
		switch at := pointer + "/" + strconv.Itoa(i); {
		case len(domain) > MaxAddressBytes:
			check.add(at, "too_long", "%d bytes, but at most %d are allowed", len(domain), MaxAddressBytes)
		case !isDomain(domain) || printable(domain) != domain:
			check.add(at, "domain", "%q is not an email domain; use the part after the @, such as example.com", clip(printable(domain)))
		case casefold.Text(domain) != domain:
			check.add(at, "domain", "write the domain in lower case, as %q", clip(casefold.Text(domain)))
		case strings.Contains("."+domain, ".xn--"):
			check.add(at, "domain", "write an international domain with its own letters, not in the xn-- form")
		case slices.Contains(list[:i], domain):
			check.add(at, "duplicate", "%q is listed twice", clip(domain))
		}
	}
}

// allowed requires a supervisor, because an account directs all of a company's conversations.
func (PutAccount) allowed(_ *Tx, by Agent) bool    { return by.Role == RoleSupervisor }
func (DeleteAccount) allowed(_ *Tx, by Agent) bool { return by.Role == RoleSupervisor }

func (c PutAccount) target(s *State) Target    { return accountTarget(s, c.ID, true) }
func (c DeleteAccount) target(s *State) Target { return accountTarget(s, c.ID, false) }

func accountTarget(s *State, id AccountID, creates bool) Target {
	row, ok := s.Accounts.ByID(id)
	return Target{NounAccount.String(), string(id), ok, row.Revision, creates}
}

func (c PutAccount) apply(tx *Tx) (Result, error) {
	old, ever := tx.Accounts.EverByID(c.ID)
	owner, _ := tx.Agents.EverByID(c.Owner)
	if c.Owner != "" && (owner.Handle == 0 || owner.Removed && owner.Handle != old.Owner) { // a removed owner must not block other changes
		return Result{}, unknown("/owner", "agent", string(c.Owner))
	}
	var check checker
	for i, domain := range c.Domains {
		if other, taken := tx.Accounts.byAlias("@" + domain); taken && other.ID != c.ID {
			return Result{}, reject(AddressTaken, "account %q already has the domain %q; remove it there first", other.ID, domain)
		}
		if !slices.Contains(old.Domains, domain) && IsFreeDomain(tx.State, domain) {
			check.add("/domains/"+strconv.Itoa(i), "free_mail",
				"%q is a free-mail domain or a public suffix; if it belongs to one company, change business_domains or free_domains in the account settings first", domain)
		}
	}
	if err := check.err(); err != nil {
		return Result{}, err
	}

	row := Account{old.Handle, c.ID, c.Name, orNil(c.Domains), owner.Handle, sortedTags(c.Tags), old.Revision, false}
	if !ever {
		row.Handle = AccountHandle(tx.mintSmall())
	}
	if !same(row, old) {
		putAccount(tx, row, AccountChanged)
	}
	return Result{Created: !ever || old.Removed, Subject: Subject{NounAccount, uint64(row.Handle)}}, nil
}

func putAccount(tx *Tx, row Account, event Event) {
	row.Revision = tx.Seq
	tx.Accounts.Put(row)
	tx.emit(Record{Event: event, Telling: Telling{OfThing: OfThing{Account: row.Handle}}}, nil)
	reviewReservations(tx)
}

// DeleteAccount deletes a saved account and its revisions. Its contacts and their owners are
// unaffected.
type DeleteAccount struct {
	// The id of the account.
	ID AccountID `json:"id" cbor:"1,keyasint"`
}

// Check implements Command.
func (c DeleteAccount) Check() error {
	var check checker
	check.id("/id", string(c.ID))
	return check.err()
}

func (c DeleteAccount) apply(tx *Tx) (Result, error) {
	old, ok := tx.Accounts.ByID(c.ID)
	if !ok {
		return Result{}, reject(NotFound, "there is no %s %q", "account", c.ID)
	}
	thing := Subject{NounAccount, uint64(old.Handle)}
	tx.Revisions.DeleteOf(thing) // a sole trader's name and domain are personal data
	putAccount(tx, Account{Handle: old.Handle, ID: old.ID, Removed: true}, AccountRemoved)
	return Result{Subject: thing}, nil
}
