package connectors

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// whatsApp is the channel kind of WhatsApp, whose addresses are normalised differently.
const whatsApp = "whatsapp"

type whatsAppChange struct {
	Field looseString `json:"field"`
	Value struct {
		Metadata struct {
			Number   looseString `json:"display_phone_number"`
			NumberID looseString `json:"phone_number_id"`
		} `json:"metadata"`
		Contacts []whatsAppContact `json:"contacts"`
		Messages []whatsAppMessage `json:"messages"`
		Echoes   []whatsAppMessage `json:"message_echoes"`
		whatsAppNotices

		// The change of a page or an Instagram account, such as a comment, has these instead.
		From      looseObject `json:"from"`
		ID        looseString `json:"id"`
		CommentID looseString `json:"comment_id"`
	} `json:"value"`
}

// A whatsAppContact has a phone number, a business-scoped user id, or both.
type whatsAppContact struct {
	Profile struct {
		Name     looseString `json:"name"`
		Username looseString `json:"username"`
	} `json:"profile"`
	Phone  looseString `json:"wa_id"`
	UserID looseString `json:"user_id"`
}

type whatsAppMessage struct {
	ID         looseString `json:"id"`
	From       looseString `json:"from"`
	FromUserID looseString `json:"from_user_id"`
	To         looseString `json:"to"`
	ToUserID   looseString `json:"to_user_id"`
	GroupID    looseString `json:"group_id"`
	Time       looseString `json:"timestamp"` // seconds, and sometimes milliseconds
	Type       looseString `json:"type"`

	Text, Image, Video, Document, Button, Interactive looseObject
	Referral                                          looseObject // the ad or post that the customer clicked
	System, Unsupported, Context                      looseObject
}

// content returns the text, the caption, or the label of what the customer chose.
func (m whatsAppMessage) content() *Content {
	return TextContent("", cmp.Or(m.Text.text("body"), m.Image.text("caption"), m.Video.text("caption"), m.Document.text("caption"),
		m.Button.text("text"), m.Interactive.text("button_reply", "title"), m.Interactive.text("list_reply", "title")))
}

func (m whatsAppMessage) source() Source {
	return Source{Kind: m.Referral.text("source_type"), Ad: m.Referral.text("source_id"), LandingPage: m.Referral.text("source_url")}
}

// whatsAppIgnoredTypes holds the reason for each type of message that is set aside. request_welcome means that a chat was opened.
var whatsAppIgnoredTypes = map[looseString]store.SetAsideReason{
	"system": store.AsideNotice, "request_welcome": store.AsideNotice,
	"edit": store.AsideEdit, "revoke": store.AsideEdit, "reaction": store.AsideReaction,
}

// reasonToIgnore also reads the type of an unsupported message. Unless the number is also used in the phone app,
// edits and deletions arrive in that form.
func (m whatsAppMessage) reasonToIgnore() store.SetAsideReason {
	return whatsAppIgnoredTypes[cmp.Or(looseString(m.Unsupported.text("type")), m.Type)]
}

// addressChange returns the event for a system message that announces the customer's new number or id.
func (m whatsAppMessage) addressChange(at Location) (e Event, announced bool) {
	e = Event{Kind: AddressChanged, ID: string(m.ID), At: parseTimestamp(m.Time), Location: at}
	e.Customer = Person{ID: cmp.Or(m.System.text("previous_user_id"), string(m.FromUserID)), Phone: withPlusPrefix(m.From)}
	number := cmp.Or(m.System.text("new_wa_id"), m.System.text("wa_id"))
	e.NewAddress = Person{ID: m.System.text("user_id"), Phone: withPlusPrefix(looseString(number))}
	return e, e.NewAddress != Person{}
}

func (entry metaEntry) whatsAppEvents() (events []Event) {
	for _, change := range entry.Changes {
		switch change.Field {
		case "messages":
			events = append(events, change.messageEvents(Message, change.Value.Messages)...)
		case "smb_message_echoes": // an agent replied from the phone app
			events = append(events, change.messageEvents(AgentReply, change.Value.Echoes)...)
		case "calls", "user_id_update":
		default:
			events = append(events, unknownEvent(string(change.Field)))
			continue
		}
		events = append(events, change.noticeEvents()...)
	}
	return events
}

func (change whatsAppChange) location() Location {
	return Location{Channel: whatsApp, Account: string(change.Value.Metadata.NumberID), Inbox: withPlusPrefix(change.Value.Metadata.Number)}
}

func (change whatsAppChange) messageEvents(kind Kind, messages []whatsAppMessage) (events []Event) {
	for _, m := range messages {
		at := change.location()
		at.Conversation.ID, at.IsGroup = string(m.GroupID), m.GroupID != ""
		if e, announced := m.addressChange(at); announced && kind == Message {
			events = append(events, e)
			if m.Type == "system" {
				continue
			}
		}
		phone, id := m.From, m.FromUserID
		if kind == AgentReply {
			phone, id = m.To, m.ToUserID
		}
		e := Event{
			Kind: kind, ID: string(m.ID), At: parseTimestamp(m.Time), Customer: change.person(phone, id, len(messages) == 1),
			Content: m.content(), Source: m.source(), Location: at,
		}
		e.Username = change.usernameOf(e.Customer)
		if at.IsGroup {
			e.Quoted = Person{ID: m.Context.text("from_user_id"), Phone: withPlusPrefix(looseString(m.Context.text("from")))}
		}
		switch reason := m.reasonToIgnore(); {
		case reason != "" && kind == AgentReply:
			e = ignoredEvent(store.AsideNotice)
		case reason != "":
			e = e.SetAside(reason)
		case kind == Message && IsOptOut(m.Text.text("body")):
			e.Type = OptOut
		}
		events = append(events, e)
	}
	return events
}

func (change whatsAppChange) usernameOf(p Person) string {
	for _, c := range change.Value.Contacts {
		hasSameID := p.ID != "" && p.ID == string(c.UserID)
		hasSamePhone := p.Phone != "" && p.Phone == withPlusPrefix(c.Phone)
		if hasSameID || hasSamePhone {
			return strings.TrimPrefix(string(c.Profile.Username), "@")
		}
	}
	return ""
}

// person returns the contact with the given phone number or id. alone means that the change has
// a single message, so a single contact is its sender even if the message names none.
func (change whatsAppChange) person(phone, id looseString, alone bool) Person {
	contacts := change.Value.Contacts
	at := slices.IndexFunc(contacts, func(c whatsAppContact) bool {
		return id != "" && c.UserID == id || phone != "" && c.Phone == phone
	})
	if at < 0 && alone && len(contacts) == 1 && phone == "" && id == "" {
		at = 0
	}
	if at < 0 {
		return Person{ID: string(id), Phone: withPlusPrefix(phone)}
	}
	c := contacts[at]
	if id == "" {
		id = c.UserID
	}
	if phone == "" {
		phone = c.Phone
	}
	return Person{ID: string(id), Name: string(c.Profile.Name), Phone: withPlusPrefix(phone)}
}

// withPlusPrefix adds the leading plus that WhatsApp omits.
func withPlusPrefix(phone looseString) string {
	noDigit := func(r rune) bool { return r < '0' || r > '9' }
	if phone == "" || strings.ContainsFunc(string(phone), noDigit) {
		return string(phone)
	}
	return "+" + string(phone)
}
