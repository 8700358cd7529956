package fsm

import "github.com/rondohq/rondo/fsm/store"

// webhookDue handles the timer of a run that waits in a webhook step: it times out the current
// attempt or starts the next. It returns false if the run waits for something else.
func webhookDue(tx *Tx, handle store.RunHandle) bool {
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
		webhookFailed(tx, run, step, store.WebhookTimedOut, 0)
	}
	return true
}

// webhookFailed fails the pending attempt. The run then waits for a retry, or continues without
// a response.
func webhookFailed(tx *Tx, run store.Run, step store.WebhookStep, why store.WebhookFailure, status uint16) {
	tx.Timers.Delete(run.Timer())
	again, outcome := failWebhookStep(tx, step, &run, why, status)
	if !again {
		webhookOver(tx, run, false, outcome)
		return
	}
	tx.Runs.Put(run)
	tx.Timers.Put(run.Timer())
}

// webhookOver resumes a run after its webhook step. If met is false, the run continues with the
// step's Otherwise, or ends with outcome if that is empty.
func webhookOver(tx *Tx, run store.Run, met bool, outcome string) {
	tx.answers.firings = append(tx.answers.firings, firing{conversation: run.Conversation, word: outcome, run: run.Handle, met: met})
}
