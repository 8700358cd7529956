package httpapi

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/fold"
	"github.com/rondohq/rondo/fsm/store"
)

var accountResource = resource[store.AccountID, store.AccountHandle, store.Account, accountView, fsm.PutAccount]{
	kind: store.NounAccount,
	rows: func(v *store.State) resourceTable[store.AccountID, store.AccountHandle, store.Account] {
		return v.Accounts
	},
	key:          func(row store.Account) (store.AccountID, store.AccountHandle) { return row.ID, row.Handle },
	view:         viewAccount,
	commandInput: newCommandInput[fsm.PutAccount](),
}

var accountRoutes = slices.Concat([]route{
	{kindWrite, "PUT", "/v1/accounts/{id}", "contacts.write", nil, accountResource.putAction(), routeDoc{
		id: "putAccount", summary: "Create or replace an account", statuses: okOrCreated,
		description: "Contacts form accounts by themselves, by email domain or company field. Save an account to give it a fixed " +
			"owner, several domains or tags. Only supervisors and admins can.",
		rejections:  []store.Reason{store.UnknownReference, store.AddressTaken, store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/accounts/acme", exampleBody: `{"name":"Acme","domains":["acme.example"],"owner":"mallory"}`,
	}},
	{kindWrite, "PATCH", "/v1/accounts/{id}", "contacts.write", nil, accountResource.patchAction(), routeDoc{
		id: "patchAccount", summary: "Update an account",
		description: patchText,
		rejections:  []store.Reason{store.UnknownReference, store.AddressTaken, store.Outdated, store.NotPermitted},
		examplePath: "/v1/accounts/acme", exampleBody: `{"tags":["enterprise"]}`,
	}},
	{kindRead, "GET", "/v1/accounts/{id}", "contacts.read", nil, accountResource.getAction(), routeDoc{
		id: "getAccount", summary: "Get an account",
		examplePath: "/v1/accounts/acme",
	}},
	{kindRead, "GET", "/v1/accounts", "contacts.read", listParameters("owner", "q"), listAction[accountView](listAccounts), routeDoc{
		id: "listAccounts", summary: "List saved accounts",
		description: "Returns accounts sorted by id.",
		parameters: map[string]parameterDoc{
			"owner": {"Only accounts that name this agent as their owner, even if the agent was removed. `none` matches accounts that name no one.", ""},
			"q":     {"A part of the id, the name or a domain, ignoring case and accents.", `{"type":"string","minLength":1,"maxLength":200}`},
		},
		examplePath: "/v1/accounts?owner=mallory",
	}},
	{kindWrite, "DELETE", "/v1/accounts/{id}", "contacts.write", nil, commandAction[fsm.DeleteAccount](accountResource.renderChanged), routeDoc{
		id: "deleteAccount", summary: "Delete an account",
		description: "Deletes the name, domains, owner, tags and revisions. The contacts and their owners are not affected.",
		rejections:  []store.Reason{store.NotPermitted},
	}},
	{kindRead, "GET", "/v1/contacts/{id}/account", "contacts.read", nil, readAction[contactAccountView](getContactAccount), routeDoc{
		id: "getContactAccount", summary: "Get a contact's account",
		description: "Returns the account and its owner as an inbox with `same_company.by` set to `both` finds them.",
		rejections:  []store.Reason{store.MergedAway},
		examplePath: "/v1/contacts/ben/account",
	}},
	{kindRead, "GET", "/v1/account-settings", "inboxes.read", nil, readAction[accountSettingsView](getAccountSettings), routeDoc{
		id: "getAccountSettings", summary: "Get the account settings", tag: "accounts",
		examplePath: "/v1/account-settings",
	}},
	{kindWrite, "PUT", "/v1/account-settings", "inboxes.write", nil, commandAction[fsm.PutAccountSettings](renderAccountSettings), routeDoc{
		id: "putAccountSettings", summary: "Set the account settings", tag: "accounts", statuses: okOrCreated,
		description: "Names the company field, and extends or overrides the built-in list of free-mail domains.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/account-settings", exampleBody: `{"free_domains":["mail.example"]}`,
	}},
}, accountResource.revisable().routes("acme"))

// An accountView is a saved account: a company whose contacts share an owner.
type accountView struct {
	ID       store.AccountID `json:"id"`
	Name     string          `json:"name"`
	Domains  []string        `json:"domains"`  // The company's email domains. Each includes its subdomains.
	Owner    *string         `json:"owner"`    // The id of the owner. If it is null or was removed, the owner is derived from the account's contacts.
	Tags     []string        `json:"tags"`     // The account's tags, sorted.
	Revision uint64          `json:"revision"` // Increases with every change to this resource.
}

func (v accountView) revisionNumber() uint64 { return v.Revision }

func viewAccount(v *store.State, row store.Account) accountView {
	return accountView{row.ID, row.Name, orEmpty(row.Domains), agentName(v, row.Owner), orEmpty(row.Tags), row.Revision}
}

func listAccounts(a *api, c *request) (response, error) {
	l, v, err := beginList(a, c, 1)
	if err != nil {
		return response{}, err
	}
	owner, part := c.query["owner"], fold.Text(c.query["q"])
	return accountResource.listWhere(c, v, l, func(row store.Account) bool {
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

func getContactAccount(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	row, ok := v.Contacts.ByID(store.ContactID(c.path["id"]))
	if !ok {
		return response{}, contactNotFound(v, c.path["id"])
	}
	all := store.MembershipsOf(v, &row, nil)
	if len(all) == 0 {
		return okResponse(v, contactAccountView{})
	}
	owner, colleague := store.AccountOwner(v, all)
	first := all[0]
	return okResponse(v, contactAccountView{&first.Key, &first.By, first.Saved.Handle != 0, orNull(first.Saved.Name), agentName(v, owner), orNull(v.Contacts.IDOf(colleague))})
}

// An accountSettingsView is the settings that determine which contacts form an account.
type accountSettingsView struct {
	Field    string   `json:"field"`            // The contact field that holds the company's name or id.
	Free     []string `json:"free_domains"`     // Domains that never form an account, in addition to the built-in list.
	Business []string `json:"business_domains"` // Domains that form an account despite the built-in lists.
	Revision uint64   `json:"revision"`         // Increases with every change to this resource.
}

func (v accountSettingsView) revisionNumber() uint64 { return v.Revision }

func viewAccountSettings(v *store.State) accountSettingsView {
	s := v.Settings.Accounts
	return accountSettingsView{s.CompanyField(), orEmpty(s.Free), orEmpty(s.Business), s.Revision}
}

func getAccountSettings(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	return okResponse(v, viewAccountSettings(v))
}

func renderAccountSettings(d applied) (accountSettingsView, error) {
	return viewAccountSettings(d.state), nil
}

// A sameCompanyView is how an inbox recognises colleagues.
type sameCompanyView struct {
	By     string   `json:"by"`     // By email `domain`, by the contact's company `field`, or by `both`.
	Except []string `json:"except"` // Domains that form no account in this inbox, in addition to free-mail providers.
}

func viewSameCompany(how *store.SameCompany) *sameCompanyView {
	if how == nil {
		return nil
	}
	return &sameCompanyView{how.By, orEmpty(how.Except)}
}
