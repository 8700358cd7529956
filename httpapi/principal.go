package httpapi

import (
	"cmp"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/secret"
)

const (
	actorHeader  = "Rondo-Actor"
	secretHeader = "Authorization"
)

// A Principal is the caller of a request.
type Principal struct {
	Name string // agent:mallory, system:anonymous, connector:twilio
	Via  string // the credential: token:ID or owner; "asserted": unauthenticated; "": no actor was given

	token        *store.Token   // the token presented, as last looked up; nil: none
	session      *store.Session // the session presented; token then has the same permissions
	hash         store.SecretHash
	claimedActor string // value of Rondo-Actor
	asOf         uint64 // Raft index of the state in which it was last authorised
	connectionInfo
}

// anonymousActor is the actor of a request that names none.
const anonymousActor = "system:anonymous"

const (
	viaAsserted = "asserted"
	ownerActor  = "system:owner" // the owner of the node's machine
)

// authenticate authenticates the caller and authorizes the route. Every route passes through it
// first.
func (a *api) authenticate(r *http.Request, rt *route) (Principal, error) {
	stated, err := parseActorHeader(r)
	if err != nil {
		return Principal{}, err
	}
	v, recalled := a.auth.viewAndMonitors()
	controlled := v.Settings.Access || recalled != nil
	shown, err := parseBearerSecret(r, controlled)
	p := Principal{Name: anonymousActor, claimedActor: stated, asOf: v.Index, connectionInfo: newConnectionInfo(r)}
	if cookie := secretInCookie(r); err == nil && shown == "" && cookie != "" {
		if by, known, err := sessionPrincipal(a, r, v, p, cookie, rt); known {
			return by, err
		}
	}
	switch {
	case err != nil:
		return p, cmp.Or(a.rateLimiter.recordInvalidToken(ClientOf(r.Context())), err)
	case shown == "":
		if stated != "" {
			p.Name, p.Via = stated, viaAsserted
		}
		open := rt.requiredRight().OfStrangers()
		if !controlled {
			if a.auth.NearbyOnly && !p.local && !open {
				return p, forbiddenProblem("access control is off, so this node accepts only requests from its own machine; run rondo access start there, then send a token")
			}
			if !open { // public routes keep working under access control
				a.auth.recordAnonymousClient(r, p)
			}
			return p, nil
		}
		if !open {
			return p, unauthorizedProblem("authentication is required; send the header Authorization: Bearer " + secret.Prefix + "... (an admin creates tokens with rondo token create, and rondo login stores one for the CLI), or sign in at /sign-in")
		}
		return Principal{Name: anonymousActor, Via: viaAsserted, connectionInfo: p.connectionInfo}, nil
	}
	if p.hash = secret.Hash(shown); subtle.ConstantTimeCompare(p.hash[:], a.auth.OwnerKey[:]) == 1 {
		p.Name, p.Via = ownerActor, fsm.ViaOwner
		if stated != "" {
			p.Name = stated
		}
		return p, nil
	}
	return a.authenticateSecret(p, rt)
}

