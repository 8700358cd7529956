package fsm

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A transcriptHorizon lets a transcript spell out the horizon that a node would compute: from, until, the
// initial state, and transitions such as "2026-11-21T10:00:00Z 1".
type transcriptHorizon store.ScheduleHorizon

func (h *transcriptHorizon) UnmarshalJSON(data []byte) error {
	var text struct {
		Zones       string
		From, Until time.Time
		On          uint32
		Turns       []string
		Stints      []store.ShiftAssignment
	}
	if err := json.Unmarshal(data, &text); err != nil {
		return err
	}
	*h = transcriptHorizon{Zones: text.Zones, FromMs: text.From.UnixMilli(), UntilMs: text.Until.UnixMilli(), On: text.On, ShiftAssignments: text.Stints}
	for _, line := range text.Turns {
		at, on, _ := strings.Cut(line, " ")
		timestamp, err := time.Parse(time.RFC3339, at)
		if err != nil {
			return err
		}
		turn := store.ScheduleTransition{AtMs: timestamp.UnixMilli()}
		if _, err := fmt.Sscan(on, &turn.On); err != nil {
			return err
		}
		h.Transitions = append(h.Transitions, turn)
	}
	return nil
}

func (s *transcriptRunner) describeSchedule(b *strings.Builder, rec store.Record) {
	if row, ok := s.state.Schedules.Get(rec.Schedule); ok {
		fmt.Fprintf(b, " %s", row.ID)
	}
	if rec.Shift != "" {
		fmt.Fprintf(b, " %s", rec.Shift)
	}
}

func newHorizon(fromMs int64, on uint32, turns ...store.ScheduleTransition) store.ScheduleHorizon {
	return store.ScheduleHorizon{Zones: "1", FromMs: fromMs, UntilMs: fromMs + 35*store.DayMs, On: on, Transitions: turns}
}

func officeSchedule(ahead store.ScheduleHorizon, shifts ...string) PutSchedule {
	c := PutSchedule{ID: "office", Name: "Office", Zone: "UTC", Ahead: ahead}
	for _, name := range shifts {
		c.Shifts = append(c.Shifts, Shift{Name: name, Days: []string{"mon"}, From: "09:00", To: "17:00"})
	}
	return c
}

// scheduleEvents returns the events of the last entry, each with its shift.
func (h *harness) scheduleEvents() (list []string) {
	for rec := range h.state.Records.From(store.RecordID{Index: h.state.Index, N: 0}) {
		list = append(list, strings.TrimSpace(rec.Event.String()+" "+rec.Shift))
	}
	return list
}

func (h *harness) wantScheduleEvents(want ...string) {
	h.t.Helper()
	if got := h.scheduleEvents(); fmt.Sprint(got) != fmt.Sprint(want) {
		h.t.Errorf("told %q, not %q", got, want)
	}
}

// A horizon takes effect when it is applied, not when a node computed it. Transitions in between get no
// events of their own.
func TestHorizonAppliesFromCurrentTime(t *testing.T) {
	h := newHarness(t)
	now := h.nowMs
	h.mustApply(officeSchedule(newHorizon(now-10, 0, store.ScheduleTransition{AtMs: now - 5, On: 1}, store.ScheduleTransition{AtMs: now, On: 3}, store.ScheduleTransition{AtMs: now + 1000, On: 0}), "early"))
	h.wantScheduleEvents("schedule.changed", "schedule.opened", "shift.began early")
	row, _ := h.state.Schedules.ByID("office")
	if len(row.Horizon.Transitions) != 1 || row.Horizon.FromMs != now {
		t.Errorf("kept %+v", row.Horizon)
	}
	if due, ok := h.state.NextDueTime(); !ok || due != now+1000 {
		t.Errorf("the next is due at %d", due-now)
	}
}

