package resource

import (
	"fmt"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// lintRuleCommand returns `rondo rule lint`, which exits with an error if the rule has errors.
func lintRuleCommand(o *cli.Options) *cobra.Command {
	live := false
	cmd := &cobra.Command{Use: "lint RULE", Short: "Check a rule for problems before publishing it", Args: cobra.ExactArgs(1), ValidArgsFunction: completeArgs(o, "rules"),
		Long: "Check a rule's draft or published version: whether the resources it refers to\nexist, whether any agent can " +
			"take its assignments, and whether it is reachable.\nThe command fails if it finds errors, which also prevent publishing."}
	cmd.Flags().BoolVar(&live, "live", false, "check the published version instead of the draft")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		path := "/v1/rules/" + url.PathEscape(args[0]) + "/lint"
		if live {
			path += "?of=live"
		}
		raw, err := getRaw(cmd, o, path)
		if err != nil {
			return err
		}
		return showLint(o.Printer(cmd), raw)
	}
	return cmd
}

func showLint(p *cli.Printer, raw []byte) error {
	doc, err := cli.DecodeDoc(raw)
	if err != nil {
		return err
	}
	findings, errors := listAt(doc, "/findings"), 0
	done, err := p.PrintIfStructured(raw)
	if err != nil {
		return err
	}
	for _, item := range findings {
		finding, _ := item.(cli.Doc)
		severity, colour := cli.FormatValue(finding["severity"]), cli.Yellow
		if severity == "error" {
			errors, colour = errors+1, cli.Red
		}
		if done {
			continue
		}
		if err := p.Line("%s %s: %s (%s)", p.Colourize(colour, severity), cli.FormatValue(finding["pointer"]), cli.FormatValue(finding["detail"]), cli.FormatValue(finding["code"])); err != nil {
			return err
		}
	}
	if errors > 0 {
		return fmt.Errorf("rule %s has %s", cli.FormatValue(doc["rule"]), cli.FormatCount(errors, "error"))
	}
	if !done && len(findings) == 0 {
		return p.Line("no problems found in rule %s", cli.FormatValue(doc["rule"]))
	}
	return nil
}
