package httpapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/password"
	"github.com/rondohq/rondo/httpapi/auth/secret"
)

const cookieText = "With `cookie`, the session is stored in a browser cookie. Otherwise, send the returned `secret` as " +
	"`Authorization: Bearer`. HTTPS is required, except from the node's own machine. "

var signInRoutes = []route{
	{kindSignIn, "POST", "/v1/sign-in", "sessions.begin", nil, bodyAction[signInBody, sessionView](signIn), routeDoc{
		id: "signIn", summary: "Sign in with a password", tag: "access",
		description: cookieText + "A session expires after 12 hours of inactivity, or 7 days at most. An unknown name and a wrong password get " +
			"the same error, and repeated failures are rate limited.",
		rejections: []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
	}},
	{kindSignIn, "POST", "/v1/password", "sessions.begin", nil, bodyAction[passwordBody, sessionView](setPassword), routeDoc{
		id: "setPassword", summary: "Set a password from an invitation", tag: "access",
		description: "Sets the agent's password, ends all their sessions and starts a new one. " + cookieText,
		rejections:  []store.Reason{store.LinkUsed, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{kindSignIn, "POST", "/v1/password/change", "sessions.end", nil, bodyAction[passwordChangeBody, passwordChangedView](changePassword), routeDoc{
		id: "changePassword", summary: "Change your own password", tag: "access",
		description: "Needs a session, not a token, and the current password. Ends your other sessions and voids an open invitation; this session continues. Wrong passwords count towards the same limits as at sign-in.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
	}},
	{kindSignIn, "POST", "/v1/sign-out", "sessions.begin", nil, bodyAction[emptyBody, signedOutView](signOut), routeDoc{
		id: "signOut", summary: "Sign out on all devices", tag: "access",
		description: "Ends all your sessions. If you are not signed in, the request still succeeds and `agent` is null.",
		examplePath: "/v1/sign-out",
	}},
	{kindWrite, "POST", "/v1/agents/{id}/invite", "agents.write", nil, bodyAction[fsm.InviteAgent, invitationView](inviteAgent), routeDoc{
		id: "inviteAgent", summary: "Invite an agent to set a password",
		description: "Returns the path of a page, including a secret. Send the link to the agent. It works once, expires after " +
			"three days and invalidates any earlier link. An existing password stays valid until the agent sets a new one.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/agents/mallory/invite", exampleBody: `{"secret_sha256":"9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"}`,
	}},
	{kindWrite, "DELETE", "/v1/agents/{id}/sessions", "sessions.end", nil, commandAction[fsm.SignOut](agentResource.renderChanged), routeDoc{
		id: "signOutAgent", summary: "Sign an agent out on all devices",
		description: "Agents can end their own sessions, and admins can end anyone's.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
	}},
}

// A signInBody is the credentials for signing in.
type signInBody struct {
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
}

// An invitationView is an invitation link for an agent.
type invitationView struct {
	Agent     store.AgentID `json:"agent"`
	Path      *string       `json:"path"`       // The path of the page for setting a password, to append to Rondo's base URL. It is returned only once; null if you supplied the secret's hash.
	ExpiresAt timestamp     `json:"expires_at"` // When the link expires.
}

var (
	signInShape   = shapeOf[signInBody]()
	passwordShape = shapeOf[passwordBody]()
	inviteInput   = newCommandInput[fsm.InviteAgent]()
)

func signIn(a *api, c *request) (response, error) {
	body, err := decodeBody[signInBody](c, signInShape)
	switch {
	case err != nil:
		return response{}, err
	case body.Name == "" || len(body.Name) > store.MaxEmailBytes:
		return response{}, validationProblem(bodyError("/name", "required", "enter your agent id or email address"))
	case body.Password == "" || len(body.Password) > password.MaxBytes:
		return response{}, validationProblem(bodyError("/password", "required", "enter your password"))
	case !c.principal.isTrusted():
		return response{}, httpsRequiredProblem()
	}
	v, err := a.cluster.Read(c.ctx, false, 0)
	if err != nil {
		return response{}, fmt.Errorf("look up agent: %w", err)
	}
	agent := findAgentByIDOrEmail(v, body.Name)
	marks := fsm.MarksOf(v, body.Name, agent.Handle, c.principal.address)
	row, _ := v.Credentials.Get(agent.Handle)
	switch right, err := verifyPassword(c.ctx, a, v, marks, row.Password, body.Password); {
	case err != nil:
		return response{}, err
	case !right:
		return response{}, wrongPasswordProblem("the name or the password is wrong")
	}
	made := secret.New()
	command := fsm.SignIn{ID: agent.ID, Password: row.Revision, TryMarks: marks, Minted: secret.Hash(made)}
	return startSession(a, c, command, agent, made, body.Cookie)
}

// verifyPassword compares a password with a hash. The attempt is first counted cluster-wide, and is
// rejected if its marks are being throttled.
func verifyPassword(ctx context.Context, a *api, v *store.State, marks fsm.TryMarks, hash, typed string) (right bool, err error) {
	if pause := marks.PauseMs(v); pause > 0 {
		return false, signInThrottledProblem(pause)
	}
	if _, err := proposeVerified(ctx, a, fsm.TrySignIn{TryMarks: marks}, nodePrincipal); err != nil {
		return false, err
	}
	switch right, err = a.auth.passwords.Matches(ctx, hash, typed); {
	case errors.Is(err, password.ErrBusy):
		return false, signInBusyProblem()
	case err != nil:
		return false, fmt.Errorf("compare a password: %w", err)
	}
	return right, nil
}

func wrongPasswordProblem(detail string) *problem {
	return newProblem(http.StatusForbidden, "wrong_password", "Incorrect credentials", detail)
}

// findAgentByIDOrEmail returns the agent with the given id or email address, or the zero value. An
// address shared by several agents matches none.
func findAgentByIDOrEmail(v *store.State, name string) (found store.Agent) {
	if row, ok := v.Agents.ByID(store.AgentID(name)); ok {
		return row
	}
	found, _ = v.Agents.WithEmail(name)
	return found
}

func setPassword(a *api, c *request) (response, error) {
	body, err := decodeBody[passwordBody](c, passwordShape)
	if err != nil {
		return response{}, err
	}
	if !secret.Is(body.Secret) {
		return response{}, validationProblem(bodyError("/secret", "link", "the invitation link is incomplete; open it again, including everything after #"))
	}
	if invalid := password.Fault(body.Password); invalid != "" {
		return response{}, validationProblem(bodyError("/password", "password", invalid))
	}
	if !c.principal.isTrusted() {
		return response{}, httpsRequiredProblem()
	}
	v, err := a.cluster.Read(c.ctx, false, 0)
	if err != nil {
		return response{}, fmt.Errorf("look up invitation: %w", err)
	}
	link, made := secret.Hash(body.Secret), secret.New()
	var hash string
	row, good := fsm.ByLink(v, link)
	if good { // skip hashing for an invalid link
		hash, err = a.auth.passwords.Hash(c.ctx, body.Password)
	}
	switch {
	case errors.Is(err, password.ErrBusy):
		return response{}, signInBusyProblem()
	case err != nil:
		return response{}, fmt.Errorf("hash password: %w", err)
	case !good:
		return response{}, rejectionProblem(fsm.LinkIsUsed(), store.IdempotencyKey{})
	}
	agent, _ := v.Agents.Get(row.Agent)
	command := fsm.SetPassword{Link: link, Password: hash, Address: fsm.MarksOf(v, "", 0, c.principal.address).Address, Minted: secret.Hash(made)}
	return startSession(a, c, command, agent, made, body.Cookie)
}

// startSession proposes a command that starts a session, and returns the session's secret to the
// client.
func startSession(a *api, c *request, command fsm.Command, agent store.Agent, made string, cookie bool) (response, error) {
	v, err := proposeVerified(c.ctx, a, command, "agent:"+string(agent.ID))
	if err != nil {
		return response{}, err
	}
	a.auth.invalidate()
	c.principal.Name, c.principal.Via = "agent:"+string(agent.ID), fsm.ViaSession(secret.Hash(made)) // for the audit log
	got := response{status: http.StatusOK, index: v.Index, body: sessionView{agent.ID, agent.Name, orNull(made)}}
	if cookie {
		got.body = sessionView{Agent: agent.ID, Name: agent.Name}
		got.header = http.Header{"Set-Cookie": {c.principal.newSessionCookie(made).String()}}
	}
	return got, nil
}

// proposeVerified proposes a command that this node has verified, as the given principal, and returns
// the resulting state.
func proposeVerified(ctx context.Context, a *api, command fsm.Command, principal string) (*store.State, error) {
	out, index, err := a.cluster.Propose(ctx, newNodeItem(command, principal))
	switch {
	case err != nil:
		return nil, fmt.Errorf("propose authentication command: %w", err)
	case out.Rejection != nil:
		return nil, rejectionProblem(out.Rejection, store.IdempotencyKey{})
	}
	return a.cluster.View(index), nil
}

func signOut(a *api, c *request) (response, error) {
	if _, err := decodeBody[emptyBody](c, emptyShape); err != nil {
		return response{}, err
	}
	got := response{status: http.StatusOK, body: signedOutView{}, header: http.Header{"Set-Cookie": {c.principal.newSessionCookie("").String()}}}
	if c.principal.session == nil {
		return got, nil
	}
	id := strings.TrimPrefix(c.principal.Name, "agent:")
	v, err := proposeVerified(c.ctx, a, fsm.SignOut{ID: store.AgentID(id)}, c.principal.Name)
	if err != nil {
		return response{}, err
	}
	a.auth.invalidate()
	got.index, got.body = v.Index, signedOutView{&id}
	return got, nil
}

func inviteAgent(a *api, c *request) (response, error) {
	command, err := inviteInput.decode(c)
	if err != nil {
		return response{}, err
	}
	made := generateSecret(&command.NewSecret)
	return proposeAndRender(a, c, command, func(d applied) (invitationView, error) {
		agent, ok := d.state.Agents.Get(store.AgentHandle(d.Subject.Handle))
		if !ok {
			return invitationView{}, missingSubjectError(d.Subject)
		}
		row, _ := d.state.Credentials.Get(agent.Handle)
		view := invitationView{Agent: agent.ID, ExpiresAt: formatTimestamp(row.LinkUntilMs)}
		if made != "" && !d.Replayed {
			view.Path = orNull(passwordPage + "#" + made)
		}
		return view, nil
	})
}

func httpsRequiredProblem() *problem {
	return newProblem(http.StatusForbidden, "https_needed", "HTTPS required",
		"passwords can be sent only over HTTPS, except from the node's own machine; use the https URL, or if a proxy "+
			"terminates TLS, add it to http.trusted_proxies and have it send X-Forwarded-Proto")
}

func signInThrottledProblem(pauseMs int64) *problem {
	wait := (time.Duration(pauseMs)*time.Millisecond + time.Second - 1).Truncate(time.Second)
	p := newProblem(http.StatusTooManyRequests, string(store.TooManyTries), rejections[store.TooManyTries].title, fmt.Sprintf("too many failed sign-in attempts; try again in %s", wait))
	p.retryAfter = wait
	p.body.retryInfo = &retryInfo{Outcome: outcomeRejected}
	return p
}

func signInBusyProblem() *problem {
	p := newProblem(http.StatusTooManyRequests, codeTooBusy, unavailableTitle(codeTooBusy), "too many sign-ins are in progress; try again in a moment")
	p.retryAfter = time.Second
	p.body.retryInfo = &retryInfo{Outcome: outcomeRejected}
	return p
}
