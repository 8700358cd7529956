package access

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// Invariant: neither the response to a reset request nor its latency depends on the name. Even the lookup
// of the agent happens in the background. Every name causes the same writes, because any response shows the log index.

const resetEmailTimeout = time.Minute

var passwordResetRoute = rest.Route{
	Kind: rest.KindSignIn, Method: "POST", Path: "/v1/password/reset", Permission: "sessions.begin",
	Action: rest.BodyAction[passwordResetBody, passwordResetView](requestPasswordReset),
	RouteDoc: rest.RouteDoc{
		ID: "requestPasswordReset", Summary: "Ask for a password reset link", Tag: "access",
		Description: "Emails the agent a link for `POST /v1/password`, which works once, for one hour. It needs the access setting " +
			"`password_reset`. The response is the same for every name, whether or not an email is sent.",
		Rejections: []store.RejectionReason{store.NotPermitted},
	},
}

// A passwordResetBody is a request for a reset link.
type passwordResetBody struct {
	Name string `json:"name"` // The agent's id or email address.
}

// A passwordResetView is the confirmation of a request for a reset link.
type passwordResetView struct {
	Accepted bool `json:"accepted"` // Always `true`.
}

var passwordResetShape = strictjson.ShapeOf[passwordResetBody]()

// OffersPasswordReset reports whether password reset is on, and has what it needs.
func OffersPasswordReset(v *store.State) bool {
	return v.Settings.PasswordReset && len(warnOfPasswordReset(v)) == 0 && !v.Settings.Outgoing.IsPaused()
}

func warnOfPasswordReset(v *store.State) []render.WarningView {
	var missing []string
	if v.NotifierChannels()&store.ChannelEmail == 0 {
		missing = append(missing, "a mail notifier (rondo connector create smtp)")
	}
	if v.Settings.Public.URL == "" {
		missing = append(missing, "a public URL (rondo cluster url)")
	}
	if !v.Settings.PasswordReset || len(missing) == 0 {
		return nil
	}
	detail := "password_reset has no effect until the cluster has " + strings.Join(missing, " and ")
	return []render.WarningView{{Code: "password_reset_unavailable", Detail: detail}}
}

func requestPasswordReset(a *rest.API, c *rest.Request) (rest.Response, error) {
	body, err := rest.DecodeBody[passwordResetBody](c, passwordResetShape)
	switch {
	case err != nil:
		return rest.Response{}, err
	case body.Name == "" || len(body.Name) > store.MaxEmailBytes:
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/name", "required", "enter your agent id or email address"))
	}
	v, err := a.Cluster.Read(c.Ctx, false, 0)
	if err != nil {
		return rest.Response{}, fmt.Errorf("read the access settings: %w", err)
	}
	if !OffersPasswordReset(v) {
		return rest.Response{}, rest.ForbiddenProblem("password reset by email is not available; ask an admin for a link")
	}
	// Requests are throttled like failed sign-ins, but are counted apart, so that they delay nobody's sign-in.
	marks := fsm.SignInAttemptKeys(v, "reset "+body.Name, 0, "reset "+c.Principal.Address)
	if pause := marks.BackoffMs(v); pause > 0 {
		problem := signInThrottledProblem(pause)
		problem.Body.Detail = "too many requests for a link; try again in a minute"
		return rest.Response{}, problem
	}
	v, err = rest.ProposeVerified(c.Ctx, a, fsm.TrySignIn{TryMarks: marks}, rest.NodePrincipal)
	if err != nil {
		return rest.Response{}, err
	}
	go sendResetLink(a, v, body.Name)
	return rest.Response{Status: http.StatusOK, Index: v.Index, Body: passwordResetView{Accepted: true}}, nil
}

func sendResetLink(a *rest.API, v *store.State, name string) {
	agent := findAgentByIDOrEmail(v, name)
	if wouldResetBypassSSO(a, v, agent) {
		agent = store.Agent{}
	}
	ctx, cancel := context.WithTimeout(a.Stopping, resetEmailTimeout)
	defer cancel()
	link := secret.New()
	v, err := rest.ProposeVerified(ctx, a, fsm.RequestPasswordReset{ID: agent.ID, Minted: secret.Hash(link)}, rest.NodePrincipal)
	if err != nil {
		a.Log.Warn("could not create a password reset link", "agent", agent.ID, "error", err)
		return
	}
	row, isValid := fsm.CredentialByInvitation(v, secret.Hash(link))
	if !isValid {
		return
	}
	agent, _ = v.Agents.Get(row.Agent)
	_, err = a.SendEmail(v, func(network outbound.Transport, notifier store.Connector) *provider.Failure {
		return network.SendResetLink(ctx, notifier, agent, v.Settings.Public.URL+rest.PasswordPage+"#"+link)
	})
	if err != nil {
		a.Log.Warn("could not email a password reset link", "agent", agent.ID, "error", err)
	}
}

// wouldResetBypassSSO reports whether single sign-on is enforced, and the agent has no password that it accepts. An old
// invitation is then not enough, because the agent may have been linked and unlinked since.
func wouldResetBypassSSO(a *rest.API, v *store.State, agent store.Agent) bool {
	row, _ := v.Credentials.Get(agent.Handle)
	return a.Auth.SSO.RejectsPasswordOf(v, agent) || a.Auth.SSO.IsEnforced(v) && row.Password == ""
}

func sendResetConfirmation(a *rest.API, v *store.State, agent store.Agent) {
	ctx, cancel := context.WithTimeout(a.Stopping, resetEmailTimeout)
	defer cancel()
	_, err := a.SendEmail(v, func(network outbound.Transport, notifier store.Connector) *provider.Failure {
		return network.SendResetConfirmation(ctx, notifier, agent)
	})
	if err != nil {
		a.Log.Warn("could not email the confirmation of a password reset", "agent", agent.ID, "error", err)
	}
}
