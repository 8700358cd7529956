package helpdesk

import (
	"context"
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// A Desk is the API of one help desk account. It is safe for concurrent use.
type Desk interface {
	// Agents returns everyone who can be assigned conversations. If only their availability
	// cannot be read, it returns them together with a failure of the scope provider.ScopeMethod.
	Agents(ctx context.Context) ([]Agent, error)

	// Ping makes a small request that fails if the account cannot be reached.
	Ping(ctx context.Context) error

	// ListOpen returns a page of unresolved conversations. Each appears at least once across the
	// pages. Pass "" for the first page; next is "" after the last.
	ListOpen(ctx context.Context, page string) (list []Conversation, next string, err error)

	// ListChanged returns the conversations that changed after since, in any status. The list may
	// lag behind the conversations themselves.
	ListChanged(ctx context.Context, since time.Time) ([]Conversation, error)

	// Conversation returns a conversation's current state.
	Conversation(ctx context.Context, id string) (Conversation, error)

	// Assign assigns a conversation that was just read to agent, or unassigns it if agent is "".
	// If the help desk can detect that someone has reassigned it since, it fails with Conflict.
	Assign(ctx context.Context, seen Conversation, agent string) error

	// Sources returns the account's inboxes, groups, brands or teams.
	Sources(ctx context.Context) ([]Source, error)

	// SendMessage sends a message to the customer. It returns the help desk's message id, or "" if none
	// is reported.
	SendMessage(ctx context.Context, conversation, text string) (id string, err error)
}

// A MissedMessageFetcher fetches messages whose webhook was lost.
type MissedMessageFetcher interface {
	// FetchMissed calls got with a webhook body for each message after since, in order within each
	// conversation. Some may have been delivered already. A TicketMessageFetcher continues past the
	// tickets that it cannot read, and then returns SkippedTicketsError.
	FetchMissed(ctx context.Context, since time.Time, receive func(body []byte) error) error
}

// A TicketMessageFetcher is a MissedMessageFetcher that reads each ticket's messages separately.
type TicketMessageFetcher interface {
	// FetchMissedIn is FetchMissed for one ticket.
	FetchMissedIn(ctx context.Context, ticket string, since time.Time, receive func(body []byte) error) error
}

// SkippedTicketsError holds why the messages of some tickets could not be read, by ticket id.
type SkippedTicketsError map[string]*provider.Failure

func (s SkippedTicketsError) Error() string {
	return fmt.Sprintf("the messages of %d tickets cannot be read", len(s))
}

// An Agent is an agent's account at the help desk.
type Agent struct {
	ID    string
	Name  string
	Email string

	// Availability is available, away or unavailable, or "" if the help desk does not report it.
	Availability string

	// Agent is set if a custom field of that agent names the account.
	Agent store.AgentID
}

// The values of Agent.Availability.
const (
	Available   = "available"
	Away        = "away"
	Unavailable = "unavailable"
)

// A Conversation is a conversation at the help desk.
type Conversation struct {
	ID       string
	Account  string
	Inbox    string // "" if the help desk has no inboxes
	Assignee string // agent id; "" if unassigned or with a bot
	Status   string // in the help desk's terms
	Customer Person
	At       time.Time // creation time; zero if unknown
	Updated  time.Time // likewise

	Placement

	// Only a TicketSystem sets these.
	URL     string
	Excerpt store.Excerpt // the title and the start of the text
	details *TicketDetails

	version string // the version for a conditional update
}

// A Placement holds the ids of a conversation's group, brand and team, where the help desk has them.
type Placement struct{ Group, Brand, Team string }

// A Person is a customer at the help desk.
type Person struct {
	ID    string
	Name  string
	Email string
	Phone string
}
