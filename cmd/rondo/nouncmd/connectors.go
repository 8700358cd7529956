package nouncmd

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/cli"
	"github.com/rondohq/rondo/cmd/rondo/connectorcmd"
	"github.com/rondohq/rondo/cmd/rondo/importcmd"
	"github.com/rondohq/rondo/cmd/rondo/keycmd"
	"github.com/rondohq/rondo/cmd/rondo/noun"
)

const (
	connectorHelp = `Manage connectors. A connector delivers customer messages to an inbox from
WhatsApp, Messenger, Instagram, Twilio, Chatwoot, Intercom, Zendesk, email,
Telegram, or any other provider through a field mapping.

"add" prompts for the required settings and prints what to configure at the
provider. "list" shows whether messages are arriving and why any were rejected.`
	connectorExamples = `  rondo connector add whatsapp --inbox support
  rondo connector test whatsapp
  rondo connector list
  rondo connector set whatsapp --secret app_secret
  rondo connector failed whatsapp       # list what could not be sent or synced
  rondo connector match chatwoot        # show how agents are matched
  rondo connector import chatwoot --dry-run`
)

var removeConnector = action{use: "remove CONNECTOR", short: "Remove a connector; conversations are kept and new deliveries are rejected", args: []string{"connectors"},
	call: "DELETE /v1/connectors/{0}", show: showDeleted}

var itemFlag = noun.Field{Pointer: "/item", Kind: noun.Text, Flag: "item", Help: "only this item, such as ticket:1042 (default: all)"}

var failedItemActions = []action{
	{use: "failed CONNECTOR", short: "List the tickets, messages and emails that keep failing", args: []string{"connectors"}, call: "GET /v1/connectors/{0}/failed-items", show: showFailedItems},
	{use: "retry CONNECTOR", short: "Retry failed items now", args: []string{"connectors"}, call: "POST /v1/connectors/{0}/retry", fields: []noun.Field{itemFlag}, show: showFailedItems},
	{use: "dismiss CONNECTOR", short: "Give up failed items and remove them from the list", args: []string{"connectors"}, call: "POST /v1/connectors/{0}/dismiss", fields: []noun.Field{itemFlag}, show: showFailedItems},
}

func showFailedItems(p *cli.Printer, raw []byte) error {
	doc, done, err := readDoc(p, raw)
	if done {
		return err
	}
	items := itemsAt(doc, "/items")
	if len(items) == 0 {
		return p.Line("no failed items")
	}
	state := noun.Column{Head: "STATE", Cell: func(d cli.Doc) cli.Cell {
		if final, _ := d["final"].(bool); final {
			return cli.Cell{Text: "final"}
		}
		return cli.Cell{Text: "retrying"}
	}}
	return table(p, []noun.Column{noun.Plain("ITEM", "/id"), state, noun.Ago("SINCE", "/since"), noun.Plain("CONVERSATION", "/conversation"), noun.Plain("CAUSE", "/detail")}, items)
}

// connectorCommand is `rondo connector`.
func connectorCommand(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	cmd := &cobra.Command{Use: "connector", Aliases: []string{"connectors"}, Short: "Manage connectors for WhatsApp, email, help desks and other providers", Long: connectorHelp + "\n\n" + cli.ExitHelp, Example: connectorExamples}
	o.Attach(cmd)
	cmd.AddCommand(listCommand(o, noun.Connector), showCommand(o, noun.Connector), editCommand(o, noun.Connector), revisionsCommand(o, noun.Connector), diffCommand(o, noun.Connector), keycmd.Command(o))
	cmd.AddCommand(connectorcmd.Commands(o)...)
	cmd.AddCommand(importcmd.DeskCommand(o, completeArgs(o, "connectors")))
	for _, a := range slices.Concat([]action{removeConnector}, failedItemActions, helpDeskActions) {
		add(cmd, o, a)
	}
	suggesting(cmd, o)
	return cmd
}
