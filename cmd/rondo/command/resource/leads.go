package resource

import (
	"net/url"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const (
	leadHelp = `Manage leads. A lead is a conversation that starts with a form submission, so
commands such as rondo conversation assign and rondo explain take its id too.
An inbox assigns its leads unless it has --forms rules. To make a lead of an existing
contact, use rondo contact route.`
	leadExamples = `  rondo lead create web demo --from kim@example.com --name Kim --field plan=pro
  rondo lead list --assignee ana --status open
  rondo lead worked l1`
)

var leadWorkedAction = action{
	use: "worked LEAD", short: "Mark a lead as worked, which closes it", args: []string{"conversations"},
	route: "POST /v1/conversations/{0}/worked", show: showAction,
}

// leadCommand returns `rondo lead`.
func leadCommand(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	cmd := &cobra.Command{
		Use: "lead", Aliases: []string{"leads"}, Short: "Create and list leads, which come from forms",
		Long: leadHelp + "\n\n" + cli.ExitHelp, Example: leadExamples,
	}
	o.AddFlags(cmd)
	list := filteredListCommand(o, catalog.Conversation, url.Values{"kind": {"lead"}})
	list.Short = "List leads"
	cmd.AddCommand(createLeadAction.command(o), list, leadWorkedAction.command(o))
	enableIDSuggestions(cmd, o)
	return cmd
}

// showCreatedLead differs from showFormSubmission in printing the lead's id for --output name.
func showCreatedLead(p *cli.Printer, raw []byte) error {
	if p.Format != cli.FormatName {
		return showFormSubmission(p, raw)
	}
	return showDoc(p, raw, func(doc cli.Doc) error { return p.Line("%s", cli.FormatValue(doc["lead"])) })
}
