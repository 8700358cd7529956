package access

import (
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var accessRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/access", Permission: "access.read", Action: rest.ReadAction[accessView](getAccess), RouteDoc: rest.RouteDoc{
		ID: "getAccess", Summary: "Get access control status",
		Description: "Returns whether access control is on. While it is off, also lists the clients that called this node without a " +
			"token in the last day. Those clients are locked out once it is turned on.",
		ExamplePath: "/v1/access",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/access/start", Permission: "access.write", Action: rest.BodyAction[fsm.StartAccess, accessEnabledView](enableAccess), RouteDoc: rest.RouteDoc{
		ID: "startAccess", Summary: "Turn on access control", Statuses: rest.OKOrCreated,
		Description: "Turns on access control and creates the first admin token. From then on, requests without credentials are " +
			"accepted only at `/livez`, `/readyz`, `/servez` and `/uptimez`. " +
			"Send this request from a node's own machine, or authenticate with " +
			"the owner key in the node's data directory. " + secretText,
		Rejections: []store.RejectionReason{store.AlreadyStarted, store.IDTaken, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/access/stop", Permission: "access.write", Action: rest.CommandAction[fsm.StopAccess](renderAccess), RouteDoc: rest.RouteDoc{
		ID: "stopAccess", Summary: "Turn off access control",
		Description: "Anyone who can reach a node has full access again. Existing tokens are kept.",
		Rejections:  []store.RejectionReason{store.NotStarted, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/access/settings", Permission: "access.write", Action: rest.CommandAction[fsm.PutAccessSettings](renderAccess), RouteDoc: rest.RouteDoc{
		ID: "putAccessSettings", Summary: "Update access settings", Tag: "access",
		Description: "Sets whether inbox access lists apply to supervisors and to the rules that they publish. It is on in a new cluster, and off in one that was upgraded from a release without the setting. " +
			"`restrict_agents` limits agents to their own conversations, and is off by default. " +
			"`isolate_inboxes` hides the contacts and configuration of other inboxes, and is also off by default.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/access/settings", ExampleBody: `{"restrict_supervisors":true}`,
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/self", Permission: "self.read", Action: rest.ReadAction[selfView](getSelf), RouteDoc: rest.RouteDoc{
		ID: "getSelf", Summary: "Get the current caller", Tag: "access",
		ExamplePath: "/v1/self",
	}},
}

// An accessView is the status of access control.
type accessView struct {
	Controlled bool `json:"controlled"` // Whether requests need credentials.
	// Whether inbox access lists apply to supervisors.
	RestrictSupervisors bool `json:"restrict_supervisors"`
	// Whether agents are limited to their own conversations.
	RestrictAgents bool `json:"restrict_agents"`
	// Whether callers see only the contacts and configuration of their own inboxes.
	IsolateInboxes bool `json:"isolate_inboxes"`
	// Whether people can reset their password by email. Omitted until an upgrade from 0.18.0 or earlier is finished.
	PasswordReset *bool `json:"password_reset,omitempty"`
	// Clients that called this node without a token in the last day, most recent first. Empty
	// while access control is on.
	Strangers []rest.AnonymousClientView `json:"strangers"`
	// The inboxes that are not isolated because they have no access list, and the rules whose publisher has no access
	// to their inbox, and what `password_reset` lacks. Omitted if there are none.
	Warnings []render.WarningView `json:"warnings,omitempty"`
}

func viewAccess(s *store.State) accessView {
	var passwordReset *bool
	if s.Has(feature.PasswordResets) {
		passwordReset = new(s.Settings.PasswordReset)
	}
	warnings := warnOfPasswordReset(s)
	for inbox := range s.Inboxes.AscendByID("") {
		warnings = append(warnings, render.WarnOfInboxAccess(s, inbox)...)
	}
	return accessView{
		Controlled:          s.Settings.AccessControlOn,
		RestrictSupervisors: s.Settings.RestrictSupervisors,
		RestrictAgents:      s.Settings.RestrictAgents,
		IsolateInboxes:      s.Settings.IsolateInboxes,
		PasswordReset:       passwordReset,
		Strangers:           []rest.AnonymousClientView{},
		Warnings:            warnings,
	}
}

func getAccess(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	view := viewAccess(v)
	if !view.Controlled {
		view.Strangers = a.Auth.RecentAnonymousClients()
	}
	return rest.OKResponse(v, view)
}

// An accessEnabledView is the result of turning on access control, with the first admin token.
type accessEnabledView struct {
	Controlled bool      `json:"controlled"` // Always `true`.
	Token      tokenView `json:"token"`
}

var enableAccessInput = rest.NewCommandInput[fsm.StartAccess]()

func enableAccess(a *rest.API, c *rest.Request) (rest.Response, error) {
	if !c.Principal.Local && c.Principal.Via != fsm.ViaOwner {
		return rest.Response{}, rest.ForbiddenProblem("access control can only be turned on from a node's own machine; send the request to a loopback address there, " +
			"or use the owner key in the node's data directory (rondo access start --data-dir)")
	}
	command, err := enableAccessInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	made := rest.GenerateSecret(&command.NewSecret)
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (accessEnabledView, error) {
		view, err := renderTokenWithSecret(d, made, true)
		return accessEnabledView{d.State.Settings.AccessControlOn, view}, err
	})
}

func renderAccess(d rest.Applied) (accessView, error) {
	return viewAccess(d.State), nil
}

// A selfView is the identity and permissions of the caller.
type selfView struct {
	Actor      string           `json:"actor"`      // The actor that the request is made as.
	Controlled bool             `json:"controlled"` // Whether access control is on.
	Name       *string          `json:"name"`       // The agent's name; null if the actor is not an agent.
	Token      *string          `json:"token"`      // The id of the token used; null if there was none.
	SignedIn   render.Timestamp `json:"signed_in"`  // When the session began; null without a session.
	Role       *string          `json:"role"`       // Null without credentials, or if the token lists its permissions.
	Rights     []string         `json:"rights"`     // The caller's permissions. Lists all permissions while access control is off.
	Semantics  uint32           `json:"semantics"`  // The active feature level, which determines the requests that the cluster accepts.

	// An opaque value that changes with the caller's role, permissions, and visible inboxes and teams. Reload cached data when it does.
	AccessVersion string `json:"access_version"`
}

func getSelf(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	view := selfView{Actor: c.Principal.Name, Controlled: v.Settings.AccessControlOn, Rights: []string{}, Semantics: v.FeatureLevel}
	if id, isAgent := strings.CutPrefix(view.Actor, "agent:"); isAgent {
		agent, _ := v.Agents.ByID(store.AgentID(id))
		view.Name = render.OrNull(agent.Name)
	}
	if c.Principal.Session != nil {
		view.SignedIn = render.FormatTimestamp(c.Principal.Session.SinceMs)
	}
	if c.Principal.Token != nil {
		view.Token = render.OrNull(c.Principal.Token.ID)
	}
	if c.Principal.Token != nil && len(c.Principal.Token.Permissions) == 0 {
		view.Role = render.OrNull(v.EffectiveRole(*c.Principal.Token).String())
	}
	for _, right := range fsm.Permissions() {
		if right.IsPublic() || c.Principal.Authorize(v, &rest.Route{Permission: string(right.Permission)}) == nil {
			view.Rights = append(view.Rights, string(right.Permission))
		}
	}
	view.AccessVersion = computeAccessVersion(v, c.Principal.Caller(v), view.Rights)
	return rest.OKResponse(v, view)
}
