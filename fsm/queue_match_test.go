package fsm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	laterRows["conversations, queued for an owner"] = store.Conversation{QueuedOwner: 1, IsPutBackInPlace: true}
}

func oneSlotAgent(id store.AgentID) []Command {
	agent := PutAgent{ID: id, Name: string(id), Limits: &LimitSettings{Open: new(uint32(1))}}
	return []Command{agent, PutPresence{Agent: id, Status: "available"}}
}

func ownedContact(who string, owner store.AgentID) PutContact {
	return PutContact{ID: store.ContactID(who), Name: who, Addresses: []string{who + "@example.com"}, Owner: owner}
}

// A waitingScene is a floor on which Sam, who has one slot, is busy with a customer of his own team, "experts". Dan is the only
// member of "care", and has one slot too.
type waitingScene struct {
	*harness
	busy store.ConversationID
}

func newWaitingScene(t *testing.T, level uint32, care PutTeam) waitingScene {
	h := newHarnessAt(t, level)
	h.mustApply(append(oneSlotAgent("sam"), oneSlotAgent("dan")...)...)
	care.ID, care.Name, care.Members = "care", "Care", []TeamMember{{Agent: "dan"}}
	h.mustApply(care, PutTeam{ID: "experts", Name: "Experts", Members: []TeamMember{{Agent: "sam"}}})
	h.mustApply(formInbox("care", "care"), formInbox("experts", "experts"))
	return waitingScene{h, h.sendText("experts", "busy", "", nil)}
}

// A namedWait makes Kim wait for Sam, although she is not in his team.
type namedWait struct {
	care PutTeam
	wait func(s waitingScene) (kim store.ConversationID)
}

func queueKim(s waitingScene) store.ConversationID {
	s.sendText("care", "stranger", "", nil)
	return s.sendText("care", "kim", "", nil)
}

func escalateKim(s waitingScene) store.ConversationID {
	kim := s.sendText("care", "kim", "", nil)
	s.runClock(61_000)
	return kim
}

func leaveSamAsDeputy(s waitingScene) {
	s.mustApply(oneSlotAgent("olga")[0], PutPresence{Agent: "olga", Status: "available"})
	s.mustApply(PutTeam{ID: "own", Name: "Own", Members: []TeamMember{{Agent: "olga"}}}, formInbox("own", "own"))
	s.sendText("own", "hers", "", nil)
	s.mustApply(PutPresence{Agent: "olga", Status: "away", Deputy: "sam"})
}

var namedWaits = map[string]namedWait{
	"owner": {wait: func(s waitingScene) store.ConversationID {
		s.mustApply(ownedContact("kim", "sam"))
		return queueKim(s)
	}},
	"later owner": {wait: func(s waitingScene) store.ConversationID {
		kim := queueKim(s)
		s.mustApply(PutContactOwner{Contact: s.contactOfConversation(kim).ID, Agent: "sam", Conversations: moveNoConversations})
		return kim
	}},
	"later account owner": {wait: func(s waitingScene) store.ConversationID {
		s.sendText("care", "stranger", "", nil)
		s.mustApply(PutContact{ID: "kim", Name: "Kim", Addresses: []string{"kim@acme-tools.com", "kim@example.com"}})
		kim := s.sendText("care", "kim", "", nil)
		inbox := formInbox("care", "care")
		inbox.Assignment.SameCompany = &store.SameCompany{By: "domain"}
		s.mustApply(inbox)
		s.mustApply(PutContact{ID: "lee", Name: "Lee", Addresses: []string{"lee@acme-tools.com"}, Owner: "sam"})
		return kim
	}},
	"owner's deputy": {wait: func(s waitingScene) store.ConversationID {
		leaveSamAsDeputy(s)
		s.mustApply(ownedContact("kim", "olga"))
		return queueKim(s)
	}},
	"fallback": {
		care: PutTeam{Rotation: &store.RotationSettings{Fallback: &store.FallbackSettings{To: "agent", Agent: "sam"}}},
		wait: queueKim,
	},
	"escalation": {
		care: PutTeam{Escalations: []EscalationSettings{{When: "no_reply", AfterSeconds: 60, Do: "agent", Agent: "sam"}}},
		wait: escalateKim,
	},
	"escalation from the queue": {
		care: PutTeam{Escalations: []EscalationSettings{{When: "waiting", AfterSeconds: 60, Do: "agent", Agent: "sam"}}},
		wait: func(s waitingScene) store.ConversationID {
			s.sendText("care", "stranger", "", nil)
			return escalateKim(s)
		},
	},
	"escalation's deputy": {wait: func(s waitingScene) store.ConversationID {
		leaveSamAsDeputy(s)
		steps := []EscalationSettings{{When: "no_reply", AfterSeconds: 60, Do: "agent", Agent: "olga"}}
		s.mustApply(PutTeam{ID: "care", Name: "Care", Members: []TeamMember{{Agent: "dan"}}, Escalations: steps})
		return escalateKim(s)
	}},
}

