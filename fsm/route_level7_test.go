package fsm

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// requireChangedAtLevel7 runs a scenario at both levels. Level 6 must still give the result that
// level 7 corrects.
func requireChangedAtLevel7(t *testing.T, name string, correct func(h *harness) bool) {
	t.Run(name, func(t *testing.T) {
		for _, level := range []uint32{6, 7} {
			if got := correct(newHarnessAt(t, level)); got != (level == 7) {
				t.Errorf("level %d: the result is correct: %t", level, got)
			}
		}
	})
}

func (h *harness) inSeconds(n int64) string {
	return time.UnixMilli(h.nowMs + 1000*n).UTC().Format(time.RFC3339)
}

func (h *harness) passSeconds(n int64) {
	h.nowMs += 1000 * n
	h.apply()
}

func (h *harness) isAssignedTo(agent int, id store.ConversationID) bool {
	return h.conversation(id).Assignment.Assignee == h.agentHandle(agent)
}

func TestSimultaneousReturnSkipsFormerAssignee(t *testing.T) {
	away := func(i int) Command { return PutPresence{Agent: agentID(i), Status: "away"} }
	for name, leave := range map[string]func(h *harness){
		"until": func(h *harness) {
			for i := range 2 {
				h.mustApply(PutPresence{Agent: agentID(i), Status: "away", Until: h.inSeconds(60)})
			}
		},
		"plan and until": func(h *harness) {
			h.mustApply(away(0), PutPresence{Agent: agentID(0), Status: "available", From: h.inSeconds(60)},
				PutPresence{Agent: agentID(1), Status: "away", Until: h.inSeconds(60)})
		},
		"dwell": func(h *harness) {
			h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}, DwellSeconds: new(uint32(60))},
				away(0), away(1), setAvailable(0), setAvailable(1))
		},
		"shift": func(h *harness) {
			schedule := officeSchedule(newHorizon(h.nowMs, 0, store.ScheduleTransition{AtMs: h.nowMs + 60_000, On: 3}), "early")
			schedule.Presence, schedule.Shifts[0].Agents = true, []RosterEntry{{Agent: agentID(0)}, {Agent: agentID(1)}}
			h.mustApply(away(0), away(1), schedule)
		},
	} {
		requireChangedAtLevel7(t, name, func(h *harness) bool {
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(setAvailable(0), setAvailable(1), openCommand("c0"), openCommand("c1"))
			leave(h)
			h.mustApply(RequeueConversation{Conversation: "c0"}, RequeueConversation{Conversation: "c1"})
			h.passSeconds(60)
			return h.isAssignedTo(1, "c0") && h.isAssignedTo(0, "c1")
		})
	}
}

// setUpHeldBack leaves agent 0 with one free slot, which "urgent" needs but cannot take before the
// drain interval of team "u" ends.
func (h *harness) setUpHeldBack() { h.setUpHeldBackWith(&LimitSettings{Open: new(uint32(2))}, nil) }

// setUpHeldBackInTeam is setUpHeldBack with the limit on team "u" instead of the agent.
func (h *harness) setUpHeldBackInTeam() {
	h.setUpHeldBackWith(nil, &CapacitySettings{Open: new(uint32(2))})
}

func (h *harness) setUpHeldBackWith(limits *LimitSettings, capacity *CapacitySettings) {
	urgent := func(id store.ConversationID) Command {
		return OpenConversation{ID: id, Inbox: "u", Contact: "q", Priority: 9}
	}
	h.mustApply(PutAgent{ID: agentID(0), Name: "A", Limits: limits}, PutContact{ID: "q", Name: "Q"},
		PutTeam{ID: "u", Name: "U", Members: []TeamMember{{Agent: agentID(0)}}, Capacity: capacity, Rotation: &store.RotationSettings{DrainBurst: new(uint32(1))}},
		PutInbox{ID: "u", Name: "U", Assignment: InboxAssignment{Mode: "rotation", Team: "u"}},
		PutPresence{Agent: agentID(0), Status: "away"}, urgent("first"), urgent("urgent"), setAvailable(0))
	if !h.isAssignedTo(0, "first") || h.isAssignedTo(0, "urgent") {
		h.t.Fatal("the drain limit does not hold the second conversation back")
	}
}

