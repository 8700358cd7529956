package fsm

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestRunsOfARemovedRuleEnd: a rule with more runs than an entry has steps for is
// deleted. They end a step each, what was left to them goes the usual way, none of them
// does anything in between, and the rule may be there again before the last has ended.
func TestRunsOfARemovedRuleEnd(t *testing.T) {
	l := newRuleHarness(t)
	rule := publishRuleDirectly(l.state, "r", store.RuleBody{On: store.Trigger{On: store.OnTagApplied}, Steps: []store.Step{{Wait: &store.WaitStep{Seconds: 60}}, {SetPriority: &store.PriorityStep{}}}})
	const n = 2*StepsPerEntry + 10
	last := store.ConversationID("")
	for i := range n {
		last = store.ConversationID(fmt.Sprint("x", i))
		l.mustApply(OpenConversation{ID: last, Inbox: "i", Contact: "p"})
		c := l.conversation(last)
		c.Assignment = store.Assignment{State: store.StateManual, Cause: store.CauseRule, SinceMs: l.nowMs}
		l.state.Conversations.Put(c)
		run := store.Run{Handle: store.RunHandle(l.state.Mint()), Rule: rule.Handle, Edition: rule.Edition, Conversation: c.Handle,
			Pending: store.Pending{For: store.PendingTime, Left: true, DueMs: l.nowMs + 60_000}}
		l.state.Runs.Put(run)
		l.state.Timers.Put(run.Timer())
	}
	l.mustApply(DeleteRule{"r"})
	if ended := l.runOutcomes()[OutcomeRemoved]; ended == 0 || ended > StepsPerEntry || l.state.Editions.Len() != 0 {
		t.Fatalf("%d of %d runs ended in one entry, want at most %d; %d editions are kept", ended, n, StepsPerEntry, l.state.Editions.Len())
	}
	again := ruleWithID("r")
	again.RuleBody = store.RuleBody{On: store.Trigger{On: store.OnTagApplied}, Steps: []store.Step{{Wait: &store.WaitStep{Seconds: 60}}}}
	before := l.state.Runs.Len()
	l.mustApply(again, PublishRule{"r"}, PutTag{last, "x"})
	ended := l.runOutcomes()[OutcomeRemoved]
	if ended == 0 || ended > StepsPerEntry || l.state.Runs.Len() != before-ended+1 {
		t.Fatalf("%v, %d wait of %d; the rule that is there again begins anew", l.runOutcomes(), l.state.Runs.Len(), before)
	}
	for range 3 {
		l.nowMs++
		l.apply()
	}
	if l.state.Runs.Len() != 1 || l.state.Chores.Len() != 0 || l.state.Timers.Len() == 0 {
		t.Errorf("%d runs wait and %d chores are there, want the run of the new rule alone", l.state.Runs.Len(), l.state.Chores.Len())
	}
	if c := l.conversation("x0"); c.LeftToRule() || c.Assignment.State != store.StateAssigned {
		t.Errorf("what was left to a run of the rule: %+v", c.Assignment)
	}
}
