package helpdesk

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

const (
	intercomVersion     = "2.11" // the API version that this client parses
	intercomPageSize    = 100    // conversations per page
	intercomMaxAttempts = 3      // to restore a conversation's team
)

// Intercom is a client for an Intercom workspace. The API's URL depends on the region:
// https://api.intercom.io, https://api.eu.intercom.io or https://api.au.intercom.io. Changes are
// made as the teammate who owns the token.
type Intercom struct {
	API   *API
	Token string

	// KeepTeam restores the team after unassigning, which in Intercom also removes the team.
	KeepTeam bool
}

var _ Desk = Intercom{}

func (c Intercom) request(method, path string, body, into any) request {
	return request{method: method, path: path, body: body, into: into, header: http.Header{
		"Authorization": {"Bearer " + c.Token}, "Intercom-Version": {intercomVersion},
	}}
}

type intercomAdmin struct {
	ID    looseID `json:"id"`
	Type  string  `json:"type"`
	Name  string  `json:"name"`
	Email string  `json:"email"`
	Away  bool    `json:"away_mode_enabled"`
	App   struct {
		ID looseID `json:"id_code"`
	} `json:"app"`
}

// tokenOwner returns the token's owner. The result is cached.
func (c Intercom) tokenOwner(ctx context.Context) (intercomAdmin, error) {
	if known, ok := c.API.cache.Load(c.Token); ok {
		return known.(intercomAdmin), nil
	}
	var response intercomAdmin
	if err := c.API.read(ctx, c.request(http.MethodGet, "/me", nil, &response)); err != nil {
		return response, err
	}
	c.API.cache.Store(c.Token, response)
	return response, nil
}

// Agents implements Desk. An agent who is not away counts as available, because the API does not
// show who is signed in.
func (c Intercom) Agents(ctx context.Context) ([]Agent, error) {
	var response struct {
		List []intercomAdmin `json:"admins"`
	}
	if err := c.API.read(ctx, c.request(http.MethodGet, "/admins", nil, &response)); err != nil {
		return nil, err
	}
	list := make([]Agent, 0, len(response.List))
	for _, a := range response.List {
		if a.Type == "team" {
			continue
		}
		one := Agent{ID: string(a.ID), Name: a.Name, Email: a.Email, Availability: Available}
		if a.Away {
			one.Availability = Away
		}
		list = append(list, one)
	}
	return list, nil
}

// Ping implements Desk.
func (c Intercom) Ping(ctx context.Context) error {
	return c.API.sendAuthorized(ctx, c.request(http.MethodGet, "/me", nil, new(intercomAdmin)))
}

type intercomConversation struct {
	ID       looseID `json:"id"`
	Created  int64   `json:"created_at"`
	Updated  int64   `json:"updated_at"`
	State    string  `json:"state"`
	Assignee looseID `json:"admin_assignee_id"`
	Team     looseID `json:"team_assignee_id"`
	Source   struct {
		Author intercomAuthor `json:"author"`
	} `json:"source"`
	Contacts struct {
		List []intercomAuthor `json:"contacts"`
	} `json:"contacts"`
}

type intercomAuthor struct {
	Type  string  `json:"type"`
	ID    looseID `json:"id"`
	Name  string  `json:"name"`
	Email string  `json:"email"`
}

// customer returns the conversation's customer. If a teammate started the conversation, its
// first author is that teammate.
func (c intercomConversation) customer() Person {
	author := c.Source.Author
	if len(c.Contacts.List) > 0 && c.Contacts.List[0].ID != author.ID {
		return Person{ID: string(c.Contacts.List[0].ID)}
	}
	return Person{ID: string(author.ID), Name: author.Name, Email: author.Email}
}

func (c intercomConversation) toConversation(workspace looseID) Conversation {
	return Conversation{
		ID: string(c.ID), Account: string(workspace), Status: c.State, Assignee: emptyIfZero(c.Assignee), Placement: Placement{Team: emptyIfZero(c.Team)},
		Customer: c.customer(), At: fromUnixSeconds(c.Created), Updated: fromUnixSeconds(c.Updated),
	}
}