// Every transition is recorded in order and with its due time, however late it fires.
func TestScheduleTransitionsAfterDowntime(t *testing.T) {
	h := newHarness(t)
	now := h.nowMs
	h.mustApply(officeSchedule(newHorizon(now, 1, store.ScheduleTransition{AtMs: now + 1000, On: 0}, store.ScheduleTransition{AtMs: now + 2000, On: 1}), "early"))
	h.nowMs += 10_000
	h.apply()
	h.wantScheduleEvents("schedule.closed", "schedule.opened")
	due := []int64{now + 1000, now + 2000}
	for rec := range h.state.Records.From(store.RecordID{Index: h.state.Index, N: 0}) {
		if rec.FromMs != due[0] || rec.Actor != "system:timer" {
			t.Errorf("%s was due at %d by %s", rec.Event, rec.FromMs-now, rec.Actor)
		}
		due = due[1:]
	}
	if h.state.Timers.Len() != 0 {
		t.Errorf("%d timers are left", h.state.Timers.Len())
	}
}

// Whether a schedule is open is exact for every arrival, even while its timers wait for the step budget.
func TestScheduleIsOpenBeforeTimersFire(t *testing.T) {
	now := int64(1_800_000_000_000)
	row := store.Schedule{Hours: store.ScheduleHours{Shifts: []store.ShiftRow{{Name: "a"}, {Name: "b"}}},
		Horizon: newHorizon(now, 0, store.ScheduleTransition{AtMs: now + 10, On: 1 | 4}, store.ScheduleTransition{AtMs: now + 20, On: 2})}
	for _, test := range []struct {
		after  int64
		open   bool
		shifts string
	}{{0, false, ""}, {9, false, ""}, {10, true, "b"}, {19, true, "b"}, {20, false, "a"}, {1e9, false, "a"}} {
		names := ""
		for shift := range row.ActiveShifts(now + test.after) {
			names += shift.Name
		}
		if row.IsOpenAt(now+test.after) != test.open || names != test.shifts {
			t.Errorf("after %d it is open: %v, with %q", test.after, row.IsOpenAt(now+test.after), names)
		}
	}
}

// Old and new shifts are matched by name, not by position.
func TestShiftsByName(t *testing.T) {
	h := newHarness(t)
	h.mustApply(officeSchedule(newHorizon(h.nowMs, 1|2), "early", "late"))
	h.mustApply(officeSchedule(newHorizon(h.nowMs, 1|4), "late", "early"))
	h.wantScheduleEvents("schedule.changed")
	h.mustApply(officeSchedule(newHorizon(h.nowMs, 1|2), "night"))
	h.wantScheduleEvents("schedule.changed", "shift.ended early", "shift.began night")
	h.mustApply(DeleteSchedule{"office"})
	h.wantScheduleEvents("shift.ended night", "schedule.closed", "schedule.removed")
	h.mustApply(officeSchedule(newHorizon(h.nowMs, 0)))
	if row, _ := h.state.Schedules.ByID("office"); row.Handle != 1 {
		t.Errorf("it came back as %d", row.Handle)
	}
}

