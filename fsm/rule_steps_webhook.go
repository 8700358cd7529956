package fsm

import "github.com/rondohq/rondo/fsm/store"

// runWebhookStep starts the first attempt of a webhook step. The leader finds the waiting run and makes the
// request outside the state machine, so a failover can repeat the request. The run stays at this
// step until the response arrives as run.answer.
func runWebhookStep(tx *Tx, co *execution, in store.Instruction) error {
	s := in.Step.Webhook
	co.at, co.run.At = in.Number, uint16(in.Number)
	if tx.Runs.Len() < MaxRuns { // otherwise the run is about to end, and no call must be announced
		beginWebhookStep(tx, *s, &co.run)
	}
	co.pending = &co.run.Pending
	return nil
}

// nothingElse reports whether the run's current step has no otherwise steps.
func nothingElse(co *execution) bool {
	return co.at >= len(co.program) || co.program[co.at].Otherwise == co.program[co.at].Next
}
