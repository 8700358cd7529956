package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// MaxRuns limits the waiting runs across all rules.
const MaxRuns = 10_000

// hasWaitingRun reports whether a run of next's rule is waiting for the same conversation or contact.
// Runs from before the rule was deleted do not count, and neither do those for a form that needs another lead.
func hasWaitingRun(s *store.State, next store.RuleRun) bool {
	for run := range s.Runs.OfSubject(next.Conversation, next.Contact) {
		sameLead := next.Conversation != 0 || mayShareLead(s, run.FormInbox, next.FormInbox)
		if run.Rule == next.Rule && s.RuleVersions.Has(run.Rule, run.Version) && sameLead {
			return true
		}
	}
	return false
}

// resumeRun resumes a waiting run. f.met is false if the wait failed or timed out. f.word, if set, is
// the outcome to end with when the step has no otherwise steps.
func (tx *Tx) resumeRun(f triggerFiring) {
	run, ok := tx.Runs.Get(f.run)
	if !ok || f.conditionMet && wasAssignmentUndone(tx.State, run) {
		return
	}
	exec, known := tx.loadWaitingRun(run)
	tx.runAsRule(exec, func() {
		c, about := exec.conversation(tx)
		if run.Pending.OwnsRouting {
			tx.rules.deferred = append(tx.rules.deferred, triggerFiring{conversation: run.Conversation, event: run.Trigger})
		}
		tx.requireLeadForForm(run)
		switch {
		case !known:
			exec.end(tx, OutcomeRemoved)
		case run.Pending.For == store.PendingAssignment && about && c.Status == store.StatusClosed:
			exec.end(tx, OutcomeClosed)
		case f.value != "" && lacksOtherwiseSteps(exec):
			exec.end(tx, f.value)
		default:
			exec.continueAfterWait(run.Pending.For, f.conditionMet)
			exec.runSteps(tx)
		}
	})
}

// loadWaitingRun removes a run from the Runs table and returns its execution, with false if its
// rule was deleted.
func (tx *Tx) loadWaitingRun(run store.RuleRun) (*ruleExecution, bool) {
	tx.Runs.Delete(run.Handle)
	if run.Pending.DueMs > 0 {
		tx.Timers.Delete(run.Timer())
	}
	rule, _ := tx.Rules.Get(run.Rule)
	version, kept := tx.RuleVersions.Get(store.RuleVersionKey{Rule: run.Rule, Version: run.Version})
	exec := &ruleExecution{run: run, rule: rule, principal: run.By, nextStep: int(run.ResumeStep), currentStep: int(run.ResumeStep), failedStep: -1}
	exec.run.Pending = store.RunWait{}
	exec.trigger.form, exec.trigger.agent, exec.trigger.causedByForm, exec.trigger.inbox = run.Form, run.Agent, run.FromForm, run.FormInbox
	exec.trigger.submission = run.Submission
	exec.program = store.NewRuleProgram(version.Body.Steps)
	return exec, kept && !rule.Removed
}

// continueAfterWait selects the step that follows a wait. A run that waits for an assignment or a
// webhook is still at that step, and continues with its otherwise steps unless met is true.
func (exec *ruleExecution) continueAfterWait(waited store.RunWaitKind, met bool) {
	if waited != store.PendingAssignment && waited != store.PendingWebhook || exec.nextStep >= len(exec.program) {
		return
	}
	in := exec.program[exec.nextStep]
	exec.nextStep = in.Next
	if !met {
		exec.nextStep = in.Otherwise
	}
}

// wakeRunsAwaitingAssignment resumes the runs that wait for an assignment, once the conversation is
// assigned or closed.
func (tx *Tx) wakeRunsAwaitingAssignment(rec *store.Record, about *store.Conversation) {
	if tx.Runs.Len() == 0 {
		return
	}
	if !about.AwaitsRule() || about.Status != store.StatusOpen {
		tx.clearDeferredFlag(about.Handle)
	}
	got := rec.Decision != nil && rec.Decision.Assignee != 0
	if !got && about.Status != store.StatusClosed {
		return
	}
	c := about.Handle // capturing about in the loop would make every conversation escape to the heap
	for run := range tx.Runs.OfSubject(c, 0) {
		if run.Pending.For == store.PendingAssignment {
			tx.rules.firings = append(tx.rules.firings, triggerFiring{conversation: c, run: run.Handle, conditionMet: true})
		}
	}
}

