package report

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A measure sums waits by team, inbox, agent, hour of the week and day. Groups are indexes into
// one list.
type measure struct {
	Question
	clock   clock
	targets targets
	groups  []Figures
	teams   map[store.TeamHandle]uint32
	inboxes map[store.InboxHandle]uint32
	agents  map[store.AgentHandle]uint32 // the number of each agent's place
	// The day groups, and the last lookup, which consecutive waits usually share.
	quarter   int64
	hour, day uint32
	days      map[time.Time]uint32 // by noon of the day

	places  []place
	samples [spanCount][]uint64 // seconds in the high bits, the number of a place in the low bits
	waiting []Waiting
}

// A place lists the groups that a wait counts for. noGroup ends the list early.
type place [5]uint32

const (
	noGroup   = 0
	allGroup  = 1
	hoursAt   = 2 // index of the first hour group; the week starts on Monday
	weekHours = 7 * 24

	quarterMs = 15 * 60 * 1000 // granularity of time zone offsets
)

// The spans of Figures.
const (
	waited = iota
	replied
	repliedLater
	resolved
	toLead
	abandoned
	spanCount
)

func (f *Figures) span(which int) *Span {
	return [spanCount]*Span{&f.Waited, &f.Replied, &f.RepliedLater, &f.Resolved, &f.ToLead, &f.Abandoned}[which]
}

func newMeasure(s *store.State, q Question) *measure {
	return &measure{
		Question: q, clock: clock{state: s, handle: q.Clock, nowMs: q.NowMs, hours: map[store.InboxHandle]openings{}}, targets: newTargets(s),
		groups: make([]Figures, hoursAt+weekHours),
		teams:  map[store.TeamHandle]uint32{}, inboxes: map[store.InboxHandle]uint32{}, agents: map[store.AgentHandle]uint32{},
		quarter: -1, days: map[time.Time]uint32{},
	}
}

// groupOf returns the index of a group, creating the group if needed.
func groupOf[K comparable](m *measure, groups map[K]uint32, key K) uint32 {
	at, known := groups[key]
	if !known {
		at = m.newGroup()
		groups[key] = at
	}
	return at
}

func (m *measure) newGroup() uint32 {
	m.groups = append(m.groups, Figures{})
	return uint32(len(m.groups) - 1)
}

func (m *measure) newPlace(p place) uint32 {
	m.places = append(m.places, p)
	return uint32(len(m.places) - 1)
}

// placeOf returns the number of the place of a wait that began at ms.
func (m *measure) placeOf(from source, ms int64) uint32 {
	p := m.besideTeams(from.inbox, ms)
	return m.newPlace(place{groupOf(m, m.teams, from.team), p[0], p[1], p[2], p[3]})
}

// besideTeams returns the groups of a wait that began at ms, other than its team.
func (m *measure) besideTeams(inbox store.InboxHandle, ms int64) place {
	if quarter := ms / quarterMs; quarter != m.quarter {
		t := time.UnixMilli(ms).In(m.Zone)
		m.quarter, m.hour = quarter, hoursAt+uint32((int(t.Weekday())+6)%7*24+t.Hour())
		m.day = groupOf(m, m.days, time.Date(t.Year(), t.Month(), t.Day(), 12, 0, 0, 0, time.UTC))
	}
	p := place{allGroup, m.hour, m.day}
	if inbox != 0 {
		p[3] = groupOf(m, m.inboxes, inbox)
	}
	return p
}

// placeOfAgent returns the number of an agent's place, or false if there is no agent or figures
// per agent are off.
func (m *measure) placeOfAgent(agent store.AgentHandle) (uint32, bool) {
	if agent == 0 || !m.PerAgent {
		return 0, false
	}
	at, known := m.agents[agent]
	if !known {
		at = m.newPlace(place{m.newGroup()})
		m.agents[agent] = at
	}
	return at, true
}

// each calls do with the figures of every group of a place.
func (m *measure) each(at uint32, do func(*Figures)) {
	for _, g := range m.places[at] {
		if g == noGroup {
			return
		}
		do(&m.groups[g])
	}
}

