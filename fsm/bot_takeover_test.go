package fsm

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// putBotInbox replaces the inbox of newBotHarness.
func (h *harness) putBotInbox(settings InboxAssignment) {
	h.t.Helper()
	settings.Mode, settings.Team, settings.Bot = "rotation", "t", "robo"
	h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: settings})
}

// addBillingTeam adds the team billing, whose only member is bill.
func (h *harness) addBillingTeam() {
	h.t.Helper()
	h.mustApply(PutAgent{ID: "bill", Name: "Bill"}, PutPresence{Agent: "bill", Status: "available"},
		PutTeam{ID: "billing", Name: "Billing", Members: []TeamMember{{Agent: "bill"}}})
}

func (h *harness) wantRejectedByAgent(agent store.AgentID, c Command, want store.RejectionReason) {
	h.t.Helper()
	if r := h.applyByAgent(agent, c).Rejection; r == nil || r.Reason != want {
		h.t.Errorf("%T by %s: got %+v, want %s", c, agent, r, want)
	}
}

func TestPersonTakesOverFromBot(t *testing.T) {
	cases := []struct {
		name                string
		inbox               InboxAssignment
		by                  store.AgentID
		afterClaim, replied store.AgentID
	}{
		{"a member", InboxAssignment{}, "ben", "ben", "ben"},
		{"a supervisor outside the team", InboxAssignment{}, "boss", "boss", "ana"},
		{"a member, where supervisors reassign", InboxAssignment{Reassign: "supervisors"}, "ben", "robo", "ana"},
		{"a supervisor, where supervisors reassign", InboxAssignment{Reassign: "supervisors"}, "chief", "chief", "chief"},
		{"where a reply takes nothing", InboxAssignment{AnsweringTakes: new(false)}, "ben", "ben", "ana"},
		{"at a limit that binds claims", InboxAssignment{}, "full", "robo", "ana"},
		{"another bot", InboxAssignment{}, "other", "robo", "robo"},
	}
	for _, c := range cases {
		actions := map[Command]store.AgentID{
			ClaimConversation{Conversation: "c", Agent: c.by}:  c.afterClaim,
			AssignConversation{Conversation: "c", Agent: c.by}: c.afterClaim,
			replyCommand("c", "reply"):                         c.replied,
		}
		for action, want := range actions {
			t.Run(fmt.Sprintf("%s/%T", c.name, action), func(t *testing.T) {
				h := newBotHarness(t, store.MaxFeatureLevel)
				h.putBotInbox(c.inbox)
				h.mustApply(PutAgent{ID: "boss", Name: "Boss", Role: "admin"}, PutAgent{ID: "other", Name: "Other", Kind: "bot"},
					PutAgent{ID: "chief", Name: "Chief", Role: "admin"}, PutMember{Team: "t", Agent: "chief"},
					PutAgent{ID: "full", Name: "Full", Limits: &LimitSettings{Open: new(uint32(1)), BindsPeople: true}},
					openCommand("busy"), AssignConversation{Conversation: "busy", Agent: "full"})
				h.applyByAgent(c.by, action)
				status := store.StatusOpen
				if want == "robo" {
					status = store.StatusPending
				}
				h.wantAssignee("c", want, status)
			})
		}
	}
}

func TestRestrictedAgentTakesOverByReplying(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.mustApply(PutAccessSettings{RestrictAgents: new(true)})
	h.mustApplyByAgent("ben", replyCommand("c", "reply"))
	h.wantAssignee("c", "ben", store.StatusOpen)
}

func TestMessageWithoutActorStaysWithBot(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.mustApply(replyCommand("c", "reply"))
	h.wantAssignee("c", "robo", store.StatusPending)
}

func TestReplyLeavesTicketToHelpDeskBot(t *testing.T) {
	h := newTicketHarness(t)
	h.receiveMessage(h.ticket("1", store.TicketPending))
	h.mustApply(PutAgent{ID: "boss", Name: "Boss", Role: "admin"})
	h.mustApplyByAgent("boss", replyCommand("t1", "reply"))
	h.wantConversation("1", store.StatusPending, "")
}

