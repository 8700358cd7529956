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

// supportCaseLog holds the customers' waits.
//
// Invariant: list, laterWaits and outcomes are in time order.
type supportCaseLog struct {
	list        []supportCase
	laterWaits  []laterReplyWait
	outcomes    []slaOutcome
	latestCases []latestCaseRef // in handle order

	casesDeleted, laterWaitsDeleted, outcomesDeleted rowNumber // the counts of forgotten ones

	totals []runningTotals // oldest first

	silentSeq uint64 // the command that last opened a conversation without a customer's message
}

// A rowNumber refers to a case, a later wait or an outcome. It counts from 1, and includes the forgotten ones.
type rowNumber uint32

// maxDeletedRows leaves half of the numbers for the retained rows, which is more than memory can hold.
const maxDeletedRows = 1 << 31

// needsRenumbering reports whether the log must be rebuilt from the retained records, so that no number overflows.
func (l *supportCaseLog) needsRenumbering() bool {
	return max(l.casesDeleted, l.laterWaitsDeleted, l.outcomesDeleted) > maxDeletedRows
}

// A latestCaseRef links a conversation to its latest case.
type latestCaseRef struct {
	handle  store.ConversationHandle
	sinceMs int64
	number  rowNumber         // 0: an outbound conversation without a reply
	person  store.AgentHandle // who has it while number is 0
}

// An inboxTeam is the inbox and team that a figure counts for.
type inboxTeam struct {
	inbox store.InboxHandle // 0: a lead that came through no inbox
	team  store.TeamHandle
}

// sourceOf counts a form's lead for the form's inbox even if rules route it, so that the inbox's access list covers its figures.
func sourceOf(rec *store.Record) inboxTeam { return inboxTeam{rec.OriginInbox(), rec.Team} }

// An interval is a period. toMs is 0 while it is open.
type interval struct{ fromMs, toMs int64 }

func (s interval) hasEnded() bool { return s.toMs != 0 }

// A replyWait is a wait for a reply.
type replyWait struct {
	interval
	by           store.AgentHandle // who replied; 0: unknown, or no one has yet
	selfReported bool
	byFromMs     int64 // when the wait became that agent's
}

// A supportCase holds the times of one case.
type supportCase struct {
	handle     store.ConversationHandle
	arrivedMs  int64
	inbox      store.InboxHandle // of arrival; see sourceOf
	assignee   store.AgentHandle // the person who has it, or had it when it was closed
	assigneeMs int64             // when assignee last changed
	current    inboxTeam         // the current inbox and team
	waited     interval          // until the first assignment
	replied    replyWait         // until the first reply
	resolved   interval          // until the close

	slaEventMs  int64      // of its first service level event; 0: none
	rare        *rareFacts // nil for most cases; see readRare and editRare
	laterWait   rowNumber  // the open wait for a later reply; 0: none
	lastOutcome rowNumber  // its newest outcome; 0: none

	pending   bool // assigned to a bot, or awaiting handoff
	lead      bool
	keptOpen  bool // a lead that its assignee answers by working it, not by getting it
	returning bool // the case began when the customer wrote after a close

	closedInactive bool // its latest close was for inactivity
	botAnswered    bool // a bot has written while it was pending, or a help desk's bot has had it, whose messages are not seen
	handedOff      bool // it has left pending for people
}

// rareFacts holds what few cases have, so that the others need no memory for it.
type rareFacts struct {
	formerTeams []teamStay // the teams that had it before, in time order
	abandoned   interval   // the wait that its latest close ended, if the customer left
	closedMs    int64      // of the close that a reopening without a message undid
}

func (c *supportCase) readRare() rareFacts {
	if c.rare == nil {
		return rareFacts{}
	}
	return *c.rare
}

func (c *supportCase) editRare() *rareFacts {
	if c.rare == nil {
		c.rare = new(rareFacts)
	}
	return c.rare
}

// A laterReplyWait is a wait for a reply after the first.
type laterReplyWait struct {
	replyWait
	inboxTeam
	number    rowNumber // of its case
	abandoned bool      // closed without a reply
}

