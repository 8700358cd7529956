package fsm

import (
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// as applies one command that an agent sends, and returns its outcome.
func (l *lab) as(who store.AgentID, c Command) store.Outcome {
	l.t.Helper()
	it := l.item(c)
	it.Principal = "agent:" + string(who)
	return l.apply(it)[0]
}

func answerIn(c store.ConversationID, id string) Command {
	return AddMessage{Conversation: c, ID: id, Direction: "outbound", MintedID: store.ConversationID("of-" + id)}
}

// holderIn returns the id of who has a conversation, "" for nobody.
func (l *lab) holderIn(id store.ConversationID) store.AgentID {
	l.t.Helper()
	agent, _ := l.state.Agents.Get(l.conversation(id).Holder())
	return agent.ID
}

// TestAnsweringTakes: who answers in what nobody has takes it, without a turn, wherever it
// was: in the queue, in an inbox that is left to people, held, offered to her or to another.
func TestAnsweringTakes(t *testing.T) {
	team := func(l *lab, members int, r store.RotationSettings) {
		l.staff(3, r)
		c := PutTeam{ID: "t", Name: "T", Rotation: &r}
		for i := range members {
			c.Members = append(c.Members, TeamMember{Agent: agentID(i)})
		}
		l.accept(c)
	}
	for _, c := range []struct {
		name string
		set  func(l *lab)
		who  store.AgentID
		want store.AgentID
	}{
		{"from the queue", func(l *lab) { l.staff(2, store.RotationSettings{}); l.accept(openIt("c")) }, agentID(1), agentID(1)},
		{"unassigned inbox", func(l *lab) {
			l.staff(2, store.RotationSettings{})
			l.accept(PutInbox{ID: "i", Name: "I"}, openIt("c"))
		}, agentID(1), agentID(1)},
		{"held", func(l *lab) {
			l.staff(2, store.RotationSettings{})
			l.accept(openIt("c"), UnassignConversation{Conversation: "c"})
		}, agentID(0), agentID(0)},
		{"offered to her", func(l *lab) {
			l.staff(2, store.RotationSettings{OfferSeconds: new(uint32(30))})
			l.accept(available(0), openIt("c"))
		}, agentID(0), agentID(0)},
		{"offered to another", func(l *lab) {
			l.staff(2, store.RotationSettings{OfferSeconds: new(uint32(30))})
			l.accept(available(0), openIt("c"))
		}, agentID(1), agentID(1)},
		{"somebody has it", func(l *lab) { l.staff(2, store.RotationSettings{}); l.accept(available(0), openIt("c")) }, agentID(1), agentID(0)},
		{"turned off", func(l *lab) {
			l.staff(2, store.RotationSettings{})
			l.accept(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", AnsweringTakes: new(false)}}, openIt("c"))
		}, agentID(1), ""},
		{"a supervisor who is no member", func(l *lab) {
			team(l, 2, store.RotationSettings{})
			l.accept(PutAgent{ID: agentID(2), Name: "boss", Role: "supervisor", SortKey: "boss"}, openIt("c"))
		}, agentID(2), ""},
		{"a supervisor who is a member", func(l *lab) {
			team(l, 3, store.RotationSettings{})
			l.accept(PutAgent{ID: agentID(2), Name: "boss", Role: "supervisor", SortKey: "boss"}, openIt("c"))
		}, agentID(2), agentID(2)},
		{"no access", func(l *lab) {
			l.staff(2, store.RotationSettings{})
			l.accept(PutInboxAccess{Inbox: "i", Agent: agentID(0)}, openIt("c"))
		}, agentID(1), ""},
		{"a bot", func(l *lab) {
			l.staff(2, store.RotationSettings{})
			l.accept(PutAgent{ID: agentID(1), Name: "bot", Kind: "bot", SortKey: "bot"}, openIt("c"))
		}, agentID(1), ""},
		{"a program", func(l *lab) { l.staff(2, store.RotationSettings{}); l.accept(openIt("c")) }, "nobody-known", ""},
		{"limits that bind people", func(l *lab) {
			l.staff(2, store.RotationSettings{})
			l.accept(PutAgent{ID: agentID(0), Name: "a", SortKey: "a", Limits: &LimitSettings{Open: new(uint32(1)), BindsPeople: true}}, available(0), openIt("b"), openIt("c"))
		}, agentID(0), ""},
	} {
		l := newLab(t)
		c.set(l)
		o := l.as(c.who, answerIn("c", "m1"))
		if o.Rejection != nil {
			t.Fatalf("%s: the answer was refused: %s", c.name, o.Rejection.Detail)
		}
		if got := l.holderIn("c"); got != c.want {
			t.Errorf("%s: %q has it, want %q", c.name, got, c.want)
		}
		if rec, _ := l.state.Records.ByID(o.Decision); rec.Decision != nil && rec.Decision.Turn {
			t.Errorf("%s: answering took a turn", c.name)
		}
		if l.conversation("c").Talk.OutboundMs == 0 {
			t.Errorf("%s: the answer was not noted", c.name)
		}
		l.accept(available(1)) // whoever comes is not given what was answered
		if got := l.holderIn("c"); c.want != "" && got != c.want {
			t.Errorf("%s: %q has it after another came", c.name, got)
		}
	}
}

// TestAnsweringLeavesTheSnooze: who answers in what was put off from the queue has it, and
// it sleeps on.
func TestAnsweringLeavesTheSnooze(t *testing.T) {
	l := newLab(t)
	l.staff(2, store.RotationSettings{})
	l.accept(openIt("c"), SnoozeConversation{Conversation: "c", Until: timeText(l.nowMs + 60_000)})
	l.as(agentID(0), answerIn("c", "m1"))
	if c := l.conversation("c"); c.Status != store.StatusSnoozed || l.holderIn("c") != agentID(0) {
		t.Errorf("it is %s, and %q has it", c.Status, l.holderIn("c"))
	}
}

// TestAnsweringBefore: with the semantics of the release before, an answer changes nobody's
// assignment, and who opens again gets nothing by that.
func TestAnsweringBefore(t *testing.T) {
	l := newLab(t)
	l.state.Semantics = 2
	l.staff(2, store.RotationSettings{})
	l.accept(openIt("c"))
	l.as(agentID(0), answerIn("c", "m1"))
	if l.holderIn("c") != "" {
		t.Error("answering took it")
	}
	l.accept(CloseConversation{"c"})
	l.as(agentID(0), ReopenConversation{"c"})
	if l.holderIn("c") != "" {
		t.Error("opening it again took it")
	}
}

// TestReopenerTakes: who opens a closed conversation again has it, unless who had it is
// there, or she only looks after those who work there.
func TestReopenerTakes(t *testing.T) {
	for _, c := range []struct {
		name string
		had  string // presence of who had it
		who  store.AgentID
		want store.AgentID
	}{
		{"the last agent has gone", "unavailable", agentID(2), agentID(2)},
		{"the last agent is there", "available", agentID(2), agentID(0)},
		{"by a program", "unavailable", "crm", agentID(1)},
		{"by a supervisor", "unavailable", "boss", agentID(1)},
		{"by herself", "unavailable", agentID(0), agentID(0)},
	} {
		l := newLab(t)
		l.staff(3, store.RotationSettings{})
		l.accept(PutAgent{ID: "boss", Name: "boss", SortKey: "boss", Role: "supervisor"}, available(0), available(1), openIt("c"), CloseConversation{"c"},
			PutPresence{Agent: agentID(0), Status: c.had})
		l.as(c.who, ReopenConversation{"c"})
		if got := l.holderIn("c"); got != c.want {
			t.Errorf("%s: %q has it, want %q", c.name, got, c.want)
		}
	}
}

// TestReplyGoesToWriter: the reply to an outbound conversation goes to who wrote first, if
// the inbox says so and she is there; else it takes a turn.
func TestReplyGoesToWriter(t *testing.T) {
	for _, c := range []struct {
		name, goesTo, presence string
		want                   store.AgentID
	}{
		{"to the writer", "writer", "available", agentID(2)},
		{"as ever", "", "available", agentID(0)},
		{"she is away", "writer", "away", agentID(0)},
	} {
		l := newLab(t)
		l.staff(3, store.RotationSettings{})
		l.accept(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", ReplyGoesTo: c.goesTo}},
			PutContact{ID: "p", Name: "P", Addresses: []string{"+1"}}, available(0), available(1), PutPresence{Agent: agentID(2), Status: c.presence})
		l.as(agentID(2), ReceiveMessage{Inbox: "i", ID: "m1", Direction: "outbound", To: &store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "c"})
		l.as(agentID(1), answerIn("c", "m2"))
		if l.holderIn("c") != "" {
			t.Fatalf("%s: somebody has it before there is a reply", c.name)
		}
		l.accept(ReceiveMessage{Inbox: "i", ID: "m3", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "d"})
		if got := l.holderIn("c"); got != c.want {
			t.Errorf("%s: %q got the reply, want %q", c.name, got, c.want)
		}
		if l.conversation("c").Writer != 0 {
			t.Errorf("%s: who wrote first is remembered longer than needed", c.name)
		}
	}
}

// TestLimitsThatBindPeople: a claim beyond them is refused, and so is assigning oneself;
// somebody else may give her more, with a warning.
func TestLimitsThatBindPeople(t *testing.T) {
	l := newLab(t)
	l.staff(2, store.RotationSettings{})
	l.accept(PutAgent{ID: agentID(0), Name: "a", SortKey: "a", Limits: &LimitSettings{Open: new(uint32(1)), BindsPeople: true}},
		available(0), openIt("b"), openIt("c"))
	for _, c := range []Command{ClaimConversation{Conversation: "c", Agent: agentID(0)}, AssignConversation{Conversation: "c", Agent: agentID(0)}} {
		if o := l.as(agentID(0), c); o.Rejection == nil || o.Rejection.Reason != store.AtCapacity {
			t.Errorf("%T beyond the limit: %+v", c, o.Rejection)
		}
	}
	if o := l.as(agentID(1), AssignConversation{Conversation: "c", Agent: agentID(0)}); o.Rejection != nil || o.Warnings&store.WarnOverCapacity == 0 {
		t.Errorf("somebody else gives it to her: %+v, warnings %v", o.Rejection, o.Warnings.Names())
	}
	l.accept(CloseConversation{"b"}, CloseConversation{"c"}, openIt("d"), UnassignConversation{Conversation: "d"})
	if o := l.as(agentID(0), ClaimConversation{Conversation: "d", Agent: agentID(0)}); o.Rejection != nil {
		t.Errorf("within the limit: %s", o.Rejection.Detail)
	}
}

func init() {
	maps.Copy(laterRows, map[string]any{
		"conversations, asleep and written first": store.Conversation{Handle: 1, ID: "c1", SleepsOn: true, Writer: 2, Talk: store.Talk{ReplyWait: store.ReplyWait{SinceMs: 5, AskedBy: []store.AskedBy{{Clock: 6, Seconds: 7}}}}},
		"schedules, lived":                        store.Schedule{Handle: 1, ID: "office", Lived: []store.Flip{{AtMs: 5, On: 1}}},
		"inboxes, answering":                      store.Inbox{Handle: 1, ID: "sms", Rules: store.InboxRules{Answering: store.Answering{OnlyAnswers: true, ReplyGoesTo: store.ReplyToWriter}}},
		"agents, bound":                           store.Agent{Handle: 1, ID: "chris", Limits: store.Limits{Open: 2, BindsPeople: true}},
		"teams, working hours":                    store.Team{Handle: 1, ID: "sales", Escalations: []store.EscalationStep{{AfterMs: 5, Clock: store.ClockOfInbox}}},
	})
}
