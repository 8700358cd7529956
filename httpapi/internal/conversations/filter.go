package conversations

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// ResolveConversationFilters resolves a list's filters and narrows them to what the caller may see. An agent
// sees the inboxes they can access and, if they ask only for those, their own conversations.
func ResolveConversationFilters(c *rest.Request, v *store.State, list ConversationList) (store.ConversationFilter, error) {
	r, err := newFilterResolver(c, v)
	if err != nil {
		return store.ConversationFilter{}, err
	}
	r.acceptsDeleted = list.AcceptsDeleted
	where := store.ConversationFilter{}
	if text, given := c.Query[searchParameter]; given {
		if where, err = resolveSearch(c, v, text); err != nil {
			return where, err
		}
	}
	for i, f := range list.Filters {
		r.lenient = list.saved && i == len(list.Filters)-1
		one, err := r.where(f)
		if err != nil {
			return where, err
		}
		where = where.Intersect(one)
	}
	return c.Principal.Caller(v).RestrictQuery(v, where), nil
}

// A filterResolver converts the ids in a filter to handles.
type filterResolver struct {
	v       *store.State
	nowMs   int64       // the end of relative ages
	me      store.Agent // the agent that `me` refers to; zero: none
	lenient bool        // an unknown id matches nothing instead of failing

	acceptsDeleted func(v *store.State, id string) bool // see ConversationList
}

// mayName reports whether a filter may name a team or an inbox.
func (r *filterResolver) mayName(id string, deleted bool) bool {
	return !deleted || r.acceptsDeleted != nil && r.acceptsDeleted(r.v, id)
}

func newFilterResolver(c *rest.Request, v *store.State) (*filterResolver, error) {
	r := &filterResolver{v: v, nowMs: c.NowMs(v), me: actingAgent(c, v)}
	if id, given := c.Query["as"]; given {
		row, ok := v.Agents.ByID(store.AgentID(id))
		if r.me = row; !ok {
			return nil, rest.UnknownFilterError(v, "as", "agent", id)
		}
	}
	return r, nil
}

// actingAgent returns the calling agent, or the zero value if the caller is not a known agent.
func actingAgent(c *rest.Request, v *store.State) store.Agent {
	return fsm.NewCaller(v, c.Principal.Name, nil).Agent
}

func (r *filterResolver) where(f filter.Filter) (w store.ConversationFilter, err error) {
	for _, field := range filter.Fields() {
		values, given := f[field]
		if !given {
			continue
		}
		if err := r.addField(&w, field, values); err != nil {
			return w, err
		}
	}
	return w, nil
}

// addField adds one filter field to w.
func (r *filterResolver) addField(w *store.ConversationFilter, field string, values []string) (err error) {
	v := r.v
	switch field {
	case filter.Assignee:
		w.Assignee, err = r.agents(field, values, true)
	case filter.Owner:
		w.Owner, err = r.agents(field, values, true)
	case filter.Follower:
		err = r.restrictToFollowedContacts(w, values)
	case filter.Team:
		w.Team, err = resolveHandles(r, field, "team", values, func(id string) (store.TeamHandle, bool) {
			if row, ok := v.Teams.ByIDIncludingRemoved(store.TeamID(id)); ok && r.mayName(id, row.Removed) {
				return row.Handle, true
			}
			return 0, id == filter.None // a team with that id takes precedence
		})
	case filter.Inbox:
		var inboxes store.ValueSetFilter[store.InboxHandle]
		inboxes, err = resolveHandles(r, field, "inbox", values, func(id string) (store.InboxHandle, bool) {
			row, ok := v.Inboxes.ByIDIncludingRemoved(store.InboxID(id))
			return row.Handle, ok && r.mayName(id, row.Removed)
		})
		w.Inbox = store.IntersectValues(w.Inbox, inboxes)
	case filter.Contact:
		var contacts store.ValueSetFilter[store.ContactHandle]
		contacts, err = resolveHandles(r, field, "contact", values, func(id string) (store.ContactHandle, bool) {
			row, ok := v.Contacts.ByID(store.ContactID(id))
			return row.Handle, ok
		})
		w.Contact = store.IntersectValues(w.Contact, contacts)
	case filter.Source:
		w.Inbox = store.IntersectValues(w.Inbox, inboxesOfKind(v, values))
	case filter.Waiting:
		*w = w.Intersect(resolveWaiting(values))
	case filter.Unmatched:
		isUnmatched := fsm.NewUnmatchedTest(v)
		w.WaitTests = append(w.WaitTests, func(c *store.Conversation) bool {
			return slices.Contains(values, strconv.FormatBool(isUnmatched(c)))
		})
	case filter.Junk:
		w.WaitTests = append(w.WaitTests, func(c *store.Conversation) bool {
			return slices.Contains(values, strconv.FormatBool(v.JunkMarkOf(c) != nil))
		})
	case filter.Tag:
		w.Tags = append(w.Tags, store.NewValueSetFilter(values...))
	case filter.OpenedAfter, filter.OpenedBefore, filter.ReturnedAfter:
		err = r.addAgeBound(w, field, values[0])
	default:
		addPlainFilter(w, field, values)
	}
	return err
}

