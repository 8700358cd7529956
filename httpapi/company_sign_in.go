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

const companyPath = "/v1/sign-in/openid"

var companyRoutes = []route{
	{probes, "GET", companyPath, "sessions.begin", nil, shows[string](prefixed(toCompany)), doc{
		id: "beginOpenID", summary: "Start single sign-on", tag: "access", answers: []int{http.StatusSeeOther},
		about: "For browsers. Redirects to the OpenID Connect issuer in `oidc.issuer`, or to the password sign-in page if none is configured.",
	}},
	{probes, "GET", openid.CallbackPath, "sessions.begin", anyParameter, shows[string](prefixed(fromCompany)), doc{
		id: "endOpenID", summary: "Complete single sign-on", tag: "access", answers: []int{http.StatusSeeOther},
	}},
}

// wayCookie holds the secret that ties the issuer's callback to the browser that started the
// sign-in.
const wayCookie = "rondo_openid"

const wayLasts = 10 * time.Minute

func (v visit) wayCookieOf(prefix, text string, age time.Duration) string {
	c := http.Cookie{Name: wayCookie, Value: text, Path: prefix + companyPath, HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: v.encrypted, MaxAge: int(age.Seconds())}
	return c.String()
}

// sendTo returns a redirect that sets cookies.
func sendTo(address string, cookies ...string) answer {
	header := http.Header{"Location": {address}, "Referrer-Policy": {"no-referrer"}}
	if len(cookies) > 0 {
		header["Set-Cookie"] = cookies
	}
	return answer{status: http.StatusSeeOther, body: "see " + signInPage + "\n", header: header}
}

// Reasons for a failed SSO sign-in. The sign-in page has a message for each.
const (
	companyNone       = "none"
	companyAway       = "away"
	companyUnknown    = "unknown"
	companyUnverified = "unverified"
	companyAgain      = "again"
	companyFailed     = "failed"
	companyHTTPS      = "https"
	companyLinked     = "linked"
	companyNoRole     = "no_role"
	companyOverage    = "overage"
	companySuspended  = "suspended"
)

func failedAs(problem string) answer { return sendTo(signInPage + "?problem=" + problem) }

func toCompany(a *api, c *call) (answer, error) {
	switch {
	case a.authState.company == nil:
		return failedAs(companyNone), nil
	case !c.principal.trusted():
		return failedAs(companyHTTPS), nil
	}
	kept := secret.New()
	address, err := a.authState.company.Begin(c.ctx, kept)
	if err != nil {
		a.log.Warn("single sign-on is unavailable", "request", requestID(c.request), "error", err)
		return failedAs(companyAway), nil
	}
	return sendTo(address, c.principal.wayCookieOf(companyPrefix(a, c), kept, wayLasts)), nil
}

func fromCompany(a *api, c *call) (answer, error) {
	switch {
	case a.authState.company == nil:
		return failedAs(companyNone), nil
	case !c.principal.trusted():
		return failedAs(companyHTTPS), nil
	}
	if code := c.query["error"]; code != "" && code != "access_denied" && c.principal.onWay != "" {
		// Most often a scope that the issuer does not know. Trying again would not help.
		return companyFailure(a, c, fmt.Errorf("the issuer rejected the request (%q): check oidc.scopes and the client's registration", clip(code))), nil
	}
	person, err := a.authState.company.End(c.ctx, c.principal.onWay, c.query["state"], c.query["code"])
	switch {
	case errors.Is(err, openid.ErrStranger):
		return failedAs(companyAgain), nil
	case errors.Is(err, openid.ErrUnverified):
		return failedAs(companyUnverified), nil
	case err != nil:
		return companyFailure(a, c, err), nil
	}
	command, err := signInOf(a, c, person)
	if err != nil {
		return companyFailure(a, c, err), nil
	}
	made := secret.New()
	command.Minted = secret.Hash(made)
	if _, err := letIn(a, c, command, store.Agent{ID: command.ID}, made, true); err != nil {
		return companyFailure(a, c, err), nil
	}
	return sendTo(consolePage, c.principal.cookieOf(made).String(), c.principal.wayCookieOf(companyPrefix(a, c), "", -time.Second)), nil
}

var (
	errNoAgent   = errors.New("no agent has this email address")
	errNoRole    = errors.New("the issuer sent no role claim")
	errSuspended = errors.New("the agent is suspended")
)

// companyFailure logs the reason for the operator, and sends the browser to the matching message.
func companyFailure(a *api, c *call, err error) answer {
	if errors.Is(err, errNoAgent) {
		return failedAs(companyUnknown)
	}
	a.log.Warn("single sign-on failed", "request", requestID(c.request), "error", err)
	var rejected *problem
	switch {
	case errors.Is(err, openid.ErrAway):
		return failedAs(companyAway)
	case errors.Is(err, openid.ErrOverage):
		return failedAs(companyOverage)
	case errors.Is(err, errSuspended):
		return failedAs(companySuspended)
	case errors.Is(err, errNoRole):
		return failedAs(companyNoRole)
	case errors.As(err, &rejected) && rejected.body.Code == string(store.NotPermitted):
		return failedAs(companyLinked)
	}
	return failedAs(companyFailed)
}

// identitySemantics is the feature level from which agents are linked to company accounts.
const identitySemantics = 6

// signInOf returns the command that signs a person in: as the agent linked to the account, or
// else as the agent with the verified address. Apply rejects it if that agent is linked to
// another account.
func signInOf(a *api, c *call, person openid.Person) (fsm.SignIn, error) {
	company, command := a.authState.company, fsm.SignIn{Role: person.Role}
	v, err := a.cluster.Read(c.ctx, false, 0)
	if err != nil {
		return command, fmt.Errorf("look up the agent: %w", err)
	}
	if v.Semantics >= identitySemantics {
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
		command.ID, err = createAgent(a, c, v, person)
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

// createAgent creates an agent for a person if the settings allow it. An agent who was removed
// is not created again.
func createAgent(a *api, c *call, v *store.State, person openid.Person) (store.AgentID, error) {
	id := strings.ToLower(person.Email)
	for other := range v.Agents.FromID("") {
		if store.SameEmail(other.Email, person.Email) {
			return "", errNoAgent // several agents have the address
		}
	}
	if _, ever := store.EverAgent(v, store.AgentID(id)); ever || !a.authState.company.Creates || !isID(id) || !store.SameEmail(id, person.Email) {
		return "", errNoAgent
	}
	command := fsm.PutAgent{ID: store.AgentID(id), Name: person.Name, Email: person.Email, Role: person.Role}
	if command.Name == "" {
		command.Name = id
	}
	sortByName(c, &command)
	_, err := settled(c.ctx, a, command, "system:openid")
	return command.ID, err
}
