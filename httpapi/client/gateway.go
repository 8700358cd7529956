package client

import (
	"context"
	"iter"
	"net/http"
	"net/url"
	"time"
)

// A Message describes a message on a channel.
type Message struct {
	ID        string    `json:"id"`                  // the channel's message id, used for deduplication
	Direction string    `json:"direction,omitempty"` // inbound (default) or outbound
	From      *Sender   `json:"from,omitempty"`
	To        *Sender   `json:"to,omitempty"` // replaces From for an outbound message
	SentAt    time.Time `json:"sent_at,omitzero"`
	Automatic bool      `json:"automatic,omitempty"` // not written by a person
	Tags      []string  `json:"tags,omitempty"`      // added to the conversation

	Attributes map[string]string `json:"attributes,omitempty"` // for a conversation that it opens, such as source

	// Subject and Text are plain text. Rondo keeps their beginning if the inbox has previews on.
	Subject string `json:"subject,omitempty"`
	Text    string `json:"text,omitempty"`

	Requires *Requirement `json:"requires,omitempty"` // what the assignee of a new conversation must have
}

// A Sender identifies a customer by an address in any format.
type Sender struct {
	Address string `json:"address"`
	Name    string `json:"name,omitempty"`
}

// An Opening is a request to open a conversation.
type Opening struct {
	ID         string            `json:"id,omitempty"` // your own id; repeating it does not open a second conversation
	Inbox      string            `json:"inbox"`
	Contact    string            `json:"contact,omitempty"` // a contact id; alternatively set From
	From       *Sender           `json:"from,omitempty"`
	Direction  string            `json:"direction,omitempty"`
	Attributes map[string]string `json:"attributes,omitempty"`
	Priority   int               `json:"priority,omitempty"` // 0 is normal, 9 is served first
	Tags       []string          `json:"tags,omitempty"`

	// Subject and Text are plain text. Rondo keeps their beginning if the inbox has previews on.
	Subject string `json:"subject,omitempty"`
	Text    string `json:"text,omitempty"`

	Requires *Requirement `json:"requires,omitempty"` // what the assignee of a new conversation must have
}

// An Outcome is the effect of a request on a conversation.
type Outcome struct {
	Opened       bool          `json:"opened"`
	Reopened     bool          `json:"reopened"`
	Blocked      bool          `json:"blocked"`      // the contact is blocked, so nothing was opened
	Conversation *Conversation `json:"conversation"` // the current state; nil if there is no conversation
	Decision     *Decision     `json:"decision"`     // nil if no decision was needed
	Warnings     []Warning     `json:"warnings"`
	Reason       string        `json:"reason"` // the decision as a sentence; empty without a decision
}

// A Conversation holds the commonly used fields of a conversation. For the rest, use Do with GET
// /v1/conversations/ID. Absent values are empty.
type Conversation struct {
	ID         string            `json:"id"`
	Inbox      string            `json:"inbox"`
	Contact    string            `json:"contact"`
	Status     string            `json:"status"` // open, pending, snoozed or closed
	Team       string            `json:"team"`
	Assignee   string            `json:"assignee"` // the current assignee, or the assignee at closing
	OpenedAt   time.Time         `json:"opened_at"`
	Tags       []string          `json:"tags"`
	Attributes map[string]string `json:"attributes"`
	Revision   uint64            `json:"revision"` // for IfMatch
}

// A Decision records who was assigned a conversation, and how.
type Decision struct {
	ID       string `json:"id"`
	Kind     string `json:"kind"`   // such as rotation, owner or manual
	Reason   string `json:"reason"` // why no one was assigned
	Team     string `json:"team"`
	Rule     string `json:"rule"`
	Assignee string `json:"assignee"`
	Before   string `json:"previous_assignee"`
}

// A Warning describes something unexpected about a successful request.
type Warning struct {
	Code   string `json:"code"`
	Detail string `json:"detail"`
}

// A Presence is an agent's status.
type Presence struct {
	Status string    `json:"status"` // available, away, in_break or unavailable
	Reason string    `json:"reason,omitempty"`
	Until  time.Time `json:"until,omitzero"`

	// LeaseSeconds makes the agent unavailable unless the presence or a heartbeat is sent again
	// within this time.
	LeaseSeconds int `json:"lease_seconds,omitempty"`
}

