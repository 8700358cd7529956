package report

import (
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A DurationStats summarises durations in seconds. Sum and the percentiles include the ongoing ones, with
// their length so far.
type DurationStats struct {
	Count, Ongoing       int
	Within               int // completed within WaitQuery.WithinMs
	Sum                  int64
	Median, P95, Longest int
}

// Volume counts cases. Leads and Returning are parts of Arrived.
type Volume struct{ Arrived, Leads, Returning int }

// Figures summarises cases. Later replies count when the customer wrote, and everything else when
// the case began.
//
// Invariant: Arrived - Pending - ClosedBeforeHandoff = Waited.Count + Waited.Ongoing + Unassigned = Replied.Count +
// Replied.Ongoing + Silent + NotMeasured, except for an agent. A transferred case is in the Waited of
// every team that it waited in, so the first sum does not hold for those teams.
type Figures struct {
	Volume

	Waited       DurationStats // time to first assignment
	Unassigned   int           // closed without being assigned
	Abandoned    DurationStats // the waits of those of Unassigned whose customer left
	Replied      DurationStats // time to first reply
	Silent       int           // closed without a reply
	NotMeasured  int           // open or assigned, without a reply, in an inbox whose replies are not seen
	Pending      int           // with a bot, not handed off yet, or snoozed, and never assigned to a person
	RepliedLater DurationStats
	SelfReported int // of Replied.Count and RepliedLater.Count
	Resolved     DurationStats
	ToLead       DurationStats // Replied, for leads only
	Level        ServiceLevelStats

	ClosedBeforeHandoff int // closed while pending, and never assigned to a person
	Bot                 BotFigures
}

// BotFigures says how the cases that were pending have left that status.
//
// Invariant: Resolved + Unanswered = Figures.ClosedBeforeHandoff.
type BotFigures struct {
	Resolved   int           // closed after the bot had answered
	Unanswered int           // closed without an answer
	HandedOff  int           // passed to people, in any way
	Replied    DurationStats // Figures.Replied, for those of HandedOff
}

// WaitReport is the waiting-time report of a period.
type WaitReport struct {
	All     Figures
	Teams   []TeamWaitTimes  // in handle order; handle 0 means no team
	Inboxes []InboxWaitTimes // in handle order
	Agents  []AgentWaitTimes // in handle order
	Hours   []HourWaitTimes  // by hour of arrival, starting on Monday; empty hours are omitted
	Days    []DayWaitTimes   // by day of arrival; empty days are omitted

	Waiting []WaitingConversation // conversations waiting now, longest first
}

// TeamWaitTimes holds the figures of a team; see supportCase.attributedTo.
type TeamWaitTimes struct {
	Team store.TeamHandle
	Figures
}

// InboxWaitTimes holds the figures of the inbox in which a conversation arrived.
type InboxWaitTimes struct {
	Inbox store.InboxHandle
	Figures
}

// AgentWaitTimes holds the figures of one agent: Arrived, the replies, Resolved and Level.
type AgentWaitTimes struct {
	Agent store.AgentHandle
	Figures
}

// HourWaitTimes holds the figures of one hour of the week.
type HourWaitTimes struct {
	Day  time.Weekday
	Hour int
	Figures
}

// DayWaitTimes holds the figures of one day.
type DayWaitTimes struct {
	Date time.Time // noon of that day
	Figures
}

// A WaitingConversation is a conversation that needs an assignee.
type WaitingConversation struct {
	Conversation store.ConversationHandle
	SinceMs      int64
}

// maxWaitingListed is the maximum length of Times.Waiting.
const maxWaitingListed = 20

// A WaitQuery selects the cases of a waiting-time report, and how they are measured.
type WaitQuery struct {
	Period
	Zone     *time.Location       // for hours and days
	NowMs    int64                // the end of ongoing waits
	Clock    store.ScheduleHandle // which time counts; see store.ClockOfInbox
	WithinMs int64
	PerAgent bool

	// Includes selects cases by the present row of their conversation, which must still exist. nil selects all.
	Includes func(*store.Conversation) bool
}

func (q *WaitQuery) includes(s *store.State, c *supportCase) bool {
	if q.Includes == nil {
		return true
	}
	row := s.Conversations.Find(c.handle)
	return row != nil && q.Includes(row)
}

// WaitReport computes the waiting-time report.
func (l *EventLedger) WaitReport(s *store.State, q WaitQuery) WaitReport {
	l.catchUp(s)
	keptMs := RetainedSince(s)
	q.Period = q.clipToRetained(s)
	m := newWaitAggregator(s, q)
	l.mu.RLock()
	if len(l.cases.list) > 0 {
		m.clock.sinceMs = max(q.FromMs, l.cases.list[0].arrivedMs)
	}
	list := sliceInPeriod(l.cases.list, q.Period)
	for i := range list {
		if q.includes(s, &list[i]) {
			m.addCase(s, &list[i])
		}
	}
	for _, wait := range sliceInPeriod(l.cases.laterWaits, q.Period) {
		// A node that has just started does not know the cases from before keptMs.
		c := l.cases.caseByNumber(wait.number)
		isKnown := c != nil && c.arrivedMs >= keptMs
		if isKnown && !wait.abandoned && q.Counts(wait.inbox, wait.team) && q.includes(s, c) {
			m.addLaterReply(c, wait)
		}
	}
	for o, c := range l.cases.outcomesOf(q.Period, m.targets) {
		if q.includes(s, c) {
			m.addOutcome(o, c)
		}
	}
	l.mu.RUnlock()
	return m.buildReport()
}
