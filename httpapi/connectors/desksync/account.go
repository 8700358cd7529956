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
	firstRest = 5 * time.Second // initial backoff after a help desk fails
	maxRest   = 5 * time.Minute
	listRest  = 5 * time.Minute // interval between listings of its agents
)

// An account is the API client for a connector's current configuration.
type account struct {
	connector store.Connector
	desk      helpdesk.Desk
	err       error            // why there is no client
	sealed    bool             // a secret could not be decrypted
	archive   helpdesk.Archive // nil if the provider retries its webhooks
	items     *retry.Tracker

	mu       sync.Mutex
	failures int
	until    time.Time // end of the backoff
	number   string    // the id of a Zendesk account, if known; see learnNumber

	// The state of the periodic tasks.
	listed      time.Time // last listing of agents
	fetching    time.Time // next fetch of missed messages
	reconciling time.Time // next reconciliation
	loud        time.Time // last warning about a single conversation
	adopted     bool      // adopt has queued the conversations that need a sync
	retries     []string  // the failed tickets that are to be retried now
	retried     string    // the last ticket that queueFailed chose

	// Only reconciliation uses these, and one runs at a time.
	audited  string               // the last ticket of the previous audit
	openPage string               // see reopenListed
	declined map[string]time.Time // see compare
}

// account returns a connector's account. A changed connector is retried immediately. One whose
// secrets could not be decrypted is reopened after its backoff, in case the key has arrived.
func (k *Keeper) account(connector store.Connector) *account {
	k.mu.Lock()
	defer k.mu.Unlock()
	known := k.accounts[connector.Handle]
	same := known != nil && known.connector.Revision == connector.Revision
	if same && (!known.sealed || known.resting()) {
		return known
	}
	a := &account{connector: connector, items: retry.NewTracker(k.Cluster, connector)}
	if same {
		a.failures = known.failures
	}
	secret := func(name string) string {
		text, err := k.Open(connector, name)
		a.err = errors.Join(a.err, err)
		return text
	}
	from := helpdesk.Account{Kind: connector.Kind, Setting: connector.Setting, Secret: secret}
	desk, err := from.Desk(k.client)
	if a.sealed = a.err != nil; !a.sealed { // do not report an undecryptable secret as missing
		a.desk, a.err = desk, err
		a.archive = from.Archive(k.client)
	}
	k.accounts[connector.Handle] = a
	return a
}

func (a *account) resting() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return time.Now().Before(a.until)
}

func (a *account) unlisted() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.listed.IsZero() || time.Since(a.listed) > listRest
}

// leaveAlone suspends requests to the help desk, with a longer backoff after each failure.
func (a *account) leaveAlone(after time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.until = time.Now().Add(max(after, min(firstRest<<min(a.failures, 10), maxRest)))
	a.failures++
}

// warns limits warnings about single conversations to one a minute. The state records every
// failure.
func (a *account) warns() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if time.Since(a.loud) < time.Minute {
		return false
	}
	a.loud = time.Now()
	return true
}

func (a *account) worked() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.failures = 0
}

// deskFailed backs off from a help desk and records the reason. Rate limiting is not recorded as
// a failure.
func (k *Keeper) deskFailed(ctx context.Context, a *account, reason, detail string, after time.Duration) {
	a.leaveAlone(after)
	if reason == string(provider.Limited) {
		k.Logger.Debug("help desk rate limit reached; backing off", "connector", a.connector.ID, "after", after)
		return
	}
	a.mu.Lock()
	a.listed = time.Time{} // the next listing tests whether it has recovered
	a.mu.Unlock()
	known, _ := k.Cluster.Latest().HelpDesks.Get(a.connector.Handle)
	if known.Reason == reason && known.Detail == detail {
		return
	}
	k.Logger.Warn("help desk request failed", "connector", a.connector.ID, "reason", reason, "detail", detail)
	_, _ = k.propose(ctx, fsm.NoteHelpDesk{Connector: a.connector.ID, Reason: reason, Detail: detail}, principal)
}
