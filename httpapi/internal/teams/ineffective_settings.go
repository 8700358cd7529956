package teams

import (
	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var ineffectiveSettingRoutes = []rest.Route{{
	Kind: rest.KindRead, Method: "GET", Path: "/v1/ineffective-settings", Permission: "teams.read", Query: []string{"team", "inbox"},
	Action: rest.ReadAction[ineffectiveSettingsView](listIneffectiveSettings),
	RouteDoc: rest.RouteDoc{
		ID: "listIneffectiveSettings", Summary: "List settings without effect", Tag: "teams",
		Description: "Returns the settings of teams and inboxes that can have no effect as configured, such as weights under round " +
			"robin. Each team and inbox also lists its own in `warnings`.",
		Parameters: map[string]rest.ParameterDoc{
			"team":  {Description: "Only the settings of this team."},
			"inbox": {Description: "Only the settings of this inbox."},
		},
		ExamplePath: "/v1/ineffective-settings",
	},
}}

// An ineffectiveSettingsView is the settings that have no effect.
type ineffectiveSettingsView struct {
	Items []ineffectiveSettingView `json:"items"` // The settings of teams and then those of inboxes, each sorted by id.
}

// An ineffectiveSettingView is a setting that has no effect, and what it needs.
type ineffectiveSettingView struct {
	Kind    string `json:"kind"`    // Whether a team or an inbox has the setting.
	ID      string `json:"id"`      // The id of the team or inbox.
	Name    string `json:"name"`    // The name of the team or inbox.
	Setting string `json:"setting"` // The setting's field.
	Needs   string `json:"needs"`   // The condition that is not met.
	Code    string `json:"code"`    // The code of the warning.
	Detail  string `json:"detail"`  // What is missing and how to supply it, in English.
	Command string `json:"command"` // The CLI command that supplies it. Words in capitals are placeholders.

	detailText, commandText mention.Text
	kind                    store.ResourceKind
	rule                    store.RuleID
	team                    store.TeamID
}

// FixedIn returns the rule or team that takes away the setting's effect. id is empty if the setting's own resource does.
func (v *ineffectiveSettingView) FixedIn() (kind, id string) {
	if v.rule != "" {
		return "rule", string(v.rule)
	}
	return "team", string(v.team)
}

// Redact masks the hidden resources that the texts name.
func (v *ineffectiveSettingView) Redact(r *render.Redaction) {
	v.Detail = r.MaskIDs(v.detailText)
	v.Command = r.MaskIDs(v.commandText)
}

func (v *ineffectiveSettingsView) addFindings(kind store.ResourceKind, id, name string, findings []effect.Finding) {
	for _, found := range findings {
		v.Items = append(v.Items, ineffectiveSettingView{
			Kind: kind.String(), ID: id, Name: name,
			Setting: found.Setting, Needs: found.Needs, Code: found.Code, Detail: found.Detail, Command: found.Command,
			detailText: found.DetailText, commandText: found.CommandText, kind: kind,
			rule: found.OverriddenBy, team: found.FixedInTeam,
		})
	}
}

func listIneffectiveSettings(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	teamID, hasTeam := c.Query["team"]
	team, exists := TeamResource.Find(c, v, teamID)
	if hasTeam && !exists {
		return rest.Response{}, rest.UnknownFilterError(v, "team", "team", teamID)
	}
	inboxID, hasInbox := c.Query["inbox"]
	inbox, exists := InboxResource.Find(c, v, inboxID)
	if hasInbox && !exists {
		return rest.Response{}, rest.UnknownFilterError(v, "inbox", "inbox", inboxID)
	}
	view := ineffectiveSettingsView{Items: []ineffectiveSettingView{}}
	if hasTeam {
		view.addFindings(store.ResourceTeam, teamID, team.Name, effect.CheckTeam(v, team))
	}
	if hasInbox {
		view.addFindings(store.ResourceInbox, inboxID, inbox.Name, effect.CheckInbox(v, inbox))
	}
	if !hasTeam && !hasInbox {
		by := c.Principal.Caller(v)
		for _, setting := range FindIneffectiveSettings(c, v) {
			if !by.HidesID(v, setting.kind, setting.ID) {
				view.Items = append(view.Items, setting)
			}
		}
	}
	return rest.OKResponse(v, view)
}

// An IneffectiveSetting is a setting that has no effect.
type IneffectiveSetting = ineffectiveSettingView

// FindIneffectiveSettings returns the settings without effect of all teams and inboxes, including those that are hidden
// from the caller. c may be nil.
func FindIneffectiveSettings(c *rest.Request, v *store.State) []IneffectiveSetting {
	return rest.ShareResult(c, "ineffective settings", rest.MaxLiveResultAge, func() []IneffectiveSetting { return checkAllSettings(v) })
}

func checkAllSettings(v *store.State) []IneffectiveSetting {
	var view ineffectiveSettingsView
	for team := range v.Teams.AscendByID("") {
		view.addFindings(store.ResourceTeam, string(team.ID), team.Name, effect.CheckTeam(v, team))
	}
	for inbox := range v.Inboxes.AscendByID("") {
		view.addFindings(store.ResourceInbox, string(inbox.ID), inbox.Name, effect.CheckInbox(v, inbox))
	}
	return view.Items
}
