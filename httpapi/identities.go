package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var identityRoutes = []route{
	{kindRead, "GET", "/v1/agents/{id}/identity", "access.read", nil, readAction[identityView](getIdentity), routeDoc{
		id: "getIdentity", summary: "Get an agent's linked SSO account", tag: "access",
		description: "The first sign-in with OpenID Connect links the agent to the account's issuer and subject. No other account can then sign in as the agent.",
		examplePath: "/v1/agents/mallory/identity",
	}},
	{kindWrite, "DELETE", "/v1/agents/{id}/identity", "agents.write", nil, commandAction[fsm.UnlinkIdentity](renderIdentity), routeDoc{
		id: "unlinkIdentity", summary: "Unlink an agent's SSO account", tag: "access",
		description: "Use this if the account was recreated. It ends the agent's sessions. The next account that signs in with the " +
			"agent's verified email address is linked.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/agents/mallory/identity",
	}},
}

// An identityView is the single sign-on account that an agent is linked to.
type identityView struct {
	Agent    store.AgentID `json:"agent"`
	Issuer   *string       `json:"issuer"`    // The OpenID Connect issuer; null if no account is linked.
	Subject  *string       `json:"subject"`   // The provider's id for the account (`sub`).
	LinkedAt timestamp     `json:"linked_at"` // When the account first signed in.
}

func viewIdentity(v *store.State, agent store.Agent) identityView {
	row, _ := v.Credentials.Get(agent.Handle)
	return identityView{agent.ID, orNull(row.Identity.Issuer), orNull(row.Identity.Subject), formatTimestamp(row.LinkedMs)}
}

func getIdentity(a *api, c *request) (response, error) {
	v, agent, err := agentFromPath(a, c)
	if err != nil {
		return response{}, err
	}
	return okResponse(v, viewIdentity(v, agent))
}

func renderIdentity(d applied) (identityView, error) {
	agent, _ := d.state.Agents.Get(store.AgentHandle(d.Subject.Handle))
	return viewIdentity(d.state, agent), nil
}
