package store

import (
	"cmp"
	"math"
	"slices"
)

// ActivityMs returns the time of c's last activity: the latest of its opening, its last inbound
// or outbound message, its last assignment change and its closing. Read marks, tags and
// priorities do not count.
func (c *Conversation) ActivityMs() int64 {
	return max(c.OpenedMs, c.Messages.InboundMs, c.Messages.OutboundMs, c.Assignment.SinceMs, c.ClosedMs)
}

// An ActivityKey is a key in the index of last activity. Every conversation has a global key. One
// that is not closed also has a key under its team (split into assigned and unassigned) and,
// if it is unassigned, one under unclaimed.
type ActivityKey struct {
	Team     TeamHandle // 0: the global index
	Assigned bool       // with team 0, true marks the unclaimed index
	Ms       int64
	Handle   ConversationHandle
}

// unclaimedRange selects the keys of all unassigned conversations that are not closed. It reuses
// the key (team 0, assigned), which no other key has.
var unclaimedRange = activityRange{team: 0, assigned: true}

func (c *Conversation) appendActivityKeys(to []ActivityKey) []ActivityKey {
	ms := c.ActivityMs()
	to = append(to, ActivityKey{0, false, ms, c.Handle})
	if team := c.Assignment.Team; team != 0 && c.Status != StatusClosed {
		to = append(to, ActivityKey{team, c.Assignment.Assignee != 0, ms, c.Handle})
	}
	if c.Assignment.Assignee == 0 && c.Status != StatusClosed {
		to = append(to, ActivityKey{unclaimedRange.team, unclaimedRange.assigned, ms, c.Handle})
	}
	return to
}

// A list by activity uses one of two plans. If few conversations match, they are collected from
// the filter indexes and sorted. Otherwise the activity index is scanned (per team if closed
// conversations are excluded, globally if not) and each row is filtered, which finds matches
// quickly when there are many.

// MaxCollected is the largest number of conversations that a list by activity sorts in memory.
const MaxCollected = 2000

// An ActivityIterator iterates over matching conversations by last activity, ascending or descending. It is
// single-use and not safe for concurrent use.
type ActivityIterator struct {
	state      *State
	where      ConversationFilter
	descending bool
	at         ActivityPosition
	Collected  []Conversation // nil: scan the activity index
	sources    []activityRange
	maxSteps   int
	steps      int
	done       bool
	rows       conversationDecoder
}

// An ActivityPosition is a position in the order of last activity.
type ActivityPosition struct {
	Ms     int64
	Handle ConversationHandle
}

// Compare orders positions by time, then by handle.
func (m ActivityPosition) Compare(other ActivityPosition) int {
	return cmp.Or(cmp.Compare(m.Ms, other.Ms), cmp.Compare(m.Handle, other.Handle))
}

// FirstActivityPosition sorts before every other ActivityPosition, and LastActivityPosition after.
var (
	FirstActivityPosition = ActivityPosition{math.MinInt64, 0}
	LastActivityPosition  = ActivityPosition{math.MaxInt64, math.MaxUint64}
)

// SelectByActivity returns the conversations that match w, starting after the given position. As with
// Select, most limits the number of steps.
func (s *State) SelectByActivity(w ConversationFilter, after ActivityPosition, descending bool, limit int) *ActivityIterator {
	x := &ActivityIterator{state: s, where: w, descending: descending, at: after, maxSteps: limit}
	if x.collectMatches() {
		return x
	}
	x.sources = x.indexRanges()
	x.maxSteps += x.steps
	return x
}

// indexRanges returns index ranges that together cover every match.
func (x *ActivityIterator) indexRanges() (sources []activityRange) {
	free, had := x.where.acceptsUnclosed(false), x.where.acceptsUnclosed(true)
	switch w := &x.where; {
	case w.acceptsClosed() || had && (w.Team == nil || len(w.Team) > wideUnion/2 || w.Team.Has(0)):
		return []activityRange{{}}
	case w.Team == nil || len(w.Team) > wideUnion/2 || w.Team.Has(0):
		return []activityRange{unclaimedRange}
	}
	for _, team := range x.where.Team {
		if free {
			sources = append(sources, activityRange{team: team})
		}
		if had {
			sources = append(sources, activityRange{team: team, assigned: true})
		}
	}
	return sources
}

// collectMatches reads and sorts all matches. It reports false if there are too many.
func (x *ActivityIterator) collectMatches() bool {
	start := ConversationHandle(0)
	all := x.state.SelectConversations(x.where, start, false, x.maxSteps)
	if !all.canUseIndex() {
		return false
	}
	list := []Conversation{}
	for row, ok := all.Next(); ok; row, ok = all.Next() {
		if len(list) == MaxCollected {
			x.steps = all.steps
			return false
		}
		list = append(list, row)
	}
	if x.steps = all.steps; all.HitStepLimit() {
		return false
	}
	slices.SortFunc(list, func(a, b Conversation) int {
		if x.descending {
			a, b = b, a
		}
		return a.ActivityPosition().Compare(b.ActivityPosition())
	})
	x.Collected = list
	return true
}

// ActivityPosition returns the conversation's position in lists that are sorted by activity.
func (c *Conversation) ActivityPosition() ActivityPosition {
	return ActivityPosition{c.ActivityMs(), c.Handle}
}

