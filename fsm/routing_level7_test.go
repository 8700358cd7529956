package fsm

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// atLevels6And7 runs a scenario at both levels. Level 6 must still give the result that level 7 corrects.
func atLevels6And7(t *testing.T, name string, correct func(l *lab) bool) {
	t.Run(name, func(t *testing.T) {
		for _, level := range []uint32{6, 7} {
			if got := correct(newLabAt(t, level)); got != (level == 7) {
				t.Errorf("level %d: the result is correct: %t", level, got)
			}
		}
	})
}

func (l *lab) inSeconds(n int64) string {
	return time.UnixMilli(l.nowMs + 1000*n).UTC().Format(time.RFC3339)
}

func (l *lab) passSeconds(n int64) {
	l.nowMs += 1000 * n
	l.apply()
}

func (l *lab) has(agent int, id store.ConversationID) bool {
	return l.conversation(id).Assignment.Assignee == l.agent(agent)
}

func TestSimultaneousReturnSkipsFormerAssignee(t *testing.T) {
	away := func(i int) Command { return PutPresence{Agent: agentID(i), Status: "away"} }
	for name, leave := range map[string]func(l *lab){
		"until": func(l *lab) {
			for i := range 2 {
				l.accept(PutPresence{Agent: agentID(i), Status: "away", Until: l.inSeconds(60)})
			}
		},
		"plan and until": func(l *lab) {
			l.accept(away(0), PutPresence{Agent: agentID(0), Status: "available", From: l.inSeconds(60)},
				PutPresence{Agent: agentID(1), Status: "away", Until: l.inSeconds(60)})
		},
		"dwell": func(l *lab) {
			l.accept(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}, DwellSeconds: new(uint32(60))},
				away(0), away(1), available(0), available(1))
		},
		"shift": func(l *lab) {
			schedule := office(horizon(l.nowMs, 0, store.Flip{AtMs: l.nowMs + 60_000, On: 3}), "early")
			schedule.Presence, schedule.Shifts[0].Agents = true, []RosterEntry{{Agent: agentID(0)}, {Agent: agentID(1)}}
			l.accept(away(0), away(1), schedule)
		},
	} {
		atLevels6And7(t, name, func(l *lab) bool {
			l.staff(2, store.RotationSettings{})
			l.accept(available(0), available(1), openIt("c0"), openIt("c1"))
			leave(l)
			l.accept(RequeueConversation{Conversation: "c0"}, RequeueConversation{Conversation: "c1"})
			l.passSeconds(60)
			return l.has(1, "c0") && l.has(0, "c1")
		})
	}
}

// holdBack leaves agent 0 with one free slot, which "urgent" needs but cannot take before the drain
// interval of team "u" ends.
func (l *lab) holdBack() { l.holdBackBy(&LimitSettings{Open: new(uint32(2))}, nil) }

// holdBackInTeam is holdBack with the limit on team "u" instead of the agent.
func (l *lab) holdBackInTeam() { l.holdBackBy(nil, &CapacitySettings{Open: new(uint32(2))}) }

func (l *lab) holdBackBy(limits *LimitSettings, capacity *CapacitySettings) {
	urgent := func(id store.ConversationID) Command {
		return OpenConversation{ID: id, Inbox: "u", Contact: "q", Priority: 9}
	}
	l.accept(PutAgent{ID: agentID(0), Name: "A", Limits: limits}, PutContact{ID: "q", Name: "Q"},
		PutTeam{ID: "u", Name: "U", Members: []TeamMember{{Agent: agentID(0)}}, Capacity: capacity, Rotation: &store.RotationSettings{DrainBurst: new(uint32(1))}},
		PutInbox{ID: "u", Name: "U", Assignment: InboxAssignment{Mode: "rotation", Team: "u"}},
		PutPresence{Agent: agentID(0), Status: "away"}, urgent("first"), urgent("urgent"), available(0))
	if !l.has(0, "first") || l.has(0, "urgent") {
		l.t.Fatal("the drain limit does not hold the second conversation back")
	}
}

