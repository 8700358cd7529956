package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var identityRoutes = []route{
	{reads, "GET", "/v1/agents/{id}/identity", "access.read", nil, shows[identityView](getIdentity), doc{
		id: "getIdentity", summary: "Get an agent's linked SSO account", tag: "access",
		about: "The first sign-in with OpenID Connect links the agent to the account's issuer and subject. No other account can then sign in as the agent.",
		call:  "/v1/agents/mallory/identity",
	}},
	{writes, "DELETE", "/v1/agents/{id}/identity", "agents.write", nil, does[fsm.UnlinkIdentity](changedIdentity), doc{
		id: "unlinkIdentity", summary: "Unlink an agent's SSO account", tag: "access",
		about: "Use this if the account was recreated. It ends the agent's sessions. The next account that signs in with the " +
			"agent's verified email address is linked.",
		refusals: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/agents/mallory/identity",
	}},
}

// An identityView is the single sign-on account that an agent is linked to.
type identityView struct {
	Agent    store.AgentID `json:"agent"`
	Issuer   *string       `json:"issuer"`    // The OpenID Connect issuer; null if no account is linked.
	Subject  *string       `json:"subject"`   // The provider's id for the account (`sub`).
	LinkedAt moment        `json:"linked_at"` // When the account first signed in.
}

func viewIdentity(v *store.State, agent store.Agent) identityView {
	row, _ := v.Credentials.Get(agent.Handle)
	return identityView{agent.ID, orNull(row.Identity.Issuer), orNull(row.Identity.Subject), momentOf(row.LinkedMs)}
}

func getIdentity(a *api, c *call) (answer, error) {
	v, agent, err := agentOf(a, c)
	if err != nil {
		return answer{}, err
	}
	return show(v, viewIdentity(v, agent))
}

func changedIdentity(d done) (identityView, error) {
	agent, _ := d.view.Agents.Get(store.AgentHandle(d.Subject.Handle))
	return viewIdentity(d.view, agent), nil
}