// Next returns the next conversation, or false at the end or when the step limit is reached.
func (x *ActivityIterator) Next() (Conversation, bool) {
	for x.Collected != nil {
		if len(x.Collected) == 0 {
			x.done = true
			return Conversation{}, false
		}
		row := x.Collected[0]
		x.Collected = x.Collected[1:]
		if x.isAfter(row.ActivityPosition(), x.at) {
			x.at = row.ActivityPosition()
			return row, true
		}
	}
	for !x.done && x.steps < x.maxSteps {
		at, ok := x.nextPosition()
		if !ok {
			x.done = true
			break
		}
		x.at = at
		x.steps++
		if row := x.rows.find(x.state.Conversations, at.Handle); row != nil && x.where.Matches(x.state, row) {
			return *row, true
		}
	}
	return Conversation{}, false
}

func (x *ActivityIterator) isAfter(a, b ActivityPosition) bool {
	if x.descending {
		return a.Compare(b) < 0
	}
	return a.Compare(b) > 0
}

// An activityRange is a range of the activity index: a team's assigned or unassigned conversations or,
// with team 0, the global or unclaimed range.
type activityRange struct {
	team     TeamHandle
	assigned bool
	head     ActivityPosition
	known    bool
	ended    bool
}

// nextPosition returns the first key after the current position, across all sources.
func (x *ActivityIterator) nextPosition() (best ActivityPosition, found bool) {
	for i := range x.sources {
		source := &x.sources[i]
		if !source.ended && (!source.known || !x.isAfter(source.head, x.at)) {
			x.steps++
			x.advance(source)
		}
		if !source.ended && (!found || x.isAfter(best, source.head)) {
			best, found = source.head, true
		}
	}
	return best, found
}

func (x *ActivityIterator) advance(source *activityRange) {
	index := x.state.Conversations.ByActivity
	from := ActivityKey{source.team, source.assigned, x.at.Ms, x.at.Handle}
	keys := index.From(from)
	if x.descending {
		keys = index.Descend(from)
	}
	source.known, source.ended = true, true
	for key := range keys {
		if key == from {
			continue // skip the current position
		}
		source.head = ActivityPosition{key.Ms, key.Handle}
		source.ended = key.Team != source.team || key.Assigned != source.assigned
		return
	}
}

// HitStepLimit reports whether the step limit was reached. A new list can continue after At.
func (x *ActivityIterator) HitStepLimit() bool {
	return !x.done && x.Collected == nil && x.steps >= x.maxSteps
}

// Position returns the position after which the list continues.
func (x *ActivityIterator) Position() ActivityPosition { return x.at }

// Steps returns the number of index lookups and row reads so far.
func (x *ActivityIterator) Steps() int { return x.steps }

// PriorityIterator iterates over conversations by priority, highest first, and then by age.
type PriorityIterator struct {
	state    *State
	where    ConversationFilter
	priority uint8
	rest     *ConversationIterator
	maxSteps int
	steps    int // used by earlier selections
	done     bool
}

// SelectByPriority returns the conversations that match w, highest priority first and then oldest
// first, starting after the given priority and handle. To start at the beginning, pass
// math.MaxUint8 and 0. most limits the number of steps.
func (s *State) SelectByPriority(w ConversationFilter, priority uint8, after ConversationHandle, limit int) *PriorityIterator {
	x := &PriorityIterator{state: s, where: w, maxSteps: limit}
	x.selectPriority(priority, after)
	return x
}

// selectPriority selects the conversations with the given priority, or with the next lower priority in
// use.
func (x *PriorityIterator) selectPriority(priority uint8, after ConversationHandle) {
	x.steps++
	key, ok := First(x.state.Conversations.Marks.Descend(PhaseKey{markFlags, conversationPhase(maxFlagsAtPriority(priority)), math.MaxUint64}))
	found := uint8(0)
	if ok && key.Owner == markFlags {
		found = conversationFlags(key.Phase).priority()
	}
	if found != priority {
		after = 0
	}
	w := x.where
	w.Priority = IntersectValues(w.Priority, NewValueSetFilter(found))
	x.priority = found
	x.rest = x.state.SelectConversations(w, after, false, max(x.maxSteps-x.steps, 1))
}

// Next returns the next conversation, or false at the end or when the step limit is reached.
func (x *PriorityIterator) Next() (Conversation, bool) {
	for {
		row, ok := x.rest.Next()
		switch {
		case ok:
			return row, true
		case x.rest.HitStepLimit():
			return row, false
		case x.priority == 0:
			x.done = true
			return row, false
		}
		x.steps += x.rest.steps
		x.selectPriority(x.priority-1, 0)
	}
}

// HitStepLimit reports whether the step limit was reached. A new list can continue after At.
func (x *PriorityIterator) HitStepLimit() bool { return !x.done && x.rest.HitStepLimit() }

// Position returns the position after which the list continues.
func (x *PriorityIterator) Position() (priority uint8, handle ConversationHandle) {
	return x.priority, x.rest.at
}

// Steps returns the number of index lookups and row reads so far.
func (x *PriorityIterator) Steps() int { return x.steps + x.rest.steps }
