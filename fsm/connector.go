package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// The kinds of connector that poll a mailbox.
const (
	IMAPKind         = "imap"
	Microsoft365Kind = "microsoft365"
)

// connectorKinds lists the supported providers.
var connectorKinds = []string{"whatsapp", "twilio", "chatwoot", "intercom", "zendesk", "email", IMAPKind, Microsoft365Kind, "telegram", store.SlackKind, store.SMTPKind, "generic"}

// ConnectorKinds returns the supported providers. whatsapp also covers Messenger and Instagram,
// which share one app.
func ConnectorKinds() []string { return slices.Clone(connectorKinds) }

// dropConnectorSecrets deletes the connector's expired secrets.
func (tx *Tx) dropConnectorSecrets(handle store.ConnectorHandle) {
	row, ok := tx.Connectors.Shown(handle)
	if !ok {
		return
	}
	left := slices.DeleteFunc(slices.Clone(row.Secrets), func(s store.ConnectorSecret) bool { return s.UntilMs != 0 && s.UntilMs <= tx.NowMs })
	if len(left) < len(row.Secrets) {
		row.Secrets = left
		tx.Connectors.Put(row)
	}
}

func connectorEventDetails(c store.Connector) store.Telling {
	return store.Telling{OfThing: store.OfThing{Connector: c.Handle}}
}
