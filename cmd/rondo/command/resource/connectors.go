package resource

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/command/key"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const (
	connectorHelp = `Manage connectors. A connector delivers customer messages to an inbox from
WhatsApp, Messenger, Instagram, Twilio, Chatwoot, Intercom, Zendesk, email,
Telegram, or any other provider through a field mapping. It can also assign the
tickets of Gitea, GitHub, GitLab, Jira, Redmine, Zammad or another ticket system.

"create" prompts for the required settings and prints what to configure at the
provider. "list" shows whether messages are arriving and why any were rejected.`
	connectorExamples = `  rondo connector create whatsapp --inbox support
  rondo connector test whatsapp
  rondo connector list
  rondo connector set whatsapp --secret app_secret
  rondo connector failed whatsapp       # list what could not be sent or synced
  rondo connector set-aside email       # list what opened no conversation
  rondo connector recover email --item email:5f0c9a
  rondo connector sender email --address leads@portal.example --accepted=false
  rondo connector erase-sender --address kim@example.com
  rondo connector match chatwoot        # show how agents are matched
  rondo connector import chatwoot --dry-run`
)

var removeConnector = action{use: "delete CONNECTOR",
	short: "Delete a connector; conversations are kept and new deliveries are rejected",
	args:  []string{"connectors"},
	route: "DELETE /v1/connectors/{0}", show: showDeleted}

// ConnectorSubcommands builds further subcommands of `rondo connector`. They are passed in because
// they import the server's code, which this package would otherwise be recompiled with.
type ConnectorSubcommands func(o *cli.Options, completeID cobra.CompletionFunc) []*cobra.Command

// connectorCommand is `rondo connector`.
func connectorCommand(defaults []string, more []ConnectorSubcommands) *cobra.Command {
	o := cli.New(defaults)
	cmd := &cobra.Command{Use: "connector", Aliases: []string{"connectors"}, Short: "Manage connectors for WhatsApp, email, help desks and other providers", Long: connectorHelp + "\n\n" + cli.ExitHelp, Example: connectorExamples}
	o.AddFlags(cmd)
	cmd.AddCommand(listCommand(o, catalog.Connector), showCommand(o, catalog.Connector), editCommand(o, catalog.Connector), revisionsCommand(o, catalog.Connector), diffCommand(o, catalog.Connector), key.Command(o))
	for _, subcommands := range more {
		cmd.AddCommand(subcommands(o, completeArgs(o, "connectors"))...)
	}
	cmd.AddCommand(dismissItemsCommand(o))
	for _, a := range slices.Concat([]action{removeConnector}, failedItemActions, setAsideActions, helpDeskActions) {
		addAction(cmd, o, a)
	}
	enableIDSuggestions(cmd, o)
	return cmd
}