// TestExtendSchedule checks that an extension changes nothing if it was computed from another revision or is
// out of order. One computed with another time zone database takes effect from now.
func TestExtendSchedule(t *testing.T) {
	h := newHarness(t)
	now := h.nowMs
	h.mustApply(officeSchedule(newHorizon(now, 0, store.ScheduleTransition{AtMs: now + 1000, On: 1})))
	row, _ := h.state.Schedules.ByID("office")
	other := newHorizon(now, 0, store.ScheduleTransition{AtMs: now + 5000, On: 1})
	if r := h.mustReject(ExtendSchedule{"office", row.Revision + 1, other}); r.Reason != store.RevisionMismatch || r.Revision != row.Revision {
		t.Errorf("refused for %+v", r)
	}
	for name, bad := range map[string]store.ScheduleHorizon{
		"falling": newHorizon(now, 0, store.ScheduleTransition{AtMs: now + 2, On: 1}, store.ScheduleTransition{AtMs: now + 1, On: 0}),
		"before":  newHorizon(now, 0, store.ScheduleTransition{AtMs: now, On: 1}), "behind": newHorizon(now, 0, store.ScheduleTransition{AtMs: now + 35*store.DayMs, On: 1}),
		"no such shift": newHorizon(now, 2), "no such shift later": newHorizon(now, 0, store.ScheduleTransition{AtMs: now + 1, On: 2}),
		"far": {FromMs: now, UntilMs: now + store.MaxHorizonMs + 1}, "backwards": {FromMs: now, UntilMs: now - 1},
	} {
		if r := h.mustReject(ExtendSchedule{"office", row.Revision, bad}); r.Reason != store.Invalid {
			t.Errorf("%s: %+v", name, r)
		}
	}
	h.mustApply(ExtendSchedule{"office", row.Revision, other})
	if now, _ := h.state.Schedules.ByID("office"); now.Horizon.Transitions[0].AtMs != h.nowMs+1000 || now.Revision != row.Revision {
		t.Errorf("one that knows no more was taken: %+v", now.Horizon)
	}
	other.Zones = "2"
	h.mustApply(ExtendSchedule{"office", row.Revision, other})
	if due, _ := h.state.NextDueTime(); due != now+5000 || h.state.Timers.Len() != 1 {
		t.Errorf("the next is due at %d, of %d timers", due-now, h.state.Timers.Len())
	}
}

func TestScheduleLimits(t *testing.T) {
	h := newHarness(t)
	hours := func(n int) (list []WeeklyHours) {
		for range n {
			list = append(list, WeeklyHours{[]string{"mon"}, "09:00", "10:00"})
		}
		return list
	}
	exceptions := func(n int) (list []ScheduleException) {
		for i := range n {
			list = append(list, ScheduleException{Date: time.Unix(int64(i)*86400, 0).UTC().Format(time.DateOnly), Closed: true})
		}
		return list
	}
	shifts := func(n int) []Shift {
		var names []string
		for i := range n {
			names = append(names, fmt.Sprint(i))
		}
		return officeSchedule(store.ScheduleHorizon{}, names...).Shifts
	}
	turns := func(n int) store.ScheduleHorizon {
		h := newHorizon(h.nowMs, 0)
		for i := range n {
			h.Transitions = append(h.Transitions, store.ScheduleTransition{AtMs: h.FromMs + 1 + int64(i), On: 1})
		}
		return h
	}
	of := func(c PutSchedule) PutSchedule {
		c.ID, c.Name, c.Zone = "office", "Office", strings.Repeat("z", max(1, len(c.Zone)))
		return c
	}
	for pointer, make := range map[string]func(more int) PutSchedule{
		"/weekly":     func(n int) PutSchedule { return PutSchedule{Weekly: hours(store.MaxWeekly + n)} },
		"/exceptions": func(n int) PutSchedule { return PutSchedule{Exceptions: exceptions(store.MaxExceptions + n)} },
		"/exceptions/0/name": func(n int) PutSchedule {
			return PutSchedule{Exceptions: []ScheduleException{{Date: "2026-12-25", Closed: true, Name: strings.Repeat("é", store.MaxHolidayRunes+n)}}}
		},
		"/shifts": func(n int) PutSchedule { return PutSchedule{Shifts: shifts(store.MaxShifts + n)} },
		"/shifts/0/name": func(n int) PutSchedule {
			return officeSchedule(store.ScheduleHorizon{}, strings.Repeat("é", store.MaxShiftNameRunes+n))
		},
		"/zone":    func(n int) PutSchedule { return PutSchedule{Zone: strings.Repeat("z", store.MaxZoneBytes+n)} },
		"/weekly ": func(n int) PutSchedule { return PutSchedule{Ahead: turns(store.MaxTransitions + n)} },
	} {
		h.mustApply(of(make(0)))
		if r := h.mustReject(of(make(1))); r.Reason != store.Invalid || len(r.Fields) != 1 || r.Fields[0].Pointer != strings.TrimSpace(pointer) {
			t.Errorf("%s: %+v", pointer, r)
		}
	}
	for i := range store.MaxSchedules - 1 {
		h.mustApply(PutSchedule{ID: store.ScheduleID(fmt.Sprint(i)), Name: "N", Zone: "UTC"})
	}
	if r := h.mustReject(PutSchedule{ID: "more", Name: "N", Zone: "UTC"}); r.Reason != store.TooManySchedules {
		t.Errorf("refused for %+v", r)
	}
	h.mustApply(officeSchedule(store.ScheduleHorizon{}), DeleteSchedule{"7"}, PutSchedule{ID: "more", Name: "N", Zone: "UTC"})
}

