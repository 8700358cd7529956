package outbound

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

const (
	// notificationStream is the polling cursor that holds a notifier's position.
	notificationStream = "notifications"

	// checkpointRecords is how many records without a notification are read before the position is
	// stored anyway, which bounds the reading of a new leader.
	checkpointRecords = 10_000

	// maxLaggingAgents is how many agents a stored position lists.
	maxLaggingAgents = 500
)

// A notificationBacklog holds the notifications that a notifier has read from the event history and
// not yet sent.
type notificationBacklog struct {
	channel    store.NotificationChannels
	read       store.RecordID // the last record that was read
	unsaved    int            // records read since the position was stored
	changed    bool           // notifications were added or removed since then
	recipients map[store.AgentHandle]*recipientQueue
}

// A recipientQueue is an agent's part of a backlog.
type recipientQueue struct {
	waiting     []notification // oldest first
	sentAt      time.Time
	minInterval time.Duration // least time from sentAt to the next message
	gathersFrom time.Time     // when the first reminder of the next message was seen
}

// A notification is one notification of one agent.
type notification struct {
	store.Notice
	rec *store.Record
}

// isInSummary reports whether n is about the request of a colleague who is on time off.
func (n notification) isInSummary() bool {
	return n.rec.Event == store.ConversationReminded && n.Kind == store.NoticeWaiting
}

// isObsoleteInSummary reports whether n is in a summary, and its request has since been answered or reassigned, or the absent
// colleague is back.
func (n notification) isObsoleteInSummary(view *store.State) bool {
	c, exists := view.Conversations.Get(n.rec.Conversation)
	if !exists || !n.isInSummary() {
		return false
	}
	assignee, _ := view.Agents.Get(c.Assignment.Assignee)
	if !assignee.IsOnTimeOff() || !c.IsOwedResponse() {
		return true
	}
	rec, retained := view.Records.At(c.Latest)
	for retained && rec.ID.Compare(n.rec.ID) > 0 {
		if d := rec.Decision; d != nil && d.Assignee != d.PreviousAssignee {
			return true
		}
		rec, retained = view.Records.At(rec.Previous)
	}
	return false
}

// isGatheringSummary reports whether the queue holds only a summary, of which more may follow. It starts that wait if need be.
func (r *recipientQueue) isGatheringSummary(now time.Time) bool {
	if len(r.waiting) == 0 || slices.ContainsFunc(r.waiting, func(n notification) bool { return !n.isInSummary() }) {
		return false
	}
	if r.gathersFrom.IsZero() {
		r.gathersFrom = now
	}
	return now.Sub(r.gathersFrom) <= store.SummaryGatherMs*time.Millisecond
}

// A backlogPosition is the stored form of a backlog. Every notification up to Read is done, except
// that each agent in Behind still waits for the notifications from the given record on. One agent's
// full mailbox therefore neither delays the others nor makes a new leader repeat their messages.
type backlogPosition struct {
	Read   store.RecordID                       `json:"read"`
	Behind map[store.AgentHandle]store.RecordID `json:"behind,omitempty"`
}

// loadBacklog resumes from a stored position. Without one, it starts at the connector's last
// change.
func loadBacklog(view *store.State, c store.Connector, stored string, now time.Time) *notificationBacklog {
	b := &notificationBacklog{channel: store.ChannelOfNotifierKind(c.Kind), recipients: map[store.AgentHandle]*recipientQueue{}}
	var p backlogPosition
	if json.Unmarshal([]byte(stored), &p) != nil {
		for rec := range view.Records.Before(store.RecordID{}) {
			if rec.Seq <= c.Revision || isExpired(&rec, now) {
				b.read = rec.ID
				break
			}
		}
		return b
	}
	b.read = p.Read
	for rec := range view.Records.From(p.oldest()) {
		if rec.ID.Compare(p.Read) > 0 {
			break
		}
		b.add(view, rec, func(agent store.AgentHandle) bool {
			from, behind := p.Behind[agent]
			return behind && rec.ID.Compare(from) >= 0
		})
	}
	return b
}

func (p backlogPosition) oldest() store.RecordID {
	oldest := p.Read
	for _, id := range p.Behind {
		if id.Compare(oldest) < 0 {
			oldest = id
		}
	}
	return oldest
}

// encodePosition returns the text to store. If too many agents are behind, it falls back to before the
// oldest waiting notification, so that a new leader repeats notifications instead of losing them.
func (b *notificationBacklog) encodePosition() string {
	p := backlogPosition{b.read, map[store.AgentHandle]store.RecordID{}}
	for agent, r := range b.recipients {
		if len(r.waiting) > 0 {
			p.Behind[agent] = r.waiting[0].rec.ID
		}
	}
	if len(p.Behind) > maxLaggingAgents {
		p = backlogPosition{Read: store.RecordID{Index: p.oldest().Index - 1, N: ^uint32(0)}}
	}
	text, _ := json.Marshal(p) // numbers always encode
	return string(text)
}

func isExpired(rec *store.Record, now time.Time) bool {
	return now.Sub(time.UnixMilli(rec.TimeMs)) > retry.NotificationTTL
}

// catchUp reads the new records.
func (b *notificationBacklog) catchUp(view *store.State) {
	for rec := range view.Records.From(b.read) {
		if rec.ID != b.read {
			b.unsaved++
			b.add(view, rec, func(store.AgentHandle) bool { return true })
		}
	}
	b.read = view.Records.NewestRecordID()
}

func (b *notificationBacklog) add(view *store.State, rec store.Record, wanted func(store.AgentHandle) bool) {
	for _, n := range rec.Notices {
		if n.Channels&b.channel == 0 || !wanted(n.Agent) {
			continue
		}
		r := b.recipients[n.Agent]
		if r == nil {
			r = &recipientQueue{}
			b.recipients[n.Agent] = r
		}
		// The newest notification of a kind says all that the earlier ones about the conversation did.
		r.waiting = slices.DeleteFunc(r.waiting, func(old notification) bool {
			return old.Kind == n.Kind && old.rec.Conversation == rec.Conversation && old.rec.Team == rec.Team &&
				(rec.Conversation != 0 || old.rec.Inbox == rec.Inbox && view.NoticeSubject(old.rec) == view.NoticeSubject(&rec))
		})
		r.waiting = append(r.waiting[max(0, len(r.waiting)+1-fsm.MaxNotifications):], notification{n, &rec})
		b.changed = true
	}
}

// hasUnreadEventsOrDueNotifications reports whether a round has anything to read or to send.
func (o *connectorState) hasUnreadEventsOrDueNotifications(view *store.State, now time.Time) bool {
	return o.backlog == nil || o.backlog.read != view.Records.NewestRecordID() || len(o.dueAgents(view, now)) > 0
}

// dueAgents returns the agents whose next message may be sent, longest waiting first.
func (o *connectorState) dueAgents(view *store.State, now time.Time) (due []store.AgentHandle) {
	b := o.backlog
	for agent, r := range b.recipients {
		gap := r.minInterval
		if slices.ContainsFunc(r.waiting, func(n notification) bool { return n.Kind == store.NoticeOffered }) {
			gap = time.Second // an offer can expire within seconds
		}
		isDue := len(r.waiting) > 0 && !r.isGatheringSummary(now) && now.Sub(r.sentAt) >= gap
		if isDue && o.isReady(view, notificationItem(view, agent), now) {
			due = append(due, agent)
		}
	}
	slices.SortFunc(due, func(x, y store.AgentHandle) int {
		return b.recipients[x].waiting[0].rec.ID.Compare(b.recipients[y].waiting[0].rec.ID)
	})
	return due
}
