package rulelint

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// checkSelfTriggering finds rules that cause their own trigger, by snoozing a conversation whose snooze just
// ended or by closing and reopening one. At run time such loops are stopped and reported.
func checkSelfTriggering(j *linter) {
	if j.body.On.On != store.OnReopened && j.body.On.On != store.OnClosed {
		return
	}
	var closes, reopens string
	j.eachStep(func(s store.Step, at stepLocation) {
		switch {
		case s.Snooze != nil && s.Snooze.Seconds > 0 && j.body.On.On == store.OnReopened:
			j.addWarning(GoesRound, at.pointer+"/snooze", "this rule runs when a snooze ends and snoozes the conversation again, up to %d times before it stops with %s: "+
				"add a condition that ends the loop, or use another trigger", fsm.MaxRounds, fsm.OutcomeTooManyRounds)
		case s.Close != nil:
			closes = at.pointer + "/close"
		case s.Reopen != nil:
			reopens = at.pointer + "/reopen"
		}
	})
	again, other := closes, reopens
	if j.body.On.On == store.OnReopened {
		again, other = reopens, closes
	}
	if again != "" && other != "" {
		j.addWarning(GoesRound, again, "this step triggers the rule again until it stops with %s: remove either the close step or the reopen step", fsm.OutcomeTooDeep)
	}
}
