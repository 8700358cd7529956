package store

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/btree"
	"github.com/rondohq/rondo/rotation"
)

// A Queue row exists while a team has queued conversations. The conversations themselves are
// found through the indexes of Conversations.
type Queue struct {
	Team    TeamHandle `cbor:"1,keyasint"`
	Waiting uint32     `cbor:"2,keyasint"`
	SinceMs int64      `cbor:"3,keyasint"`           // when the queue became non-empty
	AlertMs int64      `cbor:"4,keyasint,omitempty"` // when the alert timer is due; 0: none
	Alerted bool       `cbor:"5,keyasint,omitempty"`

	// Unserved is set if an entry ran out of steps while serving the queue. The next entry
	// continues.
	Unserved bool `cbor:"6,keyasint,omitempty"`

	// ServedTimes holds the times of the latest assignments out of the queue, oldest first; copy on
	// write. See EstimatedWaitMs.
	ServedTimes []int64 `cbor:"55,keyasint,omitempty" since:"7"`
}

// Queues is the table of queues.
type Queues struct {
	Table[TeamHandle, Queue]
	Unserved Index[TeamHandle, Queue]
}

func newQueues() Queues {
	return Queues{
		newTable[Queue](numberKeys[TeamHandle]().keyPacking),
		newIndex(numberKeys[TeamHandle](), func(q *Queue) (TeamHandle, bool) { return q.Team, q.Unserved }),
	}
}

func (t Queues) clone() Queues { return Queues{cloneTable(t.Table), cloneIndex(t.Unserved)} }

// Put stores row under its team.
func (t Queues) Put(row Queue) { t.Unserved.reindex(t.set(row.Team, &row), &row) }

// Delete removes a team's Queue row.
func (t Queues) Delete(team TeamHandle) { t.Unserved.reindex(t.Remove(team), nil) }

// queueIndexes holds the indexes of queued conversations.
type queueIndexes struct {
	Queues             Index[QueueKey, Conversation]            // by team, in serving order
	Lines              Index[QueueLineKey, Conversation]        // by team and line
	Declined           Index[QueueLineKey, Conversation]        // like Lines, but only those that were offered in this lap
	heads              Index[QueueLineHead, Conversation]       // the first of each line, by team, in serving order
	ByFallbackProgress Index[FallbackProgressKey, Conversation] // by fallback chain
	Ages               Index[QueueAgeKey, Conversation]         // by team, oldest first
	Overriding         Counter[TeamHandle, Conversation]
}

func newQueueIndexes() queueIndexes {
	return queueIndexes{
		newIndex(queueKeys,
			func(c *Conversation) (QueueKey, bool) { return c.QueueKey(), c.Assignment.State == StateWaiting }),
		newMultiKeyIndex[Conversation](lineKeys), // these three are maintained by reindexLines
		newMultiKeyIndex[Conversation](lineKeys),
		&index[QueueLineHead, NumberKey, LineSummary, Conversation]{keys: btree.NewMap[NumberKey, LineSummary](numbersOrder, nil),
			split: func(h QueueLineHead) (NumberKey, LineSummary) { return queueKeys.pack(h.QueueKey), h.LineSummary },
			join:  func(n NumberKey, s LineSummary) QueueLineHead { return QueueLineHead{queueKeys.unpack(n), s} }},
		newIndex(fallbackProgressKeys, func(c *Conversation) (FallbackProgressKey, bool) {
			return FallbackProgressKey{c.Assignment.FallbackProgress, c.Handle}, c.Assignment.State == StateWaiting
		}),
		newIndex(queueAgeKeys, func(c *Conversation) (QueueAgeKey, bool) {
			return QueueAgeKey{c.Assignment.Team, c.Assignment.SinceMs, c.Handle}, c.Assignment.State == StateWaiting
		}),
		newCounter(func(c *Conversation) (TeamHandle, bool) {
			return c.Assignment.Team, c.Assignment.State == StateWaiting && c.PolicyOverride() != PolicyOverride{}
		}),
	}
}

func (w queueIndexes) clone() queueIndexes {
	return queueIndexes{cloneIndex(w.Queues), cloneIndex(w.Lines), cloneIndex(w.Declined), cloneIndex(w.heads), cloneIndex(w.ByFallbackProgress), cloneIndex(w.Ages), cloneCounter(w.Overriding)}
}

func (w queueIndexes) reindex(old, row *Conversation) {
	w.Queues.reindex(old, row)
	w.reindexLines(old, row)
	w.ByFallbackProgress.reindex(old, row)
	w.Ages.reindex(old, row)
	w.Overriding.reindex(old, row)
}

// Precedes reports whether p is served before other. Invariant: this is the only definition of queue
// order, within a team and across teams, for queued and reserved conversations alike.
func (p QueueKey) Precedes(other QueueKey) bool {
	other.Team = p.Team
	return p.Compare(other) < 0
}

// commandsPerBlock is the span of a block: a run of neighbouring positions in a queue. Counting whole blocks finds a position
// without visiting every conversation ahead of it.
const commandsPerBlock = 256

