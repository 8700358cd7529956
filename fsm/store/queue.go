package store

import (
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

	// Served holds the times of the latest assignments out of the queue, oldest first; copy on
	// write. See EstimatedWaitMs.
	Served []int64 `cbor:"55,keyasint,omitempty" since:"7"`
}

// Queues is the table of queues.
type Queues struct {
	Table[TeamHandle, Queue]
	Unserved Index[TeamHandle, Queue]
}

func newQueues() Queues {
	return Queues{
		newTable[Queue](numberKeys[TeamHandle]().packing),
		newIndex(numberKeys[TeamHandle](), func(q *Queue) (TeamHandle, bool) { return q.Team, q.Unserved }),
	}
}

func (t Queues) clone() Queues { return Queues{cloneTable(t.Table), cloneIndex(t.Unserved)} }

// Put stores row under its team.
func (t Queues) Put(row Queue) { t.Unserved.move(t.set(row.Team, &row), &row) }

// Delete removes a team's Queue row.
func (t Queues) Delete(team TeamHandle) { t.Unserved.move(t.Remove(team), nil) }

// waiting holds the indexes of queued conversations.
type waiting struct {
	Queues     Index[QueueKey, Conversation]    // by team, in serving order
	Lines      Index[LineKey, Conversation]     // by team and line
	Declined   Index[LineKey, Conversation]     // like Lines, but only those that were offered in this lap
	heads      Index[LineHead, Conversation]    // the first of each line, by team, in serving order
	Stages     Index[ProgressKey, Conversation] // by fallback chain
	Ages       Index[QueueAgeKey, Conversation] // by team, oldest first
	Overriding Tally[TeamHandle, Conversation]
}

func newWaiting() waiting {
	return waiting{
		newIndex(placeKeys,
			func(c *Conversation) (QueueKey, bool) { return c.Place(), c.Assignment.State == StateWaiting }),
		newManyIndex[Conversation](standKeys), // these three are maintained by moveInLines
		newManyIndex[Conversation](standKeys),
		&index[LineHead, NumberKey, LineSummary, Conversation]{keys: btree.NewMap[NumberKey, LineSummary](numbersOrder, nil),
			split: func(h LineHead) (NumberKey, LineSummary) { return placeKeys.pack(h.QueueKey), h.LineSummary },
			join:  func(n NumberKey, s LineSummary) LineHead { return LineHead{placeKeys.unpack(n), s} }},
		newIndex(stageKeys, func(c *Conversation) (ProgressKey, bool) {
			return ProgressKey{c.Assignment.Progress, c.Handle}, c.Assignment.State == StateWaiting
		}),
		newIndex(ageKeys, func(c *Conversation) (QueueAgeKey, bool) {
			return QueueAgeKey{c.Assignment.Team, c.Assignment.SinceMs, c.Handle}, c.Assignment.State == StateWaiting
		}),
		newTally(func(c *Conversation) (TeamHandle, bool) {
			return c.Assignment.Team, c.Assignment.State == StateWaiting && OverrideOf(c) != PolicyOverride{}
		}),
	}
}

func (w waiting) clone() waiting {
	return waiting{cloneIndex(w.Queues), cloneIndex(w.Lines), cloneIndex(w.Declined), cloneIndex(w.heads), cloneIndex(w.Stages), cloneIndex(w.Ages), cloneTally(w.Overriding)}
}

func (w waiting) move(old, row *Conversation) {
	w.Queues.move(old, row)
	w.moveInLines(old, row)
	w.Stages.move(old, row)
	w.Ages.move(old, row)
	w.Overriding.move(old, row)
}

// Precedes reports whether p is served before other. Invariant: this is the only definition of queue
// order, within a team and across teams, for queued and reserved conversations alike.
func (p QueueKey) Precedes(other QueueKey) bool {
	other.Team = p.Team
	return p.Compare(other) < 0
}

// A queueBlock identifies a run of neighbouring positions in a queue: the team, the urgency and
// the high bits of the sequence number. Blocks sort in serving order. Counting whole blocks
// finds a position without visiting every conversation ahead of it.
type queueBlock uint64

