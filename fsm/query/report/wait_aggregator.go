package report

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A waitAggregator sums waits by team, inbox, agent, hour of the week and day. Groups are indexes into
// one list.
type waitAggregator struct {
	WaitQuery
	clock    businessClock
	targets  serviceLevelTargetCache
	measured measuredInboxes
	groups   []Figures
	teams    map[store.TeamHandle]uint32
	inboxes  map[store.InboxHandle]uint32
	agents   map[store.AgentHandle]uint32 // the number of each agent's place
	// The day groups, and the last lookup, which consecutive waits usually share.
	quarter   int64
	hour, day uint32
	days      map[time.Time]uint32 // by noon of the day

	groupSets []waitGroupSet
	samples   [spanCount][]uint64 // seconds in the high bits, the number of a place in the low bits
	waiting   []WaitingConversation
}

// A waitGroupSet lists the groups that a wait counts for. noGroup ends the list early.
type waitGroupSet [5]uint32

const (
	noGroup        = 0
	allGroup       = 1
	firstHourGroup = 2 // index of the first hour group; the week starts on Monday
	weekHours      = 7 * 24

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
	afterHandoff
	spanCount
)

func (f *Figures) span(which int) *DurationStats {
	return [spanCount]*DurationStats{&f.Waited, &f.Replied, &f.RepliedLater, &f.Resolved, &f.ToLead, &f.Abandoned, &f.Bot.Replied}[which]
}

func newWaitAggregator(s *store.State, q WaitQuery) *waitAggregator {
	return &waitAggregator{
		WaitQuery: q, clock: businessClock{state: s, handle: q.Clock, nowMs: q.NowMs, hours: map[store.InboxHandle]openings{}}, targets: newServiceLevelTargetCache(s),
		groups: make([]Figures, firstHourGroup+weekHours),
		teams:  map[store.TeamHandle]uint32{}, inboxes: map[store.InboxHandle]uint32{}, agents: map[store.AgentHandle]uint32{},
		quarter: -1, days: map[time.Time]uint32{}, measured: newMeasuredInboxes(s),
	}
}

// groupOf returns the index of a group, creating the group if needed.
func groupOf[K comparable](m *waitAggregator, groups map[K]uint32, key K) uint32 {
	at, known := groups[key]
	if !known {
		at = m.newGroup()
		groups[key] = at
	}
	return at
}

func (m *waitAggregator) newGroup() uint32 {
	m.groups = append(m.groups, Figures{})
	return uint32(len(m.groups) - 1)
}

func (m *waitAggregator) newGroupSet(p waitGroupSet) uint32 {
	m.groupSets = append(m.groupSets, p)
	return uint32(len(m.groupSets) - 1)
}

// groupSetOf returns the number of the place of a wait that began at ms.
func (m *waitAggregator) groupSetOf(from inboxTeam, ms int64) uint32 {
	p := m.groupsExceptTeam(from.inbox, ms)
	return m.newGroupSet(waitGroupSet{groupOf(m, m.teams, from.team), p[0], p[1], p[2], p[3]})
}

// groupsExceptTeam returns the groups of a wait that began at ms, other than its team.
func (m *waitAggregator) groupsExceptTeam(inbox store.InboxHandle, ms int64) waitGroupSet {
	if quarter := ms / quarterMs; quarter != m.quarter {
		t := time.UnixMilli(ms).In(m.Zone)
		m.quarter, m.hour = quarter, firstHourGroup+uint32((int(t.Weekday())+6)%7*24+t.Hour())
		m.day = groupOf(m, m.days, time.Date(t.Year(), t.Month(), t.Day(), 12, 0, 0, 0, time.UTC))
	}
	p := waitGroupSet{allGroup, m.hour, m.day}
	if inbox != 0 {
		p[3] = groupOf(m, m.inboxes, inbox)
	}
	return p
}

// groupSetOfAgent returns the number of an agent's place, or false if there is no agent or figures
// per agent are off.
func (m *waitAggregator) groupSetOfAgent(agent store.AgentHandle) (uint32, bool) {
	if agent == 0 || !m.PerAgent {
		return 0, false
	}
	at, known := m.agents[agent]
	if !known {
		at = m.newGroupSet(waitGroupSet{m.newGroup()})
		m.agents[agent] = at
	}
	return at, true
}

// eachGroup calls do with the figures of every group of a place.
func (m *waitAggregator) eachGroup(at uint32, do func(*Figures)) {
	for _, g := range m.groupSets[at] {
		if g == noGroup {
			return
		}
		do(&m.groups[g])
	}
}

// addSample adds a period to a span. An open period counts with its length so far.
func (m *waitAggregator) addSample(which int, at uint32, inbox store.InboxHandle, s interval) {
	m.addDurationSample(which, at, m.clock.elapsedMs(inbox, s), s.hasEnded())
}

func (m *waitAggregator) addDurationSample(which int, at uint32, ms int64, over bool) {
	seconds := min(ms/1000, math.MaxUint32)
	m.samples[which] = append(m.samples[which], uint64(seconds)<<32|uint64(at))
	m.eachGroup(at, func(f *Figures) {
		span := f.span(which)
		if span.Sum += seconds; !over {
			span.Ongoing++
		} else if span.Count++; ms <= m.WithinMs {
			span.Within++
		}
	})
}

