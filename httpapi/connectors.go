package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/setupguide"
)

// A connector is an account at a messaging provider. Its secrets are write-only.

var connectorResource = resource[store.ConnectorID, store.ConnectorHandle, store.Connector, connectorView, fsm.PutConnector]{
	kind: store.NounConnector,
	rows: func(v *store.State) resourceTable[store.ConnectorID, store.ConnectorHandle, store.Connector] {
		return v.Connectors
	},
	key:  func(row store.Connector) (store.ConnectorID, store.ConnectorHandle) { return row.ID, row.Handle },
	view: viewConnector,

	commandInput: newCommandInput(validateConnectorValues),
	computed:     []string{"secrets_set", "last_event_at", "refusals", "send_failure", "failed_items", "address", "address_from", "polling"},
	prepare:      encryptConnectorSecrets,
	visible:      canSeeConnector,
}

var connectorRoutes = append([]route{
	{kindWrite, "PUT", "/v1/connectors/{id}", "connectors.write", nil, withWebhookURLs(connectorResource.putAction()), routeDoc{
		id: "putConnector", summary: "Create or replace a connector", statuses: okOrCreated,
		description: "Routes messages from a provider to an inbox. At the provider, set the webhook URL to " +
			"`/v1/connectors/{id}/deliveries`. `secrets` are write-only, and omitted secrets are kept.",
		rejections:  []store.Reason{store.UnknownReference, store.ListFull, store.TooManyConnectors, store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/connectors/whatsapp", exampleBody: `{"name":"WhatsApp","kind":"whatsapp","inbox":"sms"}`,
	}},
	{kindWrite, "PATCH", "/v1/connectors/{id}", "connectors.write", nil, withWebhookURLs(connectorResource.patchAction()), routeDoc{
		id: "patchConnector", summary: "Update a connector",
		description: patchText + " When you change a secret, the old value stays valid for one day so that you can update the provider. An empty string deletes a secret.",
		rejections:  []store.Reason{store.UnknownReference, store.ListFull, store.Outdated, store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/connectors/whatsapp", exampleBody: `{"name":"WhatsApp, sales"}`,
	}},
	{kindRead, "GET", "/v1/connectors/{id}", "connectors.read", nil, withWebhookURLs(connectorResource.getAction()), routeDoc{
		id: "getConnector", summary: "Get a connector",
		description: "Includes the time of the latest delivery and the reason for the latest rejection. Both can lag by up to a minute.",
		examplePath: "/v1/connectors/whatsapp",
	}},
	{kindRead, "GET", "/v1/connectors", "connectors.read", listParameters(), withWebhookURLs(connectorResource.listAction()), routeDoc{
		id: "listConnectors", summary: "List connectors",
		description: "Returns connectors sorted by id.",
		examplePath: "/v1/connectors",
	}},
	{kindWrite, "DELETE", "/v1/connectors/{id}", "connectors.write", nil, withWebhookURLs(commandAction[fsm.DeleteConnector](connectorResource.renderChanged)), routeDoc{
		id: "deleteConnector", summary: "Delete a connector",
		description: "Further deliveries from the provider are rejected. Existing conversations are kept. Returns the deleted connector.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
	}},
}, slices.Concat(connectorTestRoutes, failedItemRoutes, connectorResource.revisable().routes("whatsapp"))...)

// A connectorView is an account at a messaging provider.
type connectorView struct {
	ID       store.ConnectorID       `json:"id"`
	Name     string                  `json:"name"`
	Kind     string                  `json:"kind"`          // The provider. `whatsapp` also covers Messenger and Instagram.
	Inbox    *string                 `json:"inbox"`         // The id of the inbox that receives the conversations; null for `slack` and `smtp`.
	Opens    bool                    `json:"opens"`         // Whether messages open conversations. If false, the connector only links to conversations opened by other connectors.
	Settings map[string]string       `json:"settings"`      // Provider-specific settings.
	Set      []setSecretView         `json:"secrets_set"`   // The secrets that are set. Their values are never returned.
	LastAt   timestamp               `json:"last_event_at"` // When the latest delivery was accepted, to the minute; null if never.
	Refusals connectorRejectionsView `json:"refusals"`
	// Why the latest assignment message or notification was not sent; null if it was sent.
	SendFailure *sendFailureView `json:"send_failure"`
	// The number of failed items; see `GET /v1/connectors/{id}/failed-items`.
	FailedItems int `json:"failed_items"`
	// The webhook URL to enter at the provider. If it starts with a slash, prefix it with a
	// node's base URL. It is empty for a mailbox that Rondo polls.
	Address string `json:"address"`
	// The source of the URL: `setting` (the connector's settings), `sign_in` (the single sign-on
	// redirect URL) or `node` (the responding node's own address, which the provider may not be
	// able to reach).
	AddressFrom string `json:"address_from"`

	Polling *pollingView `json:"polling"` // The status of the mailbox; null unless the kind is `imap` or `microsoft365`.

	Revision uint64 `json:"revision"` // Increases with every change to this resource.
}

// A setSecretView is a secret that is set, without its value.
type setSecretView struct {
	Name  string    `json:"name"`
	Since timestamp `json:"since"` // When the value was set.
	Until timestamp `json:"until"` // When a replaced value stops being valid; null for the current value.
}

// connectorRejectionsView is a summary of a connector's rejected deliveries.
type connectorRejectionsView struct {
	Count  uint64    `json:"count"`   // The number of deliveries rejected since the connector was created.
	LastAt timestamp `json:"last_at"` // When the latest delivery was rejected; null if never.
	Reason *string   `json:"reason"`  // The error code of the latest rejection.
	Detail *string   `json:"detail"`  // A human-readable description of the error, and what to do.
}

func (v connectorView) revisionNumber() uint64 { return v.Revision }

func viewConnector(v *store.State, row store.Connector) connectorView {
	view := connectorView{
		ID: row.ID, Name: row.Name, Kind: row.Kind, Inbox: inboxName(v, row.Inbox), Opens: !row.Links, Settings: map[string]string{}, Set: []setSecretView{},
		LastAt: formatTimestamp(row.News.EventMs), Refusals: connectorRejectionsView{row.News.Refused, formatTimestamp(row.News.RefusedMs), orNull(row.News.Reason), orNull(row.News.Detail)}, SendFailure: viewSendFailure(v, row), FailedItems: v.FailedItems.CountShown(row.Handle),
		Address: connectorWebhookPath(row.ID), AddressFrom: addressFromNode,
		Revision: row.Revision,
	}
	view.Polling = viewPolling(v, row)
	for _, s := range row.Settings {
		view.Settings[s.Name] = s.Value
	}
	for _, s := range row.Secrets {
		view.Set = append(view.Set, setSecretView{s.Name, formatTimestamp(s.SinceMs), formatTimestamp(s.UntilMs)})
	}
	return view
}

// validateConnectorValues rejects settings and secrets that are invalid for the connector's kind.
// Missing ones are reported only by a test, because some providers reveal a secret only after
// they have the webhook URL.
func validateConnectorValues(c *request, p *fsm.PutConnector) {
	guide, known := setupguide.To(p.Kind)
	if !known {
		return // the command's Check rejects the kind
	}
	if mapping := []byte(p.Settings[ingest.MappingSetting]); json.Valid(mapping) { // settings must be single-line
		var line bytes.Buffer
		_ = json.Compact(&line, mapping)
		p.Settings[ingest.MappingSetting] = line.String()
	}
	for _, f := range guide.Check(p.Settings, p.Secrets) {
		code, at := "format", "/settings/"
		if f.Unknown {
			code = "unknown_field"
		}
		if f.Secret {
			at = "/secrets/"
		}
		c.fieldErrors = append(c.fieldErrors, bodyError(at+strings.NewReplacer("~", "~0", "/", "~1").Replace(truncateInput(f.Name)), code, f.Says))
	}
}

// encryptConnectorSecrets encrypts the secrets in the command, and lists the inboxes of its mapping.
func encryptConnectorSecrets(a *api, c *fsm.PutConnector) error {
	mapping, _ := connectors.ParseInboxMap(c.Kind, c.Settings[connectors.InboxMapSetting]) // validateConnectorValues has checked it
	c.Mapped = mapping.Inboxes(c.Inbox)
	ctx, cancel := context.WithTimeout(a.stopping, a.timeout)
	defer cancel()
	for _, name := range slices.Sorted(maps.Keys(c.Secrets)) {
		named := fsm.NamedSealed{Name: name}
		if text := c.Secrets[name]; text != "" {
			var err error
			if named.Sealed, err = a.encryptSecret(ctx, connectorSecretContext(c.ID, name), text); err != nil {
				return noEncryptionKeyProblem(err)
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

const codeNoSecretKey = "no_secret_key"

// noEncryptionKeyProblem reports that this node cannot encrypt secrets.
func noEncryptionKeyProblem(err error) *problem {
	p := newProblem(http.StatusServiceUnavailable, codeNoSecretKey, unavailableTitle(codeNoSecretKey), "this node cannot encrypt secrets: "+err.Error())
	p.body.retryInfo = &retryInfo{Outcome: outcomeRejected}
	return p
}
