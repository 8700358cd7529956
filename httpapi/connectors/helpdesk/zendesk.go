package helpdesk

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// zendeskMaxAttempts limits the retries after a concurrent change to a ticket.
const zendeskMaxAttempts = 4

// Zendesk is a client for a Zendesk account. Email and Token are used if the API has no OAuth
// client. Email belongs to the API token's owner; if it is empty, Token is an OAuth token.
type Zendesk struct {
	API   *API
	Email string
	Token string

	// KeepGroup names the ticket's group in each assignment. Zendesk would otherwise move the
	// ticket to the default group of an assignee who is not a member.
	KeepGroup bool
}

var _ Desk = Zendesk{}

func (z Zendesk) request(method, path string, body, into any) request {
	authorization := "Bearer " + z.Token
	if z.Email != "" {
		authorization = "Basic " + base64.StdEncoding.EncodeToString([]byte(z.Email+"/token:"+z.Token))
	}
	return request{method: method, path: path, body: body, into: into, header: http.Header{"Authorization": {authorization}}}
}

type zendeskUser struct {
	ID        looseID `json:"id"`
	Name      string  `json:"name"`
	Email     string  `json:"email"`
	Phone     string  `json:"phone"`
	Suspended bool    `json:"suspended"`
	RoleType  int     `json:"role_type"`
}

// canHaveTickets is false for light agents and contributors, who can only add private comments.
func (u zendeskUser) canHaveTickets() bool {
	const lightAgent, contributor = 1, 3
	return !u.Suspended && u.RoleType != lightAgent && u.RoleType != contributor
}

// A zendeskPage holds a list's pagination cursor.
type zendeskPage struct {
	Meta struct {
		More  bool   `json:"has_more"`
		After string `json:"after_cursor"`
	} `json:"meta"`
}

func (p zendeskPage) nextCursor() string {
	if !p.Meta.More {
		return ""
	}
	return p.Meta.After
}

func zendeskQuery(page string, of url.Values) string {
	of.Set("page[size]", "100")
	if page != "" {
		of.Set("page[after]", page)
	}
	return "?" + of.Encode()
}

// Agents implements Desk.
func (z Zendesk) Agents(ctx context.Context) (list []Agent, err error) {
	states, unavailable := z.fetchAvailabilities(ctx)
	for page, more := "", true; more; more = page != "" {
		var response struct {
			zendeskPage
			Users []zendeskUser `json:"users"`
		}
		query := zendeskQuery(page, url.Values{"role[]": {"agent", "admin"}})
		if err := z.API.read(ctx, z.request(http.MethodGet, "/api/v2/users.json"+query, nil, &response)); err != nil {
			return nil, err
		}
		for _, u := range response.Users {
			if u.canHaveTickets() {
				list = append(list, Agent{ID: string(u.ID), Name: u.Name, Email: u.Email, Availability: states[u.ID]})
			}
		}
		page = response.nextCursor()
	}
	return list, unavailable
}

// Ping implements Desk.
func (z Zendesk) Ping(ctx context.Context) error {
	query := url.Values{"role[]": {"agent", "admin"}, "page[size]": {"1"}}
	return z.API.sendAuthorized(ctx, z.request(http.MethodGet, "/api/v2/users.json?"+query.Encode(), nil, new(zendeskPage)))
}

type zendeskTicket struct {
	ID        looseID `json:"id"`
	Status    string  `json:"status"`
	Assignee  looseID `json:"assignee_id"`
	Requester looseID `json:"requester_id"`
	Group     looseID `json:"group_id"`
	Brand     looseID `json:"brand_id"`
	Created   string  `json:"created_at"`
	Updated   string  `json:"updated_at"`
}

func (t zendeskTicket) conversation() Conversation {
	created, _ := time.Parse(time.RFC3339, t.Created) // either may be missing
	updated, _ := time.Parse(time.RFC3339, t.Updated)
	return Conversation{
		ID: string(t.ID), Status: t.Status, Assignee: emptyIfZero(t.Assignee), Placement: Placement{Group: emptyIfZero(t.Group), Brand: emptyIfZero(t.Brand)},
		Customer: Person{ID: string(t.Requester)}, At: created, Updated: updated, version: t.Updated,
	}
}

// search returns a page of tickets. Zendesk's search index may lag by a few minutes.
func (z Zendesk) search(ctx context.Context, query, page string) (list []zendeskTicket, next string, err error) {
	var response struct {
		zendeskPage
		Tickets []zendeskTicket `json:"results"`
	}
	path := "/api/v2/search/export.json" + zendeskQuery(page, url.Values{"query": {query}, "filter[type]": {"ticket"}})
	err = z.API.read(ctx, z.request(http.MethodGet, path, nil, &response))
	return response.Tickets, response.nextCursor(), err
}

