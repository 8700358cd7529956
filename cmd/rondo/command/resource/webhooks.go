package resource

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const (
	webhookHelp = `Manage webhooks. A webhook sends events to a URL. Deliveries are signed, ordered
per conversation and contact, and retried on failure.

The type assignment.changed delivers every change of assignee, and owner.changed
every change of a contact's owner. With --template or --body, a webhook calls a
CRM's or a chat's own API.

Allow a public host with --allow-host, and a private one in webhook_hosts on every
node. The signing secret is shown only once, when the webhook is created.`
	webhookExamples = `  rondo webhook create crm --url https://crm.example.com/rondo --allow-host
  rondo webhook set crm --types assignment.changed,conversation.closed --include-details
  rondo webhook create hubspot --template hubspot --allow-host \
      --secret-header Authorization=env:HUBSPOT_AUTH
  rondo webhook test crm
  rondo webhook deliveries crm
  rondo webhook resend crm              # retry failed and pending deliveries
  rondo webhook set crm --off`
)

// webhookActions are the webhook commands other than create and set.
var webhookActions = []action{
	{use: "delete WEBHOOK", short: "Delete a webhook and discard its pending deliveries",
		args: []string{"webhooks"}, route: "DELETE /v1/webhooks/{0}", show: showDeleted},
	{use: "rotate WEBHOOK", short: "Rotate the signing secret, with a grace period",
		args: []string{"webhooks"}, route: "POST /v1/webhooks/{0}/exchange",
		fields: []catalog.Field{{Pointer: "/keep_seconds", Kind: catalog.Number, Flag: "keep",
			Help: "time for which the old secret also signs; 0 revokes it immediately (default: one day)"}},
		show: showWebhook},
	{use: "test WEBHOOK", short: "Send a test event and show the request and response",
		args: []string{"webhooks"}, route: "POST /v1/webhooks/{0}/test", show: showWebhookTest,
		fields: []catalog.Field{{Pointer: "/event", Kind: catalog.Text, Flag: "event", Help: "send this real event, such as 1042.0"}}},
	{use: "preview WEBHOOK", short: "Show the request for a real event, without sending it",
		args: []string{"webhooks"}, route: "POST /v1/webhooks/{0}/preview", show: showWebhookPreview,
		fields: []catalog.Field{{Pointer: "/event", Kind: catalog.Text, Flag: "event", Help: "event id (default: the newest that matches)"}}},
	{use: "resend WEBHOOK", short: "Resend failed deliveries and retry pending ones now", args: []string{"webhooks"}, route: "POST /v1/webhooks/{0}/resend", fields: []catalog.Field{eventFlag}, show: showWebhook},
	{use: "drop WEBHOOK", short: "Discard failed deliveries", args: []string{"webhooks"}, route: "POST /v1/webhooks/{0}/drop",
		fields: []catalog.Field{eventFlag, {Pointer: "/waiting", Kind: catalog.Bool, Flag: "waiting", Help: "also discard pending deliveries, and continue with new events"}}, show: showWebhook},
}

var eventFlag = catalog.Field{Pointer: "/event", Kind: catalog.Text, Flag: "event", Help: "only this event, such as 1042.0 (default: all)"}

// webhookCommand is `rondo webhook`.
func webhookCommand(defaults []string) *cobra.Command {
	o := cli.New(defaults)
	cmd := &cobra.Command{Use: "webhook", Aliases: []string{"webhooks"}, Short: "Manage webhooks, which send events to other systems", Long: webhookHelp + "\n\n" + cli.ExitHelp, Example: webhookExamples}
	o.AddFlags(cmd)
	cmd.AddCommand(listCommand(o, catalog.Webhook), showCommand(o, catalog.Webhook), writeCommand(o, catalog.Webhook, true), writeCommand(o, catalog.Webhook, false), deliveriesCommand(o))
	for _, a := range webhookActions {
		sub := a.command(o)
		if sub.Name() == "test" {
			confirmRealEvent(sub)
		}
		cmd.AddCommand(sub)
	}
	enableIDSuggestions(cmd, o)
	return cmd
}

func deliveriesCommand(o *cli.Options) *cobra.Command {
	var flags listFlags
	state := ""
	cmd := &cobra.Command{Use: "deliveries WEBHOOK", Short: "List pending and failed deliveries", Args: cobra.ExactArgs(1), ValidArgsFunction: completeArgs(o, "webhooks")}
	flags.addFlags(cmd, nil)
	cmd.Flags().StringVar(&state, "state", "", "filter by state: sending, retrying or given_up")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		l, err := flags.buildRequest(catalog.Webhook.Path() + "/" + url.PathEscape(args[0]) + "/deliveries")
		if err != nil {
			return err
		}
		if state != "" {
			l.query.Set("state", state)
		}
		return showList(cmd, o, l, catalog.DeliveryColumns)
	}
	return cmd
}

// showWebhook prints a webhook's status, and its secret if the response contains one.
func showWebhook(p *cli.Printer, raw []byte) error {
	return showDocOrName(p, raw, func(doc cli.Doc) error {
		if err := p.Line("webhook %s: %s", resourceID(doc), summariseState(catalog.Webhook, doc)); err != nil {
			return err
		}
		return printSigningSecret(p, doc)
	})
}

