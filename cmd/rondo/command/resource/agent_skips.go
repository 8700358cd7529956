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
	catalog.Moment("AT", "/at"), catalog.Plain("REASON", "/reason"), catalog.Plain("CONVERSATION", "/conversation"),
	catalog.Plain("TEAM", "/team"), catalog.Plain("ASSIGNEE", "/assignee"), catalog.Plain("DECISION", "/decision"),
}

// showSkipped prints how often an agent was skipped, by reason and team, followed by the
// latest decisions.
func showSkipped(p *cli.Printer, raw []byte) error {
	if done, err := p.Raw(raw); done {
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
	if p.Form == cli.FormName {
		for _, d := range decisions {
			if err := p.Line("%s", cli.Text(d["decision"])); err != nil {
				return err
			}
		}
		return nil
	}
	var b strings.Builder
	fmt.Fprintf(&b, "times %s was skipped: %s\n", cli.Text(doc["agent"]), cli.Text(doc["total"]))
	if len(decisions) > 0 {
		fmt.Fprintf(&b, "    from %s to %s\n", formatLocalTime(doc, "first"), formatLocalTime(doc, "last"))
		fmt.Fprintf(&b, "  by reason: %s\n", formatCounts(doc["by_reason"]))
		fmt.Fprintf(&b, "  by team: %s\n", formatCounts(doc["by_team"]))
	}
	if doc["truncated"] == true {
		b.WriteString("  older decisions are no longer retained\n")
	}
	if token := doc["next_page_token"]; token != nil {
		fmt.Fprintf(&b, "  more results exist; continue with --page-token %s\n", cli.Text(token))
	}
	if err := p.Text(cli.Printable(b.String())); err != nil || len(decisions) == 0 {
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
		n, _ := strconv.Atoi(cli.Text(counts[name]))
		return n
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(number(b), number(a)), cmp.Compare(a, b)) })
	parts := make([]string, 0, len(names))
	for _, name := range names {
		parts = append(parts, name+" "+cli.Text(counts[name]))
	}
	return strings.Join(parts, ", ")
}
