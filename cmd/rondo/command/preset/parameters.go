package preset

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// parseSetFlags parses the values of --set.
func parseSetFlags(sets []string) (map[string]string, error) {
	values := map[string]string{}
	for _, text := range sets {
		name, value, ok := strings.Cut(text, "=")
		if _, twice := values[name]; twice {
			return nil, cli.UsageErrorf("--set specifies %q twice", name)
		}
		if !ok || name == "" {
			return nil, cli.UsageErrorf("--set is %q: use NAME=VALUE, such as max_open=5", text)
		}
		values[name] = value
	}
	return values, nil
}

// describeParametersAndRules describes the preset's parameters and rules.
func (p Preset) describeParametersAndRules() string {
	var b strings.Builder
	if len(p.Parameters) > 0 {
		b.WriteString("\nParameters (--set NAME=VALUE):\n\n")
	}
	for _, parameter := range p.Parameters {
		message := ""
		if parameter.Default != "" {
			message = " (default " + parameter.Default + ")"
		}
		fmt.Fprintf(&b, "  %-18s %s%s\n", parameter.Name, parameter.About, message)
	}
	if len(p.Rules) > 0 {
		b.WriteString("\nRules and their templates (rondo rule template show NAME). A rule is omitted if\na parameter that it needs is not set:\n\n")
	}
	for _, spec := range p.Rules {
		fmt.Fprintf(&b, "  %-24s %s\n", spec.ID, spec.Template)
	}
	return b.String()
}

// printPublishedRules lists the published rules in table output.
func printPublishedRules(out *cli.Printer, rules []Rule) error {
	if out.Format != cli.FormatTable {
		return nil
	}
	for _, rule := range rules {
		if err := out.Line("Published rule %s: %s", out.Colourize(cli.Bold, rule.ID), rule.Sentence); err != nil {
			return err
		}
	}
	return nil
}
