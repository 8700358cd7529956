package store

import (
	"iter"
	"slices"
)

// A WaitClock times the waits in one team and inbox. It runs only in working time, and remembers the latest alerts.
type WaitClock struct {
	TeamInbox

	// Pauses alternates between the times of closing and opening, oldest first; copy on write.
	Pauses []int64 `cbor:"3,keyasint,omitempty" since:"13"`
	DueMs  int64   `cbor:"4,keyasint,omitempty" since:"13"` // of the timer; 0: none is set

	Unassigned LatestAlert `cbor:"5,keyasint,omitzero" since:"13"`
	Held       LatestAlert `cbor:"6,keyasint,omitzero" since:"13"` // see WaitReason.UsesHeldAlert

	Alerted []ClassAlert `cbor:"7,keyasint,omitempty" since:"14"` // sorted by agent and reason; copy on write

	// Notified holds the people who were told that nobody is at work here; copy on write. See ApplyDailyLimit.
	Notified   []NotifiedAgent `cbor:"8,keyasint,omitempty" since:"14"`
	ReminderMs int64           `cbor:"9,keyasint,omitempty" since:"14"` // when to repeat the alerts that the daily limit held back

	// Until MorningEndMs, the team is working off the night's customers. Its queue is not late before DrainingUntilMs.
	MorningEndMs    int64 `cbor:"10,keyasint,omitempty" since:"14"`
	DrainingUntilMs int64 `cbor:"11,keyasint,omitempty" since:"14"`
}

// A LatestAlert is the latest alert about the waits that share an alert time. It covers those that began before it.
type LatestAlert struct {
	AtMs int64 `cbor:"1,keyasint,omitempty" since:"13"`

	// MissesOlderWait is set if a wait that began before AtMs has arrived since, for example by a transfer.
	MissesOlderWait bool `cbor:"2,keyasint,omitempty" since:"13"`
}

// WaitClocks is the table of wait clocks.
type WaitClocks struct{ Table[TeamInbox, WaitClock] }

var waitClockKeys = keyPacking[TeamInbox, NumberKey]{numbersOrder, func(at TeamInbox) NumberKey { return NumberKey{a: at.pack()} }}

func newWaitClocks() WaitClocks { return WaitClocks{newTable[WaitClock](waitClockKeys)} }

func (t WaitClocks) clone() WaitClocks { return WaitClocks{cloneTable(t.Table)} }

// Put stores row under its team and inbox.
func (t WaitClocks) Put(row WaitClock) { t.set(row.TeamInbox, &row) }

// OfGroup returns the clocks that share their alerts with at: those of its team or, without a team, its own.
func (t WaitClocks) OfGroup(at TeamInbox) (clocks []WaitClock) {
	for clock := range t.From(at.AlertGroup()) {
		if clock.AlertGroup() != at.AlertGroup() {
			break
		}
		clocks = append(clocks, clock)
	}
	return clocks
}

// OfTeam returns the clocks of a team or, for 0, of all inboxes without one.
func (t WaitClocks) OfTeam(team TeamHandle) (clocks []WaitClock) {
	for clock := range t.From(TeamInbox{Team: team}) {
		if clock.Team != team {
			break
		}
		clocks = append(clocks, clock)
	}
	return clocks
}

// AlertGroup returns only the team or, if there is none, the inbox.
func (at TeamInbox) AlertGroup() TeamInbox {
	if at.Team != 0 {
		at.Inbox = 0
	}
	return at
}

// WaitClockOf returns the stored clock, or a new one that has always been as it is now.
func (s *State) WaitClockOf(at TeamInbox) WaitClock {
	clock, exists := s.WaitClocks.Get(at)
	clock.TeamInbox = at
	if !exists && !s.IsWorkingTime(at) {
		clock.Pauses = []int64{0}
	}
	return clock
}

// Timer returns the timer of the clock's next alert.
func (c *WaitClock) Timer() Timer {
	return Timer{DueMs: c.DueMs, Kind: TimerWaitAlert, Team: c.Team, Ref: uint64(c.Inbox)}
}

// IsRunning reports whether it is working time.
func (c *WaitClock) IsRunning() bool { return len(c.Pauses)%2 == 0 }

// maxPauseTimes holds the longest alert time in working days of six hours. Time before the oldest pause counts.
const maxPauseTimes = 256