// summariseWebhook summarises a webhook's status.
func summariseWebhook(at func(string) string) string {
	text := "on"
	if reason := at("off_because"); reason != "-" {
		text = "off (" + strings.ReplaceAll(reason, "_", " ") + ")"
	}
	text += fmt.Sprintf(", %s delivered, %s pending, %s failed", at("deliveries/delivered"), at("deliveries/waiting"), at("deliveries/given_up"))
	if since := at("deliveries/failing_since"); since != "-" {
		text += "; failing since " + catalog.FormatLocalTime(since)
	}
	if missed := at("deliveries/missed"); missed != "0" {
		text += "; " + missed + " missed"
	}
	return text
}

// printSigningSecret prints the signing secret if the response contains one.
func printSigningSecret(p *cli.Printer, doc cli.Doc) error {
	secret, _ := doc["secret"].(string)
	if secret == "" {
		return nil
	}
	return p.Text("Signing secret. Save it now; it will not be shown again.\n\n  " + secret + "\n")
}

// A deliveryAdvice describes a delivery failure and how to fix it.
type deliveryAdvice struct{ problem, hint string }

const allowHostHint = "Allow a public host with rondo cluster hosts --allow HOST. For a private one, set webhook_hosts on every node, " +
	"and reload them with SIGHUP. Behind a proxy, see /manual/operate#outgoing-proxy."

// deliveryAdvices maps the reasons for a failed delivery to their descriptions.
var deliveryAdvices = map[string]deliveryAdvice{
	"status": {"the endpoint returned status %v",
		"Check the endpoint's log. A 2xx status counts as success, unless it is a 207 with an error."},
	"redirect":    {"the endpoint returned status %v, and redirects are not followed", "Use the final URL: rondo webhook set WEBHOOK --url URL."},
	"connection":  {"the connection failed", "Check that the endpoint is running and reachable from every node."},
	"tls":         {"the endpoint's certificate is invalid, or it does not support TLS", "Nodes trust the CAs in their system trust store."},
	"timed_out":   {"the request timed out", "Make the endpoint respond first and process the event afterwards."},
	"not_allowed": {"the host is not in the leader's webhook_hosts, or it resolves to a private network", allowHostHint},
	"no_key":      {"the leader cannot decrypt the webhook's secret", "Install the encryption key on all nodes; see rondo connector key."},
}

// failedStepAdvices describes the steps of a connection before the request is sent.
var failedStepAdvices = map[string]deliveryAdvice{
	"proxy_policy": {"the host is allowed only at public addresses, and the proxy hides its address", cli.HiddenByProxyHint},

	"dns":   {"the DNS lookup failed", "Check the host name. If the nodes need a proxy, see /manual/operate#outgoing-proxy."},
	"proxy": {"the proxy connection failed", "Check the proxy's address, credentials and allowed hosts. The node's log has the cause."},
	"tcp":   {"the TCP connection failed", "Check that the endpoint is running and reachable from every node."},
	"tls":   {"the TLS handshake failed", "Check the endpoint's certificate. Nodes trust the CAs in their system trust store."},
}

// printExchange prints a test's request and response, marked as in curl's verbose output.
func printExchange(p *cli.Printer, test cli.Doc) error {
	for _, part := range []struct{ field, marker string }{{"request", "> "}, {"response", "< "}} {
		text, _ := test[part.field].(string)
		for line := range strings.Lines(text) {
			if err := p.Line("%s", strings.TrimSpace(part.marker+line)); err != nil {
				return err
			}
		}
	}
	return nil
}

// showWebhookTest prints the result of a test delivery. A failed delivery is returned as an
// error, so that scripts can detect it.
func showWebhookTest(p *cli.Printer, raw []byte) error {
	doc, err := cli.DecodeDoc(raw)
	if err != nil {
		return err
	}
	if taken, _ := doc["taken"].(bool); taken {
		return showDoc(p, raw, func(cli.Doc) error {
			if err := printExchange(p, doc); err != nil {
				return err
			}
			return p.Line("test event %s delivered: status %s after %s ms", cli.FormatValue(doc["webhook_id"]), cli.FormatValue(doc["status"]), cli.FormatValue(doc["took_ms"]))
		})
	}
	if err := showDoc(p, raw, func(cli.Doc) error { return printExchange(p, doc) }); err != nil {
		return err
	}
	reason, _ := doc["reason"].(string)
	step, _ := doc["failed_step"].(string)
	known := cmp.Or(failedStepAdvices[step], deliveryAdvices[reason])
	if step == "http" && reason == "connection" {
		known = deliveryAdvice{"the connection failed during the HTTP request", "Check the endpoint's log."}
	}
	if name, _ := doc["placeholder"].(string); name != "" {
		known = deliveryAdvice{"no agent has a value for {{" + name + "}}", "Set the field with: rondo agent set AGENT --field NAME=VALUE"}
		if event, isReal := doc["event"].(string); isReal {
			known = deliveryAdvice{"the real event " + event + " has no value for {{" + name + "}}", missingValueHint}
		}
	}
	what := cmp.Or(known.problem, "no response yet")
	if reason == "status" || reason == "redirect" {
		what = fmt.Sprintf(what, doc["status"])
	}
	if node, _ := doc["node"].(string); node != "" {
		what += " (sent from node " + node + ")"
	}
	return &cli.HintedError{Err: fmt.Errorf("the test event was not delivered: %s", what), Hint: cmp.Or(known.hint, "To check the delivery status, run: rondo webhook show WEBHOOK.")}
}
