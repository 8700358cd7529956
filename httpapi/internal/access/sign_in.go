package access

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/password"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

const cookieText = "With `cookie`, the session is stored in a browser cookie. Otherwise, send the returned `secret` as " +
	"`Authorization: Bearer`. HTTPS is required, except from the node's own machine. "

var signInRoutes = []rest.Route{
	{Kind: rest.KindSignIn, Method: "POST", Path: "/v1/sign-in", Permission: "sessions.begin", Action: rest.BodyAction[SignInBody, sessionView](signIn), RouteDoc: rest.RouteDoc{
		ID: "signIn", Summary: "Sign in with a password", Tag: "access",
		Description: cookieText + "A session expires after 12 hours of inactivity, or 7 days at most. An unknown name and a wrong password get " +
			"the same error, and repeated failures are rate limited.",
		Rejections: []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
	}},
	{Kind: rest.KindSignIn, Method: "POST", Path: "/v1/password", Permission: "sessions.begin", Action: rest.BodyAction[passwordBody, sessionView](setPassword), RouteDoc: rest.RouteDoc{
		ID: "setPassword", Summary: "Set a password from an invitation", Tag: "access",
		Description: "Sets the agent's password, ends all their sessions and starts a new one. " + cookieText,
		Rejections:  []store.RejectionReason{store.LinkUsed, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{Kind: rest.KindSignIn, Method: "POST", Path: "/v1/password/change", Permission: "sessions.end", Action: rest.BodyAction[passwordChangeBody, passwordChangedView](changePassword), RouteDoc: rest.RouteDoc{
		ID: "changePassword", Summary: "Change your own password", Tag: "access",
		Description: "Needs a session, not a token, and the current password. Ends your other sessions and voids an open invitation; this session continues. Wrong passwords count towards the same limits as at sign-in.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
	}},
	passwordResetRoute,
	{Kind: rest.KindSignIn, Method: "POST", Path: "/v1/sign-out", Permission: "sessions.begin", Action: rest.BodyAction[rest.EmptyBody, signedOutView](signOut), RouteDoc: rest.RouteDoc{
		ID: "signOut", Summary: "Sign out on all devices", Tag: "access",
		Description: "Ends all your sessions. If you are not signed in, the request still succeeds and `agent` is null.",
		ExamplePath: "/v1/sign-out",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/agents/{id}/invite", Permission: "agents.write", Query: []string{"send", "unless"},
		Action: rest.BodyAction[fsm.InviteAgent, invitationView](inviteAgent), RouteDoc: rest.RouteDoc{
			ID: "inviteAgent", Summary: "Invite an agent to set a password",
			Parameters: invitationParameters,
			Description: "Returns the path of a page, including a secret. Send the link to the agent. It works once, expires after " +
				"three days and invalidates any earlier link. An existing password stays valid until the agent sets a new one.",
			Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
			ExamplePath: "/v1/agents/mallory/invite",
			ExampleBody: `{"secret_sha256":"9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"}`,
		}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/agents/{id}/sessions", Permission: "sessions.end", Action: rest.CommandAction[fsm.SignOut](teams.AgentResource.RenderChanged), RouteDoc: rest.RouteDoc{
		ID: "signOutAgent", Summary: "Sign an agent out on all devices",
		Description: "Agents can end their own sessions, and admins can end anyone's.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
	}},
}

// A SignInBody is the credentials for signing in.
type SignInBody struct {
	Name     string `json:"name"`     // The agent's id or email address.
	Password string `json:"password"` // The agent's password.
	Cookie   bool   `json:"cookie"`   // Whether to store the session in a cookie.
}

// A passwordBody is a new password.
type passwordBody struct {
	Secret   string `json:"secret"`   // The invitation's secret, which follows `#` in the link.
	Password string `json:"password"` // The new password, at least 12 characters long.
	Cookie   bool   `json:"cookie"`   // Whether to store the session in a cookie.
}

// A sessionView is a new session.
type sessionView struct {
	Agent  store.AgentID `json:"agent"`
	Name   string        `json:"name"`
	Secret *string       `json:"secret"` // The session's secret, returned only once; null if it is in the cookie.
}

// A signedOutView is the result of signing out.
type signedOutView struct {
	Agent *string `json:"agent"` // The agent who was signed out; null if no one was signed in.
	// The page that a browser should open next, to sign out at the single sign-on issuer too. Omitted if there is none.
	IssuerURL string `json:"issuer_url,omitempty"`
}

// An invitationView is an invitation link for an agent.
type invitationView struct {
	Agent     store.AgentID    `json:"agent"`
	Path      *string          `json:"path"`       // The path of the page for setting a password, to append to Rondo's base URL. It is returned only once; null if you supplied the secret's hash.
	ExpiresAt render.Timestamp `json:"expires_at"` // When the link expires.

	URL        string `json:"url,omitempty"`         // The whole link. Omitted without `path`, or if the cluster has no public URL.
	EmailedTo  string `json:"emailed_to,omitempty"`  // The address to which the link was sent, if it was.
	EmailError string `json:"email_error,omitempty"` // Why the mail notifier did not send the link. The link is valid nevertheless.

	Warnings []render.WarningView `json:"warnings,omitempty"` // Warnings about the request. Omitted if there are none.
}

var (
	signInShape   = strictjson.ShapeOf[SignInBody]()
	passwordShape = strictjson.ShapeOf[passwordBody]()
	inviteInput   = rest.NewCommandInput[fsm.InviteAgent]()
)

func signIn(a *rest.API, c *rest.Request) (rest.Response, error) {
	body, err := rest.DecodeBody[SignInBody](c, signInShape)
	switch {
	case err != nil:
		return rest.Response{}, err
	case body.Name == "" || len(body.Name) > store.MaxEmailBytes:
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/name", "required", "enter your agent id or email address"))
	case body.Password == "" || len(body.Password) > password.MaxBytes:
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/password", "required", "enter your password"))
	case !c.Principal.IsTrusted():
		return rest.Response{}, httpsRequiredProblem()
	}
	v, err := a.Cluster.Read(c.Ctx, false, 0)
	if err != nil {
		return rest.Response{}, fmt.Errorf("look up agent: %w", err)
	}
	agent := findAgentByIDOrEmail(v, body.Name)
	marks := fsm.SignInAttemptKeys(v, body.Name, agent.Handle, c.Principal.Address)
	row, _ := v.Credentials.Get(agent.Handle)
	switch right, err := verifyPassword(c.Ctx, a, v, marks, row.Password, body.Password); {
	case err != nil:
		return rest.Response{}, err
	case !right:
		return rest.Response{}, wrongPasswordProblem("the name or the password is wrong")
	case a.Auth.SSO.RejectsPasswordOf(v, agent): // after the comparison, so that the error reveals no names
		return rest.Response{}, ssoRequiredProblem()
	}
	made := secret.New()
	command := fsm.SignIn{ID: agent.ID, Password: row.Revision, TryMarks: marks, Minted: secret.Hash(made)}
	return startSession(a, c, command, agent, made, body.Cookie)
}

// verifyPassword compares a password with a hash. The attempt is first counted cluster-wide, and is
// rejected if its marks are being throttled.
func verifyPassword(ctx context.Context, a *rest.API, v *store.State, marks fsm.TryMarks, hash, typed string) (right bool, err error) {
	if pause := marks.BackoffMs(v); pause > 0 {
		return false, signInThrottledProblem(pause)
	}
	if _, err := rest.ProposeVerified(ctx, a, fsm.TrySignIn{TryMarks: marks}, rest.NodePrincipal); err != nil {
		return false, err
	}
	switch right, err = a.Auth.Passwords.Matches(ctx, hash, typed); {
	case errors.Is(err, password.ErrBusy):
		return false, signInBusyProblem()
	case err != nil:
		return false, fmt.Errorf("compare a password: %w", err)
	}
	return right, nil
}

func wrongPasswordProblem(detail string) *rest.Problem {
	return rest.NewProblem(http.StatusForbidden, "wrong_password", "Incorrect credentials", detail)
}

// findAgentByIDOrEmail returns the agent with the given id or email address, or the zero value. An
// address shared by several agents matches none.
func findAgentByIDOrEmail(v *store.State, name string) (found store.Agent) {
	if row, ok := v.Agents.ByID(store.AgentID(name)); ok {
		return row
	}
	found, _ = v.Agents.ByEmail(name)
	return found
}

func setPassword(a *rest.API, c *rest.Request) (rest.Response, error) {
	body, err := rest.DecodeBody[passwordBody](c, passwordShape)
	if err != nil {
		return rest.Response{}, err
	}
	if !secret.HasValidFormat(body.Secret) {
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/secret", "link", "the invitation link is incomplete; open it again, including everything after #"))
	}
	if invalid := password.Validate(body.Password); invalid != "" {
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/password", "password", invalid))
	}
	if !c.Principal.IsTrusted() {
		return rest.Response{}, httpsRequiredProblem()
	}
	v, err := a.Cluster.Read(c.Ctx, false, 0)
	if err != nil {
		return rest.Response{}, fmt.Errorf("look up invitation: %w", err)
	}
	link, made := secret.Hash(body.Secret), secret.New()
	var hash string
	row, good := fsm.CredentialByInvitation(v, link)
	if good { // skip hashing for an invalid link
		hash, err = a.Auth.Passwords.Hash(c.Ctx, body.Password)
	}
	switch {
	case errors.Is(err, password.ErrBusy):
		return rest.Response{}, signInBusyProblem()
	case err != nil:
		return rest.Response{}, fmt.Errorf("hash password: %w", err)
	case !good:
		return rest.Response{}, rest.RejectionProblem(fsm.InvitationUsedRejection(), store.IdempotencyKey{})
	}
	agent, _ := v.Agents.Get(row.Agent)
	isReset := row.Reset.Link == link
	if a.Auth.SSO.IsRequiredFor(v, agent) || isReset && wouldResetBypassSSO(a, v, agent) {
		return rest.Response{}, ssoRequiredProblem()
	}
	command := fsm.SetPassword{Link: link, Password: hash, Address: fsm.SignInAttemptKeys(v, "", 0, c.Principal.Address).Address, Minted: secret.Hash(made)}
	response, err := startSession(a, c, command, agent, made, body.Cookie)
	if err == nil && isReset {
		go sendResetConfirmation(a, v, agent)
	}
	return response, err
}

// startSession proposes a command that starts a session, and returns the session's secret to the
// client.
func startSession(a *rest.API, c *rest.Request, command fsm.Command, agent store.Agent, made string, cookie bool) (rest.Response, error) {
	v, err := rest.ProposeVerified(c.Ctx, a, command, "agent:"+string(agent.ID))
	if err != nil {
		return rest.Response{}, err
	}
	a.Auth.Invalidate()
	c.Principal.Name, c.Principal.Via = "agent:"+string(agent.ID), fsm.ViaSession(secret.Hash(made)) // for the audit log
	got := rest.Response{Status: http.StatusOK, Index: v.Index, Body: sessionView{agent.ID, agent.Name, render.OrNull(made)}}
	if cookie {
		got.Body = sessionView{Agent: agent.ID, Name: agent.Name}
		got.Header = http.Header{"Set-Cookie": {c.Principal.NewSessionCookie(made).String()}}
	}
	return got, nil
}

func signOut(a *rest.API, c *rest.Request) (rest.Response, error) {
	if _, err := rest.DecodeBody[rest.EmptyBody](c, rest.EmptyShape); err != nil {
		return rest.Response{}, err
	}
	got := rest.Response{Status: http.StatusOK, Header: http.Header{"Set-Cookie": {c.Principal.NewSessionCookie("").String()}}}
	var view signedOutView
	if c.Principal.Session != nil {
		id := strings.TrimPrefix(c.Principal.Name, "agent:")
		v, err := rest.ProposeVerified(c.Ctx, a, fsm.SignOut{ID: store.AgentID(id)}, c.Principal.Name)
		if err != nil {
			return rest.Response{}, err
		}
		a.Auth.Invalidate()
		got.Index, view.Agent = v.Index, &id
	}
	view.IssuerURL = startIssuerSignOut(a, c, got.Header)
	got.Body = view
	return got, nil
}

func inviteAgent(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := inviteInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	if err := checkInvitationQuery(a, c, command); err != nil {
		return rest.Response{}, err
	}
	if err := checkInvitable(a, c, command.ID); err != nil {
		return rest.Response{}, err
	}
	command.IsEmailed = emailsInvitation(a, c)
	made := rest.GenerateSecret(&command.NewSecret)
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (invitationView, error) {
		agent, ok := d.State.Agents.Get(store.AgentHandle(d.Subject.Handle))
		if !ok {
			return invitationView{}, rest.MissingSubjectError(d.Subject)
		}
		row, _ := d.State.Credentials.Get(agent.Handle)
		view := invitationView{Agent: agent.ID, ExpiresAt: render.FormatTimestamp(row.LinkUntilMs)}
		view.Warnings = d.WarnOfMissingSecret(made, "invite the agent again with a new key")
		if made != "" && !d.Replayed {
			view.Path = render.OrNull(rest.PasswordPage + "#" + made)
			deliverInvitation(a, c, d.State, agent, &view)
		}
		return view, nil
	})
}

// checkInvitable rejects an invitation that the agent could not use.
func checkInvitable(a *rest.API, c *rest.Request, id store.AgentID) error {
	hasReplayedLog := a.Cluster.Age() != math.MaxInt64
	if hasReplayedLog && a.Auth.SSO == nil && !a.Cluster.View(0).Settings.Egress.Leader.SignOnEnforced {
		return nil
	}
	v, err := a.Cluster.Read(c.Ctx, false, 0)
	if err != nil {
		return fmt.Errorf("look up agent: %w", err)
	}
	if agent, _ := v.Agents.ByID(id); a.Auth.SSO.IsRequiredFor(v, agent) {
		return rest.ForbiddenProblem("this agent must use single sign-on and needs no invitation; see /manual/access#enforce-single-sign-on")
	}
	return nil
}

func ssoRequiredProblem() *rest.Problem {
	return rest.ForbiddenProblem("passwords are disabled for your account; sign in with your company account")
}

func httpsRequiredProblem() *rest.Problem {
	return rest.NewProblem(http.StatusForbidden, "https_needed", "HTTPS required",
		"passwords can be sent only over HTTPS, except from the node's own machine; use the https URL, or if a proxy "+
			"terminates TLS, add it to http.trusted_proxies and have it send X-Forwarded-Proto")
}

func signInThrottledProblem(pauseMs int64) *rest.Problem {
	wait := (time.Duration(pauseMs)*time.Millisecond + time.Second - 1).Truncate(time.Second)
	p := rest.NewProblem(http.StatusTooManyRequests, string(store.TooManyAttempts), rest.Rejections[store.TooManyAttempts].Title, fmt.Sprintf("too many failed sign-in attempts; try again in %s", wait))
	p.RetryAfter = wait
	p.Body.RetryInfo = &rest.RetryInfo{Outcome: rest.OutcomeRejected}
	return p
}

func signInBusyProblem() *rest.Problem {
	p := rest.NewProblem(http.StatusTooManyRequests, rest.CodeTooBusy, rest.UnavailableTitle(rest.CodeTooBusy), "too many sign-ins are in progress; try again in a moment")
	p.RetryAfter = time.Second
	p.Body.RetryInfo = &rest.RetryInfo{Outcome: rest.OutcomeRejected}
	return p
}
