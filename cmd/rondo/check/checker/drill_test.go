package checker

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// A drillBuilder builds a drill with one agent, and one operation a second.
type drillBuilder struct {
	historyBuilder
	nowUs int64
}

func newDrillBuilder() *drillBuilder {
	s := &drillBuilder{}
	s.Run = &history.Run{Watches: map[string][]history.Event{}, Nodes: map[string]history.Dump{}}
	s.Config.Teams = []history.Team{{ID: "large", Members: []string{"a1"}, Inboxes: []string{"l1"}}}
	s.addEvent("1.0", typePresence, "system:set-up", "", "a1", "available", nil)
	s.open(MinDrillWrites)
	s.read()
	return s
}

// buildRun adds one stream, which has received the conversations' events.
func (s *drillBuilder) buildRun() *history.Run {
	run := s.historyBuilder.buildRun()
	clear(run.Watches)
	for _, line := range run.Nodes["n1"].Events {
		if r, _ := parseEvent(line); r.Conversation != "" {
			run.Watches["n1"] = append(run.Watches["n1"], history.Event{ID: r.ID, Sum: DigestEvent(line)})
		}
	}
	return run
}

// stamp moves the last operation to the current time.
func (s *drillBuilder) stamp() *history.Op {
	op := &s.Ops[len(s.Ops)-1]
	s.nowUs += 1e6
	op.BeginUs = s.nowUs - 1000
	op.EndUs = s.nowUs
	op.Response.Index = uint64(len(s.events))
	return op
}

// open numbers events by their position, so ids repeat after a restore, as they do in 0.15.0.
func (s *drillBuilder) open(count int) {
	for range count {
		id, conversation, before := fmt.Sprintf("%d.0", len(s.events)+1), fmt.Sprint("c", len(s.Ops)+1), "a1"
		if len(s.events) == 1 {
			before = ""
		}
		s.addOp(history.Open, history.OpArguments{Conversation: conversation, Inbox: "l1"}, id, "a1", uint64(len(s.events)+1))
		s.addEvent(id, typeOpened, s.stamp().Actor, conversation, "", "", rotationDecision(id, "a1", before))
	}
}

func (s *drillBuilder) read() *history.Op {
	s.addOp(history.Read, history.OpArguments{Conversation: "c1"}, "", "a1", 2)
	return s.stamp()
}

// restore discards the last events. The next operation ends a minute after the previous one.
func (s *drillBuilder) restore(lost int) {
	s.events = s.events[:len(s.events)-lost]
	s.Replacements = append(s.Replacements, history.Replacement{PreviousSeenUs: s.nowUs, AtUs: s.nowUs + 61e6})
	s.nowUs += 59e6
}

func (s *drillBuilder) loseThreeInRestore() {
	s.open(5)
	s.restore(3)
	s.open(2)
	s.read()
}

func (s *drillBuilder) resendFirstWrite(marked bool) {
	s.Ops = append(s.Ops, s.Ops[0])
	s.stamp().Attempts = history.Attempts{ResendOf: 1, Replayed: marked}
}

func (s *drillBuilder) assignOutOfTurn() {
	s.events[5]["data"].(object)["decision"].(object)["cursor_before"] = "a9"
}