// addReplySample adds a wait for a reply, and credits it to the agent who replied or, if it is
// open, to the assignee.
func (m *waitAggregator) addReplySample(which int, at uint32, c *supportCase, wait replyWait) {
	m.addSample(which, at, c.inbox, wait.interval)
	if wait.selfReported && which != toLead { // a lead is also in replied
		m.countForGroupsAndAgent(at, wait.by, func(f *Figures) { f.SelfReported++ })
	}
	if !wait.hasEnded() {
		wait = c.waitCreditedTo(wait.interval, c.assignee)
	}
	if own, ok := m.groupSetOfAgent(wait.by); ok {
		m.addSample(which, own, c.inbox, interval{wait.byFromMs, wait.toMs})
	}
}

func (m *waitAggregator) addLaterReply(c *supportCase, wait laterReplyWait) {
	if wait.hasEnded() || m.measured.has(wait.inbox) {
		m.addReplySample(repliedLater, m.groupSetOf(wait.inboxTeam, wait.fromMs), c, wait.replyWait)
	}
}

func (m *waitAggregator) countForGroupsAndAgent(at uint32, by store.AgentHandle, count func(*Figures)) {
	m.eachGroup(at, count)
	if own, ok := m.groupSetOfAgent(by); ok {
		m.eachGroup(own, count)
	}
}

// addTransferredSample adds the wait for an assignee of a case that changed teams. Each team gets the
// part that passed in it, and the other groups get the sum.
func (m *waitAggregator) addTransferredSample(c *supportCase, wait interval) {
	spentMs, sumMs := map[store.TeamHandle]int64{}, int64(0)
	for team, part := range c.splitByTeam(wait) {
		if m.Counts(c.inbox, team) {
			ms := m.clock.elapsedMs(c.inbox, part)
			spentMs[team], sumMs = spentMs[team]+ms, sumMs+ms
		}
	}
	for team, ms := range spentMs {
		m.addDurationSample(waited, m.newGroupSet(waitGroupSet{groupOf(m, m.teams, team)}), ms, wait.hasEnded() || team != c.current.team)
	}
	if len(spentMs) > 0 {
		m.addDurationSample(waited, m.newGroupSet(m.groupsExceptTeam(c.inbox, c.arrivedMs)), sumMs, wait.hasEnded() || !m.Counts(c.inbox, c.current.team))
	}
}

func (m *waitAggregator) addCase(s *store.State, c *supportCase) {
	hasChangedTeam := len(c.readRare().formerTeams) > 0
	if !hasChangedTeam && c.inbox == c.current.inbox && !m.Counts(c.inbox, c.current.team) {
		return // saves reading the conversations of other teams
	}
	from, waiting := c.attributedTo(m.NowMs), c.waitingConversation(s)
	wait, waits := c.waited, c.waited.hasEnded()
	if waiting != nil {
		wait, waits = interval{fromMs: max(c.waited.fromMs, c.assigneeMs)}, true
		if m.Counts(c.current.inbox, c.current.team) {
			m.waiting = append(m.waiting, WaitingConversation{c.handle, waiting.Assignment.SinceMs})
		}
	}
	if waits && hasChangedTeam {
		m.addTransferredSample(c, wait)
	}
	if !m.Counts(from.inbox, from.team) {
		return
	}
	at, setAside := m.groupSetOf(from, c.arrivedMs), c.isUnassignedAndNotWaiting(waiting != nil)
	m.eachGroup(at, func(f *Figures) { f.countCase(c, setAside) })
	m.addBotOutcome(s, at, c, setAside)
	if setAside {
		return
	}
	if waits && !hasChangedTeam {
		m.addSample(waited, at, c.inbox, wait)
	}
	m.addReplyAndClose(at, c)
}

// addBotOutcome counts a handoff unless it went back to the bot before any person had the case. Where messages are not
// reported, a missing answer says nothing, so the bot is credited.
func (m *waitAggregator) addBotOutcome(s *store.State, at uint32, c *supportCase, setAside bool) {
	isClosedByBot := setAside && c.isClosed()
	switch {
	case isClosedByBot && (c.botAnswered || !s.SeesRepliesIn(s.Inboxes.Find(c.inbox))):
		m.eachGroup(at, func(f *Figures) { f.Bot.Resolved++ })
	case isClosedByBot:
		m.eachGroup(at, func(f *Figures) { f.Bot.Unanswered++ })
	case c.handedOff && !(setAside && c.pending):
		m.eachGroup(at, func(f *Figures) { f.Bot.HandedOff++ })
	}
}

