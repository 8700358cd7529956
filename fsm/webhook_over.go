package fsm

import "github.com/rondohq/rondo/fsm/store"

// handleWebhookTimer handles the timer of a run that waits in a webhook step: it times out the current
// attempt or starts the next. It returns false if the run waits for something else.
func (tx *Tx) handleWebhookTimer(handle store.RunHandle) bool {
	run, _ := tx.Runs.Get(handle)
	step, ok := run.Webhook(tx.State)
	switch {
	case !ok || run.Pending.For != store.PendingWebhook:
		return false
	case tx.Settings.Outgoing.Paused():
		tx.holdRun(run)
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
func (tx *Tx) failWebhookAttempt(run store.Run, step store.WebhookStep, reason store.WebhookFailure, status uint16) {
	tx.Timers.Delete(run.Timer())
	again, outcome := tx.failWebhookStep(step, &run, reason, status)
	if !again {
		tx.resumeAfterWebhook(run, false, outcome)
		return
	}
	tx.Runs.Put(run)
	tx.Timers.Put(run.Timer())
}

// resumeAfterWebhook resumes a run after its webhook step. If met is false, the run continues with the
// step's Otherwise, or ends with outcome if that is empty.
func (tx *Tx) resumeAfterWebhook(run store.Run, met bool, outcome string) {
	tx.rules.firings = append(tx.rules.firings, triggerFiring{conversation: run.Conversation, word: outcome, run: run.Handle, coverage: met})
}