// block returns the first position of p's block.
func (p QueueKey) block() QueueKey {
	return QueueKey{Team: p.Team, urgency: p.urgency, seq: p.seq - p.seq%commandsPerBlock}
}

// QueuePosition returns the position of c in its team's queue, from 1, or 0 if it is not queued.
func (s *State) QueuePosition(c *Conversation) int {
	if c.Assignment.State != StateWaiting {
		return 0
	}
	own := c.QueueKey()
	position := int(s.Conversations.backlog.blocks.sum(QueueKey{Team: own.Team}, own.block()))
	s.Conversations.Queues.Each(own.block(), func(at QueueKey) bool {
		position++
		return at.Compare(own) < 0
	})
	return position
}

// A wait is estimated from the latest assignments out of the queue.
const (
	estimateWindowMs = 3600 * 1000 // older assignments are ignored
	MaxServedTimes   = 20          // assignments that are remembered
	MinServedTimes   = 5           // assignments that an estimate needs
)

// EstimatedWaitMs returns the time until a position in the team's queue is served at the recent
// rate. It returns false if there were too few recent assignments, or no member is at work.
func (s *State) EstimatedWaitMs(team TeamHandle, position int) (int64, bool) {
	q, _ := s.Queues.Get(team)
	fromMs, served := max(q.SinceMs, s.NowMs-estimateWindowMs), q.ServedTimes
	if len(served) > MaxServedTimes { // the extra one marks when the others' period began
		fromMs, served = max(fromMs, served[0]), served[1:]
	}
	old, _ := slices.BinarySearch(served, fromMs)
	n := int64(len(served) - old)
	if n < MinServedTimes || served[len(served)-1] == fromMs || !s.HasMemberAtWork(team) {
		return 0, false
	}
	// The period ends at the latest assignment, so that reads a moment apart agree.
	return int64(position) * (served[len(served)-1] - fromMs) / n, true
}

// Timer returns the timer at which the member's drain allowance is renewed.
func (m Member) Timer() Timer {
	return Timer{DueMs: m.AllowanceMs, Kind: TimerAllowance, Team: m.Team, Agent: m.Agent}
}

// A team's fallback agent may be absent too, in which case no one sees the conversations
// assigned to them. Supervisors are notified of the first such conversation only, until a member
// of the team is available again.

// isFallbackToAbsent reports whether the record is a fallback assignment to an absent agent.
func (n *noticeBuilder) isFallbackToAbsent() bool {
	d := n.rec.Decision
	return d != nil && d.Kind == DecidedFallback && n.state.IsAbsent(d.Assignee)
}

// notifyUnattendedTeam notifies the supervisors with access to the inbox, if the record starts an episode.
// The state is still as it was before the record.
func (n *noticeBuilder) notifyUnattendedTeam(conversation *Conversation) {
	if !n.isFallbackToAbsent() {
		return
	}
	team, _ := n.state.Teams.Get(n.rec.Team)
	if team.Unattended {
		return
	}
	inbox, _ := n.state.Inboxes.Get(n.state.AccessInboxOf(conversation))
	n.notifySupervisors(team.Handle, NoticeWaiting, &inbox)
}

// IsAbsent reports whether the agent exists and is not available.
func (s *State) IsAbsent(handle AgentHandle) bool {
	agent, ok := s.Agents.Get(handle)
	return ok && agent.Presence.Status != rotation.StatusAvailable
}

// DefaultHeldAlertSeconds is how long a conversation can be on hold before supervisors are
// notified.
const DefaultHeldAlertSeconds = 1800

// ManualHandling are a team's settings for manually handled conversations.
type ManualHandling struct {
	// AutoAssignOff is set if auto_assign is off, so the team's conversations wait to be claimed.
	AutoAssignOff bool `cbor:"18,keyasint,omitempty"`

	// HeldAlertMs is how long a conversation can be on hold before supervisors are notified. 0
	// means DefaultHeldAlertSeconds, and a negative value means never.
	HeldAlertMs int64 `cbor:"25,keyasint,omitempty"`
}

// HeldAlertSeconds returns the delay of the held alert, or 0 if it is off.
func (r ManualHandling) HeldAlertSeconds() int64 {
	switch {
	case r.HeldAlertMs < 0:
		return 0
	case r.HeldAlertMs == 0:
		return DefaultHeldAlertSeconds
	default:
		return r.HeldAlertMs / 1000
	}
}

// backlogIndexes holds the indexes that summarise unfinished conversations by team and inbox.
type backlogIndexes struct {
	unassignedAge Index[unassignedAgeKey, Conversation]
	blocks        Counter[QueueKey, Conversation]
}

// A teamInboxKey is a team and an inbox, which together decide who can see a conversation.
type teamInboxKey uint64

func (c *Conversation) teamInboxKey() teamInboxKey {
	return teamInboxKey(packPair(uint32(c.Assignment.Team), uint32(c.Inbox)))
}

// An unassignedAgeKey is a key in the index of unassigned conversations, oldest first.
type unassignedAgeKey struct {
	source  teamInboxKey
	sinceMs int64
	handle  ConversationHandle
}