// addReplyAndClose adds the first reply and the close of a case that needed a person.
func (m *waitAggregator) addReplyAndClose(at uint32, c *supportCase) {
	if own, ok := m.groupSetOfAgent(cmp.Or(c.replied.by, c.assignee)); ok {
		m.eachGroup(own, func(f *Figures) { f.Arrived++ })
	}
	isUnmeasured := m.measured.lacksReplyOf(c)
	switch {
	case isUnmeasured:
		m.countForGroupsAndAgent(at, c.assignee, func(f *Figures) { f.NotMeasured++ })
	case c.replied.hasEnded() || !c.isClosed():
		m.addReplySample(replied, at, c, c.replied)
		if c.handedOff {
			m.addSample(afterHandoff, at, c.inbox, c.replied.interval)
		}
		if c.isLead() {
			m.addReplySample(toLead, at, c, c.replied)
		}
	default:
		m.eachGroup(at, func(f *Figures) { f.Silent++ })
	}
	if isUnmeasured && c.closedInactive {
		return // the time would only repeat the inbox's setting
	}
	if c.isAbandoned() {
		m.addSample(abandoned, at, c.inbox, c.rare.abandoned)
	} else if c.isClosed() && !c.isStandaloneLead() {
		m.addSample(resolved, at, c.inbox, c.resolved)
		if own, ok := m.groupSetOfAgent(c.assignee); ok {
			m.addSample(resolved, own, c.inbox, c.resolved)
		}
	}
}

// countCase adds a case to the counts that are not part of a span.
func (f *Figures) countCase(c *supportCase, setAside bool) {
	f.Arrived++
	if c.isLead() {
		f.Leads++
	}
	if c.returning {
		f.Returning++
	}
	switch {
	case setAside && c.isClosed():
		f.ClosedBeforeHandoff++
	case setAside:
		f.Pending++
	case c.isClosed() && !c.waited.hasEnded():
		f.Unassigned++
	}
}

func (m *waitAggregator) addOutcome(o slaOutcome, c *supportCase) {
	var one ServiceLevelStats
	one.add(o, m.targets.percentFor(o.inboxTeam))
	one = m.measured.countedLevel(c.attributedTo(o.ms).inbox, one)
	add := func(f *Figures) { f.Level = f.Level.plus(one, 1) }
	m.eachGroup(m.groupSetOf(c.attributedTo(m.NowMs), c.arrivedMs), add)
	if own, ok := m.groupSetOfAgent(o.agent); ok {
		m.eachGroup(own, add)
	}
}

// computePercentiles computes the percentiles of one span for all groups from a single sort.
func (m *waitAggregator) computePercentiles(which int) {
	m.samples[which] = sortedBySeconds(m.samples[which])
	passed, next := make([]int, len(m.groups)), make([]int, len(m.groups))
	for g := range m.groups {
		next[g] = m.groups[g].span(which).recordRank(0, 0)
	}
	for _, sample := range m.samples[which] {
		for _, g := range m.groupSets[uint32(sample)] {
			if passed[g]++; passed[g] == next[g] {
				next[g] = m.groups[g].span(which).recordRank(passed[g], int(sample>>32))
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

// recordRank records the group's nth smallest time and returns the next rank needed.
func (s *DurationStats) recordRank(n, seconds int) (next int) {
	size := s.Count + s.Ongoing
	lowerMiddle, upperMiddle, p95 := (size+1)/2, size/2+1, (95*size+99)/100
	if n == lowerMiddle {
		s.Median = seconds
	}
	if n == upperMiddle {
		s.Median = (s.Median + seconds + 1) / 2
	}
	if n == p95 {
		s.P95 = seconds
	}
	s.Longest = seconds
	for _, rank := range []int{lowerMiddle, upperMiddle, p95, size} {
		if rank > n {
			return rank
		}
	}
	return 0
}

func (m *waitAggregator) buildReport() WaitReport {
	for which := range spanCount {
		m.computePercentiles(which)
	}
	t := WaitReport{All: m.groups[allGroup]}
	for _, team := range slices.Sorted(maps.Keys(m.teams)) {
		t.Teams = append(t.Teams, TeamWaitTimes{team, m.groups[m.teams[team]]})
	}
	for _, inbox := range slices.Sorted(maps.Keys(m.inboxes)) {
		t.Inboxes = append(t.Inboxes, InboxWaitTimes{inbox, m.groups[m.inboxes[inbox]]})
	}
	for _, agent := range slices.Sorted(maps.Keys(m.agents)) {
		t.Agents = append(t.Agents, AgentWaitTimes{agent, m.groups[m.groupSets[m.agents[agent]][0]]})
	}
	for i := range weekHours {
		if f := m.groups[firstHourGroup+i]; f != (Figures{}) {
			t.Hours = append(t.Hours, HourWaitTimes{time.Weekday((i/24 + 1) % 7), i % 24, f})
		}
	}
	for _, noon := range slices.SortedFunc(maps.Keys(m.days), time.Time.Compare) {
		t.Days = append(t.Days, DayWaitTimes{noon, m.groups[m.days[noon]]})
	}
	slices.SortStableFunc(m.waiting, func(a, b WaitingConversation) int { return cmp.Compare(a.SinceMs, b.SinceMs) })
	t.Waiting = m.waiting[:min(len(m.waiting), maxWaitingListed)]
	return t
}
