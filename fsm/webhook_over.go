package fsm

import "github.com/rondohq/rondo/fsm/store"

// handleWebhookTimer handles the timer of a run that waits in a webhook step: it times out the current
// attempt or starts the next. It returns false if the run waits for something else.
func handleWebhookTimer(tx *Tx, handle store.RunHandle) bool {
	run, _ := tx.Runs.Get(handle)
	step, ok := run.Webhook(tx.State)
	switch {
	case !ok || run.Pending.For != store.PendingWebhook:
		return false
	case tx.Settings.Outgoing.Paused():
		holdRun(tx, run)
	case run.Pending.Paused:
		beginWebhookStep(tx, step, &run)
		tx.Runs.Put(run)
		tx.Timers.Put(run.Timer())
	default:
		failWebhookAttempt(tx, run, step, store.WebhookTimedOut, 0)
	}
	return true
}

// failWebhookAttempt fails the pending attempt. The run then waits for a retry, or continues without
// a response.
func failWebhookAttempt(tx *Tx, run store.Run, step store.WebhookStep, reason store.WebhookFailure, status uint16) {
	tx.Timers.Delete(run.Timer())
	again, outcome := failWebhookStep(tx, step, &run, reason, status)
	if !again {
		resumeAfterWebhook(tx, run, false, outcome)
		return
	}
	tx.Runs.Put(run)
	tx.Timers.Put(run.Timer())
}

// resumeAfterWebhook resumes a run after its webhook step. If met is false, the run continues with the
// step's Otherwise, or ends with outcome if that is empty.
func resumeAfterWebhook(tx *Tx, run store.Run, met bool, outcome string) {
	tx.rules.firings = append(tx.rules.firings, triggerFiring{conversation: run.Conversation, word: outcome, run: run.Handle, coverage: met})
}
