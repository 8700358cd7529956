package resource

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const (
	ruleHelp = `Manage rules. A rule has a trigger, conditions and steps. "create" and "set" save
a draft, which has no effect until you publish it. Rules are evaluated in order,
and the first rule whose conditions match runs.`
	ruleExamples = `  rondo rule create vip -f vip.yaml
  rondo rule diff vip                  # show what publishing would change
  rondo rule diff vip --explain        # the same, in plain language
  rondo rule test vip                  # show where recent conversations would go
  rondo rule publish vip
  rondo rule rollback vip 17
  rondo rule order vip night
  rondo rule runs list vip             # list runs that are waiting`
)

var ruleActions = []action{
	{use: "publish RULE", short: "Publish a rule's draft, which also resumes a paused rule", args: []string{"rules"},
		route: "POST /v1/rules/{0}/publish", show: showRuleState},
	{use: "pause RULE", short: "Pause a rule; runs in progress continue", args: []string{"rules"}, route: "POST /v1/rules/{0}/pause", show: showRuleState},
	{use: "resume RULE", short: "Resume a paused rule", args: []string{"rules"}, route: "POST /v1/rules/{0}/resume", show: showRuleState},
	{use: "rollback RULE REVISION", short: "Restore and publish an earlier revision", args: []string{"rules", ""},
		fields: []catalog.Field{{Pointer: "{1}/revision", Kind: catalog.Number}}, route: "POST /v1/rules/{0}/rollback", show: showRuleState},
	{parent: "runs", use: "show RUN", short: "Show a run and what it is waiting for", args: []string{""}, route: "GET /v1/runs/{0}", show: showRuleRun},
	{parent: "runs", use: "end RUN", short: "Stop a run; completed steps are not undone", args: []string{""}, route: "DELETE /v1/runs/{0}", show: showRuleRunEnd},
	{use: "delete RULE", short: "Delete a rule and stop its runs", args: []string{"rules"}, route: "DELETE /v1/rules/{0}", show: showDeleted},
}

func ruleCommands(o *cli.Options) []*cobra.Command {
	return []*cobra.Command{orderRulesCommand(o), lintRuleCommand(o), testRuleCommand(o), ruleTemplateCommand(o)}
}

// customiseRuleCommands customises the generic commands for rules.
func customiseRuleCommands(o *cli.Options, cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		switch sub.Name() {
		case "show":
			customiseRuleShow(o, sub)
		case "diff":
			customiseRuleDiff(o, sub)
		case "runs":
			sub.AddCommand(listRunsCommand(o))
		}
	}
}

// showRuleState prints a rule's state in one line.
func showRuleState(p *cli.Printer, raw []byte) error {
	return showDocOrName(p, raw, func(doc cli.Doc) error {
		message := resourceID(doc) + " is " + p.Colourize(cli.Bold, cli.FormatValue(doc["state"]))
		if doc["edition"] != nil {
			message += ", version " + cli.FormatValue(doc["edition"])
		}
		if doc["changed"] == true {
			message += "; the draft has unpublished changes: rondo rule diff " + resourceID(doc)
		}
		return p.Line("%s", message)
	})
}

func orderRulesCommand(o *cli.Options) *cobra.Command {
	cmd := &cobra.Command{
		Use: "order RULE...", Short: "Move rules to the top of the evaluation order", Args: cobra.MinimumNArgs(1),
		ValidArgsFunction: func(cmd *cobra.Command, _ []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return idsWithPrefix(cmd.Context(), o, catalog.Rule.Plural, prefix), cobra.ShellCompDirectiveNoFileComp
		},
	}
	o.AddWriteFlags(cmd, "every node has applied the change")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		list := make([]any, 0, len(args))
		for _, id := range args {
			list = append(list, id)
		}
		a := action{route: "PUT /v1/rules/order", show: showRuleOrder}
		return a.run(cmd, o, http.MethodPut, "/v1/rules/order", cli.Doc{"rules": list})
	}
	return cmd
}

func showRuleOrder(p *cli.Printer, raw []byte) error {
	return showDoc(p, raw, func(doc cli.Doc) error {
		rules, _ := doc["rules"].([]any)
		for _, id := range rules {
			if err := p.Line("%s", cli.FormatValue(id)); err != nil {
				return err
			}
		}
		return nil
	})
}

// customiseRuleDiff extends diff: without a revision, it shows what publishing would change.
func customiseRuleDiff(o *cli.Options, cmd *cobra.Command) {
	revisions := cmd.RunE
	cmd.Use, cmd.Args = "diff RULE [REVISION [AGAINST]]", cobra.RangeArgs(1, 3)
	cmd.Short = "Show unpublished changes, or the changes in a revision"
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 1 {
			return revisions(cmd, args)
		}
		explain, err := cmd.Flags().GetBool("explain")
		if err != nil {
			return fmt.Errorf("read --explain: %w", err)
		}
		return runDiff(cmd, o, "/v1/rules/"+url.PathEscape(args[0])+"/diff", url.Values{}, explain)
	}
}

// customiseRuleShow makes show print a rule as text.
func customiseRuleShow(o *cli.Options, cmd *cobra.Command) {
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		raw, err := getRaw(cmd, o, "/v1/rules/"+url.PathEscape(args[0]))
		if err != nil {
			return err
		}
		return showRule(o.Printer(cmd), raw)
	}
}

func showRule(p *cli.Printer, raw []byte) error {
	return showDocOrName(p, raw, func(doc cli.Doc) error { return p.Text(cli.SanitizeForTerminal(formatRule(doc))) })
}
