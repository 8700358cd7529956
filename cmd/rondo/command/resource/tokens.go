package resource

import (
	"strconv"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/auth/secret"
)

const (
	tokenHelp = `Manage API tokens, which clients need once access control is enabled
(rondo access start). A token lists the permissions that it needs (--permissions;
see /manual/permissions on any node), or has a role:

  agent       acts as one agent (--agent) or as several (--acts-for-others)
  supervisor  also manages teams, rules and presence
  admin       full access
  operator    operates the cluster, without access to customer data
  auditor     read-only access to everything
  connector   delivers customer messages
  integration creates leads and messages, reads what events name, and assigns

A token's secret is shown only once; the cluster stores only its hash. Pass it to
clients in RONDO_TOKEN or in a file, never as an argument.`
	tokenExamples = `  rondo token create gateway --name "WhatsApp gateway" --role connector --inboxes whatsapp
  rondo token create prometheus --permissions metrics.read --expires 365d
  rondo token set gateway --inboxes whatsapp,sms
  rondo token rotate gateway            # the old secret remains valid for a day
  rondo token delete gateway`
)

// tokenExistsHint is the hint for creating a token that already exists.
const tokenExistsHint = "To change its permissions, run: rondo token set TOKEN. For a new secret, run: rondo token rotate TOKEN."

var tokenRoles = []string{"agent", "supervisor", "admin", "operator", "auditor", "connector", "integration"}

var tokenFields = []catalog.Field{
	argField(0, "/id"),
	{Pointer: "/name", Kind: catalog.Text, Flag: "name", Help: "display name (default: the id)"},
	{Pointer: "/role", Kind: catalog.Choice, Flag: "role", Choices: tokenRoles, Help: "role"},
	{Pointer: "/permissions", Kind: catalog.List, Flag: "permissions", Help: "all its permissions, comma-separated, instead of a role"},
	{Pointer: "/agent", Kind: catalog.Text, Flag: "agent", Help: "agent that the token acts as; the agent's role applies", CompletesFrom: "agents"},
	{Pointer: "/acts_for_others", Kind: catalog.Bool, Flag: "acts-for-others", Help: "allow the token to act on behalf of others (--actor)"},
	{Pointer: "/inboxes", Kind: catalog.List, Flag: "inboxes", Help: "limit the token to these inboxes, comma-separated", CompletesFrom: "inboxes"},
	{Pointer: "/teams", Kind: catalog.List, Flag: "teams", Help: "limit the token to these teams, comma-separated", CompletesFrom: "teams"},
	{Pointer: "/expires_at", Kind: catalog.Time, Flag: "expires", Help: "expiry: a date, a timestamp or 90d (default: never)"},
}

// tokenCommand is `rondo token`.
func tokenCommand(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	cmd := &cobra.Command{Use: "token", Aliases: []string{"tokens"}, Short: "Manage API tokens", Long: tokenHelp + "\n\n" + cli.ExitHelp, Example: tokenExamples}
	o.AddFlags(cmd)
	cmd.AddCommand(listCommand(o, catalog.Token), showCommand(o, catalog.Token))
	for _, a := range []action{
		withGeneratedSecret(action{use: "create TOKEN", short: "Create a token and show its secret once", args: []string{""}, route: "PUT /v1/tokens/{0}", fields: tokenFields}),
		{use: "set TOKEN", short: "Change a token's permissions, keeping its secret", args: []string{"tokens"}, route: "PATCH /v1/tokens/{0}", fields: tokenFields[1:], completeBody: requireNonEmptyBody, show: showStateSummary(catalog.Token)},
		withGeneratedSecret(action{use: "rotate TOKEN", short: "Rotate a token's secret, with a grace period",
			args: []string{"tokens"}, route: "POST /v1/tokens/{0}/exchange",
			fields: []catalog.Field{{Pointer: "/keep_seconds", Kind: catalog.Number, Flag: "keep",
				Help: "grace period for the old secret; 0 revokes it immediately (default: one day); a leaver's token has none"}}}),
		{use: "delete TOKEN", short: "Delete a token, which revokes it on every node within a second",
			args: []string{"tokens"}, route: "DELETE /v1/tokens/{0}", show: showDeleted},
	} {
		addAction(cmd, o, a)
	}
	enableIDSuggestions(cmd, o)
	return cmd
}

func requireNonEmptyBody(body cli.Doc) error {
	if len(body) == 0 {
		return cli.UsageErrorf("nothing to set: specify at least one field flag; see --help")
	}
	return nil
}

// withGeneratedSecret makes an action generate a secret, send only its hash, and print it. The secret
// never leaves the machine, and the request can be retried if the response is lost.
func withGeneratedSecret(a action) action {
	newSecret := secret.New()
	a.completeBody = func(body cli.Doc) error {
		body["secret_sha256"] = secret.HexHash(newSecret)
		if id, named := body["id"]; named && body["name"] == nil {
			body["name"] = id
		}
		return nil
	}
	a.show = func(p *cli.Printer, raw []byte) error {
		raw, err := replaceField(raw, "secret", []byte(strconv.Quote(newSecret)))
		if err != nil {
			return err
		}
		return showDocOrName(p, raw, func(doc cli.Doc) error {
			return p.Text("Secret for token " + resourceID(doc) + ". Save it now; it will not be shown again.\n\n  " + newSecret + "\n\n" +
				"Send it in the header Authorization: Bearer ..., or set RONDO_TOKEN for the CLI.\n")
		})
	}
	return a
}
