package connectors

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
	default:
		return e, false
	}
	customer.sanitize()
	e.Customer = customer
	return e, true
}