func TestTransferHandsOff(t *testing.T) {
	for team, want := range map[store.TeamID]store.AgentID{"billing": "bill", "t": "ana"} {
		t.Run(string(team), func(t *testing.T) {
			h := newBotHarness(t, store.MaxFeatureLevel)
			h.addBillingTeam()
			h.mustApplyByAgent("ben", AssignConversation{Conversation: "c", Agent: "ben"}, AssignConversation{Conversation: "c", Agent: "robo"})
			h.mustApplyByAgent("robo", TransferConversation{Conversation: "c", Team: team})
			h.wantAssignee("c", want, store.StatusOpen)

			revision := h.conversation("c").Revision
			h.mustApplyByAgent("robo", HandOffConversation{Conversation: "c", Requires: &store.Requirement{Language: "es"}})
			if got := h.conversation("c").Revision; got != revision {
				t.Errorf("the handoff changed the revision from %d to %d", revision, got)
			}
			h.wantEventCount(store.ConversationHandedOff, 1)

			h.mustApplyByAgent("ben", AssignConversation{Conversation: "c", Agent: "ben"})
			h.wantRejectedByAgent("robo", HandOffConversation{Conversation: "c"}, store.NotPending)
		})
	}
}

func TestBotRepeatsItsTransfer(t *testing.T) {
	for _, reassign := range []string{"", "supervisors"} {
		h := newBotHarness(t, store.MaxFeatureLevel)
		h.putBotInbox(InboxAssignment{Reassign: reassign})
		transfer := TransferConversation{Conversation: "c", Team: "t", Attributes: &map[string]string{"order": "77"}}
		h.mustApplyByAgent("robo", transfer)
		revision := h.conversation("c").Revision
		h.mustApplyByAgent("robo", transfer)
		for _, change := range []TransferConversation{
			{Conversation: "c", Team: "t", Reassign: true},
			{Conversation: "c", Team: "t", Requires: &store.Requirement{Language: "es"}},
			{Conversation: "c", Team: "t", Attributes: &map[string]string{"order": "78"}},
		} {
			h.wantRejectedByAgent("robo", change, store.NotPending)
		}
		if got := h.conversation("c").Revision; got != revision {
			t.Errorf("reassign %q: the revision changed from %d to %d", reassign, revision, got)
		}
	}
}

func TestBotLeavesWhatBypassedIt(t *testing.T) {
	for _, bypass := range []Command{
		PutAgent{ID: "robo", Name: "Robo", Kind: "bot", Limits: &LimitSettings{Open: new(uint32(1))}},
		PutPresence{Agent: "robo", Status: "away"},
	} {
		h := newBotHarness(t, store.MaxFeatureLevel)
		h.mustApply(PutAgent{ID: "janitor", Name: "Janitor", Kind: "bot"}, bypass, openCommand("bypassed"))
		h.wantRejectedByAgent("robo", CloseConversation{"bypassed"}, store.NotPending)
		h.mustApplyByAgent("janitor", CloseConversation{"bypassed"})
	}
}

func TestTransferLeavesBotThatIsTheDefaultAssignee(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.addBillingTeam()
	h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "default_assignee", Agent: "robo", Bot: "robo"}})
	h.mustApplyByAgent("robo", TransferConversation{Conversation: "c", Team: "billing"})
	h.wantAssignee("c", "bill", store.StatusOpen)
}

func TestRuleOnlyChoosesTheTeamForTheHandoff(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.addBillingTeam()
	h.publishRule("r", store.OnTagApplied, store.Step{Move: &store.MoveStep{Team: "billing"}})
	h.mustApply(PutTag{Conversation: "c", Tag: "invoice"})
	h.wantAssignee("c", "robo", store.StatusPending)
	h.mustApplyByAgent("robo", HandOffConversation{Conversation: "c"})
	h.wantAssignee("c", "bill", store.StatusOpen)
}

