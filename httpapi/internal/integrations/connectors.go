package integrations

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/setupguide"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A connector is an account at a messaging provider. Its secrets are write-only.

var connectorResource = rest.Resource[store.ConnectorID, store.ConnectorHandle, store.Connector, connectorView, fsm.PutConnector]{
	Kind: store.ResourceConnector,
	Rows: func(v *store.State) rest.ResourceTable[store.ConnectorID, store.ConnectorHandle, store.Connector] {
		return v.Connectors
	},
	Key:  func(row store.Connector) (store.ConnectorID, store.ConnectorHandle) { return row.ID, row.Handle },
	View: viewConnector,

	CommandInput: rest.NewCommandInput(validateConnectorValues),
	Computed: []string{
		"secrets_set", "last_event_at", "refusals", "send_failure", "failed_items", "set_aside", "address", "address_from", "polling",
		"captcha",
	},
	Prepare: prepareConnector,
	Visible: rest.CanSeeConnector,
}

func (h *Handlers) connectorRoutes() []rest.Route {
	return append([]rest.Route{
		{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/connectors/{id}", Permission: "connectors.write",
			Action: withWebhookURLs(h.withCaptchaCheck(h.withMailCheck(connectorResource.PutAction()))), RouteDoc: rest.RouteDoc{
				ID: "putConnector", Summary: "Create or replace a connector", Statuses: rest.OKOrCreated,
				Description: "Routes messages from a provider to an inbox. At the provider, set the webhook URL to " +
					"`/v1/connectors/{id}/deliveries`. `secrets` are write-only, and omitted secrets are kept. " +
					"For the kind `smtp`, Rondo then signs in to the mail server, and warns with `mail_check_failed` if it cannot.",
				Rejections: []store.RejectionReason{store.UnknownReference, store.ListFull, store.TooManyConnectors, store.NotPermitted,
					store.UpgradeUnfinished},
				ExamplePath: "/v1/connectors/whatsapp", ExampleBody: `{"name":"WhatsApp","kind":"whatsapp","inbox":"sms"}`,
			}},
		{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/connectors/{id}", Permission: "connectors.write",
			Action: withWebhookURLs(h.withCaptchaCheck(h.withMailCheck(connectorResource.PatchAction()))), RouteDoc: rest.RouteDoc{
				ID: "patchConnector", Summary: "Update a connector",
				Description: rest.PatchText + " When you change a secret, the old value stays valid for one day so that you can update the " +
					"provider. An empty string deletes a secret.",
				Rejections: []store.RejectionReason{store.UnknownReference, store.ListFull, store.Outdated, store.NotPermitted,
					store.UpgradeUnfinished},
				ExamplePath: "/v1/connectors/whatsapp", ExampleBody: `{"name":"WhatsApp, sales"}`,
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/connectors/{id}", Permission: "connectors.read",
			Action: withWebhookURLs(connectorResource.GetAction()), RouteDoc: rest.RouteDoc{
				ID: "getConnector", Summary: "Get a connector",
				Description: "Includes the time of the latest delivery and the reason for the latest rejection. Both can lag by up to a minute.",
				ExamplePath: "/v1/connectors/whatsapp",
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/connectors", Permission: "connectors.read", Query: rest.ListParameters(),
			Action: withWebhookURLs(connectorResource.ListAction()), RouteDoc: rest.RouteDoc{
				ID: "listConnectors", Summary: "List connectors",
				Description: "Returns connectors sorted by id.",
				ExamplePath: "/v1/connectors",
			}},
		{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/connectors/{id}", Permission: "connectors.write",
			Action: withWebhookURLs(rest.CommandAction[fsm.DeleteConnector](renderDeletedConnector)), RouteDoc: rest.RouteDoc{
				ID: "deleteConnector", Summary: "Delete a connector",
				Description: "Further deliveries from the provider are rejected. Existing conversations are kept. Returns the deleted connector.",
				Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
			}},
	}, slices.Concat(h.connectorTestRoutes(), failedItemRoutes, setAsideRoutes, connectorResource.Revisable().Routes("whatsapp"))...)
}

// A connectorView is an account at a messaging provider.
type connectorView struct {
	ID       store.ConnectorID       `json:"id"`
	Name     string                  `json:"name"`
	Kind     string                  `json:"kind"`          // The provider. `whatsapp` also covers Messenger and Instagram.
	Inbox    *string                 `json:"inbox"`         // The id of the inbox that receives the conversations; null for `slack` and `smtp`.
	Opens    bool                    `json:"opens"`         // Whether messages open conversations. If false, the connector only links to conversations opened by other connectors.
	Settings map[string]string       `json:"settings"`      // Provider-specific settings.
	Set      []setSecretView         `json:"secrets_set"`   // The secrets that are set. Their values are never returned.
	LastAt   render.Timestamp        `json:"last_event_at"` // When the latest delivery was accepted, to the minute; null if never.
	Refusals connectorRejectionsView `json:"refusals"`
	// Why the latest assignment message or notification was not sent; null if it was sent.
	SendFailure *sendFailureView `json:"send_failure"`
	// The number of failed items; see `GET /v1/connectors/{id}/failed-items`.
	FailedItems int `json:"failed_items"`
	// How many items became neither a message nor a reply, by reason; see `GET /v1/connectors/{id}/set-aside`. Omitted if there are none.
	SetAside []setAsideCountView `json:"set_aside,omitempty"`
	// The webhook URL to enter at the provider. If it starts with a slash, prefix it with a
	// node's base URL. It is empty for a mailbox that Rondo polls.
	Address string `json:"address"`
	// The source of the URL: `setting` (the connector's settings), `cluster` (the public URL), `sign_in` (the single sign-on
	// redirect URL) or `node` (the responding node's own address, which the provider may not be
	// able to reach).
	AddressFrom string `json:"address_from"`

	// The defaults that the connector has kept from the release that created it. A copy needs them in its `settings`.
	// Omitted if there are none.
	LegacyDefaults map[string]string `json:"legacy_defaults,omitempty"`

	Polling *pollingView `json:"polling"` // The status of polling; null unless the kind is `imap`, `microsoft365` or `ticket_system`.

	// The status of a form's CAPTCHA. Omitted if the connector requires none, and no form of the last 7 days had a token.
	Captcha *captchaView `json:"captcha,omitempty"`

	Revision uint64 `json:"revision"` // Increases with every change to this resource.

	Warnings []render.WarningView `json:"warnings,omitempty"` // Warnings about the change. Omitted if there are none.
}

// A setSecretView is a secret that is set, without its value.
type setSecretView struct {
	Name  string           `json:"name"`
	Since render.Timestamp `json:"since"` // When the value was set.
	Until render.Timestamp `json:"until"` // When a replaced value stops being valid; null for the current value.
}

// connectorRejectionsView is a summary of a connector's rejected deliveries.
type connectorRejectionsView struct {
	Count  uint64           `json:"count"`   // The number of deliveries rejected since the connector was created.
	LastAt render.Timestamp `json:"last_at"` // When the latest delivery was rejected; null if never.
	Reason *string          `json:"reason"`  // The error code of the latest rejection.
	Detail *string          `json:"detail"`  // A human-readable description of the error, and what to do.
}

func (v connectorView) RevisionNumber() uint64 { return v.Revision }

func viewConnector(v *store.State, row store.Connector) connectorView {
	view := connectorView{
		ID: row.ID, Name: row.Name, Kind: row.Kind, Inbox: render.InboxIDOrNull(v, row.Inbox), Opens: !row.Links, Settings: map[string]string{}, Set: []setSecretView{},
		LastAt: render.FormatTimestamp(row.Stats.EventMs), Refusals: connectorRejectionsView{row.Stats.Rejected, render.FormatTimestamp(row.Stats.RejectedMs), render.OrNull(row.Stats.Reason), render.OrNull(row.Stats.Detail)}, SendFailure: viewSendFailure(v, row), FailedItems: v.FailedItems.CountVisible(row.Handle),
		Address: connectorWebhookPath(row.ID), AddressFrom: AddressFromNode,
		Revision: row.Revision, SetAside: viewSetAsideCounts(v, row.Handle), Captcha: viewCaptcha(v, row),
	}
	view.Polling = cmp.Or(viewMailboxPolling(v, row), viewTicketPolling(v, row))
	if row.Kind == fsm.FormKind && !row.LabelsAnswers {
		view.LegacyDefaults = map[string]string{ingest.AnswerKeysSetting: ingest.OriginalKeys}
	}
	if store.ChannelOfNotifierKind(row.Kind) != 0 && row.Setting(store.NotifySetting) == "" {
		view.LegacyDefaults = map[string]string{store.NotifySetting: store.NotifyChosen}
	}
	for _, s := range row.Settings {
		view.Settings[s.Name] = s.Value
	}
	for _, s := range row.Secrets {
		view.Set = append(view.Set, setSecretView{s.Name, render.FormatTimestamp(s.SinceMs), render.FormatTimestamp(s.UntilMs)})
	}
	return view
}

// validateConnectorValues rejects settings and secrets that are invalid for the connector's kind.
// Missing ones are reported only by a test, because some providers reveal a secret only after
// they have the webhook URL.
func validateConnectorValues(c *rest.Request, p *fsm.PutConnector) {
	guide, known := setupguide.ForKind(p.Kind)
	if !known {
		return // the command's Check rejects the kind
	}
	for _, name := range []string{ingest.MappingSetting, helpdesk.DescriptionSetting} {
		var line bytes.Buffer
		if json.Compact(&line, []byte(p.Settings[name])) == nil { // settings must be single-line
			p.Settings[name] = line.String()
		}
	}
	if p.Kind == store.TicketSystemKind && p.Opens != nil && !*p.Opens {
		c.FieldErrors = append(c.FieldErrors, strictjson.BodyError("/opens", "unexpected", "a ticket system always opens conversations; omit it"))
	}
	if p.Kind == store.TicketSystemKind && p.Settings[store.AssignmentsSetting] == "" && setupguide.RequiresAssignments(p.Settings) {
		const detail = "this system is tested only against a mock, so enter compare to change nothing there, or write to assign its tickets"
		c.FieldErrors = append(c.FieldErrors, strictjson.BodyError("/settings/assignments", "required", detail))
	}
	for _, f := range guide.Validate(p.Settings, p.Secrets) {
		code, at := "format", "/settings/"
		if f.Unknown {
			code = "unknown_field"
		}
		if f.Secret {
			at = "/secrets/"
		}
		c.FieldErrors = append(c.FieldErrors, strictjson.BodyError(at+strings.NewReplacer("~", "~0", "/", "~1").Replace(strictjson.TruncateInput(f.Name)), code, f.Message))
	}
}

func prepareConnector(a *rest.API, c *fsm.PutConnector) error {
	if err := checkProjectIsKept(a.Cluster.View(0), c); err != nil {
		return err
	}
	if err := checkCaptchaSetting(a.Cluster.View(0), c); err != nil {
		return err
	}
	return encryptConnectorSecrets(a, c)
}

// encryptConnectorSecrets encrypts the secrets in the command, and lists the inboxes of its mapping.
func encryptConnectorSecrets(a *rest.API, c *fsm.PutConnector) error {
	mapping, _ := connectors.ParseInboxMap(c.Kind, c.Settings[connectors.InboxMapSetting]) // validateConnectorValues has checked it
	c.MappedInboxes = mapping.Inboxes(c.Inbox)
	ctx, cancel := context.WithTimeout(a.Stopping, a.Timeout)
	defer cancel()
	for _, name := range slices.Sorted(maps.Keys(c.Secrets)) {
		named := fsm.NamedEncryptedSecret{Name: name}
		if text := c.Secrets[name]; text != "" {
			var err error
			if named.Sealed, err = a.EncryptSecret(ctx, connectorSecretContext(c.ID, name), text); err != nil {
				return rest.NoEncryptionKeyProblem(err)
			}
		}
		c.Sealed = append(c.Sealed, named)
	}
	c.Secrets = nil
	return nil
}

// connectorSecretContext returns the context that an encrypted secret is bound to. It decrypts in no
// other.
func connectorSecretContext(id store.ConnectorID, name string) string {
	return "connector/" + string(id) + "/" + name
}

// Sources of a connector's public webhook URL.
const (
	AddressFromSetting = "setting"
	AddressFromCluster = "cluster"
	AddressFromSignIn  = "sign_in"
	AddressFromNode    = "node"
)

// AddressSources lists those sources, for the API's description.
var AddressSources = []string{AddressFromSetting, AddressFromCluster, AddressFromSignIn, AddressFromNode}

// publicWebhookURL returns the webhook URL to enter at the provider, and its source. setting is the
// URL in the connector's settings, if any.
func publicWebhookURL(a *rest.API, id store.ConnectorID, setting string, r *http.Request) (address, from string) {
	if setting != "" {
		return setting, AddressFromSetting
	}
	if public := a.Cluster.View(0).Settings.Public.URL; public != "" {
		return public + connectorWebhookPath(id), AddressFromCluster
	}
	if a.Auth.SSO != nil {
		if site, found := strings.CutSuffix(a.Auth.SSO.RedirectURL, openid.CallbackPath); found {
			return site + connectorWebhookPath(id), AddressFromSignIn
		}
	}
	scheme := "http://"
	if rest.NewConnectionInfo(r).Encrypted {
		scheme = "https://"
	}
	return scheme + r.Host + rest.PathPrefix(r) + connectorWebhookPath(id), AddressFromNode
}

// connectorWebhookPath returns a connector's webhook path.
func connectorWebhookPath(id store.ConnectorID) string {
	return strings.Replace(deliveriesPath, "{id}", string(id), 1)
}

// withWebhookURLs wraps an action so that connectors in its response carry their public webhook URL.
func withWebhookURLs(act rest.Action) rest.Action {
	handle := act.Handler
	act.Handler = func(a *rest.API, c *rest.Request) (rest.Response, error) {
		got, err := handle(a, c)
		switch body := got.Body.(type) {
		case connectorView:
			got.Body = body.withWebhookURL(a, c)
		case render.ListView:
			for i, item := range body.Items {
				if one, ok := item.(connectorView); ok {
					body.Items[i] = one.withWebhookURL(a, c)
				}
			}
		}
		return got, err
	}
	return act
}

func (v connectorView) withWebhookURL(a *rest.API, c *rest.Request) connectorView {
	v.Address, v.AddressFrom = publicWebhookURL(a, v.ID, v.Settings[ingest.AddressSetting], c.HTTPRequest)
	if v.Polling != nil && v.Kind != store.TicketSystemKind {
		v.Address = ""
	}
	return v
}
