package fsm

import (
	"maps"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// applyAs applies one command that an agent sends, and returns its outcome.
func (h *harness) applyAs(who store.AgentID, c Command) store.Outcome {
	h.t.Helper()
	it := h.item(c)
	it.Principal = "agent:" + string(who)
	return h.apply(it)[0]
}

func replyCommand(c store.ConversationID, id string) Command {
	return AddMessage{Conversation: c, ID: id, Direction: "outbound", MintedID: store.ConversationID("of-" + id)}
}

// assigneeOf returns the id of a conversation's assignee, or "" if there is none.
func (h *harness) assigneeOf(id store.ConversationID) store.AgentID {
	h.t.Helper()
	agent, _ := h.state.Agents.Get(h.conversation(id).CurrentAssignee())
	return agent.ID
}

// TestReplyAssignsToReplier checks that replying to an unassigned conversation assigns it without using a
// turn, whether it was queued, in a manual inbox, held, or offered to any agent.
func TestReplyAssignsToReplier(t *testing.T) {
	team := func(h *harness, members int, r store.RotationSettings) {
		h.setUpTeam(3, r)
		c := PutTeam{ID: "t", Name: "T", Rotation: &r}
		for i := range members {
			c.Members = append(c.Members, TeamMember{Agent: agentID(i)})
		}
		h.mustApply(c)
	}
	for _, c := range []struct {
		name string
		set  func(h *harness)
		who  store.AgentID
		want store.AgentID
	}{
		{"from the queue", func(h *harness) { h.setUpTeam(2, store.RotationSettings{}); h.mustApply(openCommand("c")) }, agentID(1), agentID(1)},
		{"unassigned inbox", func(h *harness) {
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(PutInbox{ID: "i", Name: "I"}, openCommand("c"))
		}, agentID(1), agentID(1)},
		{"held", func(h *harness) {
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(openCommand("c"), UnassignConversation{Conversation: "c"})
		}, agentID(0), agentID(0)},
		{"offered to her", func(h *harness) {
			h.setUpTeam(2, store.RotationSettings{OfferSeconds: new(uint32(30))})
			h.mustApply(setAvailable(0), openCommand("c"))
		}, agentID(0), agentID(0)},
		{"offered to another", func(h *harness) {
			h.setUpTeam(2, store.RotationSettings{OfferSeconds: new(uint32(30))})
			h.mustApply(setAvailable(0), openCommand("c"))
		}, agentID(1), agentID(1)},
		{"somebody has it", func(h *harness) {
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(setAvailable(0), openCommand("c"))
		}, agentID(1), agentID(0)},
		{"turned off", func(h *harness) {
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", AnsweringTakes: new(false)}}, openCommand("c"))
		}, agentID(1), ""},
		{"a supervisor who is no member", func(h *harness) {
			team(h, 2, store.RotationSettings{})
			h.mustApply(PutAgent{ID: agentID(2), Name: "boss", Role: "supervisor", SortKey: "boss"}, openCommand("c"))
		}, agentID(2), ""},
		{"a supervisor who is a member", func(h *harness) {
			team(h, 3, store.RotationSettings{})
			h.mustApply(PutAgent{ID: agentID(2), Name: "boss", Role: "supervisor", SortKey: "boss"}, openCommand("c"))
		}, agentID(2), agentID(2)},
		{"no access", func(h *harness) {
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(PutInboxAccess{Inbox: "i", Agent: agentID(0)}, openCommand("c"))
		}, agentID(1), ""},
		{"a bot", func(h *harness) {
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(PutAgent{ID: agentID(1), Name: "bot", Kind: "bot", SortKey: "bot"}, openCommand("c"))
		}, agentID(1), ""},
		{"a program", func(h *harness) { h.setUpTeam(2, store.RotationSettings{}); h.mustApply(openCommand("c")) }, "nobody-known", ""},
		{"limits that bind people", func(h *harness) {
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(PutAgent{ID: agentID(0), Name: "a", SortKey: "a", Limits: &LimitSettings{Open: new(uint32(1)), BindsPeople: true}}, setAvailable(0), openCommand("b"), openCommand("c"))
		}, agentID(0), ""},
	} {
		h := newHarness(t)
		c.set(h)
		o := h.applyAs(c.who, replyCommand("c", "m1"))
		if o.Rejection != nil {
			t.Fatalf("%s: the answer was refused: %s", c.name, o.Rejection.Detail)
		}
		if got := h.assigneeOf("c"); got != c.want {
			t.Errorf("%s: %q has it, want %q", c.name, got, c.want)
		}
		if rec, _ := h.state.Records.ByID(o.Decision); rec.Decision != nil && rec.Decision.Turn {
			t.Errorf("%s: answering took a turn", c.name)
		}
		if h.conversation("c").Messages.OutboundMs == 0 {
			t.Errorf("%s: the answer was not noted", c.name)
		}
		h.mustApply(setAvailable(1)) // an agent who arrives later does not get the answered conversation
		if got := h.assigneeOf("c"); c.want != "" && got != c.want {
			t.Errorf("%s: %q has it after another came", c.name, got)
		}
	}
}

// TestReplyKeepsSnooze checks that replying to a conversation that was snoozed from the queue assigns it and
// leaves it snoozed.
func TestReplyKeepsSnooze(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(openCommand("c"), SnoozeConversation{Conversation: "c", Until: formatRFC3339(h.nowMs + 60_000)})
	h.applyAs(agentID(0), replyCommand("c", "m1"))
	if c := h.conversation("c"); c.Status != store.StatusSnoozed || h.assigneeOf("c") != agentID(0) {
		t.Errorf("it is %s, and %q has it", c.Status, h.assigneeOf("c"))
	}
}

// TestReplyAtOlderFeatureLevel checks that at feature level 2 neither replying nor reopening assigns the
// conversation.
func TestReplyAtOlderFeatureLevel(t *testing.T) {
	h := newHarness(t)
	h.state.FeatureLevel = 2
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(openCommand("c"))
	h.applyAs(agentID(0), replyCommand("c", "m1"))
	if h.assigneeOf("c") != "" {
		t.Error("answering took it")
	}
	h.mustApply(CloseConversation{"c"})
	h.applyAs(agentID(0), ReopenConversation{"c"})
	if h.assigneeOf("c") != "" {
		t.Error("opening it again took it")
	}
}

// TestReopenAssignsToReopener checks that the agent who reopens a conversation gets it, unless the last
// assignee is available or the reopener is a supervisor outside the team.
func TestReopenAssignsToReopener(t *testing.T) {
	for _, c := range []struct {
		name string
		had  string // presence of the last assignee
		who  store.AgentID
		want store.AgentID
	}{
		{"the last agent has gone", "unavailable", agentID(2), agentID(2)},
		{"the last agent is there", "available", agentID(2), agentID(0)},
		{"by a program", "unavailable", "crm", agentID(1)},
		{"by a supervisor", "unavailable", "boss", agentID(1)},
		{"by herself", "unavailable", agentID(0), agentID(0)},
	} {
		h := newHarness(t)
		h.setUpTeam(3, store.RotationSettings{})
		h.mustApply(PutAgent{ID: "boss", Name: "boss", SortKey: "boss", Role: "supervisor"}, setAvailable(0), setAvailable(1), openCommand("c"), CloseConversation{"c"},
			PutPresence{Agent: agentID(0), Status: c.had})
		h.applyAs(c.who, ReopenConversation{"c"})
		if got := h.assigneeOf("c"); got != c.want {
			t.Errorf("%s: %q has it, want %q", c.name, got, c.want)
		}
	}
}

// TestReplyGoesToWriter checks that the reply to an outbound conversation goes to its author, if the inbox is
// set that way and the author is available. Otherwise it uses a turn.
func TestReplyGoesToWriter(t *testing.T) {
	for _, c := range []struct {
		name, goesTo, presence string
		want                   store.AgentID
	}{
		{"to the writer", "writer", "available", agentID(2)},
		{"as ever", "", "available", agentID(0)},
		{"she is away", "writer", "away", agentID(0)},
	} {
		h := newHarness(t)
		h.setUpTeam(3, store.RotationSettings{})
		h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", ReplyGoesTo: c.goesTo}},
			PutContact{ID: "p", Name: "P", Addresses: []string{"+1"}}, setAvailable(0), setAvailable(1), PutPresence{Agent: agentID(2), Status: c.presence})
		h.applyAs(agentID(2), ReceiveMessage{Inbox: "i", ID: "m1", Direction: "outbound", To: &store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "c"})
		h.applyAs(agentID(1), replyCommand("c", "m2"))
		if h.assigneeOf("c") != "" {
			t.Fatalf("%s: somebody has it before there is a reply", c.name)
		}
		h.mustApply(ReceiveMessage{Inbox: "i", ID: "m3", From: store.Sender{Address: "+1"}, MintedContact: "x", MintedID: "d"})
		if got := h.assigneeOf("c"); got != c.want {
			t.Errorf("%s: %q got the reply, want %q", c.name, got, c.want)
		}
		if h.conversation("c").Writer != 0 {
			t.Errorf("%s: who wrote first is remembered longer than needed", c.name)
		}
	}
}

