package connectors

import (
	"net/http"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// ReceiveResult is the result of a delivery. A handshake has no events, and neither has a ticket system's delivery.
type ReceiveResult struct {
	Response Response // send with status 200 once the events are committed
	Events   []Event
}

// Receive verifies and parses a delivery. Any error is a *Rejection.
func Receive(channel Channel, d Delivery, secrets Secrets) (ReceiveResult, error) {
	response, isHandshake, err := channel.Handshake(d, secrets)
	if err != nil || isHandshake {
		return ReceiveResult{Response: response}, err
	}
	if d.Method != http.MethodPost {
		return ReceiveResult{}, reject(WrongMethod, "the request method is not POST: select POST in the provider's webhook settings")
	}
	if err := channel.Verify(d, secrets); err != nil {
		return ReceiveResult{}, err
	}
	events, err := channel.ParseEvents(d)
	if err != nil {
		return ReceiveResult{}, err
	}
	if _, asksForPoll := channel.(TicketSystem); len(events) == 0 && !asksForPoll {
		events = []Event{ignoredEvent(store.AsideNotice)} // such as a changed label, or a field that the provider has added
	}
	return ReceiveResult{channel.Acknowledgement(), sanitizeEvents(events)}, nil
}

// ParseFetchedDelivery parses a missed delivery that was retrieved through the provider's API and so needs no
// verification. Any error is a *Rejection.
func ParseFetchedDelivery(channel Channel, body []byte, at time.Time) ([]Event, error) {
	events, err := channel.ParseEvents(Delivery{Body: body, At: at})
	if err != nil {
		return nil, err //nolint:wrapcheck // a Rejection says all
	}
	isCountedOnly := func(e Event) bool { return e.Kind == Ignored && !e.Reason.IsListed() } // its webhook may have been counted
	return slices.DeleteFunc(sanitizeEvents(events), isCountedOnly), nil
}

// EventFromListing converts a conversation from a help desk's API to the event that its webhook would
// produce, so that both have the same ids and addresses. status and assignee are in the help
// desk's terms. ok is false if from is not a help desk.
func EventFromListing(from Channel, at Location, customer Person, status, assignee string) (e Event, ok bool) {
	id := looseString(at.Conversation.ID)
	e.Location, e.Ticket = at, newTicket(status, Person{ID: assignee})
	switch desk := from.(type) {
	case Chatwoot:
		e.Channel, e.Conversation = "chatwoot", desk.conversation(looseString(at.Account), id)
		e.Ticket = chatwootTicket(status, Person{ID: assignee})
	case Intercom:
		var body intercomBody
		body.App, body.Data.Item.ID = looseString(at.Account), id
		e.Channel, e.Conversation = "intercom", desk.conversation(body)
	case Zendesk:
		e.Channel, e.Conversation = "zendesk", desk.conversation(id)
	case TicketSystem:
		e.Channel = store.TicketSystemKind
	default:
		return e, false
	}
	customer.sanitize()
	e.Customer = customer
	return e, true
}
