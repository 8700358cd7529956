package deskmock

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"
)

const (
	// Token is the API token that a new mock accepts.
	Token = "tok"

	// Deleted is the status of a ticket that the API no longer finds.
	Deleted = "deleted"

	// owner is the agent who owns the token.
	owner = "8"
)

// A Desk is one account at a help desk. Changes through its API produce webhooks too.
//
// Invariant: its fields and tickets are used, and its methods other than ServeHTTP are called,
// only inside WithLock or while no request is in flight.
type Desk struct {
	Kind    string // chatwoot, intercom, zendesk or ticket_system
	Token   string
	Agents  []Agent
	Tickets []*Ticket
	Faults  []Fault

	// Chatwoot's members by inbox, and by team. An inbox without an entry has every agent.
	InboxMembers, TeamMembers map[int][]string

	ClockSkew time.Duration // added to the times of tickets

	// The use of the API so far.
	Requests int
	Writes   int      // requests other than GET
	Assigned []string // such as "51 to 7"
	Sent     []string // such as "51: Chris is here"

	OnAssign  func(*Ticket)     // called before each assignment through the API; may be nil
	OnWebhook func(body []byte) // called with each webhook's payload; may be nil

	mu     sync.Mutex
	serial int // the id of the newest message or event
}

// An Agent is a user of the help desk.
type Agent struct {
	ID, Name, Email  string
	Away             bool
	Suspended        bool // Zendesk only
	IsLight          bool // Zendesk only
	ReassignsReplies bool // Intercom only: while they are away, a customer's message unassigns the ticket
}

// A Ticket is a conversation at the help desk.
type Ticket struct {
	ID, Customer     int
	Source           int    // the Chatwoot inbox, Intercom team or Zendesk group; 0: none
	Team             int    // the Chatwoot team; 0: none
	Assignee         string // "": unassigned
	Status           string // in the provider's terms, or Deleted
	Created, Updated time.Time
	Messages         []Message // oldest first
	Forbidden        bool      // the token may not read it

	version int
}

func (t Ticket) String() string {
	return fmt.Sprintf("#%d (source %d, %s, assignee %q)", t.ID, t.Source, t.Status, t.Assignee)
}

// A Message is a public message in a ticket.
type Message struct {
	ID        int
	Agent     string // "": the customer wrote it
	Text      string
	Automated bool
	At        time.Time
}

// A changeKind is the subject of a webhook.
type changeKind uint8

const (
	created changeKind = iota
	replied
	assigned
	statusChanged
	moved
)

// New returns a help desk without tickets, with the agents 7 (Chris), 8 (Dana) and 9 (Eve).
// Dana's address has capitals, which must not affect matching.
func New(kind string) *Desk {
	return &Desk{Kind: kind, Token: Token, serial: 100, Agents: []Agent{
		{ID: "7", Name: "Chris", Email: "chris@example.com"}, {ID: "8", Name: "Dana", Email: "DANA@example.com"}, {ID: "9", Name: "Eve", Email: "eve@example.com"},
	}}
}

// WithLock runs f while no request is being served.
func (d *Desk) WithLock(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f()
}

// CreateTicket adds a ticket with a message from its customer. By default, it is open and has the next
// id.
func (d *Desk) CreateTicket(t Ticket) *Ticket {
	t.ID, t.Status, t.Created = cmp.Or(t.ID, len(d.Tickets)+1), cmp.Or(t.Status, "open"), time.Now().Add(d.ClockSkew)
	d.Tickets = append(d.Tickets, &t)
	d.addMessage(&t, Message{Text: "Hello"}, created)
	return &t
}

// Ticket returns the ticket with an id, or nil.
func (d *Desk) Ticket(id int) *Ticket {
	if at := slices.IndexFunc(d.Tickets, func(t *Ticket) bool { return t.ID == id }); at >= 0 {
		return d.Tickets[at]
	}
	return nil
}

// AddCustomerMessage adds a message from the customer, which reopens the ticket unless it is pending in
// Chatwoot.
func (d *Desk) AddCustomerMessage(t *Ticket) {
	if t.Status != "open" && (d.Kind != "chatwoot" || t.Status != "pending") {
		d.SetStatus(t, "open")
	}
	d.addMessage(t, Message{Text: "Hello again"}, replied)
	if agent := d.agentByID(t.Assignee); agent.Away && agent.ReassignsReplies {
		d.Assign(t, "")
	}
}

// AddReply adds a message from the ticket's assignee.
func (d *Desk) AddReply(t *Ticket) {
	d.addMessage(t, Message{Agent: t.Assignee, Text: "Please restart it."}, replied)
}

// RemoveAgent deletes a user. Chatwoot also unassigns their tickets, without a webhook or an activity.
func (d *Desk) RemoveAgent(id string) {
	d.Agents = slices.DeleteFunc(d.Agents, func(a Agent) bool { return a.ID == id })
	for _, t := range d.Tickets {
		if d.Kind == "chatwoot" && t.Assignee == id {
			t.Assignee = ""
		}
	}
}

// Assign changes a ticket's assignee. In Chatwoot, that takes the ticket from its bot.
func (d *Desk) Assign(t *Ticket, agent string) {
	if d.Kind == "chatwoot" && t.isWithBot() && agent != "" {
		t.Status = "open"
	}
	t.Assignee = agent
	d.recordChange(t, assigned)
}

// SetStatus changes a ticket's status.
func (d *Desk) SetStatus(t *Ticket, status string) {
	t.Status = status
	d.recordChange(t, statusChanged)
}

// Move changes a ticket's team or Zendesk group.
func (d *Desk) Move(t *Ticket, source int) {
	if d.Kind == "chatwoot" {
		t.Team = source
	} else {
		t.Source = source
	}
	d.recordChange(t, moved)
}

func (d *Desk) addMessage(t *Ticket, m Message, change changeKind) Message {
	m.ID, m.At = d.serial+1, time.Now()
	t.Messages = append(t.Messages, m)
	d.recordChange(t, change)
	return m
}

func (d *Desk) recordChange(t *Ticket, change changeKind) {
	d.serial++
	t.version, t.Updated = t.version+1, time.Now().Add(d.ClockSkew)
	if payload := d.format().webhookPayload(t, change); payload != nil && d.OnWebhook != nil {
		body, _ := json.Marshal(payload) // strings and numbers always encode
		d.OnWebhook(body)
	}
}

// agentByID returns the agent with an id, or the zero Agent.
func (d *Desk) agentByID(id string) Agent {
	if at := slices.IndexFunc(d.Agents, func(a Agent) bool { return a.ID == id }); at >= 0 {
		return d.Agents[at]
	}
	return Agent{}
}

// searchTickets returns the matching tickets, most recently changed first.
func (d *Desk) searchTickets(matches func(*Ticket) bool) []*Ticket {
	list := slices.DeleteFunc(slices.Clone(d.Tickets), func(t *Ticket) bool { return t.Status == Deleted || !matches(t) })
	slices.SortStableFunc(list, func(a, b *Ticket) int { return b.Updated.Compare(a.Updated) })
	return list
}

func (t *Ticket) newestMessage() Message { return t.Messages[len(t.Messages)-1] }

func customerName(id int) string  { return fmt.Sprint("Customer ", id) }
func customerEmail(id int) string { return fmt.Sprintf("c%d@customer.example", id) }
