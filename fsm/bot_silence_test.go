package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func (h *harness) wantNotes(id store.ConversationID, want ...store.DecisionNote) {
	h.t.Helper()
	if rec, _ := h.state.NewestDecision(h.conversation(id)); !slices.Equal(rec.Decision.Notes, want) {
		h.t.Errorf("%s has the notes %v, want %v", id, rec.Decision.Notes, want)
	}
}

// letBotAnswerAnother shows that the bot reports its messages.
func (h *harness) letBotAnswerAnother() {
	h.t.Helper()
	h.mustApply(openCommand("answered"))
	h.mustApplyByAgent("robo", replyCommand("answered", "answer"))
}

func TestSilentBotHandsOffEachCustomerAtTheirOwnTime(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.letBotAnswerAnother()
	h.passSeconds(100)
	h.mustApply(openCommand("later"), AddMessage{Conversation: "c", ID: "again", MintedID: "unused"})
	h.passSeconds(store.DefaultAlertAfterSeconds - 101)
	h.wantAssignee("c", "robo", store.StatusPending)
	h.passSeconds(1)
	h.wantAssignee("c", "ana", store.StatusOpen)
	h.wantNotes("c", store.BotSilent)
	h.wantEventCount(store.QueueAlert, 1)
	h.passSeconds(99)
	h.wantAssignee("later", "robo", store.StatusPending)
	h.passSeconds(1)
	h.wantAssignee("later", "ben", store.StatusOpen)
	h.wantAssignee("answered", "robo", store.StatusPending)
}

func TestSilentBotKeepsCustomer(t *testing.T) {
	cases := map[string]func(h *harness){
		"it has reported no message": func(*harness) {},
		"only the channel has greeted": func(h *harness) {
			h.mustApply(AddMessage{Conversation: "c", ID: "greeting", Direction: "outbound", Automatic: true, MintedID: "unused"})
		},
		"it began to report after the alert": func(h *harness) {
			h.passSeconds(store.DefaultAlertAfterSeconds + 1)
			h.letBotAnswerAnother()
		},
		"the inbox has turned it off": func(h *harness) {
			h.letBotAnswerAnother()
			h.putBotInbox(InboxAssignment{HandOffUnanswered: new(false)})
		},
		"the inbox has no alert": func(h *harness) {
			h.letBotAnswerAnother()
			h.putBotInbox(InboxAssignment{UnansweredWaits: "list"})
		},
		"it is not the inbox's bot": func(h *harness) {
			h.letBotAnswerAnother()
			h.mustApply(PutAgent{ID: "new", Name: "New", Kind: "bot"},
				PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", Bot: "new"}})
			h.mustApplyByAgent("new", replyCommand("answered", "second"))
		},
	}
	for name, prepare := range cases {
		t.Run(name, func(t *testing.T) {
			h := newBotHarness(t, store.MaxFeatureLevel)
			prepare(h)
			h.passSeconds(24 * 3600)
			h.wantAssignee("c", "robo", store.StatusPending)
		})
	}
}

func TestAutomaticMessageAnswersOnlyFromOwnBot(t *testing.T) {
	for sender, want := range map[store.AgentID]store.AgentID{"robo": "robo", "other": "ana", "ben": "ana", "": "ana"} {
		t.Run(string(sender), func(t *testing.T) {
			h := newBotHarness(t, store.MaxFeatureLevel)
			h.mustApply(PutAgent{ID: "other", Name: "Other", Kind: "bot"})
			h.letBotAnswerAnother()
			message := AddMessage{Conversation: "c", ID: "auto", Direction: "outbound", Automatic: true, MintedID: "unused"}
			if sender == "" {
				h.mustApply(message)
			} else {
				h.mustApplyByAgent(sender, message)
			}
			h.passSeconds(store.DefaultAlertAfterSeconds)
			status := store.StatusOpen
			if want == "robo" {
				status = store.StatusPending
			}
			h.wantAssignee("c", want, status)
		})
	}
}

func TestSilentBotGetsItsFullTimeAfterAnAssignment(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.mustApplyByAgent("robo", replyCommand("c", "answer"))
	h.mustApply(PutPresence{Agent: "robo", Status: "away"}, OpenConversation{ID: "held", Inbox: "i", Contact: "p", Status: "pending"})
	h.passSeconds(3600)
	h.mustApply(PutPresence{Agent: "robo", Status: "available"}, AssignConversation{Conversation: "held", Agent: "robo"})
	h.passSeconds(store.DefaultAlertAfterSeconds - 1)
	h.wantAssignee("held", "robo", store.StatusPending)
	h.passSeconds(1)
	h.wantAssignee("held", "ben", store.StatusOpen)
}

func TestSilentBotHandsOffInBatches(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.letBotAnswerAnother()
	for i := range StepsPerEntry + 9 {
		h.mustApply(openCommand(fmt.Sprint("c", i)))
	}
	h.passSeconds(store.DefaultAlertAfterSeconds)
	h.apply()
	if pending := h.state.Conversations.PendingOrSnoozed.Len(); pending != 1 {
		t.Errorf("%d conversations are pending, want only the answered one", pending)
	}
}

func TestSilentBotKeepsTicket(t *testing.T) {
	h := newTicketHarness(t)
	h.mustApply(PutAgent{ID: "robo", Name: "Robo", Kind: "bot"}, PutContact{ID: "p", Name: "P"})
	h.mustApply(PutInbox{ID: "support", Name: "Support", Assignment: InboxAssignment{Mode: "rotation", Team: "desk", Bot: "robo"}},
		OpenConversation{ID: "answered", Inbox: "support", Contact: "p"}, replyCommand("answered", "answer"))
	h.receiveMessage(h.ticket("1", store.TicketOpen))
	h.mustApply(OpenConversation{ID: "chat", Inbox: "support", Contact: "p"})
	h.passSeconds(store.DefaultAlertAfterSeconds)
	h.wantConversation("1", store.StatusPending, "robo")
	h.wantAssignee("chat", "ann", store.StatusOpen)
}