// sample adds a period to a span. An open period counts with its length so far.
func (m *measure) sample(which int, at uint32, inbox store.InboxHandle, s stretch) {
	m.sampleTime(which, at, m.clock.elapsedMs(inbox, s), s.over())
}

func (m *measure) sampleTime(which int, at uint32, ms int64, over bool) {
	seconds := min(ms/1000, math.MaxUint32)
	m.samples[which] = append(m.samples[which], uint64(seconds)<<32|uint64(at))
	m.each(at, func(f *Figures) {
		span := f.span(which)
		if span.Sum += seconds; !over {
			span.Ongoing++
		} else if span.Count++; ms <= m.WithinMs {
			span.Within++
		}
	})
}

// sampleAnswer adds a wait for a reply, and credits it to the agent who replied or, if it is
// open, to the assignee.
func (m *measure) sampleAnswer(which int, at uint32, c *aCase, wait answer) {
	m.sample(which, at, c.inbox, wait.stretch)
	if !wait.over() {
		wait = c.credited(wait.stretch, c.assignee)
	}
	if own, ok := m.placeOfAgent(wait.by); ok {
		m.sample(which, own, c.inbox, stretch{wait.byFromMs, wait.toMs})
	}
}

// sampleTransferred adds the wait for an assignee of a case that changed teams. Each team gets the
// part that passed in it, and the other groups get the sum.
func (m *measure) sampleTransferred(c *aCase, wait stretch) {
	spentMs, sumMs := map[store.TeamHandle]int64{}, int64(0)
	for team, part := range c.partsOf(wait) {
		if m.Counts(c.inbox, team) {
			ms := m.clock.elapsedMs(c.inbox, part)
			spentMs[team], sumMs = spentMs[team]+ms, sumMs+ms
		}
	}
	for team, ms := range spentMs {
		m.sampleTime(waited, m.newPlace(place{groupOf(m, m.teams, team)}), ms, wait.over() || team != c.now.team)
	}
	if len(spentMs) > 0 {
		m.sampleTime(waited, m.newPlace(m.besideTeams(c.inbox, c.cameMs)), sumMs, wait.over() || !m.Counts(c.inbox, c.now.team))
	}
}

func (m *measure) addCase(s *store.State, c *aCase) {
	from, waiting := c.row(m.NowMs), c.waiting(s)
	wait, waits := c.waited, c.waited.over()
	if waiting != nil {
		wait, waits = stretch{fromMs: max(c.waited.fromMs, c.assigneeMs)}, true
		if m.Counts(c.now.inbox, c.now.team) {
			m.waiting = append(m.waiting, Waiting{c.handle, waiting.Assignment.SinceMs})
		}
	}
	if waits && len(c.left) > 0 {
		m.sampleTransferred(c, wait)
	}
	if !m.Counts(from.inbox, from.team) {
		return
	}
	at, aside := m.placeOf(from, c.cameMs), c.aside(waiting != nil)
	if m.each(at, func(f *Figures) { f.count(c, aside) }); aside {
		return
	}
	if waits && len(c.left) == 0 {
		m.sample(waited, at, c.inbox, wait)
	}
	m.addEnds(at, c)
}

// addEnds adds the first reply and the close of a case that needed a person.
func (m *measure) addEnds(at uint32, c *aCase) {
	if own, ok := m.placeOfAgent(cmp.Or(c.replied.by, c.assignee)); ok {
		m.each(own, func(f *Figures) { f.Came++ })
	}
	if c.replied.over() || !c.closed() {
		m.sampleAnswer(replied, at, c, c.replied)
		if c.lead() {
			m.sampleAnswer(toLead, at, c, c.replied)
		}
	}
	if c.isAbandoned() {
		m.sample(abandoned, at, c.inbox, c.abandoned)
	} else if c.closed() && !c.lead() {
		m.sample(resolved, at, c.inbox, c.resolved)
		if own, ok := m.placeOfAgent(c.assignee); ok {
			m.sample(resolved, own, c.inbox, c.resolved)
		}
	}
}

