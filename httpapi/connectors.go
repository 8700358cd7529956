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

var providers = noun[store.ConnectorID, store.ConnectorHandle, store.Connector, connectorView, fsm.PutConnector]{
	kind: store.NounConnector,
	rows: func(v *store.State) table[store.ConnectorID, store.ConnectorHandle, store.Connector] {
		return v.Connectors
	},
	key:  func(row store.Connector) (store.ConnectorID, store.ConnectorHandle) { return row.ID, row.Handle },
	view: viewConnector,

	input:    inputOf(refuseWrongValues),
	computed: []string{"secrets_set", "last_event_at", "refusals", "send_failure", "failed_items", "address", "address_from", "polling"},
	prepare:  sealConnector,
	usable:   seesConnector,
}

var connectorRoutes = append([]route{
	{writes, "PUT", "/v1/connectors/{id}", "connectors.write", nil, addressed(providers.put()), doc{
		id: "putConnector", summary: "Create or replace a connector", answers: okOrCreated,
		about: "Routes messages from a provider to an inbox. At the provider, set the webhook URL to " +
			"`/v1/connectors/{id}/deliveries`. `secrets` are write-only, and omitted secrets are kept.",
		refusals: []store.Reason{store.UnknownReference, store.ListFull, store.TooManyConnectors, store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/connectors/whatsapp", sent: `{"name":"WhatsApp","kind":"whatsapp","inbox":"sms"}`,
	}},
	{writes, "PATCH", "/v1/connectors/{id}", "connectors.write", nil, addressed(providers.patch()), doc{
		id: "patchConnector", summary: "Update a connector",
		about:    patchText + " When you change a secret, the old value stays valid for one day so that you can update the provider. An empty string deletes a secret.",
		refusals: []store.Reason{store.UnknownReference, store.ListFull, store.Outdated, store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/connectors/whatsapp", sent: `{"name":"WhatsApp, sales"}`,
	}},
	{reads, "GET", "/v1/connectors/{id}", "connectors.read", nil, addressed(providers.get()), doc{
		id: "getConnector", summary: "Get a connector",
		about: "Includes the time of the latest delivery and the reason for the latest rejection. Both can lag by up to a minute.",
		call:  "/v1/connectors/whatsapp",
	}},
	{reads, "GET", "/v1/connectors", "connectors.read", listing(), addressed(providers.list()), doc{
		id: "listConnectors", summary: "List connectors",
		about: "Returns connectors sorted by id.",
		call:  "/v1/connectors",
	}},
	{writes, "DELETE", "/v1/connectors/{id}", "connectors.write", nil, addressed(does[fsm.DeleteConnector](providers.changed)), doc{
		id: "deleteConnector", summary: "Delete a connector",
		about:    "Further deliveries from the provider are rejected. Existing conversations are kept. Returns the deleted connector.",
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
	}},
}, slices.Concat(connectorTrialRoutes, failedItemRoutes, providers.revisable().routes("whatsapp"))...)

// A connectorView is an account at a messaging provider.
type connectorView struct {
	ID       store.ConnectorID     `json:"id"`
	Name     string                `json:"name"`
	Kind     string                `json:"kind"`          // The provider. `whatsapp` also covers Messenger and Instagram.
	Inbox    *string               `json:"inbox"`         // The id of the inbox that receives the conversations; null for `slack` and `smtp`.
	Opens    bool                  `json:"opens"`         // Whether messages open conversations. If false, the connector only links to conversations opened by other connectors.
	Settings map[string]string     `json:"settings"`      // Provider-specific settings.
	Set      []setSecretView       `json:"secrets_set"`   // The secrets that are set. Their values are never returned.
	LastAt   moment                `json:"last_event_at"` // When the latest delivery was accepted, to the minute; null if never.
	Refusals connectorRefusalsView `json:"refusals"`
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
	Name  string `json:"name"`
	Since moment `json:"since"` // When the value was set.
	Until moment `json:"until"` // When a replaced value stops being valid; null for the current value.
}

// connectorRefusalsView is a summary of a connector's rejected deliveries.
type connectorRefusalsView struct {
	Count  uint64  `json:"count"`   // The number of deliveries rejected since the connector was created.
	LastAt moment  `json:"last_at"` // When the latest delivery was rejected; null if never.
	Reason *string `json:"reason"`  // The error code of the latest rejection.
	Detail *string `json:"detail"`  // A human-readable description of the error, and what to do.
}

func (v connectorView) version() uint64 { return v.Revision }

func viewConnector(v *store.State, row store.Connector) connectorView {
	view := connectorView{
		ID: row.ID, Name: row.Name, Kind: row.Kind, Inbox: inboxName(v, row.Inbox), Opens: !row.Links, Settings: map[string]string{}, Set: []setSecretView{},
		LastAt: momentOf(row.News.EventMs), Refusals: connectorRefusalsView{row.News.Refused, momentOf(row.News.RefusedMs), orNull(row.News.Reason), orNull(row.News.Detail)}, SendFailure: viewSendFailure(v, row), FailedItems: v.FailedItems.CountShown(row.Handle),
		Address: deliveriesOf(row.ID), AddressFrom: addressOfNode,
		Revision: row.Revision,
	}
	view.Polling = viewPolling(v, row)
	for _, s := range row.Settings {
		view.Settings[s.Name] = s.Value
	}
	for _, s := range row.Secrets {
		view.Set = append(view.Set, setSecretView{s.Name, momentOf(s.SinceMs), momentOf(s.UntilMs)})
	}
	return view
}

// refuseWrongValues rejects settings and secrets that are invalid for the connector's kind.
// Missing ones are reported only by a test, because some providers reveal a secret only after
// they have the webhook URL.
func refuseWrongValues(c *call, p *fsm.PutConnector) {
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
		c.fieldErrors = append(c.fieldErrors, inBody(at+strings.NewReplacer("~", "~0", "/", "~1").Replace(clip(f.Name)), code, f.Says))
	}
}

// sealConnector encrypts the secrets in the command, and lists the inboxes of its mapping.
func sealConnector(a *api, c *fsm.PutConnector) error {
	mapping, _ := connectors.ParseInboxMap(c.Kind, c.Settings[connectors.InboxMapSetting]) // refuseWrongValues has checked it
	c.Mapped = mapping.Inboxes(c.Inbox)
	ctx, cancel := context.WithTimeout(a.stopping, a.timeout)
	defer cancel()
	for _, name := range slices.Sorted(maps.Keys(c.Secrets)) {
		named := fsm.NamedSealed{Name: name}
		if text := c.Secrets[name]; text != "" {
			var err error
			if named.Sealed, err = a.seal(ctx, connectorPlace(c.ID, name), text); err != nil {
				return noSecretKey(err)
			}
		}
		c.Sealed = append(c.Sealed, named)
	}
	c.Secrets = nil
	return nil
}

// connectorPlace returns the context that an encrypted secret is bound to. It decrypts in no
// other.
func connectorPlace(id store.ConnectorID, name string) string {
	return "connector/" + string(id) + "/" + name
}

const codeNoSecretKey = "no_secret_key"

// noSecretKey reports that this node cannot encrypt secrets.
func noSecretKey(err error) *problem {
	p := newProblem(http.StatusServiceUnavailable, codeNoSecretKey, unavailableTitle(codeNoSecretKey), "this node cannot encrypt secrets: "+err.Error())
	p.body.retrial = &retrial{Outcome: outcomeRejected}
	return p
}
