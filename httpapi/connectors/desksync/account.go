package desksync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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
	accountCheckDelay = 5 * time.Second // before a listing that a change or a failure causes, so that one serves many
)

// An account is the API client for a connector's current configuration.
type account struct {
	connector      store.Connector
	desk           helpdesk.Desk
	err            error                         // why there is no client
	decryptFailed  bool                          // a secret could not be decrypted
	missedMessages helpdesk.MissedMessageFetcher // nil if the provider retries its webhooks
	items          *retry.Tracker
	poller         *poller  // nil unless the help desk is a ticket system
	newInboxSeqs   sync.Map // see requireMembersOf

	mu               sync.Mutex
	failures         int
	backoffUntil     time.Time // end of the backoff
	zendeskAccountID string    // the id of a Zendesk account, if known; see learnZendeskAccountID

	// The state of the periodic tasks.
	agentsListedAt   time.Time // last listing of agents
	usersSeq         uint64    // the state's Seq when that listing began
	neededUsersSeq   uint64    // see requireUsersSince
	suspectedAt      time.Time // see suspectAccounts
	agents           string    // see followAgentChanges
	agentsComparedAt time.Time
	nextFetch        time.Time // next fetch of missed messages
	nextReconcile    time.Time // next reconciliation
	warnedAt         time.Time // last warning about a single conversation
	adopted          bool      // adopt has queued the conversations that need a sync
	retries          []string  // the failed tickets that are to be retried now
	lastRetried      string    // the last ticket that queueFailedTickets chose

	// Only reconciliation uses these, and one runs at a time.
	lastAudited string               // the last ticket of the previous audit
	openPage    string               // see reopenUnresolvedTickets
	declined    map[string]time.Time // the version of each ticket that was given no conversation
}

// accountFor returns a connector's account. A changed connector is retried immediately. One whose
// secrets could not be decrypted is reopened after its backoff, in case the key has arrived.
func (s *Syncer) accountFor(connector store.Connector) *account {
	s.mu.Lock()
	defer s.mu.Unlock()
	known := s.accounts[connector.Handle]
	same := known != nil && known.connector.Revision == connector.Revision && known.connector.Learned == connector.Learned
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
	from := helpdesk.Account{Kind: connector.Kind, Setting: connector.SettingOrLearned, Secret: secret}
	desk, err := from.Desk(s.client)
	if a.decryptFailed = a.err != nil; !a.decryptFailed { // do not report an undecryptable secret as missing
		a.desk, a.err = desk, err
		a.missedMessages = from.Archive(s.client)
	}
	if system, isPolled := a.desk.(*helpdesk.TicketSystem); isPolled {
		system.UseAgentsOf(s.Cluster.Latest, connector)
		a.poller = newPoller(connector, system)
	}
	s.accounts[connector.Handle] = a
	return a
}

func (a *account) isBackingOff() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return time.Now().Before(a.backoffUntil)
}

// isAgentListDue reports whether the agents must be listed, and whether syncs must wait for that.
func (a *account) isAgentListDue() (isDue, isUrgent bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	isSuspected := !a.suspectedAt.IsZero() && time.Since(a.suspectedAt) >= accountCheckDelay
	isUrgent = a.agentsListedAt.IsZero() || a.neededUsersSeq > a.usersSeq
	isDue = isUrgent || isSuspected || time.Since(a.agentsListedAt) > agentListInterval
	return isDue, isUrgent || isDue && a.poller != nil
}

// requireUsersSince reports whether the users were listed after the command seq, and otherwise has them listed.
func (a *account) requireUsersSince(seq uint64) (isFresh bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.neededUsersSeq = max(a.neededUsersSeq, seq)
	return a.usersSeq >= seq
}

// requireMembersOf is requireUsersSince for the first ticket of a new inbox. One listing suffices, whatever it finds.
func (a *account) requireMembersOf(inbox string, seq uint64) (isFresh bool) {
	firstSeq, _ := a.newInboxSeqs.LoadOrStore(inbox, seq)
	seq, _ = firstSeq.(uint64)
	return a.requireUsersSince(seq)
}

// suspectAccounts has the users listed again soon.
func (a *account) suspectAccounts() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.suspectedAt = cmp.Or(a.suspectedAt, time.Now())
}

// followAgentChanges keeps a new agent's first ticket from waiting for the regular listing.
func (a *account) followAgentChanges(view *store.State) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if time.Since(a.agentsComparedAt) < accountCheckDelay {
		return
	}
	agents := fmt.Sprint(view.FeatureLevel, view.Agents.Len(), helpdesk.AgentEmails(view), helpdesk.NamedAccounts(view, a.connector))
	if agents != a.agents {
		a.agentsListedAt, a.neededUsersSeq = time.Time{}, view.Seq // a listing in flight may have missed the change
	}
	a.agents, a.agentsComparedAt = agents, time.Now()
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

// recordDeskFailure backs off from a help desk and records the reason. Rate limiting and a cancellation
// are not recorded as failures.
func (s *Syncer) recordDeskFailure(ctx context.Context, a *account, reason, detail string, after time.Duration) {
	if errors.Is(ctx.Err(), context.Canceled) {
		return
	}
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