// clearDeferredFlag clears Pending.OwnsRouting on a conversation's runs after something else has decided
// about it. If it is left to a rule again, those runs no longer delay its routing.
func (tx *Tx) clearDeferredFlag(c store.ConversationHandle) {
	var stale []store.RuleRun
	for run := range tx.Runs.OfSubject(c, 0) {
		if run.Pending.OwnsRouting {
			stale = append(stale, run)
		}
	}
	for _, run := range stale {
		run.Pending.OwnsRouting = false
		tx.Runs.Put(run)
	}
}

// handleRunTimer handles a run's timer: it resumes the run, or advances its webhook step.
func (tx *Tx) handleRunTimer(handle store.RunHandle) {
	if !tx.handleWebhookTimer(handle) {
		tx.rules.firings = append(tx.rules.firings, triggerFiring{run: handle, conditionMet: waitsOnlyForTimer(tx.State, handle)})
	}
}

// waitsOnlyForTimer reports whether a run was waiting only for its timer.
func waitsOnlyForTimer(s *store.State, handle store.RunHandle) bool {
	run, _ := s.Runs.Get(handle)
	return run.Pending.For == store.PendingTime
}

// endRun ends a waiting run.
func (tx *Tx) endRun(run store.RuleRun, outcome string) {
	exec, _ := tx.loadWaitingRun(run)
	tx.runInFrame(ownActor|ownCommand, tx.frame, func() {
		tx.runAsRule(exec, func() { exec.end(tx, outcome) })
	})
	if tx.Has(feature.LeadForEveryForm) {
		tx.requireLeadForForm(run)
	}
	if run.Pending.OwnsRouting {
		tx.rules.firings = append(tx.rules.firings, triggerFiring{conversation: run.Conversation, firingCause: firingCause{event: run.Trigger, deferred: true}})
	}
}

// endRunsForErasure ends the runs for a conversation, or for a contact without one, during an
// erasure. It reports whether there were any.
func (tx *Tx) endRunsForErasure(conversation store.ConversationHandle, contact store.ContactHandle) bool {
	runs := slices.Collect(tx.Runs.OfSubject(conversation, contact))
	for _, run := range runs {
		tx.endRun(run, OutcomeEnded)
	}
	return len(runs) > 0
}

// moveRuns moves the runs of the contact from to into after a merge. If into already has a run
// of the same rule, from's run ends.
func (tx *Tx) moveRuns(from, into store.ContactHandle) {
	for _, run := range slices.Collect(tx.Runs.OfSubject(0, from)) {
		if hasWaitingRun(tx.State, store.RuleRun{Rule: run.Rule, Contact: into, FormInbox: run.FormInbox}) {
			tx.endRun(run, OutcomeAlreadyRunning)
			continue
		}
		run.Contact = into
		tx.Runs.Put(run)
	}
}

// wasAssignmentUndone reports whether the assignment that a run waited for was undone by another step
// before the run could resume.
func wasAssignmentUndone(s *store.State, run store.RuleRun) bool {
	if run.Pending.For != store.PendingAssignment {
		return false
	}
	c, ok := s.Conversations.Get(run.Conversation)
	return ok && c.Status != store.StatusClosed && c.CurrentAssignee() == 0
}

// EndRun ends a waiting run without executing its remaining steps. A conversation that was
// waiting for the run to assign it is routed normally.
type EndRun struct {
	// The number of the run.
	Run store.RunHandle `json:"run" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c EndRun) Validate() error {
	var check store.Validator
	if c.Run == 0 {
		check.Add("/run", "required", "a run is required; list them with GET /v1/rules/{id}/runs")
	}
	return check.Err()
}

func (c EndRun) apply(tx *Tx) (store.Result, error) {
	run, ok := tx.Runs.Get(c.Run)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "run %d is not waiting; it has ended or never existed", c.Run)
	}
	tx.endRun(run, OutcomeEnded)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceRun, Handle: uint64(c.Run)}}, nil
}

func (EndRun) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }
