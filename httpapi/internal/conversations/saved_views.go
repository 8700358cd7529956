package conversations

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A view is a named conversation filter. Built-in views have no row. An agent's private view is
// visible only to that agent and to admins.

var savedViewResource = rest.Resource[store.ViewID, store.ViewHandle, store.SavedView, savedViewView, fsm.PutView]{
	Kind: store.ResourceView,
	Rows: func(v *store.State) rest.ResourceTable[store.ViewID, store.ViewHandle, store.SavedView] {
		return v.Views
	},
	Key:          func(row store.SavedView) (store.ViewID, store.ViewHandle) { return row.ID, row.Handle },
	View:         viewSavedView,
	CommandInput: rest.NewCommandInput(validateView),
	Computed:     []string{"built_in"},
	Visible:      canUseView,
	SetWarnings:  func(view *savedViewView, warnings []render.WarningView) { view.Warnings = warnings },

	WarnOfRequest: warnOfUnknownFilterValue,
}

var viewRoutes = append([]rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/views/counts", Permission: "views.read", Query: append(conversationParameters(), "ids"), Action: rest.ReadAction[viewCountsView](countViews), RouteDoc: rest.RouteDoc{
		ID: "countViews", Summary: "Count conversations in several views",
		Description: "Returns all the counts in one request, for example for badges.",
		ExamplePath: "/v1/views/counts?ids=seniors,all",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/views/{id}", Permission: "views.write", Action: savedViewResource.PutAction(), RouteDoc: rest.RouteDoc{
		ID: "putView", Summary: "Create or replace a view", Statuses: rest.OKOrCreated,
		Description: "A view is a named filter for one agent, a team or everyone. Agents manage their own views, and supervisors " +
			"manage shared ones. `mine`, `team`, `unassigned`, `outbound`, `following`, `waiting`, `held` and `all` are built in.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.TooManyViews, store.NotPermitted},
		ExamplePath: "/v1/views/seniors", ExampleBody: `{"name":"The seniors","filter":"assignee=mallory&status=open","sort":"-activity"}`,
	}},
	{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/views/{id}", Permission: "views.write", Action: savedViewResource.PatchAction(), RouteDoc: rest.RouteDoc{
		ID: "patchView", Summary: "Update a view",
		Description: rest.PatchText,
		Rejections:  []store.RejectionReason{store.UnknownReference, store.TooManyViews, store.Outdated, store.NotPermitted},
		ExamplePath: "/v1/views/seniors", ExampleBody: `{"name":"Seniors"}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/views/{id}", Permission: "views.read", Action: rest.ReadAction[savedViewView](getView), RouteDoc: rest.RouteDoc{
		ID: "getView", Summary: "Get a view",
		ExamplePath: "/v1/views/mine",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/views/{id}", Permission: "views.write", Action: rest.CommandAction[fsm.DeleteView](savedViewResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteView", Summary: "Delete a view",
		Description: "The view's conversations are not affected. Returns the deleted view.",
		Rejections:  []store.RejectionReason{store.NotPermitted},
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/views", Permission: "views.read", Query: rest.ListParameters(), Action: savedViewResource.ListAction(), RouteDoc: rest.RouteDoc{
		ID: "listViews", Summary: "List saved views",
		Description: "Returns the views that the caller can use, sorted by id. ",
		ExamplePath: "/v1/views",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/views/{id}/conversations", Permission: "conversations.read", Query: rest.ListParameters(conversationParameters()...), Action: rest.ListAction[render.ConversationView](listViewConversations), RouteDoc: rest.RouteDoc{
		ID: "listViewConversations", Summary: "List a view's conversations",
		Description: "Uses the view's sort order unless you set `sort`. Filters narrow the result. For the built-in view `team`, " +
			"the `team` parameter selects the team and defaults to the teams that `me` belongs to or supervises. " + visibilityText + " " + pagesText + " ",
		ExamplePath: "/v1/views/seniors/conversations?limit=1",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/views/{id}/count", Permission: "conversations.read", Query: conversationParameters(), Action: rest.ReadAction[countView](countViewConversations), RouteDoc: rest.RouteDoc{
		ID: "countView", Summary: "Count a view's conversations",
		Description: "Has the same limits as `GET /v1/conversations/count`.",
		ExamplePath: "/v1/views/seniors/count",
	}},
}, savedViewResource.Revisable().Routes("seniors")...)

// Reserved ids, which collide with the count routes.
const (
	CountsID = "counts" // reserved for views
	countID  = "count"  // reserved for conversations
)

// ReservedIDError returns the validation error for a reserved id.
func ReservedIDError(id string) strictjson.FieldError {
	return strictjson.BodyError("/id", "reserved", fmt.Sprintf("%q is reserved; choose another id", id))
}

// MaxViewCounts limits the views counted per request.
const MaxViewCounts = 20

// A savedViewView is a named conversation filter.
type savedViewView struct {
	ID       store.ViewID `json:"id"`
	Name     string       `json:"name"`
	Owner    *string      `json:"owner"`    // The agent who owns a private view; null if the view is shared.
	Team     *string      `json:"team"`     // The team that the view is shared with; null for everyone.
	Filter   string       `json:"filter"`   // The filter, in the query syntax of `GET /v1/conversations`.
	Sort     *string      `json:"sort"`     // The sort order; null for oldest first.
	BuiltIn  bool         `json:"built_in"` // Whether the view is built in and cannot be changed.
	Revision uint64       `json:"revision"` // Increases with every change to this resource.

	Warnings []render.WarningView `json:"warnings,omitempty"` // Warnings about the change. Omitted if there are none.
}

func (v savedViewView) RevisionNumber() uint64 { return v.Revision }

func viewSavedView(v *store.State, row store.SavedView) savedViewView {
	return savedViewView{ID: row.ID, Name: row.Name, Owner: render.AgentIDOrNull(v, row.Owner), Team: render.TeamIDOrNull(v, row.Team),
		Filter: row.Filter, Sort: render.OrNull(row.Sort), Revision: row.Revision}
}

func viewBuiltIn(id string, b builtInView) savedViewView {
	return savedViewView{ID: store.ViewID(id), Name: b.name, Filter: b.filter, Sort: render.OrNull(b.sort), BuiltIn: true}
}

// validateView validates the command and canonicalises its filter.
func validateView(c *rest.Request, p *fsm.PutView) {
	if _, taken := BuiltInViews[string(p.ID)]; taken || p.ID == CountsID {
		c.FieldErrors = append(c.FieldErrors, ReservedIDError(string(p.ID)))
	}
	f, err := filter.Parse(p.Filter)
	if bad, ok := errors.AsType[filter.FieldError](err); ok {
		c.FieldErrors = append(c.FieldErrors, strictjson.BodyError("/filter", bad.Code, bad.Error()))
	} else {
		p.Filter = f.String()
	}
	p.UsesDeadlines = f[filter.SLA] != nil || p.Sort == rest.SortDeadline
	if p.Sort != "" && !slices.Contains(rest.ConversationSorts, p.Sort) {
		c.FieldErrors = append(c.FieldErrors, strictjson.EnumError("/sort", p.Sort, rest.ConversationSorts))
	}
}

// warnOfUnknownFilterValue warns if a view's filter names something that does not exist, and so matches nothing. An isolated
// caller gets no warning, because its absence would show that a hidden id exists.
func warnOfUnknownFilterValue(c *rest.Request, d rest.Applied, put fsm.PutView) []render.WarningView {
	by := c.Principal.Caller(d.State)
	if by.IsIsolated() || by.CheckPermission("conversations.read") != nil {
		return nil
	}
	saved, _ := filter.Parse(put.Filter) // validateView has checked it
	_, err := ResolveConversationFilters(c, d.State, ConversationList{Filters: []filter.Filter{saved}})
	if p, rejected := errors.AsType[*rest.Problem](err); rejected && p.Body.Code == string(store.UnknownReference) {
		return []render.WarningView{{Code: p.Body.Code, Detail: "the view was saved, but check its filter: " + p.Body.Detail}}
	}
	return nil
}

// canUseView reports whether the caller may use a view.
func canUseView(c *rest.Request, v *store.State, row store.SavedView) bool {
	by := c.Principal.Caller(v)
	if by.Hides(v, store.ResourceView, uint64(row.Handle)) {
		return false
	}
	actor := by.Agent
	return actor.Handle == 0 || !actor.Removed && row.IsUsableBy(v, actor)
}

// findView returns a built-in or saved view, if the caller may use it.
func findView(c *rest.Request, v *store.State, id string) (savedViewView, bool) {
	if b, ok := BuiltInViews[id]; ok {
		return viewBuiltIn(id, b), true
	}
	row, ok := v.Views.ByID(store.ViewID(id))
	if !ok || !canUseView(c, v, row) {
		return savedViewView{}, false
	}
	return viewSavedView(v, row), true
}

func getView(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	view, ok := findView(c, v, c.Path["id"])
	if !ok {
		return rest.Response{}, rest.NotFoundError(v, "view", c.Path["id"])
	}
	return rest.OKResponse(v, view)
}

// viewConversationList returns a view's conversation list, narrowed by the query's filters.
func viewConversationList(c *rest.Request, v *store.State, id string) (ConversationList, error) {
	quick, err := parseFilter(c)
	if err != nil {
		return ConversationList{}, err
	}
	view, ok := findView(c, v, id)
	if !ok {
		return ConversationList{}, rest.NotFoundError(v, "view", id)
	}
	list := ConversationList{Filters: []filter.Filter{quick}, saved: true}
	if view.Sort != nil {
		list.sort = *view.Sort
	}
	if id == "team" && view.BuiltIn {
		team, err := builtInTeam(c, v)
		if err != nil {
			return list, err
		}
		list.Filters = append(list.Filters, team)
	}
	saved, err := filter.Parse(view.Filter)
	if err != nil {
		return list, fmt.Errorf("parse filter of view %q: %w", id, err)
	}
	list.Filters = append(list.Filters, saved)
	return list, nil
}

func listViewConversations(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	list, err := viewConversationList(c, v, c.Path["id"])
	if err != nil {
		return rest.Response{}, err
	}
	return listConversationPage(c, v, list)
}

func countViewConversations(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	list, err := viewConversationList(c, v, c.Path["id"])
	if err != nil {
		return rest.Response{}, err
	}
	count, err := countConversationList(c, v, list)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, count)
}

// A viewCountsView is the conversation counts of several views.
type viewCountsView struct {
	Items []viewCountView `json:"items"` // One count per view, in request order.
}

// A viewCountView is the number of conversations in a view.
type viewCountView struct {
	ID    string `json:"id"`    // The view's id.
	Count *int   `json:"count"` // The count, up to 10,000; null if the view does not exist or the caller cannot use it.
	Exact bool   `json:"exact"` // If false, `count` is a lower bound.
}

func countViews(a *rest.API, c *rest.Request) (rest.Response, error) {
	ids := strings.Split(c.Query["ids"], ",")
	if c.Query["ids"] == "" || len(ids) > MaxViewCounts {
		return rest.Response{}, rest.ValidationProblem(strictjson.QueryError("ids", "out_of_range", fmt.Sprintf("must be a comma-separated list of 1 to %d view ids", MaxViewCounts)))
	}
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	badges := viewCountsView{Items: []viewCountView{}}
	for _, id := range ids {
		badge := viewCountView{ID: strictjson.TruncateInput(id)}
		if _, ok := findView(c, v, id); ok {
			list, err := viewConversationList(c, v, id)
			if err != nil {
				return rest.Response{}, err
			}
			count, err := countConversationList(c, v, list)
			if err != nil {
				return rest.Response{}, err
			}
			badge.Count, badge.Exact = &count.Count, count.Exact
		}
		badges.Items = append(badges.Items, badge)
	}
	return rest.OKResponse(v, badges)
}
