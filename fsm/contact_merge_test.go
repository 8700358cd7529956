package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// openManyForContact opens n conversations of contact "p", more than an entry's step budget, and finishes the
// work that this causes.
func (h *harness) openManyForContact(n int) {
	h.t.Helper()
	var opens []Command
	for i := range n {
		opens = append(opens, OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: "p", Attributes: map[string]string{"a": "b"}})
	}
	h.mustApplyAll(opens)
}

func (h *harness) finishBackgroundWork() {
	h.t.Helper()
	for range 10 {
		h.apply()
	}
	if due, ok := h.state.NextDueTime(); ok && due == 0 {
		h.t.Fatal("it does not come to an end")
	}
}

// TestCommandsDuringMerge checks that a command on a contact also affects the conversations that a merge is
// still moving to it.
func TestCommandsDuringMerge(t *testing.T) {
	const many = 2*StepsPerEntry + 10
	start := func(t *testing.T) *harness {
		h := newHarness(t)
		h.setUpTeam(3, store.RotationSettings{})
		h.mustApply(setAvailable(0), PutContact{ID: "q", Name: "Q"})
		h.openManyForContact(many)
		h.mustApply(MergeContacts{"q", "p"})
		if c := h.conversation("c2"); c.Contact == 0 || h.state.Jobs.Len() != 1 {
			t.Fatalf("the merge is not under way: %d chores", h.state.Jobs.Len())
		}
		return h
	}
	last := store.ConversationID(fmt.Sprint("c", many-1))

	t.Run("erased", func(t *testing.T) {
		h := start(t)
		h.mustApply(EraseContact{"q"})
		h.finishBackgroundWork()
		for i := range many {
			if c := h.conversation(store.ConversationID(fmt.Sprint("c", i))); c.Attributes != nil {
				t.Fatalf("%s still has %+v", c.ID, c.Attributes)
			}
		}
	})
	t.Run("owned", func(t *testing.T) {
		h := start(t)
		h.mustApply(PutContactOwner{Contact: "q", Agent: agentID(1)})
		h.finishBackgroundWork()
		if n := h.state.OpenConversationCount(agentHandleOf(h, 1)); n != many {
			t.Errorf("%d of %d are the owner's", n, many)
		}
	})
	t.Run("followed", func(t *testing.T) {
		h := start(t)
		h.mustApply(FollowConversation{last, agentID(2)})
		q, _ := h.state.Contacts.ByID("q")
		if _, follows := h.state.Followers.Lookup(q.Handle, agentHandleOf(h, 2)); !follows {
			t.Error("she follows what is no contact any more")
		}
		h.mustApply(AddMessage{Conversation: last, ID: "m", MintedID: "m"})
		if kept, _ := h.state.Notifications.Counts(agentHandleOf(h, 2)); kept != 1 {
			t.Errorf("she has %d notifications of what the contact wrote, want 1", kept)
		}
	})
	t.Run("merged again", func(t *testing.T) {
		h := start(t)
		const chain = 20
		commands := []Command{}
		for i := range chain {
			commands = append(commands, PutContact{ID: store.ContactID(fmt.Sprint("r", i)), Name: "R"})
		}
		from := store.ContactID("q")
		for i := range chain {
			into := store.ContactID(fmt.Sprint("r", i))
			commands = append(commands, MergeContacts{into, from})
			from = into
		}
		h.mustApply(commands...)
		h.finishBackgroundWork()
		survivor, _ := h.state.Contacts.ByID(from)
		for i := range many {
			if c := h.conversation(store.ConversationID(fmt.Sprint("c", i))); c.Contact != survivor.Handle {
				t.Fatalf("%s is that of contact %d, want %d", c.ID, c.Contact, survivor.Handle)
			}
		}
	})
}

// TestALeadEndsWhenItsContactHasAnOwner covers every way of getting an owner. A lead that stayed open would
// take the contact from its owner.
func TestALeadEndsWhenItsContactHasAnOwner(t *testing.T) {
	for name, own := range map[string][]Command{
		"put":      {PutContactOwner{Contact: "p", Agent: agentID(1), Conversations: "none"}},
		"contact":  {PutContact{ID: "p", Name: "P", Owner: agentID(1), Conversations: "none"}},
		"assignee": {OpenConversation{ID: "c", Inbox: "j", Contact: "p"}, AssignConversation{Conversation: "c", Agent: agentID(1)}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t)
			h.setUpTeam(2, store.RotationSettings{})
			h.mustApply(PutInbox{ID: "j", Name: "J", Assignment: InboxAssignment{SetOwner: "first_assignee"}}, AssignContact{Contact: "p", Team: "t", MintedID: "lead"}, openCommand("other"))
			h.mustApply(own...)
			if c := h.conversation("lead"); c.Status != store.StatusClosed || c.Assignment.Assignee != agentHandleOf(h, 1) {
				t.Fatalf("the lead is %s, with %d", c.Status, c.Assignment.Assignee)
			}
			h.mustApply(setAvailable(0))
			if p, _ := h.state.Contacts.ByID("p"); p.Owner != agentHandleOf(h, 1) {
				t.Errorf("the owner is %d, want %d", p.Owner, agentHandleOf(h, 1))
			}
			if c := h.conversation("other"); c.Assignment.Assignee != agentHandleOf(h, 0) {
				t.Errorf("the other conversation went to %d, though it was to stay where it is", c.Assignment.Assignee)
			}
		})
	}
}

// TestMergedContactResolvesToSurvivor checks that messaging or following a merged contact's id reaches the
// surviving contact, and that a message due from before the merge names the survivor.
func TestMergedContactResolvesToSurvivor(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}, Greeting: "Hello {{contact.name}}"}, setAvailable(0),
		PutContact{ID: "old", Name: "Pi"}, PutContact{ID: "new", Name: "Pia"},
		OpenConversation{ID: "c", Inbox: "i", Contact: "old"})
	due := slices.IndexFunc(h.lastRecords(), func(rec store.Record) bool { return rec.Event == store.AssignmentMessageDue })
	if due < 0 {
		t.Fatal("no message is due")
	}
	rec := h.lastRecords()[due]
	h.mustApply(MergeContacts{Contact: "new", From: "old"})
	if text, ok := AssignmentMessage(h.state, rec); !ok || text != "Hello Pia" {
		t.Errorf("the customer is told %q, %v", text, ok)
	}
	for _, c := range []Command{FollowContact{"old", agentID(0)}, UnfollowContact{"old", agentID(0)}} {
		if r := h.mustReject(c); r.Reason != store.MergedAway || r.Contact != "new" {
			t.Errorf("%T: %s %s", c, r.Reason, r.Detail)
		}
	}
	h.mustApply(EraseContact{"new"})
	if text, ok := AssignmentMessage(h.state, rec); ok {
		t.Errorf("of an erased customer there is %q to tell", text)
	}
}
