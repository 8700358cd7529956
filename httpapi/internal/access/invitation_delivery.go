package access

import (
	"context"
	"fmt"
	"net/http"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var invitationParameters = map[string]rest.ParameterDoc{
	"send": {
		Description: "With `email`, also send the link to the agent, if the cluster has an `smtp` connector. Omit `secret_sha256`.",
		Schema:      `{"type":"string","enum":["email"]}`,
	},
	"unless": {
		Description: "With `can_sign_in`, respond with 409 `needs_no_invitation` for a bot, and for an agent who is suspended, " +
			"has a password or must use single sign-on.",
		Schema: `{"type":"string","enum":["can_sign_in"]}`,
	},
}

func checkInvitationQuery(a *rest.API, c *rest.Request, command fsm.InviteAgent) error {
	send, hasSend := c.Query["send"]
	unless, hasUnless := c.Query["unless"]
	switch {
	case hasSend && send != "email":
		return rest.ValidationProblem(strictjson.QueryError("send", "enum", "use email, or omit the parameter"))
	case hasUnless && unless != "can_sign_in":
		return rest.ValidationProblem(strictjson.QueryError("unless", "enum", "use can_sign_in, or omit the parameter"))
	case hasSend && command.SHA256 != "":
		return rest.ValidationProblem(strictjson.BodyError("/secret_sha256", "unexpected", "Rondo can send only its own secret; omit the hash"))
	case !hasUnless:
		return nil
	}
	v, err := a.Cluster.Read(c.Ctx, false, 0)
	if err != nil {
		return fmt.Errorf("look up agent: %w", err)
	}
	agent, exists := v.Agents.ByID(command.ID)
	credential, _ := v.Credentials.Get(agent.Handle)
	if exists && (credential.Password != "" || agent.Kind == store.Bot || agent.Suspended || a.Auth.SSO.IsRequiredFor(v, agent)) {
		return rest.NewProblem(http.StatusConflict, "needs_no_invitation", "No invitation needed",
			"the agent can already sign in, is suspended, or is a bot; to reset a password, omit the parameter unless")
	}
	return nil
}

// deliverInvitation completes the link in view, and sends it if the request asks for that.
func deliverInvitation(a *rest.API, c *rest.Request, v *store.State, agent store.Agent, view *invitationView) {
	if public := v.Settings.Public.URL; public != "" {
		view.URL = public + *view.Path
	}
	if c.Query["send"] == "" || a.SendEmail == nil {
		return
	}
	ctx, cancel := context.WithTimeout(c.Ctx, a.Timeout*3/4) // the response must still bring the link
	defer cancel()
	sent, err := a.SendEmail(v, func(network outbound.Transport, notifier store.Connector) *provider.Failure {
		return network.SendInvitation(ctx, v, notifier, agent, *view.Path)
	})
	switch {
	case err != nil:
		view.EmailError = err.Error()
	case sent:
		view.EmailedTo = agent.Email
	}
}
