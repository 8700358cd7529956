package fsm

import (
	"iter"
	"slices"
)

// MaxRuns limits the waiting runs across all rules.
const MaxRuns = 10_000

func (r Run) timer() Timer {
	return Timer{DueMs: r.Pending.DueMs, Kind: TimerRun, Ref: uint64(r.Handle)}
}

// About yields the runs for a conversation, or for a contact without one, oldest first.
func (t Runs) About(conversation ConversationHandle, contact ContactHandle) iter.Seq[Run] {
	return func(yield func(Run) bool) {
		for key := range t.ofConversation.From(runAbout{conversation, contact, 0}) {
			if key.conversation != conversation || key.contact != contact {
				return
			}
			if row, ok := t.Get(key.run); ok && !yield(row) {
				return
			}
		}
	}
}

// OfRule yields a rule's runs by published version and age, starting after the given run.
func (t Runs) OfRule(rule RuleHandle, edition uint64, after RunHandle) iter.Seq[Run] {
	return func(yield func(Run) bool) {
		for key := range t.ofRule.From(runOf{rule, edition, after + 1}) {
			if key.rule != rule {
				return
			}
			if row, ok := t.Get(key.run); ok && !yield(row) {
				return
			}
		}
	}
}

// underWay reports whether a run of the rule is waiting for the same conversation or contact.
// Runs from before the rule was deleted do not count.
func underWay(s *State, rule RuleHandle, conversation ConversationHandle, contact ContactHandle) bool {
	for run := range s.Runs.About(conversation, contact) {
		if run.Rule == rule && s.Editions.has(rule, run.Edition) {
			return true
		}
	}
	return false
}

// goOn resumes a waiting run. f.met is false if the wait failed or timed out. f.word, if set, is
// the outcome to end with when the step has no otherwise steps.
func goOn(tx *Tx, f firing) {
	run, ok := tx.Runs.Get(f.run)
	if !ok || f.met && overtaken(tx.State, run) {
		return
	}
	co, known := resume(tx, run)
	takeUp(tx, co)
	defer layDown(tx)
	c, about := co.conversation(tx)
	if run.Pending.Left {
		tx.answers.left = append(tx.answers.left, firing{conversation: run.Conversation, origin: origin{because: run.Because}})
	}
	run.awaitLead(tx)
	switch {
	case !known:
		co.end(tx, OutcomeRemoved)
	case run.Pending.For == PendingAssignment && about && c.Status == StatusClosed:
		co.end(tx, OutcomeClosed)
	case f.word != "" && nothingElse(co):
		co.end(tx, f.word)
	default:
		co.pass(run.Pending.For, f.met)
		co.proceed(tx)
	}
}

// resume removes a run from the Runs table and returns its execution, with false if its rule was
// deleted.
func resume(tx *Tx, run Run) (*execution, bool) {
	tx.Runs.Delete(run.Handle)
	if run.Pending.DueMs > 0 {
		tx.Timers.Delete(run.timer())
	}
	rule, _ := tx.Rules.Get(run.Rule)
	edition, kept := tx.Editions.Get(editionKey{run.Rule, run.Edition})
	co := &execution{run: run, rule: rule, by: run.By, runProgress: runProgress{at: int(run.At), number: int(run.At), failure: -1}}
	co.run.Pending = Pending{}
	co.about.form, co.about.agent, co.about.ofForm, co.about.inbox = run.Form, run.Agent, run.OfForm, run.FormInbox
	co.program = newProgram(edition.Body.Steps)
	return co, kept && !rule.Removed
}

// pass selects the step that follows a wait. A run that waits for an assignment or a webhook is
// still at that step, and continues with its otherwise steps unless met is true.
func (co *execution) pass(waited PendingFor, met bool) {
	if waited != PendingAssignment && waited != PendingWebhook || co.at >= len(co.program) {
		return
	}
	in := co.program[co.at]
	co.at = in.next
	if !met {
		co.at = in.otherwise
	}
}

// wakeRuns resumes the runs that wait for an assignment, once the conversation is assigned or
// closed.
func wakeRuns(tx *Tx, rec *Record, about *Conversation) {
	if tx.Runs.Len() == 0 {
		return
	}
	if !about.leftToRule() || about.Status != StatusOpen {
		noneLeft(tx, about.Handle)
	}
	got := rec.Decision != nil && rec.Decision.Assignee != 0
	if !got && about.Status != StatusClosed {
		return
	}
	c := about.Handle // capturing about in the loop would make every conversation escape to the heap
	for run := range tx.Runs.About(c, 0) {
		if run.Pending.For == PendingAssignment {
			tx.answers.firings = append(tx.answers.firings, firing{conversation: c, going: going{run.Handle, true}})
		}
	}
}

// noneLeft clears Pending.Left on a conversation's runs after something else has decided about
// it. If it is left to a rule again, those runs no longer delay its routing.
func noneLeft(tx *Tx, c ConversationHandle) {
	var stale []Run
	for run := range tx.Runs.About(c, 0) {
		if run.Pending.Left {
			stale = append(stale, run)
		}
	}
	for _, run := range stale {
		run.Pending.Left = false
		tx.Runs.Put(run)
	}
}

// runIsDue handles a run's timer: it resumes the run, or advances its webhook step.
func runIsDue(tx *Tx, handle RunHandle) {
	if !webhookDue(tx, handle) {
		tx.answers.firings = append(tx.answers.firings, firing{going: going{handle, runDue(tx.State, handle)}})
	}
}

// runDue reports whether a run was waiting only for its timer.
func runDue(s *State, handle RunHandle) bool {
	run, _ := s.Runs.Get(handle)
	return run.Pending.For == PendingTime
}

// endRun ends a waiting run.
func endRun(tx *Tx, run Run, outcome string) {
	actor, via, was := tx.actor, tx.via, tx.focus
	co, _ := resume(tx, run)
	takeUp(tx, co)
	co.end(tx, outcome)
	layDown(tx)
	tx.actor, tx.via, tx.focus = actor, via, was
	if tx.Semantics >= everyFormSince {
		run.awaitLead(tx)
	}
	if run.Pending.Left {
		tx.answers.firings = append(tx.answers.firings, firing{conversation: run.Conversation, origin: origin{because: run.Because, left: true}})
	}
}

// endRunsAbout ends the runs for a conversation, or for a contact without one, during an
// erasure. It reports whether there were any.
func endRunsAbout(tx *Tx, conversation ConversationHandle, contact ContactHandle) bool {
	runs := slices.Collect(tx.Runs.About(conversation, contact))
	for _, run := range runs {
		endRun(tx, run, OutcomeEnded)
	}
	return len(runs) > 0
}

// moveRuns moves the runs of the contact from to into after a merge. If into already has a run
// of the same rule, from's run ends.
func moveRuns(tx *Tx, from, into ContactHandle) {
	for _, run := range slices.Collect(tx.Runs.About(0, from)) {
		if underWay(tx.State, run.Rule, 0, into) {
			endRun(tx, run, OutcomeAlreadyRunning)
			continue
		}
		run.Contact = into
		tx.Runs.Put(run)
	}
}

// overtaken reports whether the assignment that a run waited for was undone by another step
// before the run could resume.
func overtaken(s *State, run Run) bool {
	if run.Pending.For != PendingAssignment {
		return false
	}
	c, ok := s.Conversations.Get(run.Conversation)
	return ok && c.Status != StatusClosed && c.holder() == 0
}
