package connectors

import (
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// Zendesk is the channel for a Zendesk webhook that either subscribes to ticket, messaging and
// agent events, or is called by triggers with the body that parseTriggerBody reads.
type Zendesk struct {
	noHandshake
	Site string // such as https://example.zendesk.com; if empty, conversations have no URL
}

var zendeskSecret = SecretSetting{"signing_secret", "the webhook's signing secret, shown in the Zendesk Admin Center under Apps and integrations > Webhooks"}

// Secrets implements Channel.
func (Zendesk) Secrets() []SecretSetting { return []SecretSetting{zendeskSecret} }

// Verify implements Channel. The timestamp is signed, but Zendesk does not document whether a
// retry has a new one. Its age is therefore not checked, and replays are detected by Event.Key.
func (Zendesk) Verify(d Delivery, secrets Secrets) error {
	at := d.Header.Get("X-Zendesk-Webhook-Signature-Timestamp")
	return verifyHeader(d, secrets, zendeskSecret, "X-Zendesk-Webhook-Signature", func(secret string) string {
		return encodeBase64(computeHMAC(sha256.New, secret, at, string(d.Body)))
	})
}

type zendeskBody struct {
	ID      looseString `json:"id"`
	Type    looseString `json:"type"`
	Account looseString `json:"account_id"`
	Time    looseString `json:"time"`
	Detail  struct {
		ID        looseString `json:"id"` // ticket id
		Actor     looseString `json:"actor_id"`
		Requester looseString `json:"requester_id"`
		Assignee  looseString `json:"assignee_id"`
		Submitter looseString `json:"submitter_id"`
		Agent     looseString `json:"agent_id"`
		Status    looseString `json:"status"`
		Group     looseString `json:"group_id"`
		Brand     looseString `json:"brand_id"`

		Subject     looseString `json:"subject"`
		Description looseString `json:"description"`
	} `json:"detail"`
	Event struct {
		Current looseString `json:"current"` // the new value

		Comment struct {
			ID     looseString `json:"id"`
			Public *bool       `json:"is_public"`
			Body   looseString `json:"body"`
			Author struct {
				ID    looseString `json:"id"`
				Name  looseString `json:"name"`
				Staff *bool       `json:"is_staff"`
			} `json:"author"`
		} `json:"comment"`

		Actor struct {
			ID   looseString `json:"id"`
			Name looseString `json:"name"`
			Type looseString `json:"type"`
		} `json:"actor"`
		Message struct {
			ID   looseString `json:"id"`
			Body looseString `json:"body"`
		} `json:"message"`

		State   looseString `json:"new_state"`
		Channel looseString `json:"channel"`
	} `json:"event"`
}

// zendeskIgnoredEvents lists the events to ignore, because they are redundant or irrelevant to
// routing.
var zendeskIgnoredEvents = []string{
	"ticket.subject_changed", "ticket.description_changed", "ticket.tags_changed", "ticket.custom_status_changed",
	"ticket.attachment_linked_to_comment", "ticket.next_sla_breach_changed",
}

// ParseEvents implements Channel.
func (z Zendesk) ParseEvents(d Delivery) ([]Event, error) {
	var body zendeskBody
	unknownEvents, err := decodeLoose(d.Body, &body)
	if err != nil {
		return nil, err
	}
	event, subscribed := strings.CutPrefix(string(body.Type), "zen:event-type:")
	if !subscribed {
		typed, err := z.parseTriggerBody(d)
		return append(unknownEvents, typed...), err
	}
	if slices.Contains(zendeskIgnoredEvents, event) {
		return append(unknownEvents, ignoredEvent(store.AsideNotice)), nil
	}
	return append(unknownEvents, z.parseEvent(event, body)...), nil
}

func (z Zendesk) parseEvent(event string, body zendeskBody) []Event {
	e := Event{
		ID: string(body.ID), At: parseTimestamp(body.Time),
		Location: Location{Channel: "zendesk", Account: string(body.Account), Conversation: z.conversation(body.Detail.ID)},
		Customer: Person{ID: zendeskID(body.Detail.Requester)}, Agent: Person{ID: zendeskID(body.Detail.Actor)},
		Ticket: newTicket(string(body.Detail.Status), Person{ID: zendeskID(body.Detail.Assignee)}),
	}
	e.Group, e.Brand = zendeskID(body.Detail.Group), zendeskID(body.Detail.Brand)
	switch event {
	case "ticket.created":
		return []Event{body.createdEvent(e)}
	case "ticket.comment_added":
		return body.commentEvents(e)
	case "messaging_ticket.message_added":
		return []Event{body.messageEvent(e)}
	case "ticket.agent_assignment_changed":
		e.Kind, e.Assignee = AssignmentChanged, Person{ID: zendeskID(body.Event.Current)}
		e.Ticket.Assignee = e.Assignee
		return []Event{e}
	case "ticket.status_changed":
		return []Event{withStatus(e, string(body.Event.Current))}
	case "ticket.soft_deleted", "ticket.permanently_deleted", "ticket.marked_as_spam":
		return []Event{withStatus(e, "deleted")}
	case "ticket.merged":
		return []Event{withStatus(e, "closed")}
	case "ticket.undeleted", "ticket.group_assignment_changed", "ticket.brand_changed":
		return []Event{withStatus(e, string(body.Detail.Status))}
	case "agent.state_changed":
		return []Event{body.availabilityEvent(e)}
	default:
		return []Event{unknownEvent(event)}
	}
}

// createdEvent returns a ticket's first message. If an agent opened the ticket and is its assignee,
// it is a reply. If they opened it for a customer and left it to others, it is a customer
// message.
func (body zendeskBody) createdEvent(e Event) Event {
	submitter := zendeskID(body.Detail.Submitter)
	if submitter != "" && submitter != e.Customer.ID && submitter == zendeskID(body.Detail.Assignee) {
		e.Kind, e.Agent = AgentReply, Person{ID: submitter}
		return e
	}
	e.Kind, e.Agent = Message, Person{}
	e.Content = TextContent(string(body.Detail.Subject), string(body.Detail.Description))
	return e
}

// commentEvents parses a ticket comment. Private comments are ignored.
func (body zendeskBody) commentEvents(e Event) []Event {
	comment := body.Event.Comment
	writer := Person{ID: zendeskID(comment.Author.ID), Name: string(comment.Author.Name)}
	e.ID = string(comment.ID)
	e.Content = TextContent(string(body.Detail.Subject), string(comment.Body))
	switch {
	case comment.Public == nil:
		return []Event{malformedEvent("ticket.comment_added without is_public")}
	case !*comment.Public:
		return []Event{ignoredEvent(store.AsideInternal)}
	case comment.Author.Staff != nil && *comment.Author.Staff:
		e.Kind, e.Agent = AgentReply, writer
	case comment.Author.Staff != nil || writer.ID != "" && writer.ID == e.Customer.ID:
		e.Kind, e.Customer, e.Agent = Message, writer, Person{}
	default:
		return []Event{malformedEvent("ticket.comment_added without is_staff")}
	}
	return []Event{e}
}

// messageEvent parses a chat message, whose customer is identified only by the chat's id.
func (body zendeskBody) messageEvent(e Event) Event {
	writer := Person{ID: string(body.Event.Actor.ID), Name: string(body.Event.Actor.Name)}
	e.ID = string(body.Event.Message.ID)
	e.Content = TextContent("", string(body.Event.Message.Body))
	switch body.Event.Actor.Type {
	case "end_user":
		e.Kind, e.Customer, e.Agent = Message, writer, Person{}
	case "agent":
		e.Kind, e.Agent = AgentReply, writer
	case "trigger", "system":
		e.Kind, e.Agent, e.Automatic = AgentReply, writer, true
	default:
		return unknownEvent("message of " + string(body.Event.Actor.Type))
	}
	return e
}

// zendeskStates maps Zendesk's per-channel agent states to statuses.
var zendeskStates = map[looseString]string{"online": "available", "away": "away", "offline": "unavailable"}

func (body zendeskBody) availabilityEvent(e Event) Event {
	status, known := zendeskStates[body.Event.State]
	if !known {
		return unknownEvent("agent state " + string(body.Event.State))
	}
	e.Kind, e.Status, e.Inbox = AvailabilityChanged, status, string(body.Event.Channel)
	e.Customer, e.Agent = Person{}, Person{ID: zendeskID(body.Detail.Agent)}
	return e
}

// zendeskID returns id, or "" for 0, which means none.
func zendeskID(id looseString) string {
	if id == "0" {
		return ""
	}
	return string(id)
}

func (z Zendesk) conversation(ticket looseString) Conversation {
	if z.Site == "" || ticket == "" {
		return Conversation{ID: string(ticket)}
	}
	return Conversation{string(ticket), joinURL(z.Site, "agent", "tickets", string(ticket))}
}
