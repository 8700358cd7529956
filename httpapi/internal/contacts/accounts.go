package contacts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/fold"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// AccountResource provides the standard routes of accounts.
var AccountResource = rest.Resource[store.AccountID, store.AccountHandle, store.Account, accountView, fsm.PutAccount]{
	Kind: store.ResourceAccount,
	Rows: func(v *store.State) rest.ResourceTable[store.AccountID, store.AccountHandle, store.Account] {
		return v.Accounts
	},
	Key:          func(row store.Account) (store.AccountID, store.AccountHandle) { return row.ID, row.Handle },
	View:         viewAccount,
	CommandInput: rest.NewCommandInput[fsm.PutAccount](),
}

var accountRoutes = slices.Concat([]rest.Route{
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/accounts/{id}", Permission: "contacts.write", Action: AccountResource.PutAction(), RouteDoc: rest.RouteDoc{
		ID: "putAccount", Summary: "Create or replace an account", Statuses: rest.OKOrCreated,
		Description: "Contacts form accounts by themselves, by email domain or company field. Save an account to give it a fixed " +
			"owner, several domains or tags. Only supervisors and admins can.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.AddressTaken, store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/accounts/acme", ExampleBody: `{"name":"Acme","domains":["acme.example"],"owner":"mallory"}`,
	}},
	{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/accounts/{id}", Permission: "contacts.write", Action: AccountResource.PatchAction(), RouteDoc: rest.RouteDoc{
		ID: "patchAccount", Summary: "Update an account",
		Description: rest.PatchText,
		Rejections:  []store.RejectionReason{store.UnknownReference, store.AddressTaken, store.Outdated, store.NotPermitted},
		ExamplePath: "/v1/accounts/acme", ExampleBody: `{"tags":["enterprise"]}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/accounts/{id}", Permission: "contacts.read", Action: AccountResource.GetAction(), RouteDoc: rest.RouteDoc{
		ID: "getAccount", Summary: "Get an account",
		ExamplePath: "/v1/accounts/acme",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/accounts", Permission: "contacts.read", Query: rest.ListParameters("owner", "q"), Action: rest.ListAction[accountView](listAccounts), RouteDoc: rest.RouteDoc{
		ID: "listAccounts", Summary: "List saved accounts",
		Description: "Returns accounts sorted by id.",
		Parameters: map[string]rest.ParameterDoc{
			"owner": {Description: "Only accounts that name this agent as their owner, even if the agent was removed. `none` matches accounts that name no one.", Schema: ""},
			"q":     {Description: "A part of the id, the name or a domain, ignoring case and accents.", Schema: `{"type":"string","minLength":1,"maxLength":200}`},
		},
		ExamplePath: "/v1/accounts?owner=mallory",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/accounts/{id}", Permission: "contacts.write", Action: rest.CommandAction[fsm.DeleteAccount](AccountResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteAccount", Summary: "Delete an account",
		Description: "Deletes the name, domains, owner, tags and revisions. The contacts and their owners are not affected.",
		Rejections:  []store.RejectionReason{store.NotPermitted},
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/contacts/{id}/account", Permission: "contacts.read", Action: rest.ReadAction[contactAccountView](getContactAccount), RouteDoc: rest.RouteDoc{
		ID: "getContactAccount", Summary: "Get a contact's account",
		Description: "Returns the account and its owner as an inbox with `same_company.by` set to `both` finds them.",
		Rejections:  []store.RejectionReason{store.MergedAway},
		ExamplePath: "/v1/contacts/ben/account",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/account-settings", Permission: "inboxes.read", Action: rest.ReadAction[accountSettingsView](getAccountSettings), RouteDoc: rest.RouteDoc{
		ID: "getAccountSettings", Summary: "Get the account settings", Tag: "accounts",
		ExamplePath: "/v1/account-settings",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/account-settings", Permission: "inboxes.write", Action: rest.CommandAction[fsm.PutAccountSettings](renderAccountSettings), RouteDoc: rest.RouteDoc{
		ID: "putAccountSettings", Summary: "Set the account settings", Tag: "accounts", Statuses: rest.OKOrCreated,
		Description: "Names the company field, and extends or overrides the built-in list of free-mail domains.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/account-settings", ExampleBody: `{"free_domains":["mail.example"]}`,
	}},
}, AccountResource.Revisable().Routes("acme"))

// An accountView is a saved account: a company whose contacts share an owner.
type accountView struct {
	ID       store.AccountID `json:"id"`
	Name     string          `json:"name"`
	Domains  []string        `json:"domains"`  // The company's email domains. Each includes its subdomains.
	Owner    *string         `json:"owner"`    // The id of the owner. If it is null or was removed, the owner is derived from the account's contacts.
	Tags     []string        `json:"tags"`     // The account's tags, sorted.
	Revision uint64          `json:"revision"` // Increases with every change to this resource.
}

func (v accountView) RevisionNumber() uint64 { return v.Revision }

func viewAccount(v *store.State, row store.Account) accountView {
	return accountView{row.ID, row.Name, render.OrEmpty(row.Domains), render.AgentIDOrNull(v, row.Owner), render.OrEmpty(row.Tags), row.Revision}
}

func listAccounts(a *rest.API, c *rest.Request) (rest.Response, error) {
	l, v, err := a.BeginList(c, 1)
	if err != nil {
		return rest.Response{}, err
	}
	owner, part := c.Query["owner"], fold.Text(c.Query["q"])
	return AccountResource.ListWhere(c, v, l, func(row store.Account) bool {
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

func getContactAccount(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	row, ok := v.Contacts.ByID(store.ContactID(c.Path["id"]))
	if !ok {
		return rest.Response{}, ContactNotFound(v, c.Path["id"])
	}
	all := v.AccountMemberships(&row, nil)
	owner, colleague := v.AccountOwner(all)
	by := c.Principal.Caller(v)
	all = slices.DeleteFunc(all, func(m store.AccountMembership) bool {
		return by.Hides(v, store.ResourceAccount, uint64(m.Saved.Handle))
	})
	if len(all) == 0 {
		return rest.OKResponse(v, contactAccountView{})
	}
	if by.Hides(v, store.ResourceAgent, uint64(owner)) {
		owner, colleague = 0, 0
	}
	if by.Hides(v, store.ResourceContact, uint64(colleague)) {
		colleague = 0
	}
	first := all[0]
	return rest.OKResponse(v, contactAccountView{&first.Key, &first.By, first.Saved.Handle != 0, render.OrNull(first.Saved.Name), render.AgentIDOrNull(v, owner), render.OrNull(v.Contacts.IDOf(colleague))})
}

// An accountSettingsView is the settings that determine which contacts form an account.
type accountSettingsView struct {
	Field           string   `json:"field"`            // The contact field that holds the company's name or id.
	FreeDomains     []string `json:"free_domains"`     // Domains that never form an account, in addition to the built-in list.
	BusinessDomains []string `json:"business_domains"` // Domains that form an account despite the built-in lists.
	Revision        uint64   `json:"revision"`         // Increases with every change to this resource.
}

func (v accountSettingsView) RevisionNumber() uint64 { return v.Revision }

func viewAccountSettings(v *store.State) accountSettingsView {
	s := v.Settings.Accounts
	return accountSettingsView{s.CompanyField(), render.OrEmpty(s.Free), render.OrEmpty(s.Business), s.Revision}
}

func getAccountSettings(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, viewAccountSettings(v))
}

func renderAccountSettings(d rest.Applied) (accountSettingsView, error) {
	return viewAccountSettings(d.State), nil
}
