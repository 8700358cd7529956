package fsm

import (
	"fmt"
	"iter"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// runWebhookStep starts the first attempt of a webhook step. The leader finds the waiting run and makes the
// request outside the state machine, so a failover can repeat the request. The run stays at this
// step until the response arrives as run.answer.
func runWebhookStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Webhook
	exec.nextStep, exec.run.ResumeStep = in.Number, uint16(in.Number)
	if tx.Runs.Len() < MaxRuns { // otherwise the run is about to end, and no call must be announced
		tx.beginWebhookStep(*s, &exec.run)
	}
	exec.pending = &exec.run.Pending
	return nil
}

// lacksOtherwiseSteps reports whether the run's current step has no otherwise steps.
func lacksOtherwiseSteps(exec *ruleExecution) bool {
	return exec.nextStep >= len(exec.program) || exec.program[exec.nextStep].Otherwise == exec.program[exec.nextStep].Next
}

// WebhookFailures returns the failures that an AnswerRun can report.
func WebhookFailures() []store.WebhookFailure {
	return []store.WebhookFailure{store.WebhookStatus, store.WebhookRedirect, store.WebhookConnection, store.WebhookTLS, store.WebhookTooLarge, store.WebhookNotJSON,
		store.WebhookNotAllowed, store.WebhookTimedOut}
}

// Outcomes of a run whose webhook step failed and had no otherwise steps.
const (
	OutcomeWebhookFailed     = "webhook_failed"
	OutcomeWebhookNotAllowed = "webhook_not_allowed"
	OutcomeWebhookDropped    = "webhook_dropped"

	webhookAnswered = "answered" // outcome of webhook.answered
)

// beginWebhookStep starts the first attempt or a retry. The run then waits for an AnswerRun or for the
// attempt's deadline. The caller stores the run and sets its timer.
func (tx *Tx) beginWebhookStep(s store.WebhookStep, run *store.RuleRun) {
	next := store.RunWait{
		For: store.PendingWebhook, DueMs: tx.NowMs + s.TimeoutMs() + store.WebhookGraceMs,
		Attempts: 1, FirstAttemptSeq: tx.Seq, OwnsRouting: run.Pending.OwnsRouting,
	}
	if before := run.Pending; before.Paused {
		next.Attempts, next.FirstAttemptSeq = before.Attempts+1, before.FirstAttemptSeq
	}
	run.Pending = next
	tx.emitWebhookStepEvent(run, store.WebhookDue, "")
}

// failWebhookStep ends a failed attempt. If again is true, the run waits for a retry, and the caller stores
// the run and sets its timer. Otherwise the step has failed, and outcome is the run's outcome if
// the step has no Otherwise.
func (tx *Tx) failWebhookStep(s store.WebhookStep, run *store.RuleRun, reason store.WebhookFailure, status uint16) (again bool, outcome string) {
	word := string(reason)
	if reason == store.WebhookStatus {
		word = fmt.Sprintf("http_%d", status)
	}
	tx.emitWebhookStepEvent(run, store.WebhookAnswered, word)
	attempts := run.Pending.Attempts
	switch {
	case reason == store.WebhookNotAllowed:
		return false, OutcomeWebhookNotAllowed
	case reason == store.WebhookDropped:
		return false, OutcomeWebhookDropped
	case attempts > min(s.Retries, store.MaxWebhookRetries):
		return false, OutcomeWebhookFailed
	}
	run.Pending.Paused, run.Pending.DueMs = true, tx.NowMs+store.FirstRetryMs<<(attempts-1)
	return true, ""
}

// emitWebhookStepEvent emits an event about the run's webhook step.
func (tx *Tx) emitWebhookStepEvent(r *store.RuleRun, event store.EventType, outcome string) {
	rec := store.Record{Event: event, Contact: r.Contact,
		EventDetails: store.EventDetails{RuleDetails: store.RuleDetails{Rule: r.Rule, Version: r.Version, Run: r.Handle, Step: r.ResumeStep, Outcome: outcome}}}
	c, ok := tx.Conversations.Get(r.Conversation)
	if !ok {
		tx.emit(rec, nil)
		return
	}
	tx.emit(rec, &c)
	tx.Conversations.Put(c)
}