func TestFreeAgentTakesWhoeverHasWaitedLongest(t *testing.T) {
	for name, c := range namedWaits {
		t.Run(name, func(t *testing.T) {
			s := newWaitingScene(t, store.MaxFeatureLevel, c.care)
			older := s.sendText("experts", "older", "", nil)
			kim := c.wait(s)
			younger := s.sendText("experts", "younger", "", nil)
			urgent := s.sendText("experts", "urgent", "", nil)
			s.mustApply(PutPriority{Conversation: urgent, Priority: new(uint8(1))})
			current := s.busy
			for _, next := range []store.ConversationID{urgent, older, kim, younger} {
				s.mustApply(CloseConversation{current})
				s.wantAssignee(next, "sam", store.StatusOpen)
				current = next
			}
		})
	}
}

func TestNewcomerDoesNotTakeTheSlotThatItsEntryFrees(t *testing.T) {
	for name, c := range namedWaits {
		t.Run(name, func(t *testing.T) {
			s := newWaitingScene(t, store.MaxFeatureLevel, c.care)
			kim := c.wait(s)
			s.mustApply(PutContact{ID: "new", Name: "New"})
			s.mustApply(CloseConversation{s.busy}, OpenConversation{ID: "newcomer", Inbox: "experts", Contact: "new"})
			s.wantAssignee(kim, "sam", store.StatusOpen)
			s.wantPosition("newcomer", 1)
		})
	}
}

// The invariant must see each fault that the previous feature level has.
func TestInvariantOfQueueOrderFailsOnThePreviousLevel(t *testing.T) {
	for name, c := range namedWaits {
		if name == "escalation from the queue" {
			continue // that level does not count it as blocked
		}
		t.Run(name, func(t *testing.T) {
			s := newWaitingScene(t, uint32(feature.LongestWaitingFirst)-1, c.care)
			c.wait(s)
			s.sendText("experts", "younger", "", nil)
			usual := newEntryChecker
			newEntryChecker = func(tx *Tx) entryChecker { return &routingChecker{tx: tx, checksNamedWaits: true} }
			defer func() { newEntryChecker = usual }()
			_, err := Apply(s.state, s.state.Index+1, NewEntry(1, s.nowMs, []Item{s.item(CloseConversation{s.busy})}))
			if !strings.Contains(fmt.Sprint(err), "overtaking") {
				t.Errorf("got %v, want a report of overtaking", err)
			}
		})
	}
}

func TestUpgradeFindsWhoWaitsForANamedAgent(t *testing.T) {
	for name, c := range namedWaits {
		t.Run(name, func(t *testing.T) {
			s := newWaitingScene(t, uint32(feature.LongestWaitingFirst)-1, c.care)
			kim := c.wait(s)
			s.sendText("experts", "younger", "", nil)
			before := s.assigneeOf(kim)
			s.mustApply(RaiseSemantics{To: store.MaxFeatureLevel})
			s.wantAssignee(kim, before, store.StatusOpen)
			s.mustApply(CloseConversation{s.busy})
			s.wantAssignee(kim, "sam", store.StatusOpen)
		})
	}
}

func TestMemberWhoIsFreeFirstTakesWhoWaitsForANamedAgent(t *testing.T) {
	for _, name := range []string{"owner", "owner's deputy", "fallback"} {
		t.Run(name, func(t *testing.T) {
			s := newWaitingScene(t, store.MaxFeatureLevel, namedWaits[name].care)
			kim := namedWaits[name].wait(s)
			s.mustApply(PutAgent{ID: "dan", Name: "Dan"})
			s.wantAssignee(kim, "dan", store.StatusOpen)
		})
	}
}

func TestBlockedEscalationsAreRetriedByPriority(t *testing.T) {
	s := newWaitingScene(t, store.MaxFeatureLevel, namedWaits["escalation"].care)
	s.mustApply(PutAgent{ID: "dan", Name: "Dan"})
	s.sendText("care", "first", "", nil)
	kim := escalateKim(s)
	s.mustApply(PutPriority{Conversation: kim, Priority: new(uint8(9))})
	s.mustApply(CloseConversation{s.busy})
	s.runClock(1)
	s.wantAssignee(kim, "sam", store.StatusOpen)
}

