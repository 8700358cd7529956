package integrations

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/events"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/webhook"
)

// A webhook sends events to another system. These routes configure webhooks and manage
// undelivered events. The leader does the sending.

var webhookResource = rest.Resource[store.WebhookID, store.WebhookHandle, store.Webhook, webhookView, fsm.PutWebhook]{
	Kind: store.ResourceWebhook,
	Rows: func(v *store.State) rest.ResourceTable[store.WebhookID, store.WebhookHandle, store.Webhook] {
		return v.Webhooks
	},
	Key:          func(row store.Webhook) (store.WebhookID, store.WebhookHandle) { return row.ID, row.Handle },
	View:         viewWebhook,
	CommandInput: rest.NewCommandInput(reportUnknownEventTypes, reportTemplateErrors),
	Computed:     []string{"secret", "secrets", "off_because", "deliveries", "warnings", "created_by"},
	Prepare:      prepareWebhookUpdate,
	SetWarnings: func(view *webhookView, warnings []render.WarningView) {
		view.Warnings = append(view.Warnings, warnings...)
	},
	WarnOfPut: warnOfMissedLeads,
}

// resendAction warns if the events that it has queued are not sent yet.
var resendAction = rest.CommandAction[fsm.ResendDeliveries](func(d rest.Applied) (webhookView, error) {
	view, err := webhookResource.RenderChanged(d)
	if view.Off {
		const format = "the webhook is disabled, so the events are sent only after you run: rondo webhook set %s --off=false"
		view.Warnings = append(view.Warnings, render.WarningView{Code: "webhook_disabled", Detail: fmt.Sprintf(format, view.ID)})
	}
	return view, err
})

var putWebhookAction = withHostWarnings(webhookResource.PutActionWith(putWebhook))

const webhookSecretText = "Requests are signed according to the Standard Webhooks specification. The signing `secret` is returned only " +
	"once, so store it now. If you send your own `secret`, none is returned."

var webhookRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/webhooks/{id}", Permission: "webhooks.write",
		Action: putWebhookAction, RouteDoc: rest.RouteDoc{
			ID: "putWebhook", Summary: "Create or replace a webhook", Statuses: rest.OKOrCreated,
			Description: "Sends future events, as in `GET /v1/events`, to another system with one request per event. " +
				webhookSecretText + " Replacing an existing webhook keeps its delivery position and its secret. " +
				"If you send a new secret, both " +
				"sign for one day. A host that the nodes may not call is rejected, unless the webhook is `off`.",
			Rejections:  []store.RejectionReason{store.UnknownReference, store.TooManyWebhooks, store.NotPermitted, store.UpgradeUnfinished},
			ExamplePath: "/v1/webhooks/crm", ExampleBody: `{"name":"The CRM","url":"https://hooks.example.com/rondo",` +
				`"types":["assignment.changed","conversation.closed"],"inbox":"sms","secret":"whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"}`,
		}},
	{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/webhooks/{id}", Permission: "webhooks.write", Action: withHostWarnings(webhookResource.PatchAction()), RouteDoc: rest.RouteDoc{
		ID: "patchWebhook", Summary: "Update a webhook",
		Description: rest.PatchText + " Use `off` to disable or enable the webhook.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.Outdated, store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/webhooks/crm", ExampleBody: `{"off":false}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/webhooks/{id}", Permission: "webhooks.read", Action: withHostWarnings(webhookResource.GetAction()), RouteDoc: rest.RouteDoc{
		ID: "getWebhook", Summary: "Get a webhook",
		Description: "`deliveries` shows the delivery status.",
		ExamplePath: "/v1/webhooks/crm",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/webhooks", Permission: "webhooks.read", Query: rest.ListParameters(), Action: withHostWarnings(webhookResource.ListAction()), RouteDoc: rest.RouteDoc{
		ID: "listWebhooks", Summary: "List webhooks",
		Description: "Returns webhooks sorted by id.",
		ExamplePath: "/v1/webhooks",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/webhooks/{id}", Permission: "webhooks.write", Action: rest.CommandAction[fsm.DeleteWebhook](webhookResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteWebhook", Summary: "Delete a webhook",
		Description: "Pending events are not sent. Returns the deleted webhook.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/webhooks/{id}/exchange", Permission: "webhooks.write", Action: rest.BodyAction[fsm.ExchangeWebhookSecret, webhookView](rotateWebhookSecret), RouteDoc: rest.RouteDoc{
		ID: "exchangeWebhookSecret", Summary: "Rotate a webhook's secret",
		Description: "Requests are also signed with the old secret for one day, or for `keep_seconds`. " + webhookSecretText,
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/webhooks/crm/exchange", ExampleBody: `{"secret":"whsec_C2FVsBQIhrscChlQIMV+b5sSYspob7oD"}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/webhooks/{id}/deliveries", Permission: "webhooks.read", Query: rest.ListParameters("state"), Action: rest.ListAction[deliveryView](listDeliveries), RouteDoc: rest.RouteDoc{
		ID: "listDeliveries", Summary: "List a webhook's undelivered events",
		Description: "Returns the events that are in flight, awaiting a retry or given up, oldest first. Later events of the same " +
			"conversation or contact wait behind them and are not listed. ",
		Parameters: map[string]rest.ParameterDoc{
			"state": {Description: "Only deliveries in this state.", Schema: rest.EnumSchema(deliveryStates)},
		},
		ExamplePath: "/v1/webhooks/crm/deliveries?state=given_up",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/webhooks/{id}/resend", Permission: "webhooks.write",
		Action: resendAction, RouteDoc: rest.RouteDoc{
			ID: "resendDeliveries", Summary: "Resend failed deliveries",
			Description: "Resends one event or all events that were given up. Deliveries awaiting a retry are also attempted now.",
			Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
			ExamplePath: "/v1/webhooks/crm/resend",
		}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/webhooks/{id}/drop", Permission: "webhooks.write", Action: rest.CommandAction[fsm.DropDeliveries](webhookResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "dropDeliveries", Summary: "Drop failed deliveries",
		Description: "Drops one event or all events that were given up. With `waiting`, also drops all pending events, so that the webhook continues with new ones.",
		Rejections:  []store.RejectionReason{store.StillWaiting, store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/webhooks/crm/drop", ExampleBody: `{"waiting":true}`,
	}},
}

