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
	return max(c.OpenedMs, c.Talk.InboundMs, c.Talk.OutboundMs, c.Assignment.SinceMs, c.ClosedMs)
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

// A Recent iterates over matching conversations by last activity, ascending or descending. It is
// single-use and not safe for concurrent use.
type Recent struct {
	state      *State
	where      Where
	descending bool
	at         Moment
	Collected  []Conversation // nil: scan the activity index
	sources    []activityRange
	maxSteps   int
	steps      int
	done       bool
	rows       conversationDecoder
}

// A Moment is a position in the order of last activity.
type Moment struct {
	Ms     int64
	Handle ConversationHandle
}

// Compare orders positions by time, then by handle.
func (m Moment) Compare(other Moment) int {
	return cmp.Or(cmp.Compare(m.Ms, other.Ms), cmp.Compare(m.Handle, other.Handle))
}

// FirstMoment sorts before every other Moment, and LastMoment after.
var (
	FirstMoment = Moment{math.MinInt64, 0}
	LastMoment  = Moment{math.MaxInt64, math.MaxUint64}
)

// SelectRecent returns the conversations that match w, starting after the given position. As with
// Select, most limits the number of steps.
func SelectRecent(s *State, w Where, after Moment, descending bool, limit int) *Recent {
	x := &Recent{state: s, where: w, descending: descending, at: after, maxSteps: limit}
	if x.collectMatches() {
		return x
	}
	x.sources = x.indexRanges()
	x.maxSteps += x.steps
	return x
}

// indexRanges returns index ranges that together cover every match.
func (x *Recent) indexRanges() (sources []activityRange) {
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
func (x *Recent) collectMatches() bool {
	start := ConversationHandle(0)
	all := Select(x.state, x.where, start, false, x.maxSteps)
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
	if x.steps = all.steps; all.Cut() {
		return false
	}
	slices.SortFunc(list, func(a, b Conversation) int {
		if x.descending {
			a, b = b, a
		}
		return a.Moment().Compare(b.Moment())
	})
	x.Collected = list
	return true
}

// Moment returns the conversation's position in lists that are sorted by activity.
func (c *Conversation) Moment() Moment { return Moment{c.ActivityMs(), c.Handle} }

// Next returns the next conversation, or false at the end or when the step limit is reached.
func (x *Recent) Next() (Conversation, bool) {
	for x.Collected != nil {
		if len(x.Collected) == 0 {
			x.done = true
			return Conversation{}, false
		}
		row := x.Collected[0]
		x.Collected = x.Collected[1:]
		if x.isAfter(row.Moment(), x.at) {
			x.at = row.Moment()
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
		if row := x.rows.find(x.state.Conversations, at.Handle); row != nil && x.where.Keeps(x.state, row) {
			return *row, true
		}
	}
	return Conversation{}, false
}

func (x *Recent) isAfter(a, b Moment) bool {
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
	head     Moment
	known    bool
	ended    bool
}

// nextPosition returns the first key after the current position, across all sources.
func (x *Recent) nextPosition() (best Moment, found bool) {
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

func (x *Recent) advance(source *activityRange) {
	index := x.state.Conversations.Pulses
	from := ActivityKey{source.team, source.assigned, x.at.Ms, x.at.Handle}
	keys := index.From(from)
	if x.descending {
		keys = index.Back(from)
	}
	source.known, source.ended = true, true
	for key := range keys {
		if key == from {
			continue // skip the current position
		}
		source.head = Moment{key.Ms, key.Handle}
		source.ended = key.Team != source.team || key.Assigned != source.assigned
		return
	}
}

// Cut reports whether the step limit was reached. A new list can continue after At.
func (x *Recent) Cut() bool { return !x.done && x.Collected == nil && x.steps >= x.maxSteps }

// At returns the position after which the list continues.
func (x *Recent) At() Moment { return x.at }

// Steps returns the number of index lookups and row reads so far.
func (x *Recent) Steps() int { return x.steps }

// Urgent iterates over conversations by priority, highest first, and then by age.
type Urgent struct {
	state    *State
	where    Where
	priority uint8
	rest     *Selection
	maxSteps int
	steps    int // used by earlier selections
	done     bool
}

// SelectUrgent returns the conversations that match w, highest priority first and then oldest
// first, starting after the given priority and handle. To start at the beginning, pass
// math.MaxUint8 and 0. most limits the number of steps.
func SelectUrgent(s *State, w Where, priority uint8, after ConversationHandle, limit int) *Urgent {
	x := &Urgent{state: s, where: w, maxSteps: limit}
	x.selectPriority(priority, after)
	return x
}

// selectPriority selects the conversations with the given priority, or with the next lower priority in
// use.
func (x *Urgent) selectPriority(priority uint8, after ConversationHandle) {
	x.steps++
	key, ok := First(x.state.Conversations.Marks.Back(PhaseKey{markFlags, conversationPhase(maxFlagsAtPriority(priority)), math.MaxUint64}))
	found := uint8(0)
	if ok && key.Owner == markFlags {
		found = conversationFlags(key.Phase).priority()
	}
	if found != priority {
		after = 0
	}
	w := x.where
	w.Priority = w.Priority.And(OneOf(found))
	x.priority = found
	x.rest = Select(x.state, w, after, false, max(x.maxSteps-x.steps, 1))
}

// Next returns the next conversation, or false at the end or when the step limit is reached.
func (x *Urgent) Next() (Conversation, bool) {
	for {
		row, ok := x.rest.Next()
		switch {
		case ok:
			return row, true
		case x.rest.Cut():
			return row, false
		case x.priority == 0:
			x.done = true
			return row, false
		}
		x.steps += x.rest.steps
		x.selectPriority(x.priority-1, 0)
	}
}

// Cut reports whether the step limit was reached. A new list can continue after At.
func (x *Urgent) Cut() bool { return !x.done && x.rest.Cut() }

// At returns the position after which the list continues.
func (x *Urgent) At() (priority uint8, handle ConversationHandle) { return x.priority, x.rest.at }

// Steps returns the number of index lookups and row reads so far.
func (x *Urgent) Steps() int { return x.steps + x.rest.steps }
