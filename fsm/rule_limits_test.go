package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// newRuleHarness is a lab with an agent, a team, an inbox, a contact and a conversation.
func newRuleHarness(t *testing.T) *harness {
	l := newHarness(t)
	l.mustApply(
		PutAgent{ID: "a", Name: "A"}, PutPresence{Agent: "a", Status: "available"},
		PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: "a"}}},
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}},
		PutContact{ID: "p", Name: "P"},
		OpenConversation{ID: "c", Inbox: "i", Contact: "p"},
	)
	return l
}

// runOutcomes returns how the runs of the last entry have ended.
func (l *harness) runOutcomes() map[string]int {
	ended := map[string]int{}
	for _, rec := range l.lastRecords() {
		if rec.Event == store.RuleRan {
			ended[rec.Outcome]++
		}
	}
	return ended
}

// TestRunsAtOnceAreBounded: a rule that answers to each of many tags of one command
// runs for as many as may, and the rest is told once, and dropped.
func TestRunsAtOnceAreBounded(t *testing.T) {
	for _, n := range []int{store.MaxTags, store.MaxTags + 1} {
		l := newRuleHarness(t)
		publishRuleDirectly(l.state, "r", store.RuleBody{On: store.Trigger{On: store.OnTagApplied}})
		publishRuleDirectly(l.state, "f", store.RuleBody{On: store.Trigger{On: store.OnFieldChanged}})
		var tags []string
		for i := range store.MaxTags {
			tags = append(tags, fmt.Sprint("t", i))
		}
		fields := map[string]string{}
		for i := range n - store.MaxTags {
			fields[fmt.Sprint("f", i)] = "x"
		}
		l.mustApply(PutContact{ID: "p", Name: "P", Tags: tags, Fields: fields})
		got := l.runOutcomes()
		if got[OutcomeDone] != min(n, MaxRunsAtOnce) || got[OutcomeTooManySteps] != max(0, min(1, n-MaxRunsAtOnce)) {
			t.Errorf("%d things happened: %v", n, got)
		}
	}
}

// TestStepsAtOnceAreBounded: also when no run by itself does too many.
func TestStepsAtOnceAreBounded(t *testing.T) {
	l := newRuleHarness(t)
	var steps []store.Step
	for range 50 {
		steps = append(steps, store.Step{SetPriority: &store.PriorityStep{}})
	}
	publishRuleDirectly(l.state, "r", store.RuleBody{On: store.Trigger{On: store.OnTagApplied}, Steps: steps})
	var tags []string
	for i := range 12 {
		tags = append(tags, fmt.Sprint("t", i))
	}
	l.mustApply(PutContact{ID: "p", Name: "P", Tags: tags})
	if got := l.runOutcomes(); got[OutcomeDone] != MaxStepsAtOnce/50 || got[OutcomeTooManySteps] != 1 {
		t.Errorf("%v", got)
	}
}

// TestRunsThatWaitAreBounded: one more than may ends where it would have to wait, and
// one at most waits of a rule for a conversation.
func TestRunsThatWaitAreBounded(t *testing.T) {
	l := newRuleHarness(t)
	rule := publishRuleDirectly(l.state, "r", store.RuleBody{On: store.Trigger{On: store.OnTagApplied}, Steps: []store.Step{{Wait: &store.WaitStep{Seconds: 3600}}}})
	l.mustApply(PutTag{"c", "x"})
	l.mustApply(PutTag{"c", "y"})
	if got := l.runOutcomes(); got[OutcomeAlreadyRunning] != 1 || l.state.Runs.Len() != 1 {
		t.Errorf("a second run beside one that waits: %v, %d wait", got, l.state.Runs.Len())
	}
	for l.state.Runs.Len() < MaxRuns {
		l.state.Runs.Put(store.Run{Handle: store.RunHandle(l.state.Mint()), Rule: rule.Handle, Edition: rule.Edition, Conversation: 1 << 40})
	}
	l.mustApply(OpenConversation{ID: "d", Inbox: "i", Contact: "p"}, PutTag{"d", "x"})
	if got := l.runOutcomes(); got[OutcomeTooManyRuns] != 1 || l.state.Runs.Len() != MaxRuns {
		t.Errorf("beyond %d that wait: %v, %d wait", MaxRuns, got, l.state.Runs.Len())
	}
}

