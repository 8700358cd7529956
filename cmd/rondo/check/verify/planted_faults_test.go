package verify

import (
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// createStaffedTeam creates available agents, and a team of them with an inbox of the same id.
func (c *testCluster) createStaffedTeam(team fsm.PutTeam, agents ...store.AgentID) {
	c.t.Helper()
	for _, id := range agents {
		if _, exists := c.state.Agents.ByID(id); !exists {
			c.mustApply(putAgent(id), fsm.PutPresence{Agent: id, Status: "available"})
		}
		team.Members = append(team.Members, fsm.TeamMember{Agent: id})
	}
	team.Name = string(team.ID)
	c.mustApply(team, fsm.PutInbox{ID: store.InboxID(team.ID), Name: "I", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: team.ID}})
}

// openConversations opens each conversation, two seconds apart, in the inbox that its id begins with.
func (c *testCluster) openConversations(priority uint8, ids ...store.ConversationID) {
	c.t.Helper()
	for _, id := range ids {
		c.nowMs += 2000
		c.mustApply(fsm.OpenConversation{ID: id, Inbox: store.InboxID(strings.TrimRight(string(id), "0123456789")), Contact: "p", Priority: priority})
	}
}

// clusterWithValidHistory is a correct history with one team for each guarantee.
func clusterWithValidHistory(t testing.TB, level uint32) *testCluster {
	c := newTestCluster(t, level)
	c.mustApply(fsm.PutContact{ID: "p", Name: "P"})
	c.createStaffedTeam(fsm.PutTeam{ID: "rr"}, "ana", "ben", "cho")
	c.mustApply(fsm.PutPresence{Agent: "ben", Status: "away"})
	c.openConversations(0, "rr1", "rr2", "rr3", "rr4") // ana, cho, ana, cho
	c.mustApply(fsm.RequeueConversation{Conversation: "rr1"}, fsm.CloseConversation{Conversation: "rr2"})
	c.openConversations(0, "rr5")

	c.createStaffedTeam(fsm.PutTeam{ID: "least", Rotation: &store.RotationSettings{Strategy: "least_open"}}, "dev", "eli")
	c.openConversations(0, "least1", "least2")
	c.mustApply(fsm.CloseConversation{Conversation: "least2"})
	c.openConversations(0, "least3") // eli again

	c.createStaffedTeam(fsm.PutTeam{ID: "weighted", Rotation: &store.RotationSettings{Strategy: "weighted"}}, "fay", "gus")
	c.mustApply(fsm.PutMember{Team: "weighted", Agent: "fay", Weight: new(uint32(3))})
	c.openConversations(0, "weighted1", "weighted2", "weighted3") // fay, fay, fay

	hal := putAgent("hal")
	hal.Limits = &fsm.LimitSettings{Open: new(uint32(1))}
	c.mustApply(hal, fsm.PutPresence{Agent: "hal", Status: "available"})
	c.createStaffedTeam(fsm.PutTeam{ID: "full"}, "hal")
	c.createStaffedTeam(fsm.PutTeam{ID: "other"}, "hal")
	c.openConversations(0, "full1", "full2", "full3", "other1")
	c.mustApply(fsm.CloseConversation{Conversation: "full1"}) // full2

	c.createStaffedTeam(fsm.PutTeam{ID: "rated", Rate: &fsm.RateSettings{Limit: 2, WindowSeconds: 600}}, "ida")
	c.openConversations(0, "rated1", "rated2")

	c.createStaffedTeam(fsm.PutTeam{ID: "offer", Rotation: &store.RotationSettings{OfferSeconds: new(uint32(60))}}, "jon", "kim")
	c.openConversations(0, "offer1")
	jon, _ := c.state.Agents.ByID("jon")
	offer, _ := c.state.Offers.OpenOfferOfAgent(jon.Handle)
	c.mustApply(fsm.AcceptOffer{Offer: offer.Handle})
	c.openConversations(0, "rr6", "rr7", "rr8")
	return c
}

