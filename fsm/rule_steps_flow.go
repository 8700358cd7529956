package fsm

import "github.com/rondohq/rondo/fsm/store"

// This file holds the control flow steps.

func runBranchStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Branch
	met, _ := s.If.Holds(exec.firing().facts(tx.State))
	exec.at = in.Otherwise
	if met {
		exec.at = in.Then
	}
	return nil
}

func runJumpStep(_ *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Jump
	at, ok := exec.program.Labelled(s.To)
	if !ok {
		return store.Reject(store.NotFound, "no step has the label %q", s.To)
	}
	exec.at = at
	return nil
}

// runWaitStep does not wait if the schedule is already in the awaited state or has been deleted.
func runWaitStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Wait
	if s.Schedule == "" {
		exec.pending = &store.Pending{For: store.PendingTime, DueMs: tx.NowMs + int64(s.Seconds)*1000}
		return nil
	}
	handle, open, ok := scheduleStatus(tx.State, s.Schedule)
	switch closes := s.Until == untilClosed; {
	case !ok:
		return store.Reject(store.NotFound, "there is no schedule %q", s.Schedule)
	case closes && open:
		exec.pending = &store.Pending{For: store.PendingClosed, Schedule: handle}
	case !closes && !open:
		exec.pending = &store.Pending{For: store.PendingOpened, Schedule: handle}
	}
	return nil
}

const untilClosed = "closed"

// scheduleStatus returns a schedule's handle and whether it is open now. ok is false if it does not
// exist.
func scheduleStatus(s *store.State, id store.ScheduleID) (handle store.ScheduleHandle, open, ok bool) {
	handle, ok = store.ScheduleNamed(s, id)
	return handle, ok && store.ScheduleOpen(s, handle), ok
}

// runTriggerRuleStep queues the other rule. It runs after the current run ends or waits, and sees the state at
// that time.
func runTriggerRuleStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.TriggerRule
	rule, ok := tx.Rules.ByID(s.Rule)
	switch {
	case !ok:
		return store.Reject(store.NotFound, "there is no rule %q", s.Rule)
	case rule.State != store.RulePublished || rule.Live == nil || rule.Live.On.On != store.OnRule:
		return store.Reject(store.NotFound, "rule %q is not published, or its trigger is not rule", s.Rule)
	}
	f := exec.firing()
	f.on, f.rule, f.firingCause, f.Seconds = store.OnRule, rule.Handle, firingCause{because: exec.run.Because, form: f.form}, 0
	tx.queueFiring(f)
	return nil
}
