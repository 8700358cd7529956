package connectors

import "cmp"

// parseTriggerBody parses the body sent by a trigger. It has no timestamp or message id, so the
// event uses the invocation id, which is stable across retries.
func (z Zendesk) parseTriggerBody(d Delivery) ([]Event, error) {
	var body struct {
		Kind        looseString `json:"rondo"`
		Ticket      looseString `json:"ticket"`
		Group       looseString `json:"group"`
		Brand       looseString `json:"brand"`
		Requester   looseString `json:"requester"`
		Email       looseString `json:"email"`
		Phone       looseString `json:"phone"`
		Writer      looseString `json:"writer"`
		WriterEmail looseString `json:"writer_email"`
	}
	unknownEvents, err := decodeLoose(d.Body, &body)
	if err != nil {
		return nil, err
	}
	invocationID := d.Header.Get("X-Zendesk-Webhook-Invocation-Id")
	signed := hashParts(d.Header.Get("X-Zendesk-Webhook-Signature-Timestamp"), string(d.Body))
	e := Event{
		ID: cmp.Or(invocationID, signed), Location: Location{Channel: "zendesk", Group: string(body.Group), Brand: string(body.Brand), Conversation: z.conversation(body.Ticket)},
		Customer: Person{ID: string(body.Requester), Email: string(body.Email), Phone: string(body.Phone)},
	}
	switch body.Kind {
	case "message":
		e.Kind = Message
	case "answer":
		e.Kind, e.Agent = AgentReply, Person{ID: string(body.Writer), Email: string(body.WriterEmail)}
	default:
		e = malformedEvent("the body of a trigger that is not the template")
	}
	return append(unknownEvents, e), nil
}