// TestConversationDeferredToRuleIsRouted: what was left to a rule that gives it to nobody goes the
// usual way, when its run ends and not before.
func TestConversationDeferredToRuleIsRouted(t *testing.T) {
	l := newRuleHarness(t)
	rule := publishRuleDirectly(l.state, "r", store.RuleBody{On: store.Trigger{On: store.OnTagApplied}, Steps: []store.Step{{Wait: &store.WaitStep{Seconds: 60}}}})
	c := l.conversation("c")
	c.Assignment = store.Assignment{State: store.StateManual, Cause: store.CauseRule, SinceMs: l.nowMs}
	l.state.Conversations.Put(c)
	l.mustApply(PutTag{"c", "x"})
	if run, _ := store.First(l.state.Runs.OfRule(rule.Handle, 0, 0)); !run.Pending.Left || l.conversation("c").Assignment.Cause != store.CauseRule {
		t.Errorf("it is not left to a run that waits: %+v", run)
	}
	l.nowMs += 60_000
	l.apply()
	if c := l.conversation("c"); c.Assignment.State != store.StateAssigned || l.state.Runs.Len() != 0 {
		t.Errorf("behind the run it is %s", c.Assignment.State)
	}
}

// TestStepsOfAnEntryAreBounded: runs that are due at once, each of which does as much
// as a run may, do not all do it in one entry. The next ones go on at once.
func TestStepsOfAnEntryAreBounded(t *testing.T) {
	l := newRuleHarness(t)
	publishRuleDirectly(l.state, "r", store.RuleBody{On: store.Trigger{On: store.OnOpened}, Steps: []store.Step{{Wait: &store.WaitStep{Seconds: 60}},
		{Label: "again", SetPriority: &store.PriorityStep{}}, {Jump: &store.JumpStep{To: "again"}}}})
	const runs = 20
	for i := range runs {
		l.mustApply(OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: "p"})
	}
	l.nowMs += 60_000
	entries := 0
	for l.state.Runs.Len() > 0 && entries < 2*runs {
		l.apply()
		if got := l.runOutcomes()[OutcomeTooManySteps]; got > StepsPerEntry/MaxStepsOfRun+1 {
			t.Fatalf("%d runs of %d steps in one entry", got, MaxStepsOfRun)
		}
		entries++
		if due, ok := l.state.NextDue(); l.state.Runs.Len() > 0 && (!ok || due > l.nowMs) {
			t.Fatal("runs are due, and nobody is told")
		}
	}
	if l.state.Runs.Len() > 0 {
		t.Errorf("%d runs wait after %d entries", l.state.Runs.Len(), entries)
	}
}

// TestRuleThatTriggersItself: a rule whose first step sets it off again, and whose
// second one opens a conversation, has one run about that.
func TestRuleThatTriggersItself(t *testing.T) {
	for featureLevel, want := range map[uint32]int{3: 2, 4: 1} {
		l := newRuleHarness(t)
		l.state.Semantics = featureLevel
		l.mustApply(PutPresence{Agent: "a", Status: "away"})
		publishRuleDirectly(l.state, "r", store.RuleBody{On: store.Trigger{On: store.OnTagApplied}, Steps: []store.Step{
			{AddTag: &store.TagStep{Tag: "seen"}}, {Assign: &store.AssignStep{Team: "t"}}, {Wait: &store.WaitStep{Seconds: 3600}},
		}})
		l.mustApply(PutContact{ID: "lead", Name: "L", Tags: []string{"x"}})
		if got := l.state.Runs.Len(); got != want {
			t.Errorf("by semantics %d: %d runs wait, %v, want %d", featureLevel, got, l.runOutcomes(), want)
		}
	}
}

// TestTwoTagsBeginOneRun: one change of a contact triggers a rule twice, and the first run opens a
// conversation. Before feature level 4 both runs wait, and neither is nested.
func TestTwoTagsBeginOneRun(t *testing.T) {
	for featureLevel, want := range map[uint32]int{1: 2, 4: 1} {
		l := newRuleHarness(t)
		l.state.Semantics = featureLevel
		l.mustApply(PutPresence{Agent: "a", Status: "away"})
		publishRuleDirectly(l.state, "r", store.RuleBody{On: store.Trigger{On: store.OnTagApplied}, Steps: []store.Step{{Assign: &store.AssignStep{Team: "t"}}, {Wait: &store.WaitStep{Seconds: 3600}}}})
		l.mustApply(PutContact{ID: "lead", Name: "L", Tags: []string{"x", "y"}})
		runs := slices.Collect(l.state.Runs.All())
		if len(runs) != want || want == 2 && (runs[0].Conversation != runs[1].Conversation || runs[1].Depth != 0 || !mayRepeatBeforeLevel4(runs[0], runs[1])) {
			t.Errorf("at level %d: %+v, want %d runs", featureLevel, runs, want)
		}
	}
}
