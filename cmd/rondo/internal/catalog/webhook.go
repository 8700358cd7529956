package catalog

import "github.com/rondohq/rondo/cmd/rondo/internal/cli"

// Webhook sends events to another system.
var Webhook = &Noun{
	Name: "webhook", Plural: "webhooks",
	Fields: []Field{
		{Pointer: "/name", Kind: Text, Flag: "name", Help: "display name"},
		{Pointer: "/url", Kind: Text, Flag: "url", Help: "endpoint URL; its host must be allowed (see --allow-host)"},
		{Pointer: "/types", Kind: List, Flag: "types", Propose: []any{"assignment.changed"}, Help: "comma-separated event types to send; empty sends all"},
		{Pointer: "/include_details", Kind: Bool, Flag: "include-details", Default: false, Help: "add the assignee's and the contact's name and address to assignment.changed"},
		{Pointer: "/content_type", Kind: Choice, Flag: "content-type", Choices: []string{"application/cloudevents+json", "application/json"}, Default: "application/cloudevents+json", Propose: "application/json", Help: "content type of the requests"},
		{Pointer: "/header_name", Kind: Text, Flag: "header-name", Help: "name of a secret header to send, such as X-Api-Key"},
		{Pointer: WebhookHeaderValue, Kind: Text, Flag: "header-value-from", Apart: true, Help: "source of the secret header's value: env:VARIABLE or a file path"},
		{Pointer: "/inbox", Kind: Text, Flag: "inbox", Help: "send only events of this inbox", Of: "inboxes"},
		{Pointer: "/team", Kind: Text, Flag: "team", Help: "send only events of this team", Of: "teams"},
		{Pointer: "/off", Kind: Bool, Flag: "off", Help: "disable the webhook; --off=false enables it again"},
		{Pointer: WebhookSecret, Kind: Text, Apart: true, Help: "source of the signing secret: env:VARIABLE or a file path"},
	},
	Unseen: []Field{{Pointer: "/secret", Kind: Text, Help: "signing secret"}, {Pointer: "/header_value", Kind: Text, Help: "value of the secret header"}},
	Columns: []Column{
		Plain("ID", "/id"), Plain("NAME", "/name"), Plain("URL", "/url"), colouredColumn("OFF", "/off_because", map[string]cli.Colour{"gone": cli.Red, "failing": cli.Red}),
		Ago("DELIVERED", "/deliveries/last_delivered_at"), Plain("PENDING", "/deliveries/waiting"), Ago("FAILING", "/deliveries/failing_since"), Plain("FAILED", "/deliveries/given_up"), Plain("MISSED", "/deliveries/missed"),
	},
	Sorts: byID,
}

// WebhookHeaderValue is the field that names the source of a webhook's secret header.
const WebhookHeaderValue = "/header_value_from"

// Hosts is the cluster-wide list of public hosts that admins have allowed.
var Hosts = &Noun{
	Name: "hosts", Plural: "hosts", At: "cluster/hosts", Single: "allowed",
	Fields: []Field{{Pointer: "/allowed", Kind: List, Help: "public hosts that webhooks, rules and connectors may call"}},
}

// DeliveryColumns are the columns of a webhook's pending and failed deliveries.
var DeliveryColumns = []Column{
	Plain("EVENT", "/event"), Plain("TYPE", "/type"), Plain("CONVERSATION", "/conversation"), colouredColumn("STATE", "/state", map[string]cli.Colour{"given_up": cli.Red, "retrying": cli.Yellow}),
	Plain("ATTEMPTS", "/tries"), Plain("REASON", "/reason"), Plain("STATUS", "/status"), Moment("NEXT ATTEMPT", "/next_try_at"),
}
