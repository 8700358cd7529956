package deliver

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop"
	"github.com/rondohq/rondo/httpapi/webhook/templates"
)

// Concurrency limits.
const (
	MaxRequests        = 8  // for one webhook
	MaxRequestsPerHost = 16 // for all webhooks of one host
)

// timeout is how long a receiver has to respond.
const timeout = 15 * time.Second

// Options configures a Sender. Cluster, Client, Hosts, DecryptSecret and the renderers are required.
type Options struct {
	Cluster leaderloop.Cluster
	Client  *http.Client // from egress.NewClient
	Hosts   func() egress.Allowlist

	// DecryptSecret decrypts a secret that was sealed for scope.
	DecryptSecret func(scope string, sealed store.EncryptedSecret) (string, error)

	// Render encodes an event for clients. view includes the record.
	Render func(view *store.State, rec store.Record) []byte

	// RenderAssignment is Render for a change of assignee that row receives as assignment.changed, a change of
	// owner that it receives as owner.changed, and a submission.
	RenderAssignment func(view *store.State, rec store.Record, row store.Webhook) []byte

	// TemplateValues returns what a record offers to the placeholders of row.
	TemplateValues func(view *store.State, rec store.Record, row store.Webhook) *templates.Values

	// Sample returns the body of a test delivery.
	Sample func(view *store.State, row store.Webhook, id string, nowMs int64) []byte

	Registry *prometheus.Registry
	Logger   hclog.Logger

	Now func() time.Time // default: the cluster time
}

// A Sender delivers events to webhooks while its node is the leader. Call Run only once.
type Sender struct {
	Options

	requests sync.WaitGroup
	wake     chan struct{}
	metrics  *deliveryMetrics

	mu       sync.Mutex
	term     uint64 // the Raft term in which the send states were created
	states   map[store.WebhookHandle]*webhookState
	cache    eventCache
	inFlight map[requestKey]string // host:port of each request in flight

	// Invariant: requests start only from view, the state of the latest pass. It is therefore at least as
	// new as every cached event, and has the rows that the event names.
	view     *store.State
	viewedAt time.Time
}

// A requestKey identifies a request in flight, by its event or by the Seq of the command that
// requested a test.
type requestKey struct {
	webhook store.WebhookHandle
	event   store.RecordID
	test    uint64

	ownerOf    store.ContactHandle      // the contact whose change of owner the request publishes, or 0
	assigneeOf store.ConversationHandle // the conversation whose assignee a template writes, or 0
}

// New returns a Sender. It fails if its metrics are already registered.
func New(o Options) (*Sender, error) {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.Now == nil {
		o.Now = func() time.Time { return leaderloop.Now(o.Cluster) }
	}
	s := &Sender{Options: o, wake: make(chan struct{}, 1), states: map[store.WebhookHandle]*webhookState{}, inFlight: map[requestKey]string{}}
	var err error
	s.metrics, err = newDeliveryMetrics(o.Registry, s.measureBacklog, func() *store.State { return o.Cluster.Latest() })
	return s, err
}

// Run delivers events until ctx ends, then waits for requests in flight. The next leader resends
// interrupted ones.
func (s *Sender) Run(ctx context.Context) {
	defer s.Client.CloseIdleConnections()
	defer s.requests.Wait()
	leaderloop.Run(ctx, s.Cluster, leaderloop.Job{RunPass: s.runPass, Wake: s.wake, ReleaseState: s.releaseView, EndsWithLeadership: true})
}

// releaseView drops the view, and marks it as too old to start requests from.
func (s *Sender) releaseView() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.view = nil
	s.viewedAt = time.Time{}
}

// runPass starts as many requests as the limits allow and reports progress.
func (s *Sender) runPass(ctx context.Context) (delay time.Duration) {
	view := s.Cluster.Latest()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.view, s.viewedAt = view, s.Now()
	if view.Term != s.term {
		s.term, s.states, s.cache = view.Term, map[store.WebhookHandle]*webhookState{}, eventCache{} // another node may have led meanwhile
	}
	if view.Settings.Outgoing.IsPaused() {
		return 0
	}
	live := map[store.WebhookHandle]bool{}
	for row := range view.Webhooks.AscendByID("") {
		live[row.Handle] = true
		s.refreshWebhook(ctx, view, row)
	}
	maps.DeleteFunc(s.states, func(h store.WebhookHandle, _ *webhookState) bool { return !live[h] })
	s.serveWebhooks(ctx, func(*webhookState) bool { return true })
	s.commitProgress(ctx)
	return 0
}

// refreshWebhook loads a webhook's state if it is missing or was reset, and starts a requested test.
func (s *Sender) refreshWebhook(ctx context.Context, view *store.State, row store.Webhook) {
	c := s.states[row.Handle]
	if c == nil || c.epoch != row.Epoch {
		c = newWebhookState(view, row, s.nowMs(view))
		s.states[row.Handle] = c
	}
	if test := row.Test; test.Seq != 0 && test.CompletedMs == 0 && c.tested.Seq != test.Seq {
		s.startRequest(requestKey{webhook: row.Handle, test: test.Seq}, row, func(to destination) { s.sendTestEvent(ctx, view, to, test.Seq) })
	}
}