// clusterWithTotals adds a team that evens out totals, which needs feature level 8.
func clusterWithTotals(t *testing.T) *testCluster {
	c := clusterWithValidHistory(t, store.MaxFeatureLevel)
	c.createStaffedTeam(fsm.PutTeam{ID: "even", Rotation: &store.RotationSettings{Strategy: "fewest_given"}}, "lea", "max")
	c.openConversations(0, "even1", "even2")
	c.mustApply(fsm.AssignConversation{Conversation: "even2", Agent: "lea"})
	c.openConversations(0, "even3") // max again
	return c
}

// A history is a list of events in which a fault is planted.
type history []*Event

// lastEvent returns the last event of a type about a conversation, team or agent.
func (h history) lastEvent(kind, subject string) *Event {
	for _, e := range slices.Backward(h) {
		if d := e.Data; strings.HasSuffix(e.Type, kind) && (d.Conversation == subject || d.Conversation == "" && (d.Team == subject || d.Agent == subject || d.Inbox == subject)) {
			return e
		}
	}
	panic("no " + kind + " of " + subject)
}

func (h history) openedEvent(conversation string) *Event { return h.lastEvent("opened", conversation) }

func (h history) agentConfig(id string) *AgentConfig {
	return h.lastEvent("agent.changed", id).Data.Configuration.Agent
}

// editDecision changes the decision of e.
func editDecision(e *Event, change func(*Decision)) *Event {
	change(e.Data.Decision)
	return e
}

func setAssignee(agent string) func(*Decision) {
	return func(d *Decision) { d.Assignee, d.CursorAfter = agent, agent }
}

// blankEvent clears an event's content without leaving a gap in the numbering.
func blankEvent(e *Event) { e.Type, e.Data = "other", Data{Number: e.Data.Number, Seq: e.Data.Seq} }

