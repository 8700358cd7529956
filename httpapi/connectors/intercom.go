package connectors

import (
	"cmp"
	"crypto/sha1" // Intercom signs with it
	"net/http"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Intercom is the channel for the webhook of an Intercom app.
type Intercom struct {
	noHandshake
	Site string // base URL, such as https://app.intercom.com; if empty, conversations have a URL only if Intercom sends one
}

var intercomSecret = SecretSetting{"client_secret", "the Client secret, shown in Intercom's Developer Hub under your app's Basic information"}

// Secrets implements Channel.
func (Intercom) Secrets() []SecretSetting { return []SecretSetting{intercomSecret} }

// Handshake implements Channel. Intercom validates an endpoint with an unsigned HEAD request.
func (Intercom) Handshake(d Delivery, _ Secrets) (Response, bool, error) {
	return Response{}, d.Method == http.MethodHead, nil
}

// Verify implements Channel. The signature has no timestamp, so replays are detected by
// Event.Key.
func (Intercom) Verify(d Delivery, secrets Secrets) error {
	return verifyHeader(d, secrets, intercomSecret, "X-Hub-Signature", func(secret string) string {
		return "sha1=" + encodeHex(computeHMAC(sha1.New, secret, string(d.Body)))
	})
}

type intercomBody struct {
	Topic looseString `json:"topic"`
	App   looseString `json:"app_id"`
	ID    looseString `json:"id"` // notification id
	Time  looseString `json:"created_at"`
	Data  struct {
		Item intercomItem `json:"item"`
	} `json:"data"`
}

// An intercomItem is a conversation or, for admin topics, an agent.
type intercomItem struct {
	intercomParty
	Away bool `json:"away_mode_enabled"`

	State     looseString `json:"state"`
	Team      looseString `json:"team_assignee_id"`
	DeletedID looseString `json:"conversation_id"` // replaces id in conversation.deleted

	First    intercomPart  `json:"source"`
	FirstOld intercomPart  `json:"conversation_message"` // used before API version 2.0, like user and assignee
	User     intercomParty `json:"user"`
	Contacts struct {
		List []intercomParty `json:"contacts"`
	} `json:"contacts"`
	Parts struct {
		List []intercomPart `json:"conversation_parts"`
	} `json:"conversation_parts"`
	AssigneeID looseString   `json:"admin_assignee_id"`
	Assignee   intercomParty `json:"assignee"`
	Links      struct {
		Web looseString `json:"conversation_web"`
	} `json:"links"`
}

// An intercomPart is a message or a change in a conversation.
type intercomPart struct {
	ID       looseString   `json:"id"`
	Time     looseString   `json:"created_at"`
	Author   intercomParty `json:"author"`
	Assignee intercomParty `json:"assigned_to"`

	Subject     looseString `json:"subject"` // HTML, like the body
	Body        looseString `json:"body"`
	DeliveredAs looseString `json:"delivered_as"` // of the first part: how the conversation began
}

func (p intercomPart) isCampaign() bool {
	return !p.Author.isCustomer() && (p.DeliveredAs == "automated" || p.DeliveredAs == "campaigns_initiated")
}

type intercomParty struct {
	ID    looseString `json:"id"`
	Type  looseString `json:"type"` // user, lead or contact; admin, team or bot
	Name  looseString `json:"name"`
	Email looseString `json:"email"`
	Phone looseString `json:"phone"`
}

func (p intercomParty) person() Person {
	return Person{string(p.ID), string(p.Name), string(p.Email), string(p.Phone)}
}

func (p intercomParty) isCustomer() bool {
	return slices.Contains([]looseString{"user", "lead", "contact", "visitor"}, p.Type)
}

// intercomIgnoredTopics lists the topics to ignore. ping is the handshake, and notes are internal.
var intercomIgnoredTopics = []string{"ping", "conversation.admin.noted", "conversation.read"}

// intercomStatuses maps topics to conversation statuses.
var intercomStatuses = map[string]string{
	"conversation.admin.closed": "closed", "conversation.admin.opened": "open",
	"conversation.admin.snoozed": "snoozed", "conversation.admin.unsnoozed": "open", "conversation.deleted": "deleted",
}

// ParseEvents implements Channel.
func (c Intercom) ParseEvents(d Delivery) ([]Event, error) {
	var body intercomBody
	unknownEvents, err := decodeLoose(d.Body, &body)
	if err != nil {
		return nil, err
	}
	if slices.Contains(intercomIgnoredTopics, string(body.Topic)) {
		return append(unknownEvents, ignoredEvent(store.AsideNotice)), nil
	}
	return append(unknownEvents, c.parseBody(body)...), nil
}

func (c Intercom) parseBody(body intercomBody) []Event {
	topic, item := string(body.Topic), body.Data.Item
	e := Event{
		ID: string(body.ID), At: parseTimestamp(body.Time), Customer: item.customer(),
		Location: Location{Channel: "intercom", Account: string(body.App), Conversation: c.conversation(body)},
		Ticket:   newTicket(string(item.State), item.assignee()),
	}
	if item.Team != "0" {
		e.Team = string(item.Team)
	}
	switch topic {
	case "conversation.user.created", "conversation.admin.single.created":
		return item.messageEvents(e, item.firstPart())
	case "conversation.user.replied", "conversation.admin.replied", "conversation.operator.replied":
		if len(item.Parts.List) == 0 {
			return []Event{malformedEvent(topic + " without a message")}
		}
		return item.messageEvents(e, item.Parts.List...)
	case "conversation.admin.assigned", "conversation.admin.open.assigned":
		e.Kind, e.Agent, e.Assignee = AssignmentChanged, item.actor(), item.assignee()
		return []Event{e}
	case "admin.away_mode_updated", "admin.logged_in", "admin.logged_out":
		return []Event{{
			Kind: AvailabilityChanged, Change: Change{Status: item.availability(topic)}, Agent: item.person(), ID: e.ID, At: e.At,
			Location: Location{Channel: e.Channel, Account: e.Account},
		}}
	}
	if status, known := intercomStatuses[topic]; known {
		e.Agent = item.actor()
		return []Event{withStatus(e, status)}
	}
	return []Event{unknownEvent(topic)}
}

// messageEvents converts conversation parts to events, each with its author.
func (item intercomItem) messageEvents(e Event, parts ...intercomPart) (events []Event) {
	for _, part := range parts {
		e := e
		e.Kind, e.ID, e.Automatic = AgentReply, string(part.ID), part.Author.Type == "bot" || part.isCampaign()
		if at := parseTimestamp(part.Time); !at.IsZero() {
			e.At = at
		}
		if part.Author.isCustomer() {
			e.Kind, e.Customer = Message, part.Author.person().filledFrom(e.Customer)
			first := item.firstPart()
			e.Content = HTMLContent(htmlText(string(first.Subject)), string(part.Body))
			e.Source.Automatic = first.isCampaign()
		} else {
			e.Agent = part.Author.person()
		}
		events = append(events, e)
	}
	return events
}

func (item intercomItem) firstPart() intercomPart {
	if item.First.ID != "" {
		return item.First
	}
	return item.FirstOld
}

// customer returns the conversation's customer.
func (item intercomItem) customer() Person {
	candidates := append([]intercomParty{item.User, item.firstPart().Author}, item.Contacts.List...)
	for _, party := range candidates {
		if party.ID != "" && party.isCustomer() {
			return party.person()
		}
	}
	return Person{}
}

// actor returns the author of the latest change.
func (item intercomItem) actor() Person {
	if len(item.Parts.List) == 0 {
		return Person{}
	}
	return item.Parts.List[len(item.Parts.List)-1].Author.person()
}

// assignee returns the assigned agent. A team assignee counts as unassigned.
func (item intercomItem) assignee() Person {
	candidates := []intercomParty{item.Assignee}
	for _, part := range item.Parts.List {
		candidates = append(candidates, part.Assignee, part.Author)
	}
	for _, party := range candidates {
		if party.Type == "admin" && party.ID != "" && party.ID == cmp.Or(item.AssigneeID, item.Assignee.ID) {
			return party.person()
		}
	}
	if item.AssigneeID == "0" {
		return Person{}
	}
	return Person{ID: string(item.AssigneeID)}
}

func (item intercomItem) availability(topic string) string {
	switch {
	case topic == "admin.logged_out":
		return "unavailable"
	case item.Away:
		return "away"
	default:
		return "available"
	}
}

func (c Intercom) conversation(body intercomBody) Conversation {
	id, address := string(cmp.Or(body.Data.Item.ID, body.Data.Item.DeletedID)), ""
	if c.Site != "" && id != "" {
		address = joinURL(c.Site, "a", "apps", string(body.App), "conversations", id)
	}
	return Conversation{id, cmp.Or(string(body.Data.Item.Links.Web), address)}
}
