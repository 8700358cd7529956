package resource

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// helpDeskActions are the actions for help desk connectors.
var helpDeskActions = []action{
	{use: "sources CONNECTOR", short: "List the provider's inboxes, groups, brands, teams or numbers, and where each is mapped", args: []string{"connectors"}, route: "GET /v1/connectors/{0}/sources", show: showConnectorSources},
	{use: "match CONNECTOR", short: "Show how agents are matched to help desk users, and who is unmatched", args: []string{"connectors"}, route: "GET /v1/connectors/{0}/agents", show: showHelpDesk},
	{use: "compare CONNECTOR", short: "Compare Rondo's assignments with the help desk's, and explain differences", args: []string{"connectors"}, route: "GET /v1/connectors/{0}/comparison", show: showHelpDeskComparison},
}

var turnColumns = []catalog.Column{
	catalog.TextColumn("AGENT", "/agent"), catalog.TextColumn("HELP DESK ACCOUNT", "/account"), catalog.TextColumn("RONDO", "/here"), catalog.TextColumn("HELP DESK", "/there"),
}

var differenceColumns = []catalog.Column{
	catalog.TextColumn("CONVERSATION", "/conversation"), catalog.TextColumn("REMOTE ID", "/remote_id"), catalog.TextColumn("RONDO", "/here"),
	catalog.TextColumn("HELP DESK", "/there"), catalog.TextColumn("REASON", "/reason"),
}

// decodeOrPrintDoc decodes a response. done is true if it was printed as JSON or YAML instead, or on
// error.
func decodeOrPrintDoc(p *cli.Printer, raw []byte) (doc cli.Doc, done bool, err error) {
	if done, err := p.PrintIfStructured(raw); done {
		return nil, true, err
	}
	doc, err = cli.DecodeDoc(raw)
	return doc, err != nil, err
}

func itemsAt(doc cli.Doc, pointer string) (docs []cli.Doc) {
	for _, item := range listAt(doc, pointer) {
		if d, ok := item.(cli.Doc); ok {
			docs = append(docs, d)
		}
	}
	return docs
}

func showConnectorSources(p *cli.Printer, raw []byte) error {
	doc, done, err := decodeOrPrintDoc(p, raw)
	if done {
		return err
	}
	if doc["reason"] != nil {
		return fmt.Errorf("cannot list the provider's inboxes: %s", cli.SanitizeForTerminal(cli.FormatValue(doc["detail"])))
	}
	columns := []catalog.Column{catalog.TextColumn("SOURCE", "/source"), catalog.TextColumn("NAME", "/name"), catalog.TextColumn("INBOX", "/inbox")}
	return printTable(p, columns, itemsAt(doc, "/items"))
}

func showHelpDesk(p *cli.Printer, raw []byte) error {
	doc, done, err := decodeOrPrintDoc(p, raw)
	if done {
		return err
	}
	var b strings.Builder
	switch {
	case doc["reason"] != nil:
		fmt.Fprintf(&b, "requests to the help desk have been failing since %s: %s\n", formatLocalTime(doc, "failed_at"), cli.FormatValue(doc["detail"]))
	case doc["assignments"] == "off":
		fmt.Fprintf(&b, "sync is off: set assignments to compare or write\n")
	case doc["listed_at"] == nil:
		fmt.Fprintf(&b, "the help desk's users have not been fetched yet; try again shortly\n")
	}
	matched, deskOnly := itemsAt(doc, "/matched"), itemsAt(doc, "/only_there")
	fmt.Fprintf(&b, "%d matched\n", len(matched))
	for _, one := range deskOnly {
		fmt.Fprintf(&b, "  only in the help desk: %s\n", strings.Join(strings.Fields(cli.FormatValue(one["id"])+" "+textOf(one["name"])+" "+textOf(one["email"])), " "))
	}
	for _, agent := range listAt(doc, "/only_here") {
		fmt.Fprintf(&b, "  only in Rondo: %s\n", cli.FormatValue(agent))
	}
	return p.Text(cli.SanitizeForTerminal(b.String())) //nolint:wrapcheck // it says where it could not write
}

func textOf(v any) string {
	if v == nil {
		return ""
	}
	return cli.FormatValue(v)
}

// maxExplanations is the maximum number of differences to explain.
const maxExplanations = 10

func showHelpDeskComparison(p *cli.Printer, raw []byte) error {
	doc, done, err := decodeOrPrintDoc(p, raw)
	if done {
		return err
	}
	items := itemsAt(doc, "/items")
	if p.Format == cli.FormatName {
		return printTable(p, differenceColumns, items)
	}
	if err := p.Text(cli.SanitizeForTerminal(summariseAssigneeAgreement(doc))); err != nil || doc["compared"] == nil || cli.FormatValue(doc["compared"]) == "0" {
		return err //nolint:wrapcheck // it says where it could not write
	}
	if err := printTable(p, turnColumns, itemsAt(doc, "/turns")); err != nil || len(items) == 0 {
		return err
	}
	if err := p.Text("\nLatest differences:\n"); err != nil {
		return err //nolint:wrapcheck // likewise
	}
	if err := printTable(p, differenceColumns, items); err != nil {
		return err
	}
	return p.Text(cli.SanitizeForTerminal(explainDifferences(items))) //nolint:wrapcheck // likewise
}

// summariseAssigneeAgreement summarises how often Rondo and the help desk agree.
func summariseAssigneeAgreement(doc cli.Doc) string {
	var b strings.Builder
	same, compared := intField(doc, "same"), intField(doc, "compared")
	switch {
	case doc["assignments"] == "off":
		b.WriteString("Comparison is off: set the connector's assignments to compare.\n")
	case compared == 0:
		b.WriteString("No conversation that exists in both systems has been assigned yet.\n")
	default:
		fmt.Fprintf(&b, "%d of %d conversations (%d %%) were assigned to the same agent in both systems.\n", same, compared, 100*same/compared)
	}
	if unknown := intField(doc, "unknown"); unknown > 0 {
		fmt.Fprintf(&b, "%d more are unassigned or have not been checked.\n", unknown)
	}
	return b.String()
}

func intField(doc cli.Doc, name string) int {
	n, _ := strconv.Atoi(cli.FormatValue(doc[name])) // the API sends numbers
	return n
}

// explainDifferences explains the latest differences.
func explainDifferences(items []cli.Doc) string {
	var b strings.Builder
	for _, item := range items[:min(len(items), maxExplanations)] {
		why := strings.TrimSpace(textOf(item["detail"]) + " " + textOf(item["why"]))
		if why != "" {
			fmt.Fprintf(&b, "\n%s: %s\n", cli.FormatValue(item["conversation"]), why)
		}
	}
	return b.String()
}
