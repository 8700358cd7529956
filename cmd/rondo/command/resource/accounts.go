package resource

import "github.com/rondohq/rondo/cmd/rondo/internal/catalog"

const (
	accountHelp = `Manage accounts. Contacts with the same email domain or company field form an
account by themselves; free-mail domains never do. In an inbox with --same-company,
a contact without an owner goes to the account's owner before the rotation. Save an
account to give it a fixed owner, several domains or tags.`
	accountExamples = `  rondo inbox set web --same-company domain --set-owner first_assignee
  rondo account create acme --name Acme --domains acme.com,acme.de --owner ana
  rondo account list --owner ana
  rondo contact account p1                  # show a contact's account and its owner
  rondo account settings set --free-domains mail.example`
)

var accountActions = []action{
	{use: "delete ACCOUNT", short: "Delete an account; its contacts are not affected", args: []string{"accounts"}, route: "DELETE /v1/accounts/{0}", show: showDeleted},
	{parent: "settings", use: "show", short: "Show the company field and your own lists of domains", route: "GET /v1/account-settings", show: showResource},
	{parent: "settings", use: "set", short: "Replace the account settings; omitted flags return to their defaults", route: "PUT /v1/account-settings",
		fields: catalog.AccountSettings.Fields, show: showResource},
}