// count adds a case to the counts that are not part of a span.
func (f *Figures) count(c *aCase, aside bool) {
	f.Came++
	if c.lead() {
		f.Leads++
	}
	if c.returning {
		f.Returning++
	}
	if aside {
		f.Pending++
		return
	}
	if c.closed() && !c.waited.over() {
		f.Unassigned++
	}
	if c.closed() && !c.replied.over() {
		f.Silent++
	}
}

func (m *measure) addOutcome(o outcome, c *aCase) {
	add := func(f *Figures) { f.Level.add(o, m.targets.of(o.source)) }
	m.each(m.placeOf(c.row(m.NowMs), c.cameMs), add)
	if own, ok := m.placeOfAgent(o.agent); ok {
		m.each(own, add)
	}
}

// rank computes the percentiles of one span for all groups from a single sort.
func (m *measure) rank(which int) {
	m.samples[which] = sortedBySeconds(m.samples[which])
	passed, next := make([]int, len(m.groups)), make([]int, len(m.groups))
	for g := range m.groups {
		next[g] = m.groups[g].span(which).reach(0, 0)
	}
	for _, sample := range m.samples[which] {
		for _, g := range m.places[uint32(sample)] {
			if passed[g]++; passed[g] == next[g] {
				next[g] = m.groups[g].span(which).reach(passed[g], int(sample>>32))
			}
		}
	}
}

// sortedBySeconds is a radix sort on the high half of the samples. It takes linear time, and may
// reuse the slice.
func sortedBySeconds(samples []uint64) []uint64 {
	const digitBits, digits = 11, 1 << 11
	spare := make([]uint64, len(samples))
	for shift := 32; shift < 64; shift += digitBits {
		var next [digits + 1]int
		for _, sample := range samples {
			next[sample>>shift%digits+1]++
		}
		for digit := range digits {
			next[digit+1] += next[digit]
		}
		for _, sample := range samples {
			digit := sample >> shift % digits
			spare[next[digit]] = sample
			next[digit]++
		}
		samples, spare = spare, samples
	}
	return samples
}

// reach records the group's nth smallest time and returns the next rank needed.
func (s *Span) reach(n, seconds int) (next int) {
	size := s.Count + s.Ongoing
	for _, figure := range []struct {
		rank int
		is   *int
	}{{(size + 1) / 2, &s.Median}, {(95*size + 99) / 100, &s.P95}, {size, &s.Longest}} {
		if figure.rank > n {
			return figure.rank
		}
		if figure.rank == n {
			*figure.is = seconds
		}
	}
	return 0
}

func (m *measure) times() Times {
	for which := range spanCount {
		m.rank(which)
	}
	t := Times{All: m.groups[allGroup]}
	for _, team := range slices.Sorted(maps.Keys(m.teams)) {
		t.Teams = append(t.Teams, TeamTimes{team, m.groups[m.teams[team]]})
	}
	for _, inbox := range slices.Sorted(maps.Keys(m.inboxes)) {
		t.Inboxes = append(t.Inboxes, InboxTimes{inbox, m.groups[m.inboxes[inbox]]})
	}
	for _, agent := range slices.Sorted(maps.Keys(m.agents)) {
		t.Agents = append(t.Agents, AgentTimes{agent, m.groups[m.places[m.agents[agent]][0]]})
	}
	for i := range weekHours {
		if f := m.groups[hoursAt+i]; f != (Figures{}) {
			t.Hours = append(t.Hours, HourTimes{time.Weekday((i/24 + 1) % 7), i % 24, f})
		}
	}
	for _, noon := range slices.SortedFunc(maps.Keys(m.days), time.Time.Compare) {
		t.Days = append(t.Days, DayTimes{noon, m.groups[m.days[noon]]})
	}
	slices.SortStableFunc(m.waiting, func(a, b Waiting) int { return cmp.Compare(a.SinceMs, b.SinceMs) })
	t.Waiting = m.waiting[:min(len(m.waiting), mostWaiting)]
	return t
}
