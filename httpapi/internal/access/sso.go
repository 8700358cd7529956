package access

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// Single sign-on uses the OpenID Connect authorization code flow. On any failure the browser is
// redirected to the password sign-in page, which shows the reason.

// SSOPath is the path at which single sign-on starts.
const SSOPath = "/v1/sign-in/openid"

var ssoRoutes = []rest.Route{
	{Kind: rest.KindProbe, Method: "GET", Path: SSOPath, Permission: "sessions.begin", Action: rest.ReadAction[string](withPrefixedRedirects(startSSO)), RouteDoc: rest.RouteDoc{
		ID: "beginOpenID", Summary: "Start single sign-on", Tag: "access", Statuses: []int{http.StatusSeeOther},
		Description: "For browsers. Redirects to the OpenID Connect issuer in `oidc.issuer`, or to the password sign-in page if none is configured.",
	}},
	{Kind: rest.KindProbe, Method: "GET", Path: openid.CallbackPath, Permission: "sessions.begin", Query: rest.AnyParameter, Action: rest.ReadAction[string](withPrefixedRedirects(finishSSO)), RouteDoc: rest.RouteDoc{
		ID: "endOpenID", Summary: "Complete single sign-on", Tag: "access", Statuses: []int{http.StatusSeeOther},
	}},
}

const ssoStateLifetime = 10 * time.Minute

func newSSOStateCookie(v rest.ConnectionInfo, prefix, text string, age time.Duration) string {
	c := http.Cookie{Name: rest.SSOStateCookie, Value: text, Path: prefix + SSOPath, HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: v.Encrypted, MaxAge: int(age.Seconds())}
	return c.String()
}

// redirectResponse returns a redirect that sets cookies.
func redirectResponse(address string, cookies ...string) rest.Response {
	header := http.Header{"Location": {address}, "Referrer-Policy": {"no-referrer"}}
	if len(cookies) > 0 {
		header["Set-Cookie"] = cookies
	}
	return rest.Response{Status: http.StatusSeeOther, Body: "see " + rest.SignInPage + "\n", Header: header}
}

// Reasons for a failed SSO sign-in. The sign-in page has a message for each.
const (
	ssoNotConfigured = "none"
	SSOUnreachable   = "away"
	SSOUnknownAgent  = "unknown"
	ssoUnverified    = "unverified"
	SSOTryAgain      = "again"
	ssoFailed        = "failed"
	ssoNeedsHTTPS    = "https"
	ssoAlreadyLinked = "linked"
	ssoNoRole        = "no_role"
	ssoGroupOverage  = "overage"
	ssoSuspended     = "suspended"
)

func redirectWithProblem(problem string) rest.Response {
	return redirectResponse(rest.SignInPage + "?problem=" + problem)
}

func startSSO(a *rest.API, c *rest.Request) (rest.Response, error) {
	switch {
	case a.Auth.SSO == nil:
		return redirectWithProblem(ssoNotConfigured), nil
	case !c.Principal.IsTrusted():
		return redirectWithProblem(ssoNeedsHTTPS), nil
	}
	kept := secret.New()
	address, err := a.Auth.SSO.BeginLogin(c.Ctx, kept)
	if err != nil {
		a.Log.Warn("single sign-on is unavailable", "request", rest.RequestID(c.HTTPRequest), "error", err)
		return redirectWithProblem(SSOUnreachable), nil
	}
	return redirectResponse(address, newSSOStateCookie(c.Principal.ConnectionInfo, ssoPathPrefix(a, c), kept, ssoStateLifetime)), nil
}