func TestTimesOfDay(t *testing.T) {
	for text, want := range map[string]int{"00:00": 0, "09:05": 545, "23:59": 1439, "24:00": 1440,
		"": -1, "9:00": -1, "24:01": -1, "12:60": -1, "+1:00": -1, "12.00": -1, "12:0a": -1, "99:99": -1, "12:00 ": -1} {
		if got, ok := parseTimeOfDay(text); ok != (want >= 0) || ok && int(got) != want {
			t.Errorf("%q is %d, %v", text, got, ok)
		}
	}
}

// TestShiftRotationOnDate checks that shifts rotate by whole days: weekly from a given weekday, or on each
// day of the shift.
func TestShiftRotationOnDate(t *testing.T) {
	date := func(text string) int {
		at, err := time.Parse(time.DateOnly, text)
		if err != nil {
			t.Fatal(err)
		}
		return int(at.Unix() / 86400)
	}
	const weekdays, weekend = 0x1f, 0x60
	for _, test := range []struct {
		days        uint8
		rotate      store.ShiftRotation
		first, from string
		turns       []int // for that date and the following ones
	}{
		{weekend, store.RotateWeekly, "2027-01-04", "2027-01-02", []int{-1, -1, 0, 0, 0, 0, 0, 0, 0, 1}},
		{weekend, store.RotateWeekly, "2027-01-06", "2027-01-04", []int{-1, -1, 0, 0, 0, 0, 0, 0, 0, 1}},
		{weekdays, store.RotateDaily, "2027-01-04", "2027-01-01", []int{-1, 0, 0, 0, 1, 2, 3, 4, 5, 5, 5, 6}},
		{weekend, store.RotateDaily, "2027-01-02", "2026-12-27", []int{-1, 0, 0, 0, 0, 0, 0, 1, 2, 2, 2, 2, 2, 2, 3}},
	} {
		shift := store.ShiftRow{Hours: store.HoursRow{Days: test.days}, Rotate: test.rotate, FirstDate: int32(date(test.first))}
		for i, want := range test.turns {
			if got := shift.TurnNumberOnDate(date(test.from) + i); got != want {
				t.Errorf("%v from %s: %d days after %s it is turn %d, not %d", test.rotate, test.first, i, test.from, got, want)
			}
		}
	}
	if at := date("1970-01-05"); at != store.FirstMonday || (store.ShiftRow{Rotate: store.RotateWeekly}).TurnNumberOnDate(date("2027-01-04"))-(store.ShiftRow{Rotate: store.RotateWeekly}).TurnNumberOnDate(date("2027-01-03")) != 1 {
		t.Error("weeks begin on a Monday unless somebody says otherwise")
	}
}

const hourMs = 3_600_000