// A slaOutcome records that a service level target was met or breached, or that a customer left.
type slaOutcome struct {
	ms        int64
	inboxTeam // whose target applied
	agent     store.AgentHandle
	number    rowNumber // of its case
	previous  rowNumber // the case's outcome before it; 0: none
	met       bool
	leftSeq   uint64 // the command that closed an abandoned case; 0: met or breached
}

func (c *supportCase) isLead() bool           { return c.lead || c.keptOpen }
func (c *supportCase) isStandaloneLead() bool { return c.lead }
func (c *supportCase) isClosed() bool         { return c.resolved.hasEnded() }

// isAbandoned reports whether the customer left before anyone took the case.
func (c *supportCase) isAbandoned() bool {
	return c.readRare().abandoned.hasEnded() && c.isClosed() && !c.waited.hasEnded()
}

// isUnassignedAndNotWaiting reports whether the case has never been assigned to a person and does not wait for one,
// because it is pending, snoozed or with a bot.
func (c *supportCase) isUnassignedAndNotWaiting(waits bool) bool {
	return !c.waited.hasEnded() && (c.pending || !waits && !c.isClosed())
}

// waitingConversation returns the case's conversation if it waits for an assignee, for the first time or again,
// and otherwise nil.
func (c *supportCase) waitingConversation(s *store.State) *store.Conversation {
	if c.isClosed() || c.pending || c.assignee != 0 {
		return nil // saves reading the row
	}
	if row := s.Conversations.Find(c.handle); row != nil && row.AwaitsAgent() {
		return row
	}
	return nil
}

// restartWaits restarts the open waits at ms, because the customer was not waiting for a person before.
func (c *supportCase) restartWaits(ms int64) {
	for _, s := range []*interval{&c.waited, &c.replied.interval} {
		if !s.hasEnded() {
			s.fromMs = ms
		}
	}
}

// waitCreditedTo returns the wait as it counts for an agent: from when they got the conversation, if
// they are its assignee and that was after the customer wrote.
func (c *supportCase) waitCreditedTo(wait interval, agent store.AgentHandle) replyWait {
	if agent == c.assignee {
		return replyWait{interval: wait, by: agent, byFromMs: max(wait.fromMs, c.assigneeMs)}
	}
	return replyWait{interval: wait, by: agent, byFromMs: wait.fromMs}
}

// addRecord updates the cases from rec.
func (l *supportCaseLog) addRecord(rec *store.Record, staff agentDirectory) {
	if rec.Conversation == 0 {
		return
	}
	from := sourceOf(rec)
	if rec.Event == store.ServiceLevelMet || rec.Event == store.ServiceLevelBreached {
		l.addSLAOutcome(rec)
		return
	}
	l.correctFromDeskMessage(rec)
	c, number := l.caseOf(rec)
	if c == nil {
		if at, known := l.findCaseRef(rec.Conversation); known && rec.Decision != nil {
			l.latestCases[at].person = staff.unlessBot(rec.Decision.Assignee)
		}
		return
	}
	c.moveTo(from, rec.TimeMs)
	switch {
	case rec.Event == store.ConversationIsClosed:
		l.closeCase(c, number, rec, staff)
		return
	case undoesJunk(rec) && c.isClosed():
		l.resumeCase(c, number)
	case rec.Event == store.ConversationReopened && c.isClosed():
		c.editRare().closedMs = c.resolved.toMs
		c.resolved.toMs, c.assignee, c.assigneeMs = 0, 0, rec.TimeMs
		c.restartWaits(rec.TimeMs)
	case rec.Event == store.MessageSent && !rec.Automatic, rec.Event == store.LeadWorked:
		l.addReply(c, rec, staff)
	case rec.Event == store.MessageSent && staff.bots[staff.named[rec.Actor]]: // a bot may mark its answers as automatic
		l.addReply(c, rec, staff)
	}
	if rec.Decision != nil && !c.isClosed() { // a resolution belongs to the assignee at closing
		c.applyDecision(rec, staff)
	}
	if isCustomerMessage(rec) && c.replied.hasEnded() && c.laterWait == 0 {
		l.laterWaits = appendOne(l.laterWaits, laterReplyWait{replyWait: replyWait{interval: interval{fromMs: rec.TimeMs}}, inboxTeam: from, number: number})
		c.laterWait = l.laterWaitsDeleted + rowNumber(len(l.laterWaits))
	}
}

