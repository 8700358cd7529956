package cluster

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// minRuleCoverage is the minimum count of each event per leader change, summed over all scenarios.
var minRuleCoverage = map[string]float64{
	"conversations that a rule answered": 0.3, "decisions of rules": 0.2, "runs that waited": 0.2, "runs that came to their end": 0.2,
	"customers who waited too long": 0.05, "too late for within_seconds": 0.02, "turns of the schedule": 0.1, "rules put in force": 0.03,
	"runs that a person overruled or ended": 0.01,
}

// A ruleConversationModel is one conversation in ruleInbox.
type ruleConversationModel struct {
	leftToRule bool // left to a rule when it was opened
	explained  bool // a decision names a rule, or a rule says why there is none
	newest     store.Record
}

// checkRules checks the effects of rules and schedules, using only the records and the final state.
func (j *logChecker) checkRules(log replayedLog) {
	inbox, _ := log.state.Inboxes.ByID(ruleInbox)
	conversations := map[store.ConversationHandle]*ruleConversationModel{}
	published := map[store.RuleHandle]uint64{}  // published version of each rule
	start := map[store.RunHandle]store.Record{} // first record of each run
	for _, rec := range log.records {
		if rec.Event == store.RuleIsPublished {
			published[rec.Rule] = rec.Version
			j.counts["rules put in force"]++
		}
		if rec.Run != 0 {
			j.checkRuleRunVersion(rec, published, start)
		}
		if rec.Inbox != inbox.Handle || rec.Conversation == 0 {
			continue
		}
		conversation := conversations[rec.Conversation]
		if conversation == nil {
			conversation = &ruleConversationModel{}
			conversations[rec.Conversation] = conversation
		}
		j.checkRuleEffects(rec, conversation, start)
	}
	j.checkUndecidedConversations(log.state, conversations)
	j.checkScheduleTransitions(log)
}

// checkRuleRunVersion checks that a run starts with the active version and reports it until it ends.
func (j *logChecker) checkRuleRunVersion(rec store.Record, published map[store.RuleHandle]uint64, start map[store.RunHandle]store.Record) {
	first, known := start[rec.Run]
	if !known {
		start[rec.Run] = rec
		if published[rec.Rule] != rec.Version {
			j.addViolation("record %s: run %d of rule %d begins with edition %d, and %d is in force", rec.ID, rec.Run, rec.Rule, rec.Version, published[rec.Rule])
		}
	} else if first.Rule != rec.Rule || first.Version != rec.Version {
		j.addViolation("record %s: run %d of edition %d goes on with edition %d", rec.ID, rec.Run, first.Version, rec.Version)
	}
	switch rec.Event {
	case store.RuleWaits:
		j.counts["runs that waited"]++
	case store.RuleRan:
		switch rec.Outcome {
		case fsm.OutcomeDone:
			j.counts["runs that came to their end"]++
		case fsm.OutcomeDecidedByPerson, fsm.OutcomeClosed:
			j.counts["runs that a person overruled or ended"]++
		}
	}
}

// checkRuleEffects applies a record to one conversation. It checks that no draft has an effect and that no
// run overwrites a decision that a person made after the run started.
func (j *logChecker) checkRuleEffects(rec store.Record, conversation *ruleConversationModel, start map[store.RunHandle]store.Record) {
	switch {
	case slices.Contains(rec.Tags, tagDrafted):
		j.addViolation("record %s: a draft that was never published puts a tag", rec.ID)
	case slices.Contains(rec.Tags, tagLate):
		j.counts["customers who waited too long"]++
	case slices.Contains(rec.Tags, tagOver):
		j.counts["too late for within_seconds"]++
	}
	if rec.Event == store.RuleRan && conversation.leftToRule {
		conversation.explained = true
	}
	d := rec.Decision
	if d == nil {
		return
	}
	if rec.Event == store.ConversationOpened && d.Cause == store.CauseRule {
		conversation.leftToRule = true
		j.counts["conversations that a rule answered"]++
	} else if d.Rule != "" {
		conversation.explained = true
		j.counts["decisions of rules"]++
	}
	if first, of := start[rec.Run]; of && strings.HasPrefix(rec.Actor, "rule:") && strings.HasPrefix(conversation.newest.Actor, "agent:") && conversation.newest.Seq > first.Seq {
		j.addViolation("record %s of %s overwrites decision %s of %s, which was made since the run began", rec.ID, rec.Actor, conversation.newest.ID, conversation.newest.Actor)
	}
	conversation.newest = rec
}