// A webhookView is a subscription that sends events to a URL.
type webhookView struct {
	ID             store.WebhookID             `json:"id"`
	Name           string                      `json:"name"`
	URL            string                      `json:"url"`             // The URL that receives the events.
	Types          []string                    `json:"types"`           // The event types to send. Empty means all.
	Inbox          *string                     `json:"inbox"`           // Only events of this inbox are sent; null for no inbox filter.
	Team           *string                     `json:"team"`            // Only events of this team are sent; null for no team filter.
	ContentType    string                      `json:"content_type"`    // The content type of the requests.
	IncludeDetails bool                        `json:"include_details"` // Whether events include names and addresses.
	IncludeAnswers bool                        `json:"include_answers"` // Whether submissions include their answers.
	HeaderName     *string                     `json:"header_name"`     // The name of the secret header; null if there is none.
	Off            bool                        `json:"off"`             // Whether the webhook is disabled.
	OffBecause     *string                     `json:"off_because"`     // Why it is disabled: `by_hand`, `gone` (its server responded with 410) or `failing` (deliveries failed for three days).
	Secrets        []render.SecretValidityView `json:"secrets"`         // The validity periods of the signing secrets. There are two during a rotation.
	Secret         *string                     `json:"secret"`          // The signing secret. Returned only in the response that generates it, and null otherwise.
	Deliveries     webhookProgressView         `json:"deliveries"`
	Warnings       []render.WarningView        `json:"warnings"` // Problems that may prevent delivery, and what to do.
	Revision       uint64                      `json:"revision"` // Increases with every change to this resource.
	webhookRequestView

	CreatedBy *string `json:"created_by"` // The actor who created the webhook; null if an earlier release did not record it.
}

// A webhookProgressView is a webhook's delivery status.
type webhookProgressView struct {
	Delivered    uint64           `json:"delivered"`         // The number of events delivered.
	LastAt       render.Timestamp `json:"last_delivered_at"` // The time of the latest successful delivery; null if there has been none.
	Waiting      int              `json:"waiting"`           // The number of pending events.
	Exact        bool             `json:"waiting_exact"`     // If false, `waiting` is a lower bound.
	OldestAt     render.Timestamp `json:"oldest_waiting_at"` // The time of the oldest pending event; null if there is none.
	GivenUp      int              `json:"given_up"`          // The number of events that were given up. Use `resend` to send them again.
	FailingSince render.Timestamp `json:"failing_since"`     // When deliveries began to fail; null if they succeed.
	Missed       uint64           `json:"missed"`            // The number of events that expired before they could be delivered.
	MissedAt     render.Timestamp `json:"last_missed_at"`    // When the latest event was missed; null if none was.
}

func (v webhookView) RevisionNumber() uint64 { return v.Revision }

// maxCountedDeliveries limits the records scanned to count a webhook's backlog.
const maxCountedDeliveries = 10_000

// RowsRead estimates the rows read to build the view.
func (v webhookView) RowsRead() int { return 10 + v.Deliveries.Waiting + v.Deliveries.GivenUp }

