package helpdesk

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// zendeskStates maps Zendesk's built-in agent statuses, and the statuses of a channel.
var zendeskStates = map[string]string{"online": Available, "away": Away, "transfers only": Away, "transfers_only": Away, "offline": Unavailable}

// A zendeskAvailabilityPage is a page of the Agent Availability API, which follows JSON:API.
type zendeskAvailabilityPage struct {
	zendeskPage
	Links struct{ Next string }
	Data  []struct {
		Attributes struct {
			Agent  looseID               `json:"agent_id"`
			Status struct{ Name string } `json:"agent_status"`
		}
		Relationships struct {
			Channels struct{ Data []struct{ ID looseID } }
		}
	}
	Included []struct {
		ID         looseID
		Type       string
		Attributes struct{ Name, Status string }
	}
}

// addTo adds the page's agents to states. A custom status counts as the status that it gives the
// channel for tickets.
func (p zendeskAvailabilityPage) addTo(states map[looseID]string) {
	support := map[looseID]string{}
	for _, one := range p.Included {
		if one.Type == "channels" && one.Attributes.Name == "support" {
			support[one.ID] = zendeskStates[one.Attributes.Status]
		}
	}
	for _, one := range p.Data {
		state := zendeskStates[strings.ToLower(one.Attributes.Status.Name)]
		for _, channel := range one.Relationships.Channels.Data {
			state = cmp.Or(state, support[channel.ID])
		}
		states[one.Attributes.Agent] = state
	}
}

// linkCursor returns the cursor of the next page, which this API may send only in its link.
func (p zendeskAvailabilityPage) linkCursor() string {
	link, err := url.Parse(p.Links.Next)
	if err != nil || !p.Meta.More {
		return ""
	}
	return cmp.Or(p.Meta.After, link.Query().Get("page[after]"))
}

// fetchAvailabilities returns the agents' statuses, if the account supports them. The requests
// have their own backoff, so that this API's rate limit does not delay tickets.
func (z Zendesk) fetchAvailabilities(ctx context.Context) (map[looseID]string, error) {
	states, api := map[looseID]string{}, &API{client: z.API.client, base: z.API.base, errors: z.API.errors, tokens: z.API.tokens}
	for page, more := "", true; more; more = page != "" {
		var response zendeskAvailabilityPage
		err := api.sendAuthorized(ctx, z.request(http.MethodGet, "/api/v2/agent_availabilities"+zendeskQuery(page, url.Values{}), nil, &response))
		if f, failed := errors.AsType[*provider.Failure](err); failed {
			if f.Reason == provider.NotFound && f.IsPersistent() {
				break // Zendesk itself says that the account does not have this API
			}
			if f.Reason == provider.Forbidden && f.IsPersistent() {
				f.Detail += ", or dismiss this item if the account has no omnichannel routing"
			}
			f.Scope = provider.ScopeMethod
			return states, f
		}
		response.addTo(states)
		page = response.linkCursor()
	}
	return states, nil
}
