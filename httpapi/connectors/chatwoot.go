package connectors

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Chatwoot is the channel for account, inbox and agent bot webhooks of Chatwoot. Chatwoot does
// not retry, so rejected or lost deliveries must be fetched through its API.
type Chatwoot struct {
	noHandshake
	Site string // base URL, such as https://chat.example.com; if empty, conversations have no URL
}

var (
	chatwootSecret = SecretSetting{"webhook_secret", "the webhook secret, shown in Chatwoot under Settings > Integrations > Webhooks"}
	chatwootToken  = SecretSetting{urlTokenName, "a long random token, and append it as ?token= to the webhook URL in Chatwoot; needed only for servers and macros that do not sign requests"}
)

// Secrets implements Channel. Either secret is sufficient.
func (Chatwoot) Secrets() []SecretSetting { return []SecretSetting{chatwootSecret, chatwootToken} }

// Verify implements Channel. A signed request must have a valid signature. An unsigned one must
// carry the token, if a token is set.
func (Chatwoot) Verify(d Delivery, secrets Secrets) error {
	const header, timeHeader = "X-Chatwoot-Signature", "X-Chatwoot-Timestamp"
	signed, hasToken := d.Header.Get(header) != "", len(secrets.valuesOf(chatwootToken)) > 0
	if hasToken && (!signed || len(secrets.valuesOf(chatwootSecret)) == 0) {
		return verifyToken(d, secrets, chatwootToken)
	}
	if !signed && len(secrets.valuesOf(chatwootSecret)) > 0 {
		return reject(NotSigned, "the %s header is missing: older servers and macros do not sign requests; for those, set %s to %s", header, chatwootToken.Name, chatwootToken.Where)
	}
	at := d.Header.Get(timeHeader)
	err := verifyHeader(d, secrets, chatwootSecret, header, func(secret string) string {
		return "sha256=" + encodeHex(computeHMAC(sha256.New, secret, at, ".", string(d.Body)))
	})
	if err != nil {
		return err
	}
	return verifyTimestamp(d.Header, timeHeader, d.At)
}

// A chatwootBody is a message webhook. For a conversation change, only Event is used.
type chatwootBody struct {
	Event   looseString   `json:"event"`
	ID      looseString   `json:"id"`
	Account chatwootParty `json:"account"`
	Inbox   chatwootParty `json:"inbox"`
	Type    looseString   `json:"message_type"`
	Private bool          `json:"private"`
	Content looseString   `json:"content"`
	Time    looseString   `json:"created_at"`
	chatwootSenders
	Conversation chatwootConversation `json:"conversation"`
	Attributes   struct {
		Rule  looseString `json:"automation_rule_id"`
		Email looseObject `json:"email"`
		Echo  any         `json:"external_echo"` // sent from the channel's own app
	} `json:"content_attributes"`
	Additional struct {
		Campaign looseString `json:"campaign_id"`
	} `json:"additional_attributes"`
}

// isFromPerson reports whether a person wrote an outgoing message, by Chatwoot's own definition. An
// integration such as Dialogflow has no sender, and older servers give a user no type.
func (b chatwootBody) isFromPerson() bool {
	isUser := b.Sender.Type == "user" || b.Sender.Type == "" && b.Sender != chatwootParty{}
	return (isUser || b.Attributes.Echo == true) && b.Attributes.Rule == "" && b.Additional.Campaign == ""
}

// chatwootSenders holds the sender and, on older servers, the customer.
type chatwootSenders struct {
	Sender  chatwootParty `json:"sender"`
	Contact chatwootParty `json:"contact"`
}

type chatwootConversation struct {
	ID       looseString `json:"id"` // the display id
	InboxID  looseString `json:"inbox_id"`
	Status   looseString `json:"status"`
	Updated  looseString `json:"updated_at"`
	Details  looseObject `json:"additional_attributes"`
	Messages []struct {
		AccountID looseString `json:"account_id"`
	} `json:"messages"`
	Meta struct {
		Sender   chatwootParty `json:"sender"`
		Assignee chatwootParty `json:"assignee"`
		Team     chatwootParty `json:"team"`

		AssigneeType looseString `json:"assignee_type"` // User, or the class of a bot
	} `json:"meta"`
}

func (c chatwootConversation) ticket() Ticket {
	if c.Meta.Assignee.isBot() || c.Meta.AssigneeType != "" && c.Meta.AssigneeType != "User" {
		return chatwootTicket(string(c.Status), Person{})
	}
	return chatwootTicket(string(c.Status), c.Meta.Assignee.person())
}

// chatwootTicket tells the two uses of pending apart: a bot has the conversation, or its
// assignee has marked it as waiting. A conversation that reopens for the bot keeps its assignee, so only its
// previous status can tell; see fsm.Ticket.StatusAfter.
func chatwootTicket(status string, assignee Person) Ticket {
	if status == "pending" && assignee.ID == "" {
		return Ticket{Status: store.TicketPending}
	}
	ticket := newTicket(status, assignee)
	ticket.MayBeWithBot = status == "pending"
	return ticket
}

// A chatwootParty is a person, an account or an inbox.
type chatwootParty struct {
	ID    looseString `json:"id"`
	Name  looseString `json:"name"`
	Email looseString `json:"email"`
	Phone looseString `json:"phone_number"`
	Type  looseString `json:"type"` // user, agent_bot, captain_assistant or contact
}

func (p chatwootParty) isBot() bool { return p.Type == "agent_bot" || p.Type == "captain_assistant" }

func (p chatwootParty) person() Person {
	return Person{string(p.ID), string(p.Name), string(p.Email), string(p.Phone)}
}