// authenticateSecret completes the principal of a caller who presented a token or session secret.
func (a *api) authenticateSecret(p Principal, rt *route) (Principal, error) {
	v, recalled := a.auth.viewAndMonitors()
	if id, ok := recalled[p.hash]; ok && rt.isMonitoring() {
		p.token, p.Via = &store.Token{ID: id, TokenScope: store.TokenScope{Role: store.RoleOperator}}, store.ViaToken(id)
		err := p.resolveName(v)
		return p, err
	}
	if v.Settings.Access {
		var err error
		if v, err = a.auth.freshness.freshState(a, v); err != nil && !rt.isMonitoring() {
			return p, err
		}
	}
	// A state from before access control would give every token all permissions, and one from
	// before a revocation would admit a token that the record omits. Earlier releases leave the
	// record empty.
	if outdated := recalled != nil && (!v.Settings.Access || rt.isMonitoring() && len(recalled) > 0); outdated || !p.lookUpSecret(v) {
		if err := a.rateLimiter.recordInvalidToken(p.address); err != nil {
			return p, err
		}
		var err error
		if v, err = a.auth.confirmedState(freshnessCheckTimeout); outdated && err != nil || !p.lookUpSecret(v) { // the token may be newer than the view
			if err != nil {
				return p, unconfirmedSecretProblem()
			}
			return p, unauthorizedProblem("the token is not valid: it was revoked, has expired or belongs to another cluster; ask an admin for a new one " +
				"(rondo token create), or sign in again if you used a password")
		}
	}
	if err := p.resolveName(v); err != nil {
		return p, err
	}
	a.auth.recordUse(v, p)
	if id, isAgent := strings.CutPrefix(p.Name, "agent:"); isAgent && v.Settings.Access {
		if _, known := v.Agents.ByID(store.AgentID(id)); !known { // the agent may also be newer than the view
			v = a.auth.linearizableState()
		}
	}
	p.asOf = v.Index
	return p, p.authorize(v, rt)
}

// resolveName sets the principal's name from its token and the Rondo-Actor header.
func (p *Principal) resolveName(v *store.State) error {
	token := p.token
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
			return forbiddenProblem(fmt.Sprintf("%s can act only as %s; omit the %s header, or ask an admin for a token that can act for others", p.Via, p.Name, actorHeader))
		}
		p.Name = p.claimedActor
	}
	return nil
}

// lookUpSecret looks up the token or session for the presented secret.
func (p *Principal) lookUpSecret(v *store.State) bool {
	if token, ok := v.Tokens.BySecret(p.hash); ok {
		p.token, p.Via = &token, store.ViaToken(token.ID)
		return true
	}
	session, ok := v.Sessions.BySecret(p.hash)
	if ok {
		p.session, p.Via = &session, fsm.ViaSession(p.hash)
		token, _ := store.TokenVia(v, p.Via)
		p.token = &token
	}
	return ok
}

// sessionPrincipal returns the principal for a session cookie. It returns false if the session has
// ended, because browsers keep sending stale cookies.
func sessionPrincipal(a *api, r *http.Request, v *store.State, p Principal, cookie string, rt *route) (Principal, bool, error) {
	p.hash = secret.Hash(cookie)
	if _, known := v.Sessions.BySecret(p.hash); !known {
		if a.rateLimiter.recordInvalidToken(p.address) != nil {
			return p, false, nil
		}
		var err error
		if v, err = a.auth.confirmedState(freshnessCheckTimeout); !p.lookUpSecret(v) {
			if err != nil && a.auth.isAccessControlled() && !rt.requiredRight().OfStrangers() {
				return p, true, unconfirmedSecretProblem()
			}
			return p, false, nil
		}
	}
	by, err := a.authenticateSecret(p, rt)
	return by, true, err
}

// authorize rejects a route whose permission the principal lacks. Apply checks each command
// again, against the state at that point of the log.
func (p Principal) authorize(v *store.State, rt *route) error {
	switch right := rt.requiredRight(); {
	case !v.Settings.Access || p.Via == fsm.ViaOwner:
	case p.token != nil:
		if r := fsm.PermittedRight(v, p.Name, *p.token, right.Right); r != nil {
			return rejectionProblem(r, store.IdempotencyKey{})
		}
	case !right.OfStrangers():
		return unauthorizedProblem("access control has started; send the request again with a token")
	}
	return nil
}

// reauthorize refreshes the principal of a stream, batch or long poll, and rejects it if it has
// lost the route's permission.
//
// Invariant: a principal is never checked against a state older than the one that admitted it,
// in which a new token would look revoked.
func (p *Principal) reauthorize(v *store.State, rt *route) error {
	if v.Index <= p.asOf {
		return nil
	}
	if p.token != nil && v.Settings.Access {
		if !p.lookUpSecret(v) {
			return unauthorizedProblem("the token is no longer valid; sign in again")
		}
		if err := p.resolveName(v); err != nil {
			return err
		}
	}
	err := p.authorize(v, rt)
	if err == nil {
		p.asOf = v.Index
	}
	return err
}

