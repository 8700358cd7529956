package fsm

import (
	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
)

// checkRules: what rules and schedules leave behind is in order.
func (w *stressRun) checkRules(t *rapid.T) {
	s := w.state
	busy := s.Chores.Len() > 0
	if due, ok := s.NextDue(); ok && due <= s.NowMs {
		busy = true
	}
	checkEditions(t, s)
	w.checkRuns(t, busy)
	checkRuleTimers(t, s, busy)
	for c := range s.Conversations.All() {
		if c.LeftToRule() && c.Status == store.StatusOpen && !isDeferredToRun(s, c.Handle) {
			t.Fatalf("%s is left to a rule, and none is under way that says who gets it", c.ID)
		}
	}
}

// checkEditions: each rule in force has what it says, and nothing else is kept but
// what runs began with.
func checkEditions(t *rapid.T, s *store.State) {
	wanted := map[store.EditionKey]bool{}
	for rule := range s.Rules.InOrder() {
		if rule.Live == nil {
			continue
		}
		key := store.EditionKey{Rule: rule.Handle, Edition: rule.Edition}
		if kept, ok := s.Editions.Get(key); !ok || !store.SameRow(kept.Body, *rule.Live) {
			t.Fatalf("what is kept of rule %s as edition %d is not what is in force", rule.ID, rule.Edition)
		}
		wanted[key] = true
	}
	for run := range s.Runs.All() {
		wanted[store.EditionKey{Rule: run.Rule, Edition: run.Edition}] = true
	}
	for edition := range s.Editions.All() {
		if !wanted[store.EditionKey{Rule: edition.Rule, Edition: edition.Edition}] {
			t.Fatalf("edition %d of rule %d is kept, and nobody needs it", edition.Edition, edition.Rule)
		}
	}
}

// checkRuns: each run has a rule, its edition, something that it is about, and at most
// one of its rule is about that.
func (w *stressRun) checkRuns(t *rapid.T, busy bool) {
	s := w.state
	type about struct {
		rule         store.RuleHandle
		conversation store.ConversationHandle
		contact      store.ContactHandle
	}
	seen := map[about]store.Run{}
	for run := range s.Runs.All() {
		rule, known := s.Rules.Get(run.Rule)
		edition, kept := s.Editions.Get(store.EditionKey{Rule: run.Rule, Edition: run.Edition})
		c, talks := s.Conversations.Get(run.Conversation)
		contact, _ := s.Contacts.Get(run.Contact)
		subject := about{run.Rule, run.Conversation, run.Contact}
		switch other, twice := seen[subject]; {
		case !known || rule.Removed || !kept:
			t.Fatalf("run %+v goes on with a rule that is gone", run)
		case int(run.At) > len(store.NewProgram(edition.Body.Steps)):
			t.Fatalf("run %+v goes on behind the end of its rule", run)
		case twice && (s.Semantics >= 4 || !mayRepeatBeforeLevel4(other, run)):
			t.Fatalf("runs %d and %d of rule %s are about the same", other.Handle, run.Handle, rule.ID)
		case (run.Conversation == 0) == (run.Contact == 0), run.Conversation != 0 && !talks:
			t.Fatalf("run %+v is about nothing, or two things", run)
		case run.Pending.For == store.PendingNothing:
			t.Fatalf("run %+v waits for nothing", run)
		case run.Pending.For == store.PendingAssignment && c.Status == store.StatusClosed, run.Pending.For == store.PendingAssignment && c.Holder() != 0:
			t.Fatalf("run %+v waits for what has come: %+v", run, c.Assignment)
		case run.Pending.Left && talks && c.Status == store.StatusOpen && !c.LeftToRule() && c.Assignment.Cause == store.CauseRule:
			t.Fatalf("%s is left to run %d, and %s", c.ID, run.Handle, c.Assignment.State)
		case !busy && (contact.MergedInto != 0 || contact.ErasedMs != 0):
			t.Fatalf("run %+v is about a contact that is none any more", run)
		}
		seen[subject] = run
		w.coverage["run waits for "+pendingNames[run.Pending.For]]++
	}
}

