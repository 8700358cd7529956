package fsm

import "github.com/rondohq/rondo/fsm/store"

// runWebhookStep starts the first attempt of a webhook step. The leader finds the waiting run and makes the
// request outside the state machine, so a failover can repeat the request. The run stays at this
// step until the response arrives as run.answer.
func runWebhookStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Webhook
	exec.at, exec.run.At = in.Number, uint16(in.Number)
	if tx.Runs.Len() < MaxRuns { // otherwise the run is about to end, and no call must be announced
		tx.beginWebhookStep(*s, &exec.run)
	}
	exec.pending = &exec.run.Pending
	return nil
}

// lacksOtherwiseSteps reports whether the run's current step has no otherwise steps.
func lacksOtherwiseSteps(exec *ruleExecution) bool {
	return exec.at >= len(exec.program) || exec.program[exec.at].Otherwise == exec.program[exec.at].Next
}
