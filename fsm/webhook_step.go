package fsm

import (
	"fmt"
	"iter"

	"github.com/rondohq/rondo/fsm/store"
)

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
func (tx *Tx) beginWebhookStep(s store.WebhookStep, run *store.Run) {
	next := store.Pending{
		For: store.PendingWebhook, DueMs: tx.NowMs + s.TimeoutMs() + store.WebhookGraceMs,
		Tries: 1, Call: tx.Seq, Left: run.Pending.Left,
	}
	if before := run.Pending; before.Paused {
		next.Tries, next.Call = before.Tries+1, before.Call
	}
	run.Pending = next
	tx.emitWebhookStepEvent(run, store.WebhookDue, "")
}

// failWebhookStep ends a failed attempt. If again is true, the run waits for a retry, and the caller stores
// the run and sets its timer. Otherwise the step has failed, and outcome is the run's outcome if
// the step has no Otherwise.
func (tx *Tx) failWebhookStep(s store.WebhookStep, run *store.Run, reason store.WebhookFailure, status uint16) (again bool, outcome string) {
	word := string(reason)
	if reason == store.WebhookStatus {
		word = fmt.Sprintf("http_%d", status)
	}
	tx.emitWebhookStepEvent(run, store.WebhookAnswered, word)
	tries := run.Pending.Tries
	switch {
	case reason == store.WebhookNotAllowed:
		return false, OutcomeWebhookNotAllowed
	case reason == store.WebhookDropped:
		return false, OutcomeWebhookDropped
	case tries > min(s.Retries, store.MaxWebhookRetries):
		return false, OutcomeWebhookFailed
	}
	run.Pending.Paused, run.Pending.DueMs = true, tx.NowMs+store.FirstRetryMs<<(tries-1)
	return true, ""
}

// emitWebhookStepEvent emits an event about the run's webhook step.
func (tx *Tx) emitWebhookStepEvent(r *store.Run, event store.Event, outcome string) {
	rec := store.Record{Event: event, Contact: r.Contact,
		Telling: store.Telling{Ruling: store.Ruling{Rule: r.Rule, Edition: r.Edition, Run: r.Handle, Step: r.At, Outcome: outcome}}}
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
func (tx *Tx) saveWebhookValues(s store.WebhookStep, run *store.Run, values map[string]string) {
	contact, ok := run.Customer(tx.State)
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
		case !notified || !fitsField(wanted.Name, value) || !had && len(fields) >= store.MaxAttributes:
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

func fitsField(name, value string) bool {
	var check store.Checker
	check.ID("", name)
	return check.Err() == nil && FitsWebhookValue(value)
}

// FitsWebhookValue reports whether a response value can be saved: it has at most
// MaxWebhookValueRunes characters and no control characters.
func FitsWebhookValue(value string) bool {
	var check store.Checker
	check.Text("", value, store.MaxWebhookValueRunes)
	return check.Err() == nil
}

// DueWebhooks yields the attempts that await a result, oldest run first. It yields nothing while
// outgoing requests are paused. It is safe for concurrent use on a read view.
func DueWebhooks(view *store.State) iter.Seq[store.DueWebhook] {
	return func(yield func(store.DueWebhook) bool) {
		if view.Settings.Outgoing.Paused() {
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
