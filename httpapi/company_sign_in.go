package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/auth/secret"
)

// Single sign-on uses the OpenID Connect authorization code flow. On any failure the browser is
// redirected to the password sign-in page, which shows the reason.

const ssoPath = "/v1/sign-in/openid"

var ssoRoutes = []route{
	{kindProbe, "GET", ssoPath, "sessions.begin", nil, readAction[string](withPrefixedRedirects(startSSO)), routeDoc{
		id: "beginOpenID", summary: "Start single sign-on", tag: "access", statuses: []int{http.StatusSeeOther},
		description: "For browsers. Redirects to the OpenID Connect issuer in `oidc.issuer`, or to the password sign-in page if none is configured.",
	}},
	{kindProbe, "GET", openid.CallbackPath, "sessions.begin", anyParameter, readAction[string](withPrefixedRedirects(finishSSO)), routeDoc{
		id: "endOpenID", summary: "Complete single sign-on", tag: "access", statuses: []int{http.StatusSeeOther},
	}},
}

// ssoStateCookie holds the secret that ties the issuer's callback to the browser that started the
// sign-in.
const ssoStateCookie = "rondo_openid"

const ssoStateLifetime = 10 * time.Minute

func (v connectionInfo) ssoStateCookie(prefix, text string, age time.Duration) string {
	c := http.Cookie{Name: ssoStateCookie, Value: text, Path: prefix + ssoPath, HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: v.encrypted, MaxAge: int(age.Seconds())}
	return c.String()
}

// redirectResponse returns a redirect that sets cookies.
func redirectResponse(address string, cookies ...string) response {
	header := http.Header{"Location": {address}, "Referrer-Policy": {"no-referrer"}}
	if len(cookies) > 0 {
		header["Set-Cookie"] = cookies
	}
	return response{status: http.StatusSeeOther, body: "see " + signInPage + "\n", header: header}
}

// Reasons for a failed SSO sign-in. The sign-in page has a message for each.
const (
	ssoNotConfigured = "none"
	ssoUnreachable   = "away"
	ssoUnknownAgent  = "unknown"
	ssoUnverified    = "unverified"
	ssoTryAgain      = "again"
	ssoFailed        = "failed"
	ssoNeedsHTTPS    = "https"
	ssoAlreadyLinked = "linked"
	ssoNoRole        = "no_role"
	ssoGroupOverage  = "overage"
	ssoSuspended     = "suspended"
)

func redirectWithProblem(problem string) response {
	return redirectResponse(signInPage + "?problem=" + problem)
}

func startSSO(a *api, c *request) (response, error) {
	switch {
	case a.auth.sso == nil:
		return redirectWithProblem(ssoNotConfigured), nil
	case !c.principal.isTrusted():
		return redirectWithProblem(ssoNeedsHTTPS), nil
	}
	kept := secret.New()
	address, err := a.auth.sso.Begin(c.ctx, kept)
	if err != nil {
		a.log.Warn("single sign-on is unavailable", "request", requestID(c.httpRequest), "error", err)
		return redirectWithProblem(ssoUnreachable), nil
	}
	return redirectResponse(address, c.principal.ssoStateCookie(ssoPathPrefix(a, c), kept, ssoStateLifetime)), nil
}

func finishSSO(a *api, c *request) (response, error) {
	switch {
	case a.auth.sso == nil:
		return redirectWithProblem(ssoNotConfigured), nil
	case !c.principal.isTrusted():
		return redirectWithProblem(ssoNeedsHTTPS), nil
	}
	if code := c.query["error"]; code != "" && code != "access_denied" && c.principal.ssoState != "" {
		// Most often a scope that the issuer does not know. Trying again would not help.
		return ssoFailureResponse(a, c, fmt.Errorf("the issuer rejected the request (%q): check oidc.scopes and the client's registration", truncateInput(code))), nil
	}
	person, err := a.auth.sso.End(c.ctx, c.principal.ssoState, c.query["state"], c.query["code"])
	switch {
	case errors.Is(err, openid.ErrStranger):
		return redirectWithProblem(ssoTryAgain), nil
	case errors.Is(err, openid.ErrUnverified):
		return redirectWithProblem(ssoUnverified), nil
	case err != nil:
		return ssoFailureResponse(a, c, err), nil
	}
	command, err := ssoSignInCommand(a, c, person)
	if err != nil {
		return ssoFailureResponse(a, c, err), nil
	}
	made := secret.New()
	command.Minted = secret.Hash(made)
	if _, err := startSession(a, c, command, store.Agent{ID: command.ID}, made, true); err != nil {
		return ssoFailureResponse(a, c, err), nil
	}
	return redirectResponse(consolePage, c.principal.newSessionCookie(made).String(), c.principal.ssoStateCookie(ssoPathPrefix(a, c), "", -time.Second)), nil
}