func resolveWaiting(values []string) store.ConversationFilter {
	var reasons []store.WaitReason
	for _, value := range values {
		reason, isReason := store.EnumValue(store.WaitReasonNames, value)
		if !isReason {
			return store.FilterOfWaiting()
		}
		reasons = append(reasons, store.WaitReason(reason))
	}
	return store.FilterOfWaiting(reasons...)
}

// addPlainFilter adds a field with enum or numeric values, which the filter parser has already
// validated.
func addPlainFilter(w *store.ConversationFilter, field string, values []string) {
	yes := func(word string) store.ValueSetFilter[uint8] {
		var list []uint8
		for _, value := range values {
			list = append(list, map[bool]uint8{true: 1}[value == word])
		}
		return store.NewValueSetFilter(list...)
	}
	switch field {
	case filter.Status:
		w.Status = store.ValueSetFilter[store.ConversationStatus]{}
		for _, value := range values {
			status, _ := store.ParseConversationStatus(value)
			w.Status = append(w.Status, status)
		}
		slices.Sort(w.Status)
	case filter.State:
		w.State = store.ValueSetFilter[store.AssignmentState]{}
		for _, value := range values {
			state, _ := store.ParseAssignmentState(value)
			w.State = append(w.State, state)
		}
		slices.Sort(w.State)
	case filter.Priority:
		w.Priority = store.ValueSetFilter[uint8]{}
		for _, value := range values {
			w.Priority = append(w.Priority, value[0]-'0')
		}
	case filter.SLA:
		states := map[string]store.DeadlineState{"due": store.DeadlineDue, "breached": store.DeadlineBreached, "missed": store.DeadlineMissed, "met": store.DeadlineMet}
		for _, value := range values {
			w.Deadline = store.NewValueSetFilter(append(w.Deadline, states[value])...)
		}
	case filter.Replied:
		w.Replied = yes("true")
	case filter.Unseen:
		w.Unseen = yes("true")
	case filter.Unread:
		w.Unread = yes("true")
	case filter.Direction:
		w.Outbound = yes(store.Outbound.String())
	case filter.Kind:
		w.Lead = yes("lead")
	}
}

// agents resolves agent ids and `me`. It also accepts `none` if nobody is true.
func (r *filterResolver) agents(field string, values []string, nobody bool) (store.ValueSetFilter[store.AgentHandle], error) {
	if slices.Contains(values, filter.Me) && r.me.Handle == 0 {
		return nil, rest.ValidationProblem(strictjson.QueryError(field, "unexpected", "`me` needs an agent; send the header Rondo-Actor: agent:ID, or set as=ID"))
	}
	if slices.Contains(values, filter.None) && !nobody {
		return nil, rest.ValidationProblem(strictjson.QueryError(field, "unexpected", "`none` is not allowed here; use agent ids or `me`"))
	}
	return resolveHandles(r, field, "agent", values, func(id string) (store.AgentHandle, bool) {
		switch id {
		case filter.Me:
			return r.me.Handle, true
		case filter.None:
			return 0, true
		}
		row, ok := r.v.AgentIncludingRemoved(store.AgentID(id)) // a deleted agent can still have conversations
		return row.Handle, ok
	})
}

// restrictToFollowedContacts restricts w to the contacts that the given agents follow.
func (r *filterResolver) restrictToFollowedContacts(w *store.ConversationFilter, values []string) error {
	agents, err := r.agents(filter.Follower, values, false)
	if err != nil {
		return err
	}
	var contacts []store.ContactHandle
	for _, agent := range agents {
		contacts = slices.AppendSeq(contacts, r.v.Followers.FollowedBy(agent, 0))
	}
	w.Contact = store.IntersectValues(w.Contact, store.NewValueSetFilter(contacts...))
	return nil
}