func TestEscalatedDialogueIsAsOldAsItsUnansweredMessage(t *testing.T) {
	steps := []EscalationSettings{{When: "no_reply", AfterSeconds: 60, Do: "team", Team: "experts"}}
	s := newWaitingScene(t, store.MaxFeatureLevel, PutTeam{})
	s.mustApply(PutTeam{ID: "care", Name: "Care", Members: []TeamMember{{Agent: "dan"}}, Escalations: steps})
	kim := s.sendText("care", "kim", "", nil)
	s.mustApplyByAgent("dan", AddMessage{Conversation: kim, ID: "reply", Direction: "outbound", MintedID: "reply"})
	s.runClock(1000)
	s.sendText("experts", "older", "", nil)
	s.sendText("care", "kim", "", nil)
	s.sendText("experts", "younger", "", nil)
	s.runClock(61_000)
	s.wantPosition(kim, 2)
}

// putBackActions take a conversation that came from the queue away from its agent again.
var putBackActions = map[string]func(h *harness, id store.ConversationID){
	"requeue": func(h *harness, id store.ConversationID) { h.mustApply(RequeueConversation{Conversation: id}) },
	"undo": func(h *harness, id store.ConversationID) {
		rec, _ := h.state.NewestDecision(h.conversation(id))
		h.mustApply(UndoDecision{Decision: rec.ID.String()})
	},
}

// newPutBackHarness returns a full floor on which agent 0 has just got Max from the queue, and agent 1 has Lou.
func newPutBackHarness(t *testing.T) (h *harness, maxID, lou store.ConversationID) {
	h, kim, lou := newFullFloorHarness(t, PutTeam{})
	maxID = h.sendText("web", "max", "", nil)
	h.mustApply(CloseConversation{kim})
	return h, maxID, lou
}

func TestPutBackCustomerWaitsFirstForAColleague(t *testing.T) {
	for name, putBack := range putBackActions {
		t.Run(name, func(t *testing.T) {
			h, maxID, lou := newPutBackHarness(t)
			second := h.sendText("web", "second", "", nil)
			h.mustApply(PutPriority{Conversation: maxID, Priority: new(uint8(5))})
			putBack(h, maxID)
			h.wantAssignee(second, agentID(0), store.StatusOpen)
			third := h.sendText("web", "third", "", nil)
			h.sendText("web", "fourth", "", nil)
			h.mustApply(CloseConversation{second})
			h.wantAssignee(third, agentID(0), store.StatusOpen)
			h.mustApply(PutPriority{Conversation: maxID, Priority: new(uint8(0))}, CloseConversation{lou})
			h.wantAssignee(maxID, agentID(1), store.StatusOpen)
		})
	}
}

func TestPutBackCustomerDoesNotStarveWithoutAColleague(t *testing.T) {
	for name, putBack := range putBackActions {
		t.Run(name, func(t *testing.T) {
			h, maxID, _ := newPutBackHarness(t)
			h.mustApply(PutPresence{Agent: agentID(1), Status: "away"})
			second := h.sendText("web", "second", "", nil)
			putBack(h, maxID)
			h.wantAssignee(second, agentID(0), store.StatusOpen)
			h.sendText("web", "third", "", nil)
			h.mustApply(CloseConversation{second})
			h.wantAssignee(maxID, agentID(0), store.StatusOpen)
		})
	}
}

func TestPutBackCustomerWaitsForAColleagueOnlySoLong(t *testing.T) {
	h, maxID, _ := newPutBackHarness(t)
	second := h.sendText("web", "second", "", nil)
	putBackActions["requeue"](h, maxID)
	h.sendText("web", "third", "", nil)
	h.runClock(maxPassOverMs)
	h.mustApply(CloseConversation{second})
	h.wantAssignee(maxID, agentID(0), store.StatusOpen)
}

func TestFallbackAgentTakesTheOthersBeforeAPutBackCustomer(t *testing.T) {
	s := newWaitingScene(t, store.MaxFeatureLevel, namedWaits["fallback"].care)
	kim := queueKim(s)
	lee := s.sendText("care", "lee", "", nil)
	s.mustApply(CloseConversation{s.busy})
	putBackActions["requeue"](s.harness, kim)
	s.wantAssignee(lee, "sam", store.StatusOpen)
	s.mustApply(CloseConversation{lee})
	s.wantAssignee(kim, "sam", store.StatusOpen)
	putBackActions["undo"](s.harness, kim)
	s.wantUnassigned(kim, store.CauseUnassigned, "")
}

