package access

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

var identityRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/agents/{id}/identity", Permission: "access.read", Action: rest.ReadAction[identityView](getIdentity), RouteDoc: rest.RouteDoc{
		ID: "getIdentity", Summary: "Get an agent's linked SSO account", Tag: "access",
		Description: "The first sign-in with OpenID Connect links the agent to the account's issuer and subject. No other account can then sign in as the agent.",
		ExamplePath: "/v1/agents/mallory/identity",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/agents/{id}/identity", Permission: "agents.write", Action: rest.CommandAction[fsm.UnlinkIdentity](renderIdentity), RouteDoc: rest.RouteDoc{
		ID: "unlinkIdentity", Summary: "Unlink an agent's SSO account", Tag: "access",
		Description: "Use this if the account was recreated. It ends the agent's sessions. The next account that signs in with the " +
			"agent's verified email address is linked.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/agents/mallory/identity",
	}},
}

// An identityView is the single sign-on account that an agent is linked to.
type identityView struct {
	Agent    store.AgentID    `json:"agent"`
	Issuer   *string          `json:"issuer"`    // The OpenID Connect issuer; null if no account is linked.
	Subject  *string          `json:"subject"`   // The provider's id for the account (`sub`).
	LinkedAt render.Timestamp `json:"linked_at"` // When the account first signed in.
}

func viewIdentity(v *store.State, agent store.Agent) identityView {
	row, _ := v.Credentials.Get(agent.Handle)
	return identityView{agent.ID, render.OrNull(row.Identity.Issuer), render.OrNull(row.Identity.Subject), render.FormatTimestamp(row.LinkedMs)}
}

func getIdentity(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, agent, err := teams.AgentFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, viewIdentity(v, agent))
}

func renderIdentity(d rest.Applied) (identityView, error) {
	agent, _ := d.State.Agents.Get(store.AgentHandle(d.Subject.Handle))
	return viewIdentity(d.State, agent), nil
}
