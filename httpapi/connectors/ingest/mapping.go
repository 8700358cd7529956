package ingest

import (
	"maps"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// withMappedInbox returns c with the inbox that its mapping selects for e. inside is false if the
// mapping excludes e. An event that does not say where it is from, such as a reply in a known
// thread, belongs to its linked conversation.
func withMappedInbox(v *store.State, c store.Connector, e connectors.Event) (mapped store.Connector, included bool) {
	m, err := connectors.ParseInboxMap(c.Kind, c.Setting(connectors.InboxMapSetting))
	if err != nil {
		return c, false // the API rejects such a setting
	}
	if len(m) > 0 && e.Ticket.Status == "" && len(attributesOf(c, e)) == 0 {
		if row, linked := linkedConversation(v, c, e); linked {
			c.Inbox = row.Inbox
			return c, true
		}
	}
	id, included := m.Inbox(e)
	if id != "" {
		inbox, _ := v.Inboxes.ByID(id)
		c.Inbox = inbox.Handle // 0 if the inbox was removed
	}
	return c, included
}

// IsExcludedByMapping reports whether the connector's mapping makes it ignore e.
func IsExcludedByMapping(v *store.State, c store.Connector, e connectors.Event) bool {
	_, included := withMappedInbox(v, c, e)
	return !included
}

// attributesOf returns the attributes for a conversation that e opens.
func attributesOf(c store.Connector, e connectors.Event) map[string]string {
	attributes := e.Attributes(c.Kind)
	maps.DeleteFunc(attributes, func(_, value string) bool { return value == "" })
	return attributes
}

// commandAttributes is attributesOf for a command, which can carry attributes only from
// feature.HelpDeskTickets.
func commandAttributes(v *store.State, c store.Connector, e connectors.Event) map[string]string {
	if attributes := e.Source.AddTo(attributesOf(c, e)); len(attributes) > 0 && v.Has(feature.HelpDeskTickets) {
		return attributes
	}
	return nil
}