// Toggle stops a running clock, or starts a stopped one.
func (c *WaitClock) Toggle(nowMs int64) {
	if len(c.Pauses) == maxPauseTimes {
		c.Pauses = c.Pauses[2:]
	}
	c.Pauses = append(slices.Clip(c.Pauses), nowMs)
}

// LatestAlertFor returns the latest alert that can cover a reason.
func (c *WaitClock) LatestAlertFor(reason WaitReason) *LatestAlert {
	if reason.UsesHeldAlert() {
		return &c.Held
	}
	return &c.Unassigned
}

// WaitDeadline returns when a wait passes its alert time. It returns 0 if there is no alert time or the clock is stopped.
//
// A queue assigns the night's customers by itself, but people need time to claim the others. After an opening, those
// therefore get as long as a hold.
func (s *State) WaitDeadline(clock *WaitClock, w Wait, terms WaitTerms) int64 {
	if terms.AlertAfterMs == 0 || !clock.IsRunning() {
		return 0
	}
	fromMs := max(w.SinceMs, terms.CountsFromMs)
	dueMs := fromMs + terms.AlertAfterMs
	for i := 0; i < len(clock.Pauses) && clock.Pauses[i] < dueMs; i += 2 {
		closedMs, openedMs := clock.Pauses[i], clock.Pauses[i+1]
		dueMs += max(openedMs-max(closedMs, fromMs), 0)
		if w.Reason != WaitQueued && w.Reason != WaitBot && i+2 == len(clock.Pauses) {
			dueMs = max(dueMs, openedMs+s.alertAfterMs(w.Team, true))
		}
	}
	if w.Reason == WaitQueued {
		dueMs = max(dueMs, clock.DrainingUntilMs)
	}
	// A break does not count once it is over, either. The limit keeps repeated breaks from postponing the alert for ever.
	afterReturnMs := min(terms.returnedMs+terms.AlertAfterMs, dueMs+BreakAllowanceMs)
	return max(dueMs, afterReturnMs)
}

// IsWorkingTime reports whether customers can expect a response now. The inbox's office hours decide. Without
// them, it is working time unless all of the staff follow shifts, and nobody is on one.
func (s *State) IsWorkingTime(at TeamInbox) bool {
	inbox, _ := s.Inboxes.Get(at.Inbox)
	if inbox.Rules.Hours != 0 {
		return s.IsScheduleOpen(inbox.Rules.Hours)
	}
	if s.Schedules.following.Len() == 0 {
		return true
	}
	hasStaff := false
	for agent := range s.staffOf(at.Team, inbox) {
		if !s.isOffShift(agent.Handle) {
			return true
		}
		hasStaff = true
	}
	return !hasStaff
}

func (s *State) isOffShift(agent AgentHandle) (followsShifts bool) {
	for schedule := range s.Schedules.ControllingPresenceOf(s, agent) {
		if s.IsOnShift(schedule, agent) {
			return false
		}
		followsShifts = true
	}
	return followsShifts
}

// HasAgentAtWork reports whether anyone is at work who could claim a conversation: a member of the team or, without a
// team, any person with access.
func (s *State) HasAgentAtWork(at TeamInbox) bool {
	inbox, _ := s.Inboxes.Get(at.Inbox)
	candidates := s.staffOf(at.Team, inbox)
	if at.Team == 0 {
		candidates = s.Agents.All()
	}
	for agent := range candidates {
		if agent.Kind != Bot && s.IsAtWork(&agent, at.Team) && s.AgentHasAccess(inbox, agent.Handle) {
			return true
		}
	}
	return false
}

// staffOf yields the people who work in a team or, if team is 0, whom the inbox names.
func (s *State) staffOf(team TeamHandle, inbox Inbox) iter.Seq[Agent] {
	return func(yield func(Agent) bool) {
		offer := func(agent Agent) (more bool) {
			return agent.Kind == Bot || agent.IsLockedOut() || agent.NotOnboarded || yield(agent)
		}
		if team == 0 {
			for _, agent := range ExpandRoster(s, inbox.namedPeople()) {
				if !offer(agent) {
					return
				}
			}
			return
		}
		for m := range s.Members.From(MemberKey{Team: team}) {
			if m.Team != team || !offer(*s.Agents.Find(m.Agent)) {
				return
			}
		}
	}
}

func (i *Inbox) namedPeople() Roster {
	switch {
	case i.Rules.DefaultAssignee != 0:
		return Roster{{Agent: i.Rules.DefaultAssignee}}
	case len(i.People.Members) > 0:
		return i.People.Members
	default:
		return i.People.Access
	}
}
