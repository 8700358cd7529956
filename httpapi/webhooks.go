package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/webhook"
)

// A webhook sends events to another system. These routes configure webhooks and manage
// undelivered events. The leader does the sending.

var webhookResource = resource[store.WebhookID, store.WebhookHandle, store.Webhook, webhookView, fsm.PutWebhook]{
	kind: store.NounWebhook,
	rows: func(v *store.State) resourceTable[store.WebhookID, store.WebhookHandle, store.Webhook] {
		return v.Webhooks
	},
	key:          func(row store.Webhook) (store.WebhookID, store.WebhookHandle) { return row.ID, row.Handle },
	view:         viewWebhook,
	commandInput: newCommandInput(suggestTypes),
	computed:     []string{"secret", "secrets", "off_because", "deliveries", "warnings"},
	prepare:      prepareWebhookUpdate,
}

const webhookSecretText = "Requests are signed according to the Standard Webhooks specification. The signing `secret` is returned only " +
	"once, so store it now. If you send your own `secret`, none is returned."

var webhookRoutes = []route{
	{kindWrite, "PUT", "/v1/webhooks/{id}", "webhooks.write", nil, withHostWarnings(bodyAction[fsm.PutWebhook, webhookView](putWebhook)), routeDoc{
		id: "putWebhook", summary: "Create or replace a webhook", statuses: okOrCreated,
		description: "Sends future events, as in `GET /v1/events`, to another system with one POST per event. " + webhookSecretText + " Replacing an existing webhook keeps its delivery position and its secret. If you send a new secret, both " +
			"sign for one day. A host that the nodes may not call is rejected, unless the webhook is `off`.",
		rejections:  []store.Reason{store.UnknownReference, store.TooManyWebhooks, store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/webhooks/crm", exampleBody: `{"name":"The CRM","url":"https://hooks.example.com/rondo","types":["assignment.changed","conversation.closed"],"inbox":"sms","secret":"whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"}`,
	}},
	{kindWrite, "PATCH", "/v1/webhooks/{id}", "webhooks.write", nil, withHostWarnings(webhookResource.patchAction()), routeDoc{
		id: "patchWebhook", summary: "Update a webhook",
		description: patchText + " Use `off` to disable or enable the webhook.",
		rejections:  []store.Reason{store.UnknownReference, store.Outdated, store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/webhooks/crm", exampleBody: `{"off":false}`,
	}},
	{kindRead, "GET", "/v1/webhooks/{id}", "webhooks.read", nil, withHostWarnings(webhookResource.getAction()), routeDoc{
		id: "getWebhook", summary: "Get a webhook",
		description: "`deliveries` shows the delivery status.",
		examplePath: "/v1/webhooks/crm",
	}},
	{kindRead, "GET", "/v1/webhooks", "webhooks.read", listParameters(), withHostWarnings(webhookResource.listAction()), routeDoc{
		id: "listWebhooks", summary: "List webhooks",
		description: "Returns webhooks sorted by id.",
		examplePath: "/v1/webhooks",
	}},
	{kindWrite, "DELETE", "/v1/webhooks/{id}", "webhooks.write", nil, commandAction[fsm.DeleteWebhook](webhookResource.renderChanged), routeDoc{
		id: "deleteWebhook", summary: "Delete a webhook",
		description: "Pending events are not sent. Returns the deleted webhook.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
	}},
	{kindWrite, "POST", "/v1/webhooks/{id}/exchange", "webhooks.write", nil, bodyAction[fsm.ExchangeWebhookSecret, webhookView](rotateWebhookSecret), routeDoc{
		id: "exchangeWebhookSecret", summary: "Rotate a webhook's secret",
		description: "Requests are also signed with the old secret for one day, or for `keep_seconds`. " + webhookSecretText,
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/webhooks/crm/exchange", exampleBody: `{"secret":"whsec_C2FVsBQIhrscChlQIMV+b5sSYspob7oD"}`,
	}},
	{kindWrite, "POST", "/v1/webhooks/{id}/test", "webhooks.write", nil, bodyAction[fsm.TestWebhook, webhookTestView](testWebhook), routeDoc{
		id: "testWebhook", summary: "Send a test event",
		description: "Sends a signed `webhook.test` event, even if the webhook is off, and returns the result.",
		rejections:  []store.Reason{store.CallsPaused, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{kindRead, "GET", "/v1/webhooks/{id}/deliveries", "webhooks.read", listParameters("state"), listAction[deliveryView](listDeliveries), routeDoc{
		id: "listDeliveries", summary: "List a webhook's undelivered events",
		description: "Returns the events that are in flight, awaiting a retry or given up, oldest first. Later events of the same " +
			"conversation wait behind them and are not listed. ",
		parameters: map[string]parameterDoc{
			"state": {"Only deliveries in this state.", enumSchema(deliveryStates)},
		},
		examplePath: "/v1/webhooks/crm/deliveries?state=given_up",
	}},
	{kindWrite, "POST", "/v1/webhooks/{id}/resend", "webhooks.write", nil, commandAction[fsm.ResendDeliveries](webhookResource.renderChanged), routeDoc{
		id: "resendDeliveries", summary: "Resend failed deliveries",
		description: "Resends one event or all events that were given up. Deliveries awaiting a retry are also attempted now.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/webhooks/crm/resend",
	}},
	{kindWrite, "POST", "/v1/webhooks/{id}/drop", "webhooks.write", nil, commandAction[fsm.DropDeliveries](webhookResource.renderChanged), routeDoc{
		id: "dropDeliveries", summary: "Drop failed deliveries",
		description: "Drops one event or all events that were given up. With `waiting`, also drops all pending events, so that the webhook continues with new ones.",
		rejections:  []store.Reason{store.StillWaiting, store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/webhooks/crm/drop", exampleBody: `{"waiting":true}`,
	}},
}

// A webhookView is a subscription that sends events to a URL.
type webhookView struct {
	ID             store.WebhookID      `json:"id"`
	Name           string               `json:"name"`
	URL            string               `json:"url"`             // The URL that receives the events.
	Types          []string             `json:"types"`           // The event types to send. Empty means all.
	Inbox          *string              `json:"inbox"`           // Only events of this inbox are sent; null for no inbox filter.
	Team           *string              `json:"team"`            // Only events of this team are sent; null for no team filter.
	ContentType    string               `json:"content_type"`    // The content type of the requests.
	IncludeDetails bool                 `json:"include_details"` // Whether `assignment.changed` includes names and addresses.
	HeaderName     *string              `json:"header_name"`     // The name of the secret header; null if there is none.
	Off            bool                 `json:"off"`             // Whether the webhook is disabled.
	OffBecause     *string              `json:"off_because"`     // Why it is disabled: `by_hand`, `gone` (its server responded with 410) or `failing` (deliveries failed for three days).
	Secrets        []secretValidityView `json:"secrets"`         // The validity periods of the signing secrets. There are two during a rotation.
	Secret         *string              `json:"secret"`          // The signing secret. Returned only in the response that generates it, and null otherwise.
	Deliveries     webhookProgressView  `json:"deliveries"`
	Warnings       []warningView        `json:"warnings"` // Problems that may prevent delivery, and what to do.
	Revision       uint64               `json:"revision"` // Increases with every change to this resource.
}

// A webhookProgressView is a webhook's delivery status.
type webhookProgressView struct {
	Delivered    uint64    `json:"delivered"`         // The number of events delivered.
	LastAt       timestamp `json:"last_delivered_at"` // The time of the latest successful delivery; null if there has been none.
	Waiting      int       `json:"waiting"`           // The number of pending events.
	Exact        bool      `json:"waiting_exact"`     // If false, `waiting` is a lower bound.
	OldestAt     timestamp `json:"oldest_waiting_at"` // The time of the oldest pending event; null if there is none.
	GivenUp      int       `json:"given_up"`          // The number of events that were given up. Use `resend` to send them again.
	FailingSince timestamp `json:"failing_since"`     // When deliveries began to fail; null if they succeed.
	Missed       uint64    `json:"missed"`            // The number of events that expired before they could be delivered.
	MissedAt     timestamp `json:"last_missed_at"`    // When the latest event was missed; null if none was.
}

func (v webhookView) revisionNumber() uint64 { return v.Revision }

// maxCountedDeliveries limits the records scanned to count a webhook's backlog.
const maxCountedDeliveries = 10_000

// rowsRead estimates the rows read to build the view.
func (v webhookView) rowsRead() int { return 10 + v.Deliveries.Waiting + v.Deliveries.GivenUp }

func viewWebhook(v *store.State, row store.Webhook) webhookView {
	view := webhookView{ID: row.ID, Name: row.Name, URL: row.URL, Types: row.TypeNames(), Inbox: inboxName(v, row.Inbox), Team: teamName(v, row.Team),
		Off: row.Off != store.WebhookIsOn, OffBecause: orNull(row.Off.String()), Secrets: []secretValidityView{}, Warnings: []warningView{}, Revision: row.Revision}
	view.ContentType, view.IncludeDetails, view.HeaderName = row.Format.ContentType(), row.Format.Details, orNull(row.Format.HeaderName)
	for _, s := range row.Secrets {
		view.Secrets = append(view.Secrets, secretValidityView{formatTimestamp(s.SinceMs), formatTimestamp(s.UntilMs)})
	}
	if row.Removed {
		return view
	}
	if missesAssignments(row.WantedEvents) {
		view.Warnings = append(view.Warnings, warningView{"misses_assignments", missesAssignmentsText})
	}
	waits := store.BacklogOf(v, row, maxCountedDeliveries)
	view.Deliveries = webhookProgressView{row.Delivered, formatTimestamp(row.DeliveredMs), waits.Waiting, waits.Exact, formatTimestamp(waits.OldestMs), waits.Dead,
		formatTimestamp(row.FailingMs), row.Missed, formatTimestamp(row.MissedMs)}
	return view
}

const missesAssignmentsText = "conversation.assigned misses immediate assignments, which arrive as conversation.opened and other types; " +
	"subscribe to assignment.changed to receive every assignment (/manual/events#detect-assignments)"

// missesAssignments reports whether a filter was probably meant to select every assignment, and does not.
func missesAssignments(w store.WantedEvents) bool {
	return !w.Assignments && slices.Contains(w.Types, store.ConversationAssigned) && !slices.Contains(w.Types, store.ConversationOpened)
}

// suggestTypes reports unknown event types ahead of the command's own check, which lists every type.
func suggestTypes(c *request, put *fsm.PutWebhook) {
	if len(put.Types) > int(store.EventCount) {
		return // the command's check reports the length
	}
	for i, name := range put.Types {
		if !new(store.WantedEvents).AddType(name) {
			c.addFieldError(store.FieldError{Pointer: fmt.Sprintf("/types/%d", i), Code: "unknown_value", Detail: describeUnknownType(name)})
		}
	}
}

const missesLeadsText = "a lead from a form has no inbox, so the inbox filter drops its assignments; " +
	"to receive them, filter by team instead (--team TEAM)"

// encryptWebhookHeader encrypts the value of the secret header. It also clears the default content type,
// which older feature levels then accept.
func encryptWebhookHeader(ctx context.Context, a *api, c *fsm.PutWebhook) (err error) {
	if c.ContentType == store.CloudEventsJSON {
		c.ContentType = ""
	}
	if c.HeaderValue == "" {
		return nil
	}
	if c.HeaderSealed, err = a.encryptSecret(ctx, webhook.HeaderPlace(c.ID), c.HeaderValue); err != nil {
		return fmt.Errorf("encrypt the secret header: %w", err)
	}
	c.HeaderValue = ""
	return nil
}

// encryptWebhookSecret encrypts the client's secret. If there is none, it generates one and returns it.
func encryptWebhookSecret(ctx context.Context, a *api, id store.WebhookID, n *fsm.NewWebhookSecret) (made string, err error) {
	if n.Text == "" {
		made = webhook.NewSecret()
		n.Minted, err = a.encryptSecret(ctx, webhook.Place(id), made)
	} else {
		if _, err := webhook.ParseSecret(n.Text); err != nil {
			return "", validationProblem(bodyError("/secret", "whsec", err.Error()))
		}
		n.Given, err = a.encryptSecret(ctx, webhook.Place(id), n.Text)
		n.Text = ""
	}
	if err != nil {
		return "", fmt.Errorf("encrypt webhook secret: %w", err)
	}
	return made, nil
}

// validateWebhookURL rejects a URL that the nodes may not call. It allows an enabled webhook's current URL,
// and any URL for a disabled webhook, so that a webhook can be created before the nodes are
// configured.
func validateWebhookURL(a *api, c fsm.PutWebhook) error {
	if c.Off || c.Check() != nil || allowsHost(a, c.URL) {
		return nil // other validation errors are reported on proposal
	}
	if row, ok := a.cluster.View(0).Webhooks.ByID(c.ID); ok && row.Off == store.WebhookIsOn && row.URL == c.URL {
		return nil
	}
	return validationProblem(bodyError("/url", "host_not_allowed", whyNotAllowed(a, c.URL)))
}

const hostNotAllowed = "the host is not listed in webhook_hosts on this node; add it on every node, with its port unless that is 80 " +
	"or 443, and reload the configuration with SIGHUP (/manual/operate#allow-outgoing-requests-webhook_hosts)"

// prepareWebhookUpdate prepares an update of an existing webhook, which keeps its secret unless a new one
// was sent.
func prepareWebhookUpdate(a *api, c *fsm.PutWebhook) error {
	if err := validateWebhookURL(a, *c); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), a.timeout)
	defer cancel()
	if err := encryptWebhookHeader(ctx, a, c); err != nil || c.Text == "" {
		return err
	}
	_, err := encryptWebhookSecret(ctx, a, c.ID, &c.NewWebhookSecret)
	return err
}

func putWebhook(a *api, c *request) (response, error) {
	command, err := webhookResource.decode(c)
	if err != nil {
		return response{}, err
	}
	if err := validateWebhookURL(a, command); err != nil {
		return response{}, err
	}
	if err := encryptWebhookHeader(c.ctx, a, &command); err != nil {
		return response{}, err
	}
	made, err := encryptWebhookSecret(c.ctx, a, command.ID, &command.NewWebhookSecret)
	if err != nil {
		return response{}, err
	}
	return proposeAndRender(a, c, command, func(d applied) (webhookView, error) {
		view, err := renderWebhookWithSecret(d, made, d.Created)
		if command.Inbox != "" && slices.Contains(command.Types, store.AssignmentChanged) { // not on reads: the filter may be intended
			view.Warnings = append(view.Warnings, warningView{"misses_leads", missesLeadsText})
		}
		return view, err
	})
}

var rotateWebhookSecretInput = newCommandInput[fsm.ExchangeWebhookSecret]()

func rotateWebhookSecret(a *api, c *request) (response, error) {
	var made string
	var sealing error
	command, err := rotateWebhookSecretInput.decode(c, func(command *fsm.ExchangeWebhookSecret) {
		made, sealing = encryptWebhookSecret(c.ctx, a, command.ID, &command.NewWebhookSecret)
	})
	if err = cmp.Or(sealing, err); err != nil {
		return response{}, err
	}
	return proposeAndRender(a, c, command, func(d applied) (webhookView, error) { return renderWebhookWithSecret(d, made, true) })
}

// renderWebhookWithSecret renders a webhook with its generated secret. A replay has no secret, because
// the valid one was generated by the original request.
func renderWebhookWithSecret(d applied, made string, given bool) (webhookView, error) {
	view, err := webhookResource.renderChanged(d)
	if given && !d.Replayed {
		view.Secret = orNull(made)
	}
	return view, err
}

// withHostWarnings wraps an action so that webhooks in its response warn about a disallowed host.
func withHostWarnings(act action) action {
	handle := act.handler
	act.handler = func(a *api, c *request) (response, error) {
		given, err := handle(a, c)
		switch body := given.body.(type) {
		case webhookView:
			given.body = body.withHostWarning(a)
		case listView:
			for i, item := range body.Items {
				if view, ok := item.(webhookView); ok {
					body.Items[i] = view.withHostWarning(a)
				}
			}
		}
		return given, err
	}
	return act
}

func (v webhookView) withHostWarning(a *api) webhookView {
	if !allowsHost(a, v.URL) {
		v.Warnings = append(v.Warnings, warningView{"host_not_allowed", "events are not sent to this URL: " + whyNotAllowed(a, v.URL)})
	}
	return v
}

func webhookName(v *store.State, h store.WebhookHandle) *string {
	return orNull(v.Webhooks.IDOf(h))
}

// RenderEvent encodes a record as GET /v1/events does. view must be at least as new as rec.
func RenderEvent(view *store.State, rec store.Record) []byte {
	return marshalView(viewEvent(view, rec))
}

// RenderSample encodes a webhook.test event.
func RenderSample(view *store.State, row store.Webhook, id string, nowMs int64) []byte {
	subjects := eventResources{Webhook: orNull(row.ID)}
	return marshalView(eventView{
		SpecVersion: "1.0", ID: id, Source: eventSource(view), Type: "webhook.test", Time: formatTimestamp(nowMs), Subject: subjects.subject(),
		Data: eventData{Seq: row.Test.Seq, Actor: "system:webhook", eventResources: subjects, eventDetails: eventDetails{Tags: []string{}}, Notices: []notifiedAgentView{}},
	})
}
