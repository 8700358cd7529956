package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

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

// Check implements Command.
func (c AnswerRun) Check() error {
	var check store.Checker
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
		check.Add("/failure", "unknown_value", "%q is not a known failure reason", store.ClipText(string(c.Failure)))
	case !c.OK && len(c.Values) > 0:
		check.Add("/values", "unexpected", "a failed attempt cannot have values")
	}
	if len(c.Values) > MaxWebhookValues {
		check.Add("/values", "too_many", "%d items, but at most %d are allowed", len(c.Values), MaxWebhookValues)
		return check.Err()
	}
	for _, v := range store.SortedAttributes(c.Values) {
		check.Text(store.FieldPointer("/values", v.Name), v.Name, store.MaxNameRunes)
		check.Text(store.FieldPointer("/values", v.Name), v.Value, store.MaxWebhookValueRunes)
	}
	return check.Err()
}

// No agent other than an admin can report results.
func (AnswerRun) isAllowed(*Tx, store.Agent) bool { return false }

func (c AnswerRun) apply(tx *Tx) (store.Result, error) {
	run, _ := tx.Runs.Get(c.Run)
	step, ok := run.Webhook(tx.State)
	switch p := run.Pending; {
	case !ok || p.For != store.PendingWebhook || p.Paused || (store.WebhookTry{Run: run.Handle, Call: p.Call, Try: p.Tries}) != c.WebhookTry:
		return store.Result{}, store.Reject(store.NotFound, "attempt %d of call %d of run %d is not awaiting a response; it was already answered or has timed out", c.Try, c.Call, c.Run)
	case tx.NowMs >= p.DueMs:
		return store.Result{}, store.Reject(store.NotFound, "the response to attempt %d of call %d of run %d arrived too late", c.Try, c.Call, c.Run)
	}
	if !c.OK {
		tx.failWebhookAttempt(run, step, c.Failure, c.Status)
		return store.Result{Subject: store.Subject{Noun: store.NounRun, Handle: uint64(c.Run)}}, nil
	}
	tx.emitWebhookStepEvent(&run, store.WebhookAnswered, webhookAnswered)
	rule, _ := tx.Rules.Get(run.Rule)
	by, via := tx.actor, tx.via
	tx.actor, tx.via = rulePrincipal+string(rule.ID), by
	tx.saveWebhookValues(step, &run, c.Values)
	tx.actor, tx.via = by, via
	tx.resumeAfterWebhook(run, true, "")
	return store.Result{Subject: store.Subject{Noun: store.NounRun, Handle: uint64(c.Run)}}, nil
}
