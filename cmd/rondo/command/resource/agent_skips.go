package resource

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

var skippedColumns = []catalog.Column{
	catalog.TimestampColumn("AT", "/at"), catalog.TextColumn("REASON", "/reason"), catalog.TextColumn("CONVERSATION", "/conversation"),
	catalog.TextColumn("TEAM", "/team"), catalog.TextColumn("ASSIGNEE", "/assignee"), catalog.TextColumn("DECISION", "/decision"),
}

// showSkipSummary prints how often an agent was skipped, by reason and team, followed by the
// latest decisions.
func showSkipSummary(p *cli.Printer, raw []byte) error {
	if done, err := p.PrintIfStructured(raw); done {
		return err
	}
	doc, err := cli.DecodeDoc(raw)
	if err != nil {
		return err
	}
	var decisions []cli.Doc
	for _, item := range listAt(doc, "/items") {
		if d, ok := item.(cli.Doc); ok {
			decisions = append(decisions, d)
		}
	}
	if p.Format == cli.FormatName {
		for _, d := range decisions {
			if err := p.Line("%s", cli.FormatValue(d["decision"])); err != nil {
				return err
			}
		}
		return nil
	}
	var b strings.Builder
	fmt.Fprintf(&b, "times %s was skipped: %s\n", cli.FormatValue(doc["agent"]), cli.FormatValue(doc["total"]))
	if len(decisions) > 0 {
		fmt.Fprintf(&b, "    from %s to %s\n", formatLocalTime(doc, "first"), formatLocalTime(doc, "last"))
		fmt.Fprintf(&b, "  by reason: %s\n", formatCounts(doc["by_reason"]))
		fmt.Fprintf(&b, "  by team: %s\n", formatCounts(doc["by_team"]))
	}
	if doc["truncated"] == true {
		b.WriteString("  older decisions are no longer retained\n")
	}
	if token := doc["next_page_token"]; token != nil {
		fmt.Fprintf(&b, "  more results exist; continue with --page-token %s\n", cli.FormatValue(token))
	}
	if err := p.Text(cli.SanitizeForTerminal(b.String())); err != nil || len(decisions) == 0 {
		return err
	}
	return printTable(p, skippedColumns, decisions)
}

// formatCounts formats counts by name, highest first.
func formatCounts(v any) string {
	counts, _ := v.(cli.Doc)
	names := make([]string, 0, len(counts))
	for name := range counts {
		names = append(names, name)
	}
	number := func(name string) int {
		n, _ := strconv.Atoi(cli.FormatValue(counts[name]))
		return n
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(number(b), number(a)), cmp.Compare(a, b)) })
	parts := make([]string, 0, len(names))
	for _, name := range names {
		parts = append(parts, name+" "+cli.FormatValue(counts[name]))
	}
	return strings.Join(parts, ", ")
}