func finishSSO(a *rest.API, c *rest.Request) (rest.Response, error) {
	switch {
	case a.Auth.SSO == nil:
		return redirectWithProblem(ssoNotConfigured), nil
	case !c.Principal.IsTrusted():
		return redirectWithProblem(ssoNeedsHTTPS), nil
	}
	if code := c.Query["error"]; code != "" && code != "access_denied" && c.Principal.SSOState != "" {
		// Most often a scope that the issuer does not know. Trying again would not help.
		return ssoFailureResponse(a, c, fmt.Errorf("the issuer rejected the request (%q): check oidc.scopes and the client's registration", strictjson.TruncateInput(code))), nil
	}
	person, err := a.Auth.SSO.FinishLogin(c.Ctx, c.Principal.SSOState, c.Query["state"], c.Query["code"])
	switch {
	case errors.Is(err, openid.ErrStateMismatch):
		return redirectWithProblem(SSOTryAgain), nil
	case errors.Is(err, openid.ErrEmailUnverified):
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
	return redirectResponse(rest.ConsolePage, c.Principal.NewSessionCookie(made).String(), newSSOStateCookie(c.Principal.ConnectionInfo, ssoPathPrefix(a, c), "", -time.Second)), nil
}

var (
	errNoAgent   = errors.New("no agent has this email address")
	errNoRole    = errors.New("the issuer sent no role claim")
	errSuspended = errors.New("the agent is suspended")
)

// ssoFailureResponse logs the reason for the operator, and sends the browser to the matching message.
func ssoFailureResponse(a *rest.API, c *rest.Request, err error) rest.Response {
	if errors.Is(err, errNoAgent) {
		return redirectWithProblem(SSOUnknownAgent)
	}
	a.Log.Warn("single sign-on failed", "request", rest.RequestID(c.HTTPRequest), "error", err)
	var rejected *rest.Problem
	switch {
	case errors.Is(err, openid.ErrIssuerUnavailable):
		return redirectWithProblem(SSOUnreachable)
	case errors.Is(err, openid.ErrRoleClaimOmitted):
		return redirectWithProblem(ssoGroupOverage)
	case errors.Is(err, errSuspended):
		return redirectWithProblem(ssoSuspended)
	case errors.Is(err, errNoRole):
		return redirectWithProblem(ssoNoRole)
	case errors.As(err, &rejected) && rejected.Body.Code == string(store.NotPermitted):
		return redirectWithProblem(ssoAlreadyLinked)
	}
	return redirectWithProblem(ssoFailed)
}

// ssoSignInCommand returns the command that signs a person in: as the agent linked to the account, or
// else as the agent with the verified address. Apply rejects it if that agent is linked to
// another account.
func ssoSignInCommand(a *rest.API, c *rest.Request, person openid.Identity) (fsm.SignIn, error) {
	company, command := a.Auth.SSO, fsm.SignIn{Role: person.Role}
	v, err := a.Cluster.Read(c.Ctx, false, 0)
	if err != nil {
		return command, fmt.Errorf("look up the agent: %w", err)
	}
	if v.Has(feature.LinkedIdentities) {
		command.Identity = store.Identity{Issuer: company.Issuer, Subject: person.Subject}
		if !company.RelinkBefore.IsZero() {
			command.RelinkBeforeMs = company.RelinkBefore.UnixMilli()
		}
	}
	agent, known := fsm.LinkedAgent(v, command.Identity, command.RelinkBeforeMs)
	if !known {
		agent, known = v.Agents.ByEmail(person.Email)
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
func createSSOAgent(a *rest.API, c *rest.Request, v *store.State, person openid.Identity) (store.AgentID, error) {
	id := strings.ToLower(person.Email)
	for other := range v.Agents.AscendByID("") {
		if store.IsSameEmail(other.Email, person.Email) {
			return "", errNoAgent // several agents have the address
		}
	}
	if _, existed := v.AgentIncludingRemoved(store.AgentID(id)); existed || !a.Auth.SSO.CreatesAgents || !rest.IsValidAgentID(id) || !store.IsSameEmail(id, person.Email) {
		return "", errNoAgent
	}
	command := fsm.PutAgent{ID: store.AgentID(id), Name: person.Name, Email: person.Email, Role: person.Role}
	if command.Name == "" {
		command.Name = id
	}
	teams.SetNameSortKey(c, &command)
	_, err := rest.ProposeVerified(c.Ctx, a, command, "system:openid")
	return command.ID, err
}

// ssoPathPrefix returns the path prefix during single sign-on. The redirect URL has it even if the
// proxy does not send it.
func ssoPathPrefix(a *rest.API, c *rest.Request) string {
	if c.Principal.Prefix != "" || a.Auth.SSO == nil {
		return c.Principal.Prefix
	}
	at, err := url.Parse(a.Auth.SSO.RedirectURL)
	if err != nil {
		return ""
	}
	return strings.TrimSuffix(at.EscapedPath(), openid.CallbackPath)
}

// withPrefixedRedirects wraps a step of single sign-on so that its redirects to Rondo's pages keep
// the prefix.
func withPrefixedRedirects(step func(*rest.API, *rest.Request) (rest.Response, error)) func(*rest.API, *rest.Request) (rest.Response, error) {
	return func(a *rest.API, c *rest.Request) (rest.Response, error) {
		got, err := step(a, c)
		if to := got.Header.Get("Location"); strings.HasPrefix(to, "/") {
			got.Header.Set("Location", ssoPathPrefix(a, c)+to)
		}
		return got, err
	}
}
