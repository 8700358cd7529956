package checker

import (
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// numberEvents numbers the events, as a cluster does from feature level 6.
func (s *historyBuilder) numberEvents() {
	for i, event := range s.events {
		event["data"].(object)["number"] = i + 1
	}
}

func TestVerifyFindsAGap(t *testing.T) {
	s := healthyHistory()
	s.numberEvents()
	s.events[6]["data"].(object)["number"] = 70
	wantViolation(t, CheckRun(s.buildRun()), "verify", "order: event 7.0")
}

func TestVerifyMustCheckSomething(t *testing.T) {
	s := healthyHistory()
	s.Config.Current = true
	wantViolation(t, CheckRun(s.buildRun()), "verify", "no decision was checked")
}

// TestRequeueSkipsTheAssignee requeues a conversation of a2 when it is the turn of a2.
func TestRequeueSkipsTheAssignee(t *testing.T) {
	returns := rotationDecision("", "a2", "a1")
	movesOn := withFields(rotationDecision("", "a1", "a1"), object{"passed_over": []object{{"agent": "a2", "reason": "excluded"}}, "passed_over_counts": object{"excluded": 1}})
	for name, test := range map[string]struct {
		level6   bool
		a1       string
		decision object
		ok       bool
	}{
		"moves on":           {true, "available", movesOn, true},
		"returns":            {true, "available", returns, false},
		"nobody else":        {true, "away", returns, true},
		"returns at level 5": {false, "available", returns, true},
		"skips at level 5":   {false, "available", movesOn, false},
	} {
		s := healthyHistory()
		s.addEvent("12.0", typePresence, "system:set-up", "", "a2", "available", nil)
		s.addEvent("13.0", typePresence, "system:set-up", "", "a1", test.a1, nil)
		s.addOp(history.Requeue, history.OpArguments{Conversation: "c2"}, "14.0", "", 14)
		s.addEvent("14.0", typeAssigned, s.Ops[len(s.Ops)-1].Actor, "c2", "", "", withFields(test.decision, object{"previous_assignee": "a2"}))
		if test.level6 {
			s.numberEvents()
		}
		e, _ := indexRun(s.buildRun())
		if c := checkRotationAgainstModel(e); (c.Violations == 0) != test.ok {
			t.Errorf("%s: violations are %q", name, c.First)
		}
	}
}