func TestRepeatedNextLeavesTheCustomerWithANamedAgent(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(5, store.RotationSettings{})
	h.mustApply(PutAgent{ID: "boss", Name: "Boss"}, setAvailable(0), setAvailable(1), setAvailable(2), setAvailable(3))
	members := []TeamMember{{Agent: agentID(0)}, {Agent: agentID(1)}, {Agent: agentID(2)}, {Agent: agentID(3)}}
	steps := []EscalationSettings{
		{When: "no_reply", AfterSeconds: 50, Do: "next"},
		{When: "no_reply", AfterSeconds: 70, Do: "agent", Agent: "boss"},
	}
	h.mustApply(PutTeam{ID: "care", Name: "Care", Members: members, Escalations: steps}, formInbox("care", "care"))
	kim := h.sendText("care", "kim", "", nil)
	h.runClock(600_000)
	h.wantAssignee(kim, "boss", store.StatusOpen)
	h.wantCustomersWaiting(kim)
}

func TestUndoHoldsOnlyWhatWouldReturnAtOnce(t *testing.T) {
	h, maxID, _ := newPutBackHarness(t)
	putBackActions["undo"](h, maxID)
	h.wantUnassigned(maxID, store.CauseUnassigned, "")

	h, _, _ = newFullFloorHarness(t, PutTeam{})
	maxID = h.sendText("web", "max", "", nil)
	h.mustApply(AssignConversation{Conversation: maxID, Agent: agentID(0)})
	putBackActions["undo"](h, maxID)
	h.wantPosition(maxID, 1)
}

func TestRequeueKeepsNoPlaceForAnAgentOrAnAnsweredCustomer(t *testing.T) {
	for name, requeue := range map[string]func(h *harness, id store.ConversationID){
		"by the agent": func(h *harness, id store.ConversationID) {
			h.mustApplyByAgent(agentID(0), RequeueConversation{Conversation: id})
		},
		"answered": func(h *harness, id store.ConversationID) {
			h.replyAs(0, id)
			h.mustApply(RequeueConversation{Conversation: id})
		},
	} {
		t.Run(name, func(t *testing.T) {
			h, maxID, _ := newPutBackHarness(t)
			h.sendText("web", "second", "", nil)
			h.sendText("web", "third", "", nil)
			requeue(h, maxID)
			h.wantPosition(maxID, 2)
		})
	}
}

func TestChosenOwnerGetsTheWaitingLead(t *testing.T) {
	for _, keepOpen := range []bool{false, true} {
		h := newSalesHarness(t, PutTeam{})
		inbox := formInbox("web", "sales")
		inbox.Assignment.SameCompany, inbox.Assignment.WhenOwnerAbsent = &store.SameCompany{By: "domain"}, "wait"
		h.mustApply(inbox, PutAgent{ID: "olga", Name: "Olga"}, PutPresence{Agent: agentID(2), Status: "away"})
		h.mustApply(PutContact{ID: "lee", Name: "Lee", Addresses: []string{"lee@acme-tools.com"}, Owner: agentID(2)},
			PutContact{ID: "kim", Name: "Kim", Addresses: []string{"kim@acme-tools.com"}})
		h.mustApply(AssignContact{"kim", "sales", keepOpen, false, "lead"})
		h.wantUnassigned("lead", store.CauseAccountOwnerAbsent, agentID(2))
		index := h.state.Index
		h.mustApply(PutContactOwner{Contact: "kim", Agent: "olga"})
		h.wantOwner("kim", "olga")
		if assignee, turns := h.assigneeOf("lead"), h.turnsSince(index); assignee != "olga" || turns != 0 {
			t.Errorf("keep_open %t: the lead went to %q with %d turns, want olga without a turn", keepOpen, assignee, turns)
		}
	}
}

// Sam is alone in his team, so he gets a requeued customer back behind those who were already waiting.
func TestSlotIsKeptForAConversationThatWasPutBack(t *testing.T) {
	h := newHarness(t)
	available := PutPresence{Agent: "sam", Status: "available"}
	h.mustApply(PutAgent{ID: "sam", Name: "Sam", Limits: &LimitSettings{Open: new(uint32(3))}}, available, ownedContact("own", "sam"))
	rotation := &store.RotationSettings{DrainBurst: new(uint32(1))}
	h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: "sam"}}, Rotation: rotation}, formInbox("i", "t"))
	putBack := h.sendText("i", "back", "", nil)
	h.mustApply(PutPresence{Agent: "sam", Status: "unavailable"})
	first := h.sendText("i", "first", "", nil)
	h.mustApply(RequeueConversation{Conversation: putBack})
	second := h.sendText("i", "second", "", nil)
	own := h.sendText("i", "own", "", nil)
	h.mustApply(available)
	h.runClock(5 * 60_000)
	for _, id := range []store.ConversationID{first, putBack, second} {
		h.wantAssignee(id, "sam", store.StatusOpen)
	}
	h.wantAssignee(own, "", store.StatusOpen)
}
