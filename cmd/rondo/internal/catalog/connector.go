package catalog

import "github.com/rondohq/rondo/cmd/rondo/internal/cli"

// Connector delivers customer messages from a provider.
var Connector = &Resource{
	Name: "connector", Plural: "connectors",
	Fields: []Field{
		{Pointer: "/name", Kind: Text, Help: "display name"},
		{Pointer: "/kind", Kind: Text, Help: "provider type"},
		{Pointer: "/inbox", Kind: Text, Help: "inbox that receives the messages", CompletesFrom: "inboxes"},
		{Pointer: "/opens", Kind: Bool, Default: true, Help: "if false, only link conversations that another connector has opened"},
		{Pointer: "/settings", Kind: Mapping, Help: "provider-specific settings"},
		{Pointer: ConnectorSecrets, Kind: Mapping, SeparateRequest: true, Help: "source of each secret, by name: env:VARIABLE or a file path"},
	},
	Columns: []Column{
		TextColumn("ID", "/id"), TextColumn("NAME", "/name"), TextColumn("KIND", "/kind"), TextColumn("INBOX", "/inbox"), AgeColumn("LAST EVENT", "/last_event_at"),
		{Header: "REJECTED", Cell: rejectedCountCell}, AgeColumn("LAST", "/refusals/last_at"), {Header: "REASON", Cell: lastProblemCell},
	},
	Sorts: byID,
}

// Pointers of the manifest fields that give a secret's source. Manifests never contain the
// secret itself.
const (
	ConnectorSecrets = "/secrets_from"
	WebhookSecret    = "/secret_from"
)

// lastProblemCell returns why the connector cannot read its mailbox or send, its failed items, what else
// needs attention, or else why it last rejected a delivery.
func lastProblemCell(d cli.Doc) cli.Cell {
	if detail, _ := cli.Get(d, "/polling/detail"); detail != nil {
		return cli.Cell{Text: cli.FormatValue(detail), Colour: cli.Red}
	}
	if detail, _ := cli.Get(d, "/send_failure/detail"); detail != nil {
		return cli.Cell{Text: "not sent: " + cli.FormatValue(detail), Colour: cli.Red}
	}
	if n := cli.FormatValue(d["failed_items"]); d["failed_items"] != nil && n != "0" {
		return cli.Cell{Text: "failed items: " + n + "; run rondo connector failed " + cli.FormatValue(d["id"]), Colour: cli.Red}
	}
	if state, _ := cli.Get(d, "/captcha/state"); state != nil && state != "required" {
		return TextColumn("REASON", "/captcha/detail").Cell(d)
	}
	if n, _ := cli.Get(d, "/polling/left_to_import"); n != nil {
		remedy := "rondo connector import " + cli.FormatValue(d["id"]) + " --share-out"
		return cli.Cell{Text: "older unassigned issues: " + cli.FormatValue(n) + "; to route them, run " + remedy}
	}
	return TextColumn("REASON", "/refusals/detail").Cell(d)
}

// rejectedCountCell returns the number of rejected deliveries, in red if none has been accepted since.
func rejectedCountCell(d cli.Doc) cli.Cell {
	count, _ := cli.Get(d, "/refusals/count")
	last, _ := cli.Get(d, "/refusals/last_at")
	reason, _ := cli.Get(d, "/refusals/reason")
	cell := cli.Cell{Text: cli.FormatValue(count)}
	if at, _ := last.(string); at != "" && reason != "spam" && reason != "contact_blocked" {
		if event, _ := d["last_event_at"].(string); event <= at {
			cell.Colour = cli.Red
		}
	}
	return cell
}