var (
	errNoAgent   = errors.New("no agent has this email address")
	errNoRole    = errors.New("the issuer sent no role claim")
	errSuspended = errors.New("the agent is suspended")
)

// ssoFailureResponse logs the reason for the operator, and sends the browser to the matching message.
func ssoFailureResponse(a *api, c *request, err error) response {
	if errors.Is(err, errNoAgent) {
		return redirectWithProblem(ssoUnknownAgent)
	}
	a.log.Warn("single sign-on failed", "request", requestID(c.httpRequest), "error", err)
	var rejected *problem
	switch {
	case errors.Is(err, openid.ErrAway):
		return redirectWithProblem(ssoUnreachable)
	case errors.Is(err, openid.ErrOverage):
		return redirectWithProblem(ssoGroupOverage)
	case errors.Is(err, errSuspended):
		return redirectWithProblem(ssoSuspended)
	case errors.Is(err, errNoRole):
		return redirectWithProblem(ssoNoRole)
	case errors.As(err, &rejected) && rejected.body.Code == string(store.NotPermitted):
		return redirectWithProblem(ssoAlreadyLinked)
	}
	return redirectWithProblem(ssoFailed)
}

// identityFeatureLevel is the feature level from which agents are linked to company accounts.
const identityFeatureLevel = 6

// ssoSignInCommand returns the command that signs a person in: as the agent linked to the account, or
// else as the agent with the verified address. Apply rejects it if that agent is linked to
// another account.
func ssoSignInCommand(a *api, c *request, person openid.Person) (fsm.SignIn, error) {
	company, command := a.auth.sso, fsm.SignIn{Role: person.Role}
	v, err := a.cluster.Read(c.ctx, false, 0)
	if err != nil {
		return command, fmt.Errorf("look up the agent: %w", err)
	}
	if v.Semantics >= identityFeatureLevel {
		command.Identity = store.Identity{Issuer: company.Issuer, Subject: person.Subject}
		if !company.RelinkBefore.IsZero() {
			command.RelinkBeforeMs = company.RelinkBefore.UnixMilli()
		}
	}
	agent, known := fsm.LinkedAgent(v, command.Identity, command.RelinkBeforeMs)
	if !known {
		agent, known = v.Agents.WithEmail(person.Email)
	}
	command.ID = agent.ID
	switch {
	case !known:
		command.ID, err = createSSOAgent(a, c, v, person)
	case agent.Suspended:
		err = fmt.Errorf("%w: %q", errSuspended, agent.ID)
	case person.RoleMissing && agent.Role != store.RoleAgent:
		// Keeping the role would ignore a removal from the last group, and lowering it would let
		// a missing scope demote every admin.
		err = fmt.Errorf("%w (%q) for agent %q, who has the role %s: add its scope to oidc.scopes or have the issuer include it; if the person has left all groups, set their role to agent",
			errNoRole, company.RoleClaim, agent.ID, agent.Role)
	}
	return command, err
}

// createSSOAgent creates an agent for a person if the settings allow it. An agent who was removed
// is not created again.
func createSSOAgent(a *api, c *request, v *store.State, person openid.Person) (store.AgentID, error) {
	id := strings.ToLower(person.Email)
	for other := range v.Agents.FromID("") {
		if store.SameEmail(other.Email, person.Email) {
			return "", errNoAgent // several agents have the address
		}
	}
	if _, ever := store.EverAgent(v, store.AgentID(id)); ever || !a.auth.sso.Creates || !isValidAgentID(id) || !store.SameEmail(id, person.Email) {
		return "", errNoAgent
	}
	command := fsm.PutAgent{ID: store.AgentID(id), Name: person.Name, Email: person.Email, Role: person.Role}
	if command.Name == "" {
		command.Name = id
	}
	setNameSortKey(c, &command)
	_, err := proposeVerified(c.ctx, a, command, "system:openid")
	return command.ID, err
}
