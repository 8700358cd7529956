//go:build openapi

package openapi

import (
	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/webhook"
)

// webhooks declares the requests that Rondo sends, as x-webhooks, the usual form of OpenAPI 3.1's webhooks in a 3.0 document.
// Callbacks are no alternative, because Redocly rejects them under a path with a parameter.
func (g *generator) webhooks() *yaml.Node {
	return yamlMap("event", yamlMap("post", g.eventDelivery()), "ruleStep", yamlMap("post", g.ruleStepDelivery()))
}

func (g *generator) eventDelivery() *yaml.Node {
	event := yamlMap("schema", g.responseSchema(rest.TypeOf[render.EventView]()))
	description := "Rondo sends each selected event at least once. A test has the type `webhook.test`. " +
		"A webhook with its own `method` or `body` sends those instead. See /manual/events#delivery-and-retries."
	return deliveryOperation("deliverEvent", "Receive an event", description, yamlMap(store.CloudEventsJSON, event, store.PlainJSON, event))
}

func (g *generator) ruleStepDelivery() *yaml.Node {
	body := yamlMap("schema", g.responseSchema(rest.TypeOf[webhook.RuleStepRequest]()))
	description := "Each `webhook` step of a published rule sends this request to its `url`. See /manual/events#webhook-steps."
	return deliveryOperation("deliverRuleStep", "Receive a rule's request", description, yamlMap(store.PlainJSON, body))
}

// deliveryOperation describes a request in the Standard Webhooks format.
func deliveryOperation(id, summary, description string, content *yaml.Node) *yaml.Node {
	header := func(name string, required bool, description string) *yaml.Node {
		return yamlMap("name", name, "in", "header", "required", required, "description", description, "schema", yamlMap("type", "string"))
	}
	return yamlMap(
		"operationId", id,
		"summary", summary,
		"description", description,
		"security", []*yaml.Node{yamlMap()},
		"parameters", []*yaml.Node{
			header("webhook-id", true, "The id of the delivery. It is the same in every attempt, so use it to ignore duplicates."),
			header("webhook-timestamp", true, "The time of the attempt, in Unix seconds."),
			header("webhook-signature", false, "For each secret, `v1,` and the HMAC-SHA256 of `ID.TIMESTAMP.BODY` in base64, separated by spaces."),
		},
		"requestBody", yamlMap("required", true, "content", content),
		"responses", yamlMap(
			"2XX", yamlMap("description", "The request was received."),
			"4XX", yamlMap("description", "The receiver rejected the request."),
			"5XX", yamlMap("description", "The receiver failed."),
		),
	)
}