func TestHeldBackKeepsItsSlot(t *testing.T) {
	escalated := func(step EscalationSettings) func(h *harness) {
		return func(h *harness) {
			step.When, step.AfterSeconds = "no_first_reply", 30
			h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}, Escalations: []EscalationSettings{step}},
				setAvailable(1), openCommand("c"), AddMessage{Conversation: "c", ID: "m", MintedID: "unused"})
			h.setUpHeldBack()
			h.passSeconds(30)
		}
	}
	for name, takeSlot := range map[string]func(h *harness){
		"escalation to the next agent": escalated(EscalationSettings{Do: "next"}),
		"escalation to an agent":       escalated(EscalationSettings{Do: "agent", Agent: agentID(0)}),
		"fallback agent": func(h *harness) {
			h.setUpHeldBack()
			h.mustApply(PutTeam{ID: "t", Name: "T", Rotation: &store.RotationSettings{Fallback: &store.FallbackSettings{To: "agent", Agent: agentID(0)}}}, openCommand("c"))
		},
		"deputy": func(h *harness) {
			h.setUpHeldBack()
			h.mustApply(PutPresence{Agent: agentID(1), Status: "away", Deputy: agentID(0)}, PutContact{ID: "p", Name: "P", Owner: agentID(1)}, openCommand("c"))
		},
		"reply to the writer": func(h *harness) {
			h.setUpHeldBack()
			h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", ReplyGoesTo: "writer"}})
			h.applyAs(agentID(0), OpenConversation{ID: "c", Inbox: "i", Contact: "p", Direction: "outbound"})
			h.mustApply(AddMessage{Conversation: "c", ID: "m", MintedID: "unused"})
		},
		"new owner from a lead": func(h *harness) {
			h.mustApply(setAvailable(1), openCommand("c"), PutPresence{Agent: agentID(1), Status: "away"})
			h.setUpHeldBack()
			h.mustApply(AssignContact{Contact: "p", Team: "t", MintedID: "lead"})
		},
		"new owner from a merge": func(h *harness) {
			h.mustApply(setAvailable(1), openCommand("c"), PutContact{ID: "r", Name: "R", Owner: agentID(0)})
			h.setUpHeldBack()
			h.mustApply(MergeContacts{Contact: "r", From: "p"})
		},
		"transfer that keeps the assignee": func(h *harness) {
			h.mustApply(setAvailable(0), openCommand("c"))
			h.setUpHeldBackInTeam()
			h.mustApply(TransferConversation{Conversation: "c", Team: "u"})
		},
		"move that keeps the assignee": func(h *harness) {
			h.mustApply(setAvailable(0), openCommand("c"))
			h.setUpHeldBackInTeam()
			h.mustApply(PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnTagApplied, Tag: "x"}, Steps: []store.Step{{Move: &store.MoveStep{Inbox: "u"}}}}},
				PublishRule{ID: "r"}, PutTag{Conversation: "c", Tag: "x"})
		},
		"reopen": func(h *harness) {
			h.mustApply(setAvailable(0), openCommand("c"), CloseConversation{"c"})
			h.setUpHeldBack()
			h.mustApply(ReopenConversation{"c"})
		},
	} {
		requireChangedAtLevel7(t, name, func(h *harness) bool {
			h.setUpTeam(2, store.RotationSettings{})
			takeSlot(h)
			if h.isAssignedTo(0, "urgent") == h.isAssignedTo(0, "c") {
				h.t.Fatal("exactly one of the conversations must get the last slot")
			}
			return h.isAssignedTo(0, "urgent")
		})
	}
}

