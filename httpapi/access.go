package httpapi

import (
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var accessRoutes = []route{
	{kindRead, "GET", "/v1/access", "access.read", nil, readAction[accessView](getAccess), routeDoc{
		id: "getAccess", summary: "Get access control status",
		description: "Returns whether access control is on. While it is off, also lists the clients that called this node without a " +
			"token in the last day. Those clients are locked out once it is turned on.",
		examplePath: "/v1/access",
	}},
	{kindWrite, "POST", "/v1/access/start", "access.write", nil, bodyAction[fsm.StartAccess, accessEnabledView](enableAccess), routeDoc{
		id: "startAccess", summary: "Turn on access control", statuses: okOrCreated,
		description: "Turns on access control and creates the first admin token. From then on, requests without credentials are " +
			"accepted only at `/livez`, `/readyz` and `/servez`. Send this request from a node's own machine, or authenticate with " +
			"the owner key in the node's data directory. " + secretText,
		rejections: []store.Reason{store.AlreadyStarted, store.IDTaken, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{kindWrite, "POST", "/v1/access/stop", "access.write", nil, commandAction[fsm.StopAccess](renderAccess), routeDoc{
		id: "stopAccess", summary: "Turn off access control",
		description: "Anyone who can reach a node has full access again. Existing tokens are kept.",
		rejections:  []store.Reason{store.NotStarted, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{kindWrite, "PUT", "/v1/access/settings", "access.write", nil, commandAction[fsm.PutAccessSettings](renderAccess), routeDoc{
		id: "putAccessSettings", summary: "Update access settings", tag: "access",
		description: "Sets whether inbox access lists apply to supervisors and to the rules that they publish. It is on in a new cluster, and off in one that was upgraded from a release without the setting. " +
			"`restrict_agents` limits agents to their own conversations, and is off by default.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/access/settings", exampleBody: `{"restrict_supervisors":true}`,
	}},
	{kindRead, "GET", "/v1/self", "self.read", nil, readAction[selfView](getSelf), routeDoc{
		id: "getSelf", summary: "Get the current caller", tag: "access",
		examplePath: "/v1/self",
	}},
}

// An accessView is the status of access control.
type accessView struct {
	Controlled bool `json:"controlled"` // Whether requests need credentials.
	// Whether inbox access lists apply to supervisors.
	RestrictSupervisors bool `json:"restrict_supervisors"`
	// Whether agents are limited to their own conversations.
	RestrictAgents bool `json:"restrict_agents"`
	// Clients that called this node without a token in the last day, most recent first. Empty
	// while access control is on.
	Strangers []anonymousClientView `json:"strangers"`
}

func viewAccess(s *store.State) accessView {
	return accessView{s.Settings.Access, s.Settings.RestrictSupervisors, s.Settings.RestrictAgents, []anonymousClientView{}}
}

// A anonymousClientView is a client that calls without a token.
type anonymousClientView struct {
	Address string    `json:"address"` // The client's IP address, or its network for IPv6.
	Actor   string    `json:"actor"`   // The actor that the client claims to be.
	Program *string   `json:"program"` // The product name from the `User-Agent` header.
	LastAt  timestamp `json:"last_at"` // The time of the client's latest request.
}

func getAccess(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	view := viewAccess(v)
	if !view.Controlled {
		view.Strangers = a.auth.recentAnonymousClients()
	}
	return okResponse(v, view)
}

// A accessEnabledView is the result of turning on access control, with the first admin token.
type accessEnabledView struct {
	Controlled bool      `json:"controlled"` // Always `true`.
	Token      tokenView `json:"token"`
}

var enableAccessInput = newCommandInput[fsm.StartAccess]()

func enableAccess(a *api, c *request) (response, error) {
	if !c.principal.local && c.principal.Via != fsm.ViaOwner {
		return response{}, forbiddenProblem("access control can only be turned on from a node's own machine; send the request to a loopback address there, " +
			"or use the owner key in the node's data directory (rondo access start --data-dir)")
	}
	command, err := enableAccessInput.decode(c)
	if err != nil {
		return response{}, err
	}
	made := generateSecret(&command.NewSecret)
	return proposeAndRender(a, c, command, func(d applied) (accessEnabledView, error) {
		view, err := renderTokenWithSecret(d, made, true)
		return accessEnabledView{d.state.Settings.Access, view}, err
	})
}

func renderAccess(d applied) (accessView, error) {
	return viewAccess(d.state), nil
}

// A selfView is the identity and permissions of the caller.
type selfView struct {
	Actor      string    `json:"actor"`      // The actor that the request is made as.
	Controlled bool      `json:"controlled"` // Whether access control is on.
	Name       *string   `json:"name"`       // The agent's name; null if the actor is not an agent.
	Token      *string   `json:"token"`      // The id of the token used; null if there was none.
	SignedIn   timestamp `json:"signed_in"`  // When the session began; null without a session.
	Role       *string   `json:"role"`       // Null if the caller is unauthenticated or access control is off.
	Rights     []string  `json:"rights"`     // The caller's permissions. Lists all permissions while access control is off.
	Semantics  uint32    `json:"semantics"`  // The active feature level, which determines the requests that the cluster accepts.
}

func getSelf(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	view := selfView{Actor: c.principal.Name, Controlled: v.Settings.Access, Rights: []string{}, Semantics: v.Semantics}
	if id, isAgent := strings.CutPrefix(view.Actor, "agent:"); isAgent {
		agent, _ := v.Agents.ByID(store.AgentID(id))
		view.Name = orNull(agent.Name)
	}
	if c.principal.session != nil {
		view.SignedIn = formatTimestamp(c.principal.session.SinceMs)
	}
	if c.principal.token != nil {
		view.Token = orNull(c.principal.token.ID)
		view.Role = orNull(store.RoleOf(v, *c.principal.token).String())
	}
	for _, right := range fsm.Rights() {
		if right.OfStrangers() || c.principal.authorize(v, &route{permission: string(right.Right)}) == nil {
			view.Rights = append(view.Rights, string(right.Right))
		}
	}
	return okResponse(v, view)
}
