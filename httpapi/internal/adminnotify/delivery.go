package adminnotify

import (
	"context"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/outbound"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	// checkInterval is how often an idle notifier signs in, so that a changed password is found before a message depends on it.
	checkInterval = 15 * time.Minute

	maxRetryInterval = 30 * time.Second
)

// A deliveryAttempt is the latest attempt to reach one admin through one notifier.
type deliveryAttempt struct {
	conditions deliveryConditions
	at         time.Time
	failure    *provider.Failure
	isRepeated bool // the attempt before it failed too
}

// deliveryConditions are the facts whose change makes the result of an attempt outdated.
type deliveryConditions struct {
	notifierRevision, hostsRevision uint64
	address                         string
	sendingFailure                  string // of the agents' notifications
}

// isFailing ignores a single failure that time may fix.
func (d *deliveryAttempt) isFailing() bool {
	return d.failure != nil && (d.isRepeated || d.failure.IsPersistent())
}

func (d *deliveryAttempt) isDue(hasMessage bool, delay time.Duration) bool {
	age := time.Since(d.at)
	switch {
	case d.failure == nil:
		return hasMessage || age >= checkInterval
	case d.failure.IsPersistent() && d.failure.Reason != provider.NotAllowed: // frequent wrong passwords can lock the account
		return age >= min(delay, checkInterval)
	}
	return age >= min(delay, maxRetryInterval)
}

// notifyThrough sends the due messages through one notifier, and records them in next. Without a message, it checks
// each admin. It returns a failure if none can be reached. Without a quorum, it leaves the remaining messages due.
func (n *Notifier) notifyThrough(
	ctx context.Context, v *store.State, notifier store.Connector, next *ledger,
) (hasLapsed bool, failure *provider.Failure) {
	isReachable, isDown := false, false
	for _, admin := range listRecipients(v) {
		recipient := recipientKey(notifier, admin)
		reports := n.ledger.Load().Reports[recipient]
		m, after := n.planMessage(v, notifier, reports)
		isSettled := m.isEmpty()
		hasLapsed = hasLapsed || !leaderloop.AwaitQuorumContact(ctx, n.node)
		if !isDown && !hasLapsed {
			latest := n.attemptIfDue(ctx, v, notifier, admin, m, n.deliveries[recipient])
			n.deliveries[recipient] = latest
			failure = latest.failure
			isSettled = isSettled || failure == nil
			isReachable = isReachable || !latest.isFailing()
			isDown = failure.AffectsConnector()
			if isDown {
				n.outageReasons[notifier.ID] = string(failure.Reason)
			}
		}
		if isSettled {
			reports = after
		}
		if len(reports) > 0 {
			next.Reports[recipient] = reports
		}
	}
	if isReachable {
		return hasLapsed, nil
	}
	return hasLapsed, failure
}

// attemptIfDue sends m or, if it is empty, checks that it could. It returns the latest attempt; previous may be nil.
func (n *Notifier) attemptIfDue(
	ctx context.Context, v *store.State, notifier store.Connector, admin store.Agent, m message, previous *deliveryAttempt,
) *deliveryAttempt {
	conditions := deliveryConditions{
		notifierRevision: notifier.Revision,
		hostsRevision:    v.Settings.Egress.Revision,
		address:          admin.Email,
		sendingFailure:   v.PollCursors.ByStream(notifier.Handle, outbound.StatusStream).Reason,
	}
	if previous != nil && previous.conditions == conditions && !previous.isDue(!m.isEmpty(), n.schedule.delay) {
		return previous
	}
	d := &deliveryAttempt{conditions: conditions, at: time.Now(), isRepeated: n.ledger.Load().Outage != nil}
	if previous != nil {
		d.isRepeated = previous.failure != nil
	}
	if m.isEmpty() {
		d.failure = n.Transport.CheckNotifier(ctx, notifier, admin.Email)
	} else {
		subject, paragraphs := m.compose(notifier.Setting(outbound.LanguageSetting))
		d.failure = n.Transport.SendMessage(ctx, notifier, admin, subject, paragraphs)
	}
	if d.failure != nil && (previous == nil || previous.failure == nil) && ctx.Err() == nil {
		n.api.Log.Warn("cannot notify an admin of problems", "agent", admin.ID, "connector", notifier.ID, "error", d.failure)
	}
	return d
}

// listUnreachedAdmins returns the admins for whom the latest attempt through every notifier has failed.
func (n *Notifier) listUnreachedAdmins(v *store.State) map[store.AgentID]Outage {
	unreached := map[store.AgentID]Outage{}
	notifiers := listNotifiers(v)
	for _, admin := range listAdmins(v) {
		for _, notifier := range notifiers {
			latest := n.deliveries[recipientKey(notifier, admin)]
			if latest == nil { // the notifier is down
				continue
			}
			if !latest.isFailing() {
				delete(unreached, admin.ID)
				break
			}
			unreached[admin.ID] = Outage{Notifier: notifier.ID, Cause: latest.failure.Error()}
		}
	}
	return unreached
}

func recipientKey(notifier store.Connector, admin store.Agent) string {
	return string(notifier.ID) + "/" + string(admin.ID)
}
