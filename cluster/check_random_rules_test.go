package cluster

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// minRandomRuleCoverage is the minimum count of each event per leader change, summed over all scenarios.
var minRandomRuleCoverage = map[string]float64{
	"drawn rules that ran": 0.06, "drawn rules that waited": 0.05, "waits that went on": 0.05, "waits that went on when their time had come": 0.02,
	"openings whose answer is known": 0.02, "drafts put in force": 0.03, "rules rolled back": 0.004, "rules paused": 0.005, "rules removed": 0.005,
	"turns of drawn schedules": 0.04, "schedules removed": 0.004, "webhooks answered": 0.005,
}

// A ruleModel is the state of a rule, derived from its commands.
type ruleModel struct {
	position        int
	draft, live     int // draft numbers; 0 if none
	published       bool
	draftByRevision map[uint64]int // the draft of each revision
}

// A ruleRunModel is the state of a run, derived from its records.
type ruleRunModel struct {
	rule         store.RuleHandle
	draft        int    // draft that the run started with
	seq          uint64 // Seq at which the run started
	conversation store.ConversationHandle
	waits        *store.Record // record of the current wait, until the run resumes
	ended        bool
}

// randomRuleChecker checks the rules that randomRuleWorkload generates. It derives the active version from
// the commands, never from rows, published versions or records.
type randomRuleChecker struct {
	*logChecker
	rules  map[store.RuleHandle]*ruleModel
	bodies map[int]store.RuleBody // by draft number
	runs   map[store.RunHandle]*ruleRunModel
	newest map[store.ConversationHandle]store.Record // latest decision
	opened *store.Record                             // conversation opened by the current command
	inbox  map[store.InboxHandle]store.InboxID

	looped []uint64 // entry of each run that reached its step limit
}

// isEntryBudgetSpent reports whether looping runs used up an entry's steps, which defers due timers.
func (f *randomRuleChecker) isEntryBudgetSpent(entry uint64) bool {
	steps := 0
	for _, index := range f.looped {
		if index == entry {
			steps += fsm.MaxStepsOfRun
		}
	}
	return steps >= fsm.StepsPerEntry
}

func (j *logChecker) checkRandomRules(log replayedLog) {
	f := &randomRuleChecker{logChecker: j, rules: map[store.RuleHandle]*ruleModel{}, bodies: map[int]store.RuleBody{}, runs: map[store.RunHandle]*ruleRunModel{},
		newest: map[store.ConversationHandle]store.Record{}, inbox: map[store.InboxHandle]store.InboxID{}}
	for i := range 2 {
		row, _ := log.state.Inboxes.ByID(randomRuleInboxID(i))
		f.inbox[row.Handle] = row.ID
	}
	next, before := 0, store.Record{}
	for _, rec := range log.records {
		if rec.Seq != before.Seq {
			f.checkFirstMatchingRule(before.Seq)
		}
		for ; next < len(log.items) && log.items[next].Seq <= rec.Seq; next++ {
			if it := log.items[next]; !it.Replayed && it.Rejection == nil {
				f.applyRuleCommand(it)
			}
		}
		f.checkRecord(rec, before)
		before = rec
	}
	f.checkFirstMatchingRule(before.Seq)
	f.checkFinalState(log.state)
	j.checkRandomSchedules(log)
}

// applyRuleCommand records which version a command makes active.
func (f *randomRuleChecker) applyRuleCommand(it appliedItem) {
	c, puts := it.command.(fsm.PutRule)
	handle := store.RuleHandle(it.Subject.Handle)
	rule := f.rules[handle]
	if puts {
		number, position := 0, 0
		if n, _ := fmt.Sscanf(string(c.ID), "kr%d", &position); n == 0 {
			return
		}
		_, _ = fmt.Sscanf(c.Steps[0].AddTag.Tag, "draft-%d", &number)
		if rule == nil {
			rule = &ruleModel{position: position, draftByRevision: map[uint64]int{}}
			f.rules[handle] = rule
		}
		rule.draft, f.bodies[number] = number, c.RuleBody
	}
	if rule == nil || it.Subject.Kind != store.ResourceRule {
		return
	}
	switch c := it.command.(type) {
	case fsm.PublishRule:
		rule.live, rule.published = rule.draft, true
		f.counts["drafts put in force"]++
	case fsm.RollBackRule:
		rule.draft = rule.draftByRevision[c.Revision]
		rule.live, rule.published = rule.draft, true
		f.counts["rules rolled back"]++
	case fsm.PauseRule:
		rule.published = false
		f.counts["rules paused"]++
	case fsm.ResumeRule:
		rule.published = true
	case fsm.DeleteRule:
		rule.live, rule.published = 0, false
		f.counts["rules removed"]++
	}
	rule.draftByRevision[it.Seq] = rule.draft
}

func (f *randomRuleChecker) checkRecord(rec, before store.Record) {
	if rec.Run != 0 {
		f.checkRunProgress(rec, before)
	}
	if _, ours := f.inbox[rec.Inbox]; !ours || rec.Conversation == 0 {
		return
	}
	if rec.Event == store.ConversationOpened {
		f.opened = &rec
	}
	if rec.Decision == nil {
		return
	}
	run, newest := f.runs[rec.Run], f.newest[rec.Conversation]
	byPerson := newest.Decision != nil && strings.HasPrefix(newest.Actor, "agent:") && newest.Event == newest.Decision.Trigger
	if run != nil && strings.HasPrefix(rec.Actor, "rule:") && byPerson && newest.Seq > run.seq {
		f.addViolation("record %s of %s overwrites decision %s of %s, which was made since the run began", rec.ID, rec.Actor, newest.ID, newest.Actor)
	}
	f.newest[rec.Conversation] = rec
}

