package desksync

import (
	"context"
	"crypto/tls"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// Concurrency limits.
const (
	MaxRequests        = 16
	MaxRequestsPerDesk = 4 // so that one slow help desk cannot block the others
)

// Options configures a Keeper. Cluster, Open and Hosts are required.
type Options struct {
	Cluster leaderloop.Cluster
	Hosts   egress.Hosts // the hosts that may be called
	Logger  hclog.Logger

	// Open decrypts a connector's secret.
	Open func(connector store.Connector, name string) (string, error)

	// Receive processes the body of a missed webhook and returns once it is committed. If it is
	// nil, missed messages are not fetched.
	Receive func(ctx context.Context, connector store.Connector, body []byte) error

	// Read adds the normal forms of a command's addresses. If it is nil, addresses are not
	// normalised.
	Read func(*store.State, fsm.Command) fsm.Command

	// TLS is for tests. If it is nil, the system's root certificates are used.
	TLS *tls.Config

	// Transport is for tests. If it is set, it replaces the network.
	Transport http.RoundTripper
}

// A Keeper syncs help desks while its node is the leader. Call Run only once.
type Keeper struct {
	Options
	client *http.Client
	hosts  atomic.Pointer[egress.Hosts]

	tasks     sync.WaitGroup
	taskEnded chan struct{} // signals that a task has finished

	mu       sync.Mutex
	accounts map[store.ConnectorHandle]*account
	inFlight map[taskKey]bool
}

// A taskKey identifies a task: syncing one conversation, listing agents, fetching missed messages,
// importing or reconciling.
type taskKey struct {
	connector    store.ConnectorHandle
	conversation store.ConversationHandle
	missed       bool
	imported     bool
	reconciled   bool
	item         store.ItemID // a failed ticket that has no conversation
}

// New returns a Keeper.
func New(o Options) *Keeper {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.Read == nil {
		o.Read = func(_ *store.State, command fsm.Command) fsm.Command { return command }
	}
	k := &Keeper{
		Options:   o,
		taskEnded: make(chan struct{}, 1), accounts: map[store.ConnectorHandle]*account{}, inFlight: map[taskKey]bool{},
	}
	k.SetHosts(o.Hosts)
	k.client = egress.NewClient(func() egress.Hosts { return *k.hosts.Load() }, o.TLS)
	if o.Transport != nil {
		k.client.Transport = o.Transport
	}
	return k
}

// SetHosts replaces the allowed hosts for subsequent requests. It is safe for concurrent use.
func (k *Keeper) SetHosts(hosts egress.Hosts) { k.hosts.Store(&hosts) }

// Run syncs until ctx ends, then waits for requests in flight. The next leader repeats
// interrupted work.
func (k *Keeper) Run(ctx context.Context) {
	defer k.client.CloseIdleConnections()
	defer k.tasks.Wait()
	leaderloop.Do(ctx, k.Cluster, leaderloop.Duty{Look: k.startDueTasks, Wake: k.taskEnded})
}

// startDueTasks starts as many due tasks as the limits allow.
func (k *Keeper) startDueTasks(ctx context.Context) (delay time.Duration) {
	view := k.Cluster.Latest()
	if view.Settings.Outgoing.Paused() {
		return 0
	}
	nowMs := max(view.NowMs, time.Now().UnixMilli())
	for connector := range view.Connectors.Listed() {
		a := k.accountFor(connector)
		if a.queueRequested(view); a.isBackingOff() {
			continue
		}
		if k.Receive != nil && a.isFetchDue() {
			k.startTask(taskKey{connector: connector.Handle, missed: true}, func() { k.fetchMissed(ctx, a) })
		}
		if desk, _ := view.HelpDesks.Get(connector.Handle); desk.Importing() {
			k.startTask(taskKey{connector: connector.Handle, imported: true}, func() { k.importPage(ctx, a) })
		}
		if connector.Assignments() == "" {
			continue
		}
		if a.isAgentListDue() {
			k.startTask(taskKey{connector: connector.Handle}, func() { k.listAgents(ctx, a) })
			continue // agents must be matched first
		}
		if view.Semantics >= fsm.TicketLevel && a.isReconcileDue() {
			k.startTask(taskKey{connector: connector.Handle, reconciled: true}, func() { k.reconcile(ctx, a) })
		}
		for m := range store.DueMirrors(view, connector.Handle, nowMs) {
			if !k.startTask(taskKey{connector: connector.Handle, conversation: m.Conversation}, func() { k.syncConversation(ctx, a, m, false) }) {
				break
			}
		}
		k.startRetries(ctx, a, view)
	}
	return 0
}

// startTask starts a task unless it is already running. It reports whether there is capacity for
// more.
func (k *Keeper) startTask(at taskKey, do func()) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.inFlight[at] {
		return true
	}
	same := 0
	for other := range k.inFlight {
		if other.connector == at.connector {
			same++
		}
	}
	if len(k.inFlight) >= MaxRequests || same >= MaxRequestsPerDesk {
		return false
	}
	k.inFlight[at] = true
	k.tasks.Go(func() {
		do()
		k.finishTask(at)
	})
	return true
}

func (k *Keeper) finishTask(at taskKey) {
	k.mu.Lock()
	delete(k.inFlight, at)
	k.mu.Unlock()
	select {
	case k.taskEnded <- struct{}{}:
	default: // a wake-up is already pending
	}
}

const principal = "system:mirror" // the actor of sync results

// propose submits a command, retrying under the same idempotency key while the outcome is
// unknown. done is false if the command was rejected or the outcome stays unknown.
func (k *Keeper) propose(ctx context.Context, command fsm.Command, by string) (rejection *store.Rejection, done bool) {
	rejection, err := leaderloop.Tell(ctx, k.Cluster, fsm.NewItem(command, by, "", store.IdempotencyKey{Source: store.KeyMinted, Text: uuid.NewString()}))
	if err != nil {
		k.Logger.Debug("could not commit a help desk sync result; will retry", "error", err)
	}
	return rejection, err == nil && rejection == nil
}
