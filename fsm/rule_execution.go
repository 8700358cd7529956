package fsm

import (
	"cmp"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// Outcomes of a run. They are stored in its rule.ran record.
const (
	OutcomeDone            = "done"
	OutcomeFailed          = "failed"              // finished, but skipped a failed step; the record names the first
	OutcomeTooManySteps    = "too_many_steps"      // in this run, or in all runs caused by one event
	OutcomeTooDeep         = "too_deep"            // too many rules triggered each other
	OutcomeTooManyRounds   = "too_many_rounds"     // rules snoozed the conversation MaxRuleSnoozes times with no other activity
	OutcomeAlreadyRunning  = "already_running"     // an earlier run of the rule is waiting for the same conversation
	OutcomeTooManyRuns     = "too_many_runs"       // the run had to wait, but MaxRuns are already waiting
	OutcomeDecidedByPerson = "decided_by_person"   // a step would have overridden a person's decision
	OutcomeRemoved         = "removed"             // the rule was deleted
	OutcomeClosed          = "conversation_closed" // closed while the run waited for an assignment
	OutcomeEnded           = "ended"               // by a person, because its contact was erased, or because its publisher lost access
)

// A ruleExecution is the in-memory state of a run while it executes steps, until it waits or ends.
type ruleExecution struct {
	run       store.RuleRun
	rule      store.Rule
	principal string                // principal who triggered the run
	trigger   triggerFiring         // the firing; only partly set after a wait
	unmatched []store.UnmatchedRule // rules evaluated before this one; empty after a wait
	program   store.RuleProgram
	arrival   arrivalState // notAnArrival after a wait

	sparesConversation bool // an assign step has left the run's conversation alone, and owes the contact a lead instead

	nextStep      int            // the next step
	currentStep   int            // the current step
	steps         int            // steps executed so far
	failedStep    int            // the first step that failed; -1: none
	failureReason string         // the outcome to report for that failure
	outcome       string         // the run ends with this outcome
	pending       *store.RunWait // the run waits for this
}

// newExecution starts a run of the rule's current published version.
func (tx *Tx) newExecution(rule store.Rule, f triggerFiring) *ruleExecution {
	exec := &ruleExecution{
		run: store.RuleRun{
			Handle: store.RunHandle(tx.NewHandle()), Rule: rule.Handle, Version: rule.Version, Conversation: f.conversation,
			StartedSeq: cmp.Or(f.begunSeq, tx.Seq), Trigger: f.event, Depth: f.depth, Form: f.form, Agent: f.agent, FromForm: f.causedByForm,
			Submission: f.submission,
		},
		rule: rule, program: store.NewRuleProgram(rule.Live.Steps), trigger: f, failedStep: -1, arrival: arrivalStateOf(tx.State, f),
	}
	if f.causedByForm {
		exec.run.FormInbox = f.inbox
	}
	if f.conversation == 0 {
		row, _ := tx.Contacts.Get(f.contact)
		exec.run.Contact = tx.State.SurvivingContact(row).Handle
	}
	return exec
}

// A stepAction performs a step, and must reject before it changes anything. After a Rejection, the
// step is skipped and reported in the run's outcome.
type stepAction func(tx *Tx, exec *ruleExecution, in store.Instruction) error

// actionOf returns the step's action, or nil.
func actionOf(s *store.Step) stepAction {
	switch {
	case s.Assign != nil:
		return runAssignStep
	case s.AddTag != nil:
		return runAddTagStep
	case s.RemoveTag != nil:
		return runRemoveTagStep
	case s.SetField != nil:
		return runSetFieldStep
	case s.SetPriority != nil:
		return runSetPriorityStep
	case s.Move != nil:
		return runMoveStep
	case s.SendMessage != nil:
		return runSendMessageStep
	case s.AddComment != nil:
		return runAddCommentStep
	case s.Notify != nil:
		return runNotifyStep
	case s.Follow != nil:
		return runFollowStep
	case s.Close != nil:
		return runCloseStep
	case s.Reopen != nil:
		return runReopenStep
	case s.Snooze != nil:
		return runSnoozeStep
	case s.Branch != nil:
		return runBranchStep
	case s.Wait != nil:
		return runWaitStep
	case s.Jump != nil:
		return runJumpStep
	case s.TriggerRule != nil:
		return runTriggerRuleStep
	case s.Webhook != nil:
		return runWebhookStep
	case s.Requeue != nil:
		return runRequeueStep
	}
	return nil
}

// changesAssignmentOrStatus reports whether a step changes a conversation's assignment or status.
// Such a step never overrides a manual hold, or a decision that a person made after the run
// started.
func changesAssignmentOrStatus(s *store.Step) bool {
	return s.Assign != nil || s.Move != nil || s.Close != nil || s.Reopen != nil || s.Snooze != nil || s.Requeue != nil
}

// runSteps executes steps until the run ends or has to wait.
func (exec *ruleExecution) runSteps(tx *Tx) {
	tx.rules.runs++
	if tx.hasPublisherLostAccess(exec) {
		exec.end(tx, OutcomeEnded)
		return
	}
	for exec.nextStep < len(exec.program) {
		if exec.steps >= MaxStepsOfRun || tx.rules.steps >= MaxStepsAtOnce {
			exec.end(tx, OutcomeTooManySteps)
			return
		}
		exec.steps++
		tx.rules.steps++
		in := exec.program[exec.nextStep]
		exec.currentStep, exec.nextStep = in.Number, in.Next
		exec.runStep(tx, in)
		switch {
		case exec.outcome != "":
			exec.end(tx, exec.outcome)
			return
		case exec.pending != nil:
			exec.suspend(tx)
			return
		}
	}
	if exec.failedStep >= 0 {
		exec.currentStep = exec.failedStep
		exec.end(tx, exec.failureReason)
		return
	}
	exec.end(tx, OutcomeDone)
}

// runStep executes one step. Rules are exempt from the If-Match check that protects people's
// decisions; overruled protects them instead.
func (exec *ruleExecution) runStep(tx *Tx, in store.Instruction) {
	tx.resetCommandState()
	tx.matchedRevision = true
	run := actionOf(in.Step)
	if run == nil {
		return
	}
	if changesAssignmentOrStatus(in.Step) && exec.isOverruled(tx) {
		exec.outcome = OutcomeDecidedByPerson
		return
	}
	if err := run(tx, exec, in); err != nil {
		r, bug := store.AsRejection(err)
		if bug != nil {
			tx.rules.internalErr = bug
		}
		if exec.failedStep < 0 {
			exec.failedStep, exec.failureReason = in.Number, OutcomeFailed
			if r != nil && r.Reason == store.DecidedByPerson {
				exec.failureReason = OutcomeDecidedByPerson
			}
		}
	}
	tx.finishUnitOfWork()
}

// conversation returns the run's current conversation, or false if the run has only a contact.
func (exec *ruleExecution) conversation(tx *Tx) (store.Conversation, bool) {
	return tx.Conversations.Get(exec.run.Conversation)
}

// contact returns the run's current contact, or false if it was erased.
func (exec *ruleExecution) contact(tx *Tx) (store.Contact, bool) {
	if c, ok := exec.conversation(tx); ok {
		contact := tx.State.ContactOf(c)
		return contact, contact.ErasedMs == 0
	}
	row, ok := tx.Contacts.Get(exec.run.Contact)
	row = tx.State.SurvivingContact(row)
	return row, ok && row.ErasedMs == 0
}

// firing returns the firing against which branch conditions are evaluated.
func (exec *ruleExecution) firing() triggerFiring {
	f := exec.trigger
	f.conversation, f.contact = exec.run.Conversation, exec.run.Contact
	return f
}

// suspend stores the run until its pending condition is met.
func (exec *ruleExecution) suspend(tx *Tx) {
	if tx.Runs.Len() >= MaxRuns {
		exec.end(tx, OutcomeTooManyRuns)
		return
	}
	if exec.run.WaitCount++; exec.run.WaitCount > MaxWaitsOfRun {
		exec.end(tx, OutcomeTooManySteps)
		return
	}
	c, hasConversation := exec.conversation(tx)
	exec.run.Pending = *exec.pending
	exec.run.Pending.OwnsRouting = hasConversation && c.AwaitsRule()
	exec.run.Pending.SinceSeq = tx.Seq
	exec.run.ResumeStep, exec.run.By = uint16(exec.nextStep), exec.principal
	tx.Runs.Put(exec.run)
	if exec.run.Pending.DueMs > 0 {
		tx.Timers.Put(exec.run.Timer())
	}
	exec.emitRunEvent(tx, store.RuleWaits, store.EventDetails{UntilMs: exec.run.Pending.DueMs, RuleDetails: store.RuleDetails{Step: exec.run.ResumeStep}})
}

// end records the outcome of a run. The run must not be in the Runs table.
func (exec *ruleExecution) end(tx *Tx, outcome string) {
	exec.emitRunEvent(tx, store.RuleRan, store.EventDetails{RuleDetails: store.RuleDetails{Step: uint16(exec.currentStep), Outcome: outcome}})
	tx.deleteVersionIfUnused(exec.run.Rule, exec.run.Version)
}

// emitRunEvent emits an event about the run itself. Steps emit their own events.
func (exec *ruleExecution) emitRunEvent(tx *Tx, event store.EventType, details store.EventDetails) {
	tx.resetCommandState()
	details.Rule, details.Version, details.Run = exec.run.Rule, exec.run.Version, exec.run.Handle
	if c, ok := exec.conversation(tx); ok {
		tx.emit(store.Record{Event: event, EventDetails: details}, &c)
		tx.Conversations.Put(c)
		return
	}
	tx.emit(store.Record{Event: event, Contact: exec.run.Contact, EventDetails: details}, nil)
}

// MaxRuleSnoozes limits consecutive snoozes by rules. Waking can trigger a rule that snoozes again,
// and that is the only loop through timers that no other limit ends.
const MaxRuleSnoozes = 100

// trackManualDecision updates c.ManualDecisions from a record. The caller stores c.
func (tx *Tx) trackManualDecision(rec *store.Record, c *store.Conversation) {
	switch byRule := strings.HasPrefix(rec.Actor, rulePrincipal); {
	case !byRule && rec.Actor != timerPrincipal:
		c.RuleSnoozes = 0
	case byRule && rec.Event == store.ConversationSnoozed:
		c.RuleSnoozes++ // the snooze step stops at MaxRuleSnoozes
	}
	switch {
	case rec.Decision != nil:
		if isDecidedByPerson(tx.State, *rec) {
			c.ManualSeq = rec.Seq
		}
		return
	case rec.Event == store.ConversationSnoozed, rec.Event == store.ConversationIsClosed, rec.Event == store.ConversationReopened:
		externalSnooze := tx.Has(feature.ExternalSnoozeIsManual) && rec.Event == store.ConversationSnoozed && isExternalPrincipal(rec.Actor)
		if externalSnooze || isPerson(tx.State, rec.Actor) {
			c.ManualSeq = rec.Seq
		}
	case rec.Event == store.ConversationPrioritized:
		if isPerson(tx.State, rec.Actor) {
			c.PrioritizedSeq = rec.Seq
		}
	default:
	}
}

// isExternalPrincipal reports whether a principal is an external caller rather than a rule or a
// timer. A snooze by an integration is deliberate and is protected like a person's. A close is not,
// because it may only mark the end of an exchange, so rules may reopen the conversation.
func isExternalPrincipal(principal string) bool {
	return principal != timerPrincipal && !strings.HasPrefix(principal, rulePrincipal)
}

// isOverruled reports whether a person has put the conversation on hold, or has decided about it
// since the run started.
func (exec *ruleExecution) isOverruled(tx *Tx) bool {
	c, ok := exec.conversation(tx)
	if !ok {
		return false
	}
	if c.Assignment.State == store.StateHeld {
		if rec, _ := tx.State.NewestDecision(c); !strings.HasPrefix(rec.Actor, rulePrincipal) {
			return true
		}
	}
	return c.ManualSeq > exec.run.StartedSeq || c.Assignment.State == store.StateExternal
}

// updateResultAfterRules updates a command's result after rules have run. It reports the newest
// decision about the conversation or, for a contact, the newest decision that a rule made.
func (tx *Tx) updateResultAfterRules(r *store.Result) {
	decided := tx.rules.lastDecision
	tx.rules.lastDecision = store.RecordID{}
	switch r.Subject.Kind {
	case store.ResourceConversation:
		row, ok := tx.Conversations.Get(store.ConversationHandle(r.Subject.Handle))
		if newest := tx.LastDecision(row); ok && !newest.IsZero() {
			r.Decision = newest
		}
	case store.ResourceContact:
		if !decided.IsZero() {
			r.Decision = decided
		}
	default:
	}
}
