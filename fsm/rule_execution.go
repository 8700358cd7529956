package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// Outcomes of a run. They are stored in its rule.ran record.
const (
	OutcomeDone            = "done"
	OutcomeFailed          = "failed"              // finished, but skipped a failed step; the record names the first
	OutcomeTooManySteps    = "too_many_steps"      // in this run, or in all runs caused by one event
	OutcomeTooDeep         = "too_deep"            // too many rules triggered each other
	OutcomeTooManyRounds   = "too_many_rounds"     // rules snoozed the conversation MaxRounds times with no other activity
	OutcomeAlreadyRunning  = "already_running"     // an earlier run of the rule is waiting for the same conversation
	OutcomeTooManyRuns     = "too_many_runs"       // the run had to wait, but MaxRuns are already waiting
	OutcomeDecidedByPerson = "decided_by_person"   // a step would have overridden a person's decision
	OutcomeRemoved         = "removed"             // the rule was deleted
	OutcomeClosed          = "conversation_closed" // closed while the run waited for an assignment
	OutcomeEnded           = "ended"               // by a person, because its contact was erased, or because its publisher lost access
)

// An execution is the in-memory state of a run while it executes steps, until it waits or ends.
type execution struct {
	run     store.Run
	rule    store.Rule
	by      string         // principal who triggered the run
	about   firing         // the firing; only partly set after a wait
	missed  []store.Missed // rules evaluated before this one; empty after a wait
	program store.Program

	at      int            // the next step
	number  int            // the current step
	steps   int            // steps executed so far
	failure int            // the first step that failed; -1: none
	why     string         // the outcome to report for that failure
	outcome string         // the run ends with this outcome
	pending *store.Pending // the run waits for this
}

// newExecution starts a run of the rule's current published version.
func newExecution(tx *Tx, rule store.Rule, f firing) *execution {
	co := &execution{
		run: store.Run{
			Handle: store.RunHandle(tx.Mint()), Rule: rule.Handle, Edition: rule.Edition, Conversation: f.conversation,
			BegunSeq: cmp.Or(f.begunSeq, tx.Seq), Because: f.because, Depth: f.depth, Form: f.form, Agent: f.agent, OfForm: f.ofForm,
		},
		rule: rule, program: store.NewProgram(rule.Live.Steps), about: f, failure: -1,
	}
	if f.ofForm {
		co.run.FormInbox = f.inbox
	}
	if f.conversation == 0 {
		row, _ := tx.Contacts.Get(f.contact)
		co.run.Contact = store.SurvivorOf(tx.State, row).Handle
	}
	return co
}

// An action performs a step, and must reject before it changes anything. After a Rejection, the
// step is skipped and reported in the run's outcome.
type action func(tx *Tx, co *execution, in store.Instruction) error

// actionOf returns the step's action, or nil.
func actionOf(s *store.Step) action {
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

// isDecisive reports whether a step changes a conversation's assignment or status. Such a step
// never overrides a manual hold, or a decision that a person made after the run started.
func isDecisive(s *store.Step) bool {
	return s.Assign != nil || s.Move != nil || s.Close != nil || s.Reopen != nil || s.Snooze != nil || s.Requeue != nil
}

// proceed executes steps until the run ends or has to wait.
func (co *execution) proceed(tx *Tx) {
	tx.answers.runs++
	if lostAccess(tx, co) {
		co.end(tx, OutcomeEnded)
		return
	}
	for co.at < len(co.program) {
		if co.steps >= MaxStepsOfRun || tx.answers.steps >= MaxStepsAtOnce {
			co.end(tx, OutcomeTooManySteps)
			return
		}
		co.steps++
		tx.answers.steps++
		in := co.program[co.at]
		co.number, co.at = in.Number, in.Next
		co.carryOut(tx, in)
		switch {
		case co.outcome != "":
			co.end(tx, co.outcome)
			return
		case co.pending != nil:
			co.wait(tx)
			return
		}
	}
	if co.failure >= 0 {
		co.number = co.failure
		co.end(tx, co.why)
		return
	}
	co.end(tx, OutcomeDone)
}

// carryOut executes one step. Rules are exempt from the If-Match check that protects people's
// decisions; overruled protects them instead.
func (co *execution) carryOut(tx *Tx, in store.Instruction) {
	tx.begin()
	tx.seen = true
	run := actionOf(in.Step)
	if run == nil {
		return
	}
	if isDecisive(in.Step) && co.overruled(tx) {
		co.outcome = OutcomeDecidedByPerson
		return
	}
	if err := run(tx, co, in); err != nil {
		r, bug := store.AsRejection(err)
		if bug != nil {
			tx.answers.bug = bug
		}
		if co.failure < 0 {
			co.failure, co.why = in.Number, OutcomeFailed
			if r != nil && r.Reason == store.DecidedByPerson {
				co.why = OutcomeDecidedByPerson
			}
		}
	}
	tx.rearm()
}

// conversation returns the run's current conversation, or false if the run has only a contact.
func (co *execution) conversation(tx *Tx) (store.Conversation, bool) {
	return tx.Conversations.Get(co.run.Conversation)
}

// contact returns the run's current contact, or false if it was erased.
func (co *execution) contact(tx *Tx) (store.Contact, bool) {
	if c, ok := co.conversation(tx); ok {
		contact := store.CustomerOf(tx.State, c)
		return contact, contact.ErasedMs == 0
	}
	row, ok := tx.Contacts.Get(co.run.Contact)
	row = store.SurvivorOf(tx.State, row)
	return row, ok && row.ErasedMs == 0
}

// firing returns the firing against which branch conditions are evaluated.
func (co *execution) firing() firing {
	f := co.about
	f.conversation, f.contact = co.run.Conversation, co.run.Contact
	return f
}

// wait stores the run until its pending condition is met.
func (co *execution) wait(tx *Tx) {
	if tx.Runs.Len() >= MaxRuns {
		co.end(tx, OutcomeTooManyRuns)
		return
	}
	if co.run.Waits++; co.run.Waits > MaxWaitsOfRun {
		co.end(tx, OutcomeTooManySteps)
		return
	}
	c, about := co.conversation(tx)
	co.run.Pending = *co.pending
	co.run.Pending.Left = about && c.LeftToRule()
	co.run.Pending.SinceSeq = tx.Seq
	co.run.At, co.run.By = uint16(co.at), co.by
	tx.Runs.Put(co.run)
	if co.run.Pending.DueMs > 0 {
		tx.Timers.Put(co.run.Timer())
	}
	co.tell(tx, store.RuleWaits, store.Telling{UntilMs: co.run.Pending.DueMs, Ruling: store.Ruling{Step: co.run.At}})
}

// end records the outcome of a run. The run must not be in the Runs table.
func (co *execution) end(tx *Tx, outcome string) {
	co.tell(tx, store.RuleRan, store.Telling{Ruling: store.Ruling{Step: uint16(co.number), Outcome: outcome}})
	dropEdition(tx, co.run.Rule, co.run.Edition)
}

// tell emits an event about the run itself. Steps emit their own events.
func (co *execution) tell(tx *Tx, event store.Event, telling store.Telling) {
	tx.begin()
	telling.Rule, telling.Edition, telling.Run = co.run.Rule, co.run.Edition, co.run.Handle
	if c, ok := co.conversation(tx); ok {
		tx.emit(store.Record{Event: event, Telling: telling}, &c)
		tx.Conversations.Put(c)
		return
	}
	tx.emit(store.Record{Event: event, Contact: co.run.Contact, Telling: telling}, nil)
}
