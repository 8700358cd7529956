package helpdesk

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// Chatwoot is a client for a Chatwoot account. The token must belong to an administrator, or to
// an agent who is a member of every inbox.
type Chatwoot struct {
	API     *API
	Account string
	Token   string
}

var (
	_ Desk                 = Chatwoot{}
	_ MissedMessageFetcher = Chatwoot{}
)

// getRequest spells the token's header with hyphens. Chatwoot reads both spellings, and proxies such
// as nginx drop headers with underscores.
func (c Chatwoot) getRequest(path string, into any) request {
	return request{path: "/api/v1/accounts/" + escapeSegment(c.Account) + path, into: into, header: http.Header{"Api-Access-Token": {c.Token}}}
}

func (c Chatwoot) postRequest(path string, body, into any) request {
	r := c.getRequest(path, into)
	r.method, r.body = http.MethodPost, body
	return r
}

type chatwootAgent struct {
	ID           looseID `json:"id"`
	Name         string  `json:"name"`
	Email        string  `json:"email"`
	Availability string  `json:"availability_status"`
}

var chatwootAvailability = map[string]string{"online": Available, "busy": Away, "offline": Unavailable}

// Agents implements Desk.
func (c Chatwoot) Agents(ctx context.Context) ([]Agent, error) {
	var listed []chatwootAgent
	if err := c.API.read(ctx, c.getRequest("/agents", &listed)); err != nil {
		return nil, err
	}
	list := make([]Agent, 0, len(listed))
	for _, a := range listed {
		list = append(list, Agent{ID: string(a.ID), Name: a.Name, Email: a.Email, Availability: chatwootAvailability[a.Availability]})
	}
	return list, nil
}

// Ping implements Desk.
func (c Chatwoot) Ping(ctx context.Context) error {
	return c.API.sendAuthorized(ctx, c.getRequest("/agents", new([]chatwootAgent)))
}

type chatwootConversation struct {
	ID      looseID `json:"id"`
	Status  string  `json:"status"`
	Inbox   looseID `json:"inbox_id"`
	Created int64   `json:"created_at"`
	Active  int64   `json:"last_activity_at"`
	Meta    struct {
		Sender   chatwootPerson `json:"sender"`
		Assignee chatwootPerson `json:"assignee"`
		Team     namedItem      `json:"team"`

		AssigneeType string `json:"assignee_type"` // User, or the class of a bot
	} `json:"meta"`
}

// assignee returns the assigned agent. Bots are numbered separately, so their ids must not be
// taken for agents'.
func (c chatwootConversation) assignee() chatwootPerson {
	if c.Meta.AssigneeType != "" && c.Meta.AssigneeType != "User" {
		return chatwootPerson{}
	}
	return c.Meta.Assignee
}

func (c chatwootConversation) toConversation(account string) Conversation {
	sender := c.Meta.Sender
	return Conversation{
		ID: string(c.ID), Account: account, Inbox: string(c.Inbox), Placement: Placement{Team: string(c.Meta.Team.ID)}, Status: c.Status, Assignee: string(c.assignee().ID),
		Customer: Person{string(sender.ID), sender.Name, sender.Email, sender.Phone}, At: fromUnixSeconds(c.Created), Updated: fromUnixSeconds(c.Active),
	}
}

type chatwootPerson struct {
	ID    looseID `json:"id"`
	Name  string  `json:"name"`
	Email string  `json:"email"`
	Phone string  `json:"phone_number"`
}

// chatwootStatuses lists the statuses of unresolved conversations. Chatwoot lists one status at
// a time.
var chatwootStatuses = []string{"open", "pending", "snoozed"}

// ListOpen implements Desk. A page token is a status and a page number.
func (c Chatwoot) ListOpen(ctx context.Context, page string) (list []Conversation, next string, err error) {
	at, number := 0, 1
	if page != "" {
		if _, err := fmt.Sscanf(page, "%d.%d", &at, &number); err != nil || at < 0 || at >= len(chatwootStatuses) {
			return nil, "", &provider.Failure{Reason: provider.NotFound, Recovery: provider.Final, Detail: "there is no such page"}
		}
	}
	listed, err := c.listPage(ctx, chatwootStatuses[at], number)
	if err != nil {
		return nil, "", err
	}
	for _, one := range listed {
		list = append(list, one.toConversation(c.Account))
	}
	switch {
	case len(listed) > 0:
		next = fmt.Sprintf("%d.%d", at, number+1)
	case at+1 < len(chatwootStatuses):
		next = fmt.Sprintf("%d.1", at+1)
	}
	return list, next, nil
}