// saveWebhookValues copies the response values named in Save to the contact's fields. An empty value removes
// the field. Invalid values, and new fields beyond MaxAttributes, are ignored.
func (tx *Tx) saveWebhookValues(s store.WebhookStep, run *store.RuleRun, values map[string]string) {
	contact, ok := run.LookupContact(tx.State)
	if !ok {
		return
	}
	fields := map[string]string{}
	for _, f := range contact.Fields {
		fields[f.Name] = f.Value
	}
	for _, wanted := range store.SortedAttributes(s.Save) { // Name is the contact field, Value the response field
		value, notified := values[wanted.Value]
		_, had := fields[wanted.Name]
		switch {
		case !notified || !fitsContactField(wanted.Name, value) || !had && len(fields) >= store.MaxAttributes:
		case value == "":
			delete(fields, wanted.Name)
		default:
			fields[wanted.Name] = value
		}
	}
	row := contact
	row.Fields = store.SortedAttributes(fields)
	tx.putContact(row, contact)
}

func fitsContactField(name, value string) bool {
	var check store.Validator
	check.CheckID("", name)
	return check.Err() == nil && FitsWebhookValue(value)
}

// FitsWebhookValue reports whether a response value can be saved: it has at most
// MaxWebhookValueRunes characters and no control characters.
func FitsWebhookValue(value string) bool {
	var check store.Validator
	check.CheckText("", value, store.MaxWebhookValueRunes)
	return check.Err() == nil
}

// DueWebhooks yields the attempts that await a result, oldest run first. It yields nothing while
// outgoing requests are paused. It is safe for concurrent use on a read view.
func DueWebhooks(view *store.State) iter.Seq[store.DueWebhook] {
	return func(yield func(store.DueWebhook) bool) {
		if view.Settings.Outgoing.IsPaused() {
			return
		}
		for key := range view.Runs.Pending.From(store.PendingRunKey{Waits: store.PendingWebhook}) {
			if key.Waits != store.PendingWebhook {
				return
			}
			run, _ := view.Runs.Get(key.Run)
			if run.Pending.Paused {
				continue
			}
			if due, ok := run.DueWebhook(view); ok && !yield(due) {
				return
			}
		}
	}
}

// handleWebhookTimer handles the timer of a run that waits in a webhook step: it times out the
// current attempt or starts the next. It returns false if the run waits for something else.
func (tx *Tx) handleWebhookTimer(handle store.RunHandle) bool {
	run, _ := tx.Runs.Get(handle)
	step, ok := run.CurrentWebhookStep(tx.State)
	switch {
	case !ok || run.Pending.For != store.PendingWebhook:
		return false
	case tx.Settings.Outgoing.IsPaused():
		tx.suspendRunWhilePaused(run)
	case run.Pending.Paused:
		tx.beginWebhookStep(step, &run)
		tx.Runs.Put(run)
		tx.Timers.Put(run.Timer())
	default:
		tx.failWebhookAttempt(run, step, store.WebhookTimedOut, 0)
	}
	return true
}

// failWebhookAttempt fails the pending attempt. The run then waits for a retry, or continues without
// a response.
func (tx *Tx) failWebhookAttempt(run store.RuleRun, step store.WebhookStep, reason store.WebhookFailure, status uint16) {
	tx.Timers.Delete(run.Timer())
	again, outcome := tx.failWebhookStep(step, &run, reason, status)
	if !again {
		tx.resumeAfterWebhook(run, false, outcome)
		return
	}
	tx.Runs.Put(run)
	tx.Timers.Put(run.Timer())
}

// resumeAfterWebhook resumes a run after its webhook step. If met is false, the run continues with
// the step's Otherwise, or ends with outcome if that is empty.
func (tx *Tx) resumeAfterWebhook(run store.RuleRun, met bool, outcome string) {
	tx.rules.firings = append(tx.rules.firings, triggerFiring{conversation: run.Conversation, value: outcome, run: run.Handle, conditionMet: met})
}

// MaxWebhookValues limits the values taken from a webhook step's response.
const MaxWebhookValues = store.MaxAttributes

