package outbound

import (
	"context"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// A notifier sends a digest to the owner of an e-mail address. It is safe for concurrent use.
type notifier interface {
	send(ctx context.Context, to store.Agent, d digest) *provider.Failure

	// check does as much of send as it can without a message.
	check(ctx context.Context, address string) *provider.Failure

	// minInterval is the least time between two messages to one agent. Notices that arrive meanwhile
	// share the next message.
	minInterval() time.Duration
}

func (n Transport) newNotifier(c store.Connector, now func() time.Time) notifier {
	if c.Kind == store.SlackKind {
		return &slackNotifier{Transport: n, connector: c, now: now, limits: retry.NewTracker(nil, c)}
	}
	return &smtpNotifier{Transport: n, connector: c}
}

// sendDigest sends a digest, unless the agent has no address.
func sendDigest(ctx context.Context, via notifier, to store.Agent, d digest) *provider.Failure {
	if to.Email == "" {
		return &provider.Failure{Reason: provider.NotFound, Scope: provider.ScopeRecipient, Recovery: provider.NeedsOperator, Detail: "agent " + string(to.ID) + " has no e-mail address; set one"}
	}
	return withAgentName(to, via.send(ctx, to, d))
}

// sendWithOrWithoutDetails sends a rejected digest again without its details. Otherwise one submission that a spam filter
// rejects would hold back all of the agent's notifications.
func sendWithOrWithoutDetails(ctx context.Context, via notifier, to store.Agent, d digest) *provider.Failure {
	f := sendDigest(ctx, via, to, d)
	if f == nil || f.Reason != provider.Rejected || len(d.details) == 0 {
		return f
	}
	d.details, d.replyTo = nil, ""
	return sendDigest(ctx, via, to, d)
}

// SendTest sends a test message from a notifier to an agent, whatever the agent's preferences.
func (n Transport) SendTest(ctx context.Context, c store.Connector, to store.Agent) *provider.Failure {
	return sendDigest(ctx, n.newNotifier(c, time.Now), to, newTestMessageDigest(c))
}

// sendNotifications is one round of notifications.
func (s *Sender) sendNotifications(ctx context.Context, o *connectorState) {
	view, cursor := s.Cluster.Latest(), leaderloop.OpenCursor(s.Cluster, o.connector, notificationStream)
	if o.backlog == nil {
		o.backlog = loadBacklog(view, o.connector, cursor.Position, s.Now())
	}
	if o.notifier == nil {
		o.notifier = s.newNotifier(o.connector, s.Now)
	}
	b := o.backlog
	b.catchUp(view)
	for row := range view.FailedItems.OfConnector(o.connector.Handle) {
		_, id := row.ID.Split()
		agent, _ := view.Agents.ByIDIncludingRemoved(store.AgentID(id))
		if r := b.recipients[agent.Handle]; !row.Final && (r == nil || len(r.waiting) == 0) {
			o.items.RecordSuccess(ctx, row.ID) // its notifications have left the event history
		}
	}
	due := o.dueAgents(view, s.Now())
	due = due[:min(len(due), maxPerRound)]
	s.sendAll(ctx, o, len(due), func(i int) (bool, *provider.Failure) { return s.notifyAgent(ctx, o, due[i]) })
	b.changed = b.changed || len(due) > 0
	if (b.changed || b.unsaved >= checkpointRecords) && cursor.Advance(ctx, b.encodePosition()) == nil {
		b.changed, b.unsaved = false, 0
	}
}

// notifyAgent sends an agent's waiting notifications as one message.
func (s *Sender) notifyAgent(ctx context.Context, o *connectorState, handle store.AgentHandle) (tried bool, f *provider.Failure) {
	mayStart := leaderloop.AwaitQuorumContact(ctx, s.Cluster)
	view, now, r := s.Cluster.Latest(), s.Now(), o.backlog.recipients[handle]
	if !mayStart || view.Term != o.term || view.Settings.Outgoing.IsPaused() {
		return false, nil
	}
	agent, _ := view.Agents.Get(handle)
	item := retry.Item{ID: notificationItem(view, handle)}
	dismissed, expired := o.isDismissed(view, item.ID), false
	r.waiting = slices.DeleteFunc(r.waiting, func(n notification) bool {
		wanted := !dismissed && view.IsNoticeCurrent(*n.rec, n.Notice, o.backlog.channel, now.UnixMilli())
		// A default that cannot reach someone is no failure of the connector; the list of problems reports it.
		isUnreachableByDefault := agent.Email == "" && agent.ChannelsFor(n.Kind)&o.backlog.channel == 0
		wanted = wanted && !isUnreachableByDefault && !n.isResolvedAlert(view) && !n.isObsoleteInSummary(view)
		expired = expired || wanted && isExpired(n.rec, now)
		return !wanted || isExpired(n.rec, now)
	})
	if expired {
		detail := "notifications for agent " + string(agent.ID) + " were dropped because they could not be sent within three days"
		o.items.RecordFailure(ctx, retry.Item{ID: item.ID + ":expired"}, &provider.Failure{Reason: provider.Expired, Recovery: provider.Final, Detail: detail}, now)
	}
	if tried = len(r.waiting) > 0; tried {
		d := buildDigest(view, o.connector, r.waiting)
		if o.connector.Kind == store.SMTPKind && view.HasUnprovedAddress(&agent) {
			d.addAddressProof(view.AddressProofOf(&agent))
		}
		f = sendWithOrWithoutDetails(ctx, o.notifier, agent, d)
		if f != nil {
			o.items.RecordFailure(ctx, item, f, now)
			return true, f
		}
		*r = recipientQueue{sentAt: now, minInterval: o.notifier.minInterval()}
	}
	r.gathersFrom = time.Time{} // also if the whole summary was obsolete
	o.items.RecordSuccess(ctx, item.ID)
	return tried, nil
}

func notificationItem(view *store.State, handle store.AgentHandle) store.ItemID {
	agent, _ := view.Agents.Get(handle)
	return store.NewItemID(store.ItemNotification, string(agent.ID))
}

// withAgentName adds the agent to a failure that concerns only them.
func withAgentName(agent store.Agent, f *provider.Failure) *provider.Failure {
	if f != nil && f.Scope <= provider.ScopeRecipient {
		f.Detail = "cannot notify agent " + string(agent.ID) + ": " + f.Detail
	}
	return f
}
