package connectors

import (
	"cmp"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
)

// A Kind is the type of an Event.
type Kind string

const (
	Message             Kind = "message"      // a message from a customer
	AgentReply          Kind = "answer"       // a reply from an agent, sent through the provider or another application
	AssignmentChanged   Kind = "assignment"   // the conversation's Assignee changed
	StatusChanged       Kind = "status"       // the conversation's Status changed
	AvailabilityChanged Kind = "availability" // the Status of Agent changed
	Submission          Kind = "submission"   // a customer submitted a Form
	AddressChanged      Kind = "address"      // the Customer has a NewAddress
	Ignored             Kind = "ignored"      // recognised, and set aside for a Reason
	Unknown             Kind = "unknown"      // not recognised; count it by Type
)

// An Event is one item of a delivery. Fields that the provider does not send are empty.
//
// Invariant: an Event has a customer's text only in Content and Form.
type Event struct {
	Kind Kind

	// Type is the provider's name for an Unknown event, or a description of what it lacks. It is
	// OptOut for a Message that is an opt-out keyword.
	Type string

	// Malformed marks an Unknown event of a type that the connector does handle. A customer may be
	// waiting, so it becomes a failed item.
	Malformed bool

	Location

	// ID is the provider's message id, which is unique only within the conversation. For a
	// change it is the notification's id.
	ID string
	At time.Time // the provider's timestamp; zero if it sends none

	// Automatic marks a message that no person wrote, such as an auto-reply or a bot's reply.
	Automatic bool

	// Reason says why an Ignored event, or an Automatic message from a customer, is set aside.
	Reason store.SetAsideReason `json:",omitempty"`
	Traits store.MessageTraits  `json:",omitempty"`

	Customer Person
	Agent    Person // the agent who replied, assigned or changed a status

	Username string    `json:",omitempty"` // the sender's, on WhatsApp and Telegram
	Quoted   Person    `json:",omitzero"`  // in a group: the author of the message that this one answers
	Mail     *Envelope `json:"-"`          // for an email

	Change
	Ticket Ticket
	Form   *FilledForm // for Submission

	Content *Content // nil if the provider sends none
	Source  Source

	parsedKind Kind // see As
}

// As returns e as another kind of event. It keeps its DeduplicationKey, because a duplicate may be interpreted differently.
func (e Event) As(kind Kind) Event {
	e.parsedKind = cmp.Or(e.parsedKind, e.Kind)
	e.Kind = kind
	return e
}

// SetAside returns e as an Ignored event.
func (e Event) SetAside(reason store.SetAsideReason) Event {
	e = e.As(Ignored)
	e.Reason, e.Content = reason, nil
	return e
}

// ignoredEvent returns the event for an item that no customer wrote.
func ignoredEvent(reason store.SetAsideReason) Event { return Event{Kind: Ignored, Reason: reason} }

// A Change is the new value that an event reports.
type Change struct {
	Assignee   Person // for AssignmentChanged; the zero value means unassigned
	NewAddress Person `json:",omitzero"` // for AddressChanged: the customer's new number, id or both

	// Status is a ticket status, such as store.TicketOpen, for StatusChanged, and available, away or
	// unavailable for AvailabilityChanged.
	Status string
}

// A Ticket is the state of a help desk's conversation at the time of an event.
type Ticket struct {
	Status   string // such as store.TicketOpen; if it is set, the event's Location is complete
	Assignee Person // never a bot or a team

	MayBeWithBot bool `json:",omitempty"` // Status is snoozed, but the same word can mean that a bot has the ticket
}

// A Location locates an event at the provider.
type Location struct {
	Channel      string // the channel kind, such as whatsapp or sms
	Account      string // the company's account, number or page
	Inbox        string // the receiving number, address or inbox within the account
	Conversation Conversation

	Group, Brand, Team string   // ids at a help desk
	Groups             []string // all of a ticket's groups, such as its labels

	// Parties lists the external addresses of an email. Branch is set if the thread belongs to
	// another customer, and then distinguishes this customer's part of it; see RemoteID.
	Parties []string
	Branch  string

	IsGroup bool `json:",omitempty"` // the conversation is a group chat, in which each customer has a Branch
}