// correctFromDeskMessage revises a case when a help desk's message shows what its previous record meant.
func (l *supportCaseLog) correctFromDeskMessage(rec *store.Record) {
	if rec.Event == store.ConversationOpened && rec.MessageID == "" {
		l.silentSeq = rec.Seq
	}
	last := len(l.list) - 1
	if rec.Event == store.MessageSent && rec.Seq == l.silentSeq && last >= 0 && l.list[last].handle == rec.Conversation {
		at, _ := l.findCaseRef(rec.Conversation)
		l.latestCases[at].person = l.list[last].assignee
		l.list, l.latestCases[at].number = l.list[:last], 0 // an agent started the ticket, so no customer waits
	}
	if !rec.Returned {
		return
	}
	if at, known := l.findCaseRef(rec.Conversation); known {
		if c := l.caseByNumber(l.latestCases[at].number); c != nil && c.readRare().closedMs != 0 {
			c.resolved.toMs = c.rare.closedMs // the message starts a new case
		}
	}
}

func (l *supportCaseLog) findCaseRef(handle store.ConversationHandle) (at int, known bool) {
	if at = len(l.latestCases); at == 0 || l.latestCases[at-1].handle < handle {
		return at, false
	}
	return slices.BinarySearchFunc(l.latestCases, handle, func(t latestCaseRef, h store.ConversationHandle) int { return cmp.Compare(t.handle, h) })
}

// isCustomerMessage reports whether rec is a customer's message in an existing conversation.
func isCustomerMessage(rec *store.Record) bool {
	return rec.Event == store.MessageReceived && !rec.Automatic || rec.Event == store.ConversationReopened && rec.MessageID != ""
}

// caseOf returns the case that rec belongs to and its number, after starting one if rec does. It
// returns nil if there is none.
func (l *supportCaseLog) caseOf(rec *store.Record) (*supportCase, rowNumber) {
	at, known := l.findCaseRef(rec.Conversation)
	opens := rec.Event == store.ConversationOpened
	returns := rec.Event == store.ConversationReopened && isCustomerMessage(rec) || rec.Returned
	if !known {
		if !opens && !returns {
			return nil, 0 // its opening has been forgotten
		}
		l.latestCases = appendOne(l.latestCases, latestCaseRef{})
		copy(l.latestCases[at+1:], l.latestCases[at:]) // nothing, unless an old conversation returns
		l.latestCases[at] = latestCaseRef{handle: rec.Conversation, sinceMs: rec.TimeMs}
	}
	t := &l.latestCases[at]
	c := l.caseByNumber(t.number)
	switch {
	case c != nil && (!returns || !c.isClosed()):
		return c, t.number
	case opens && rec.Decision != nil && rec.Decision.Cause == store.CauseOutbound, !opens && !isCustomerMessage(rec):
		return nil, 0
	}
	start := interval{fromMs: rec.TimeMs}
	l.list = appendOne(l.list, supportCase{handle: rec.Conversation, arrivedMs: rec.TimeMs, inbox: rec.OriginInbox(), lead: rec.Inbox == 0,
		waited: start, replied: replyWait{interval: start}, resolved: start, assigneeMs: rec.TimeMs, keptOpen: rec.Routing.KeepOpen,
		returning: returns && (c != nil || !known)})
	assigned := t.number == 0 && t.person != 0 && !returns && rec.Decision == nil // before the customer replied
	t.sinceMs, t.number = rec.TimeMs, l.casesDeleted+rowNumber(len(l.list))
	if c = l.caseByNumber(t.number); assigned {
		c.assignee, c.waited.toMs = t.person, rec.TimeMs
	}
	return c, t.number
}

