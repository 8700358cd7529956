package report

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// Reasons for which a team needs attention, most serious first.
const (
	Unstaffed   = "unstaffed"    // customers are waiting and no member is available
	Overdue     = "overdue"      // a customer is still unanswered after the deadline
	LongWait    = "long_wait"    // a customer has been unassigned for longer than alert_after_seconds
	BelowTarget = "below_target" // the period's service level is below the target
)

// ProblemNames lists the reasons, most serious first.
var ProblemNames = []string{Unstaffed, Overdue, LongWait, BelowTarget}

// LiveStats holds the current figures of a team, or of all teams.
type LiveStats struct {
	Waiting            int   // open conversations that need an assignee
	SinceMs            int64 // when the oldest of them began to wait
	Due, Overdue       int   // unanswered conversations before and after their deadline
	Members, Available int
	Open               int // conversations that are assigned or offered
	Level              ServiceLevelStats
}

// A TeamLiveStats is one team's row in the overview.
type TeamLiveStats struct {
	Team store.Team // zero for conversations without a team
	LiveStats

	// The slots of the available members and how many of them are in use. Both are 0 if one of
	// these members has no limit.
	Capacity, Used int

	FullInboxes  []store.InboxID // inboxes whose capacity keeps customers waiting, sorted
	HasOpenInbox bool            // an inbox routes to the team and is not outside its office hours

	Problems []string
}

// An Overview is the current state of all teams.
type Overview struct {
	All     LiveStats       // counts each agent once
	Teams   []TeamLiveStats // teams in trouble first, then by longest wait and name
	Inboxes map[store.InboxHandle]ServiceLevelStats
}

// Overview returns the state of the given teams at nowMs, with the service levels of the period.
// It visits no conversations, except for a sample where replies are not seen.
func (l *EventLedger) Overview(s *store.State, teams store.ValueSetFilter[store.TeamHandle], period Period, nowMs int64) Overview {
	levels := l.serviceLevels(s, period)
	o := Overview{All: LiveStats{Level: levels.All}, Inboxes: levels.Inboxes}
	backlogs := map[store.TeamHandle]LiveStats{}
	fullInboxes := map[store.TeamHandle][]store.InboxID{}
	measured := newMeasuredInboxes(s)
	for b := range s.CustomerBacklogs() {
		if b.Running+b.Overdue > 0 && !measured.has(b.Inbox) {
			b.Running, b.Overdue = 0, 0
		}
		if period.Counts(b.Inbox, b.Team) {
			backlogs[b.Team] = backlogs[b.Team].withBacklog(b)
			o.All = o.All.withBacklog(b)
			if inbox, _ := s.Inboxes.Get(b.Inbox); b.Unassigned > 0 && isInboxFull(s, inbox, b.Team) {
				fullInboxes[b.Team] = append(fullInboxes[b.Team], inbox.ID)
			}
		}
	}
	hasOpenInbox := findTeamsWithOpenInbox(s, period)
	counted := map[store.AgentHandle]bool{}
	add := func(team store.Team) {
		row := TeamLiveStats{Team: team, LiveStats: backlogs[team.Handle]}
		row.Level = levels.Teams[team.Handle]
		row.FullInboxes = slices.Sorted(slices.Values(fullInboxes[team.Handle]))
		row.HasOpenInbox = hasOpenInbox[team.Handle]
		row.countMembers(s, &o.All, counted)
		row.Problems = row.findProblems(nowMs)
		o.Teams = append(o.Teams, row)
	}
	for team := range s.Teams.All() {
		if !team.Removed && teams.Has(team.Handle) {
			add(team)
		}
	}
	if _, busy := backlogs[0]; busy || levels.Teams[0] != (ServiceLevelStats{}) {
		add(store.Team{})
	}
	slices.SortFunc(o.Teams, func(a, b TeamLiveStats) int {
		return cmp.Or(cmp.Compare(a.severity(), b.severity()), cmp.Compare(cmp.Or(a.SinceMs, nowMs), cmp.Or(b.SinceMs, nowMs)),
			cmp.Compare(a.Team.Name, b.Team.Name), cmp.Compare(a.Team.ID, b.Team.ID))
	})
	return o
}

