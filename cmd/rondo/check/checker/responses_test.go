package checker

import (
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// Positions in the operations of healthyHistory.
const (
	openOfC2     = 1
	presenceOfA1 = 2
	assignOfC3   = 5
	readOfC4     = 9
)

func (s *historyBuilder) addConflict(kind, conversation, code string) *history.Op {
	s.addOp(kind, history.OpArguments{Conversation: conversation}, "", "", 0)
	op := &s.Ops[len(s.Ops)-1]
	op.Outcome = history.Rejected
	op.Response = history.Response{Status: 409, Code: code}
	return op
}

func TestWrongResponses(t *testing.T) {
	for want, change := range map[string]func(*historyBuilder){
		"asked for a2, but its event 8.0 has a1":      func(s *historyBuilder) { s.Ops[assignOfC3].Subject.Agent = "a2" },
		"asked for c2 in l2":                          func(s *historyBuilder) { s.Ops[openOfC2].Subject.Inbox = "l2" },
		"asked for a1 in_break":                       func(s *historyBuilder) { s.Ops[presenceOfA1].Subject.Status = "in_break" },
		"asked for conversation.requeued":             func(s *historyBuilder) { s.Ops[assignOfC3].Kind = history.Requeue },
		"asked for conversation.closed":               func(s *historyBuilder) { s.Ops[assignOfC3].Kind = history.Close },
		"set the status away":                         func(s *historyBuilder) { s.Ops[presenceOfA1].Response.State = "available" },
		"was about c4":                                func(s *historyBuilder) { s.Ops[readOfC4].Response.Conversation = "c3" },
		"caused decision 8.0":                         func(s *historyBuilder) { s.Ops[assignOfC3].Response.Decision = "6.0" },
		"decision 8.0 for a2, but the history has a1": func(s *historyBuilder) { s.Ops[assignOfC3].Response.DecidedAssignee = new("a2") },
		"revision 99 of c4, which never existed":      func(s *historyBuilder) { s.Ops[readOfC4].Response.Revision = 99 },
		"precedes its own event":                      func(s *historyBuilder) { s.Ops[assignOfC3].Response.Revision = 6 },
		"as open with a2, but after event 11.1":       func(s *historyBuilder) { s.Ops[readOfC4].Response.Assignee = "a2" },
		"as closed with a1":                           func(s *historyBuilder) { s.Ops[readOfC4].Response.State = "closed" },
		"rejected with already_closed":                func(s *historyBuilder) { s.addConflict(history.Close, "c2", "already_closed") },
		"rejected with already_waiting":               func(s *historyBuilder) { s.addConflict(history.Requeue, "c4", "already_waiting") },
		"rejected with not_found":                     func(s *historyBuilder) { s.addConflict(history.Close, "c2", "not_found") },
		"returned no conversation":                    func(s *historyBuilder) { s.addOp(history.Message, history.OpArguments{}, "", "", 0) },
		"returned c2, but its event 12.0 is about c3": func(s *historyBuilder) {
			s.addOp(history.Message, history.OpArguments{Inbox: "l1"}, "", "a2", 4)
			op := &s.Ops[len(s.Ops)-1]
			op.Response.Conversation = "c2"
			s.addEvent("12.0", typeReceived, op.Actor, "c3", "", "", nil)
		},
	} {
		s := healthyHistory()
		change(s)
		wantViolation(t, CheckRun(s.buildRun()), "responses", want)
	}
}

func TestResponsesMayShowConcurrentWrites(t *testing.T) {
	s := healthyHistory()
	s.addConflict(history.Requeue, "c4", "already_waiting").BeginUs = 0
	s.addOp(history.Assign, history.OpArguments{Conversation: "c3", Agent: "a2"}, "6.0", "a1", 8) // changed nothing, and was then overtaken
	s.Ops[len(s.Ops)-1].BeginUs = s.Ops[assignOfC3].BeginUs
	if v := CheckRun(s.buildRun()); !v.Passed() {
		t.Error(v)
	}
}

func TestDroppedReassignmentIsLost(t *testing.T) {
	for _, kind := range []string{history.Assign, history.Claim, history.Requeue} {
		s := healthyHistory()
		s.addOp(kind, history.OpArguments{Conversation: "c3", Agent: "a2"}, "", "a1", 8)
		v := CheckRun(s.buildRun())
		wantViolation(t, v, "lost", "produced no event")
		if v.WritesLost != 1 {
			t.Errorf("%s: %d writes lost", kind, v.WritesLost)
		}
	}
}

func TestRejectedWriteThatTookEffect(t *testing.T) {
	const retryUs = 220
	for name, c := range map[string]struct {
		streamedUs int64
		proxied    bool
		want       string
	}{
		"before the retry":          {retryUs - 1, false, "violation: responses"},
		"behind a proxy":            {retryUs - 1, true, "pass"},
		"the node resent the retry": {retryUs + 1, false, "pass"},
	} {
		run := healthyHistory().buildRun()
		run.Config.Proxied = c.proxied
		run.Ops[openOfC2].Attempts = history.Attempts{Sent: 2, Rejected: 1, Replayed: true, RejectedUntilUs: retryUs}
		run.Watches["n1"][3].AtUs = c.streamedUs
		if v := CheckRun(run); v.String() != c.want {
			t.Errorf("%s: got %s, want %s", name, v, c.want)
		}
	}
}

func TestRejectedResendNamesTheHeader(t *testing.T) {
	s := healthyHistory()
	s.addConflict(history.Close, "c1", "already_closed").Attempts.ResendOf = 5
	wantViolation(t, CheckRun(s.buildRun()), "repeated", "was rejected with 409 already_closed, although it first succeeded for c1; "+
		"the likely cause is a proxy that removes the header Idempotency-Key")
}
