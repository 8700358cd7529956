package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	spellings := []store.NameSpelling{{Agent: "a", Name: "A"}}
	corrections := store.CalendarCorrections{Include: []string{"a"}, Exclude: []string{"b"}, Spellings: spellings}
	period := store.LeavePeriod{FromMs: 1, UntilMs: 2, Team: 3}
	samples = append(samples,
		PutTeamCalendar{Team: "t", Zone: "UTC", Host: "leave.example.com", Address: store.EncryptedSecret{1}, Corrections: &corrections},
		DeleteTeamCalendar{"t"},
		NoteFeed{Agent: "a", Team: "t", SetMs: 1, WasRead: true, Reason: "unreadable", Detail: "line 3"},
		NoteLeave{[]AgentLeave{{"a", []store.LeavePeriod{period}}}},
	)
	laterSamples["later entry of agent.calendar_put, corrections"] = PutCalendar{KeepURL: true, Corrections: &corrections}
	laterSamples["later entry of team.calendar_put, saved URL"] = PutTeamCalendar{KeepURL: true}
	laterRows["agents, leave"] = store.Agent{
		Handle: 1, ID: "a", StandingDeputy: 2, Leave: &store.Leave{Periods: []store.LeavePeriod{period}, Begun: period, NextMs: 4},
		Presence: store.Presence{HasStandingDeputy: true, IsRelease: true, Before: []store.PreviousPresence{{IsFromCalendar: true}}},
	}
	laterRows["teams, calendar"] = store.Team{
		Handle: 1, ID: "t", Calendar: &store.AbsenceCalendar{KnowsLeaveWords: true, IsUnread: true, Corrections: corrections},
	}
}

var anasCalendar = PutCalendar{Agent: "ana", Zone: "UTC", Host: "calendar.example.com", Address: store.EncryptedSecret{1}}

// A leaveStory follows Ana's presence. Its times are hours since it began.
type leaveStory struct {
	*harness
	beganMs int64
}

func newLeaveStory(t *testing.T, level uint32) leaveStory {
	h := newHarnessAt(t, level)
	for _, id := range []store.AgentID{"ana", "ben", "dan"} {
		h.mustApply(PutAgent{ID: id, Name: string(id)}, PutPresence{Agent: id, Status: "available"})
	}
	h.mustApply(anasCalendar)
	h.nowMs += 1000 - h.nowMs%1000
	return leaveStory{h, h.nowMs}
}

func (s leaveStory) at(hours int64) string { return s.timeIn(s.beganMs + hours*testHourMs - s.nowMs) }

func (s leaveStory) goTo(hours int64) {
	s.runClock(s.beganMs + hours*testHourMs - s.nowMs)
	s.nowMs = s.beganMs + hours*testHourMs
	s.apply()
}

// read reports the start and end of each absence in Ana's own calendar.
func (s leaveStory) read(hours ...int64) {
	var periods []store.LeavePeriod
	for pair := range slices.Chunk(hours, 2) {
		periods = append(periods, store.LeavePeriod{FromMs: s.beganMs + pair[0]*testHourMs, UntilMs: s.beganMs + pair[1]*testHourMs})
	}
	s.mustApply(NoteLeave{[]AgentLeave{{"ana", periods}}})
}

func (s leaveStory) set(presence PutPresence) {
	presence.Agent = "ana"
	s.mustApply(presence)
}

func (s leaveStory) ana() store.Agent {
	agent, _ := s.state.Agents.ByID("ana")
	return agent
}

// want takes the status and, if there are any, its end and its deputy, as in "away 48 dan".
func (s leaveStory) want(want string) {
	s.t.Helper()
	p := s.ana().Presence
	got := p.Status.String()
	if p.UntilMs != 0 {
		got += fmt.Sprint(" ", (p.UntilMs-s.beganMs)/testHourMs)
	}
	got = strings.TrimSpace(fmt.Sprint(got, " ", s.state.Agents.IDOf(p.Deputy)))
	if got != want {
		s.t.Errorf("at hour %d, Ana is %q, want %q", (s.nowMs-s.beganMs)/testHourMs, got, want)
	}
}

func runLeaveStories(t *testing.T, stories map[string]func(leaveStory)) {
	for name, play := range stories {
		t.Run(name, func(t *testing.T) { play(newLeaveStory(t, store.MaxFeatureLevel)) })
	}
}

