package batch

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/ruletemplate"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

func (h *Handlers) presetRoutes() []rest.Route {
	return []rest.Route{
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/presets", Permission: "teams.read",
			Action: rest.ListAction[Preset](h.listPresets), RouteDoc: rest.RouteDoc{
				ID: "listPresets", Summary: "List presets", Tag: "changes",
				Description: "A preset configures a team and its inboxes with the settings, limits, escalations and rules that match " +
					"another product's behaviour.",
				ExamplePath: "/v1/presets",
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/presets/{name}", Permission: "teams.read",
			Query:  []string{"team", "inboxes", "members", "admin", "set"},
			Action: rest.ReadAction[presetChangesView](h.getPreset), RouteDoc: rest.RouteDoc{
				ID: "getPreset", Summary: "Get a preset", Tag: "changes",
				Description: "Returns the preset without changing anything. If you set `team`, the response includes `changes`. Send those " +
					"to `POST /v1/changes` to configure the team and publish the rules atomically.",
				Parameters: map[string]rest.ParameterDoc{
					"team":    {Description: "The id of a new or existing team.", Schema: `{"type":"string"}`},
					"inboxes": {Description: "The ids of the inboxes to route to the team (comma-separated).", Schema: `{"type":"string"}`},
					"members": {Description: "The team's members, as agent ids or `group:ID` (comma-separated). Defaults to the current members.",
						Schema: `{"type":"string"}`},
					"admin": {Description: "The id of the agent who gets conversations that no one else can take. Required for presets with " +
						"`needs_admin`.", Schema: `{"type":"string"}`},
					"set": {Description: "Parameter overrides, such as `max_open=5` (comma-separated).", Schema: `{"type":"string"}`},
				},
				ExamplePath: "/v1/presets/salesmsg?team=support&inboxes=sms",
			}},
	}
}

// Presets provides the presets built into the binary.
type Presets interface {
	All() ([]Preset, error)

	// Things returns the resources that a preset configures for the given names. Its error is
	// shown to the client.
	Things(name string, of PresetArguments) ([]PresetResource, error)
}

// A Preset is a named, complete configuration.
type Preset struct {
	Name        string            `json:"name"`
	Title       string            `json:"title"`
	Description string            `json:"description"` // A human-readable description.
	NeedsAdmin  bool              `json:"needs_admin"` // Whether the preset requires an agent for conversations that no one else can take.
	Parameters  []PresetParameter `json:"parameters"`  // The parameters that you can override.
}

// A PresetParameter is a preset value that you can override.
type PresetParameter struct {
	Name    string `json:"name"`
	About   string `json:"about"`   // A human-readable description.
	Default string `json:"default"` // The default value; empty if there is none.
}

// PresetArguments are the arguments that a preset is applied to.
type PresetArguments struct {
	Team    string
	Inboxes []string
	Members string // comma-separated; "": unchanged
	Admin   string
	Set     []string // NAME=VALUE
}

// A PresetResource is a team, inbox or rule as a preset configures it. A rule with a nil Doc is
// paused, if an earlier preset published it.
type PresetResource struct {
	Kind, ID string
	Doc      map[string]any
}

// A presetChangesView is a preset and the changes that would apply it.
type presetChangesView struct {
	Preset
	Changes []plannedChange `json:"changes"` // The changes to send to `POST /v1/changes`; null if no team was given.
}

// A plannedChange is one request in a change set.
type plannedChange struct {
	Method string         `json:"method"` // The HTTP method.
	Path   string         `json:"path"`   // The request path.
	Body   map[string]any `json:"body"`   // The request body.
}

func (h *Handlers) listPresets(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	all, err := h.allPresets(a)
	if err != nil {
		return rest.Response{}, err
	}
	list := render.ListView{Items: []any{}}
	for _, p := range all {
		list.Items = append(list.Items, p)
	}
	return rest.OKResponse(v, list)
}

func (h *Handlers) allPresets(a *rest.API) ([]Preset, error) {
	if h.presets == nil {
		return nil, nil
	}
	return h.presets.All()
}

func (h *Handlers) getPreset(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	all, err := h.allPresets(a)
	if err != nil {
		return rest.Response{}, err
	}
	at := slices.IndexFunc(all, func(p Preset) bool { return p.Name == c.Path["name"] })
	if at < 0 {
		return rest.Response{}, rest.NotFoundError(v, "preset", c.Path["name"])
	}
	view := presetChangesView{Preset: all[at]}
	if c.Query["team"] == "" {
		return rest.OKResponse(v, view)
	}
	split := func(name string) []string {
		return slices.DeleteFunc(strings.Split(c.Query[name], ","), func(word string) bool { return word == "" })
	}
	subjects, err := h.presets.Things(view.Name, PresetArguments{
		Team: c.Query["team"], Inboxes: split("inboxes"), Members: c.Query["members"], Admin: c.Query["admin"], Set: split("set"),
	})
	if err != nil {
		return rest.Response{}, rest.ValidationProblem(strictjson.QueryError("set", "preset", err.Error()))
	}
	view.Changes = []plannedChange{}
	for _, subject := range subjects {
		if !v.Has(feature.OpenLeads) {
			ruletemplate.WithoutKeepOpen(subject.Doc)
		}
		if !v.Has(feature.RulesOnReturn) {
			ruletemplate.WithoutReopened(subject.Doc)
		}
		if !v.Has(feature.InboxLeads) {
			ruletemplate.WithoutFormRouting(subject.Doc)
		}
		view.Changes = append(view.Changes, subject.changes(v)...)
	}
	return rest.OKResponse(v, view)
}

// changes returns the requests that bring the resource from state v to its desired state.
func (t PresetResource) changes(v *store.State) []plannedChange {
	path := "/v1/" + t.Kind + "s/" + t.ID
	switch t.Kind {
	case "rule":
		rule, exists := v.Rules.ByID(store.RuleID(t.ID))
		switch {
		case t.Doc != nil:
			return []plannedChange{{"PUT", path, t.Doc}, {"POST", path + "/publish", map[string]any{}}}
		case exists && rule.State == store.RulePublished:
			return []plannedChange{{"POST", path + "/pause", map[string]any{}}}
		}
		return nil
	case "team":
		if _, exists := v.Teams.ByID(store.TeamID(t.ID)); exists {
			return []plannedChange{{"PATCH", path, t.Doc}}
		}
	case "inbox":
		path = "/v1/inboxes/" + t.ID
		if _, exists := v.Inboxes.ByID(store.InboxID(t.ID)); exists {
			return []plannedChange{{"PATCH", path, t.Doc}}
		}
	}
	if t.Doc["name"] == nil {
		t.Doc["name"] = t.ID
	}
	return []plannedChange{{"PUT", path, t.Doc}}
}
