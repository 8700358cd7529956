package outbound

import (
	"context"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// maxTries limits the attempts to send an agent's message. The last is about 15 minutes after
// the first.
const maxTries = 9

// A notifier sends a digest to the owner of an e-mail address. It is safe for concurrent use.
type notifier interface {
	send(ctx context.Context, to store.Agent, d digest) *helpdesk.Failure

	// gap is the least time between two messages to one agent. Notices that arrive meanwhile
	// share the next message.
	gap() time.Duration
}

func (n Network) notifierOf(c store.Connector) notifier {
	if c.Kind == store.SlackKind {
		return &slack{Network: n, connector: c}
	}
	return mailer{n, c}
}

// deliver sends a digest, unless the agent has no address.
func deliver(ctx context.Context, via notifier, to store.Agent, d digest) *helpdesk.Failure {
	if to.Email == "" {
		return &helpdesk.Failure{Reason: helpdesk.NotFound, Detail: "agent " + string(to.ID) + " has no e-mail address; set one"}
	}
	return via.send(ctx, to, d)
}

// SendTest sends a test message from a notifier to an agent, whatever the agent's preferences.
func (n Network) SendTest(ctx context.Context, c store.Connector, to store.Agent) *helpdesk.Failure {
	return deliver(ctx, n.notifierOf(c), to, testDigest(c))
}

// notify is one round of notifications.
func (s *Sender) notify(ctx context.Context, o *outlet) {
	view, cursor := s.Cluster.Latest(), leaderloop.OpenCursor(s.Cluster, o.connector, noticeStream)
	if o.backlog == nil {
		o.backlog = loadBacklog(view, o.connector, cursor.Position, s.Now())
	}
	if o.notifier == nil {
		o.notifier = s.notifierOf(o.connector)
	}
	b := o.backlog
	b.catchUp(view, s.Now())
	due := b.dueAgents(s.Now())
	due = due[:min(len(due), maxPerRound)]
	s.sendAll(ctx, o, len(due), func(i int) (bool, *helpdesk.Failure) { return s.notifyAgent(ctx, o, due[i]) })
	b.changed = b.changed || len(due) > 0
	if (b.changed || b.unsaved >= checkpointRecords) && cursor.Advance(ctx, b.position()) == nil {
		b.changed, b.unsaved = false, 0
	}
}

// notifyAgent sends an agent's waiting notices as one message.
func (s *Sender) notifyAgent(ctx context.Context, o *outlet, handle store.AgentHandle) (tried bool, f *helpdesk.Failure) {
	view, now, r := s.Cluster.Latest(), s.Now(), o.backlog.recipients[handle]
	if !s.Cluster.Leads() || view.Term != o.term || view.Settings.Outgoing.Paused() {
		return false, nil
	}
	r.waiting = slices.DeleteFunc(r.waiting, func(n notice) bool {
		return isExpired(n.rec, now) || !store.StillCurrent(view, *n.rec, n.Notice, o.backlog.channel, now.UnixMilli())
	})
	if len(r.waiting) == 0 {
		r.tries = 0
		return false, nil
	}
	agent, _ := view.Agents.Get(handle)
	f = deliver(ctx, o.notifier, agent, digestOf(view, o.connector, r.waiting))
	switch {
	case f != nil && (f.Reason == helpdesk.Limited || ctx.Err() != nil):
	case f != nil && (ofProvider(f) || !f.Lasting()) && r.tries+1 < maxTries:
		if !ofProvider(f) { // otherwise the whole connector backs off
			r.retryAt = now.Add(backoff(r.tries))
		}
		r.tries++
	default:
		*r = recipient{sentAt: now, gap: o.notifier.gap()}
	}
	return true, f
}
