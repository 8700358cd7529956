package verify

import (
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// clusterWithReasons assigns one conversation for each reason that uses no turn. The conversation is named after its reason.
func clusterWithReasons(t *testing.T, level uint32) *testCluster {
	c := newTestCluster(t, level)
	open := func(id store.ConversationID, inbox store.InboxID, contact store.ContactID) {
		if _, exists := c.state.Contacts.ByID(contact); !exists {
			c.mustApply(fsm.PutContact{ID: contact})
		}
		c.mustApply(fsm.OpenConversation{ID: id, Inbox: inbox, Contact: contact})
	}
	c.createStaffedTeam(fsm.PutTeam{ID: "t"}, "ana", "ben", "cho")
	c.createStaffedTeam(fsm.PutTeam{ID: "empty", Rotation: &store.RotationSettings{Fallback: &store.FallbackSettings{To: "agent", Agent: "ana"}}})
	c.createStaffedTeam(fsm.PutTeam{ID: "slow", Escalations: []fsm.EscalationSettings{{When: "no_first_reply", AfterSeconds: 60, Do: "agent", Agent: "ana"}}}, "dev")
	c.mustApply(fsm.PutInbox{ID: "t", Name: "I", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "t", LastAssignee: true, ReplyGoesTo: "writer"}},
		fsm.PutInbox{ID: "fixed", Name: "I", Assignment: fsm.InboxAssignment{Mode: "default_assignee", Agent: "ana"}},
		fsm.PutInbox{ID: "manual", Name: "I", Assignment: fsm.InboxAssignment{Mode: "manual"}},
		fsm.PutInbox{ID: "ruled", Name: "I", Assignment: fsm.InboxAssignment{Mode: "manual"}},
		fsm.PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnOpened, Inbox: "ruled"}, Steps: []store.Step{{Assign: &store.AssignStep{Agent: "ana"}}}}},
		fsm.PublishRule{ID: "r"}, fsm.PutContact{ID: "kim", Owner: "ana"}, fsm.PutContact{ID: "lou", Owner: "cho"})
	open("earlier", "t", "max") // ana
	open("turn", "t", "sam")    // ben
	c.mustApply(fsm.CloseConversation{Conversation: "earlier"})
	open("last_assignee", "t", "max")
	open("owner", "t", "kim")
	open("first", "fixed", "p1")
	open("default_assignee", "fixed", "p2")
	open("fallback", "empty", "p3")
	open("rule", "ruled", "p4")
	open("claim", "manual", "p5")
	open("escalation", "slow", "p6")
	open("undo", "fixed", "p7")
	open("transfer", "fixed", "p8")
	c.nowMs += 61_000
	c.mustApply(fsm.ClaimConversation{Conversation: "claim", Agent: "ana"}, fsm.TransferConversation{Conversation: "transfer", Team: "t"},
		fsm.AssignConversation{Conversation: "undo", Agent: "cho"})
	c.mustApply(fsm.UndoDecision{Decision: history(c.events()).lastDecision("undo").ID}, fsm.PutPresence{Agent: "cho", Status: "away", Deputy: "ana"})
	open("deputy", "t", "lou")
	c.mustApply(fsm.PutContact{ID: "p9", Addresses: []string{"p9@example.com"}},
		agentCommand{fsm.OpenConversation{ID: "writer", Inbox: "t", Contact: "p9", Direction: "outbound"}, "ana"},
		fsm.ReceiveMessage{Inbox: "t", ID: "m", From: store.Sender{Address: "p9@example.com"}, MintedID: "unused", MintedContact: "unused"})
	return c
}

func (h history) lastDecision(conversation string) *Event {
	for _, e := range slices.Backward(h) {
		if e.Data.Conversation == conversation && e.Data.Decision != nil {
			return e
		}
	}
	panic("no decision about " + conversation)
}

func wantFalseReason(t *testing.T, h history, at *Event, wantDetail string) {
	t.Helper()
	if found := verifyEvents(h).Check(CheckReasons).First; len(found) == 0 || found[0].Event != at.ID || !strings.Contains(found[0].Detail, wantDetail) {
		t.Errorf("got %v, want %q at %s", found, wantDetail, at.ID)
	}
}