func viewWebhook(v *store.State, row store.Webhook) webhookView {
	view := webhookView{ID: row.ID, Name: row.Name, URL: row.URL, Types: row.TypeNames(), Inbox: render.InboxIDOrNull(v, row.Inbox), Team: render.TeamIDOrNull(v, row.Team),
		Off: row.DisabledReason != store.WebhookEnabled, OffBecause: render.OrNull(row.DisabledReason.String()), Secrets: []render.SecretValidityView{}, Warnings: []render.WarningView{}, Revision: row.Revision}
	view.ContentType, view.IncludeDetails, view.HeaderName = row.Format.ContentType(), row.Format.Details, render.OrNull(row.Format.HeaderName)
	view.IncludeAnswers = row.Format.Answers
	view.CreatedBy = render.OrNull(row.CreatedBy)
	view.webhookRequestView = viewWebhookRequest(row)
	for _, s := range row.Secrets {
		view.Secrets = append(view.Secrets, render.SecretValidityView{Since: render.FormatTimestamp(s.SinceMs), Until: render.FormatTimestamp(s.UntilMs)})
	}
	if row.Removed {
		return view
	}
	if filterMissesAssignments(row.EventFilter) {
		view.Warnings = append(view.Warnings, render.WarningView{Code: "misses_assignments", Detail: missesAssignmentsText})
	}
	view.Warnings = append(view.Warnings, warnOfUnknownActor(v, row.SkipActor)...)
	view.Warnings = append(view.Warnings, warnOfKeyInURL(row.URL)...)
	view.Warnings = append(view.Warnings, warnOfDeletingLiveContacts(row)...)
	view.Warnings = append(view.Warnings, warnOfUnsendableTemplate(row)...)
	waits := v.WebhookBacklogOf(row, maxCountedDeliveries)
	view.Deliveries = webhookProgressView{row.Delivered, render.FormatTimestamp(row.DeliveredMs), waits.Waiting, waits.Exact, render.FormatTimestamp(waits.OldestMs), waits.Dead,
		render.FormatTimestamp(row.FailingMs), row.Missed, render.FormatTimestamp(row.MissedMs)}
	return view
}

const missesAssignmentsText = "conversation.assigned misses immediate assignments, which arrive as conversation.opened and other types; " +
	"subscribe to assignment.changed to receive every assignment (/manual/events#detect-assignments)"

// filterMissesAssignments reports whether a filter was probably meant to select every assignment, and
// does not.
func filterMissesAssignments(w store.EventFilter) bool {
	return !w.Assignments && slices.Contains(w.Types, store.ConversationAssigned) && !slices.Contains(w.Types, store.ConversationOpened)
}

// reportUnknownEventTypes reports unknown event types ahead of the command's own check, which lists every type.
func reportUnknownEventTypes(c *rest.Request, put *fsm.PutWebhook) {
	if len(put.Types) > int(store.EventCount) {
		return // the command's check reports the length
	}
	for i, name := range put.Types {
		if !new(store.EventFilter).AddType(name) {
			c.AddFieldError(store.FieldError{Pointer: fmt.Sprintf("/types/%d", i), Code: "unknown_value", Detail: events.DescribeUnknownType(name)})
		}
	}
}

const missesLeadsText = "this inbox filter dates from a release that dropped the assignments of form leads, and still drops them; " +
	"to receive them, set include_answers or create the webhook again, once every node is upgraded"

// warnOfMissedLeads is only for writes, because the filter may be intended.
func warnOfMissedLeads(d rest.Applied, put fsm.PutWebhook) []render.WarningView {
	row, _ := d.State.Webhooks.ByID(put.ID)
	if row.Inbox == 0 || !row.Assignments || row.Inclusive {
		return nil
	}
	return []render.WarningView{{Code: "misses_leads", Detail: missesLeadsText}}
}

// encryptWebhookSecret encrypts the client's secret. If there is none, it generates one and returns
// it.
func encryptWebhookSecret(ctx context.Context, a *rest.API, id store.WebhookID, n *fsm.NewWebhookSecret) (made string, err error) {
	if n.Text == "" {
		made = webhook.NewSecret()
		n.Minted, err = a.EncryptSecret(ctx, webhook.SecretScope(id), made)
	} else {
		if _, err := webhook.ParseSecret(n.Text); err != nil {
			return "", rest.ValidationProblem(strictjson.BodyError("/secret", "whsec", err.Error()))
		}
		n.Given, err = a.EncryptSecret(ctx, webhook.SecretScope(id), n.Text)
		n.Text = ""
	}
	if err != nil {
		return "", fmt.Errorf("encrypt webhook secret: %w", err)
	}
	return made, nil
}

