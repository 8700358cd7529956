package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

const hourMs = 3_600_000

// scheduleWithTransitions returns a schedule that opens and closes by turns at the given times, in
// milliseconds from now, and is open at first.
func scheduleWithTransitions(l *harness, id store.ScheduleID, flips ...int64) PutSchedule {
	h := store.Horizon{Zones: "test", FromMs: l.nowMs, UntilMs: l.nowMs + 35*store.DayMs, On: 1}
	for i, at := range flips {
		h.Flips = append(h.Flips, store.Flip{AtMs: l.nowMs + at, On: uint32(i % 2)})
	}
	return PutSchedule{ID: id, Name: string(id), Zone: "UTC", Ahead: h,
		Weekly: []WeeklyHours{{Days: []string{"mon"}, From: "09:00", To: formatRFC3339(l.nowMs + int64(len(flips))*60_000)[11:16]}}}
}

// advanceBy lets everything happen that is due up to a moment from now on.
func (l *harness) advanceBy(ms int64) {
	l.t.Helper()
	for end := l.nowMs + ms; ; {
		due, ok := l.state.NextDue()
		if !ok || due > end {
			l.nowMs = end
			l.apply()
			return
		}
		l.nowMs = max(l.nowMs, due)
		l.apply()
	}
}

func setUpWaitingCustomer(l *harness, hours string) {
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(scheduleWithTransitions(l, "office", hourMs, 16*hourMs, 24*hourMs))
	l.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}},
		Escalations: []EscalationSettings{{When: "no_reply", AfterSeconds: 4 * 3600, Do: "next", Hours: hours}}},
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", Hours: "office"}},
		setAvailable(0), setAvailable(1), ReceiveMessage{Inbox: "i", ID: "m", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "c"})
}

// TestEscalationInWorkingHours: one hour is left today and three are to come tomorrow, so
// four hours are over then, and not in the evening.
func TestEscalationInWorkingHours(t *testing.T) {
	for _, c := range []struct {
		hours  string
		passed int64 // when it goes on to the next
	}{{"", 4 * hourMs}, {"always", 4 * hourMs}, {"inbox", 19 * hourMs}, {"office", 19 * hourMs}} {
		l := newHarness(t)
		setUpWaitingCustomer(l, c.hours)
		l.advanceBy(c.passed - 1)
		if l.assigneeOf("c") != agentID(0) {
			t.Errorf("hours %q: it went on too early", c.hours)
		}
		l.advanceBy(1)
		if l.assigneeOf("c") != agentID(1) {
			t.Errorf("hours %q: it did not go on when it was due", c.hours)
		}
	}
}

// TestChangedScheduleMovesTheClock: what has passed stays as it was; what is to come counts
// by the new hours, whether they are longer or shorter.
func TestChangedScheduleMovesTheClock(t *testing.T) {
	for _, c := range []struct {
		name   string
		flips  []int64 // from two hours on
		passed int64   // from then on
	}{
		{"it opens again at once", nil, 3 * hourMs},
		{"tomorrow is a holiday", []int64{0, 38 * hourMs}, 41 * hourMs},
	} {
		l := newHarness(t)
		setUpWaitingCustomer(l, "inbox")
		l.advanceBy(2 * hourMs)
		next := scheduleWithTransitions(l, "office", c.flips...)
		if len(c.flips) > 0 {
			next.Ahead.On, next.Ahead.Flips = 0, []store.Flip{{AtMs: l.nowMs + c.flips[1], On: 1}}
		}
		next.Name = c.name
		l.mustApply(next)
		l.advanceBy(c.passed - 1)
		if l.assigneeOf("c") != agentID(0) {
			t.Errorf("%s: it went on too early", c.name)
		}
		l.advanceBy(1)
		if l.assigneeOf("c") != agentID(1) {
			t.Errorf("%s: it did not go on when it was due", c.name)
		}
	}
}