// caseByNumber returns a case, or nil if it has been forgotten.
func (l *supportCaseLog) caseByNumber(number rowNumber) *supportCase {
	if number <= l.casesDeleted {
		return nil
	}
	return &l.list[number-l.casesDeleted-1]
}

// detachLaterWait returns c's open wait for a later reply, or nil, and detaches it.
func (l *supportCaseLog) detachLaterWait(c *supportCase) *laterReplyWait {
	number := c.laterWait
	if c.laterWait = 0; number <= l.laterWaitsDeleted {
		return nil
	}
	return &l.laterWaits[number-l.laterWaitsDeleted-1]
}

// addSLAOutcome records a service level event for the conversation's latest case.
func (l *supportCaseLog) addSLAOutcome(rec *store.Record) {
	at, known := l.findCaseRef(rec.Conversation)
	if !known {
		return
	}
	number := l.latestCases[at].number
	if c := l.caseByNumber(number); c != nil {
		c.slaEventMs = cmp.Or(c.slaEventMs, rec.TimeMs)
		met := rec.Event == store.ServiceLevelMet
		l.appendOutcome(c, slaOutcome{ms: rec.TimeMs, inboxTeam: inboxTeam{rec.Inbox, rec.Team}, agent: rec.Agent, number: number, met: met})
	}
}

func (l *supportCaseLog) appendOutcome(c *supportCase, o slaOutcome) {
	o.previous = c.lastOutcome
	l.outcomes = appendOne(l.outcomes, o)
	c.lastOutcome = l.outcomesDeleted + rowNumber(len(l.outcomes))
}

// closeCase ends a case. The customer has left if they were still waiting for a person, unless an agent
// or a rule dismissed the conversation, as they do with spam.
func (l *supportCaseLog) closeCase(c *supportCase, number rowNumber, rec *store.Record, staff agentDirectory) {
	c.resolved.toMs = rec.TimeMs
	if c.rare != nil {
		c.rare.abandoned = interval{}
	}
	c.closedInactive = rec.Actor == "system:inactivity"
	_, byAgent := staff.named[rec.Actor]
	if !c.waited.hasEnded() && !c.replied.hasEnded() && !c.pending && !c.isStandaloneLead() &&
		!byAgent && !strings.HasPrefix(rec.Actor, "rule:") {
		c.editRare().abandoned = interval{c.waited.fromMs, rec.TimeMs}
		target := inboxTeam{rec.Inbox, c.current.team}
		l.appendOutcome(c, slaOutcome{ms: rec.TimeMs, inboxTeam: target, number: number, leftSeq: rec.Seq})
	}
	if wait := l.detachLaterWait(c); wait != nil {
		wait.abandoned = true
	}
}

func undoesJunk(rec *store.Record) bool {
	return rec.Event == store.ConversationReopened && rec.FromMs != 0
}

// resumeCase reverts closeCase, so that the open waits keep their start.
func (l *supportCaseLog) resumeCase(c *supportCase, number rowNumber) {
	c.resolved.toMs = 0
	for i := len(l.laterWaits) - 1; i >= 0 && c.replied.hasEnded() && l.laterWaits[i].fromMs >= c.replied.toMs; i-- {
		if wait := &l.laterWaits[i]; wait.number == number {
			if wait.abandoned {
				wait.abandoned, c.laterWait = false, l.laterWaitsDeleted+rowNumber(i+1)
			}
			return
		}
	}
}

// addReply ends the open wait for a reply, unless a bot wrote. As in fsm, a program is assumed to
// write for the assignee, or for the bot while the conversation is pending.
func (l *supportCaseLog) addReply(c *supportCase, rec *store.Record, staff agentDirectory) {
	by, known := staff.named[rec.Actor]
	switch {
	case staff.bots[by], !known && c.pending:
		c.botAnswered = c.botAnswered || c.pending
		return
	case !known:
		by = c.assignee
	}
	if !c.replied.hasEnded() {
		if c.pending {
			c.replied.fromMs = rec.TimeMs
		}
		c.replied = c.waitCreditedTo(interval{c.replied.fromMs, rec.TimeMs}, by)
		c.replied.selfReported = rec.SelfReported
	} else if wait := l.detachLaterWait(c); wait != nil {
		wait.replyWait = c.waitCreditedTo(interval{wait.fromMs, rec.TimeMs}, by)
		wait.selfReported = rec.SelfReported
	}
}