func TestLeaveFollowsTheCalendar(t *testing.T) {
	runLeaveStories(t, map[string]func(leaveStory){
		"a timer begins each absence": func(s leaveStory) {
			s.read(10, 20, 20, 24, 30, 40)
			s.want("available")
			s.goTo(10)
			s.want("away 24")
			s.goTo(24)
			s.want("available")
			s.goTo(30)
			s.want("away 40")
		},
		"extended, shortened and cancelled": func(s leaveStory) {
			s.read(0, 20)
			s.read(0, 30)
			s.want("away 30")
			s.read(0, 10)
			s.want("away 10")
			s.read(50, 60)
			s.want("available")
			s.read()
			s.goTo(55)
			s.want("available")
		},
		"extended after its end": func(s leaveStory) {
			s.read(0, 20)
			s.goTo(21)
			s.read(0, 30)
			s.want("away 30")
		},
		"a new URL keeps it until the feed is read": func(s leaveStory) {
			s.read(0, 20)
			s.mustApply(anasCalendar)
			s.want("away 20")
			s.read()
			s.want("available")
		},
		"an early return holds": func(s leaveStory) {
			s.read(0, 20)
			s.goTo(5)
			s.set(PutPresence{Status: "available"})
			s.mustApply(anasCalendar)
			s.read(0, 30)
			s.want("available")
			s.read()
			s.read(0, 30)
			s.want("available")
			s.read()
			s.read(4, 9) // another absence
			s.want("away 9")
		},
		"an earlier end that was typed holds": func(s leaveStory) {
			s.read(0, 48)
			s.set(PutPresence{Status: "away", Until: s.at(24), KeepPlans: new(false)})
			s.read(0, 48, 50, 60)
			s.goTo(24)
			s.want("available")
		},
		"it continues after an Away of less than a day": func(s leaveStory) {
			s.read(0, 48)
			s.set(PutPresence{Status: "away", Until: s.at(2)})
			s.set(PutPresence{Status: "away", Until: s.at(23)})
			s.goTo(23)
			s.want("away 48")
		},
		"it changes beneath a break": func(s leaveStory) {
			s.read(0, 20)
			s.set(PutPresence{Status: "in_break", Until: s.at(1)})
			s.read(0, 30)
			s.goTo(1)
			s.want("away 30")
			s.set(PutPresence{Status: "in_break", Until: s.at(2)})
			s.read()
			s.goTo(2)
			s.want("available")
		},
		"deleting the agent's calendar keeps the team's absences": func(s leaveStory) {
			own := store.LeavePeriod{FromMs: s.nowMs, UntilMs: s.nowMs + 20*testHourMs}
			teams := store.LeavePeriod{FromMs: s.nowMs, UntilMs: s.nowMs + 10*testHourMs, Team: 1}
			s.mustApply(NoteLeave{[]AgentLeave{{"ana", []store.LeavePeriod{own, teams}}}})
			s.want("away 20")
			s.mustApply(DeleteCalendar{"ana"})
			s.want("away 10")
		},
		"a deleted agent has none": func(s leaveStory) {
			s.read(10, 20)
			s.mustApply(DeleteAgent{ID: "ana"}, PutAgent{ID: "ana", Name: "Ana", Restore: true})
			s.goTo(11)
			s.want("unavailable")
		},
	})
}

func TestLeaveKeepsTypedTimeOff(t *testing.T) {
	runLeaveStories(t, map[string]func(leaveStory){
		"the same dates": func(s leaveStory) {
			s.set(PutPresence{Status: "away", From: s.at(10), Until: s.at(20), Deputy: "dan"})
			s.read(10, 20)
			s.goTo(10)
			s.want("away 20 dan")
			s.read(10, 30)
			s.want("away 30 dan")
			s.read()
			s.want("away 20 dan")
		},
		"the calendar's is longer": func(s leaveStory) {
			s.set(PutPresence{Status: "away", From: s.at(10), Until: s.at(20), Deputy: "dan"})
			s.read(10, 30)
			s.goTo(21)
			s.want("away 30 dan")
			s.read(10, 25)
			s.want("away 25 dan")
		},
		"the calendar's is shorter": func(s leaveStory) {
			s.set(PutPresence{Status: "away", Until: s.at(20), Deputy: "dan"})
			s.read(0, 10)
			s.want("away 20 dan")
		},
		"a deputy who is added later": func(s leaveStory) {
			s.read(0, 20)
			s.set(PutPresence{Status: "away", Until: s.at(20), Deputy: "dan"})
			s.read(0, 30)
			s.want("away 30 dan")
			s.read()
			s.want("available")
		},
		"sick until further notice": func(s leaveStory) {
			s.set(PutPresence{Status: "away", Indefinite: new(true), Deputy: "dan"})
			s.read(0, 20)
			s.want("away 20 dan")
			s.goTo(21)
			s.want("away dan")
		},
		"the limit on plans is not used up": func(s leaveStory) {
			s.read(100, 101, 102, 103)
			for i := range int64(MaxPlans) {
				s.set(PutPresence{Status: "away", From: s.at(1 + i), KeepPlans: new(true)})
			}
		},
		"time off ends with the leave that follows it": func(s leaveStory) {
			s.read(20, 30, 40, 50)
			s.set(PutPresence{Status: "away", Until: s.at(20)})
			ana := s.ana()
			if got := (ana.TimeOffEndMs() - s.beganMs) / testHourMs; got != 30 {
				s.t.Errorf("the time off ends at hour %d, want 30", got)
			}
		},
	})
}

