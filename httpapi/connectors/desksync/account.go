package desksync

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

const (
	initialBackoff    = 5 * time.Second // initial backoff after a help desk fails
	maxBackoff        = 5 * time.Minute
	agentListInterval = 5 * time.Minute // interval between listings of its agents
)

// An account is the API client for a connector's current configuration.
type account struct {
	connector      store.Connector
	desk           helpdesk.Desk
	err            error                         // why there is no client
	decryptFailed  bool                          // a secret could not be decrypted
	missedMessages helpdesk.MissedMessageFetcher // nil if the provider retries its webhooks
	items          *retry.Tracker
	poller         *poller // nil unless the help desk is a ticket system

	mu               sync.Mutex
	failures         int
	backoffUntil     time.Time // end of the backoff
	zendeskAccountID string    // the id of a Zendesk account, if known; see learnZendeskAccountID

	// The state of the periodic tasks.
	agentsListedAt time.Time // last listing of agents
	nextFetch      time.Time // next fetch of missed messages
	nextReconcile  time.Time // next reconciliation
	warnedAt       time.Time // last warning about a single conversation
	adopted        bool      // adopt has queued the conversations that need a sync
	retries        []string  // the failed tickets that are to be retried now
	lastRetried    string    // the last ticket that queueFailedTickets chose

	// Only reconciliation uses these, and one runs at a time.
	lastAudited string               // the last ticket of the previous audit
	openPage    string               // see reopenUnresolvedTickets
	declined    map[string]time.Time // see reconcileTicket
}

// accountFor returns a connector's account. A changed connector is retried immediately. One whose
// secrets could not be decrypted is reopened after its backoff, in case the key has arrived.
func (s *Syncer) accountFor(connector store.Connector) *account {
	s.mu.Lock()
	defer s.mu.Unlock()
	known := s.accounts[connector.Handle]
	same := known != nil && known.connector.Revision == connector.Revision
	if same && (!known.decryptFailed || known.isBackingOff()) {
		return known
	}
	a := &account{connector: connector, items: retry.NewTracker(s.Cluster, connector), declined: map[string]time.Time{}}
	if same {
		a.failures = known.failures
	}
	secret := func(name string) string {
		text, err := s.DecryptSecret(connector, name)
		a.err = errors.Join(a.err, err)
		return text
	}
	from := helpdesk.Account{Kind: connector.Kind, Setting: connector.Setting, Secret: secret}
	desk, err := from.Desk(s.client)
	if a.decryptFailed = a.err != nil; !a.decryptFailed { // do not report an undecryptable secret as missing
		a.desk, a.err = desk, err
		a.missedMessages = from.Archive(s.client)
	}
	if system, isPolled := a.desk.(*helpdesk.TicketSystem); isPolled {
		system.UseAgentsOf(s.Cluster.Latest, connector)
		a.poller = newPoller(s.Cluster.Latest(), connector, system)
	}
	s.accounts[connector.Handle] = a
	return a
}

func (a *account) isBackingOff() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return time.Now().Before(a.backoffUntil)
}

func (a *account) isAgentListDue() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.agentsListedAt.IsZero() || time.Since(a.agentsListedAt) > agentListInterval
}

// backOff suspends requests to the help desk, with a longer backoff after each failure.
func (a *account) backOff(after time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	limit := maxBackoff
	if a.poller != nil {
		limit = maxPolledBackoff
	}
	a.backoffUntil = time.Now().Add(max(after, min(initialBackoff<<min(a.failures, 10), limit)))
	a.failures++
}

// shouldWarn limits warnings about single conversations to one a minute. The state records every
// failure.
func (a *account) shouldWarn() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if time.Since(a.warnedAt) < time.Minute {
		return false
	}
	a.warnedAt = time.Now()
	return true
}

func (a *account) resetBackoff() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.failures = 0
}

// recordDeskFailure backs off from a help desk and records the reason. Rate limiting is not recorded as
// a failure.
func (s *Syncer) recordDeskFailure(ctx context.Context, a *account, reason, detail string, after time.Duration) {
	a.backOff(after)
	if reason == string(provider.RateLimited) {
		s.Logger.Debug("help desk rate limit reached; backing off", "connector", a.connector.ID, "after", after)
		return
	}
	a.mu.Lock()
	a.agentsListedAt = time.Time{} // the next listing tests whether it has recovered
	a.mu.Unlock()
	known, _ := s.Cluster.Latest().HelpDesks.Get(a.connector.Handle)
	if known.Reason == reason && known.Detail == detail {
		return
	}
	s.Logger.Warn("help desk request failed", "connector", a.connector.ID, "reason", reason, "detail", detail)
	_, _ = s.propose(ctx, fsm.NoteHelpDesk{Connector: a.connector.ID, Reason: reason, Detail: detail}, principal)
}