// serveWebhooks starts the due requests of the selected webhooks. Those with the fewest requests in
// flight go first, so that a slow receiver cannot keep all of its host's slots.
func (s *Sender) serveWebhooks(ctx context.Context, selected func(*webhookState) bool) {
	var list []*webhookState
	for _, c := range s.states {
		if selected(c) {
			list = append(list, c)
		}
	}
	slices.SortFunc(list, func(a, b *webhookState) int {
		return cmp.Or(cmp.Compare(a.sending, b.sending), cmp.Compare(a.lastStartMs, b.lastStartMs))
	})
	for _, c := range list {
		c.waitsForHost = false
		s.startDueRequests(ctx, c)
	}
}

// startDueRequests starts a webhook's due requests, up to the limits.
func (s *Sender) startDueRequests(ctx context.Context, c *webhookState) {
	view, nowMs := s.view, s.nowMs(s.view)
	row, _ := view.Webhooks.Get(c.webhook)
	if row.DisabledReason != store.WebhookEnabled || c.off != store.WebhookEnabled || nowMs < c.retryAfterMs {
		return
	}
	for nowMs >= c.throttle.untilMs && c.sending < c.throttle.slots() && len(c.givenUp) < maxUnreportedDeadLetters {
		next, more := c.findNextDelivery(&s.cache, view, row, nowMs)
		if more {
			s.wakeUp()
		}
		if next == nil {
			return
		}
		what, ok := s.cache.byID(view, next.Event)
		// The state has already counted a deleted event as missed. A pending event must also match the
		// present filter, because a scoped token may have chosen the URL for that filter alone.
		if !ok || !row.Matches(&what.Record) || next.hasFailedBefore() && IsReplaced(view, row, &what.Record) {
			c.completeDelivery(next)
			continue
		}
		key := requestKey{webhook: row.Handle, event: next.Event}
		if what.OwnerChange != (store.OwnerChange{}) {
			key.ownerOf = what.Contact
		}
		if writesAssignee(row, &what.Record) {
			key.assigneeOf = what.Conversation
		}
		if s.isSubjectInFlight(key) {
			next.waitsForContact = true
			continue
		}
		if !s.startRequest(key, row, func(to destination) { s.sendEvent(ctx, view, to, what) }) {
			c.waitsForHost = true
			return
		}
		c.recordStart(next, nowMs)
	}
}

// isSubjectInFlight is isOwnerInFlight for an owner or an assignee.
func (s *Sender) isSubjectInFlight(key requestKey) bool {
	if key.assigneeOf == 0 {
		return s.isOwnerInFlight(key)
	}
	for other := range s.inFlight {
		if other != key && other.webhook == key.webhook && other.assigneeOf == key.assigneeOf {
			return true
		}
	}
	return false
}

// isOwnerInFlight reports whether another request is carrying the same contact's owner to the webhook. If
// both were in flight, the one with the older owner could arrive last. store.OrderKey does not prevent that
// for a resent dead letter, or for two contacts that were merged.
func (s *Sender) isOwnerInFlight(key requestKey) bool {
	if key.ownerOf == 0 {
		return false
	}
	findSurvivor := func(handle store.ContactHandle) store.ContactHandle {
		contact, _ := s.view.Contacts.Get(handle)
		return s.view.SurvivingContact(contact).Handle
	}
	survivor := findSurvivor(key.ownerOf)
	for other := range s.inFlight {
		if other != key && other.webhook == key.webhook && other.ownerOf != 0 && findSurvivor(other.ownerOf) == survivor {
			return true
		}
	}
	return false
}

// startRequest starts a request unless its host is at the limit. An identical request that is still in
// flight from before the webhook's position was reset is used instead.
func (s *Sender) startRequest(f requestKey, row store.Webhook, send func(destination)) bool {
	at, err := s.Hosts().Target(store.URLWithoutPlaceholders(row.URL))
	if err != nil {
		at = "" // the request will fail with its own error
	}
	if _, isInFlight := s.inFlight[f]; isInFlight {
		return true
	}
	same := 0
	for _, other := range s.inFlight {
		if other == at && at != "" {
			same++
		}
	}
	if same >= MaxRequestsPerHost {
		return false
	}
	s.inFlight[f] = at
	s.requests.Go(func() { send(destination{f, row}) })
	return true
}

// finishRequest marks a request as finished.
func (s *Sender) finishRequest(f requestKey) {
	delete(s.inFlight, f)
	if c := s.states[f.webhook]; c != nil && (f.ownerOf != 0 || f.assigneeOf != 0) {
		for _, l := range c.deliveries {
			l.waitsForContact = false
		}
	}
	s.wakeUp()
}

// wakeUp wakes the sender.
func (s *Sender) wakeUp() {
	select {
	case s.wake <- struct{}{}:
	default: // a wake-up is already pending
	}
}

// nowMs returns the cluster time, which is never before the state's.
func (s *Sender) nowMs(view *store.State) int64 { return max(view.NowMs, s.Now().UnixMilli()) }

// measureBacklog returns the backlog of all webhooks not disabled manually, if this node is the
// leader.
func (s *Sender) measureBacklog() (waiting int, oldestMs int64) {
	if !s.Cluster.Leads() {
		return 0, 0
	}
	view := s.Cluster.Latest()
	wanted := slices.DeleteFunc(slices.Collect(view.Webhooks.AscendByID("")), func(row store.Webhook) bool { return row.DisabledReason == store.DisabledManually })
	for _, b := range view.WebhookBacklogsOf(wanted, maxMeasuredBacklog) {
		waiting += b.Waiting
		if b.OldestMs != 0 && (oldestMs == 0 || b.OldestMs < oldestMs) {
			oldestMs = b.OldestMs
		}
	}
	if oldestMs == 0 {
		return waiting, 0
	}
	return waiting, max(0, s.nowMs(view)-oldestMs)
}
