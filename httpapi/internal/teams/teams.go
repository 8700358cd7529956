package teams

import (
	"context"
	"fmt"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// TeamResource provides the standard routes of teams.
var TeamResource = rest.Resource[store.TeamID, store.TeamHandle, store.Team, render.TeamView, fsm.PutTeam]{
	Kind:         store.ResourceTeam,
	Rows:         func(v *store.State) rest.ResourceTable[store.TeamID, store.TeamHandle, store.Team] { return v.Teams },
	Key:          func(row store.Team) (store.TeamID, store.TeamHandle) { return row.ID, row.Handle },
	View:         render.ViewTeam,
	CommandInput: rest.NewCommandInput[fsm.PutTeam]().IgnoringFields("warnings"), // programs write back what they have read
	SetWarnings:  func(view *render.TeamView, warnings []render.WarningView) { view.Warnings = warnings },
	WarnOfPut:    warnOfAbsentTeam,
	WarnOfRow:    warnOfChangedTeam,
	WarnOnRead:   warnOfTeamSettings,
	Prepare:      prepareTeam,
	ViewPast: func(v *store.State, row store.Team, r store.Revision) render.TeamView {
		return render.ViewTeamWithMembers(v, row, r.Seats)
	},

	WarnOfRequest: warnOfEarlierInTeam,
}

var teamRoutes = append([]rest.Route{
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/teams/{id}", Permission: "teams.write", Action: TeamResource.PutAction(), RouteDoc: rest.RouteDoc{
		ID: "putTeam", Summary: "Create or replace a team", Statuses: rest.OKOrCreated,
		Description: "However the member list changes, existing members keep their position in the ring, and new members wait for their turn.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.TooManyTeams, store.FallbackCycle, store.LimitReached, store.NotPermitted},
		ExamplePath: "/v1/teams/sales", ExampleBody: `{"name":"Sales","members":[{"agent":"mallory"}],"rotation":{"fallback":{"to":"wait"}}}`,
	}},
	{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/teams/{id}", Permission: "teams.write", Action: TeamResource.PatchAction(), RouteDoc: rest.RouteDoc{
		ID: "patchTeam", Summary: "Update a team",
		Description: rest.PatchText,
		Rejections:  []store.RejectionReason{store.UnknownReference, store.TooManyTeams, store.Outdated, store.LimitReached, store.NotPermitted},
		ExamplePath: "/v1/teams/sales", ExampleBody: `{"show_turns":true,"rotation":{"alert_after_seconds":600}}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/teams/{id}", Permission: "teams.read", Action: TeamResource.GetAction(), RouteDoc: rest.RouteDoc{
		ID: "getTeam", Summary: "Get a team",
		ExamplePath: "/v1/teams/sales",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/teams", Permission: "teams.read", Query: rest.ListParameters(), Action: TeamResource.ListAction(), RouteDoc: rest.RouteDoc{
		ID: "listTeams", Summary: "List teams",
		Description: "Returns teams sorted by id.",
		ExamplePath: "/v1/teams",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/teams/{id}/rotation", Permission: "teams.read", Query: []string{"inbox"}, Action: rest.ReadAction[render.RotationView](getRotation), RouteDoc: rest.RouteDoc{
		ID: "getRotation", Summary: "Get a team's rotation",
		Description: "Returns the ring, the agent who had the last turn, the skip reason of each ineligible member, and the next turns.",
		Parameters: map[string]rest.ParameterDoc{
			"inbox": {Description: "Shows the next turns of this inbox only.", Schema: ""},
		},
		ExamplePath: "/v1/teams/sales/rotation",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/teams/{id}/rotation/resort", Permission: "teams.write", Action: rest.CommandAction[fsm.ResortRotation](TeamResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "resortRotation", Summary: "Re-sort a rotation by name",
		Description: "Renaming an agent does not move them in the ring, and `order_stale` shows when the order is out of date. This " +
			"request sorts by the current names. The agent who was next stays next. Rings that are not ordered by name do not change.",
		ExamplePath: "/v1/teams/sales/rotation/resort",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/teams/{id}/rotation/skip", Permission: "teams.write",
		Action: withForecast(rest.CommandAction[fsm.SkipTurn](renderRotation)), RouteDoc: rest.RouteDoc{
			ID: "skipTurn", Summary: "Skip a member's next turns",
			Description: "The member's next turn, or as many as `turns`, goes to the following agent. " +
				"Until then, the rotation shows them as `skipping`. A skip stays pending while they are away. " +
				"If no one else is eligible, they get the conversation anyway.",
			Rejections:  []store.RejectionReason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
			ExamplePath: "/v1/teams/sales/rotation/skip", ExampleBody: `{"agent":"mallory","reason":"a long call"}`,
		}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/teams/{id}/rotation/skip/{agent}", Permission: "teams.write",
		Action: withForecast(rest.CommandAction[fsm.UnskipTurn](renderRotation)), RouteDoc: rest.RouteDoc{
			ID: "unskipTurn", Summary: "Cancel a member's pending skips",
			Rejections: []store.RejectionReason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
		}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/teams/{id}/rotation/credit", Permission: "teams.write",
		Action: withForecast(rest.CommandAction[fsm.CreditTurns](renderRotation)), RouteDoc: rest.RouteDoc{
			ID: "creditTurns", Summary: "Credit extra turns to a member",
			Description: "The member goes first for that many conversations that they are eligible for, within 31 days. Limits and quotas " +
				"still apply. The turns report lists the credit with its reason.",
			Rejections:  []store.RejectionReason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
			ExamplePath: "/v1/teams/sales/rotation/credit", ExampleBody: `{"agent":"mallory","turns":2,"reason":"two no-shows"}`,
		}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/teams/{id}/rotation/credit/{agent}", Permission: "teams.write",
		Action: withForecast(rest.CommandAction[fsm.CancelCredits](renderRotation)), RouteDoc: rest.RouteDoc{
			ID: "cancelCredits", Summary: "Cancel a member's credited turns",
			Rejections: []store.RejectionReason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
		}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/teams/{id}/members/{agent}", Permission: "teams.read", Action: rest.ReadAction[render.MemberView](getMember), RouteDoc: rest.RouteDoc{
		ID: "getMember", Summary: "Get a team member",
		ExamplePath: "/v1/teams/sales/members/mallory",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/teams/{id}/members/{agent}", Permission: "teams.write", Action: rest.CommandAction[fsm.PutMember](TeamResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "putMember", Summary: "Add a member to a team", Statuses: rest.OKOrCreated,
		Description: "Adds one member without replacing the list, so concurrent edits do not overwrite each other. In a ring ordered by list, the member goes last.",
		Rejections:  []store.RejectionReason{store.TeamFull, store.TooManyTeams, store.LimitReached, store.NotPermitted},
		ExamplePath: "/v1/teams/sales/members/mallory",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/teams/{id}/members/{agent}", Permission: "teams.write", Query: []string{"conversations"}, Action: rest.CommandAction[fsm.DeleteMember](TeamResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteMember", Summary: "Remove a member from a team",
		Description: "By default the agent keeps their conversations. Other members' turns do not change.",
		Rejections:  []store.RejectionReason{store.ThroughGroup, store.NotPermitted},
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/teams/{id}", Permission: "teams.write", Action: rest.CommandAction[fsm.DeleteTeam](TeamResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteTeam", Summary: "Delete a team",
		Description: "Fails while anything routes to the team. Its queued conversations are routed again by their inboxes, and assigned conversations keep their assignee. " + removedText,
		Rejections:  []store.RejectionReason{store.InUse, store.NotPermitted},
	}},
}, TeamResource.Revisable().Routes("sales")...)

// prepareTeam completes a command. It lets a client send back the `show_turns: false` that it has read
// while the cluster is still being upgraded, when no team can have the setting.
func prepareTeam(a *rest.API, put *fsm.PutTeam) error {
	if put.ShowTurns != nil && !*put.ShowTurns && !a.Cluster.View(0).Has(feature.NewTeamsShowTurns) {
		put.ShowTurns = nil
	}
	return addUTCOffsets(a, put)
}

// addUTCOffsets adds the UTC offsets of the team's time zone to a command.
func addUTCOffsets(a *rest.API, put *fsm.PutTeam) error {
	if put.TimeZone == "" {
		return nil
	}
	zone, err := LoadTimeZone("/time_zone", put.TimeZone)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), rest.DefaultTimeout)
	defer cancel()
	v, err := a.Cluster.Read(ctx, false, 0) // a node that is catching up knows neither the time nor the corrections
	if err != nil {
		return fmt.Errorf("read the team's time zone: %w", err)
	}
	put.Offsets = hours.ZoneOffsets(zone, v.NowMs)
	if old, _ := v.Teams.ByID(put.ID); old.Zone != nil && old.Zone.Name == put.TimeZone && !hours.HasNewestData(v) {
		put.Offsets = old.Zone.Offsets // keep another node's correction
	}
	return nil
}

// renderRotation renders the rotation of the team that a command changed, for withForecast.
func renderRotation(d rest.Applied) (render.RotationView, error) {
	row, ok := d.State.Teams.Get(store.TeamHandle(d.Subject.Handle))
	if !ok {
		return render.RotationView{}, rest.MissingSubjectError(d.Subject)
	}
	return render.ViewRotation(d.State, row, render.NextTurns{}), nil
}

const removedText = "Returns the deleted resource. Creating one with the same id restores its identity, for both past and future decisions."

// TeamFromPath returns the team named in the path.
func TeamFromPath(a *rest.API, c *rest.Request) (*store.State, store.Team, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return nil, store.Team{}, err
	}
	row, ok := v.Teams.ByID(store.TeamID(c.Path["id"]))
	if !ok {
		return nil, row, rest.NotFoundError(v, "team", c.Path["id"])
	}
	return v, row, nil
}
