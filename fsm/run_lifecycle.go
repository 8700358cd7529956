package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// MaxRuns limits the waiting runs across all rules.
const MaxRuns = 10_000

// underWay reports whether a run of the rule is waiting for the same conversation or contact.
// Runs from before the rule was deleted do not count.
func underWay(s *store.State, rule store.RuleHandle, conversation store.ConversationHandle, contact store.ContactHandle) bool {
	for run := range s.Runs.About(conversation, contact) {
		if run.Rule == rule && s.Editions.Has(rule, run.Edition) {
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
	awaitLead(tx, run)
	switch {
	case !known:
		co.end(tx, OutcomeRemoved)
	case run.Pending.For == store.PendingAssignment && about && c.Status == store.StatusClosed:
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
func resume(tx *Tx, run store.Run) (*execution, bool) {
	tx.Runs.Delete(run.Handle)
	if run.Pending.DueMs > 0 {
		tx.Timers.Delete(run.Timer())
	}
	rule, _ := tx.Rules.Get(run.Rule)
	edition, kept := tx.Editions.Get(store.EditionKey{Rule: run.Rule, Edition: run.Edition})
	co := &execution{run: run, rule: rule, by: run.By, at: int(run.At), number: int(run.At), failure: -1}
	co.run.Pending = store.Pending{}
	co.about.form, co.about.agent, co.about.ofForm, co.about.inbox = run.Form, run.Agent, run.OfForm, run.FormInbox
	co.program = store.NewProgram(edition.Body.Steps)
	return co, kept && !rule.Removed
}

// pass selects the step that follows a wait. A run that waits for an assignment or a webhook is
// still at that step, and continues with its otherwise steps unless met is true.
func (co *execution) pass(waited store.PendingFor, met bool) {
	if waited != store.PendingAssignment && waited != store.PendingWebhook || co.at >= len(co.program) {
		return
	}
	in := co.program[co.at]
	co.at = in.Next
	if !met {
		co.at = in.Otherwise
	}
}

// wakeRuns resumes the runs that wait for an assignment, once the conversation is assigned or
// closed.
func wakeRuns(tx *Tx, rec *store.Record, about *store.Conversation) {
	if tx.Runs.Len() == 0 {
		return
	}
	if !about.LeftToRule() || about.Status != store.StatusOpen {
		noneLeft(tx, about.Handle)
	}
	got := rec.Decision != nil && rec.Decision.Assignee != 0
	if !got && about.Status != store.StatusClosed {
		return
	}
	c := about.Handle // capturing about in the loop would make every conversation escape to the heap
	for run := range tx.Runs.About(c, 0) {
		if run.Pending.For == store.PendingAssignment {
			tx.answers.firings = append(tx.answers.firings, firing{conversation: c, run: run.Handle, met: true})
		}
	}
}

// noneLeft clears Pending.Left on a conversation's runs after something else has decided about
// it. If it is left to a rule again, those runs no longer delay its routing.
func noneLeft(tx *Tx, c store.ConversationHandle) {
	var stale []store.Run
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
func runIsDue(tx *Tx, handle store.RunHandle) {
	if !webhookDue(tx, handle) {
		tx.answers.firings = append(tx.answers.firings, firing{run: handle, met: runDue(tx.State, handle)})
	}
}

// runDue reports whether a run was waiting only for its timer.
func runDue(s *store.State, handle store.RunHandle) bool {
	run, _ := s.Runs.Get(handle)
	return run.Pending.For == store.PendingTime
}

// endRun ends a waiting run.
func endRun(tx *Tx, run store.Run, outcome string) {
	actor, via, was := tx.actor, tx.via, tx.focus
	co, _ := resume(tx, run)
	takeUp(tx, co)
	co.end(tx, outcome)
	layDown(tx)
	tx.actor, tx.via, tx.focus = actor, via, was
	if tx.Semantics >= everyFormSince {
		awaitLead(tx, run)
	}
	if run.Pending.Left {
		tx.answers.firings = append(tx.answers.firings, firing{conversation: run.Conversation, origin: origin{because: run.Because, left: true}})
	}
}

// endRunsAbout ends the runs for a conversation, or for a contact without one, during an
// erasure. It reports whether there were any.
func endRunsAbout(tx *Tx, conversation store.ConversationHandle, contact store.ContactHandle) bool {
	runs := slices.Collect(tx.Runs.About(conversation, contact))
	for _, run := range runs {
		endRun(tx, run, OutcomeEnded)
	}
	return len(runs) > 0
}

// moveRuns moves the runs of the contact from to into after a merge. If into already has a run
// of the same rule, from's run ends.
func moveRuns(tx *Tx, from, into store.ContactHandle) {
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
func overtaken(s *store.State, run store.Run) bool {
	if run.Pending.For != store.PendingAssignment {
		return false
	}
	c, ok := s.Conversations.Get(run.Conversation)
	return ok && c.Status != store.StatusClosed && c.Holder() == 0
}