// AnswerRun reports the result of one attempt of a webhook step. Only the pending attempt can be
// answered; late and duplicate results are rejected.
//
// The leader proposes it after making the request. The values are personal data, like contact
// fields: they are stored in the log and in the contact's row, but never in a record.
type AnswerRun struct {
	store.WebhookTry

	// Whether the attempt succeeded.
	OK bool `json:"ok" cbor:"4,keyasint,omitempty"`
	// The HTTP status, or 0 if there was no response.
	Status uint16 `json:"status" cbor:"5,keyasint,omitempty"`
	// Why the attempt failed. Required unless `ok` is true.
	Failure store.WebhookFailure `json:"failure" cbor:"6,keyasint,omitempty"`
	// The values from the response, by field name.
	Values map[string]string `json:"values" cbor:"7,keyasint,omitempty"`
}

// Validate implements Command.
func (c AnswerRun) Validate() error {
	var check store.Validator
	if c.Run == 0 {
		check.Add("/run", "required", "a run is required")
	}
	if c.Call == 0 {
		check.Add("/call", "required", "the number of the run's call is required")
	}
	if c.Try == 0 || c.Try > store.MaxWebhookRetries+1 {
		check.Add("/try", "out_of_range", "%d is out of range; it must be from 1 to %d", c.Try, store.MaxWebhookRetries+1)
	}
	if c.Status != 0 && (c.Status < 100 || c.Status > 999) {
		check.Add("/status", "out_of_range", "%d is not an HTTP status; use 0 if there was no response", c.Status)
	}
	switch {
	case c.OK && c.Failure != "":
		check.Add("/failure", "unexpected", "a successful attempt cannot have a failure")
	case !c.OK && !slices.Contains(WebhookFailures(), c.Failure):
		check.Add("/failure", "unknown_value", "%q is not a known failure reason", store.TruncateText(string(c.Failure)))
	case !c.OK && len(c.Values) > 0:
		check.Add("/values", "unexpected", "a failed attempt cannot have values")
	}
	if len(c.Values) > MaxWebhookValues {
		check.Add("/values", "too_many", "%d items, but at most %d are allowed", len(c.Values), MaxWebhookValues)
		return check.Err()
	}
	for _, v := range store.SortedAttributes(c.Values) {
		check.CheckText(store.FieldPointer("/values", v.Name), v.Name, store.MaxNameRunes)
		check.CheckText(store.FieldPointer("/values", v.Name), v.Value, store.MaxWebhookValueRunes)
	}
	return check.Err()
}

// No agent other than an admin can report results.
func (AnswerRun) isAllowed(*Tx, store.Agent) bool { return false }

func (c AnswerRun) apply(tx *Tx) (store.Result, error) {
	run, _ := tx.Runs.Get(c.Run)
	step, ok := run.CurrentWebhookStep(tx.State)
	switch p := run.Pending; {
	case !ok || p.For != store.PendingWebhook || p.Paused || (store.WebhookTry{Run: run.Handle, Call: p.FirstAttemptSeq, Try: p.Attempts}) != c.WebhookTry:
		return store.Result{}, store.Reject(store.NotFound, "attempt %d of call %d of run %d is not awaiting a response; it was already answered or has timed out", c.Try, c.Call, c.Run)
	case tx.NowMs >= p.DueMs:
		return store.Result{}, store.Reject(store.NotFound, "the response to attempt %d of call %d of run %d arrived too late", c.Try, c.Call, c.Run)
	}
	if !c.OK {
		tx.failWebhookAttempt(run, step, c.Failure, c.Status)
		return store.Result{Subject: store.ResourceRef{Kind: store.ResourceRun, Handle: uint64(c.Run)}}, nil
	}
	tx.emitWebhookStepEvent(&run, store.WebhookAnswered, webhookAnswered)
	rule, _ := tx.Rules.Get(run.Rule)
	byRule := frame{actor: rulePrincipal + string(rule.ID), via: tx.actor}
	tx.runInFrame(ownActor, byRule, func() { tx.saveWebhookValues(step, &run, c.Values) })
	tx.resumeAfterWebhook(run, true, "")
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceRun, Handle: uint64(c.Run)}}, nil
}
