package fsm

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// newBotHarness has the members ana and ben, and the conversation c, in which p has written to the bot robo.
func newBotHarness(t *testing.T, level uint32, escalations ...EscalationSettings) *harness {
	h := newHarnessAt(t, level)
	h.mustApply(PutAgent{ID: "ana", Name: "Ana"}, PutAgent{ID: "ben", Name: "Ben"}, PutAgent{ID: "robo", Name: "Robo", Kind: "bot"},
		PutPresence{Agent: "ana", Status: "available"}, PutPresence{Agent: "ben", Status: "available"},
		PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: "ana"}, {Agent: "ben"}}, Escalations: escalations},
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", Bot: "robo"}},
		ReceiveMessage{Inbox: "i", ID: "m", From: store.Sender{Address: "+15550111"}, MintedContact: "p", MintedID: "c"})
	h.wantAssignee("c", "robo", store.StatusPending)
	return h
}

// wantMoveAMinuteAfterHandoff lets the bot talk for ten minutes first.
func (h *harness) wantMoveAMinuteAfterHandoff() {
	h.t.Helper()
	h.mustApplyByAgent("robo", replyCommand("c", "greeting"))
	h.passSeconds(600)
	h.mustApply(HandOffConversation{Conversation: "c"})
	h.passSeconds(59)
	h.mustApplyByAgent("robo", replyCommand("c", "farewell"))
	h.wantAssignee("c", "ana", store.StatusOpen)
	if messages := h.conversation("c").Messages; messages.FirstReplyMs != 0 || messages.OutboundMs != h.nowMs {
		h.t.Errorf("the bot's messages left %+v", messages)
	}
	h.passSeconds(1)
	h.wantAssignee("c", "ben", store.StatusOpen)
}

func TestBotMessageDoesNotStopEscalations(t *testing.T) {
	for _, when := range []string{"no_first_reply", "no_reply", "no_acceptance"} {
		t.Run(when, func(t *testing.T) {
			step := EscalationSettings{When: when, AfterSeconds: 60, Do: "next", OnlyFirst: true}
			newBotHarness(t, store.MaxFeatureLevel, step).wantMoveAMinuteAfterHandoff()
		})
	}
}

func TestNoReplyRuleCountsFromHandoff(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	body := store.RuleBody{On: store.Trigger{On: store.OnNoReply, ForSeconds: 60}}
	body.Steps = []store.Step{{Assign: &store.AssignStep{Agent: "ben"}}}
	h.mustApply(PutRule{ID: "r", Name: "R", RuleBody: body}, PublishRule{ID: "r"})
	h.wantMoveAMinuteAfterHandoff()
}

func TestStoppedBotHandsOff(t *testing.T) {
	stops := map[string]Command{
		"first status": PutPresence{Agent: "robo", Status: "unavailable"},
		"lease":        PutPresence{Agent: "robo", Status: "available", LeaseSeconds: new(uint32(30))},
		"release":      ReleaseAgent{Agent: "robo", To: "keep"},
		"suspension":   PutAgent{ID: "robo", Name: "Robo", Kind: "bot", Suspended: new(true)},
		"other kind":   PutAgent{ID: "robo", Name: "Robo"},
	}
	for name, stop := range stops {
		t.Run(name, func(t *testing.T) {
			h := newBotHarness(t, store.MaxFeatureLevel)
			h.mustApply(stop)
			h.passSeconds(30)
			h.mustApply(openCommand("next"))
			h.wantAssignee("c", "ana", store.StatusOpen)
			h.wantAssignee("next", "ben", store.StatusOpen)
		})
	}
}

func TestStoppedBotHandsOffInBatches(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	for i := range StepsPerEntry + 9 {
		h.mustApply(openCommand(fmt.Sprint("c", i)))
	}
	h.mustApply(PutPresence{Agent: "robo", Status: "away"})
	for _, want := range []int{10, 0} {
		if pending := h.state.Conversations.PendingOrSnoozed.Len(); pending != want {
			t.Errorf("%d conversations are pending, want %d", pending, want)
		}
		h.apply()
	}
}