// isInboxFull reports whether the team has a queue, and the inbox's capacity stops every member who could otherwise take a turn.
// The stored verdicts do not show this, because they hold for all inboxes.
func isInboxFull(s *store.State, inbox store.Inbox, handle store.TeamHandle) bool {
	if !inbox.Capacity.HasLimits() {
		return false
	}
	team, _ := s.Teams.Get(handle)
	if _, hasQueue := s.Conversations.OldestQueued(handle); !hasQueue || team.Rotation.IgnoreCapacity {
		return false
	}
	isFull := false
	for _, m := range s.MembersOf(handle) {
		if m.Verdict != rotation.Eligible || !s.InboxAllowsPick(inbox, m.Agent) {
			continue
		}
		if !s.IsLimitReached(store.LoadKey{Agent: m.Agent, Inbox: inbox.Handle}) {
			return false
		}
		isFull = true
	}
	return isFull
}

// findTeamsWithOpenInbox returns the teams to which an inbox routes that is within its office hours, or has none.
func findTeamsWithOpenInbox(s *store.State, period Period) map[store.TeamHandle]bool {
	teams := map[store.TeamHandle]bool{}
	for inbox := range s.Inboxes.All() {
		if inbox.Removed || inbox.Team == 0 || inbox.Mode == store.ModeDefaultAssignee || !period.Counts(inbox.Handle, inbox.Team) {
			continue
		}
		if hours := inbox.Rules.Hours; hours == 0 || s.IsScheduleOpen(hours) {
			teams[inbox.Team] = true
		}
	}
	return teams
}

func (l LiveStats) withBacklog(b store.CustomerBacklog) LiveStats {
	l.Waiting, l.Due, l.Overdue, l.Open = l.Waiting+b.Unassigned, l.Due+b.Running, l.Overdue+b.Overdue, l.Open+b.Open
	if l.SinceMs == 0 || b.SinceMs != 0 && b.SinceMs < l.SinceMs {
		l.SinceMs = b.SinceMs
	}
	return l
}

// countMembers counts the team's members and their slots, and adds to all those not counted yet.
func (t *TeamLiveStats) countMembers(s *store.State, all *LiveStats, counted map[store.AgentHandle]bool) {
	limited := true
	for _, m := range s.MembersOf(t.Team.Handle) {
		agent, _ := s.Agents.Get(m.Agent)
		if agent.Suspended || agent.Kind == store.Bot {
			continue
		}
		available := 0
		if agent.Presence.Status.String() == "available" {
			open, limit := s.MemberLoad(t.Team.Handle, m.Agent)
			available, limited = 1, limited && limit > 0
			t.Capacity, t.Used = t.Capacity+int(limit), t.Used+int(min(open, limit))
		}
		t.Members, t.Available = t.Members+1, t.Available+available
		if !counted[m.Agent] {
			counted[m.Agent] = true
			all.Members, all.Available = all.Members+1, all.Available+available
		}
	}
	if !limited {
		t.Capacity, t.Used = 0, 0
	}
}

func (t *TeamLiveStats) findProblems(nowMs int64) []string {
	percent, _ := t.Level.Percent()
	target, _ := t.Level.TargetPercent()
	alertMs := t.Team.Rotation.AlertAfterMs
	has := map[string]bool{
		Unstaffed:   t.Team.Handle != 0 && t.Waiting > 0 && t.Available == 0,
		Overdue:     t.Overdue > 0,
		LongWait:    t.Waiting > 0 && alertMs > 0 && nowMs-t.SinceMs >= alertMs,
		BelowTarget: percent < target,
	}
	return slices.DeleteFunc(slices.Clone(ProblemNames), func(reason string) bool { return !has[reason] })
}

// severity is lowest for the most serious trouble.
func (t *TeamLiveStats) severity() int {
	if len(t.Problems) == 0 {
		return len(ProblemNames)
	}
	return slices.Index(ProblemNames, t.Problems[0])
}