const (
	blockSeqBits    = 10 // a block spans 1024 commands
	blockNumberBits = 28
)

func blockOf(c *Conversation) queueBlock {
	number := min(c.Assignment.QueueSeq>>blockSeqBits, 1<<blockNumberBits-1)
	return queueBlock(uint64(c.Assignment.Team)<<32 | uint64(MaxPriority-c.Priority)<<blockNumberBits | number)
}

// QueuePosition returns the position of c in its team's queue, from 1, or 0 if it is not queued.
func QueuePosition(s *State, c *Conversation) int {
	if c.Assignment.State != StateWaiting {
		return 0
	}
	block, own := blockOf(c), c.Place()
	position := int(s.Conversations.backlog.blocks.sum(block>>32<<32, block))
	start := QueueKey{Team: own.Team, urgency: own.urgency, seq: uint64(block) % (1 << blockNumberBits) << blockSeqBits}
	s.Conversations.Queues.Each(start, func(at QueueKey) bool {
		position++
		return at.Compare(own) < 0
	})
	return position
}

// A wait is estimated from the latest assignments out of the queue.
const (
	estimateWindowMs = 3600 * 1000 // older assignments are ignored
	MaxServed        = 20          // assignments that are remembered
	MinServed        = 5           // assignments that an estimate needs
)