// TestLimitsApplyToManualAssignment checks that claiming and self-assigning beyond the limit are rejected.
// Another person can still assign more, and gets a warning.
func TestLimitsApplyToManualAssignment(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(PutAgent{ID: agentID(0), Name: "a", SortKey: "a", Limits: &LimitSettings{Open: new(uint32(1)), BindsPeople: true}},
		setAvailable(0), openCommand("b"), openCommand("c"))
	for _, c := range []Command{ClaimConversation{Conversation: "c", Agent: agentID(0)}, AssignConversation{Conversation: "c", Agent: agentID(0)}} {
		if o := h.applyAs(agentID(0), c); o.Rejection == nil || o.Rejection.Reason != store.AtCapacity {
			t.Errorf("%T beyond the limit: %+v", c, o.Rejection)
		}
	}
	if o := h.applyAs(agentID(1), AssignConversation{Conversation: "c", Agent: agentID(0)}); o.Rejection != nil || o.Warnings&store.WarnOverCapacity == 0 {
		t.Errorf("somebody else gives it to her: %+v, warnings %v", o.Rejection, o.Warnings.Names())
	}
	h.mustApply(CloseConversation{"b"}, CloseConversation{"c"}, openCommand("d"), UnassignConversation{Conversation: "d"})
	if o := h.applyAs(agentID(0), ClaimConversation{Conversation: "d", Agent: agentID(0)}); o.Rejection != nil {
		t.Errorf("within the limit: %s", o.Rejection.Detail)
	}
}

func init() {
	maps.Copy(laterRows, map[string]any{
		"conversations, asleep and written first": store.Conversation{Handle: 1, ID: "c1", NoWakeOnMessage: true, Writer: 2, Messages: store.MessageStats{ReplyWait: store.ReplyWait{SinceMs: 5, TriggeredByClock: []store.TriggeredWait{{Clock: 6, Seconds: 7}}}}},
		"schedules, lived":                        store.Schedule{Handle: 1, ID: "office", PastTransitions: []store.ScheduleTransition{{AtMs: 5, On: 1}}},
		"inboxes, answering":                      store.Inbox{Handle: 1, ID: "sms", Rules: store.InboxRouting{ReplySettings: store.ReplySettings{NoAssignOnReply: true, ReplyGoesTo: store.ReplyToWriter}}},
		"agents, bound":                           store.Agent{Handle: 1, ID: "chris", Limits: store.AgentLimits{Open: 2, BindsManual: true}},
		"teams, working hours":                    store.Team{Handle: 1, ID: "sales", Escalations: []store.EscalationStep{{AfterMs: 5, Clock: store.ClockOfInbox}}},
	})
}
