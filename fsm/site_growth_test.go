package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// lookupsOf returns the number of pages that do searches.
func lookupsOf(s *store.State, do func()) (n uint64) {
	defer countLookups[store.NumberKey](s.Conversations.Queues, &n)()
	defer countLookups[store.TextKey](s.Conversations.Lines, &n)()
	do()
	return n
}

// wantFlatGrowth checks that the lookups at ten times the size are at most percent of those at the size.
func wantFlatGrowth(t *testing.T, size int, percent uint64, lookupsAt func(size int) uint64) {
	t.Helper()
	withoutInvariantChecks(t)
	small, large := lookupsAt(size), lookupsAt(10*size)
	t.Logf("%d and %d lookups", small, large)
	if limit := small * percent / 100; large > limit {
		t.Errorf("got %d lookups at ten times the size, want at most %d", large, limit)
	}
}

// settleGrowthCases edit the inbox that has the reservations of newGrowthHarness.
func settleGrowthCases() []growthCase {
	staff := PutGroup{ID: "staff", Name: "Staff", Members: []ListedAgent{{Agent: "absent"}, {Agent: "spare"}}}
	firms := PutInbox{ID: "firms", Name: "Firms", Access: []RosterEntry{{Group: "staff"}}}
	firms.Assignment = InboxAssignment{Mode: "rotation", Team: "small", WhenOwnerAbsent: "wait", SameCompany: &store.SameCompany{}}
	renamed := firms
	renamed.Name = "Companies"
	hire := PutAgent{ID: "new", Name: "New"}
	return []growthCase{
		growthCaseOf("inbox.put, renamed with reservations", staff, firms, renamed),
		growthCaseOf("inbox.access_put, with reservations", staff, firms, hire, PutInboxAccess{"firms", "new"}),
		growthCaseOf("group.put, renamed with reservations", staff, firms, PutGroup{ID: "staff", Name: "All", Members: staff.Members}),
		growthCaseOf("group.member_put, with reservations", staff, firms, hire, PutGroupMember{"staff", "new"}),
	}
}

func TestRulesOfOtherInboxesCostNothing(t *testing.T) {
	for _, trigger := range []store.Trigger{
		{On: store.OnOpened, Inbox: "other"},
		{On: store.OnOpened, Team: "other"},
		{On: store.OnFirstInbound, Inbox: "other"},
		{On: store.OnNoReply, Inbox: "other", ForSeconds: 600},
	} {
		wantFlatGrowth(t, 20, 120, func(rules int) uint64 {
			h := newHarness(t)
			h.setUpTeam(3, store.RotationSettings{})
			h.mustApply(setAvailable(0), PutTeam{ID: "other", Name: "Other"}, rotationInbox("other", "other"))
			body := store.RuleBody{On: trigger, Steps: []store.Step{{Assign: &store.AssignStep{Team: "other"}}}}
			for i := range rules {
				id := store.RuleID(fmt.Sprint("r", i))
				h.mustApply(PutRule{ID: id, Name: "R", RuleBody: body}, PublishRule{id})
			}
			message := ReceiveMessage{Inbox: "i", ID: "m", From: store.Sender{Address: "x"}, MintedContact: "x", MintedID: "x"}
			return lookupsOf(h.state, func() { h.mustApply(message) })
		})
	}
}

// newReservedHarness returns a cluster in which c0, c1 and so on wait in the inbox i for one of three absent owners.
// Every seventh is urgent.
func newReservedHarness(t *testing.T, reservations int) (*harness, PutInbox) {
	h := newHarness(t)
	h.setUpTeam(4, store.RotationSettings{})
	inbox := rotationInbox("i", "t")
	inbox.Assignment.WhenOwnerAbsent = "wait"
	commands := []Command{inbox, setAvailable(3)}
	for i := range reservations {
		contact, id := store.ContactID(fmt.Sprint("p", i)), store.ConversationID(fmt.Sprint("c", i))
		commands = append(commands, PutContact{ID: contact, Name: "P"}, PutContactOwner{Contact: contact, Agent: agentID(i % 3)})
		commands = append(commands, OpenConversation{ID: id, Inbox: "i", Contact: contact})
		if i%7 == 0 {
			commands = append(commands, PutPriority{Conversation: id, Priority: new(uint8(5))})
		}
	}
	h.mustApplyAll(commands)
	if got := h.state.Conversations.Reserved.Len(); got != reservations {
		t.Fatalf("got %d reservations, want %d", got, reservations)
	}
	return h, inbox
}