func TestBotLetsGo(t *testing.T) {
	departures := map[string]func(h *harness){
		"assigned": func(h *harness) { h.mustApplyByAgent("robo", HandOffConversation{Conversation: "c"}) },
		"queued": func(h *harness) {
			h.mustApply(PutPresence{Agent: "ana", Status: "away"}, PutPresence{Agent: "ben", Status: "away"}, HandOffConversation{Conversation: "c"})
		},
		"taken over": func(h *harness) { h.mustApplyByAgent("ben", replyCommand("c", "reply")) },
		"no longer the inbox's bot": func(h *harness) {
			h.mustApply(HandOffConversation{Conversation: "c"})
			h.preferLastAssigneeWithoutBot()
		},
		"after a long exchange": func(h *harness) {
			h.mustApply(HandOffConversation{Conversation: "c"})
			for i := range StepsPerEntry {
				h.mustApply(replyCommand("c", fmt.Sprint("reply", i)))
			}
		},
	}
	for name, depart := range departures {
		t.Run(name, func(t *testing.T) {
			h := newBotHarness(t, store.MaxFeatureLevel)
			h.addBillingTeam()
			depart(h)
			for _, c := range []Command{
				CloseConversation{"c"}, SnoozeConversation{Conversation: "c", Until: h.inSeconds(60)}, MarkJunk{Conversation: "c"},
				AssignConversation{Conversation: "c", Agent: "robo"}, ClaimConversation{Conversation: "c", Agent: "robo"},
				UnassignConversation{Conversation: "c"}, RequeueConversation{Conversation: "c"},
				TransferConversation{Conversation: "c", Team: "billing"}, RemoveFromTeam{Conversation: "c"},
			} {
				h.wantRejectedByAgent("robo", c, store.NotPending)
			}
			h.mustApplyByAgent("robo", PutTag{Conversation: "c", Tag: "invoice"}, NoteConversation{Conversation: "c", Note: "n"})
			h.mustApplyByAgent("ben", AssignConversation{Conversation: "c", Agent: "robo"})
			h.mustApplyByAgent("robo", CloseConversation{"c"})
		})
	}
}

func TestBotClosesWhatHasNotPassedFromIt(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.mustApply(PutAgent{ID: "janitor", Name: "Janitor", Kind: "bot"}, HandOffConversation{Conversation: "c"},
		OpenConversation{ID: "direct", Inbox: "i", Contact: "p", Status: "open"})
	h.mustApplyByAgent("janitor", CloseConversation{"c"})
	h.mustApplyByAgent("robo", CloseConversation{"direct"})

	h.mustApply(PutMember{Team: "t", Agent: "robo"}, openCommand("of-member"), HandOffConversation{Conversation: "of-member"})
	h.mustApplyByAgent("robo", CloseConversation{"of-member"})
}

func TestFullBotIsBypassed(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	h.mustApply(PutAgent{ID: "robo", Name: "Robo", Kind: "bot", Limits: &LimitSettings{Open: new(uint32(2))}},
		openCommand("second"), openCommand("third"))
	h.wantAssignee("second", "robo", store.StatusPending)
	h.wantAssignee("third", "ana", store.StatusOpen)
	h.wantNotes("third", store.BotAtCapacity)

	h.mustApply(CloseConversation{"c"}, openCommand("fourth"), ReopenConversation{"c"})
	h.wantAssignee("fourth", "robo", store.StatusPending)
	h.wantAssignee("c", "robo", store.StatusPending)
}

func TestBotNote(t *testing.T) {
	h := newBotHarness(t, store.MaxFeatureLevel)
	note := func(text string) Command { return NoteConversation{Conversation: "c", Note: text, Text: text} }
	want := func(text string) {
		t.Helper()
		if got := h.state.BotNoteOf(h.conversation("c")); got != text {
			t.Errorf("the bot's note is %q, want %q", got, text)
		}
	}
	h.mustApply(note("by-program-for-bot"), HandOffConversation{Conversation: "c"}, note("by-program-later"))
	h.mustApplyByAgent("ana", note("by-person"))
	want("by-program-for-bot")
	h.mustApplyByAgent("robo", note("by-bot"))
	want("by-bot")
	h.mustApply(CloseConversation{"c"}, ReopenConversation{"c"})
	want("")
	h.mustApplyByAgent("robo", note("personal"))
	h.mustApply(EraseContact{Contact: "p"})
	want("")
}