// EstimatedWaitMs returns the time until a position in the team's queue is served at the recent
// rate. It returns false if there were too few recent assignments, or no member is at work.
func EstimatedWaitMs(s *State, team TeamHandle, position int) (int64, bool) {
	q, _ := s.Queues.Get(team)
	fromMs, served := max(q.SinceMs, s.NowMs-estimateWindowMs), q.Served
	if len(served) > MaxServed { // the extra one marks when the others' period began
		fromMs, served = max(fromMs, served[0]), served[1:]
	}
	old, _ := slices.BinarySearch(served, fromMs)
	n := int64(len(served) - old)
	if n < MinServed || served[len(served)-1] == fromMs || !IsAttended(s, team) {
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

// fellToAbsent reports whether the record is a fallback assignment to an absent agent.
func (n *notices) fellToAbsent() bool {
	d := n.rec.Decision
	return d != nil && d.Kind == DecidedFallback && IsAbsent(n.state, d.Assignee)
}

// deserted notifies the supervisors with access to the inbox, if the record starts an episode.
// The state is still as it was before the record.
func (n *notices) deserted(about *Conversation) {
	if !n.fellToAbsent() {
		return
	}
	team, _ := n.state.Teams.Get(n.rec.Team)
	if team.Deserted {
		return
	}
	inbox, _ := n.state.Inboxes.Get(about.Inbox)
	n.leaders(team.Handle, NoticeWaiting, &inbox)
}

// IsAbsent reports whether the agent exists and is not available.
func IsAbsent(s *State, handle AgentHandle) bool {
	agent, ok := s.Agents.Get(handle)
	return ok && agent.Presence.Status != rotation.StatusAvailable
}

// DefaultHeldAlertSeconds is how long a conversation can be on hold before supervisors are
// notified.
const DefaultHeldAlertSeconds = 1800

// HandoverRules are a team's settings for manually handled conversations.
type HandoverRules struct {
	// ByHand is set if auto_assign is off, so the team's conversations wait to be claimed.
	ByHand bool `cbor:"18,keyasint,omitempty"`

	// HeldAlertMs is how long a conversation can be on hold before supervisors are notified. 0
	// means DefaultHeldAlertSeconds, and a negative value means never.
	HeldAlertMs int64 `cbor:"25,keyasint,omitempty"`
}

// HeldAlertSeconds returns the delay of the held alert, or 0 if it is off.
func (r HandoverRules) HeldAlertSeconds() int64 {
	switch {
	case r.HeldAlertMs < 0:
		return 0
	case r.HeldAlertMs == 0:
		return DefaultHeldAlertSeconds
	default:
		return r.HeldAlertMs / 1000
	}
}

// backlog holds the indexes that summarise unfinished conversations by team and inbox.
type backlog struct {
	unassigned    Tally[source, Conversation]
	unassignedAge Index[sourceAge, Conversation]
	running       Tally[source, Conversation] // see Response.Running
	overdue       Tally[source, Conversation] // see Response.Overdue
	open          Tally[source, Conversation] // see ShareOf
	blocks        Tally[queueBlock, Conversation]
}

// A source is a team and an inbox, which together decide who can see a conversation.
type source uint64

func sourceOf(c *Conversation) source {
	return source(pairOf(uint32(c.Assignment.Team), uint32(c.Inbox)))
}

// A sourceAge is a key in the index of unassigned conversations, oldest first.
type sourceAge struct {
	source  source
	sinceMs int64
	handle  ConversationHandle
}

var sourceAgeKeys = packNumbers(
	func(a sourceAge) NumberKey { return NumberKey{uint64(a.source), packMs(a.sinceMs), uint64(a.handle)} },
	func(n NumberKey) sourceAge { return sourceAge{source(n.a), unpackMs(n.b), ConversationHandle(n.c)} })

// AwaitsAgent reports whether c is waiting: it is open and needs an assignee, so it is queued,
// offered, held or left to be claimed. The overview and the reports all count by this definition.
func AwaitsAgent(c *Conversation) bool {
	return c.Status == StatusOpen && c.Assignment.Assignee == 0 && c.Assignment.State != StateOutbound
}

func newBacklog() backlog {
	return backlog{
		newTally(func(c *Conversation) (source, bool) { return sourceOf(c), AwaitsAgent(c) }),
		newIndex(sourceAgeKeys, func(c *Conversation) (sourceAge, bool) {
			return sourceAge{sourceOf(c), c.Assignment.SinceMs, c.Handle}, AwaitsAgent(c)
		}),
		newTally(func(c *Conversation) (source, bool) { return sourceOf(c), c.Response.Running() }),
		newTally(func(c *Conversation) (source, bool) { return sourceOf(c), c.Response.Overdue() }),
		newTally(func(c *Conversation) (source, bool) { return sourceOf(c), ShareOf(c).Agent != 0 }),
		newTally(func(c *Conversation) (queueBlock, bool) { return blockOf(c), c.Assignment.State == StateWaiting }),
	}
}

func (b backlog) clone() backlog {
	return backlog{cloneTally(b.unassigned), cloneIndex(b.unassignedAge), cloneTally(b.running), cloneTally(b.overdue),
		cloneTally(b.open), cloneTally(b.blocks)}
}

func (b backlog) move(old, row *Conversation) {
	b.unassigned.move(old, row)
	b.unassignedAge.move(old, row)
	b.running.move(old, row)
	b.overdue.move(old, row)
	b.open.move(old, row)
	b.blocks.move(old, row)
}

// A CustomerBacklog counts the unfinished conversations of one team and inbox.
type CustomerBacklog struct {
	Team       TeamHandle  // 0: none
	Inbox      InboxHandle // 0: leads
	Unassigned int         // open, and in need of an assignee
	SinceMs    int64       // when the oldest of those began to wait
	Running    int         // unanswered, with time left
	Overdue    int         // unanswered after the deadline
	Open       int         // counted towards an agent's load
}

// CustomerBacklogs yields the backlog of each team and inbox that has one. Its cost does not
// depend on the number of conversations.
func CustomerBacklogs(s *State) iter.Seq[CustomerBacklog] {
	b := s.Conversations.backlog
	return func(yield func(CustomerBacklog) bool) {
		for _, at := range OneOf(slices.Concat(b.unassigned.Keys(), b.running.Keys(), b.overdue.Keys(), b.open.Keys())...) {
			one := CustomerBacklog{Team: highOf[TeamHandle](uint64(at)), Inbox: lowOf[InboxHandle](uint64(at)),
				Unassigned: int(b.unassigned.Of(at)), Running: int(b.running.Of(at)), Overdue: int(b.overdue.Of(at)), Open: int(b.open.Of(at))}
			if oldest, ok := b.unassignedAge.Next(sourceAge{at, math.MinInt64, 0}); ok && oldest.source == at {
				one.SinceMs = oldest.sinceMs
			}
			if !yield(one) {
				return
			}
		}
	}
}