var unassignedAgeKeys = newNumberPacking(
	func(a unassignedAgeKey) NumberKey {
		return NumberKey{uint64(a.source), packMs(a.sinceMs), uint64(a.handle)}
	},
	func(n NumberKey) unassignedAgeKey {
		return unassignedAgeKey{teamInboxKey(n.a), unpackMs(n.b), ConversationHandle(n.c)}
	})

// AwaitsAgent reports whether c is waiting: it is open and needs an assignee, so it is queued,
// offered, held or left to be claimed. The overview and the reports all count by this definition.
func (c *Conversation) AwaitsAgent() bool {
	return c.Status == StatusOpen && c.Assignment.Assignee == 0 && c.Assignment.State != StateOutbound && c.Assignment.State != StateExternal
}

func newBacklogIndexes() backlogIndexes {
	return backlogIndexes{
		newIndex(unassignedAgeKeys, func(c *Conversation) (unassignedAgeKey, bool) {
			return unassignedAgeKey{c.teamInboxKey(), c.Assignment.SinceMs, c.Handle}, c.AwaitsAgent()
		}),
		newPackedCounter(queueKeys, func(c *Conversation) (QueueKey, bool) {
			return c.QueueKey().block(), c.Assignment.State == StateWaiting
		}),
	}
}

func (b backlogIndexes) clone() backlogIndexes {
	return backlogIndexes{cloneIndex(b.unassignedAge), cloneCounter(b.blocks)}
}

func (b backlogIndexes) reindex(old, row *Conversation) {
	b.unassignedAge.reindex(old, row)
	b.blocks.reindex(old, row)
}

// A CustomerBacklog counts the unfinished conversations of one team and inbox.
type CustomerBacklog struct {
	Team       TeamHandle  // 0: none
	Inbox      InboxHandle // 0: leads that came through no inbox
	Unassigned int         // open, and in need of an assignee
	SinceMs    int64       // when the oldest of those began to wait
	Running    int         // unanswered, with time left
	Overdue    int         // unanswered after the deadline
	Open       int         // counted towards an agent's load
}

// CustomerBacklogs yields the backlog of each team and inbox that has one. Its cost does not
// depend on the number of conversations.
func (s *State) CustomerBacklogs() iter.Seq[CustomerBacklog] {
	var backlogs []CustomerBacklog
	positions := map[TeamInbox]int{}
	s.visitCounts(&ConversationFilter{}, func(at TeamInbox, traits countTraits, count int) {
		if !traits.has(traitAwaitsAgent|traitLoad) && traits.deadline() != DeadlineDue && traits.deadline() != DeadlineBreached {
			return
		}
		if _, known := positions[at]; !known {
			positions[at] = len(backlogs)
			backlogs = append(backlogs, CustomerBacklog{Team: at.Team, Inbox: at.Inbox, SinceMs: s.oldestUnassignedMs(at)})
		}
		backlogs[positions[at]].add(traits, count)
	})
	slices.SortFunc(backlogs, func(a, b CustomerBacklog) int {
		return cmp.Or(cmp.Compare(a.Team, b.Team), cmp.Compare(a.Inbox, b.Inbox))
	})
	return slices.Values(backlogs)
}

func (b *CustomerBacklog) add(traits countTraits, count int) {
	if traits.has(traitAwaitsAgent) {
		b.Unassigned += count
	}
	if traits.has(traitLoad) {
		b.Open += count
	}
	if traits.deadline() == DeadlineDue {
		b.Running += count
	}
	if traits.deadline() == DeadlineBreached {
		b.Overdue += count
	}
}

// oldestUnassignedMs returns when the oldest conversation that awaits an agent began to wait, or 0.
func (s *State) oldestUnassignedMs(at TeamInbox) int64 {
	source := teamInboxKey(at.pack())
	if oldest, ok := s.Conversations.backlog.unassignedAge.Next(unassignedAgeKey{source, math.MinInt64, 0}); ok && oldest.source == source {
		return oldest.sinceMs
	}
	return 0
}

// SummarizeQueued returns how many queued conversations match w, which must have counters, and when the oldest began to wait.
func (s *State) SummarizeQueued(w ConversationFilter) (count int, oldestMs int64) {
	w = w.Intersect(ConversationFilter{Status: NewValueSetFilter(StatusOpen), State: NewValueSetFilter(StateWaiting)})
	var sources []teamInboxKey
	s.CountConversations(w, func(at TeamInbox, part int) {
		count += part
		sources = append(sources, teamInboxKey(at.pack()))
	})
	oldestMs = s.NowMs
	for _, source := range NewValueSetFilter(sources...) {
		for key := range s.Conversations.backlog.unassignedAge.From(unassignedAgeKey{source, math.MinInt64, 0}) {
			if key.source != source || key.sinceMs >= oldestMs {
				break
			}
			if w.Matches(s, s.Conversations.Find(key.handle)) {
				oldestMs = key.sinceMs
			}
		}
	}
	return count, oldestMs
}
