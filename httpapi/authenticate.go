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
	// maxAuthViewAge is the maximum age of the view used for authentication. Taking a view per request
	// would slow down writes, because each view clones the state.
	maxAuthViewAge = 100 * time.Millisecond

	// tokenUseInterval and sessionUseInterval are the intervals at which use of a token and of a session is
	// recorded in the cluster. A session can therefore expire up to sessionUseInterval before its
	// 12-hour idle timeout.
	tokenUseInterval   = time.Hour
	sessionUseInterval = 10 * time.Minute

	maxAnonymousClients      = 1000
	anonymousClientRetention = 24 * time.Hour // retention of unauthenticated callers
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

// authenticator is a node's authentication state.
type authenticator struct {
	api       *api
	freshness freshnessChecker
	AccessOptions

	passwords *password.Hasher
	sso       *openid.Provider // SSO provider; nil: passwords only

	mu               sync.Mutex
	state            *store.State
	recalled         Monitors // see Recall; read before state, so that a nil list never comes with an outdated state
	at               time.Time
	useRecordedAt    map[string]time.Time          // when use of a token or session was last recorded, by Via
	anonymousClients map[anonymousClient]time.Time // latest request of each caller without a token
}

// A anonymousClient identifies a client without a token while access control is off.
type anonymousClient struct{ address, actor, program string }

func newAuthenticator(a *api, o AccessOptions) *authenticator {
	return &authenticator{api: a, AccessOptions: o, passwords: password.NewHasher(), useRecordedAt: map[string]time.Time{}, anonymousClients: map[anonymousClient]time.Time{}}
}

// view returns a state no older than maxAuthViewAge.
func (d *authenticator) view() *store.State {
	v, _ := d.viewAndMonitors()
	return v
}

// isAccessControlled reports whether access control is on, in the view or in a later state that the node
// had before its restart.
func (d *authenticator) isAccessControlled() bool {
	v, recalled := d.viewAndMonitors()
	return v.Settings.Access || recalled != nil
}

// viewAndMonitors returns the view, and the result of Recall that belongs to it.
func (d *authenticator) viewAndMonitors() (*store.State, Monitors) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if now := time.Now(); d.state == nil || now.Sub(d.at) > maxAuthViewAge {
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

// localState returns the current local state.
func (d *authenticator) localState() *store.State {
	d.invalidate()
	return d.view()
}

// linearizableState returns a state that includes every acknowledged write, so that a client who signed in
// on one node can call another immediately. If the other nodes do not respond, it falls back to
// the local state.
func (d *authenticator) linearizableState() *store.State {
	v, _ := d.confirmedState(freshnessCheckTimeout)
	return v
}

// confirmedState is like certain, but also returns an error if the other nodes did not respond.
func (d *authenticator) confirmedState(within time.Duration) (*store.State, error) {
	ctx, cancel := context.WithTimeout(d.api.stopping, within)
	defer cancel()
	_, err := d.api.cluster.Read(ctx, false, 0)
	return d.localState(), err
}

// invalidate invalidates the cached view.
func (d *authenticator) invalidate() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.at = time.Time{}
}

// recordUse periodically records in the cluster that a token or session is in use.
func (d *authenticator) recordUse(v *store.State, p Principal) {
	usedMs, often := p.token.UsedMs, tokenUseInterval
	var note fsm.Command = fsm.NoteTokens{IDs: []store.TokenID{p.token.ID}}
	if p.session != nil {
		usedMs, often, note = p.session.UsedMs, sessionUseInterval, fsm.NoteSessions{Marks: []store.SessionMark{store.MarkOf(p.hash)}}
	}
	if v.NowMs-usedMs < often.Milliseconds() {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if time.Since(d.useRecordedAt[p.Via]) < often {
		return
	}
	maps.DeleteFunc(d.useRecordedAt, func(_ string, at time.Time) bool { return time.Since(at) > tokenUseInterval })
	d.useRecordedAt[p.Via] = time.Now()
	go func() {
		ctx, cancel := context.WithTimeout(d.api.stopping, d.api.timeout)
		defer cancel()
		if _, _, err := d.api.cluster.Propose(ctx, newNodeItem(note, nodePrincipal)); err != nil {
			d.api.log.Debug("failed to record use of a token or session", "of", p.Via, "error", err)
		}
	}()
}

// nodePrincipal is the actor of commands that nodes propose themselves.
const nodePrincipal = "system:node"

// newNodeItem wraps a command that originates on this node in an item with a generated idempotency
// key.
func newNodeItem(c fsm.Command, principal string) fsm.Item {
	return fsm.NewItem(c, principal, "", store.IdempotencyKey{Source: store.KeyMinted, Text: generatedKeyPrefix + uuid.NewString()})
}

// recordAnonymousClient records a caller without a token, so that an admin can see who access control
// would lock out.
func (d *authenticator) recordAnonymousClient(r *http.Request, p Principal) {
	program, _, _ := strings.Cut(r.UserAgent(), " ")
	who := anonymousClient{p.address, p.Name, truncateInput(program)}
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, known := d.anonymousClients[who]; !known && len(d.anonymousClients) >= maxAnonymousClients {
		d.expireAnonymousClients()
	}
	d.anonymousClients[who] = time.Now()
}

// expireAnonymousClients drops callers older than a day. If the table is still full, it drops the least
// recent one.
func (d *authenticator) expireAnonymousClients() {
	var oldest anonymousClient
	for who, at := range d.anonymousClients {
		if time.Since(at) > anonymousClientRetention {
			delete(d.anonymousClients, who)
		} else if at.Before(d.anonymousClients[oldest]) || oldest == (anonymousClient{}) {
			oldest = who
		}
	}
	if len(d.anonymousClients) >= maxAnonymousClients {
		delete(d.anonymousClients, oldest)
	}
}

// recentAnonymousClients lists the callers without a token in the last day, most recent first.
func (d *authenticator) recentAnonymousClients() []anonymousClientView {
	d.mu.Lock()
	defer d.mu.Unlock()
	list := []anonymousClientView{}
	for who, at := range d.anonymousClients {
		if time.Since(at) <= anonymousClientRetention {
			list = append(list, anonymousClientView{who.address, who.actor, orNull(who.program), formatTimestamp(at.UnixMilli())})
		}
	}
	slices.SortFunc(list, func(a, b anonymousClientView) int {
		return cmp.Or(cmp.Compare(*b.LastAt, *a.LastAt), cmp.Compare(a.Address, b.Address), cmp.Compare(a.Actor, b.Actor))
	})
	return list
}