// turnsSince counts the turns that were used after an entry.
func (h *harness) turnsSince(index uint64) int {
	records := slices.Collect(h.state.Records.From(store.RecordID{Index: index + 1}))
	return len(slices.DeleteFunc(records, func(rec store.Record) bool { return rec.Decision == nil || !rec.Decision.Turn }))
}

func TestBlockedContactUsesNoTurn(t *testing.T) {
	away := PutPresence{Agent: agentID(0), Status: "away"}
	for name, move := range map[string]func(h *harness){
		"transfer": func(h *harness) { h.mustApply(TransferConversation{Conversation: "c", Team: "u"}) },
		"reopen":   func(h *harness) { h.mustApply(CloseConversation{"c"}, away, ReopenConversation{"c"}) },
		"end of a snooze": func(h *harness) {
			h.mustApply(SnoozeConversation{Conversation: "c", Until: h.inSeconds(10)}, away)
			h.passSeconds(10)
		},
		"escalation": func(h *harness) { h.passSeconds(30) },
	} {
		requireChangedAtLevel7(t, name, func(h *harness) bool {
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}},
				Escalations: []EscalationSettings{{When: "no_first_reply", AfterSeconds: 30, Do: "next"}}},
				PutTeam{ID: "u", Name: "U", Members: []TeamMember{{Agent: agentID(1)}}}, setAvailable(0), setAvailable(1),
				openCommand("c"), AddMessage{Conversation: "c", ID: "m", MintedID: "unused"}, PutContact{ID: "p", Name: "P", Blocked: true})
			blocked := h.state.Index
			move(h)
			return h.turnsSince(blocked) == 0 && (h.isAssignedTo(0, "c") || h.conversation("c").Assignment.Cause == store.CauseBlocked)
		})
	}
}

func TestMergedContactsUseOneTurn(t *testing.T) {
	lead := func(contact store.ContactID) Command {
		return AssignContact{Contact: contact, Team: "t", MintedID: store.ConversationID("lead-" + contact)}
	}
	chat := func(contact store.ContactID) Command {
		return OpenConversation{ID: store.ConversationID("chat-" + contact), Inbox: "i", Contact: contact}
	}
	for i, waiting := range [][]Command{{lead("p"), lead("q")}, {lead("p"), chat("q")}, {chat("p"), lead("q")}} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			h := newHarness(t)
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(PutContact{ID: "q", Name: "Q"},
				PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", SetOwner: "first_assignee"}})
			h.mustApply(waiting...)
			h.mustApply(MergeContacts{Contact: "p", From: "q"})
			h.mustApply(setAvailable(0), setAvailable(1))
			if turns := h.turnsSince(0); turns != 1 {
				t.Errorf("%d turns were used, want 1", turns)
			}
		})
	}
}

func init() {
	maps.Copy(laterRows, map[string]any{
		"cursors, shared ring": store.Cursor{
			Team: 1, Restriction: store.SharedRingRestriction, Balances: []store.Balance{{Agent: 2, Amount: -3}},
		},
		"members, last turn":     store.Member{Team: 1, Agent: 2, LastTurn: store.RecordID{Index: 3, N: 4}},
		"conversations, gave up": store.Conversation{Handle: 1, ID: "c1", TakenFrom: 2},
		"chores, within limits":  store.Job{Kind: store.JobOwner, WithinLimits: true},
		"conversations, reserved for an account's owner": store.Conversation{
			Handle: 1, ID: "c", Assignment: store.Assignment{QueueSeq: 2, ReservedFor: 3, Company: new("4 ")},
		},
		"teams, after a redistribution":      store.Team{Handle: 1, ID: "sales", LastSuccessor: 2},
		"conversations, former assignees":    store.Conversation{Handle: 1, ID: "c", FormerAssignees: &[]store.AgentHandle{2, 3}},
		"contacts, owner chosen by an agent": store.Contact{Handle: 1, ID: "p", Owner: 2, OwnerByAgent: true},
		"records, feature level":             store.Record{Event: store.ClusterUpgraded, FeatureLevel: 10},
	})
}
