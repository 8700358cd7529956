package catalog

import "github.com/rondohq/rondo/cmd/rondo/internal/cli"

// Webhook sends events to another system.
var Webhook = &Resource{
	Name: "webhook", Plural: "webhooks",
	Fields: []Field{
		{Pointer: "/name", Kind: Text, Flag: "name", Help: "display name"},
		{Pointer: "/url", Kind: Text, Flag: "url", Help: "endpoint URL; its host must be allowed (see --allow-host)"},
		{Pointer: "/types", Kind: List, Flag: "types", Help: "comma-separated event types to send, such as assignment.changed (default: all)"},
		{Pointer: "/include_details", Kind: Bool, Flag: "include-details", Default: false,
			Help: "add names and addresses to assignment.changed and owner.changed, and allow them in placeholders"},
		{Pointer: "/include_answers", Kind: Bool, Flag: "include-answers", Default: false,
			Help: "add the answers of a lead's forms to assignment.changed, owner.changed and form.submitted"},
		{Pointer: "/content_type", Kind: Choice, Flag: "content-type",
			Choices: []string{"application/cloudevents+json", "application/json"}, DefaultFor: defaultContentType,
			Help: "content type of the requests (default: the first, or the second with a body or a secret header)"},
		{Pointer: "/header_name", Kind: Text, Flag: "header-name", Help: "name of a secret header to send, such as X-Api-Key"},
		{Pointer: WebhookHeaderValue, Kind: Text, Flag: "header-value-from", SeparateRequest: true, Help: "source of the secret header's value: env:VARIABLE or a file path"},
		{Pointer: "/method", Kind: Choice, Flag: "method", Choices: []string{"POST", "PUT", "PATCH", "DELETE"},
			Default: "POST", Help: "HTTP method"},
		{Pointer: "/body", Kind: Text, Flag: "body", Help: "JSON to send instead of the event, with placeholders such as {{contact.email}}"},
		{Pointer: "/escape_chat", Kind: Bool, Flag: "escape-chat", Default: false,
			Help: "the body is a chat message: a customer's text creates no mention or link"},
		{Pointer: "/headers", Kind: Mapping, Flag: "header", Help: "fixed header as NAME=VALUE (repeatable)"},
		{Pointer: "/secret_headers", Kind: List, Flag: "keep-secret-headers", Help: "secret headers to keep; the others are removed"},
		{Pointer: WebhookSecretHeaders, Kind: Mapping, Flag: "secret-header", SeparateRequest: true,
			Help: "secret header as NAME=env:VARIABLE or NAME=FILE (repeatable)"},
		{Pointer: WebhookURLSecret, Kind: Text, Flag: "url-secret-from", SeparateRequest: true,
			Help: "source of {{secret}} in the URL: env:VARIABLE or a file path"},
		{Pointer: "/skip_actor", Kind: Text, Flag: "skip-actor", Help: "do not send back this actor's own changes, such as system:TOKEN"},
		{Pointer: "/inbox", Kind: Text, Flag: "inbox", Help: "send only events of this inbox", CompletesFrom: "inboxes"},
		{Pointer: "/team", Kind: Text, Flag: "team", Help: "send only events of this team", CompletesFrom: "teams"},
		{Pointer: "/off", Kind: Bool, Flag: "off", Default: false, Help: "disable the webhook; --off=false enables it again"},
		{Pointer: WebhookSecret, Kind: Text, SeparateRequest: true, Help: "source of the signing secret: env:VARIABLE or a file path"},
	},
	WriteOnly: []Field{
		{Pointer: "/secret", Kind: Text, Help: "signing secret"},
		{Pointer: "/header_value", Kind: Text, Help: "value of the secret header"},
		{Pointer: "/secret_header_values", Kind: Mapping, Help: "values of the secret headers"},
		{Pointer: "/url_secret", Kind: Text, Help: "value of {{secret}} in the URL"},
	},
	Columns: []Column{
		TextColumn("ID", "/id"), TextColumn("NAME", "/name"), TextColumn("URL", "/url"), colouredColumn("OFF", "/off_because", map[string]cli.Colour{"gone": cli.Red, "failing": cli.Red}),
		AgeColumn("DELIVERED", "/deliveries/last_delivered_at"), TextColumn("PENDING", "/deliveries/waiting"), AgeColumn("FAILING", "/deliveries/failing_since"), TextColumn("FAILED", "/deliveries/given_up"), TextColumn("MISSED", "/deliveries/missed"),
	},
	Sorts: byID,
}

func defaultContentType(webhook cli.Doc) any {
	for _, pointer := range []string{"/body", "/header_name", WebhookSecretHeaders} {
		if value, _ := cli.Get(webhook, pointer); value != nil {
			return "application/json"
		}
	}
	return "application/cloudevents+json"
}

// The fields that name the sources of the secrets in a webhook's requests.
const (
	WebhookHeaderValue   = "/header_value_from"
	WebhookSecretHeaders = "/secret_header_values_from"
	WebhookURLSecret     = "/url_secret_from"
)

// Hosts is the cluster-wide list of public hosts that admins have allowed.
var Hosts = &Resource{
	Name: "hosts", Plural: "hosts", SubPath: "cluster/hosts", SingletonField: "allowed",
	Fields: []Field{{Pointer: "/allowed", Kind: List, Help: "public hosts that webhooks, rules and connectors may call"}},
}

// DeliveryColumns are the columns of a webhook's pending and failed deliveries.
var DeliveryColumns = []Column{
	TextColumn("EVENT", "/event"), TextColumn("TYPE", "/type"), TextColumn("CONVERSATION", "/conversation"), colouredColumn("STATE", "/state", map[string]cli.Colour{"given_up": cli.Red, "retrying": cli.Yellow}),
	TextColumn("ATTEMPTS", "/tries"), TextColumn("REASON", "/reason"), TextColumn("STATUS", "/status"), TimestampColumn("NEXT ATTEMPT", "/next_try_at"),
	TextColumn("FAILED STEP", "/failed_step"), CustomerColumn, TextColumn("MISSING", "/placeholder"), TextColumn("RESPONSE", "/response"),
}