func (c *supportCase) applyDecision(rec *store.Record, staff agentDirectory) {
	d, was := rec.Decision, c.pending
	withBot := staff.bots[d.Assignee]
	c.pending = d.Kind == store.DecidedBot || d.Cause == store.CausePending || withBot && (was || rec.Routing.Status == store.StatusPending)
	if d.Cause == store.CausePending && strings.HasPrefix(rec.Actor, "connector:") {
		c.botAnswered = true
	}
	if was && !c.pending {
		c.handedOff = true
		if c.assigneeMs = rec.TimeMs; !c.waited.hasEnded() {
			c.resolved.fromMs = rec.TimeMs
		}
		c.restartWaits(rec.TimeMs)
	}
	person := staff.unlessBot(d.Assignee)
	if person != c.assignee {
		c.assignee, c.assigneeMs = person, rec.TimeMs
	}
	if person != 0 && !c.waited.hasEnded() {
		if c.waited.toMs = rec.TimeMs; c.isLead() && !c.keptOpen {
			c.replied.toMs = rec.TimeMs
		}
	}
}

// dropBefore drops what began before beforeMs, once that is the majority of the cases.
func (l *supportCaseLog) dropBefore(beforeMs int64) {
	old := firstIndexFrom(l.list, beforeMs)
	if 2*old <= len(l.list) {
		return
	}
	l.list, l.casesDeleted = dropFirst(l.list, old), l.casesDeleted+rowNumber(old)
	old = firstIndexFrom(l.laterWaits, beforeMs)
	l.laterWaits, l.laterWaitsDeleted = dropFirst(l.laterWaits, old), l.laterWaitsDeleted+rowNumber(old)
	old = firstIndexFrom(l.outcomes, beforeMs)
	l.outcomes = dropFirst(l.outcomes, old)
	l.outcomesDeleted += rowNumber(old)
	l.totals = nil
	l.latestCases = slices.DeleteFunc(l.latestCases, func(t latestCaseRef) bool { return t.sinceMs < beforeMs })
}

// A timed value belongs to the period that contains its time.
type timed interface{ timeMs() int64 }

func (c supportCase) timeMs() int64    { return c.arrivedMs }
func (w laterReplyWait) timeMs() int64 { return w.fromMs }
func (o slaOutcome) timeMs() int64     { return o.ms }

// firstIndexFrom returns the index of the first element at or after ms.
func firstIndexFrom[T timed](list []T, ms int64) int {
	return sort.Search(len(list), func(i int) bool { return list[i].timeMs() >= ms })
}

// sliceInPeriod returns the part of list that belongs to the period.
func sliceInPeriod[T timed](list []T, p Period) []T {
	from := firstIndexFrom(list, p.FromMs)
	return list[from:max(from, firstIndexFrom(list, p.ToMs))]
}

// agentDirectory identifies agents by their principal, and the bots among them.
type agentDirectory struct {
	named map[string]store.AgentHandle
	bots  map[store.AgentHandle]bool

	version store.ConfigurationVersion
}

// unlessBot returns the agent, or 0 for a bot.
func (s agentDirectory) unlessBot(agent store.AgentHandle) store.AgentHandle {
	if s.bots[agent] {
		return 0
	}
	return agent
}

func newAgentDirectory(s *store.State) agentDirectory {
	all := agentDirectory{map[string]store.AgentHandle{}, map[store.AgentHandle]bool{}, s.ConfigurationVersion()}
	for agent := range s.Agents.All() {
		all.named["agent:"+string(agent.ID)] = agent.Handle
		if agent.Kind == store.Bot {
			all.bots[agent.Handle] = true
		}
	}
	return all
}
