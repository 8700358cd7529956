package resource

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// showAwaySummary prints what an agent missed while away.
func showAwaySummary(p *cli.Printer, raw []byte) error {
	if done, err := p.PrintIfStructured(raw); done {
		return err
	}
	doc, err := cli.DecodeDoc(raw)
	if err != nil {
		return err
	}
	since, _ := cli.Get(doc, "/since")
	var b strings.Builder
	fmt.Fprintf(&b, "Since %s:\n", catalog.FormatLocalTime(since))
	if offer, _ := cli.Get(doc, "/offer"); offer != nil {
		at := fieldFormatter(offer)
		fmt.Fprintf(&b, "offered to you: %s  %s s left  rondo offer accept %s\n", at("conversation"), at("seconds_left"), at("id"))
	}
	writeSummarySection(&b, doc, "yours", "still assigned to you", cli.FormatValue)
	writeSummarySection(&b, doc, "taken", "no longer assigned to you", func(v any) string {
		at := fieldFormatter(v)
		return fmt.Sprintf("%s  %s  %s by %s  %s", at("conversation"), describeAssignee(at("assignee")), at("event"), at("by"), formatLocalTime(v, "at"))
	})
	writeSummarySection(&b, doc, "wrote", "new messages", func(v any) string {
		at := fieldFormatter(v)
		return fmt.Sprintf("%s  from %s  messages: %s  %s", at("conversation"), at("contact"), at("messages"), formatLocalTime(v, "at"))
	})
	for _, v := range listAt(doc, "/rings/items") {
		at := fieldFormatter(v)
		where := at("team")
		if inbox := at("inbox"); inbox != "-" {
			where += "  in " + inbox
		}
		if reason := at("reason"); reason != "-" {
			fmt.Fprintf(&b, "%s  not eligible: %s\n", where, reason)
		} else {
			fmt.Fprintf(&b, "%s  turns before yours: %s (%s eligible)\n", where, at("ahead"), at("eligible"))
		}
	}
	return p.Text(cli.SanitizeForTerminal(b.String()))
}

// fieldFormatter returns a function that formats the fields of v by name.
func fieldFormatter(v any) func(string) string {
	return func(name string) string {
		value, _ := cli.Get(v, "/"+name)
		return cli.FormatValue(value)
	}
}

func formatLocalTime(v any, name string) string {
	value, _ := cli.Get(v, "/"+name)
	return catalog.FormatLocalTime(value)
}

func describeAssignee(agent string) string {
	if agent == "-" {
		return "unassigned"
	}
	return "assigned to " + agent
}

// writeSummarySection writes one section of the summary: ids on a single line, other items one per line.
func writeSummarySection(b *strings.Builder, doc cli.Doc, name, title string, line func(any) string) {
	count, _ := cli.Get(doc, "/"+name+"/count")
	fmt.Fprintf(b, "%s: %s\n", title, cli.FormatValue(count))
	var lines []string
	for _, item := range listAt(doc, "/"+name+"/items") {
		lines = append(lines, line(item))
	}
	if cut, _ := cli.Get(doc, "/"+name+"/cut"); cut == true {
		lines = append(lines, "...")
	}
	if len(lines) == 0 {
		return
	}
	between := "\n    "
	if name == "yours" {
		between = ", "
	}
	fmt.Fprintf(b, "    %s\n", strings.Join(lines, between))
}
