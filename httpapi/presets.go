package httpapi

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/input/ruletemplate"
	"github.com/rondohq/rondo/fsm/store"
)

var presetRoutes = []route{
	{kindRead, "GET", "/v1/presets", "teams.read", nil, listAction[Preset](listPresets), routeDoc{
		id: "listPresets", summary: "List presets", tag: "changes",
		description: "A preset configures a team and its inboxes with the settings, limits, escalations and rules that match another product's behaviour.",
		examplePath: "/v1/presets",
	}},
	{kindRead, "GET", "/v1/presets/{name}", "teams.read", []string{"team", "inboxes", "members", "admin", "set"}, readAction[presetChangesView](getPreset), routeDoc{
		id: "getPreset", summary: "Get a preset", tag: "changes",
		description: "Returns the preset without changing anything. If you set `team`, the response includes `changes`. Send those " +
			"to `POST /v1/changes` to configure the team and publish the rules atomically.",
		parameters: map[string]parameterDoc{
			"team":    {"The id of a new or existing team.", `{"type":"string"}`},
			"inboxes": {"The ids of the inboxes to route to the team (comma-separated).", `{"type":"string"}`},
			"members": {"The team's members, as agent ids or `group:ID` (comma-separated). Defaults to the current members.", `{"type":"string"}`},
			"admin":   {"The id of the agent who gets conversations that no one else can take. Required for presets with `needs_admin`.", `{"type":"string"}`},
			"set":     {"Parameter overrides, such as `max_open=5` (comma-separated).", `{"type":"string"}`},
		},
		examplePath: "/v1/presets/salesmsg?team=support&inboxes=sms",
	}},
}

// Presets provides the presets built into the binary.
type Presets interface {
	All() ([]Preset, error)

	// Things returns the resources that a preset configures for the given names. Its error is
	// shown to the client.
	Things(name string, of PresetNames) ([]PresetThing, error)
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

// PresetNames are the arguments that a preset is applied to.
type PresetNames struct {
	Team    string
	Inboxes []string
	Members string // comma-separated; "": unchanged
	Admin   string
	Set     []string // NAME=VALUE
}

// A PresetThing is a team, inbox or rule as a preset configures it. A rule with a nil Doc is
// paused, if an earlier preset published it.
type PresetThing struct {
	Noun, ID string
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

func listPresets(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	all, err := allPresets(a)
	if err != nil {
		return response{}, err
	}
	list := listView{Items: []any{}}
	for _, p := range all {
		list.Items = append(list.Items, p)
	}
	return okResponse(v, list)
}

func allPresets(a *api) ([]Preset, error) {
	if batchStateOf(a).presets == nil {
		return nil, nil
	}
	return batchStateOf(a).presets.All()
}

func getPreset(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	all, err := allPresets(a)
	if err != nil {
		return response{}, err
	}
	at := slices.IndexFunc(all, func(p Preset) bool { return p.Name == c.path["name"] })
	if at < 0 {
		return response{}, notFoundError(v, "preset", c.path["name"])
	}
	view := presetChangesView{Preset: all[at]}
	if c.query["team"] == "" {
		return okResponse(v, view)
	}
	split := func(name string) []string {
		return slices.DeleteFunc(strings.Split(c.query[name], ","), func(word string) bool { return word == "" })
	}
	subjects, err := batchStateOf(a).presets.Things(view.Name, PresetNames{
		Team: c.query["team"], Inboxes: split("inboxes"), Members: c.query["members"], Admin: c.query["admin"], Set: split("set"),
	})
	if err != nil {
		return response{}, validationProblem(queryError("set", "preset", err.Error()))
	}
	view.Changes = []plannedChange{}
	for _, subject := range subjects {
		if v.Semantics < ruletemplate.KeepOpenSince {
			ruletemplate.WithoutKeepOpen(subject.Doc)
		}
		view.Changes = append(view.Changes, subject.changes(v)...)
	}
	return okResponse(v, view)
}

// changes returns the requests that bring the resource from state v to its desired state.
func (t PresetThing) changes(v *store.State) []plannedChange {
	path := "/v1/" + t.Noun + "s/" + t.ID
	switch t.Noun {
	case "rule":
		rule, there := v.Rules.ByID(store.RuleID(t.ID))
		switch {
		case t.Doc != nil:
			return []plannedChange{{"PUT", path, t.Doc}, {"POST", path + "/publish", map[string]any{}}}
		case there && rule.State == store.RulePublished:
			return []plannedChange{{"POST", path + "/pause", map[string]any{}}}
		}
		return nil
	case "team":
		if _, there := v.Teams.ByID(store.TeamID(t.ID)); there {
			return []plannedChange{{"PATCH", path, t.Doc}}
		}
	case "inbox":
		path = "/v1/inboxes/" + t.ID
		if _, there := v.Inboxes.ByID(store.InboxID(t.ID)); there {
			return []plannedChange{{"PATCH", path, t.Doc}}
		}
	}
	if t.Doc["name"] == nil {
		t.Doc["name"] = t.ID
	}
	return []plannedChange{{"PUT", path, t.Doc}}
}
