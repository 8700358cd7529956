package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// runUntilRunEnds lets time pass until a run has ended, or 2,000 timers have fired, and
// returns how often an event was told and the outcome of the run.
func (l *harness) runUntilRunEnds(event store.Event) (notified int, outcome string) {
	l.t.Helper()
	for range 2000 {
		for _, rec := range l.lastRecords() {
			if rec.Event == event {
				notified++
			}
			if rec.Event == store.RuleRan && rec.Outcome != OutcomeDone {
				return notified, rec.Outcome
			}
		}
		due, ok := l.state.NextDue()
		if !ok {
			break
		}
		l.nowMs = max(l.nowMs, due)
		l.apply()
	}
	return notified, ""
}

// TestRuleRoundsAreLimited: a rule that snoozes what has woken goes round MaxRounds times,
// and says so; whatever is done with the conversation lets it begin anew.
func TestRuleRoundsAreLimited(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	c := ruleWithID("r")
	c.RuleBody = store.RuleBody{On: store.Trigger{On: store.OnReopened}, Steps: []store.Step{{Snooze: &store.SnoozeStep{Seconds: 1}}}}
	l.mustApply(c, PublishRule{"r"})
	l.mustApply(openCommand("c1"), CloseConversation{"c1"})
	l.mustApply(ReopenConversation{"c1"})
	for range 2 {
		if notified, outcome := l.runUntilRunEnds(store.ConversationSnoozed); notified != MaxRounds || outcome != OutcomeTooManyRounds {
			t.Fatalf("it was put aside %d times, and ended with %q; want %d times and %s", notified, outcome, MaxRounds, OutcomeTooManyRounds)
		}
		if now := l.conversation("c1"); now.Status != store.StatusOpen || now.LeftToRule() {
			t.Fatalf("%+v, want it routed the usual way", now.Assignment)
		}
		l.mustApply(CloseConversation{"c1"})
		l.mustApply(ReopenConversation{"c1"})
	}
}

// TestWaitsOfARunAreLimited: a run that jumps back to a wait ends in the end.
func TestWaitsOfARunAreLimited(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(2, store.RotationSettings{})
	c := ruleWithID("r")
	c.Steps = []store.Step{{Label: "top", Wait: &store.WaitStep{Seconds: 1}}, {Jump: &store.JumpStep{To: "top"}}}
	l.mustApply(c, PublishRule{"r"})
	l.mustApply(openCommand("c1"))
	if notified, outcome := l.runUntilRunEnds(store.RuleWaits); notified != MaxWaitsOfRun || outcome != OutcomeTooManySteps {
		t.Fatalf("it waited %d times, and ended with %q; want %d times and %s", notified, outcome, MaxWaitsOfRun, OutcomeTooManySteps)
	}
}

// TestRunsWaitingAfterScheduleTransition: runs that began to wait after a schedule had opened and
// closed again wait for its next opening, though the chore of the first is not through.
func TestRunsWaitingAfterScheduleTransition(t *testing.T) {
	l := newHarness(t)
	l.mustApply(ruleWithID("r"), PublishRule{"r"})
	rule, _ := l.state.Rules.ByID("r")
	wait := func(h store.RunHandle, since uint64) {
		l.state.Runs.Put(store.Run{Handle: h, Rule: rule.Handle, Edition: rule.Edition,
			Pending: store.Pending{For: store.PendingOpened, Schedule: 7, SinceSeq: since}})
	}
	wait(1, l.state.Seq)
	tx := &Tx{State: l.state, steps: StepsPerEntry}
	tx.Seq++
	tx.startScheduleTriggerJobs(7, true)
	tx.Seq++ // it closes again, and another run comes to its wait
	wait(2, tx.Seq)
	l.apply()
	if _, waits := l.state.Runs.Get(1); waits {
		t.Error("who waited when it opened waits still")
	}
	if _, waits := l.state.Runs.Get(2); !waits {
		t.Error("who began to wait when it had closed goes on")
	}
}