func TestLeaveSurvivesTheUpgrade(t *testing.T) {
	for status, want := range map[string]string{"": "away 30", "available": "available"} {
		s := newLeaveStory(t, feature.LeaveCalendars.Level()-1)
		s.mustApply(NoteCalendar{Agent: "ana", SetMs: s.ana().Calendar.SetMs, FromMs: s.nowMs, UntilMs: s.nowMs + 20*testHourMs})
		if status != "" {
			s.set(PutPresence{Status: status})
		}
		s.mustApply(RaiseSemantics{To: feature.LeaveCalendars.Level()})
		s.read(0, 30)
		s.want(want)
	}
}

func TestStandingDeputy(t *testing.T) {
	withDeputy := func(deputy store.AgentID) PutAgent { return PutAgent{ID: "ana", Name: "ana", StandingDeputy: deputy} }
	runLeaveStories(t, map[string]func(leaveStory){
		"only for time off with an end that names none": func(s leaveStory) {
			s.mustApply(withDeputy("ben"))
			for want, presence := range map[string]PutPresence{
				"away 5 ben":        {Status: "away", Until: s.at(5)},
				"unavailable 5 ben": {Status: "unavailable", Until: s.at(5)},
				"away 5 dan":        {Status: "away", Until: s.at(5), Deputy: "dan"},
				"in_break 5":        {Status: "in_break", Until: s.at(5)},
				"away":              {Status: "away"},
				"unavailable":       {Status: "unavailable"},
			} {
				s.set(PutPresence{Status: "available"})
				s.set(presence)
				s.want(want)
			}
		},
		"a change applies to the current absence": func(s leaveStory) {
			s.read(0, 20)
			s.mustApply(withDeputy("ben"))
			s.want("away 20 ben")
			s.read(0, 30)
			s.mustApply(withDeputy("dan"))
			s.want("away 30 dan")
			s.mustApply(withDeputy(""))
			s.want("away 30")
		},
		"a later status does not inherit them": func(s leaveStory) {
			s.mustApply(withDeputy("ben"))
			s.set(PutPresence{Status: "away", Until: s.at(20)})
			s.set(PutPresence{Status: "unavailable", From: s.at(10)})
			s.goTo(20)
			s.want("unavailable")
		},
		"a release has none": func(s leaveStory) {
			s.mustApply(withDeputy("ben"), ReleaseAgent{Agent: "ana", To: toRequeue, Until: s.at(20)})
			s.want("unavailable 20")
			s.mustApply(withDeputy("dan"))
			s.want("unavailable 20")
		},
		"a deleted one is not used": func(s leaveStory) {
			s.mustApply(withDeputy("ben"), DeleteAgent{ID: "ben"})
			s.read(0, 20)
			s.want("away 20")
		},
		"must be another agent": func(s leaveStory) {
			s.mustRejectWith(store.UnknownReference, withDeputy("ana"))
			s.mustRejectWith(store.UnknownReference, withDeputy("nobody"))
		},
	})
}

func TestStandingDeputyGetsTheOwnersCustomers(t *testing.T) {
	h := newOwnerOutsideTeamHarness(t, store.MaxFeatureLevel)
	today := []store.LeavePeriod{{FromMs: h.nowMs, UntilMs: h.nowMs + store.DayMs}}
	h.mustApply(NoteLeave{[]AgentLeave{{"ana", today}}}, openFor("early", "p"))
	h.wantAssignee("early", "", store.StatusOpen)
	h.mustApply(PutAgent{ID: "ana", Name: "Ana", StandingDeputy: "ben"})
	h.wantAssignee("early", "ben", store.StatusOpen)
}

func TestCalendarCorrectionsAreLimited(t *testing.T) {
	for pointer, corrections := range map[string]store.CalendarCorrections{
		"/corrections/include":          {Include: make([]string, store.MaxCalendarPhrases+1)},
		"/corrections/exclude/0":        {Exclude: []string{strings.Repeat("x", store.MaxPhraseRunes+1)}},
		"/corrections/spellings":        {Spellings: make([]store.NameSpelling, store.MaxCalendarSpellings+1)},
		"/corrections/spellings/0/name": {Spellings: []store.NameSpelling{{Agent: "ana", Name: " "}}},
	} {
		err := PutTeamCalendar{Team: "t", Zone: "UTC", KeepURL: true, Corrections: &corrections}.Validate()
		if err == nil || !strings.Contains(err.Error(), pointer[1:]+":") {
			t.Errorf("got %v, want an error at %s", err, pointer)
		}
	}
}
