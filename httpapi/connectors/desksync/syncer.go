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
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// Concurrency limits.
const (
	MaxRequests        = 16
	MaxRequestsPerDesk = 4 // so that one slow help desk cannot block the others
)

// Options configures a Syncer. Cluster, DecryptSecret and Hosts are required.
type Options struct {
	Cluster leaderloop.Cluster
	Hosts   egress.Allowlist // the hosts that may be called
	Logger  hclog.Logger

	// DecryptSecret decrypts a connector's secret.
	DecryptSecret func(connector store.Connector, name string) (string, error)

	// Receive processes the body of a missed webhook and returns once it is committed. If it is
	// nil, missed messages are not fetched.
	Receive func(ctx context.Context, connector store.Connector, body []byte) error

	// Normalize adds the normal forms of a command's addresses. If it is nil, addresses are not
	// normalised.
	Normalize func(*store.State, fsm.Command) fsm.Command

	// TLS is for tests. If it is nil, the system's root certificates are used.
	TLS *tls.Config

	// Transport is for tests. If it is set, it replaces the network.
	Transport http.RoundTripper
}

// A Syncer syncs help desks while its node is the leader. Call Run only once.
type Syncer struct {
	Options
	client *http.Client
	hosts  atomic.Pointer[egress.Allowlist]

	tasks     sync.WaitGroup
	taskEnded chan struct{} // signals that a task has finished
	opening   chan struct{} // a lock; see openUnlessTaken

	mu       sync.Mutex
	accounts map[store.ConnectorHandle]*account
	inFlight map[taskKey]bool
}

// A taskKey identifies a task: syncing one conversation, listing agents, fetching missed messages,
// importing, polling or reconciling.
type taskKey struct {
	connector    store.ConnectorHandle
	conversation store.ConversationHandle
	missed       bool
	imported     bool
	reconciled   bool
	polled       bool
	item         store.ItemID // a failed ticket that has no conversation
}

// New returns a Syncer.
func New(o Options) *Syncer {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.Normalize == nil {
		o.Normalize = func(_ *store.State, command fsm.Command) fsm.Command { return command }
	}
	s := &Syncer{
		Options:   o,
		opening:   make(chan struct{}, 1),
		taskEnded: make(chan struct{}, 1), accounts: map[store.ConnectorHandle]*account{}, inFlight: map[taskKey]bool{},
	}
	s.SetHosts(o.Hosts)
	s.client = egress.NewClient(func() egress.Allowlist { return *s.hosts.Load() }, o.TLS)
	if o.Transport != nil {
		s.client.Transport = o.Transport
	}
	return s
}

// SetHosts replaces the allowed hosts for subsequent requests. It is safe for concurrent use.
func (s *Syncer) SetHosts(hosts egress.Allowlist) { s.hosts.Store(&hosts) }

// Run syncs until ctx ends, then waits for requests in flight. The next leader repeats
// interrupted work.
func (s *Syncer) Run(ctx context.Context) {
	defer s.client.CloseIdleConnections()
	defer s.tasks.Wait()
	leaderloop.Run(ctx, s.Cluster, leaderloop.Job{RunPass: s.startDueTasks, Wake: s.taskEnded, EndsWithLeadership: true})
}

// startDueTasks starts as many due tasks as the limits allow.
func (s *Syncer) startDueTasks(ctx context.Context) (delay time.Duration) {
	view := s.Cluster.Latest()
	if view.Settings.Outgoing.IsPaused() {
		return 0
	}
	nowMs := max(view.NowMs, leaderloop.Now(s.Cluster).UnixMilli())
	for connector := range view.Connectors.Active() {
		a := s.accountFor(connector)
		if a.queueRequestedRetries(view); a.isBackingOff() {
			continue
		}
		if s.Receive != nil && a.isFetchDue() {
			s.startTask(taskKey{connector: connector.Handle, missed: true}, func() { s.fetchMissedMessages(ctx, a) })
		}
		if desk, _ := view.HelpDesks.Get(connector.Handle); desk.IsImporting() {
			s.startTask(taskKey{connector: connector.Handle, imported: true}, func() { s.importPage(ctx, a) })
		}
		if connector.AssignmentSyncMode() == "" {
			continue
		}
		a.followAgentChanges(view)
		if isDue, isUrgent := a.isAgentListDue(); isDue {
			s.startTask(taskKey{connector: connector.Handle}, func() { s.listAgents(ctx, a) })
			if isUrgent {
				continue
			}
		}
		if a.poller != nil {
			s.startPollAndSweep(ctx, a, view)
		} else if view.Has(feature.HelpDeskTickets) && a.isReconcileDue() {
			s.startTask(taskKey{connector: connector.Handle, reconciled: true}, func() { s.reconcile(ctx, a) })
		}
		for m := range view.DueDeskSyncs(connector.Handle, nowMs) {
			if !s.startTask(taskKey{connector: connector.Handle, conversation: m.Conversation}, func() { s.syncConversation(ctx, a, m, false) }) {
				break
			}
		}
		s.startRetries(ctx, a, view)
	}
	return 0
}

// startTask starts a task unless it is already running. It reports whether there is capacity for
// more.
func (s *Syncer) startTask(at taskKey, do func()) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inFlight[at] {
		return true
	}
	same := 0
	for other := range s.inFlight {
		if other.connector == at.connector {
			same++
		}
	}
	if len(s.inFlight) >= MaxRequests || same >= MaxRequestsPerDesk {
		return false
	}
	s.inFlight[at] = true
	s.tasks.Go(func() {
		do()
		s.finishTask(at)
	})
	return true
}

func (s *Syncer) finishTask(at taskKey) {
	s.mu.Lock()
	delete(s.inFlight, at)
	s.mu.Unlock()
	select {
	case s.taskEnded <- struct{}{}:
	default: // a wake-up is already pending
	}
}

const principal = "system:mirror" // the actor of sync results

// propose submits a command, retrying under the same idempotency key while the outcome is
// unknown. done is false if the command was rejected or the outcome stays unknown.
func (s *Syncer) propose(ctx context.Context, command fsm.Command, by string) (rejection *store.Rejection, done bool) {
	rejection, err := leaderloop.Commit(ctx, s.Cluster, fsm.NewItem(command, by, "", store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}))
	if err != nil {
		s.Logger.Debug("could not commit a help desk sync result; will retry", "error", err)
	}
	return rejection, err == nil && rejection == nil
}