// ReceiveMessage reports a message in an inbox. The message joins the sender's open conversation
// or opens one.
func (c *Client) ReceiveMessage(ctx context.Context, inbox string, m Message) (*Outcome, error) {
	if m.Direction == "" {
		m.Direction = "inbound"
	}
	return c.doForOutcome(ctx, http.MethodPost, "/v1/inboxes/"+url.PathEscape(inbox)+"/messages", m, nil)
}

// OpenConversation opens a conversation and returns its assignment.
func (c *Client) OpenConversation(ctx context.Context, o Opening, options ...CallOption) (*Outcome, error) {
	return c.doForOutcome(ctx, http.MethodPost, "/v1/conversations", o, options)
}

// ClaimConversation assigns an unassigned conversation to agent, or to the client's Actor if
// agent is empty. If someone else claimed it first, the error code is already_assigned.
func (c *Client) ClaimConversation(ctx context.Context, id, agent string, options ...CallOption) (*Outcome, error) {
	body := map[string]string{}
	if agent != "" {
		body["agent"] = agent
	}
	return c.doForOutcome(ctx, http.MethodPost, conversationPath(id)+"/claim", body, options)
}

// AssignConversation assigns a conversation to agent, replacing any assignee. To override a
// person's decision, a program passes the revision it has seen with IfMatch.
func (c *Client) AssignConversation(ctx context.Context, id, agent string, options ...CallOption) (*Outcome, error) {
	return c.doForOutcome(ctx, http.MethodPut, conversationPath(id)+"/assignee", map[string]string{"agent": agent}, options)
}

// TransferConversation moves a conversation to a team. The team's rotation assigns it, unless the assignee is a member.
func (c *Client) TransferConversation(ctx context.Context, id, team string, options ...CallOption) (*Outcome, error) {
	return c.doForOutcome(ctx, http.MethodPut, conversationPath(id)+"/team", map[string]string{"team": team}, options)
}

// A Handoff is what a bot has learned about a conversation. Both fields are optional.
type Handoff struct {
	Requires   *Requirement      `json:"requires,omitempty"`   // replaces the conversation's requirement
	Attributes map[string]string `json:"attributes,omitempty"` // added to the conversation's; an empty value removes one
}

// HandOffConversation hands a pending conversation from its bot to the inbox's routing.
func (c *Client) HandOffConversation(ctx context.Context, id string, h Handoff, options ...CallOption) (*Outcome, error) {
	return c.doForOutcome(ctx, http.MethodPost, conversationPath(id)+"/handoff", h, options)
}

// CloseConversation closes a conversation.
func (c *Client) CloseConversation(ctx context.Context, id string, options ...CallOption) (*Outcome, error) {
	return c.doForOutcome(ctx, http.MethodPost, conversationPath(id)+"/close", nil, options)
}

// SetPresence sets an agent's status.
func (c *Client) SetPresence(ctx context.Context, agent string, p Presence, options ...CallOption) error {
	_, err := c.Do(ctx, http.MethodPut, "/v1/agents/"+url.PathEscape(agent)+"/presence", p, nil, options...)
	return err
}

// Conversations yields the conversations that match filter, such as {"status": {"open"},
// "assignee": {"ann,none"}}, fetching pages as needed. An error ends the sequence.
func (c *Client) Conversations(ctx context.Context, filter url.Values) iter.Seq2[Conversation, error] {
	return func(yield func(Conversation, error) bool) {
		query := url.Values{}
		for name, values := range filter {
			query[name] = values
		}
		for {
			var page struct {
				Items []Conversation
				Next  string `json:"next_page_token"`
			}
			if _, err := c.Do(ctx, http.MethodGet, "/v1/conversations?"+query.Encode(), nil, &page); err != nil {
				yield(Conversation{}, err)
				return
			}
			for _, item := range page.Items {
				if !yield(item, nil) {
					return
				}
			}
			if page.Next == "" {
				return
			}
			query.Set("page_token", page.Next)
		}
	}
}

func conversationPath(id string) string { return "/v1/conversations/" + url.PathEscape(id) }

func (c *Client) doForOutcome(ctx context.Context, method, path string, body any, options []CallOption) (*Outcome, error) {
	var out Outcome
	if _, err := c.Do(ctx, method, path, body, &out, options...); err != nil {
		return nil, err
	}
	return &out, nil
}