// TestInboxScheduleChangeMovesClock: the clock of the inbox is that of its schedule, also when it
// gets another one, or none.
func TestInboxScheduleChangeMovesClock(t *testing.T) {
	l := newHarness(t)
	setUpWaitingCustomer(l, "inbox")
	l.advanceBy(2 * hourMs)
	l.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}})
	l.advanceBy(2*hourMs - 1)
	if l.assigneeOf("c") != agentID(0) {
		t.Error("it went on too early")
	}
	l.advanceBy(1)
	if l.assigneeOf("c") != agentID(1) {
		t.Error("it did not go on when it was due")
	}
}

// TestScheduleOpenDuration compares the time that a schedule was open with a count minute by minute.
func TestScheduleOpenDuration(t *testing.T) {
	lived := []store.Flip{{AtMs: 0, On: 1}, {AtMs: 10, On: 0}, {AtMs: 20, On: 1}}
	r := store.Schedule{Lived: lived, Ahead: store.Horizon{FromMs: 25, UntilMs: 100, On: 3, Flips: []store.Flip{{AtMs: 27, On: 1}, {AtMs: 30, On: 0}, {AtMs: 50, On: 1}, {AtMs: 60, On: 2}}}}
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
			if got := r.OpenFor(since, length); got != want {
				t.Fatalf("%d from %d on: %d, want %d", length, since, got, want)
			}
		}
	}
	if got := (store.Schedule{}).OpenFor(5, 7); got != 12 {
		t.Errorf("of what nothing is known, %d, want 12", got)
	}
}

// TestRulesInWorkingHours: a rule about a customer who waits stands still, too, and one that
// counts all the time answers before it, though it waits for longer.
func TestRulesInWorkingHours(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(scheduleWithTransitions(l, "office", hourMs, 16*hourMs, 24*hourMs),
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", Hours: "office"}}, setAvailable(0))
	for id, on := range map[store.RuleID]store.Trigger{
		"open": {On: store.OnNoReply, ForSeconds: 4 * 3600, Hours: "inbox"},
		"all":  {On: store.OnNoReply, ForSeconds: 5 * 3600},
	} {
		l.mustApply(PutRule{ID: id, Name: string(id), RuleBody: store.RuleBody{On: on, Steps: []store.Step{{AddTag: &store.TagStep{Tag: string(id)}}}}}, PublishRule{id})
	}
	l.mustApply(ReceiveMessage{Inbox: "i", ID: "m", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "c"})
	for _, c := range []struct {
		after int64
		tags  int
	}{{5*hourMs - 1, 0}, {1, 1}, {14*hourMs - 1, 1}, {1, 2}} {
		l.advanceBy(c.after)
		if got := l.conversation("c").Tags; len(got) != c.tags {
			t.Errorf("after %d more: %v, want %d tags", c.after, got, c.tags)
		}
	}
	l.applyAs(agentID(0), replyCommand("c", "a"))
	if p := l.conversation("c").Talk.ReplyWait; p.AskedBy != nil || p.Asked != 0 {
		t.Errorf("an answer begins anew: %+v", p)
	}
}

// TestScheduleUsedByEscalationCannotBeDeleted: a schedule by which an escalation counts is not removed.
func TestScheduleUsedByEscalationCannotBeDeleted(t *testing.T) {
	l := newHarness(t)
	setUpWaitingCustomer(l, "office")
	l.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}})
	if r := l.mustReject(DeleteSchedule{"office"}); r.Reason != store.InUse {
		t.Errorf("it was refused as %s", r.Reason)
	}
	if r := l.mustReject(PutTeam{ID: "t", Name: "T", Escalations: []EscalationSettings{{When: "waiting", AfterSeconds: 60, Do: "supervisors", Hours: "no-such"}}}); r.Reason != store.UnknownReference {
		t.Errorf("a schedule that is not there was refused as %s", r.Reason)
	}
}
