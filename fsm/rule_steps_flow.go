package fsm

// This file holds the control flow steps.

func runBranchStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.Branch
	met, _ := s.If.holds(co.firing().facts(tx.State))
	co.at = in.otherwise
	if met {
		co.at = in.then
	}
	return nil
}

func runJumpStep(_ *Tx, co *execution, in instruction) error {
	s := in.step.Jump
	at, ok := co.program.labelled(s.To)
	if !ok {
		return reject(NotFound, "no step has the label %q", s.To)
	}
	co.at = at
	return nil
}

// runWaitStep does not wait if the schedule is already in the awaited state or has been deleted.
func runWaitStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.Wait
	if s.Schedule == "" {
		co.pending = &Pending{For: PendingTime, DueMs: tx.NowMs + int64(s.Seconds)*1000}
		return nil
	}
	handle, open, ok := scheduleNow(tx.State, s.Schedule)
	switch closes := s.Until == untilClosed; {
	case !ok:
		return reject(NotFound, "there is no schedule %q", s.Schedule)
	case closes && open:
		co.pending = &Pending{For: PendingClosed, Schedule: handle}
	case !closes && !open:
		co.pending = &Pending{For: PendingOpened, Schedule: handle}
	}
	return nil
}

const untilClosed = "closed"

// scheduleNow returns a schedule's handle and whether it is open now. ok is false if it does not
// exist.
func scheduleNow(s *State, id ScheduleID) (handle ScheduleHandle, open, ok bool) {
	handle, ok = scheduleNamed(s, id)
	return handle, ok && scheduleOpen(s, handle), ok
}

// runTriggerRuleStep queues the other rule. It runs after the current run ends or waits, and sees the state at
// that time.
func runTriggerRuleStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.TriggerRule
	rule, ok := tx.Rules.ByID(s.Rule)
	switch {
	case !ok:
		return reject(NotFound, "there is no rule %q", s.Rule)
	case rule.State != RulePublished || rule.Live == nil || rule.Live.On.On != OnRule:
		return reject(NotFound, "rule %q is not published, or its trigger is not rule", s.Rule)
	}
	f := co.firing()
	f.on, f.rule, f.origin, f.seconds = OnRule, rule.Handle, origin{because: co.run.Because, form: f.form}, 0
	fire(tx, f)
	return nil
}
