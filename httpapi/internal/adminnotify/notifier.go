// Package adminnotify notifies admins of lasting problems, reminds them daily, and says when a problem has ended. It also
// checks that they can be reached. Package reports decides what is a problem.
//
// Invariant: sending needs neither a write nor the cluster time, because both can be the problem.
//
// Start with notifier.go. schedule.go decides what is due, and delivery.go sends it.
package adminnotify

import (
	"context"
	"maps"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const surveyInterval = 10 * time.Second

// Options configure the notifications of admins.
type Options struct {
	// Delay returns how long a problem must last. 0 turns the notifications off, and so does a nil function.
	Delay func() time.Duration

	Transport outbound.Transport

	// Save stores the record of sent messages, which the next process gets as Saved. Both may be nil.
	Save  func([]byte) error
	Saved []byte
}

// A Notifier notifies admins while its node is the leader.
type Notifier struct {
	Options
	api    *rest.API
	ledger atomic.Pointer[ledger]

	ledgerChangedAt  atomic.Pointer[time.Time]
	isCheckRequested atomic.Bool

	// Only Run uses these.
	node          leaderloop.Node
	schedule      *schedule // nil unless this node is sending
	deliveries    map[string]*deliveryAttempt
	outageReasons map[store.ConnectorID]string // why each notifier was down, while its status still says so
}

// New returns a Notifier, which also responds to the other nodes.
func New(a *rest.API, o Options) *Notifier {
	n := &Notifier{Options: o, api: a}
	n.ledger.Store(decodeLedger(o.Saved))
	n.ledgerChangedAt.Store(new(time.Now()))
	a.ExchangeAdminLedger = n.exchangeLedger
	a.ScheduleNotifierCheck = func() { n.isCheckRequested.Store(true) }
	return n
}

// Run runs until ctx ends. listProblems reports false if the problems are unknown.
func (n *Notifier) Run(ctx context.Context, node leaderloop.Node, listProblems func(context.Context, *store.State) ([]Problem, bool)) {
	n.node = node
	for ctx.Err() == nil {
		v, delay := n.api.Cluster.View(0), n.Delay()
		switch {
		case !node.Leads():
			n.schedule = nil
			n.copyLeadersLedger(ctx, v)
		case delay == 0 || !HasNotifier(v):
			n.schedule = nil
			n.publishLedger(ctx, &ledger{})
		case v.Settings.Outgoing.IsPaused():
			n.schedule = nil
		default:
			if problems, areKnown := listProblems(ctx, v); areKnown && ctx.Err() == nil {
				n.notify(ctx, v, problems, delay)
			}
		}
		wait := surveyInterval
		if delay > 0 {
			wait = min(wait, delay)
		}
		select {
		case <-ctx.Done():
		case <-time.After(wait):
		}
	}
}

func (n *Notifier) notify(ctx context.Context, v *store.State, problems []Problem, delay time.Duration) {
	if n.schedule == nil {
		n.schedule = resumeSchedule(n.ledger.Load(), time.Since(*n.ledgerChangedAt.Load()), time.Now())
		n.deliveries = map[string]*deliveryAttempt{}
		n.outageReasons = map[store.ConnectorID]string{}
	}
	if n.isCheckRequested.Swap(false) { // failures keep their backoff, because a stranger can ask for a password reset
		maps.DeleteFunc(n.deliveries, func(_ string, d *deliveryAttempt) bool { return d.failure == nil })
	}
	n.schedule.observe(problems, delay, time.Now())
	next := &ledger{Reports: map[string][]notifiedProblem{}, Ages: n.schedule.listAges()}
	isReachable, isInterrupted := false, false
	for _, notifier := range listNotifiers(v) {
		hasLapsed, failure := n.notifyThrough(ctx, v, notifier, next)
		isInterrupted = isInterrupted || hasLapsed
		if failure == nil {
			isReachable = true
			continue
		}
		next.Outage = &Outage{Notifier: notifier.ID, Cause: failure.Error()}
	}
	if isInterrupted { // nothing was learned
		previous := n.ledger.Load()
		next.Outage, next.Unreached = previous.Outage, previous.Unreached
	} else if isReachable {
		next.Outage, next.Unreached = nil, n.listUnreachedAdmins(v)
	}
	n.publishLedger(ctx, next)
}

// An Outage is the reason why no notifier can reach any admin.
type Outage struct {
	Notifier store.ConnectorID `json:"notifier"` // "" if there is no admin to reach
	Cause    string            `json:"cause"`
}

// FindOutage returns nil if an admin can be reached, or if the cluster is not meant to notify admins. It contacts nobody.
func (n *Notifier) FindOutage(v *store.State) *Outage {
	switch {
	case n.Delay == nil || n.Delay() == 0 || !HasNotifier(v):
		return nil
	case v.Settings.AccessControlOn && len(listAdmins(v)) == 0:
		if demoted, exists := FindDemotedRecipient(v); exists {
			return &Outage{Cause: "no admin has an email address, because a rejected single sign-on has demoted " + demoted.Name}
		}
		return &Outage{Cause: "no admin has an email address"}
	}
	return n.ledger.Load().Outage
}

// An UnreachedAdmin is an admin whom no notifier reaches, although another admin is reached.
type UnreachedAdmin struct {
	Outage
	Admin store.Agent
}

// ListUnreachedAdmins returns those admins in the order of their ids. It contacts nobody.
func (n *Notifier) ListUnreachedAdmins(v *store.State) (list []UnreachedAdmin) {
	unreached := n.ledger.Load().Unreached
	if len(unreached) == 0 || !HasNotifier(v) {
		return nil
	}
	for _, admin := range listAdmins(v) {
		if outage, isUnreached := unreached[admin.ID]; isUnreached {
			list = append(list, UnreachedAdmin{outage, admin})
		}
	}
	return list
}

// HasNotifier reports whether the cluster has a connector that sends notifications.
func HasNotifier(v *store.State) bool { return len(listNotifiers(v)) > 0 }

func listNotifiers(v *store.State) (notifiers []store.Connector) {
	for c := range v.Connectors.Active() {
		if store.ChannelOfNotifierKind(c.Kind) != 0 {
			notifiers = append(notifiers, outbound.WithDefaultConsole(v, c))
		}
	}
	return notifiers
}

func listAdmins(v *store.State) (admins []store.Agent) {
	for agent := range v.Agents.AscendByID("") {
		if agent.Role == store.RoleAdmin && agent.Email != "" && !agent.Suspended {
			admins = append(admins, agent)
		}
	}
	return admins
}

// FindDemotedRecipient returns the last admin whom a rejected single sign-on has demoted, if no admin is left to notify.
func FindDemotedRecipient(v *store.State) (last store.Agent, exists bool) {
	if len(listAdmins(v)) > 0 {
		return last, false
	}
	for row := range v.Credentials.All() {
		agent, _ := v.Agents.Get(row.Agent)
		isDemoted := row.LastSignOn.WasAdmin && row.HasOpenRejection()
		if isDemoted && agent.Email != "" && agent.Revision > last.Revision { // a repeated rejection makes no revision
			last, exists = agent, true
		}
	}
	return last, exists
}

func listRecipients(v *store.State) []store.Agent {
	if demoted, exists := FindDemotedRecipient(v); exists {
		return []store.Agent{demoted}
	}
	return listAdmins(v)
}
