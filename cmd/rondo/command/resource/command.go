package resource

import (
	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// A commandGroup describes the commands of one resource kind.
type commandGroup struct {
	kind          *catalog.Resource
	short         string
	long          string
	example       string
	actions       []action
	extraCommands func(o *cli.Options) []*cobra.Command
}

var groups = []commandGroup{
	{catalog.Agent, "Manage agents and their availability", agentHelp, agentExamples, agentActions, agentCommands},
	{catalog.Group, "Manage groups of agents for use in teams and inboxes", groupHelp, groupExamples, groupActions, nil},
	{catalog.Team, "Manage teams, members and rotations", teamHelp, teamExamples, teamActions, teamCommands},
	{catalog.Inbox, "Manage inboxes, their access and assignment settings", inboxHelp, inboxExamples, inboxActions, inboxCommands},
	{catalog.Contact, "Manage contacts and their owners", contactHelp, contactExamples, contactActions, nil},
	{catalog.Account, "Manage accounts, so that colleagues share an owner", accountHelp, accountExamples, accountActions, nil},
	{catalog.Conversation, "Open, assign, close and inspect conversations", conversationHelp, conversationExamples, conversationActions, conversationCommands},
	{catalog.View, "Manage saved views of conversations", viewHelp, viewExamples, viewActions, viewCommands},
	{catalog.Offer, "List, accept and decline offers", offerHelp, offerExamples, offerActions, nil},
	{catalog.Rule, "Manage routing and automation rules", ruleHelp, ruleExamples, ruleActions, ruleCommands},
	{catalog.Schedule, "Manage office hours, holidays and shifts", scheduleHelp, scheduleExamples, scheduleActions, scheduleCommands},
	{catalog.Decision, "Inspect, undo and refund assignment decisions", decisionHelp, decisionExamples, decisionActions, nil},
}

// Commands returns a command for each resource kind. defaults are the servers to use if none is
// specified.
func Commands(defaults []string, more ...ConnectorSubcommands) []*cobra.Command {
	var list []*cobra.Command
	for _, g := range groups {
		list = append(list, g.command(defaults))
	}
	list = append(list, notificationCommand(defaults), tokenCommand(defaults), webhookCommand(defaults), connectorCommand(defaults, more))
	list = append(list, explainCommand(defaults), leadCommand(defaults))
	for _, cmd := range list {
		cli.UseClientExitCodes(cmd)
	}
	return list
}

func (g commandGroup) command(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	cmd := &cobra.Command{Use: g.kind.Name, Aliases: []string{g.kind.Plural}, Short: g.short, Long: g.long + "\n\n" + cli.ExitHelp, Example: g.example}
	o.AddFlags(cmd)
	cmd.AddCommand(listCommand(o, g.kind), showCommand(o, g.kind))
	if g.kind.IsWritable() {
		cmd.AddCommand(writeCommand(o, g.kind, true), writeCommand(o, g.kind, false), editCommand(o, g.kind),
			revisionsCommand(o, g.kind), diffCommand(o, g.kind))
	}
	for _, a := range g.actions {
		addAction(cmd, o, a)
	}
	switch g.kind {
	case catalog.Agent, catalog.Team:
		addCalendarSetCommand(o, cmd, g.kind)
	case catalog.Rule:
		customiseRuleCommands(o, cmd)
	case catalog.Contact:
		addContactCommands(o, cmd)
	case catalog.Schedule:
		customiseScheduleCommands(o, cmd)
	}
	if g.extraCommands != nil {
		cmd.AddCommand(g.extraCommands(o)...)
	}
	enableIDSuggestions(cmd, o)
	return cmd
}
