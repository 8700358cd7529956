package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

func TestWhatEndsAnIndefiniteAbsence(t *testing.T) {
	agent, clock := agentID(0), newHarness(t)
	soon, afterShiftStart := clock.timeAfter(1000), clock.timeAfter(morningMs+1000)
	tests := map[string]struct {
		command Command
		ends    bool
	}{
		"a heartbeat":            {RenewPresence{Agents: []store.AgentID{agent}}, false},
		"signing off":            {PutPresence{Agent: agent, Status: "unavailable"}, false},
		"another release":        {ReleaseAgent{Agent: agent, To: "keep"}, false},
		"a break":                {PutPresence{Agent: agent, Status: "in_break", Until: soon}, false},
		"planned time off":       {PutPresence{Agent: agent, Status: "unavailable", From: soon, Until: afterShiftStart}, false},
		"a plan without an end":  {PutPresence{Agent: agent, Status: "away", From: soon}, false},
		"becoming available":     {setAvailable(0), true},
		"a planned return":       {PutPresence{Agent: agent, Status: "available", From: soon}, true},
		"an end":                 {PutPresence{Agent: agent, Status: "unavailable", Until: afterShiftStart}, true},
		"clearing the flag":      {PutPresence{Agent: agent, Status: "unavailable", Indefinite: new(false)}, true},
		"time off that replaces": {PutPresence{Agent: agent, Status: "away", Until: soon, Indefinite: new(false)}, true},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t)
			h.setUpTeam(1, store.RotationSettings{})
			h.putMorningShift("s", 0, 1, morningMs)
			h.mustApply(ReleaseAgent{Agent: agent, To: "keep", Indefinite: true}, test.command)
			h.runClock(2 * morningMs)
			if got := h.status(0) == rotation.StatusAvailable; got != test.ends {
				t.Errorf("available during the shift: got %t, want %t", got, test.ends)
			}
		})
	}
}