func TestHeldBackKeepsItsSlot(t *testing.T) {
	escalated := func(step EscalationSettings) func(l *lab) {
		return func(l *lab) {
			step.When, step.AfterSeconds = "no_first_reply", 30
			l.accept(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}}, Escalations: []EscalationSettings{step}},
				available(1), openIt("c"), AddMessage{Conversation: "c", ID: "m", MintedID: "unused"})
			l.holdBack()
			l.passSeconds(30)
		}
	}
	for name, takeSlot := range map[string]func(l *lab){
		"escalation to the next agent": escalated(EscalationSettings{Do: "next"}),
		"escalation to an agent":       escalated(EscalationSettings{Do: "agent", Agent: agentID(0)}),
		"fallback agent": func(l *lab) {
			l.holdBack()
			l.accept(PutTeam{ID: "t", Name: "T", Rotation: &store.RotationSettings{Fallback: &store.FallbackSettings{To: "agent", Agent: agentID(0)}}}, openIt("c"))
		},
		"deputy": func(l *lab) {
			l.holdBack()
			l.accept(PutPresence{Agent: agentID(1), Status: "away", Deputy: agentID(0)}, PutContact{ID: "p", Name: "P", Owner: agentID(1)}, openIt("c"))
		},
		"reply to the writer": func(l *lab) {
			l.holdBack()
			l.accept(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", ReplyGoesTo: "writer"}})
			l.as(agentID(0), OpenConversation{ID: "c", Inbox: "i", Contact: "p", Direction: "outbound"})
			l.accept(AddMessage{Conversation: "c", ID: "m", MintedID: "unused"})
		},
		"new owner from a lead": func(l *lab) {
			l.accept(available(1), openIt("c"), PutPresence{Agent: agentID(1), Status: "away"})
			l.holdBack()
			l.accept(AssignContact{Contact: "p", Team: "t", MintedID: "lead"})
		},
		"new owner from a merge": func(l *lab) {
			l.accept(available(1), openIt("c"), PutContact{ID: "r", Name: "R", Owner: agentID(0)})
			l.holdBack()
			l.accept(MergeContacts{Contact: "r", From: "p"})
		},
		"transfer that keeps the assignee": func(l *lab) {
			l.accept(available(0), openIt("c"))
			l.holdBackInTeam()
			l.accept(TransferConversation{Conversation: "c", Team: "u"})
		},
		"move that keeps the assignee": func(l *lab) {
			l.accept(available(0), openIt("c"))
			l.holdBackInTeam()
			l.accept(PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnTagApplied, Tag: "x"}, Steps: []store.Step{{Move: &store.MoveStep{Inbox: "u"}}}}},
				PublishRule{ID: "r"}, PutTag{Conversation: "c", Tag: "x"})
		},
		"reopen": func(l *lab) {
			l.accept(available(0), openIt("c"), CloseConversation{"c"})
			l.holdBack()
			l.accept(ReopenConversation{"c"})
		},
	} {
		atLevels6And7(t, name, func(l *lab) bool {
			l.staff(2, store.RotationSettings{})
			takeSlot(l)
			if l.has(0, "urgent") == l.has(0, "c") {
				l.t.Fatal("exactly one of the conversations must get the last slot")
			}
			return l.has(0, "urgent")
		})
	}
}

// turnsSince counts the turns that were used after an entry.
func (l *lab) turnsSince(index uint64) int {
	records := slices.Collect(l.state.Records.From(store.RecordID{Index: index + 1}))
	return len(slices.DeleteFunc(records, func(rec store.Record) bool { return rec.Decision == nil || !rec.Decision.Turn }))
}

func TestBlockedContactUsesNoTurn(t *testing.T) {
	away := PutPresence{Agent: agentID(0), Status: "away"}
	for name, move := range map[string]func(l *lab){
		"transfer": func(l *lab) { l.accept(TransferConversation{Conversation: "c", Team: "u"}) },
		"reopen":   func(l *lab) { l.accept(CloseConversation{"c"}, away, ReopenConversation{"c"}) },
		"end of a snooze": func(l *lab) {
			l.accept(SnoozeConversation{Conversation: "c", Until: l.inSeconds(10)}, away)
			l.passSeconds(10)
		},
		"escalation": func(l *lab) { l.passSeconds(30) },
	} {
		atLevels6And7(t, name, func(l *lab) bool {
			l.staff(2, store.RotationSettings{})
			l.accept(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}},
				Escalations: []EscalationSettings{{When: "no_first_reply", AfterSeconds: 30, Do: "next"}}},
				PutTeam{ID: "u", Name: "U", Members: []TeamMember{{Agent: agentID(1)}}}, available(0), available(1),
				openIt("c"), AddMessage{Conversation: "c", ID: "m", MintedID: "unused"}, PutContact{ID: "p", Name: "P", Blocked: true})
			blocked := l.state.Index
			move(l)
			return l.turnsSince(blocked) == 0 && (l.has(0, "c") || l.conversation("c").Assignment.Cause == store.CauseBlocked)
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
			l := newLab(t)
			l.staff(2, store.RotationSettings{})
			l.accept(PutContact{ID: "q", Name: "Q"},
				PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", SetOwner: "first_assignee"}})
			l.accept(waiting...)
			l.accept(MergeContacts{Contact: "p", From: "q"})
			l.accept(available(0), available(1))
			if turns := l.turnsSince(0); turns != 1 {
				t.Errorf("%d turns were used, want 1", turns)
			}
		})
	}
}