func TestCheckDrill(t *testing.T) {
	for _, c := range []struct {
		name, want string
		lost       int
		change     func(*drillBuilder)
	}{
		{"healthy", "pass", 0, func(*drillBuilder) {}},
		{"no read", "void", 0, func(s *drillBuilder) { s.Ops = s.Ops[:MinDrillWrites] }},
		{"a lost tail without a restore", "violation: lost", 2, func(s *drillBuilder) { s.events = s.events[:len(s.events)-2] }},
		{"a restore", "pass", 3, (*drillBuilder).loseThreeInRestore},
		{"two restores", "pass", 6, func(s *drillBuilder) {
			s.loseThreeInRestore()
			s.loseThreeInRestore()
		}},
		{"a hole before the backup", "violation: lost", 4, func(s *drillBuilder) {
			s.loseThreeInRestore()
			s.events = slices.Delete(s.events, 5, 6)
		}},
		{"a loss after the restore", "violation: lost", 4, func(s *drillBuilder) {
			s.loseThreeInRestore()
			s.events = s.events[:len(s.events)-1]
		}},
		{"a stale read after the restore", "violation: stale", 3, func(s *drillBuilder) {
			s.loseThreeInRestore()
			s.read().Response.Index = 3
		}},
		{"a lost write is resent to the new cluster", "pass", 2, func(s *drillBuilder) {
			s.open(3)
			s.restore(3)
			s.Ops = append(s.Ops, s.Ops[len(s.Ops)-1])
			again := s.stamp()
			again.Attempts.ResendOf = again.N
			again.Response.Decision = "22.0"
			s.addEvent("22.0", typeOpened, again.Actor, again.Subject.Conversation, "", "", rotationDecision("22.0", "a1", "a1"))
		}},
		{"a backup older than the drill", "void", MinDrillWrites, func(s *drillBuilder) { s.restore(len(s.events)) }},
		{"a wrong turn", "violation: ring", 0, (*drillBuilder).assignOutOfTurn},
		{"a wrong turn beside a rule", "void", 0, func(s *drillBuilder) {
			s.assignOutOfTurn()
			s.addEvent("30.0", typeRuleRan, "system:op-1", "c1", "", "", nil)
		}},
		{"a lost write beside another client", "violation: lost", 1, func(s *drillBuilder) {
			s.events = s.events[:len(s.events)-1]
			s.addEvent("30.0", typeClosed, "agent:ana", "c1", "", "", nil)
		}},
		{"a stripped index", "void", 0, func(s *drillBuilder) { s.read().Response.Index = 0 }},
		{"no replay is marked", "void", 0, func(s *drillBuilder) { s.resendFirstWrite(false) }},
		{"one replay is not marked", "violation: repeated", 0, func(s *drillBuilder) {
			s.resendFirstWrite(true)
			s.resendFirstWrite(false)
		}},
		{"no assignment succeeds", "void", 0, func(s *drillBuilder) {
			for range 10 {
				s.addOp(history.Assign, history.OpArguments{Conversation: "c1"}, "", "", 0)
				s.stamp().Outcome = history.Rejected
			}
		}},
		{"a wrong response after the restore", "violation: responses", 3, func(s *drillBuilder) {
			s.loseThreeInRestore()
			s.read().Response.Revision = 99
		}},
		{"a surviving write returned a discarded revision", "pass", 3, func(s *drillBuilder) {
			s.open(1)
			s.Ops[len(s.Ops)-1].Response.Revision++
			s.open(3)
			s.restore(3)
			s.open(1)
		}},
		{"missed deliveries", "violation: delivered", 0, func(s *drillBuilder) { s.Config.Webhook = true }},
		{"waiting deliveries", "void", 0, func(s *drillBuilder) {
			s.Config.Webhook = true
			s.End.WebhookBacklog = "waiting"
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newDrillBuilder()
			c.change(s)
			if v := CheckDrill(s.buildRun(), nil); v.String() != c.want || v.WritesLost != c.lost {
				t.Errorf("got %s %v with %d writes lost, want %s with %d", v, v.Void, v.WritesLost, c.want, c.lost)
			}
		})
	}
}

func TestRPOAndRTO(t *testing.T) {
	s := newDrillBuilder()
	s.nowUs += 100e6 // an earlier, longer outage
	s.loseThreeInRestore()
	r := CheckDrill(s.buildRun(), nil).Recoveries[0]
	if *r.RPO != (Loss{3, 2e6 + 1000}) || r.RTO.LengthUs() != 60e6 || longestOutage(s.Run).LengthUs() != 102e6 {
		t.Errorf("RPO %+v, RTO %+v, longest outage %+v", r.RPO, r.RTO, longestOutage(s.Run))
	}
}

func TestDrillWithoutFinalState(t *testing.T) {
	s := newDrillBuilder()
	s.Probes = []history.Probe{{BeginUs: 50e6, Error: "timeout"}}
	if v, outage := CheckDrill(s.Run, nil), longestOutage(s.Run); v.String() != "void" || outage != (Outage{20e6, 50e6, true}) {
		t.Errorf("got %s with the outage %+v", v, outage)
	}
	s.read().Response.Index = 3
	if v := CheckDrill(s.Run, nil); v.String() != "violation: stale" {
		t.Errorf("got %s after a stale read", v)
	}
}

func TestDigestsIgnoreOnlyUncheckedFields(t *testing.T) {
	s := newDrillBuilder()
	first := DigestDump(s.buildRun().Nodes["n1"])
	differences := func() int {
		return checkDigestsAgree(map[string]string{"n1": first, "n2": DigestDump(s.buildRun().Nodes["n2"])}).Violations
	}
	s.events[5]["data"].(object)["field_of_a_later_release"] = 1
	if differences() != 0 {
		t.Error("a new field counts as a difference")
	}
	s.assignOutOfTurn()
	if differences() != 1 {
		t.Error("another decision does not count as a difference")
	}
}

