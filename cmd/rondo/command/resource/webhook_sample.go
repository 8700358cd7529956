package resource

import (
	"cmp"
	"fmt"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// A deliveryAdvice describes a delivery failure and how to fix it.
type deliveryAdvice struct{ what, hint string }

// deliveryAdvices maps the reasons for a failed delivery to their descriptions.
var deliveryAdvices = map[string]deliveryAdvice{
	"status":      {"the endpoint returned status %v", "Check the endpoint's log. Any 2xx status counts as success."},
	"redirect":    {"the endpoint returned status %v, and redirects are not followed", "Use the final URL: rondo webhook set WEBHOOK --url URL."},
	"connection":  {"the connection failed", "Check that the endpoint is running and reachable from every node."},
	"tls":         {"the endpoint's certificate is invalid, or it does not support TLS", "Nodes trust the CAs in their system trust store."},
	"timed_out":   {"the request timed out", "Make the endpoint respond first and process the event afterwards."},
	"not_allowed": {"the host is not in the leader's webhook_hosts, or it resolves to a private network", "Allow a public host with rondo cluster hosts --allow HOST. For a private one, set webhook_hosts on every node, and reload them with SIGHUP."},
	"no_key":      {"the leader cannot decrypt the webhook's secret", "Install the encryption key on all nodes; see rondo connector key."},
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
			return p.Line("test event %s delivered: status %s after %s ms", cli.Text(doc["webhook_id"]), cli.Text(doc["status"]), cli.Text(doc["took_ms"]))
		})
	}
	if _, err := p.Raw(raw); err != nil {
		return err
	}
	reason, _ := doc["reason"].(string)
	known := deliveryAdvices[reason]
	what := cmp.Or(known.what, "no response yet")
	if reason == "status" || reason == "redirect" {
		what = fmt.Sprintf(what, doc["status"])
	}
	return &cli.HintedError{Err: fmt.Errorf("the test event was not delivered: %s", what), Hint: cmp.Or(known.hint, "To check the delivery status, run: rondo webhook show WEBHOOK.")}
}
