package rest

import (
	"cmp"
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"math"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// The headers that identify a caller.
const (
	ActorHeader  = "Rondo-Actor"
	SecretHeader = "Authorization"
)

// A Principal is the caller of a request.
type Principal struct {
	Name string // agent:mallory, system:anonymous, connector:twilio
	Via  string // the credential: token:ID or owner; "asserted": unauthenticated; "": no actor was given

	Token        *store.Token   // the token presented, as last looked up; nil: none
	Session      *store.Session // the session presented; token then has the same permissions
	Hash         store.SecretHash
	claimedActor string          // value of Rondo-Actor
	asOf         uint64          // Raft index of the state in which it was last authorised
	accessCache  fsm.AccessCache // may be nil
	ConnectionInfo
}

// Authenticate authenticates the caller and authorizes the route. Every route passes through it
// first.
func (a *API) Authenticate(r *http.Request, rt *Route) (Principal, error) {
	if rt.isLiveness() {
		return Principal{Name: render.AnonymousActor, Via: render.ViaAsserted, ConnectionInfo: NewConnectionInfo(r)}, nil
	}
	stated, err := parseActorHeader(r)
	if err != nil {
		return Principal{}, err
	}
	v, monitoringTokens := a.Auth.ViewAndMonitors()
	controlled := v.Settings.AccessControlOn || monitoringTokens != nil
	bearer, err := parseBearerSecret(r, controlled)
	p := Principal{Name: render.AnonymousActor, claimedActor: stated, asOf: v.Index, ConnectionInfo: NewConnectionInfo(r)}
	if cookie := secretInCookie(r); err == nil && bearer == "" && cookie != "" {
		if by, known, err := a.sessionPrincipal(r, v, p, cookie, rt); known {
			return by, err
		}
	}
	switch {
	case err != nil:
		return p, cmp.Or(a.RateLimiter.RecordInvalidToken(ClientIDOf(r.Context())), err)
	case bearer == "":
		if stated != "" {
			p.Name, p.Via = stated, render.ViaAsserted
		}
		open := rt.RequiredPermission().IsPublic()
		if !controlled {
			if a.Auth.LocalOnly && !p.Local && !open {
				return p, ForbiddenProblem("access control is off, so this node accepts only requests from its own machine; run rondo access start there, then send a token")
			}
			if !open { // public routes keep working under access control
				a.Auth.recordAnonymousClient(r, p)
			}
			return p, nil
		}
		if !open {
			return p, unauthorizedProblem("authentication is required; send the header Authorization: Bearer " + secret.Prefix + "... (an admin creates tokens with rondo token create, and rondo login stores one for the CLI), or sign in at /sign-in")
		}
		return Principal{Name: render.AnonymousActor, Via: render.ViaAsserted, ConnectionInfo: p.ConnectionInfo}, nil
	}
	if p.Hash = secret.Hash(bearer); subtle.ConstantTimeCompare(p.Hash[:], a.Auth.OwnerKey[:]) == 1 {
		p.Name, p.Via = render.OwnerActor, fsm.ViaOwner
		if stated != "" {
			p.Name = stated
		}
		return p, nil
	}
	return a.authenticateSecret(p, rt)
}

// authenticateSecret completes the principal of a caller who presented a token or session secret.
func (a *API) authenticateSecret(p Principal, rt *Route) (Principal, error) {
	v, monitoringTokens := a.Auth.ViewAndMonitors()
	if token, ok := monitoringTokens.find(p.Hash, rt); ok {
		p.Token, p.Via = token, store.ViaOfToken(token.ID)
		err := p.resolveName(v)
		return p, err
	}
	if v.Settings.AccessControlOn {
		var err error
		if v, err = a.Auth.Freshness.FreshState(a, v); err != nil && !rt.isMonitoring() {
			return p, err
		}
	}
	// A state from before access control would give every token all permissions, and one from
	// before a revocation would admit a token that the record omits. Earlier releases leave the
	// record empty.
	if outdated := monitoringTokens != nil && (!v.Settings.AccessControlOn || rt.isMonitoring() && len(monitoringTokens) > 0); outdated || !p.lookUpSecret(v) {
		if err := a.RateLimiter.RecordInvalidToken(p.Address); err != nil {
			if monitoringTokens != nil { // the node has not replayed its log, so the token may be valid
				return p, a.unconfirmedSecretProblem()
			}
			return p, err
		}
		var err error
		if v, err = a.Auth.ConfirmedState(FreshnessCheckTimeout); outdated && err != nil || !p.lookUpSecret(v) { // the token may be newer than the view
			if err != nil {
				return p, a.unconfirmedSecretProblem()
			}
			return p, unauthorizedProblem("the token is not valid: it was revoked, has expired or belongs to another cluster; ask an admin for a new one " +
				"(rondo token create), or sign in again if you used a password")
		}
	}
	if err := p.resolveName(v); err != nil {
		return p, err
	}
	a.Auth.recordUse(v, p)
	if id, isAgent := strings.CutPrefix(p.Name, "agent:"); isAgent && v.Settings.AccessControlOn {
		if _, known := v.Agents.ByID(store.AgentID(id)); !known { // the agent may also be newer than the view
			v = a.Auth.linearizableState()
		}
	}
	p.asOf = v.Index
	return p, p.Authorize(v, rt)
}

// resolveName sets the principal's name from its token and the Rondo-Actor header.
func (p *Principal) resolveName(v *store.State) error {
	token := p.Token
	switch {
	case token.Agent != 0:
		p.Name = "agent:" + string(v.Agents.IDOf(token.Agent))
	case token.Role == store.RoleConnector:
		p.Name = "connector:" + string(token.ID)
	default:
		p.Name = "system:" + string(token.ID)
	}
	if p.claimedActor != "" && p.claimedActor != p.Name {
		if !token.ActsFor {
			return ForbiddenProblem(fmt.Sprintf("%s can act only as %s; omit the %s header, "+
				"or ask an admin for a token that can act for others (rondo token set TOKEN --acts-for-others)", p.Via, p.Name, ActorHeader))
		}
		p.Name = p.claimedActor
	}
	return nil
}

// lookUpSecret looks up the token or session for the presented secret.
func (p *Principal) lookUpSecret(v *store.State) bool {
	if token, ok := v.TokenBySecret(p.Hash); ok {
		p.Token, p.Via = &token, store.ViaOfToken(token.ID)
		return true
	}
	session, ok := v.Sessions.BySecret(p.Hash)
	if ok {
		p.Session, p.Via = &session, fsm.ViaSession(p.Hash)
		token, _ := v.TokenByVia(p.Via)
		p.Token = &token
	}
	return ok
}

// sessionPrincipal returns the principal for a session cookie. It returns false if the session has
// ended, because browsers keep sending stale cookies.
func (a *API) sessionPrincipal(r *http.Request, v *store.State, p Principal, cookie string, rt *Route) (Principal, bool, error) {
	p.Hash = secret.Hash(cookie)
	if _, known := v.Sessions.BySecret(p.Hash); !known {
		if a.RateLimiter.RecordInvalidToken(p.Address) != nil {
			return p, false, nil
		}
		var err error
		if v, err = a.Auth.ConfirmedState(FreshnessCheckTimeout); !p.lookUpSecret(v) {
			if err != nil && a.Auth.IsAccessControlled() && !rt.RequiredPermission().IsPublic() {
				return p, true, a.unconfirmedSecretProblem()
			}
			return p, false, nil
		}
	}
	by, err := a.authenticateSecret(p, rt)
	return by, true, err
}

// Authorize rejects a route whose permission the principal lacks. Apply checks each command
// again, against the state at that point of the log.
func (p Principal) Authorize(v *store.State, rt *Route) error {
	switch right := rt.RequiredPermission(); {
	case !v.Settings.AccessControlOn || p.Via == fsm.ViaOwner:
	case p.Token != nil:
		if r := fsm.CheckPermission(v, p.Name, *p.Token, right.Permission); r != nil {
			return RejectionProblem(r, store.IdempotencyKey{})
		}
	case !right.IsPublic():
		return unauthorizedProblem("access control has started; send the request again with a token")
	}
	return nil
}

// Reauthorize refreshes the principal of a stream, batch or long poll, and rejects it if it has
// lost the route's permission.
//
// Invariant: a principal is never checked against a state older than the one that admitted it,
// in which a new token would look revoked.
func (p *Principal) Reauthorize(v *store.State, rt *Route) error {
	if v.Index <= p.asOf {
		return nil
	}
	if p.Token != nil && v.Settings.AccessControlOn {
		if !p.lookUpSecret(v) {
			return unauthorizedProblem("the token is no longer valid; sign in again")
		}
		if err := p.resolveName(v); err != nil {
			return err
		}
	}
	err := p.Authorize(v, rt)
	if err == nil {
		p.asOf = v.Index
	}
	return err
}

// Caller returns what the principal may see and do in a state.
func (p Principal) Caller(v *store.State) fsm.Caller {
	return fsm.NewCaller(v, p.Name, p.Token).WithCache(p.accessCache)
}

// IsAuthenticated reports whether the caller is authenticated.
func (p Principal) IsAuthenticated() bool { return p.Token != nil || p.Via == fsm.ViaOwner }

// parseActorHeader returns the value of the Rondo-Actor header, or "".
func parseActorHeader(r *http.Request) (string, error) {
	values := r.Header[ActorHeader]
	if len(values) == 0 {
		return "", nil
	}
	const form = "must be sent once, as agent:ID, system:NAME or connector:NAME, using only letters, digits and . _ : @ + -"
	kind, name, _ := strings.Cut(values[0], ":")
	known := kind == "agent" || kind == "system" || kind == "connector"
	if len(values) > 1 || !known || !IsValidAgentID(name) {
		return "", ValidationProblem(strictjson.HeaderError(ActorHeader, "format", form))
	}
	return values[0], nil
}

// parseBearerSecret returns the request's bearer secret, or "". While access control is off, other
// credentials are ignored, because they may be meant for a proxy.
func parseBearerSecret(r *http.Request, controlled bool) (string, error) {
	if strings.Contains(r.URL.RawQuery, secret.Prefix) {
		return "", ValidationProblem(strictjson.QueryError("", "secret", "a token must never appear in a URL, because URLs are logged; "+
			"replace it now (rondo token rotate) and send the new one as "+
			SecretHeader+": Bearer "+secret.Prefix+"..."))
	}
	values := r.Header[SecretHeader]
	if len(values) == 0 {
		return "", nil
	}
	scheme, text, _ := strings.Cut(values[0], " ")
	text = strings.TrimSpace(text)
	if len(values) == 1 && strings.EqualFold(scheme, "Bearer") && secret.HasValidFormat(text) {
		return text, nil
	}
	if controlled || strings.HasPrefix(text, secret.Prefix) {
		return "", unauthorizedProblem("the " + SecretHeader + " header does not contain a complete token; send it once, as Bearer " + secret.Prefix + " followed by 52 letters and digits")
	}
	return "", nil
}

// IsValidAgentID reports whether s is a syntactically valid agent id.
func IsValidAgentID(s string) bool {
	if s == "" || len(s) > store.MaxIDBytes {
		return false
	}
	for i := range len(s) {
		b := s[i]
		letter := b|0x20 >= 'a' && b|0x20 <= 'z'
		if !letter && (b < '0' || b > '9') && strings.IndexByte("._:@+-", b) < 0 {
			return false
		}
	}
	return true
}

func unauthorizedProblem(detail string) *Problem {
	return NewProblem(http.StatusUnauthorized, string(store.NotSignedIn), Rejections[store.NotSignedIn].Title, detail)
}

// ForbiddenProblem returns a 403 problem.
func ForbiddenProblem(detail string) *Problem {
	return NewProblem(http.StatusForbidden, string(store.NotPermitted), Rejections[store.NotPermitted].Title, detail)
}

func (a *API) staleNodeProblem(age time.Duration) *Problem {
	if age == math.MaxInt64 {
		return a.cannotVerifyProblem("this node cannot verify the token because it has had no contact with the cluster since it started; " +
			"use another node")
	}
	return a.cannotVerifyProblem(fmt.Sprintf("this node cannot verify the token because it has had no contact with the cluster for %s; "+
		"use another node", age.Truncate(time.Second)))
}

// unconfirmedSecretProblem is the error for an unknown secret that may be newer than this node's
// state.
func (a *API) unconfirmedSecretProblem() *Problem {
	return a.cannotVerifyProblem("this node does not know the token and cannot reach the leader to check whether it is new; " +
		"try again, or use another node")
}

func (a *API) cannotVerifyProblem(detail string) *Problem {
	const code = "out_of_touch"
	for _, check := range a.Cluster.Health() {
		if check.Name == "membership" && !check.OK { // its detail is only for verified callers
			detail = "this node was removed, or its cluster was replaced; use another node, or run rondo cluster status on this one for details"
		}
	}
	p := NewProblem(http.StatusServiceUnavailable, code, UnavailableTitle(code), detail)
	p.RetryAfter = time.Second
	p.Body.RetryInfo = &RetryInfo{Outcome: OutcomeRejected}
	return p
}

// isUnauthorized reports whether err is a 401 problem.
func isUnauthorized(err error) bool {
	var p *Problem
	return errors.As(err, &p) && p.Body.Status == http.StatusUnauthorized
}

// GenerateSecret generates a secret, unless the client supplied a hash.
func GenerateSecret(n *fsm.NewSecret) (made string) {
	if n.SHA256 != "" {
		return ""
	}
	made = secret.New()
	n.Minted = secret.Hash(made)
	return made
}

// ProposeVerified proposes a command that this node has verified, as the given principal, and returns
// the resulting state.
func ProposeVerified(ctx context.Context, a *API, command fsm.Command, principal string) (*store.State, error) {
	out, index, err := a.Cluster.Propose(ctx, NewNodeOriginatedItem(command, principal))
	switch {
	case err != nil:
		return nil, fmt.Errorf("propose authentication command: %w", err)
	case out.Rejection != nil:
		return nil, RejectionProblem(out.Rejection, store.IdempotencyKey{})
	}
	return a.Cluster.View(index), nil
}