// chatwootIgnoredEvents lists the events to ignore. A new conversation also produces a message event.
var chatwootIgnoredEvents = []looseString{
	"conversation_created", "message_updated", "conversation_typing_on", "conversation_typing_off", "webwidget_triggered",
	"contact_created", "contact_updated", "inbox_created", "inbox_updated",
}

// ParseEvents implements Channel.
func (c Chatwoot) ParseEvents(d Delivery) ([]Event, error) {
	var body chatwootBody
	unknownEvents, err := decodeLoose(d.Body, &body)
	if err != nil {
		return nil, err
	}
	switch body.Event {
	case "message_created":
		return append(unknownEvents, c.parseMessage(body)...), nil
	case "conversation_updated", "conversation_status_changed":
		changes, err := c.parseChanges(body.Event, d.Body)
		return append(unknownEvents, changes...), err
	}
	if slices.Contains(chatwootIgnoredEvents, body.Event) {
		return append(unknownEvents, ignoredEvent(store.AsideNotice)), nil
	}
	return append(unknownEvents, unknownEvent(string(body.Event))), nil
}

// messageContent returns what the customer wrote. In Chatwoot's terms, "quoted" is an email without its quotations.
func (body chatwootBody) messageContent() *Content {
	email := body.Attributes.Email
	subject := cmp.Or(email.text("subject"), body.Conversation.Details.text("mail_subject"))
	if hasForwardPrefix(email.text("subject")) {
		return TextContent(subject, cmp.Or(email.text("text_content", "full"), string(body.Content)))
	}
	return TextContent(subject, cmp.Or(email.text("text_content", "quoted"), email.text("html_content", "quoted"), string(body.Content)))
}

// parseMessage parses a message. Its type is a string or, on some servers, a number.
func (c Chatwoot) parseMessage(body chatwootBody) []Event {
	e := Event{
		ID: string(body.ID), At: parseTimestamp(body.Time),
		Location: c.location(body.Account.ID, body.Inbox.ID, body.Conversation), Ticket: body.Conversation.ticket(),
	}
	switch body.Type {
	case "incoming", "0":
		e.Kind = Message
		e.Content = body.messageContent()
		e.Customer = firstPerson(body.Conversation.Meta.Sender, body.Sender, body.Contact)
	case "outgoing", "1":
		e.Kind = AgentReply
		e.Customer = firstPerson(body.Conversation.Meta.Sender, body.Contact)
		e.Agent = body.Sender.person()
		e.Automatic = !body.isFromPerson()
	case "activity", "2", "template", "3": // generated by Chatwoot
		return []Event{ignoredEvent(store.AsideNotice)}
	default:
		return []Event{malformedEvent("message_type " + string(body.Type))}
	}
	if body.Private { // an internal note
		return []Event{ignoredEvent(store.AsideInternal)}
	}
	return []Event{e}
}

func firstPerson(parties ...chatwootParty) Person {
	for _, party := range parties {
		if party.ID != "" {
			return party.person()
		}
	}
	return Person{}
}

// chatwootState lists the fields that decide a ticket's status and inbox in Rondo.
var chatwootState = []string{"status", "assignee_agent_bot_id", "team_id"}

// parseChanges parses a conversation update, whose fields are at the top level of the body.
func (c Chatwoot) parseChanges(event looseString, raw []byte) ([]Event, error) {
	var body struct {
		chatwootConversation
		Account chatwootParty   `json:"account"`
		Changed json.RawMessage `json:"changed_attributes"`
	}
	unknownEvents, err := decodeLoose(raw, &body)
	if err != nil {
		return nil, err
	}
	account := body.Account.ID
	if account == "" && len(body.Messages) > 0 {
		account = body.Messages[0].AccountID
	}
	e := Event{
		ID: hashParts(string(raw)), At: parseTimestamp(body.Updated), Customer: body.Meta.Sender.person(),
		Location: c.location(account, body.InboxID, body.chatwootConversation), Ticket: body.ticket(),
	}
	if event == "conversation_updated" && hasChangedField(body.Changed, "assignee_id") {
		assigned := e
		assigned.Kind, assigned.Assignee = AssignmentChanged, e.Ticket.Assignee
		unknownEvents = append(unknownEvents, assigned)
	}
	if event == "conversation_status_changed" || slices.ContainsFunc(chatwootState, func(field string) bool { return hasChangedField(body.Changed, field) }) {
		changed := withStatus(e, string(body.Status))
		changed.Status = changed.Ticket.Status
		unknownEvents = append(unknownEvents, changed)
	}
	return unknownEvents, nil
}

// hasChangedField reports whether changed, a list of objects keyed by field name, includes
// field.
func hasChangedField(changed json.RawMessage, field string) bool {
	var list []map[string]json.RawMessage
	if json.Unmarshal(changed, &list) != nil {
		return false
	}
	for _, change := range list {
		if _, found := change[field]; found {
			return true
		}
	}
	return false
}

func (c Chatwoot) location(account, inbox looseString, in chatwootConversation) Location {
	return Location{Channel: "chatwoot", Account: string(account), Inbox: string(cmp.Or(inbox, in.InboxID)), Team: string(in.Meta.Team.ID), Conversation: c.conversation(account, in.ID)}
}

func (c Chatwoot) conversation(account, id looseString) Conversation {
	if c.Site == "" || account == "" || id == "" {
		return Conversation{ID: string(id)}
	}
	return Conversation{string(id), joinURL(c.Site, "app", "accounts", string(account), "conversations", string(id))}
}