func TestAnotherAgentForTheSameReasonIsReported(t *testing.T) {
	c := clusterWithReasons(t, store.MaxFeatureLevel)
	if r := verifyEvents(c.events()); !r.OK || r.NotCheckable > 0 {
		t.Fatalf("the story itself fails:\n%s", r)
	}
	for kind, wantDetail := range map[string]string{
		"owner": "the owner of contact kim is ana", "last_assignee": "never had a conversation of contact max", "default_assignee": "inbox fixed was ana",
		"fallback": "no team's fallback", "escalation": "does not lead to that agent", "undo": "before the undone decision was ana",
		"transfer": "only lets the assignee keep", "writer": "neither opened",
	} {
		h := history(c.events())
		e := h.lastDecision(kind)
		if d := e.Data.Decision; d.Kind != kind || d.Assignee != "ana" {
			t.Fatalf("the story has %+v for %s", d, kind)
		}
		e.Data.Decision.Assignee = "ben"
		wantFalseReason(t, h, e, wantDetail)
	}
	for conversation, fault := range map[string]struct {
		says string
		edit func(*Decision)
	}{
		"deputy": {"ben was available", func(d *Decision) { d.Skipped[0].Agent = "ben" }},
		"rule":   {"no rule that was published", func(d *Decision) { d.Rule = "other" }},
		"claim":  {"the actor is system:test", func(d *Decision) { d.Notes = []string{"answered"} }},
		"owner":  {"ana was available", func(d *Decision) { d.Assignee, d.Rule, d.Notes = "ben", "r", []string{"deputy_instead"} }},

		"last_assignee": {"no ticket", func(d *Decision) { d.Notes = []string{"ticket_reopened"} }},
	} {
		h := history(c.events())
		wantFalseReason(t, h, editDecision(h.lastDecision(conversation), fault.edit), fault.says)
	}
}

// TestTurnCannotBeRelabelled relabels a turn with every other decision kind, so a new kind needs a check.
// Only manual can be valid, because a help desk's ticket can arrive with an assignee.
func TestTurnCannotBeRelabelled(t *testing.T) {
	c := clusterWithReasons(t, store.MaxFeatureLevel)
	for _, kind := range append([]string{"invented"}, store.DecisionKinds...) {
		h := history(c.events())
		e := editDecision(h.lastDecision("turn"), func(d *Decision) { *d = Decision{Kind: kind, Trigger: d.Trigger, Assignee: d.Assignee} })
		first := verifyEvents(h).First
		if kind != "manual" && (first == nil || first.Event != e.ID) {
			t.Errorf("a turn passes as %s: %v", kind, first)
		}
		if unknown := first != nil && strings.Contains(first.Detail, "no such kind"); unknown != (kind == "invented" || kind == "requeue") { // requeue is reserved
			t.Errorf("add the kind %s to disproveReason: %v", kind, first)
		}
	}
}

// TestOwnersThatEventsDoNotShow checks that an unknown owner is neither a violation nor counted as checked.
func TestOwnersThatEventsDoNotShow(t *testing.T) {
	c := clusterWithReasons(t, store.MaxFeatureLevel)
	c.mustApply(fsm.PutContact{ID: "sam", Blocked: true}, fsm.PutContactOwner{Contact: "sam", Agent: "ana"})
	if r := verifyEvents(c.events()); !r.OK || r.NotCheckable != 1 || r.Because[0].Code != string(hiddenContact) {
		t.Errorf("with a blocked contact:\n%s", r)
	}

	h := history(c.events())
	h = h[slices.Index(h, h.lastDecision("owner")):][:1]
	if r := verifyEvents(h); !r.OK || r.Check(CheckReasons).NotCheckable != 1 || r.Checked != 0 {
		t.Errorf("without the start:\n%s", r)
	}

	c = clusterWithReasons(t, 8)
	c.mustApply(fsm.OpenConversation{ID: "again", Inbox: "t", Contact: "kim"})
	h = c.events()
	if r := verifyEvents(h); !r.OK || r.NotCheckable > 0 {
		t.Errorf("at feature level 8:\n%s", r)
	}
	wantFalseReason(t, h, editDecision(h.lastDecision("again"), setAssignee("ben")), "the owner of contact kim is ana")
}

// TestErasureDuringAnExport covers an export in which the contact's id changes midway because of an erasure.
func TestErasureDuringAnExport(t *testing.T) {
	c := clusterWithReasons(t, store.MaxFeatureLevel)
	c.mustApply(fsm.PutContact{ID: "eve@example.com", Owner: "ana"})
	before := c.events()
	c.mustApply(fsm.OpenConversation{ID: "late", Inbox: "t", Contact: "eve@example.com"}, fsm.EraseContact{Contact: "eve@example.com"})
	after := c.events()
	if r := verifyEvents(after); !r.OK || r.NotCheckable > 0 {
		t.Errorf("exported afterwards:\n%s", r)
	}
	if r := verifyEvents(append(before, after[len(before):]...)); !r.OK || r.NotCheckable != 1 || r.Because[0].Code != string(hiddenContact) {
		t.Errorf("exported meanwhile:\n%s", r)
	}
}
