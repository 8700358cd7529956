package helpdesk

import (
	"context"
	"net/url"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
)

// Rosters returns the agents in each team, and in each inbox that the connector can take. Chatwoot lets anyone be assigned, but
// shows a conversation only to administrators and to the members of its inbox or team.
//
// Invariant: what is unknown restricts nobody. The limit cuts off inboxes before teams, and an inbox's empty list changes
// nothing, because every inbox has an administrator.
func (c Chatwoot) Rosters(
	ctx context.Context, view *store.State, connector store.Connector, accounts []store.DeskAgent, limit int,
) ([]store.DeskRoster, error) {
	sources, err := c.Sources(ctx)
	if err != nil {
		return nil, err
	}
	var rosters []store.DeskRoster
	known, _ := view.HelpDesks.Get(connector.Handle)
	match := newMemberMatcher(view, accounts)
	for _, source := range selectRosterSources(connector, sources, limit) {
		members, err := c.listMembers(ctx, source)
		if err != nil {
			return nil, err
		}
		id, isTeam := store.SanitizeText(source.ID, store.MaxNameRunes), source.Kind == "team"
		previous := slices.IndexFunc(known.Rosters, func(roster store.DeskRoster) bool { return !roster.IsTeam && roster.ID == id })
		switch {
		case len(members) > 0:
			rosters = append(rosters, store.DeskRoster{ID: id, IsTeam: isTeam, Agents: match(members)})
		case !isTeam && previous >= 0:
			rosters = append(rosters, known.Rosters[previous])
		}
	}
	return rosters, nil
}

func selectRosterSources(connector store.Connector, sources []Source, limit int) []Source {
	mapping, _ := connectors.ParseInboxMap(connector.Kind, connector.Setting(connectors.InboxMapSetting)) // the API has checked it
	mapsTeams := slices.ContainsFunc(mapping, func(entry connectors.InboxMapEntry) bool { return entry.Kind == "team" })
	var teams, inboxes []Source
	for _, source := range sources {
		if source.Kind == "team" {
			teams = append(teams, source)
		} else if _, isMapped := mapping.InboxOf(source.Kind, source.ID); isMapped || mapsTeams {
			inboxes = append(inboxes, source)
		}
	}
	selected := slices.Concat(teams, inboxes)
	return selected[:min(len(selected), limit)]
}

func (c Chatwoot) listMembers(ctx context.Context, source Source) ([]chatwootAgent, error) {
	var listed struct {
		List []chatwootAgent `json:"payload"`
	}
	r := c.getRequest("/assignable_agents?"+url.Values{"inbox_ids[]": {source.ID}}.Encode(), &listed)
	if source.Kind == "team" {
		r = c.getRequest("/teams/"+escapeSegment(source.ID)+"/team_members", &listed.List)
	}
	err := c.API.read(ctx, r)
	return listed.List, err
}

// newMemberMatcher returns a function that lists the agents among members, and Rondo's bots, which need no account. They are sorted.
func newMemberMatcher(view *store.State, accounts []store.DeskAgent) func(members []chatwootAgent) []store.AgentHandle {
	var bots []store.AgentHandle
	desk, byAccount := store.HelpDesk{Agents: accounts}, map[string][]store.AgentHandle{}
	for agent := range view.Agents.AscendByID("") {
		if agent.Kind == store.Bot {
			bots = append(bots, agent.Handle)
		} else if account, hasAccount := desk.AccountOfAgent(agent); hasAccount {
			byAccount[account.ID] = append(byAccount[account.ID], agent.Handle)
		}
	}
	return func(members []chatwootAgent) []store.AgentHandle {
		agents := slices.Clone(bots)
		for _, member := range members {
			agents = append(agents, byAccount[string(member.ID)]...)
		}
		slices.Sort(agents)
		return slices.Compact(agents)
	}
}