// listPage returns a page of conversations, most recently active first.
func (c Chatwoot) listPage(ctx context.Context, status string, page int) ([]chatwootConversation, error) {
	query := url.Values{"status": {status}, "assignee_type": {"all"}, "page": {strconv.Itoa(page)}}
	var listed struct {
		Data struct {
			List []chatwootConversation `json:"payload"`
		} `json:"data"`
	}
	err := c.API.read(ctx, c.getRequest("/conversations?"+query.Encode(), &listed))
	return listed.Data.List, err
}

// ListChanged implements Desk. Chatwoot logs a change of status or assignee as an activity.
func (c Chatwoot) ListChanged(ctx context.Context, since time.Time) (list []Conversation, err error) {
	active, err := c.listActiveSince(ctx, since)
	for _, one := range active {
		list = append(list, one.toConversation(c.Account))
	}
	return list, err
}

// listActiveSince returns every conversation that has had activity after since, or none if a request
// fails: a partial list lacks the older changes, which the caller would then skip.
//
// New activity, including Rondo's own assignments, moves a conversation to a page that has been
// read already. A listing of several pages is therefore followed by one of the newer activity,
// until that finds no further conversation.
func (c Chatwoot) listActiveSince(ctx context.Context, since time.Time) (all []chatwootConversation, err error) {
	index := map[looseID]int{}
	for from := since.Unix(); ; {
		list, pages, err := c.listActiveFrom(ctx, from)
		if err != nil {
			return nil, err
		}
		before := len(all)
		for _, one := range list {
			if at, seen := index[one.ID]; seen {
				all[at] = one
			} else {
				index[one.ID], all = len(all), append(all, one)
			}
		}
		if pages <= 1 || len(all) == before {
			return all, nil
		}
		from = list[0].Active
	}
}

// listActiveFrom lists conversations, newest first, back to a time in Unix seconds. pages counts the
// non-empty pages that it has read.
func (c Chatwoot) listActiveFrom(ctx context.Context, from int64) (all []chatwootConversation, pages int, err error) {
	for {
		list, err := c.listPage(ctx, "all", pages+1)
		if err != nil || len(list) == 0 {
			return all, pages, err
		}
		pages++
		if older := slices.IndexFunc(list, func(one chatwootConversation) bool { return one.Active < from }); older >= 0 {
			return append(all, list[:older]...), pages, nil
		}
		all = append(all, list...)
	}
}

// Conversation implements Desk.
func (c Chatwoot) Conversation(ctx context.Context, id string) (Conversation, error) {
	var listed chatwootConversation
	err := c.API.sendAuthorized(ctx, c.getRequest("/conversations/"+escapeSegment(id), &listed))
	return listed.toConversation(c.Account), err
}

// Assign implements Desk. For an unknown agent, Chatwoot unassigns the conversation and shows
// that only in the response body.
func (c Chatwoot) Assign(ctx context.Context, seen Conversation, agent string) error {
	var listed struct {
		ID looseID `json:"id"`
	}
	body := map[string]any{"assignee_id": json.Number(cmp.Or(agent, "0"))}
	err := c.API.sendAuthorized(ctx, c.postRequest("/conversations/"+escapeSegment(seen.ID)+"/assignments", body, &listed))
	if err == nil && string(listed.ID) != agent {
		return &provider.Failure{Reason: provider.NotFound, Recovery: provider.NeedsOperator, Detail: fmt.Sprintf("agent %s is no longer in this account; the conversation is now unassigned in Chatwoot", agent)}
	}
	return err
}

// SendMessage implements Desk. The message is marked as automated, so it does not count as an agent's
// first reply.
func (c Chatwoot) SendMessage(ctx context.Context, conversation, text string) (string, error) {
	var listed struct {
		ID looseID `json:"id"`
	}
	body := map[string]any{
		"content": text, "message_type": "outgoing", "private": false,
		"content_attributes": map[string]any{"automation_rule_id": "rondo"},
	}
	err := c.API.send(ctx, c.postRequest("/conversations/"+escapeSegment(conversation)+"/messages", body, &listed))
	return string(listed.ID), err
}