// ListOpen implements Desk.
func (z Zendesk) ListOpen(ctx context.Context, page string) (list []Conversation, next string, err error) {
	tickets, next, err := z.search(ctx, "status<solved", page)
	if err != nil {
		return nil, "", err
	}
	customers, err := z.fetchRequesters(ctx, tickets)
	if err != nil {
		return nil, "", err
	}
	for _, t := range tickets {
		one, customer := t.conversation(), customers[t.Requester]
		one.Customer = Person{string(t.Requester), customer.Name, customer.Email, customer.Phone}
		list = append(list, one)
	}
	return list, next, nil
}

// ListChanged implements Desk.
func (z Zendesk) ListChanged(ctx context.Context, since time.Time) (list []Conversation, err error) {
	for page, more := "", true; more; more = page != "" {
		var tickets []zendeskTicket
		if tickets, page, err = z.search(ctx, "updated>"+since.UTC().Format(time.RFC3339), page); err != nil {
			return nil, err
		}
		for _, t := range tickets {
			list = append(list, t.conversation())
		}
	}
	return list, nil
}

// fetchRequesters returns the requesters of tickets.
func (z Zendesk) fetchRequesters(ctx context.Context, tickets []zendeskTicket) (map[looseID]zendeskUser, error) {
	known, wanted := map[looseID]zendeskUser{}, []string(nil)
	for _, t := range tickets {
		if _, seen := known[t.Requester]; !seen && t.Requester != "" {
			known[t.Requester] = zendeskUser{}
			wanted = append(wanted, string(t.Requester))
		}
	}
	if len(wanted) == 0 {
		return known, nil
	}
	var response struct {
		Users []zendeskUser `json:"users"`
	}
	query := url.Values{"ids": {strings.Join(wanted, ",")}}
	if err := z.API.read(ctx, z.request(http.MethodGet, "/api/v2/users/show_many.json?"+query.Encode(), nil, &response)); err != nil {
		return nil, err
	}
	for _, u := range response.Users {
		known[u.ID] = u
	}
	return known, nil
}

// Conversation implements Desk.
func (z Zendesk) Conversation(ctx context.Context, id string) (Conversation, error) {
	var response struct {
		Ticket zendeskTicket `json:"ticket"`
	}
	err := z.API.sendAuthorized(ctx, z.request(http.MethodGet, zendeskTicketPath(id), nil, &response))
	return response.Ticket.conversation(), err
}

// Assign implements Desk. The update is conditional on the version that was read. It is repeated
// only after a change that has left the ticket's assignee, status and group as they were.
func (z Zendesk) Assign(ctx context.Context, seen Conversation, agent string) error {
	for try, stamp := 1, seen.version; ; try++ {
		change := map[string]any{"assignee_id": nil, "safe_update": true, "updated_stamp": stamp}
		if agent != "" {
			change["assignee_id"] = json.Number(agent)
		}
		if z.KeepGroup && seen.Group != "" {
			change["group_id"] = json.Number(seen.Group)
		}
		conflict := z.API.sendAuthorized(ctx, z.updateRequest(seen.ID, change, nil))
		if f, failed := errors.AsType[*provider.Failure](conflict); !failed || f.Reason != provider.Conflict || try == zendeskMaxAttempts {
			return conflict
		}
		now, err := z.Conversation(ctx, seen.ID)
		if err != nil || now.Assignee != seen.Assignee || now.Status != seen.Status || now.Group != seen.Group {
			return conflict
		}
		stamp = now.version
	}
}

// SendMessage implements Desk. The response lists the update's events, one of which is the comment.
func (z Zendesk) SendMessage(ctx context.Context, conversation, text string) (string, error) {
	var response struct {
		Audit struct {
			Events []struct {
				ID   looseID `json:"id"`
				Type string  `json:"type"`
			} `json:"events"`
		} `json:"audit"`
	}
	comment := map[string]any{"comment": map[string]any{"body": text, "public": true}}
	err := z.API.send(ctx, z.updateRequest(conversation, comment, &response))
	for _, event := range response.Audit.Events {
		if event.Type == "Comment" {
			return string(event.ID), err
		}
	}
	return "", err
}

func (z Zendesk) updateRequest(conversation string, ticket map[string]any, into any) request {
	return z.request(http.MethodPut, zendeskTicketPath(conversation), map[string]any{"ticket": ticket}, into)
}

func zendeskTicketPath(ticket string) string {
	return "/api/v2/tickets/" + escapeSegment(ticket) + ".json"
}