// validateWebhookURL rejects a URL that the nodes may not call. It allows an enabled webhook's
// current URL, and any URL for a disabled webhook, so that a webhook can be created before the
// nodes are configured.
func validateWebhookURL(a *rest.API, c fsm.PutWebhook) error {
	target := store.URLWithoutPlaceholders(c.URL)
	if c.Off || c.Validate() != nil || operator.AllowsHost(a, target) {
		return nil // other validation errors are reported on proposal
	}
	if row, ok := a.Cluster.View(0).Webhooks.ByID(c.ID); ok && row.DisabledReason == store.WebhookEnabled && row.URL == c.URL {
		return nil
	}
	return rest.ValidationProblem(strictjson.BodyError("/url", "host_not_allowed", operator.WhyNotAllowed(a, target)))
}

// prepareWebhookUpdate prepares an update of an existing webhook, which keeps its secret unless a
// new one was sent.
func prepareWebhookUpdate(a *rest.API, c *fsm.PutWebhook) error {
	if err := validateWebhookURL(a, *c); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), a.Timeout)
	defer cancel()
	if err := prepareWebhookRequest(ctx, a, c); err != nil || c.Text == "" {
		return err
	}
	_, err := encryptWebhookSecret(ctx, a, c.ID, &c.NewWebhookSecret)
	return err
}

func putWebhook(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := webhookResource.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	if err := validateWebhookURL(a, command); err != nil {
		return rest.Response{}, err
	}
	if err := webhookResource.FillDefaults(a, c, &command); err != nil {
		return rest.Response{}, err
	}
	if err := prepareWebhookRequest(c.Ctx, a, &command); err != nil {
		return rest.Response{}, err
	}
	made, err := encryptWebhookSecret(c.Ctx, a, command.ID, &command.NewWebhookSecret)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (webhookView, error) {
		view, err := renderWebhookWithSecret(d, made, d.Created)
		view.Warnings = append(view.Warnings, warnOfMissedLeads(d, command)...)
		return view, err
	})
}

var rotateWebhookSecretInput = rest.NewCommandInput[fsm.ExchangeWebhookSecret]()

func rotateWebhookSecret(a *rest.API, c *rest.Request) (rest.Response, error) {
	var made string
	var sealing error
	command, err := rotateWebhookSecretInput.Decode(c, func(command *fsm.ExchangeWebhookSecret) {
		made, sealing = encryptWebhookSecret(c.Ctx, a, command.ID, &command.NewWebhookSecret)
	})
	if err = cmp.Or(sealing, err); err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (webhookView, error) { return renderWebhookWithSecret(d, made, true) })
}

// renderWebhookWithSecret renders a webhook with its generated secret. A replay has no secret,
// because the valid one was generated by the original request.
func renderWebhookWithSecret(d rest.Applied, made string, given bool) (webhookView, error) {
	view, err := webhookResource.RenderChanged(d)
	if given && !d.Replayed {
		view.Secret = render.OrNull(made)
	} else if given {
		remedy := "get a new one with POST /v1/webhooks/" + string(view.ID) + "/exchange"
		view.Warnings = append(view.Warnings, d.WarnOfMissingSecret(made, remedy)...)
	}
	return view, err
}

// withHostWarnings wraps an action so that webhooks in its response warn about a disallowed host.
func withHostWarnings(act rest.Action) rest.Action {
	handle := act.Handler
	act.Handler = func(a *rest.API, c *rest.Request) (rest.Response, error) {
		given, err := handle(a, c)
		switch body := given.Body.(type) {
		case webhookView:
			given.Body = body.withHostWarning(a)
		case render.ListView:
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

func (v webhookView) withHostWarning(a *rest.API) webhookView {
	if target := store.URLWithoutPlaceholders(v.URL); !operator.AllowsHost(a, target) {
		detail := "events are not sent to this URL: " + operator.WhyNotAllowed(a, target)
		v.Warnings = append(v.Warnings, render.WarningView{Code: "host_not_allowed", Detail: detail})
	}
	return v
}

// RenderEvent encodes a record as GET /v1/events does. view must be at least as new as rec.
func RenderEvent(view *store.State, rec store.Record) []byte {
	return render.MarshalView(render.ViewEvent(view, rec))
}

// RenderWebhookTestEvent encodes a webhook.test event.
func RenderWebhookTestEvent(view *store.State, row store.Webhook, id string, nowMs int64) []byte {
	subjects := render.EventResources{Webhook: render.OrNull(row.ID)}
	event := render.EventView{
		SpecVersion: "1.0", ID: id, Source: render.EventSource(view), Type: "webhook.test", Time: render.FormatTimestamp(nowMs), Subject: subjects.Subject(),
		Data: render.EventData{Seq: row.Test.Seq, Actor: "system:webhook", EventResources: subjects, EventDetails: render.EventDetails{Tags: []string{}}, Notices: []render.NotifiedAgentView{}},
	}
	if row.Assignments || row.Format.Answers {
		event.AddSampleSubmission(view, row)
	}
	if row.Assignments {
		event.AddSampleAssignment(view, row)
	}
	if row.Owners {
		event.AddSampleOwnership(row)
	}
	return render.MarshalView(event)
}