func TestConversationReturnsToBot(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.mustApply(HandOffConversation{Conversation: "c"}, AssignConversation{Conversation: "c", Agent: "robo"})
	h.wantAssignee("c", "robo", store.StatusPending)
	h.mustApply(HandOffConversation{Conversation: "c"})
	h.wantAssignee("c", "ben", store.StatusOpen)
	h.mustApply(PutPresence{Agent: "robo", Status: "away"}, AssignConversation{Conversation: "c", Agent: "robo"})
	h.wantAssignee("c", "ana", store.StatusOpen)
}

// preferLastAssigneeWithoutBot removes robo from the inbox, and keeps it available, as for another inbox.
func (h *harness) preferLastAssigneeWithoutBot() {
	h.t.Helper()
	h.mustApply(PutPresence{Agent: "robo", Status: "available"},
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", LastAssignee: true}})
}

func TestFormerBotIsNotTheLastAssignee(t *testing.T) {
	for name, days := range map[string]int64{"conversations kept": 1, "conversations deleted": 8} {
		t.Run(name, func(t *testing.T) {
			h := newBotHarness(t, store.MaxFeatureLevel)
			h.setRetentionDays(7)
			h.mustApply(AssignConversation{Conversation: "c", Agent: "ben"}, CloseConversation{"c"})
			h.mustApply(openCommand("solved-by-bot"), CloseConversation{"solved-by-bot"})
			h.preferLastAssigneeWithoutBot()
			h.nowMs += days * store.DayMs
			h.runRetentionRound()
			h.mustApply(openCommand("next"))
			h.wantAssignee("next", "ben", store.StatusOpen)
		})
	}
}

func TestMemberBotIsTheLastAssigneeUntilItHandsOff(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.mustApply(CloseConversation{"c"}, PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: "ana"}, {Agent: "robo"}}})
	h.preferLastAssigneeWithoutBot()
	h.mustApply(openCommand("next"))
	h.wantAssignee("next", "robo", store.StatusOpen)
	h.mustApply(HandOffConversation{Conversation: "next"})
	h.wantAssignee("next", "ana", store.StatusOpen)
}

func TestFormerBotDoesNotKeepReopenedConversation(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	inbox := PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "default_assignee", Agent: "ben", Bot: "robo"}}
	h.mustApply(PutPresence{Agent: "robo", Status: "available"}, inbox, openCommand("teamless"), CloseConversation{"teamless"})
	inbox.Assignment.Bot = ""
	h.mustApply(inbox, ReopenConversation{"teamless"})
	h.wantAssignee("teamless", "ben", store.StatusOpen)
}

func TestHandoffSkipsTheTurnOfAMemberBot(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.mustApply(PutPresence{Agent: "robo", Status: "available"}, openCommand("next"),
		PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: "ana"}, {Agent: "robo"}}})
	for _, id := range []store.ConversationID{"c", "next"} {
		h.mustApply(HandOffConversation{Conversation: id})
		h.wantAssignee(id, "ana", store.StatusOpen)
	}
}

func TestNewOwnerGetsConversationAtHandoff(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.mustApply(PutContactOwner{Contact: "p", Agent: "ben"})
	h.wantAssignee("c", "robo", store.StatusPending)
	h.mustApply(HandOffConversation{Conversation: "c"})
	h.wantAssignee("c", "ben", store.StatusOpen)
}

func TestUpgradeOpensConversationPendingWithPerson(t *testing.T) {
	h := newBotHarness(t, feature.Settling.Level()-1)
	h.mustApply(PutContactOwner{Contact: "p", Agent: "ben"})
	h.wantAssignee("c", "ben", store.StatusPending)
	h.mustApply(RaiseSemantics{To: feature.Settling.Level()})
	h.wantAssignee("c", "ben", store.StatusOpen)
}

func TestUndoOfReturnToBot(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	returned := h.mustApply(HandOffConversation{Conversation: "c"}, AssignConversation{Conversation: "c", Agent: "robo"})[1]
	if returned.Warnings != 0 {
		t.Errorf("giving it back to a working bot warns: %v", returned.Warnings)
	}
	h.mustApply(UndoDecision{Decision: returned.Decision.String()})
	h.wantAssignee("c", "ana", store.StatusOpen)
}

func TestBotWorksAgainAfterTimedPause(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.mustApply(PutPresence{Agent: "robo", Status: "in_break", Until: h.inSeconds(60)})
	h.passSeconds(60)
	h.mustApply(openCommand("next"))
	h.wantAssignee("next", "robo", store.StatusPending)
}
