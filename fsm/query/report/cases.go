package report

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A case is one customer request. It starts with an inbound conversation or a lead, with the
// reply to an outbound conversation, or with a message that reopens a closed conversation.

// cases holds the customers' waits.
//
// Invariant: list, laters and outcomes are in time order.
type cases struct {
	list     []aCase
	laters   []later
	outcomes []outcome
	threads  []thread // in handle order

	// Cases and laters are referred to by number, from 1. These are the counts of forgotten ones.
	casesGone, latersGone int

	silentSeq uint64 // the command that last opened a conversation without a customer's message
}

// A thread links a conversation to its latest case.
type thread struct {
	handle  store.ConversationHandle
	sinceMs int64
	number  int               // 0: an outbound conversation without a reply
	person  store.AgentHandle // who has it while number is 0
}

// A source is the inbox and team that a figure counts for.
type source struct {
	inbox store.InboxHandle // 0: a lead
	team  store.TeamHandle
}

// A stretch is a period. toMs is 0 while it is open.
type stretch struct{ fromMs, toMs int64 }

func (s stretch) over() bool { return s.toMs != 0 }

// An answer is a wait for a reply.
type answer struct {
	stretch
	by       store.AgentHandle // who replied; 0: unknown, or no one has yet
	byFromMs int64             // when the wait became that agent's
}

// An aCase holds the times of one case.
type aCase struct {
	handle   store.ConversationHandle
	cameMs   int64
	inbox    store.InboxHandle // of arrival; 0: a lead
	left     []stay            // the teams that had it before, in time order
	now      source            // the current inbox and team
	waited   stretch           // until the first assignment
	replied  answer            // until the first reply
	resolved stretch           // until the close

	judgedMs  int64   // of its first service level event; 0: none
	abandoned stretch // the wait that its latest close ended, if the customer left

	assignee   store.AgentHandle // the person who has it, or had it when it was closed
	assigneeMs int64             // when assignee last changed
	pending    bool              // assigned to a bot, or awaiting handoff
	keptOpen   bool              // a lead that its assignee answers by working it, not by getting it
	later      int               // number of the open wait for a later reply; 0: none
	returning  bool              // the case began when the customer wrote after a close
	closedMs   int64             // of the close that a reopening without a message undid
}

// A later is a wait for a reply after the first.
type later struct {
	answer
	source
	number    int  // of its case
	abandoned bool // closed without a reply
}

// An outcome records that a service level target was met or breached, or that a customer left.
type outcome struct {
	ms      int64
	source  // whose target applied
	agent   store.AgentHandle
	number  int // of its case
	met     bool
	leftSeq uint64 // the command that closed an abandoned case; 0: met or breached
}

func (c *aCase) lead() bool   { return c.inbox == 0 }
func (c *aCase) closed() bool { return c.resolved.over() }

// isAbandoned reports whether the customer left before anyone took the case.
func (c *aCase) isAbandoned() bool { return c.abandoned.over() && c.closed() && !c.waited.over() }

// aside reports whether the case has never been assigned to a person and does not wait for one,
// because it is pending, snoozed or with a bot.
func (c *aCase) aside(waits bool) bool {
	return !c.waited.over() && (c.pending || !waits && !c.closed())
}

// waiting returns the case's conversation if it waits for an assignee, for the first time or again,
// and otherwise nil.
func (c *aCase) waiting(s *store.State) *store.Conversation {
	if c.closed() || c.pending || c.assignee != 0 {
		return nil // saves reading the row
	}
	if row := s.Conversations.Find(c.handle); row != nil && store.AwaitsAgent(row) {
		return row
	}
	return nil
}

// begin restarts the open waits at ms, because the customer was not waiting for a person before.
func (c *aCase) begin(ms int64) {
	for _, s := range []*stretch{&c.waited, &c.replied.stretch} {
		if !s.over() {
			s.fromMs = ms
		}
	}
}

// credited returns the wait as it counts for an agent: from when they got the conversation, if
// they are its assignee and that was after the customer wrote.
func (c *aCase) credited(wait stretch, agent store.AgentHandle) answer {
	if agent == c.assignee {
		return answer{wait, agent, max(wait.fromMs, c.assigneeMs)}
	}
	return answer{wait, agent, wait.fromMs}
}