// scheduleWithTransitions returns a schedule that starts open, and alternately closes and opens at the given
// times, in milliseconds from now.
func scheduleWithTransitions(h *harness, id store.ScheduleID, flips ...int64) PutSchedule {
	ahead := store.ScheduleHorizon{Zones: "test", FromMs: h.nowMs, UntilMs: h.nowMs + 35*store.DayMs, On: 1}
	for i, at := range flips {
		ahead.Transitions = append(ahead.Transitions, store.ScheduleTransition{AtMs: h.nowMs + at, On: uint32(i % 2)})
	}
	return PutSchedule{ID: id, Name: string(id), Zone: "UTC", Ahead: ahead,
		Weekly: []WeeklyHours{{Days: []string{"mon"}, From: "09:00", To: formatRFC3339(h.nowMs + int64(len(flips))*60_000)[11:16]}}}
}

// advanceBy advances the clock by ms, and applies an entry at each due time on the way.
func (h *harness) advanceBy(ms int64) {
	h.t.Helper()
	for end := h.nowMs + ms; ; {
		due, ok := h.state.NextDueTime()
		if !ok || due > end {
			h.nowMs = end
			h.apply()
			return
		}
		h.nowMs = max(h.nowMs, due)
		h.apply()
	}
}

func setUpWaitingCustomer(h *harness, hours string) {
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(scheduleWithTransitions(h, "office", hourMs, 16*hourMs, 24*hourMs))
	h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}},
		Escalations: []EscalationSettings{{When: "no_reply", AfterSeconds: 4 * 3600, Do: "next", Hours: hours}}},
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", Hours: "office"}},
		setAvailable(0), setAvailable(1), ReceiveMessage{Inbox: "i", ID: "m", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "c"})
}

// TestEscalationInWorkingHours checks that a four-hour delay with one working hour left today ends three
// hours into tomorrow, not this evening.
func TestEscalationInWorkingHours(t *testing.T) {
	for _, c := range []struct {
		hours  string
		passed int64 // time until it is escalated to the next agent
	}{{"", 4 * hourMs}, {"always", 4 * hourMs}, {"inbox", 19 * hourMs}, {"office", 19 * hourMs}} {
		h := newHarness(t)
		setUpWaitingCustomer(h, c.hours)
		h.advanceBy(c.passed - 1)
		if h.assigneeOf("c") != agentID(0) {
			t.Errorf("hours %q: it went on too early", c.hours)
		}
		h.advanceBy(1)
		if h.assigneeOf("c") != agentID(1) {
			t.Errorf("hours %q: it did not go on when it was due", c.hours)
		}
	}
}

// TestChangedScheduleMovesTheClock checks that elapsed time is kept, and that the remaining time counts by
// the new hours, whether they are longer or shorter.
func TestChangedScheduleMovesTheClock(t *testing.T) {
	for _, c := range []struct {
		name   string
		flips  []int64 // relative to the change, two hours in
		passed int64   // from the change to the escalation
	}{
		{"it opens again at once", nil, 3 * hourMs},
		{"tomorrow is a holiday", []int64{0, 38 * hourMs}, 41 * hourMs},
	} {
		h := newHarness(t)
		setUpWaitingCustomer(h, "inbox")
		h.advanceBy(2 * hourMs)
		next := scheduleWithTransitions(h, "office", c.flips...)
		if len(c.flips) > 0 {
			next.Ahead.On, next.Ahead.Transitions = 0, []store.ScheduleTransition{{AtMs: h.nowMs + c.flips[1], On: 1}}
		}
		next.Name = c.name
		h.mustApply(next)
		h.advanceBy(c.passed - 1)
		if h.assigneeOf("c") != agentID(0) {
			t.Errorf("%s: it went on too early", c.name)
		}
		h.advanceBy(1)
		if h.assigneeOf("c") != agentID(1) {
			t.Errorf("%s: it did not go on when it was due", c.name)
		}
	}
}

// TestInboxScheduleChangeMovesClock checks that an escalation in the inbox's hours follows when the inbox
// gets another schedule, or none.
func TestInboxScheduleChangeMovesClock(t *testing.T) {
	h := newHarness(t)
	setUpWaitingCustomer(h, "inbox")
	h.advanceBy(2 * hourMs)
	h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}})
	h.advanceBy(2*hourMs - 1)
	if h.assigneeOf("c") != agentID(0) {
		t.Error("it went on too early")
	}
	h.advanceBy(1)
	if h.assigneeOf("c") != agentID(1) {
		t.Error("it did not go on when it was due")
	}
}