// addAgeBound adds a bound on a time.
func (r *filterResolver) addAgeBound(w *store.ConversationFilter, field, value string) error {
	at, err := filter.ParseTime(value, time.UnixMilli(r.nowMs))
	if err != nil {
		return rest.ValidationProblem(strictjson.QueryError(field, "format", err.Error()))
	}
	ms := max(at.UnixMilli(), 1)
	switch field {
	case filter.OpenedBefore:
		w.OpenedBeforeMs = ms
	case filter.ReturnedAfter:
		w.ReturnedFromMs = ms + 1
	default:
		w.OpenedFromMs = ms + 1
	}
	return nil
}

// resolveHandles resolves ids to handles.
func resolveHandles[H cmp.Ordered](r *filterResolver, field, resourceKind string, values []string, find func(id string) (H, bool)) (store.ValueSetFilter[H], error) {
	var list []H
	for _, id := range values {
		handle, ok := find(id)
		switch {
		case ok:
			list = append(list, handle)
		case !r.lenient:
			return nil, rest.UnknownFilterError(r.v, field, resourceKind, id)
		}
	}
	return store.NewValueSetFilter(list...), nil
}

// inboxesOfKind returns the inboxes with the given channel kinds. It includes deleted inboxes,
// whose conversations remain.
func inboxesOfKind(v *store.State, kinds []string) store.ValueSetFilter[store.InboxHandle] {
	var list []store.InboxHandle
	for inbox := range v.Inboxes.All() {
		if slices.Contains(kinds, inbox.Channel.Kind) {
			list = append(list, inbox.Handle)
		}
	}
	return store.NewValueSetFilter(list...)
}

// A builtInView is a built-in view, which has no row in the state.
type builtInView struct{ name, filter, sort string }

// BuiltInViews are the views that every cluster has, by id.
var BuiltInViews = map[string]builtInView{
	"mine":       {"Yours", "assignee=me&status=open", "-" + rest.SortActivity},
	"team":       {"Team inbox", "assignee=none&status=open&state=waiting,held,manual", "-" + rest.SortActivity}, // plus a team filter; see builtInTeam
	"unassigned": {"Unassigned", "assignee=none&status=open&state=waiting,held,manual", "-" + rest.SortActivity},
	"outbound":   {"Outbound", "status=open&state=outbound", "-" + rest.SortActivity},
	"following":  {"Following", "follower=me&status=open,pending,snoozed", "-" + rest.SortActivity},
	"waiting":    {"Waiting", "status=open&state=waiting", rest.SortOpenedAt},
	"held":       {"Held", "status=open&state=held", rest.SortOpenedAt},
	"all":        {"All", "", "-" + rest.SortOpenedAt},
}

// builtInTeam returns the team filter of the built-in team view: the team in the query, or else
// the teams that `me` belongs to or is a named supervisor of. A supervisor or admin who has no such
// team is responsible for all of them.
func builtInTeam(c *rest.Request, v *store.State) (filter.Filter, error) {
	if _, given := c.Query[filter.Team]; given {
		return filter.Filter{}, nil // the query's own filter already applies it
	}
	r, err := newFilterResolver(c, v)
	if err != nil {
		return nil, err
	}
	if r.me.Handle == 0 {
		return nil, rest.ValidationProblem(strictjson.QueryError(filter.Team, "unexpected", fmt.Sprintf("a team is required; set team=ID, or send the header %s: agent:ID to use all of that agent's teams", rest.ActorHeader)))
	}
	var teams []string
	for team := range v.Members.TeamsOf(r.me.Handle) {
		row, _ := v.Teams.Get(team)
		teams = append(teams, string(row.ID))
	}
	for team := range v.Teams.All() {
		if !team.Removed && slices.Contains(team.Supervisors, r.me.Handle) {
			teams = append(teams, string(team.ID))
		}
	}
	if teams == nil && (r.me.Role == store.RoleSupervisor || r.me.Role == store.RoleAdmin) {
		return filter.Filter{}, nil
	}
	return filter.Filter{filter.Team: teams}, nil
}