// ListOpen implements Desk.
func (c Intercom) ListOpen(ctx context.Context, page string) (list []Conversation, next string, err error) {
	return c.search(ctx, map[string]any{"field": "state", "operator": "!=", "value": "closed"}, page)
}

// ListChanged implements Desk.
func (c Intercom) ListChanged(ctx context.Context, since time.Time) (list []Conversation, err error) {
	for page, more := "", true; more; more = page != "" {
		var found []Conversation
		if found, page, err = c.search(ctx, map[string]any{"field": "updated_at", "operator": ">", "value": since.Unix()}, page); err != nil {
			return nil, err
		}
		list = append(list, found...)
	}
	return list, nil
}

func (c Intercom) search(ctx context.Context, filter map[string]any, page string) (list []Conversation, next string, err error) {
	owner, err := c.tokenOwner(ctx)
	if err != nil {
		return nil, "", err
	}
	paging := map[string]any{"per_page": intercomPageSize}
	if page != "" {
		paging["starting_after"] = page
	}
	var response struct {
		List  []intercomConversation `json:"conversations"`
		Pages struct {
			Next struct {
				After string `json:"starting_after"`
			} `json:"next"`
		} `json:"pages"`
	}
	query := map[string]any{"query": filter, "pagination": paging}
	if err := c.API.read(ctx, c.request(http.MethodPost, "/conversations/search", query, &response)); err != nil {
		return nil, "", err
	}
	for _, one := range response.List {
		list = append(list, one.toConversation(owner.App.ID))
	}
	return list, response.Pages.Next.After, nil
}

func emptyIfZero(agent looseID) string {
	if agent == "0" {
		return ""
	}
	return string(agent)
}

// Conversation implements Desk.
func (c Intercom) Conversation(ctx context.Context, id string) (Conversation, error) {
	owner, err := c.tokenOwner(ctx)
	if err != nil {
		return Conversation{}, err
	}
	var response intercomConversation
	err = c.API.sendAuthorized(ctx, c.request(http.MethodGet, "/conversations/"+escapeSegment(id), nil, &response))
	return response.toConversation(owner.App.ID), err
}

// Assign implements Desk.
func (c Intercom) Assign(ctx context.Context, seen Conversation, agent string) error {
	owner, err := c.tokenOwner(ctx)
	if err != nil {
		return err
	}
	assign := func(kind, assignee string) error {
		body := map[string]any{"message_type": "assignment", "type": kind, "assignee_id": assignee, "admin_id": string(owner.ID)}
		return c.API.sendAuthorized(ctx, c.request(http.MethodPost, "/conversations/"+escapeSegment(seen.ID)+"/parts", body, nil))
	}
	err = assign("admin", cmp.Or(agent, "0"))
	if f, failed := errors.AsType[*provider.Failure](err); failed && !f.Uncertain || agent != "" || !c.KeepTeam || seen.Team == "" {
		return err
	}
	// Without its team the conversation leaves the mapping, so no later sync would restore it.
	for try := 1; ; try++ {
		restored := assign("team", seen.Team)
		f, failed := errors.AsType[*provider.Failure](restored)
		if !failed || f.IsPersistent() || try == intercomMaxAttempts {
			return cmp.Or(err, restored)
		}
		select {
		case <-ctx.Done():
			return cmp.Or(err, restored)
		case <-time.After(min(f.RetryAfter, requestTimeout)):
		}
	}
}

// SendMessage implements Desk. The response is the whole conversation, with the new part last.
func (c Intercom) SendMessage(ctx context.Context, conversation, text string) (string, error) {
	owner, err := c.tokenOwner(ctx)
	if err != nil {
		return "", err
	}
	var response struct {
		Parts struct {
			List []struct {
				ID looseID `json:"id"`
			} `json:"conversation_parts"`
		} `json:"conversation_parts"`
	}
	body := map[string]any{"message_type": "comment", "type": "admin", "body": text, "admin_id": string(owner.ID)}
	err = c.API.send(ctx, c.request(http.MethodPost, "/conversations/"+escapeSegment(conversation)+"/reply", body, &response))
	if list := response.Parts.List; len(list) > 0 {
		return string(list[len(list)-1].ID), err
	}
	return "", err
}
