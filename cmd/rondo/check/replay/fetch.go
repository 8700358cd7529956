package replay

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
)

// pageLimit is the page size for list requests.
const pageLimit = 200

// A conversation holds the fields of an API conversation that the checks use.
type conversation struct {
	ID         string `json:"id"`
	Status     string `json:"status"`
	Assignee   string `json:"assignee"`
	Assignment struct {
		State string `json:"state"`
	} `json:"assignment"`
}

func (c conversation) finalState() *FinalState {
	return &FinalState{Status: c.Status, Assignee: c.Assignee, State: c.Assignment.State}
}

// fetchHistory fetches the team's decisions and events, and the final state of every ticket.
func (p *replayer) fetchHistory(ctx context.Context) (History, error) {
	h := History{Team: p.team, Presence: p.presence, Tickets: p.tickets}
	for _, agent := range p.plan.Agents {
		h.Ring = append(h.Ring, agent.ID)
	}
	var err error
	if h.Decisions, err = listAll[Decision](ctx, p, "/v1/decisions", p.team); err != nil {
		return h, err
	}
	for _, d := range h.Decisions {
		if d.Team != p.team {
			return h, fmt.Errorf("decision %s of team %q was listed for team %q: the server ignored the filter", d.ID, d.Team, p.team)
		}
	}
	h.Events, err = fetchEvents(ctx, p)
	if h.NoEvents = eventsUnavailableReason(err); err != nil && h.NoEvents == "" {
		return h, err
	}
	conversations, err := listAll[conversation](ctx, p, "/v1/conversations", p.team)
	if err != nil {
		return h, err
	}
	ends := make(map[string]*FinalState, len(conversations))
	for _, c := range conversations {
		ends[c.ID] = c.finalState()
	}
	for i := range h.Tickets {
		t := &h.Tickets[i]
		if t.Final = ends[t.ID]; t.Final != nil {
			continue
		}
		// The ticket is not listed under the team, so it is unassigned or lost.
		if t.Final, err = p.fetchFinalState(ctx, t.ID); err != nil {
			return h, err
		}
	}
	return h, nil
}

// fetchFinalState fetches the final state of a conversation. It returns nil if the conversation is not
// found.
func (p *replayer) fetchFinalState(ctx context.Context, id string) (*FinalState, error) {
	var c conversation
	meta, err := p.sendRequest(ctx, p.client, http.MethodGet, "/v1/conversations/"+url.PathEscape(id), nil, &c)
	if err != nil && meta.Status == http.StatusNotFound {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the conversation %s: %w", id, err)
	}
	return c.finalState(), nil
}

// listAll fetches all pages of a list, filtered by team.
func listAll[T any](ctx context.Context, p *replayer, path, team string) ([]T, error) {
	var all []T
	query := url.Values{"team": {team}, "limit": {fmt.Sprint(pageLimit)}}
	for {
		var page struct {
			Items []T     `json:"items"`
			Next  *string `json:"next_page_token"`
		}
		if _, err := p.sendRequest(ctx, p.client, http.MethodGet, path+"?"+query.Encode(), nil, &page); err != nil {
			return nil, fmt.Errorf("list %s: %w", path, err)
		}
		all = append(all, page.Items...)
		if page.Next == nil || *page.Next == "" {
			return all, nil
		}
		// An empty page need not be the last: the server scans a bounded number of rows per
		// page, and all may belong to other teams.
		if *page.Next == query.Get("page_token") {
			return nil, errors.New("list " + path + ": the page token does not advance")
		}
		query.Set("page_token", *page.Next)
	}
}