// note updates the cases from rec.
func (l *cases) note(rec *store.Record, staff staff) {
	if rec.Conversation == 0 {
		return
	}
	from := source{rec.Inbox, rec.Team}
	if rec.Event == store.ServiceLevelMet || rec.Event == store.ServiceLevelBreached {
		l.judge(rec)
		return
	}
	l.correct(rec)
	c, number := l.caseOf(rec)
	if c == nil {
		if at, known := l.threadAt(rec.Conversation); known && rec.Decision != nil {
			l.threads[at].person = staff.personOf(rec.Decision.Assignee)
		}
		return
	}
	c.move(from, rec.TimeMs)
	switch {
	case rec.Event == store.ConversationIsClosed:
		l.close(c, number, rec, staff)
		return // an unassignment on closing does not change who resolved it
	case rec.Event == store.ConversationReopened && c.closed():
		c.closedMs, c.resolved.toMs, c.assignee, c.assigneeMs = c.resolved.toMs, 0, 0, rec.TimeMs
		c.begin(rec.TimeMs)
	case rec.Event == store.MessageSent && !rec.Automatic, rec.Event == store.LeadWorked:
		l.reply(c, rec, staff)
	}
	if rec.Decision != nil {
		c.decided(rec, staff)
	}
	if customerWrote(rec) && c.replied.over() && c.later == 0 {
		l.laters = push(l.laters, later{answer: answer{stretch: stretch{fromMs: rec.TimeMs}}, source: from, number: number})
		c.later = l.latersGone + len(l.laters)
	}
}

// correct revises a case when a help desk's message shows what its previous record meant.
func (l *cases) correct(rec *store.Record) {
	if rec.Event == store.ConversationOpened && rec.MessageID == "" {
		l.silentSeq = rec.Seq
	}
	last := len(l.list) - 1
	if rec.Event == store.MessageSent && rec.Seq == l.silentSeq && last >= 0 && l.list[last].handle == rec.Conversation {
		at, _ := l.threadAt(rec.Conversation)
		l.threads[at].person = l.list[last].assignee
		l.list, l.threads[at].number = l.list[:last], 0 // an agent started the ticket, so no customer waits
	}
	if !rec.Returned {
		return
	}
	if at, known := l.threadAt(rec.Conversation); known {
		if c := l.numbered(l.threads[at].number); c != nil && c.closedMs != 0 {
			c.resolved.toMs = c.closedMs // the message starts a new case
		}
	}
}

func (l *cases) threadAt(handle store.ConversationHandle) (at int, known bool) {
	if at = len(l.threads); at == 0 || l.threads[at-1].handle < handle {
		return at, false
	}
	return slices.BinarySearchFunc(l.threads, handle, func(t thread, h store.ConversationHandle) int { return cmp.Compare(t.handle, h) })
}

// customerWrote reports whether rec is a customer's message in an existing conversation.
func customerWrote(rec *store.Record) bool {
	return rec.Event == store.MessageReceived && !rec.Automatic || rec.Event == store.ConversationReopened && rec.MessageID != ""
}

// caseOf returns the case that rec belongs to and its number, after starting one if rec does. It
// returns nil if there is none.
func (l *cases) caseOf(rec *store.Record) (*aCase, int) {
	at, known := l.threadAt(rec.Conversation)
	opens := rec.Event == store.ConversationOpened
	returns := rec.Event == store.ConversationReopened && customerWrote(rec) || rec.Returned
	if !known {
		if !opens && !returns {
			return nil, 0 // its opening has been forgotten
		}
		l.threads = push(l.threads, thread{})
		copy(l.threads[at+1:], l.threads[at:]) // nothing, unless an old conversation returns
		l.threads[at] = thread{handle: rec.Conversation, sinceMs: rec.TimeMs}
	}
	t := &l.threads[at]
	c := l.numbered(t.number)
	switch {
	case c != nil && (!returns || !c.closed()):
		return c, t.number
	case opens && rec.Decision != nil && rec.Decision.Cause == store.CauseOutbound, !opens && !customerWrote(rec):
		return nil, 0
	}
	start := stretch{fromMs: rec.TimeMs}
	l.list = push(l.list, aCase{handle: rec.Conversation, cameMs: rec.TimeMs, inbox: rec.Inbox,
		waited: start, replied: answer{stretch: start}, resolved: start, assigneeMs: rec.TimeMs, keptOpen: rec.Routing.KeepOpen,
		returning: returns && (c != nil || !known)})
	assigned := t.number == 0 && t.person != 0 && !returns && rec.Decision == nil // before the customer replied
	t.sinceMs, t.number = rec.TimeMs, l.casesGone+len(l.list)
	if c = l.numbered(t.number); assigned {
		c.assignee, c.waited.toMs = t.person, rec.TimeMs
	}
	return c, t.number
}

// numbered returns a case, or nil if it has been forgotten.
func (l *cases) numbered(number int) *aCase {
	if number <= l.casesGone {
		return nil
	}
	return &l.list[number-l.casesGone-1]
}

// endLater returns c's open wait for a later reply, or nil, and detaches it.
func (l *cases) endLater(c *aCase) *later {
	number := c.later
	if c.later = 0; number <= l.latersGone {
		return nil
	}
	return &l.laters[number-l.latersGone-1]
}