// A Person is a customer or an agent as the provider identifies them.
type Person struct {
	ID    string // the provider's id
	Name  string
	Email string
	Phone string // the number as the provider writes it, or a sender id such as DHL
}

// filledFrom returns p with its empty fields taken from other.
func (p Person) filledFrom(other Person) Person {
	if p.ID != other.ID {
		return p
	}
	return Person{p.ID, cmp.Or(p.Name, other.Name), cmp.Or(p.Email, other.Email), cmp.Or(p.Phone, other.Phone)}
}

// A Conversation identifies a conversation at the provider.
type Conversation struct {
	ID  string // the provider's id
	URL string // where an agent can open it
}

// sanitizeEvents sanitises events for the cluster. It strips invisible characters from names and
// truncates them, drops invalid addresses, and turns events that lack a required field into
// Unknown events.
func sanitizeEvents(events []Event) []Event {
	for i, e := range events {
		for _, person := range []*Person{&e.Customer, &e.Agent, &e.Assignee, &e.NewAddress, &e.Quoted} {
			person.sanitize()
		}
		e.Username, _ = customertext.Clean(e.Username, customertext.SingleLine, store.MaxNameRunes)
		if e.IsGroup {
			e.Branch = cmp.Or(e.Customer.ID, e.Customer.Phone)
		}
		if !strings.HasPrefix(e.Conversation.URL, "https://") && !strings.HasPrefix(e.Conversation.URL, "http://") {
			e.Conversation.URL = "" // users click on this link
		}
		if missing := e.missingField(); missing != "" {
			e = Event{Kind: Unknown, Type: string(e.Kind) + " without " + missing, ID: e.ID, Malformed: !e.Automatic}
		}
		e.Type = store.SanitizeText(e.Type, maxTypeRunes)
		events[i] = e
	}
	return events
}

// maxTypeRunes is the maximum length of Event.Type.
const maxTypeRunes = 80

func (e Event) missingField() string {
	nobody := e.Customer.ID == "" && e.Customer.Email == "" && e.Customer.Phone == ""
	switch {
	case e.Kind == Unknown, e.Kind == Ignored, e.Kind == Submission:
		return ""
	case e.Kind == AvailabilityChanged:
		if e.Agent.ID == "" && e.Agent.Email == "" {
			return "a colleague"
		}
	case e.ID == "":
		return "an id"
	case e.Kind == Message && nobody:
		return "a sender"
	case nobody && e.Conversation.ID == "":
		return "a conversation"
	}
	return ""
}

// sanitize drops invalid addresses.
func (p *Person) sanitize() {
	p.Name, _ = customertext.Clean(p.Name, customertext.SingleLine, store.MaxNameRunes)
	p.Email = strings.Trim(p.Email, "\r\n\t")
	p.Phone = strings.Trim(p.Phone, "\r\n\t")
	if !isValidAddress(p.Email) {
		p.Email = ""
	}
	if !isValidAddress(p.Phone) {
		p.Phone = ""
	}
	p.dropPlaceholders()
}

// dropPlaceholders drops what a provider sends in place of a hidden address, which would make everyone one contact.
// A doubtful value stays if nothing else identifies the person.
func (p *Person) dropPlaceholders() {
	if !customertext.IsEmailAddress(p.Email) || (p.ID != "" || p.Phone != "") && customertext.IsPlaceholderAddress(p.Email) {
		p.Email = ""
	}
	if (p.ID != "" || p.Email != "") && (strings.ContainsAny(p.Phone, "[*") || customertext.IsPlaceholderAddress(p.Phone)) {
		p.Phone = ""
	}
}