// checkRunProgress checks that a run starts with the active version, keeps that version, resumes when due,
// and ends once.
func (f *randomRuleChecker) checkRunProgress(rec, before store.Record) {
	rule := f.rules[rec.Rule]
	run := f.runs[rec.Run]
	if run == nil {
		run = &ruleRunModel{rule: rec.Rule, seq: rec.Seq, conversation: rec.Conversation}
		f.runs[rec.Run] = run
		if rule != nil {
			run.draft = rule.live
			f.counts["drawn rules that ran"]++
			if !rule.published {
				f.addViolation("record %s: run %d of rule %d begins, which is not in force", rec.ID, rec.Run, rec.Rule)
			}
		}
	}
	if run.ended {
		f.addViolation("record %s: run %d goes on behind its end", rec.ID, rec.Run)
	}
	for _, tag := range rec.Tags {
		if rule != nil && strings.HasPrefix(tag, "draft-") && tag != draftTag(run.draft) {
			f.addViolation("record %s: run %d began with draft %d of its rule, and now puts the tag %s", rec.ID, rec.Run, run.draft, tag)
		}
	}
	if run.waits != nil && rule != nil {
		f.checkRunResumeTime(rec, before, *run.waits)
	}
	run.waits = nil
	switch rec.Event {
	case store.RuleWaits:
		run.waits = &rec
		if rule != nil {
			f.counts["drawn rules that waited"]++
		}
	case store.RuleRan:
		run.ended = true
		if rec.Outcome == fsm.OutcomeTooManySteps {
			f.looped = append(f.looped, rec.ID.Index)
		}
	case store.WebhookAnswered:
		f.counts["webhooks answered"]++
	}
}

// checkRunResumeTime checks when a run resumes after a wait with a recorded deadline.
func (f *randomRuleChecker) checkRunResumeTime(rec, before, waits store.Record) {
	ends := rec.Event == store.RuleRan && (rec.Outcome == fsm.OutcomeRemoved || rec.Outcome == fsm.OutcomeEnded)
	if !ends {
		f.counts["waits that went on"]++
	}
	forTime := (waits.UntilMs-waits.TimeMs)/1000%2 == 1
	switch {
	case waits.UntilMs == 0:
	case before.TimeMs >= waits.UntilMs && before.ID.Index != rec.ID.Index && !f.isEntryBudgetSpent(before.ID.Index):
		f.addViolation("record %s: run %d goes on too late: it waited until %d, and record %s of before is of %d", rec.ID, rec.Run, waits.UntilMs, before.ID, before.TimeMs)
	case forTime && rec.TimeMs < waits.UntilMs && !ends:
		f.addViolation("record %s: run %d goes on at %d, and was to wait until %d", rec.ID, rec.Run, rec.TimeMs, waits.UntilMs)
	case forTime && !ends:
		f.counts["waits that went on when their time had come"]++
	}
}

// checkFirstMatchingRule checks that a new conversation is handled by the first active rule without a
// condition or by an earlier rule, and by no other.
func (f *randomRuleChecker) checkFirstMatchingRule(seq uint64) {
	rec := f.opened
	f.opened = nil
	if rec == nil || rec.Seq != seq {
		return
	}
	var may []store.RuleHandle
	must := false
	for position := 0; position < randomRuleCount && !must; position++ {
		for handle, rule := range f.rules {
			body := f.bodies[rule.live]
			if rule.position == position && rule.published && body.On.On == store.OnOpened && body.On.Inbox == f.inbox[rec.Inbox] {
				may, must = append(may, handle), body.When == nil
			}
		}
	}
	var did []store.RuleHandle
	for _, run := range f.runs {
		if run.seq == seq && run.conversation == rec.Conversation && f.bodies[run.draft].On.On == store.OnOpened {
			did = append(did, run.rule)
		}
	}
	if len(may) > 0 && must {
		f.counts["openings whose answer is known"]++
	}
	if len(did) > 1 || must && len(did) == 0 || len(did) == 1 && !slices.Contains(may, did[0]) {
		f.addViolation("record %s: rules %v answer to the opening, and of %v the first one may, and must: %t", rec.ID, did, may, must)
	}
}

// checkFinalState checks that exactly the waiting runs exist, that each conversation left to a rule has a
// run, and that no run waits for an event that has happened.
func (f *randomRuleChecker) checkFinalState(s *store.State) {
	awaited := map[store.ConversationHandle]bool{}
	for run := range s.Runs.All() {
		awaited[run.Conversation] = true
		if recordedRun := f.runs[run.Handle]; recordedRun == nil || recordedRun.ended {
			f.addViolation("run %d of rule %d is there, and was never told, or has ended", run.Handle, run.Rule)
		}
		schedule, exists := s.Schedules.Get(run.Pending.Schedule)
		open := exists && schedule.IsOpenAt(s.NowMs)
		if run.Pending.For == store.PendingOpened && open || run.Pending.For == store.PendingClosed && !open {
			f.addViolation("run %d of rule %d waits for schedule %s to be as it is", run.Handle, run.Rule, schedule.ID)
		}
	}
	for handle, run := range f.runs {
		if _, exists := s.Runs.Get(handle); !run.ended && !exists {
			f.addViolation("run %d of rule %d has begun and not ended, and is not there", handle, run.rule)
		}
	}
	for c := range s.Conversations.All() {
		if c.Status == store.StatusOpen && c.Assignment.Cause == store.CauseRule && !awaited[c.Handle] {
			f.addViolation("conversation %s is left to a rule for ever", c.ID)
		}
	}
}
