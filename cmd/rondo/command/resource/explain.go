package resource

import (
	"regexp"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const explainHelp = `Show a conversation's timeline: the messages that arrived, which rule matched and
why earlier rules did not, whose turn it was, who was skipped and why, and all
later decisions. With the id of a decision, such as 1042.0, explain only that one.`

var explainDecisionAction = action{args: []string{"decisions"}, route: "GET /v1/decisions/{0}?explain=text", show: showExplanation}

var decisionIDPattern = regexp.MustCompile(`^[0-9]+\.[0-9]+$`)

// explainCommand returns `rondo explain`.
func explainCommand(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	timeline := action{use: "explain CONVERSATION|DECISION", short: "Show a conversation's timeline and why it was assigned",
		args: []string{"conversations"}, route: "GET /v1/conversations/{0}/story", show: showTimeline}
	cmd := timeline.command(o)
	cmd.Long, cmd.Example = explainHelp+"\n\n"+cli.ExitHelp, "  rondo explain c1\n  rondo explain 1042.0"
	explainConversation := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := explainConversation(cmd, args) // first, because a conversation can have any id
		if client.CodeOf(err) != "not_found" || !decisionIDPattern.MatchString(args[0]) {
			return err
		}
		method, path := explainDecisionAction.methodAndPath(args, nil)
		return explainDecisionAction.run(cmd, o, method, path, nil)
	}
	o.AddFlags(cmd)
	enableIDSuggestions(cmd, o)
	return cmd
}

// showTimeline prints one line per timeline entry.
func showTimeline(p *cli.Printer, raw []byte) error {
	return showDoc(p, raw, func(doc cli.Doc) error {
		timestamps, _ := doc["moments"].([]any)
		if p.Format == cli.FormatName {
			for _, m := range timestamps {
				id, _ := cli.Get(m, "/id")
				if err := p.Line("%s", cli.FormatValue(id)); err != nil {
					return err
				}
			}
			return nil
		}
		if err := p.Line("Conversation %s", cli.FormatValue(doc["conversation"])); err != nil {
			return err
		}
		if doc["truncated"] == true {
			if err := p.Line("Older entries are omitted."); err != nil {
				return err
			}
		}
		for _, m := range timestamps {
			at, _ := cli.Get(m, "/at")
			sentence, _ := cli.Get(m, "/sentence")
			if err := p.Line("%s  %s", cli.FormatValue(at), cli.SanitizeForTerminal(cli.FormatValue(sentence))); err != nil {
				return err
			}
		}
		return nil
	})
}
