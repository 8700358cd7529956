package preset

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// parametersOf parses the values of --set.
func parametersOf(sets []string) (map[string]string, error) {
	values := map[string]string{}
	for _, text := range sets {
		name, value, ok := strings.Cut(text, "=")
		if _, twice := values[name]; twice {
			return nil, cli.Usage("--set specifies %q twice", name)
		}
		if !ok || name == "" {
			return nil, cli.Usage("--set is %q: use NAME=VALUE, such as max_open=5", text)
		}
		values[name] = value
	}
	return values, nil
}

// choices describes the preset's parameters and rules.
func (p Preset) choices() string {
	var b strings.Builder
	if len(p.Parameters) > 0 {
		b.WriteString("\nParameters (--set NAME=VALUE):\n\n")
	}
	for _, parameter := range p.Parameters {
		says := ""
		if parameter.Default != "" {
			says = " (default " + parameter.Default + ")"
		}
		fmt.Fprintf(&b, "  %-18s %s%s\n", parameter.Name, parameter.About, says)
	}
	if len(p.Rules) > 0 {
		b.WriteString("\nRules and their templates (rondo rule template show NAME). A rule is omitted if\na parameter that it needs is not set:\n\n")
	}
	for _, ruling := range p.Rules {
		fmt.Fprintf(&b, "  %-24s %s\n", ruling.ID, ruling.Template)
	}
	return b.String()
}

// tell lists the published rules in table output.
func tell(out *cli.Printer, rules []Rule) error {
	if out.Form != cli.FormTable {
		return nil
	}
	for _, rule := range rules {
		if err := out.Line("Published rule %s: %s", out.Paint(cli.Bold, rule.ID), rule.Sentence); err != nil {
			return err
		}
	}
	return nil
}
