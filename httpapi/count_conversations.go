package httpapi

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/store"
)

// Limits for counting.
const (
	maxCounted    = 10_000  // counts are exact up to this number, unless the request sets up_to
	maxUpTo       = 100_000 // the highest up_to
	stepsPerCount = 5       // index lookups allowed for each conversation that may be counted
)

// A countView is a number of conversations.
//
// If it is not exact, it is a lower bound.
type countView struct {
	Count  int              `json:"count"`            // The count, up to 10,000 or `up_to`.
	Exact  bool             `json:"exact"`            // If false, all counts are lower bounds.
	Groups []groupCountView `json:"groups,omitempty"` // With `group_by`, the groups that have conversations, largest first, or by id for assignees. Omitted if there are none.
}

// A groupCountView is the number of conversations of one assignee, inbox or team.
type groupCountView struct {
	ID    *string `json:"id"`    // The id of the assignee, inbox or team; null for the conversations that have none.
	Count int     `json:"count"` // The number of conversations.
}

var groupings = []string{filter.Assignee, filter.Inbox, filter.Team}

// countGroupID returns the id of the group that a conversation is counted in, or "" for none.
func countGroupID(v *store.State, by string, row *store.Conversation) string {
	switch by {
	case filter.Assignee:
		return string(v.Agents.IDOf(row.Assignment.Assignee))
	case filter.Inbox:
		return string(v.Inboxes.IDOf(row.Inbox))
	default:
		return string(v.Teams.IDOf(row.Assignment.Team))
	}
}

func countConversationList(c *request, v *store.State, list conversationList) (countView, error) {
	upTo, err := c.query.number("up_to", 1, maxUpTo, maxCounted)
	if err != nil {
		return countView{}, err
	}
	by, grouped := c.query["group_by"]
	if grouped && !slices.Contains(groupings, by) {
		return countView{}, validationProblem(queryError("group_by", "unknown_value", fmt.Sprintf("%q is not one of %s", truncateInput(by), strings.Join(groupings, ", "))))
	}
	if by == filter.Assignee && v.Settings.Reports.HideAgents {
		return countView{}, validationProblem(queryError("group_by", "unknown_value", "figures per agent are switched off in the report settings; group by inbox or team"))
	}
	where, err := c.resolveFilters(v, list)
	if err != nil {
		return countView{}, err
	}
	rows := store.Select(v, where, 0, false, stepsPerCount*max(int(upTo), maxCounted))
	count, groups := countView{}, map[string]int{}
	row, more := rows.Next()
	for ; more && count.Count < int(upTo); row, more = rows.Next() {
		if count.Count++; grouped {
			groups[countGroupID(v, by, &row)]++
		}
	}
	count.Exact = !more && !rows.Cut()
	if grouped {
		count.Groups = viewGroupCounts(groups, by != filter.Assignee)
	}
	return count, nil
}

// viewGroupCounts lists the groups by id or, if ranked, largest first. Agents are never ranked.
func viewGroupCounts(groups map[string]int, ranked bool) []groupCountView {
	ids := slices.Sorted(maps.Keys(groups))
	if ranked {
		slices.SortStableFunc(ids, func(a, b string) int { return groups[b] - groups[a] })
	}
	list := make([]groupCountView, len(ids))
	for i, id := range ids {
		list[i] = groupCountView{orNull(id), groups[id]}
	}
	return list
}

func countConversations(a *api, c *request) (response, error) {
	f, err := c.parseFilter()
	if err != nil {
		return response{}, err
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	count, err := countConversationList(c, v, conversationList{filters: []filter.Filter{f}})
	if err != nil {
		return response{}, err
	}
	return okResponse(v, count)
}