// mayRepeatBeforeLevel4 reports whether older feature levels allow a second run of a rule about
// the conversation that the first run opened: the second is nested, or one change of a contact
// triggered both.
func mayRepeatBeforeLevel4(first, second store.Run) bool {
	ofContact := second.Because == store.ContactChanged || second.Because == store.ContactQualified || second.Because == store.FormSubmitted
	return second.Depth > 0 || ofContact && second.BegunSeq == first.BegunSeq
}

var pendingNames = []string{"nothing", "time", "a schedule to open", "a schedule to close", "an assignment", "a webhook"}

// checkRuleTimers: timers, and those who wait for them, match one to one.
func checkRuleTimers(t *rapid.T, s *store.State, busy bool) {
	armed := map[store.TimerKind]int{}
	for timer := range s.Timers.All() {
		armed[timer.Kind]++
		ok := true
		switch timer.Kind {
		case store.TimerRun:
			run, there := s.Runs.Get(store.RunHandle(timer.Ref))
			ok = there && run.Timer() == timer
		case store.TimerNoReply:
			c, there := s.Conversations.Get(store.ConversationHandle(timer.Ref))
			ok = there && noReplyTimer(&c) == timer && c.Status == store.StatusOpen && c.Talk.SinceMs != 0
		case store.TimerSchedule:
			row, there := s.Schedules.Get(store.ScheduleHandle(timer.Ref))
			ok = there && !row.Removed && row.Timer() == timer
		}
		if !ok || !busy && timer.DueMs <= s.NowMs {
			t.Fatalf("timer %+v is nobody's, or was forgotten at %d", timer, s.NowMs)
		}
	}
	wanted := map[store.TimerKind]int{}
	for run := range s.Runs.All() {
		wanted[store.TimerRun] += int(store.BoolToBit(run.Pending.DueMs > 0))
	}
	for c := range s.Conversations.All() {
		wanted[store.TimerNoReply] += int(store.BoolToBit(c.Talk.DueMs > 0))
	}
	for row := range s.Schedules.FromID("") {
		wanted[store.TimerSchedule] += int(store.BoolToBit(len(row.Ahead.Flips) > 0))
	}
	for _, kind := range []store.TimerKind{store.TimerRun, store.TimerNoReply, store.TimerSchedule} {
		if armed[kind] != wanted[kind] {
			t.Fatalf("%d timers of kind %d are set, and %d are waited for", armed[kind], kind, wanted[kind])
		}
	}
}

// ruleFloors are what storms of rules must have seen, so that one that did too little
// is void.
var ruleFloors = map[string]int{
	"rule ran: " + OutcomeDone: 20, "rule ran: " + OutcomeFailed: 5, "decided by a rule": 20,
	"run waits for time": 5, "run waits for a webhook": 5, // for a schedule, or somebody: seldom, and in transcripts
	"schedule opened": 20, "shift ended": 10,
}

// countRuleCoverage counts what the records of an entry tell of rules.
func (w *stressRun) countRuleCoverage(t *rapid.T, index uint64) {
	for rec := range w.state.Records.From(store.RecordID{Index: index, N: 0}) {
		switch rec.Event {
		case store.RuleRan:
			w.coverage["rule ran: "+rec.Outcome]++
		case store.ScheduleOpened:
			w.coverage["schedule opened"]++
		case store.ShiftEnded:
			w.coverage["shift ended"]++
		}
		if d := rec.Decision; d != nil && d.Rule != "" {
			w.coverage["decided by a rule"]++
			if rec.Rule != 0 && rec.Edition != d.RuleRevision {
				t.Fatalf("decision %+v of rule %s edition %d stands in a record of edition %d", d, d.Rule, d.RuleRevision, rec.Edition)
			}
		}
	}
}
