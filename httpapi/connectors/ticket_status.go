package connectors

import (
	"net/url"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// statuses maps help desk conversation statuses to ticket statuses. Zendesk's pending and hold
// wait for the customer and for a third party; for Chatwoot's pending, see chatwootTicket.
var statuses = map[string]string{
	"open": store.TicketOpen, "new": store.TicketOpen,
	"pending": store.TicketSnoozed, "hold": store.TicketSnoozed, "snoozed": store.TicketSnoozed,
	"resolved": store.TicketClosed, "solved": store.TicketClosed, "closed": store.TicketClosed, "archived": store.TicketClosed,
	"deleted": store.TicketDeleted, "scrubbed": store.TicketDeleted,
}

// newTicket returns a ticket's state. Its Status is "" if word is not recognised.
func newTicket(providerStatus string, assignee Person) Ticket {
	return Ticket{Status: statuses[strings.ToLower(providerStatus)], Assignee: assignee}
}

// withStatus returns e as a StatusChanged event, or an Unknown event if word is not recognised.
func withStatus(e Event, providerStatus string) Event {
	status, known := statuses[strings.ToLower(providerStatus)]
	if !known {
		return unknownEvent("status " + providerStatus)
	}
	e.Kind, e.Status = StatusChanged, status
	return e
}

// joinURL joins parts to site as escaped path segments.
func joinURL(site string, parts ...string) string {
	address := strings.TrimRight(site, "/")
	for _, part := range parts {
		address += "/" + url.PathEscape(part)
	}
	return address
}