// A chatwootMessage is forwarded unchanged.
type chatwootMessage struct {
	Content    any             `json:"content"`
	ID         looseID         `json:"id"`
	Type       json.RawMessage `json:"message_type"`
	Private    bool            `json:"private"`
	Created    int64           `json:"created_at"`
	Sender     json.RawMessage `json:"sender,omitempty"`
	Attributes json.RawMessage `json:"content_attributes,omitempty"`
}

// FetchMissed implements MissedMessageFetcher.
func (c Chatwoot) FetchMissed(ctx context.Context, since time.Time, receive func(body []byte) error) error {
	active, err := c.listActiveSince(ctx, since)
	skipped := SkippedTicketsError{}
	for _, conversation := range active {
		missed := c.fetchMissedMessages(ctx, conversation, since, receive)
		if f, failed := errors.AsType[*provider.Failure](missed); failed && f.MayConcernItem() {
			skipped[string(conversation.ID)], err = f, skipped
			continue
		} else if missed != nil {
			return missed
		}
		if err := receive(c.changeWebhook(conversation)); err != nil {
			return err
		}
	}
	return err
}

// FetchMissedIn implements TicketMessageFetcher.
func (c Chatwoot) FetchMissedIn(ctx context.Context, ticket string, since time.Time, receive func(body []byte) error) error {
	var listed chatwootConversation
	if err := c.API.read(ctx, c.getRequest("/conversations/"+escapeSegment(ticket), &listed)); err != nil {
		return err
	}
	if err := c.fetchMissedMessages(ctx, listed, since, receive); err != nil {
		return err
	}
	return receive(c.changeWebhook(listed))
}

// fetchMissedMessages pages backwards from the newest message to the first one after since.
func (c Chatwoot) fetchMissedMessages(ctx context.Context, conversation chatwootConversation, since time.Time, receive func(body []byte) error) error {
	var missed []chatwootMessage
	for before := ""; ; {
		var listed struct {
			List []chatwootMessage `json:"payload"`
		}
		query := ""
		if before != "" {
			query = "?before=" + url.QueryEscape(before)
		}
		if err := c.API.read(ctx, c.getRequest("/conversations/"+escapeSegment(string(conversation.ID))+"/messages"+query, &listed)); err != nil {
			return err
		}
		recent := slices.DeleteFunc(slices.Clone(listed.List), func(m chatwootMessage) bool { return m.Created < since.Unix() })
		missed = append(recent, missed...)
		if len(listed.List) == 0 || len(recent) < len(listed.List) || string(listed.List[0].ID) == before {
			break
		}
		before = string(listed.List[0].ID)
	}
	for _, message := range missed {
		body, err := json.Marshal(c.messageWebhook(conversation, message))
		if err != nil {
			return &provider.Failure{Reason: provider.Unreadable, Detail: "a message has an unexpected format"}
		}
		if err := receive(body); err != nil {
			return err
		}
	}
	return nil
}

// messageWebhook returns the webhook payload for a message.
func (c Chatwoot) messageWebhook(conversation chatwootConversation, m chatwootMessage) map[string]any {
	return map[string]any{
		"event": "message_created", "id": m.ID, "message_type": m.Type, "private": m.Private, "created_at": m.Created,
		"account": map[string]any{"id": c.Account}, "inbox": map[string]any{"id": conversation.Inbox},
		"sender": m.Sender, "content": m.Content, "content_attributes": m.Attributes,
		"conversation": map[string]any{
			"id": conversation.ID, "inbox_id": conversation.Inbox, "status": conversation.Status,
			"meta": map[string]any{"sender": conversation.Meta.Sender, "assignee": conversation.assignee(), "team": conversation.Meta.Team},
		},
	}
}

// changeWebhook returns the webhook payload for a conversation's current assignee and status.
func (c Chatwoot) changeWebhook(conversation chatwootConversation) []byte {
	body, _ := json.Marshal(map[string]any{ // strings always encode
		"event": "conversation_updated", "id": conversation.ID, "inbox_id": conversation.Inbox, "status": conversation.Status,
		"account": map[string]any{"id": c.Account}, "updated_at": conversation.Active,
		"changed_attributes": []any{map[string]any{"assignee_id": nil}, map[string]any{"status": nil}},
		"meta":               map[string]any{"assignee": conversation.assignee(), "team": conversation.Meta.Team},
	})
	return body
}