// caller returns what the principal may see and do in a state.
func (p Principal) caller(v *store.State) fsm.Caller { return fsm.NewCaller(v, p.Name, p.token) }

// isAuthenticated reports whether the caller is authenticated.
func (p Principal) isAuthenticated() bool { return p.token != nil || p.Via == fsm.ViaOwner }

// parseActorHeader returns the value of the Rondo-Actor header, or "".
func parseActorHeader(r *http.Request) (string, error) {
	values := r.Header[actorHeader]
	if len(values) == 0 {
		return "", nil
	}
	const form = "must be sent once, as agent:ID, system:NAME or connector:NAME, using only letters, digits and . _ : @ + -"
	kind, name, _ := strings.Cut(values[0], ":")
	known := kind == "agent" || kind == "system" || kind == "connector"
	if len(values) > 1 || !known || !isValidAgentID(name) {
		return "", validationProblem(headerError(actorHeader, "format", form))
	}
	return values[0], nil
}

// parseBearerSecret returns the request's bearer secret, or "". While access control is off, other
// credentials are ignored, because they may be meant for a proxy.
func parseBearerSecret(r *http.Request, controlled bool) (string, error) {
	if strings.Contains(r.URL.RawQuery, secret.Prefix) {
		return "", validationProblem(queryError("", "secret", "a token must never appear in a URL, because URLs are logged; replace it now (rondo token exchange) and send the new one as "+secretHeader+": Bearer "+secret.Prefix+"..."))
	}
	values := r.Header[secretHeader]
	if len(values) == 0 {
		return "", nil
	}
	scheme, text, _ := strings.Cut(values[0], " ")
	text = strings.TrimSpace(text)
	if len(values) == 1 && strings.EqualFold(scheme, "Bearer") && secret.Is(text) {
		return text, nil
	}
	if controlled || strings.HasPrefix(text, secret.Prefix) {
		return "", unauthorizedProblem("the " + secretHeader + " header does not contain a complete token; send it once, as Bearer " + secret.Prefix + " followed by 52 letters and digits")
	}
	return "", nil
}

// isValidAgentID reports whether s is a syntactically valid agent id.
func isValidAgentID(s string) bool {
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

func unauthorizedProblem(detail string) *problem {
	return newProblem(http.StatusUnauthorized, string(store.NotSignedIn), rejections[store.NotSignedIn].title, detail)
}

func forbiddenProblem(detail string) *problem {
	return newProblem(http.StatusForbidden, string(store.NotPermitted), rejections[store.NotPermitted].title, detail)
}

func staleNodeProblem(age time.Duration) *problem {
	return cannotVerifyProblem(fmt.Sprintf("this node cannot verify the token because it has had no contact with the cluster for %s; use another node", age.Truncate(time.Second)))
}

// unconfirmedSecretProblem is the error for an unknown secret that may be newer than this node's state.
func unconfirmedSecretProblem() *problem {
	return cannotVerifyProblem("this node does not know the token and cannot reach the leader to check whether it is new; try again, or use another node")
}

func cannotVerifyProblem(detail string) *problem {
	const code = "out_of_touch"
	p := newProblem(http.StatusServiceUnavailable, code, unavailableTitle(code), detail)
	p.retryAfter = time.Second
	p.body.retryInfo = &retryInfo{Outcome: outcomeRejected}
	return p
}

// isUnauthorized reports whether err is a 401 problem.
func isUnauthorized(err error) bool {
	var p *problem
	return errors.As(err, &p) && p.body.Status == http.StatusUnauthorized
}
