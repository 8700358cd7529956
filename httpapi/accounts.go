package httpapi

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/fold"
	"github.com/rondohq/rondo/fsm/store"
)

var accounts = noun[store.AccountID, store.AccountHandle, store.Account, accountView, fsm.PutAccount]{
	kind:  store.NounAccount,
	rows:  func(v *store.State) table[store.AccountID, store.AccountHandle, store.Account] { return v.Accounts },
	key:   func(row store.Account) (store.AccountID, store.AccountHandle) { return row.ID, row.Handle },
	view:  viewAccount,
	input: inputOf[fsm.PutAccount](),
}

var accountRoutes = slices.Concat([]route{
	{writes, "PUT", "/v1/accounts/{id}", "contacts.write", nil, accounts.put(), doc{
		id: "putAccount", summary: "Create or replace an account", answers: okOrCreated,
		about: "Contacts form accounts by themselves, by email domain or company field. Save an account to give it a fixed " +
			"owner, several domains or tags. Only supervisors and admins can.",
		refusals: []store.Reason{store.UnknownReference, store.AddressTaken, store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/accounts/acme", sent: `{"name":"Acme","domains":["acme.example"],"owner":"mallory"}`,
	}},
	{writes, "PATCH", "/v1/accounts/{id}", "contacts.write", nil, accounts.patch(), doc{
		id: "patchAccount", summary: "Update an account",
		about:    patchText,
		refusals: []store.Reason{store.UnknownReference, store.AddressTaken, store.Outdated, store.NotPermitted},
		call:     "/v1/accounts/acme", sent: `{"tags":["enterprise"]}`,
	}},
	{reads, "GET", "/v1/accounts/{id}", "contacts.read", nil, accounts.get(), doc{
		id: "getAccount", summary: "Get an account",
		call: "/v1/accounts/acme",
	}},
	{reads, "GET", "/v1/accounts", "contacts.read", listing("owner", "q"), lists[accountView](listAccounts), doc{
		id: "listAccounts", summary: "List saved accounts",
		about: "Returns accounts sorted by id.",
		parameters: map[string]parameter{
			"owner": {"Only accounts that name this agent as their owner, even if the agent was removed. `none` matches accounts that name no one.", ""},
			"q":     {"A part of the id, the name or a domain, ignoring case and accents.", `{"type":"string","minLength":1,"maxLength":200}`},
		},
		call: "/v1/accounts?owner=mallory",
	}},
	{writes, "DELETE", "/v1/accounts/{id}", "contacts.write", nil, does[fsm.DeleteAccount](accounts.changed), doc{
		id: "deleteAccount", summary: "Delete an account",
		about:    "Deletes the name, domains, owner, tags and revisions. The contacts and their owners are not affected.",
		refusals: []store.Reason{store.NotPermitted},
	}},
	{reads, "GET", "/v1/contacts/{id}/account", "contacts.read", nil, shows[contactAccountView](getContactAccount), doc{
		id: "getContactAccount", summary: "Get a contact's account",
		about:    "Returns the account and its owner as an inbox with `same_company.by` set to `both` finds them.",
		refusals: []store.Reason{store.MergedAway},
		call:     "/v1/contacts/ben/account",
	}},
	{reads, "GET", "/v1/account-settings", "inboxes.read", nil, shows[accountSettingsView](getAccountSettings), doc{
		id: "getAccountSettings", summary: "Get the account settings", tag: "accounts",
		call: "/v1/account-settings",
	}},
	{writes, "PUT", "/v1/account-settings", "inboxes.write", nil, does[fsm.PutAccountSettings](changedAccountSettings), doc{
		id: "putAccountSettings", summary: "Set the account settings", tag: "accounts", answers: okOrCreated,
		about:    "Names the company field, and extends or overrides the built-in list of free-mail domains.",
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/account-settings", sent: `{"free_domains":["mail.example"]}`,
	}},
}, accounts.revisable().routes("acme"))

// An accountView is a saved account: a company whose contacts share an owner.
type accountView struct {
	ID       store.AccountID `json:"id"`
	Name     string          `json:"name"`
	Domains  []string        `json:"domains"`  // The company's email domains. Each includes its subdomains.
	Owner    *string         `json:"owner"`    // The id of the owner. If it is null or was removed, the owner is derived from the account's contacts.
	Tags     []string        `json:"tags"`     // The account's tags, sorted.
	Revision uint64          `json:"revision"` // Increases with every change to this resource.
}

func (v accountView) version() uint64 { return v.Revision }

func viewAccount(v *store.State, row store.Account) accountView {
	return accountView{row.ID, row.Name, orEmpty(row.Domains), agentName(v, row.Owner), orEmpty(row.Tags), row.Revision}
}

func listAccounts(a *api, c *call) (answer, error) {
	l, v, err := listed(a, c, 1)
	if err != nil {
		return answer{}, err
	}
	owner, part := c.query["owner"], fold.Text(c.query["q"])
	return accounts.listWhere(c, v, l, func(row store.Account) bool {
		has := func(text string) bool { return strings.Contains(fold.Text(text), part) }
		return (owner == "" || owner == cmp.Or(string(v.Agents.IDOf(row.Owner)), "none")) &&
			(part == "" || has(string(row.ID)) || has(row.Name) || slices.ContainsFunc(row.Domains, has))
	})
}

// A contactAccountView is the account that a contact belongs to.
type contactAccountView struct {
	// The id of a saved account, or else the company's domain or its name in lower case. Null if the
	// contact belongs to no account.
	Account *string `json:"account"`
	By      *string `json:"by"`    // Whether the contact belongs to it by `domain` or by `field`.
	Saved   bool    `json:"saved"` // Whether it is a saved account.
	Name    *string `json:"name"`  // The name of a saved account.
	Owner   *string `json:"owner"` // The id of the agent who owns the account; null if there is none yet.
	// The id of the contact whose owner owns the account; null if a saved account names the owner.
	Colleague *string `json:"colleague"`
}

func getContactAccount(a *api, c *call) (answer, error) {
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	row, ok := v.Contacts.ByID(store.ContactID(c.path["id"]))
	if !ok {
		return answer{}, absentContact(v, c.path["id"])
	}
	all := store.MembershipsOf(v, &row, nil)
	if len(all) == 0 {
		return show(v, contactAccountView{})
	}
	owner, colleague := store.AccountOwner(v, all)
	first := all[0]
	return show(v, contactAccountView{&first.Key, &first.By, first.Saved.Handle != 0, orNull(first.Saved.Name), agentName(v, owner), orNull(v.Contacts.IDOf(colleague))})
}

// An accountSettingsView is the settings that determine which contacts form an account.
type accountSettingsView struct {
	Field    string   `json:"field"`            // The contact field that holds the company's name or id.
	Free     []string `json:"free_domains"`     // Domains that never form an account, in addition to the built-in list.
	Business []string `json:"business_domains"` // Domains that form an account despite the built-in lists.
	Revision uint64   `json:"revision"`         // Increases with every change to this resource.
}

func (v accountSettingsView) version() uint64 { return v.Revision }

func viewAccountSettings(v *store.State) accountSettingsView {
	s := v.Settings.Accounts
	return accountSettingsView{s.CompanyField(), orEmpty(s.Free), orEmpty(s.Business), s.Revision}
}

func getAccountSettings(a *api, c *call) (answer, error) {
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	return show(v, viewAccountSettings(v))
}

func changedAccountSettings(d done) (accountSettingsView, error) {
	return viewAccountSettings(d.view), nil
}

// A colleaguesView is how an inbox recognises colleagues.
type colleaguesView struct {
	By     string   `json:"by"`     // By email `domain`, by the contact's company `field`, or by `both`.
	Except []string `json:"except"` // Domains that form no account in this inbox, in addition to free-mail providers.
}

func viewSameCompany(how *store.SameCompany) *colleaguesView {
	if how == nil {
		return nil
	}
	return &colleaguesView{how.By, orEmpty(how.Except)}
}