// judge records a service level event for the conversation's latest case.
func (l *cases) judge(rec *store.Record) {
	at, known := l.threadAt(rec.Conversation)
	if !known {
		return
	}
	number := l.threads[at].number
	if c := l.numbered(number); c != nil {
		c.judgedMs = cmp.Or(c.judgedMs, rec.TimeMs)
		l.outcomes = push(l.outcomes, outcome{ms: rec.TimeMs, source: source{rec.Inbox, rec.Team}, agent: rec.Agent, number: number, met: rec.Event == store.ServiceLevelMet})
	}
}

// close ends a case. The customer has left if they were still waiting for a person, unless an agent
// or a rule dismissed the conversation, as they do with spam.
func (l *cases) close(c *aCase, number int, rec *store.Record, staff staff) {
	c.resolved.toMs, c.abandoned = rec.TimeMs, stretch{}
	_, byAgent := staff.named[rec.Actor]
	if !c.waited.over() && !c.replied.over() && !c.pending && !c.lead() && !byAgent && !strings.HasPrefix(rec.Actor, "rule:") {
		c.abandoned = stretch{c.waited.fromMs, rec.TimeMs}
		l.outcomes = push(l.outcomes, outcome{ms: rec.TimeMs, source: c.now, number: number, leftSeq: rec.Seq})
	}
	if wait := l.endLater(c); wait != nil {
		wait.abandoned = true
	}
}

// reply ends the open wait for a reply, unless a bot wrote. As in fsm, a program is assumed to
// write for the assignee, or for the bot while the conversation is pending.
func (l *cases) reply(c *aCase, rec *store.Record, staff staff) {
	by, known := staff.named[rec.Actor]
	switch {
	case staff.bots[by], !known && c.pending:
		return
	case !known:
		by = c.assignee
	}
	if !c.replied.over() {
		if c.pending {
			c.replied.fromMs = rec.TimeMs
		}
		c.replied = c.credited(stretch{c.replied.fromMs, rec.TimeMs}, by)
	} else if wait := l.endLater(c); wait != nil {
		wait.answer = c.credited(stretch{wait.fromMs, rec.TimeMs}, by)
	}
}

func (c *aCase) decided(rec *store.Record, staff staff) {
	d, was := rec.Decision, c.pending
	withBot := staff.bots[d.Assignee]
	c.pending = d.Kind == store.DecidedBot || d.Cause == store.CausePending || was && withBot
	if was && !c.pending {
		if c.assigneeMs = rec.TimeMs; !c.waited.over() {
			c.resolved.fromMs = rec.TimeMs
		}
		c.begin(rec.TimeMs)
	}
	person := staff.personOf(d.Assignee)
	if person != c.assignee {
		c.assignee, c.assigneeMs = person, rec.TimeMs
	}
	if person != 0 && !c.waited.over() {
		if c.waited.toMs = rec.TimeMs; c.lead() && !c.keptOpen {
			c.replied.toMs = rec.TimeMs
		}
	}
}

// forget drops what began before beforeMs, once that is the majority of the cases.
func (l *cases) forget(beforeMs int64) {
	old := firstFrom(l.list, beforeMs)
	if 2*old <= len(l.list) {
		return
	}
	l.list, l.casesGone = without(l.list, old), l.casesGone+old
	old = firstFrom(l.laters, beforeMs)
	l.laters, l.latersGone = without(l.laters, old), l.latersGone+old
	l.outcomes = without(l.outcomes, firstFrom(l.outcomes, beforeMs))
	l.threads = slices.DeleteFunc(l.threads, func(t thread) bool { return t.sinceMs < beforeMs })
}

// A timed value belongs to the period that contains its time.
type timed interface{ timeMs() int64 }

func (c aCase) timeMs() int64   { return c.cameMs }
func (w later) timeMs() int64   { return w.fromMs }
func (o outcome) timeMs() int64 { return o.ms }

// firstFrom returns the index of the first element at or after ms.
func firstFrom[T timed](list []T, ms int64) int {
	return sort.Search(len(list), func(i int) bool { return list[i].timeMs() >= ms })
}

// during returns the part of list that belongs to the period.
func during[T timed](list []T, p Period) []T {
	from := firstFrom(list, p.FromMs)
	return list[from:max(from, firstFrom(list, p.ToMs))]
}

// staff identifies agents by their principal, and the bots among them.
type staff struct {
	named map[string]store.AgentHandle
	bots  map[store.AgentHandle]bool
}

// personOf returns the agent, or 0 for a bot.
func (s staff) personOf(agent store.AgentHandle) store.AgentHandle {
	if s.bots[agent] {
		return 0
	}
	return agent
}

func staffOf(s *store.State) staff {
	all := staff{map[string]store.AgentHandle{}, map[store.AgentHandle]bool{}}
	for agent := range s.Agents.All() {
		all.named["agent:"+string(agent.ID)] = agent.Handle
		if agent.Kind == store.Bot {
			all.bots[agent.Handle] = true
		}
	}
	return all
}