func TestReadyNodesServe(t *testing.T) {
	// One probe a second: "." served, "F" ready but failed, "-" not ready.
	for probes, want := range map[string]int{
		"..FFFFFFFFFFF..":              0,
		"..FFFFFFFFFFFF..":             1,
		"FFFFF.FFFF-FFF":               1,
		"FFFFF--------------------FFF": 0,
		"F.F.F.F.F.F.F.F.F.F":          0,
		"FFFFFFFFFFFF....FFFFFFFFFFFF": 2,
	} {
		var run history.Run
		for second, state := range probes {
			p := history.Probe{Node: "n1", BeginUs: int64(second) * 1e6, Ready: state != '-'}
			if state != '.' {
				p.Error = "timeout"
			}
			run.Probes = append(run.Probes, p)
		}
		if got := checkReadyNodesServe(&run); got.Violations != want {
			t.Errorf("%s: %v, want %d violations", probes, got.First, want)
		}
	}
}

func TestWriteCountsAddUp(t *testing.T) {
	s := newDrillBuilder()
	s.open(3)
	s.addOp(history.Assign, history.OpArguments{Conversation: "c1", Agent: "a1"}, "", "a1", 2)
	s.stamp()
	s.restore(3)
	s.open(2)
	want := "22 acknowledged writes; 3 more in the RPO; 1 more that"
	if got := CheckDrill(s.buildRun(), nil).Checks[0].Examined; !strings.HasPrefix(got, want) || AcknowledgedWrites(s.Run) != 26 {
		t.Errorf("of %d writes: %s", AcknowledgedWrites(s.Run), got)
	}
}

func TestResentWriteCountsOnce(t *testing.T) {
	s := newDrillBuilder()
	s.Ops = s.Ops[:2]
	s.Ops[1].Attempts.ResendOf = 1
	if got := tooFewDrillOps(s.Run); len(got) != 1 || !strings.HasPrefix(got[0], "only 1 write and 0 reads") {
		t.Errorf("got %q", got)
	}
}

func TestDrillStreams(t *testing.T) {
	type stream = []history.Event
	for want, change := range map[string]func(stream) stream{
		"saw 3.0, expected 2.0":           func(s stream) stream { return slices.Concat(stream{s[1], s[0]}, s[2:]) },
		"saw 2.0, expected 3.0":           func(s stream) stream { return slices.Insert(s, 1, s[0]) },
		"was reset":                       func(s stream) stream { return append(s, history.Event{Reset: true}) },
		"not in the event history":        func(s stream) stream { return append(s, history.Event{ID: "21.1"}) },
		"different content for event 2.0": func(s stream) stream { return append(stream{{ID: "2.0"}}, s[1:]...) },
		"no watcher saw more than 19":     func(s stream) stream { return s[:19] },
	} {
		run := newDrillBuilder().buildRun()
		run.Watches["n1"] = change(run.Watches["n1"])
		wantViolation(t, CheckDrill(run, nil), "events", want)
	}

	run := newDrillBuilder().buildRun()
	run.Watches["frozen"] = run.Watches["n1"][:5]
	if v := CheckDrill(run, nil); !v.Passed() {
		t.Errorf("with one stream behind: %s", v)
	}
	delete(run.Watches, "n1")
	run.End.StreamBacklog = "behind"
	if v := CheckDrill(run, nil); v.String() != "void" {
		t.Errorf("with every stream behind: %s", v)
	}

	s := newDrillBuilder()
	s.loseThreeInRestore()
	run = s.buildRun()
	run.Watches["n2"] = stream{{ID: "25.0", AtUs: s.nowUs}, {ID: "24.0", AtUs: s.nowUs}}
	wantViolation(t, CheckDrill(run, nil), "events", "saw 24.0 after 25.0")
}

func TestRenamedEventBreaksAStream(t *testing.T) {
	run := newDrillBuilder().buildRun()
	run.Watches["n1"][0].Name = typeOpened
	run.Watches["n1"][1].Name = "agent.deleted"
	wantViolation(t, CheckDrill(run, nil), "events", `under the name "agent.deleted"`)
}

func TestResumedStreamsAreReported(t *testing.T) {
	e, _ := indexRun(newDrillBuilder().buildRun())
	e.End.StreamsResumed = 3
	if check := checkDrillStreams(e); check.Violations > 0 || !strings.HasSuffix(check.Examined, "resumed 3 times") {
		t.Errorf("got %+v", check)
	}
}
