package teams

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// GroupResource provides the standard routes of groups.
var GroupResource = rest.Resource[store.GroupID, store.GroupHandle, store.Group, render.GroupView, fsm.PutGroup]{
	Kind: store.ResourceGroup,
	Rows: func(v *store.State) rest.ResourceTable[store.GroupID, store.GroupHandle, store.Group] {
		return v.Groups
	},
	Key:          func(row store.Group) (store.GroupID, store.GroupHandle) { return row.ID, row.Handle },
	View:         render.ViewGroup,
	CommandInput: rest.NewCommandInput[fsm.PutGroup](),
	Computed:     []string{"teams"},
	SetWarnings:  func(view *render.GroupView, warnings []render.WarningView) { view.Warnings = warnings },
	WarnOfRow:    render.WarnOfGroupAccess,
}

var groupRoutes = append([]rest.Route{
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/groups/{id}", Permission: "groups.write", Action: rest.CommandAction[fsm.DeleteGroup](GroupResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteGroup", Summary: "Delete a group",
		Description: "Fails while another resource refers to the group. " + removedText,
		Rejections:  []store.RejectionReason{store.InUse, store.NotPermitted},
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/groups/{id}", Permission: "groups.write", Action: GroupResource.PutAction(), RouteDoc: rest.RouteDoc{
		ID: "putGroup", Summary: "Create or replace a group", Statuses: rest.OKOrCreated,
		Description: "Membership changes apply everywhere the group is used. An agent who is included more than once counts once. " +
			"If a change affects more than about 2,000 team memberships, the remaining teams are updated in the background.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.TeamFull, store.TooManyTeams, store.TooManyGroups, store.LimitReached, store.NotPermitted},
		ExamplePath: "/v1/groups/uk", ExampleBody: `{"name":"UK","members":[{"agent":"mallory"}]}`,
	}},
	{Kind: rest.KindWrite, Method: "PATCH", Path: "/v1/groups/{id}", Permission: "groups.write", Action: GroupResource.PatchAction(), RouteDoc: rest.RouteDoc{
		ID: "patchGroup", Summary: "Update a group",
		Description: rest.PatchText,
		Rejections:  []store.RejectionReason{store.UnknownReference, store.TeamFull, store.TooManyTeams, store.TooManyGroups, store.Outdated, store.LimitReached, store.NotPermitted},
		ExamplePath: "/v1/groups/uk", ExampleBody: `{"name":"Great Britain"}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/groups/{id}", Permission: "groups.read", Action: GroupResource.GetAction(), RouteDoc: rest.RouteDoc{
		ID: "getGroup", Summary: "Get a group",
		ExamplePath: "/v1/groups/uk",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/groups", Permission: "groups.read", Query: rest.ListParameters(), Action: GroupResource.ListAction(), RouteDoc: rest.RouteDoc{
		ID: "listGroups", Summary: "List groups",
		Description: "Returns groups sorted by id.",
		ExamplePath: "/v1/groups",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/groups/{id}/members/{agent}", Permission: "groups.write", Action: rest.CommandAction[fsm.PutGroupMember](GroupResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "putGroupMember", Summary: "Add an agent to a group", Statuses: rest.OKOrCreated,
		Description: "Adds one member without replacing the list, so concurrent edits do not overwrite each other.",
		Rejections:  []store.RejectionReason{store.TeamFull, store.TooManyTeams, store.TooManyGroups, store.LimitReached, store.NotPermitted},
		ExamplePath: "/v1/groups/uk/members/mallory",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/groups/{id}/members/{agent}", Permission: "groups.write", Action: rest.CommandAction[fsm.DeleteGroupMember](GroupResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "deleteGroupMember", Summary: "Remove an agent from a group",
		Description: "The agent also leaves every team they belonged to only through this group. They keep their conversations.",
		Rejections:  []store.RejectionReason{store.NotPermitted},
	}},
}, GroupResource.Revisable().Routes("uk")...)
