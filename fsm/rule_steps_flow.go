package fsm

import "github.com/rondohq/rondo/fsm/store"

// This file holds the control flow steps.

func runBranchStep(tx *Tx, co *execution, in store.Instruction) error {
	s := in.Step.Branch
	met, _ := s.If.Holds(co.firing().facts(tx.State))
	co.at = in.Otherwise
	if met {
		co.at = in.Then
	}
	return nil
}

func runJumpStep(_ *Tx, co *execution, in store.Instruction) error {
	s := in.Step.Jump
	at, ok := co.program.Labelled(s.To)
	if !ok {
		return store.Reject(store.NotFound, "no step has the label %q", s.To)
	}
	co.at = at
	return nil
}

// runWaitStep does not wait if the schedule is already in the awaited state or has been deleted.
func runWaitStep(tx *Tx, co *execution, in store.Instruction) error {
	s := in.Step.Wait
	if s.Schedule == "" {
		co.pending = &store.Pending{For: store.PendingTime, DueMs: tx.NowMs + int64(s.Seconds)*1000}
		return nil
	}
	handle, open, ok := scheduleNow(tx.State, s.Schedule)
	switch closes := s.Until == untilClosed; {
	case !ok:
		return store.Reject(store.NotFound, "there is no schedule %q", s.Schedule)
	case closes && open:
		co.pending = &store.Pending{For: store.PendingClosed, Schedule: handle}
	case !closes && !open:
		co.pending = &store.Pending{For: store.PendingOpened, Schedule: handle}
	}
	return nil
}

const untilClosed = "closed"

// scheduleNow returns a schedule's handle and whether it is open now. ok is false if it does not
// exist.
func scheduleNow(s *store.State, id store.ScheduleID) (handle store.ScheduleHandle, open, ok bool) {
	handle, ok = store.ScheduleNamed(s, id)
	return handle, ok && store.ScheduleOpen(s, handle), ok
}

// runTriggerRuleStep queues the other rule. It runs after the current run ends or waits, and sees the state at
// that time.
func runTriggerRuleStep(tx *Tx, co *execution, in store.Instruction) error {
	s := in.Step.TriggerRule
	rule, ok := tx.Rules.ByID(s.Rule)
	switch {
	case !ok:
		return store.Reject(store.NotFound, "there is no rule %q", s.Rule)
	case rule.State != store.RulePublished || rule.Live == nil || rule.Live.On.On != store.OnRule:
		return store.Reject(store.NotFound, "rule %q is not published, or its trigger is not rule", s.Rule)
	}
	f := co.firing()
	f.on, f.rule, f.origin, f.Seconds = store.OnRule, rule.Handle, origin{because: co.run.Because, form: f.form}, 0
	fire(tx, f)
	return nil
}
