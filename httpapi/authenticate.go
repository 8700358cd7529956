package httpapi

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/auth/password"
)

const (
	// knownFor is the maximum age of the view used for authentication. Taking a view per request
	// would slow down writes, because each view clones the state.
	knownFor = 100 * time.Millisecond

	// useNoted and sessionNoted are the intervals at which use of a token and of a session is
	// recorded in the cluster. A session can therefore expire up to sessionNoted before its
	// 12-hour idle timeout.
	useNoted     = time.Hour
	sessionNoted = 10 * time.Minute

	maxStrangers   = 1000
	strangersAfter = 24 * time.Hour // retention of unauthenticated callers
)

// AccessOptions configure which requests this node accepts. Cluster settings take precedence.
type AccessOptions struct {
	// OwnerKey is the hash of a secret that gives this machine's owner full access, regardless
	// of access control. Zero means none.
	OwnerKey store.SecretHash

	// NearbyOnly rejects remote requests without a token while access control is off.
	NearbyOnly bool

	Hosts Hosts

	// Tell, if set, is called with the access control status, once initially and then on every
	// change. It must return quickly.
	Tell func(controlled bool)

	// Recall, if set, returns the node's record from its previous run while its state may be older
	// than that, and otherwise nil. A restarted node cannot replay its log without a quorum.
	Recall func() Monitors
}

// Monitors lists the tokens that may use the monitoring routes (route.monitors), by the hashes of
// their secrets. A nil list means that access control is off.
type Monitors map[store.SecretHash]store.TokenID

// MonitorsOf returns the Monitors of a state.
func MonitorsOf(v *store.State) Monitors {
	if !v.Settings.Access {
		return nil
	}
	list := Monitors{}
	for token := range v.Tokens.Listed() {
		if fsm.PermittedRight(v, "", token, "cluster.read") == nil && fsm.PermittedRight(v, "", token, "metrics.read") == nil {
			for _, s := range token.Secrets {
				list[s.Hash] = token.ID
			}
		}
	}
	return list
}

// authState is a node's authentication state.
type authState struct {
	api   *api
	touch touch
	AccessOptions

	passwords *password.Hasher
	company   *openid.Provider // SSO provider; nil: passwords only

	mu        sync.Mutex
	state     *store.State
	recalled  Monitors // see Recall; read before state, so that a nil list never comes with an outdated state
	at        time.Time
	noted     map[string]time.Time // when use of a token or session was last recorded, by Via
	strangers map[caller]time.Time // latest request of each caller without a token
}

// A caller identifies a client without a token while access control is off.
type caller struct{ address, actor, program string }

func newAuthState(a *api, o AccessOptions) *authState {
	return &authState{api: a, AccessOptions: o, passwords: password.NewHasher(), noted: map[string]time.Time{}, strangers: map[caller]time.Time{}}
}

// view returns a state no older than knownFor.
func (d *authState) view() *store.State {
	v, _ := d.known()
	return v
}

// controlled reports whether access control is on, in the view or in a later state that the node
// had before its restart.
func (d *authState) controlled() bool {
	v, recalled := d.known()
	return v.Settings.Access || recalled != nil
}

// known returns the view, and the result of Recall that belongs to it.
func (d *authState) known() (*store.State, Monitors) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if now := time.Now(); d.state == nil || now.Sub(d.at) > knownFor {
		before := d.state
		if d.Recall != nil {
			d.recalled = d.Recall()
		}
		d.state, d.at = d.api.cluster.View(0), now
		if d.Tell != nil && (before == nil || before.Settings.Access != d.state.Settings.Access) {
			d.Tell(d.state.Settings.Access)
		}
	}
	return d.state, d.recalled
}

// newest returns the current local state.
func (d *authState) newest() *store.State {
	d.forget()
	return d.view()
}

// certain returns a state that includes every acknowledged write, so that a client who signed in
// on one node can call another immediately. If the other nodes do not respond, it falls back to
// the local state.
func (d *authState) certain() *store.State {
	v, _ := d.confirmed(touchTimeout)
	return v
}

// confirmed is like certain, but also returns an error if the other nodes did not respond.
func (d *authState) confirmed(within time.Duration) (*store.State, error) {
	ctx, cancel := context.WithTimeout(d.api.stopping, within)
	defer cancel()
	_, err := d.api.cluster.Read(ctx, false, 0)
	return d.newest(), err
}

// forget invalidates the cached view.
func (d *authState) forget() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.at = time.Time{}
}

// noteUse periodically records in the cluster that a token or session is in use.
func (d *authState) noteUse(v *store.State, p Principal) {
	usedMs, often := p.token.UsedMs, useNoted
	var note fsm.Command = fsm.NoteTokens{IDs: []store.TokenID{p.token.ID}}
	if p.session != nil {
		usedMs, often, note = p.session.UsedMs, sessionNoted, fsm.NoteSessions{Marks: []store.SessionMark{store.MarkOf(p.hash)}}
	}
	if v.NowMs-usedMs < often.Milliseconds() {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if time.Since(d.noted[p.Via]) < often {
		return
	}
	maps.DeleteFunc(d.noted, func(_ string, at time.Time) bool { return time.Since(at) > useNoted })
	d.noted[p.Via] = time.Now()
	go func() {
		ctx, cancel := context.WithTimeout(d.api.stopping, d.api.timeout)
		defer cancel()
		if _, _, err := d.api.cluster.Propose(ctx, ofNode(note, nodePrincipal)); err != nil {
			d.api.log.Debug("failed to record use of a token or session", "of", p.Via, "error", err)
		}
	}()
}

// nodePrincipal is the actor of commands that nodes propose themselves.
const nodePrincipal = "system:node"

// ofNode wraps a command that originates on this node in an item with a generated idempotency
// key.
func ofNode(c fsm.Command, principal string) fsm.Item {
	return fsm.NewItem(c, principal, "", store.IdempotencyKey{Source: store.KeyMinted, Text: mintedPrefix + uuid.NewString()})
}

// noteStranger records a caller without a token, so that an admin can see who access control
// would lock out.
func (d *authState) noteStranger(r *http.Request, p Principal) {
	program, _, _ := strings.Cut(r.UserAgent(), " ")
	who := caller{p.address, p.Name, clip(program)}
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, known := d.strangers[who]; !known && len(d.strangers) >= maxStrangers {
		d.forgetStrangers()
	}
	d.strangers[who] = time.Now()
}

// forgetStrangers drops callers older than a day. If the table is still full, it drops the least
// recent one.
func (d *authState) forgetStrangers() {
	var oldest caller
	for who, at := range d.strangers {
		if time.Since(at) > strangersAfter {
			delete(d.strangers, who)
		} else if at.Before(d.strangers[oldest]) || oldest == (caller{}) {
			oldest = who
		}
	}
	if len(d.strangers) >= maxStrangers {
		delete(d.strangers, oldest)
	}
}

// strangersNow lists the callers without a token in the last day, most recent first.
func (d *authState) strangersNow() []strangerView {
	d.mu.Lock()
	defer d.mu.Unlock()
	list := []strangerView{}
	for who, at := range d.strangers {
		if time.Since(at) <= strangersAfter {
			list = append(list, strangerView{who.address, who.actor, orNull(who.program), momentOf(at.UnixMilli())})
		}
	}
	slices.SortFunc(list, func(a, b strangerView) int {
		return cmp.Or(cmp.Compare(*b.LastAt, *a.LastAt), cmp.Compare(a.Address, b.Address), cmp.Compare(a.Actor, b.Actor))
	})
	return list
}