// TestAccessChangesAreSettled covers a list that becomes or stops being empty, which affects everybody, and single agents.
func TestAccessChangesAreSettled(t *testing.T) {
	h, open := newReservedHarness(t, 3)
	h.mustApply(PutGroup{ID: "g", Name: "G", Members: []ListedAgent{{Agent: agentID(0)}, {Agent: agentID(1)}}})
	restricted := open
	restricted.Access = []RosterEntry{{Group: "g"}}
	for _, step := range []struct {
		command      Command
		conversation store.ConversationID
		want         store.AssignmentState
	}{
		{restricted, "c2", store.StateWaiting},
		{open, "c2", store.StateAssigned},
		{restricted, "c1", store.StateManual},
		{DeleteGroupMember{"g", agentID(1)}, "c1", store.StateWaiting},
		{PutGroupMember{"g", agentID(3)}, "c1", store.StateAssigned},
	} {
		h.mustApply(step.command)
		if got := h.conversation(step.conversation).Assignment.State; got != step.want {
			t.Fatalf("after %+v: %s is %s, want %s", step.command, step.conversation, got, step.want)
		}
	}
}

// No member is named before or after the change, so only the change of the inbox itself can serve the queue.
func TestEmptiedAccessListServesQueue(t *testing.T) {
	h, open := newReservedHarness(t, 0)
	restricted := open
	restricted.Access = []RosterEntry{{Agent: "outsider"}}
	h.mustApply(PutAgent{ID: "outsider", Name: "Outsider"}, restricted, openCommand("c"))
	if got := h.conversation("c").Assignment.State; got != store.StateWaiting {
		t.Fatalf("with the list: got %s, want waiting", got)
	}
	h.mustApply(open)
	if got := h.conversation("c").Assignment.State; got != store.StateAssigned {
		t.Errorf("without the list: got %s, want assigned", got)
	}
}

func TestReviewingSpendsSteps(t *testing.T) {
	tier.Require(t, tier.CI)
	withoutInvariantChecks(t)
	const perEntry = freeReviewsPerEntry + reviewsPerStep*StepsPerEntry
	h, inbox := newReservedHarness(t, 2*perEntry+1)
	inbox.Assignment.LastAssignee = true
	h.mustApply(inbox)
	entries := 1
	for ; hasDeferredReview(h.state) && entries < 10; entries++ {
		h.apply()
	}
	if entries != 3 {
		t.Errorf("the review took %d entries, want 3", entries)
	}
}

func TestLongReviewKeepsQueueOrder(t *testing.T) {
	h, inbox := newReservedHarness(t, 3*StepsPerEntry)
	inbox.Assignment.WhenOwnerAbsent = "reassign"
	h.wantAllReassignedInQueueOrder(inbox)
}

// newPendingHarness returns a cluster in which the bot robo has so many conversations. Every seventh is urgent.
func newPendingHarness(t *testing.T, pending int) *harness {
	h := newBotHarness(t, store.MaxFeatureLevel)
	var commands []Command
	for i := 1; i < pending; i++ {
		id := fmt.Sprint("c", i)
		message := ReceiveMessage{Inbox: "i", ID: id, From: store.Sender{Address: id}}
		message.MintedContact = store.ContactID(id)
		message.MintedID = store.ConversationID(id)
		commands = append(commands, message)
		if i%7 == 0 {
			commands = append(commands, PutPriority{Conversation: message.MintedID, Priority: new(uint8(5))})
		}
	}
	h.mustApplyAll(commands)
	return h
}

func TestStoppedBotHandsOffInQueueOrder(t *testing.T) {
	newPendingHarness(t, 3*StepsPerEntry).wantAllReassignedInQueueOrder(PutPresence{Agent: "robo", Status: "away"})
}

func TestStoppingABotReadsOnlyWhatTheEntryHandsOff(t *testing.T) {
	tier.Require(t, tier.CI)
	wantFlatGrowth(t, 4*StepsPerEntry, 150, func(pending int) uint64 {
		h := newPendingHarness(t, pending)
		return lookupsOf(h.state, func() { h.mustApply(PutPresence{Agent: "robo", Status: "away"}) })
	})
}

func (h *harness) wantAllReassignedInQueueOrder(change Command) {
	t := h.t
	t.Helper()
	inOrder := slices.SortedFunc(h.state.Conversations.All(), func(a, b store.Conversation) int { return a.QueueKey().Compare(b.QueueKey()) })
	h.applyToCompletion(h.item(change))
	var previous store.RecordID
	for _, before := range inOrder {
		c := h.conversation(before.ID)
		if c.Assignment.Assignee == 0 || c.Assignment.Assignee == before.Assignment.Assignee {
			t.Fatalf("%s has no new assignee", c.ID)
		}
		decision := h.state.LastDecision(c)
		if decision.Compare(previous) < 0 {
			t.Fatalf("%s was assigned at %s, want after %s", c.ID, decision, previous)
		}
		previous = decision
	}
}

func TestCountsReadNoConversations(t *testing.T) {
	wantFlatGrowth(t, 50, 100, func(reservations int) uint64 {
		h, _ := newReservedHarness(t, reservations)
		return lookupsOf(h.state, func() { h.state.CountConversations(store.ConversationFilter{}, func(store.TeamInbox, int) {}) })
	})
}