// Each fault returns the event that the report must name.
var plantedFaults = []struct {
	name, check, says string
	plant             func(h *history) *Event
}{
	{"lost event", CheckOrder, "events are missing", func(h *history) *Event {
		at := slices.Index(*h, h.openedEvent("rr2"))
		*h = slices.Delete(*h, at, at+1)
		return (*h)[at]
	}},
	{"doubled event", CheckOrder, "appears twice", func(h *history) *Event {
		*h = slices.Insert(*h, slices.Index(*h, h.openedEvent("rr2")), h.openedEvent("rr2"))
		return h.openedEvent("rr2")
	}},
	{"exchanged events", CheckOrder, "events are missing", func(h *history) *Event {
		a, b := h.openedEvent("rr2"), h.openedEvent("rr3")
		*a, *b = *b, *a
		return a
	}},
	{"id goes back", CheckOrder, "which is later", func(h *history) *Event { h.openedEvent("rr3").ID = "1.5"; return h.openedEvent("rr3") }},
	{"time goes back", CheckOrder, "earlier than", func(h *history) *Event { h.openedEvent("rr3").Time = (*h)[0].Time; return h.openedEvent("rr3") }},

	{"opened twice", CheckOnce, "already open", func(h *history) *Event { h.openedEvent("rr3").Data.Conversation = "rr1"; return h.openedEvent("rr1") }},
	{"assigned twice", CheckOnce, "the assignee was hal", func(h *history) *Event {
		blankEvent(h.lastEvent("closed", "full1"))
		e := h.lastEvent("assigned", "full2")
		e.Data.Conversation = "full1"
		return e
	}},
	{"assigned after closing", CheckOnce, "is closed", func(h *history) *Event {
		e := h.lastEvent("assigned", "full2")
		e.Data.Conversation = "full1"
		return e
	}},
	{"turn not consumed", CheckOnce, "consumed_turn", func(h *history) *Event {
		return editDecision(h.openedEvent("rr2"), func(d *Decision) { d.ConsumedTurn = false })
	}},
	{"another agent's offer", CheckOnce, "offered to jon", func(h *history) *Event { return editDecision(h.lastEvent("assigned", "offer1"), setAssignee("kim")) }},

	{"wrong agent", CheckTurns, "the turn of cho", func(h *history) *Event { return editDecision(h.openedEvent("rr2"), setAssignee("ana")) }},
	{"absent agent", CheckTurns, "ben (away)", func(h *history) *Event { return editDecision(h.openedEvent("rr2"), setAssignee("ben")) }},
	{"not a member", CheckTurns, "not a member", func(h *history) *Event { return editDecision(h.openedEvent("least1"), setAssignee("ana")) }},
	{"busier agent", CheckTurns, "the turn of eli", func(h *history) *Event { return editDecision(h.openedEvent("least3"), setAssignee("dev")) }},
	{"weight ignored", CheckTurns, "the turn of fay", func(h *history) *Event { return editDecision(h.openedEvent("weighted2"), setAssignee("gus")) }},
	{"offered out of turn", CheckTurns, "the turn of jon", func(h *history) *Event {
		return editDecision(h.lastEvent("made", "offer1"), func(d *Decision) { d.OfferedTo = "kim" })
	}},
	{"other ring order", CheckTurns, "the turn of cho", func(h *history) *Event {
		slices.Reverse(h.lastEvent("team.changed", "rr").Data.Configuration.Team.Ring)
		return h.openedEvent("rr1")
	}},
	{"skipped although available", CheckTurns, "the turn of ben", func(h *history) *Event {
		blankEvent(h.lastEvent("presence_changed", "ben"))
		return h.openedEvent("rr2")
	}},
	{"requirement ignored", CheckTurns, "ana (requirement)", func(h *history) *Event {
		h.openedEvent("rr1").Data.Requires.Language = "de"
		return editDecision(h.openedEvent("rr1"), func(d *Decision) { d.Restriction = "language=de" })
	}},
	{"access list ignored", CheckTurns, "restriction", func(h *history) *Event {
		h.lastEvent("inbox.changed", "rr").Data.Configuration.Inbox.Access = []Participant{{Agent: "cho"}}
		return h.openedEvent("rr1")
	}},
	{"false skip reason", CheckTurns, "as at_capacity, but was away", func(h *history) *Event {
		return editDecision(h.openedEvent("rr2"), func(d *Decision) { d.Skipped[0].Reason = "at_capacity" })
	}},
	{"skip not listed", CheckTurns, "ben was skipped", func(h *history) *Event {
		return editDecision(h.openedEvent("rr2"), func(d *Decision) { d.Skipped = nil })
	}},
	{"invented skip", CheckTurns, "not skipped", func(h *history) *Event {
		return editDecision(h.openedEvent("rr1"), func(d *Decision) { d.Skipped = []Skip{{"ben", "away"}} })
	}},
	{"wrong skip count", CheckTurns, "passed_over_counts", func(h *history) *Event {
		return editDecision(h.openedEvent("rr2"), func(d *Decision) { d.SkipCounts["away"] = 2 })
	}},
	{"wrong cursor before", CheckTurns, "cursor_before", func(h *history) *Event {
		return editDecision(h.openedEvent("rr2"), func(d *Decision) { d.CursorBefore = "ben" })
	}},
	{"wrong cursor after", CheckTurns, "cursor_after", func(h *history) *Event {
		return editDecision(h.openedEvent("rr2"), func(d *Decision) { d.CursorAfter = "ana" })
	}},
	{"cursor moved by waiting", CheckTurns, "without a turn", func(h *history) *Event {
		return editDecision(h.openedEvent("full2"), func(d *Decision) { d.CursorAfter = "ana" })
	}},

	{"agent's limit exceeded", CheckLimits, "the agent's limit is 1", func(h *history) *Event {
		h.agentConfig("ida").Limits.Open = 1
		return editDecision(h.openedEvent("rated2"), markDecidedByRule)
	}},
	{"team's limit exceeded", CheckLimits, "the team's limit is 1", func(h *history) *Event {
		h.lastEvent("team.changed", "rated").Data.Configuration.Team.Capacity.Open = 1
		return editDecision(h.openedEvent("rated2"), markDecidedByRule)
	}},
	{"inbox's limit exceeded", CheckLimits, "the inbox's limit is 1", func(h *history) *Event {
		h.lastEvent("inbox.changed", "rated").Data.Configuration.Inbox.Capacity.Agents = map[string]int{"ida": 1}
		return editDecision(h.openedEvent("rated2"), markDecidedByRule)
	}},
	{"rate limit exceeded", CheckLimits, "rate limit is 1", func(h *history) *Event {
		h.lastEvent("team.changed", "rated").Data.Configuration.Team.Rate.Limit = 1
		return editDecision(h.openedEvent("rated2"), markDecidedByRule)
	}},
	{"quota exceeded", CheckLimits, "already got 1 this month", func(h *history) *Event {
		h.lastEvent("team.changed", "rated").Data.Configuration.Team.Rate = Rate{Period: "month", Agents: map[string]int{"ida": 1}}
		return editDecision(h.openedEvent("rated2"), markDecidedByRule)
	}},
	{"assigned in wrap-up", CheckLimits, "ida was in wrap-up", func(h *history) *Event {
		e := h.openedEvent("rated1")
		e.Type, e.Data.Agent, e.Data.Decision, e.Data.Routing = "agent.wrap_up_started", "ida", nil, nil
		return editDecision(h.openedEvent("rated2"), markDecidedByRule)
	}},
	{"manual assignment not counted", CheckTurns, "it was the turn of lea", func(h *history) *Event {
		h.lastEvent("team.changed", "even").Data.Configuration.Team.Rotation.CountManual = false
		return h.openedEvent("even3")
	}},

	{"older one overtaken", CheckQueue, "overtook full2", func(h *history) *Event {
		e := h.lastEvent("assigned", "full2")
		e.Data.Conversation = "full3"
		return e
	}},
	{"priority overtaken", CheckQueue, "overtook full3 (priority 8)", func(h *history) *Event {
		h.openedEvent("full3").Data.Routing.Priority = 8
		return h.lastEvent("assigned", "full2")
	}},
	{"other team overtaken", CheckQueue, "overtook other1 (priority 8) of team other", func(h *history) *Event {
		h.openedEvent("other1").Data.Routing.Priority = 8
		return h.lastEvent("assigned", "full2")
	}},
	{"queue jumped", CheckQueue, "joined the queue", func(h *history) *Event {
		h.openedEvent("full3").Data.Routing.QueuedAt = 1
		return h.openedEvent("full3")
	}},
	{"queued needlessly", CheckQueue, "although hal could", func(h *history) *Event { h.agentConfig("hal").Limits.Open = 2; return h.openedEvent("full2") }},
	{"slot left idle", CheckQueue, "kept waiting", func(h *history) *Event {
		e := h.lastEvent("assigned", "full2")
		blankEvent(e)
		return e
	}},

	{"suspended agent picked", CheckTurns, "suspended", func(h *history) *Event { h.agentConfig("ana").Suspended = true; return h.openedEvent("rr1") }},
	{"suspended agent named", CheckTurns, "who is suspended", func(h *history) *Event {
		h.agentConfig("ben").Suspended = true
		return editDecision(h.openedEvent("rr1"), func(d *Decision) { markDecidedByRule(d); d.Assignee = "ben" })
	}},

	{"returned after a requeue", CheckReturn, "went back to ana", func(h *history) *Event { return editDecision(h.lastEvent("requeued", "rr1"), setAssignee("ana")) }},
}

func markDecidedByRule(d *Decision) { d.Kind, d.ConsumedTurn = "rule", false }

// TestPlantedFaultsAreReported checks that each fault is the report's first violation, with the right event.
func TestPlantedFaultsAreReported(t *testing.T) {
	c := clusterWithTotals(t)
	if r := verifyEvents(c.events()); !r.OK || r.NotCheckable > 0 {
		t.Fatalf("the story itself fails:\n%s", r)
	}
	for _, fault := range plantedFaults {
		t.Run(fault.name, func(t *testing.T) {
			h := history(c.events())
			want := fault.plant(&h)
			got := verifyEvents(h).First
			if got == nil || got.Event != want.ID || got.Check != fault.check || !strings.Contains(got.Detail, fault.says) {
				t.Errorf("got %+v, want %s at %s with %q", got, fault.check, want.ID, fault.says)
			}
		})
	}
}