// checkUndecidedConversations checks that each conversation left to a rule has a decision naming the rule, or
// a recorded reason why not, and that none waits for a run that does not exist.
func (j *logChecker) checkUndecidedConversations(s *store.State, conversations map[store.ConversationHandle]*ruleConversationModel) {
	waits := map[store.ConversationHandle]bool{}
	for run := range s.Runs.All() {
		waits[run.Conversation] = true
		if rule, _ := s.Rules.Get(run.Rule); run.Pending.DueMs != 0 && run.Pending.DueMs < s.NowMs {
			j.addViolation("run %d of rule %s was to go on at %d, and it is %d", run.Handle, rule.ID, run.Pending.DueMs, s.NowMs)
		}
	}
	for handle, conversation := range conversations {
		c, _ := s.Conversations.Get(handle)
		if conversation.leftToRule && !conversation.explained && !waits[handle] {
			j.addViolation("conversation %s was left to a rule, and nothing says what came of it", c.ID)
		}
		if c.Status == store.StatusOpen && c.Assignment.Cause == store.CauseRule && !waits[handle] {
			j.addViolation("conversation %s is left to a rule for ever", c.ID)
		}
	}
}

// checkScheduleTransitions checks that each transition is recorded once, in order, with its due time, and in
// the first entry that reaches that time and has a step left for it.
func (j *logChecker) checkScheduleTransitions(log replayedLog) {
	row, _ := log.state.Schedules.ByID(ruleSchedule)
	next, before := int64(0), store.Record{}
	for _, rec := range log.records {
		if rec.Schedule != row.Handle || row.Handle == 0 || rec.Event != store.ScheduleOpened && rec.Event != store.ScheduleClosed {
			before = rec
			continue
		}
		if rec.FromMs == 0 { // the schedule's creation
			if next != 0 {
				j.addViolation("record %s: %s, and no turn was due", rec.ID, rec.Event)
			}
			before = rec
			continue
		}
		if next == 0 {
			next = rec.FromMs
		}
		j.counts["turns of the schedule"]++
		opens := rec.FromMs/ruleTransitionMs%2 == 0
		switch {
		case rec.FromMs != next || rec.FromMs%ruleTransitionMs != 0:
			j.addViolation("record %s tells the turn of %d, and the next one is that of %d", rec.ID, rec.FromMs, next)
		case opens != (rec.Event == store.ScheduleOpened):
			j.addViolation("record %s: %s at %d", rec.ID, rec.Event, rec.FromMs)
		case rec.TimeMs < rec.FromMs:
			j.addViolation("record %s tells at %d the turn of %d", rec.ID, rec.TimeMs, rec.FromMs)
		case before.TimeMs >= rec.FromMs && before.ID.Index != rec.ID.Index && !log.deferredTimersIn(before.ID.Index):
			j.addViolation("record %s tells the turn of %d too late: record %s of before is of %d", rec.ID, rec.FromMs, before.ID, before.TimeMs)
		}
		next, before = rec.FromMs+ruleTransitionMs, rec
	}
	if next != 0 && next <= log.state.NowMs {
		j.addViolation("the turn of %d was never told, and it is %d", next, log.state.NowMs)
	}
}

// hasDeferredTimers reports whether the last entry left a due timer, and did enough work to justify that. A step
// leaves a Seq or a record, except in a rule that loops.
func hasDeferredTimers(s *store.State, seqBefore uint64) bool {
	if timer, found := s.Timers.Earliest(); !found || timer.DueMs > s.NowMs {
		return false
	}
	steps := s.Seq - seqBefore
	for rec := range s.Records.From(store.RecordID{Index: s.Index}) {
		steps++
		if rec.Event == store.RuleRan && rec.Outcome == fsm.OutcomeTooManySteps {
			steps += fsm.MaxStepsOfRun
		}
	}
	return steps >= fsm.StepsPerEntry
}

func (l replayedLog) deferredTimersIn(index uint64) bool {
	return slices.ContainsFunc(l.entries, func(e replayedEntry) bool { return e.index == index && e.deferredTimers })
}