// TestScheduleOpenDuration compares a schedule's open time with a naive count.
func TestScheduleOpenDuration(t *testing.T) {
	lived := []store.ScheduleTransition{{AtMs: 0, On: 1}, {AtMs: 10, On: 0}, {AtMs: 20, On: 1}}
	r := store.Schedule{PastTransitions: lived, Horizon: store.ScheduleHorizon{FromMs: 25, UntilMs: 100, On: 3, Transitions: []store.ScheduleTransition{{AtMs: 27, On: 1}, {AtMs: 30, On: 0}, {AtMs: 50, On: 1}, {AtMs: 60, On: 2}}}}
	open := func(ms int64) bool { return ms < 10 || ms >= 20 && ms < 30 || ms >= 50 && ms < 60 || ms >= 100 }
	for since := int64(0); since < 110; since++ {
		for length := int64(1); length < 40; length++ {
			want, left := since, length
			for left > 0 {
				if open(want) {
					left--
				}
				want++
			}
			if got := r.DeadlineInOpenHours(since, length); got != want {
				t.Fatalf("%d from %d on: %d, want %d", length, since, got, want)
			}
		}
	}
	if got := (store.Schedule{}).DeadlineInOpenHours(5, 7); got != 12 {
		t.Errorf("of what nothing is known, %d, want 12", got)
	}
}

// TestRulesInWorkingHours checks that a no_reply rule in working hours pauses while the office is closed, so
// a rule with a longer delay that counts around the clock fires first.
func TestRulesInWorkingHours(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(scheduleWithTransitions(h, "office", hourMs, 16*hourMs, 24*hourMs),
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", Hours: "office"}}, setAvailable(0))
	for id, on := range map[store.RuleID]store.Trigger{
		"open": {On: store.OnNoReply, ForSeconds: 4 * 3600, Hours: "inbox"},
		"all":  {On: store.OnNoReply, ForSeconds: 5 * 3600},
	} {
		h.mustApply(PutRule{ID: id, Name: string(id), RuleBody: store.RuleBody{On: on, Steps: []store.Step{{AddTag: &store.TagStep{Tag: string(id)}}}}}, PublishRule{id})
	}
	h.mustApply(ReceiveMessage{Inbox: "i", ID: "m", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "c"})
	for _, c := range []struct {
		after int64
		tags  int
	}{{5*hourMs - 1, 0}, {1, 1}, {14*hourMs - 1, 1}, {1, 2}} {
		h.advanceBy(c.after)
		if got := h.conversation("c").Tags; len(got) != c.tags {
			t.Errorf("after %d more: %v, want %d tags", c.after, got, c.tags)
		}
	}
	h.applyAs(agentID(0), replyCommand("c", "a"))
	if p := h.conversation("c").Messages.ReplyWait; p.TriggeredByClock != nil || p.TriggeredSeconds != 0 {
		t.Errorf("an answer begins anew: %+v", p)
	}
}

func TestScheduleUsedByEscalationCannotBeDeleted(t *testing.T) {
	h := newHarness(t)
	setUpWaitingCustomer(h, "office")
	h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}})
	if r := h.mustReject(DeleteSchedule{"office"}); r.Reason != store.InUse {
		t.Errorf("it was refused as %s", r.Reason)
	}
	if r := h.mustReject(PutTeam{ID: "t", Name: "T", Escalations: []EscalationSettings{{When: "waiting", AfterSeconds: 60, Do: "supervisors", Hours: "no-such"}}}); r.Reason != store.UnknownReference {
		t.Errorf("a schedule that is not there was refused as %s", r.Reason)
	}
}
