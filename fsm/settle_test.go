package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func ownerInbox(whenAbsent string, access ...RosterEntry) PutInbox {
	assignment := InboxAssignment{Mode: "rotation", Team: "t", WhenOwnerAbsent: whenAbsent, SameCompany: &store.SameCompany{By: "domain"}}
	return PutInbox{ID: "i", Name: "I", Access: access, Assignment: assignment}
}

func teamOfBen(capacity uint32) PutTeam {
	return PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: "ben"}}, Capacity: &CapacitySettings{Open: &capacity},
		Rotation: &store.RotationSettings{DrainBurst: new(uint32(0))}}
}

// newOwnerOutsideTeamHarness has the available member ben. Ana is away, is no member, and owns the contact p and
// therefore the account of p's colleague.
func newOwnerOutsideTeamHarness(t testing.TB, level uint32) *harness {
	h := newHarnessAt(t, level)
	h.mustApply(PutAgent{ID: "ana", Name: "Ana"}, PutAgent{ID: "ben", Name: "Ben"},
		PutPresence{Agent: "ana", Status: "away"}, PutPresence{Agent: "ben", Status: "available"},
		PutGroup{ID: "g", Name: "G", Members: []ListedAgent{{Agent: "ana"}, {Agent: "ben"}}},
		teamOfBen(1), ownerInbox("wait", RosterEntry{Group: "g"}),
		PutContact{ID: "p", Name: "P", Addresses: []string{"p@acme.example"}, Owner: "ana"},
		PutContact{ID: "colleague", Name: "C", Addresses: []string{"c@acme.example"}},
		PutContact{ID: "stranger", Name: "S", Addresses: []string{"s@bolt.example"}})
	return h
}

func openFor(id store.ConversationID, contact store.ContactID) Command {
	return OpenConversation{ID: id, Inbox: "i", Contact: contact}
}

// waitEndingChanges are the changes after which a new conversation of the contact would not wait.
var waitEndingChanges = []struct {
	name    string
	contact store.ContactID
	change  Command
	want    store.AgentID
}{
	{"the owner loses access", "p", ownerInbox("wait", RosterEntry{Agent: "ben"}), "ben"},
	{"the owner leaves the group with access", "p", DeleteGroupMember{Group: "g", Agent: "ana"}, "ben"},
	{"the inbox reassigns", "p", ownerInbox("reassign"), "ben"},
	{"the inbox keeps", "p", ownerInbox("keep"), "ana"},
	{"the owner names a deputy", "p", PutPresence{Agent: "ana", Status: "away", Deputy: "ben"}, "ben"},
	{"the account's owner names a deputy", "colleague", PutPresence{Agent: "ana", Status: "away", Deputy: "ben"}, "ben"},
	{"the account's owner loses access", "colleague", DeleteGroupMember{Group: "g", Agent: "ana"}, "ben"},
	{"a merge leaves the account without an owner", "colleague", MergeContacts{Contact: "stranger", From: "p"}, "ben"},
}

func TestChangeEndsWaitForOwner(t *testing.T) {
	for _, c := range waitEndingChanges {
		t.Run(c.name, func(t *testing.T) {
			h := newOwnerOutsideTeamHarness(t, store.MaxFeatureLevel)
			h.mustApply(openFor("early", c.contact))
			h.wantAssignee("early", "", store.StatusOpen)
			h.mustApply(c.change, openFor("late", c.contact))
			h.wantAssignee("early", c.want, store.StatusOpen)
			h.wantAssignee("late", "", store.StatusOpen)
		})
	}
}

func TestUpgradeServesStuckConversations(t *testing.T) {
	for _, c := range waitEndingChanges {
		t.Run(c.name, func(t *testing.T) {
			h := newOwnerOutsideTeamHarness(t, feature.Settling.Level()-1)
			h.mustApply(openFor("stuck", c.contact))
			h.applyToCompletion(h.item(c.change))
			h.wantAssignee("stuck", "", store.StatusOpen)
			h.applyToCompletion(h.item(RaiseSemantics{To: feature.Settling.Level()}))
			h.wantAssignee("stuck", c.want, store.StatusOpen)
		})
	}
}

func TestRaisedCapacityServesOwnerOutsideTeam(t *testing.T) {
	h := newOwnerOutsideTeamHarness(t, store.MaxFeatureLevel)
	h.mustApply(PutPresence{Agent: "ana", Status: "available"}, openFor("first", "p"), openFor("second", "p"))
	h.wantAssignee("second", "", store.StatusOpen)
	h.mustApply(teamOfBen(2))
	h.wantAssignee("second", "ana", store.StatusOpen)
}

func TestDeputyServesReservationsInQueueOrder(t *testing.T) {
	h := newOwnerOutsideTeamHarness(t, store.MaxFeatureLevel)
	h.mustApply(PutPresence{Agent: "ana", Status: "away", Deputy: "ben"},
		openFor("c0", "stranger"), openFor("c1", "stranger"), openFor("c2", "p"), openFor("c3", "stranger"), openFor("c4", "p"))
	for i := range 4 {
		h.mustApply(CloseConversation{store.ConversationID(fmt.Sprint("c", i))})
		h.wantAssignee(store.ConversationID(fmt.Sprint("c", i+1)), "ben", store.StatusOpen)
	}
}

// Ana is away, and gets a slot at the same time as her deputy. If he fills his slot with other work, her conversation is hers again.
func TestAbsentDefaultAssigneeIsServedWhenTheDeputyFillsUp(t *testing.T) {
	defaultInbox := func(id store.InboxID, agent store.AgentID) PutInbox {
		return PutInbox{ID: id, Name: "I", Assignment: InboxAssignment{Mode: "default_assignee", Agent: agent, Team: "t"}}
	}
	rotationInbox := PutInbox{ID: "bens", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t"}}
	for name, bensInbox := range map[string]PutInbox{"reserved for him": defaultInbox("bens", "ben"), "queued": rotationInbox} {
		t.Run(name, func(t *testing.T) {
			h := newOwnerOutsideTeamHarness(t, store.MaxFeatureLevel)
			open := func(id store.ConversationID, inbox store.InboxID) Command {
				return OpenConversation{ID: id, Inbox: inbox, Contact: "stranger"}
			}
			h.mustApply(defaultInbox("anas", "ana"), bensInbox, open("a1", "anas"), open("b1", "bens"))
			h.mustApply(PutPresence{Agent: "ana", Status: "away", Deputy: "ben"}, open("b2", "bens"), open("a2", "anas"))
			h.wantAssignee("a2", "", store.StatusOpen)
			h.mustApply(teamOfBen(2))
			h.wantAssignee("b2", "ben", store.StatusOpen)
			h.wantAssignee("a2", "ana", store.StatusOpen)
		})
	}
}

func TestReviewKeepsStepBudgetAndOrder(t *testing.T) {
	h := newOwnerOutsideTeamHarness(t, store.MaxFeatureLevel)
	h.mustApply(teamOfBen(MaxOpenLimit))
	var waiting, served []string
	for i := range 2*StepsPerEntry + 10 {
		waiting = append(waiting, fmt.Sprint("c", i))
		h.mustApply(openCommand(waiting[i]))
	}
	h.mustApply(ownerInbox("reassign"))
	for range 3 {
		before := len(served)
		for _, rec := range h.lastRecords() {
			if rec.Decision != nil {
				served = append(served, string(h.state.Conversations.IDOf(rec.Conversation)))
			}
		}
		if len(served)-before > StepsPerEntry {
			t.Errorf("one entry routed %d conversations", len(served)-before)
		}
		h.apply()
	}
	if !slices.Equal(served, waiting) {
		t.Errorf("routed %v", served)
	}
}

// TestWaitingAgreesWithRouting does not rely on the predicates that settle and the invariants share: after each
// random change, it routes every reserved conversation again on a copy, which must reserve it for the same agent.
func TestWaitingAgreesWithRouting(t *testing.T) {
	compared := 0
	few := tier.CoveringSeeds(4)
	for _, seed := range tier.Pick(few, few, tier.Seeds(100)) {
		h := newOwnerOutsideTeamHarness(t, store.MaxFeatureLevel)
		h.mustApply(PutAgent{ID: "cho", Name: "Cho"})
		random := rand.New(rand.NewPCG(seed, 0))
		for step := range 200 {
			command := drawOwnerCommand(random, step)
			h.nowMs += 5000
			h.apply(h.item(command))
			h.applyToCompletion(h.item(BeginCheckpoint{}))
			for key := range h.state.Conversations.Reserved.From(store.ReservationKey{}) {
				compared++
				c, _ := h.state.Conversations.Get(key.Handle)
				scratch := &Tx{State: h.state.Clone(), steps: StepsPerEntry}
				scratch.Index++
				scratch.rerouteReservation(&c)
				if c.Assignment.ReservedFor != key.Agent {
					t.Fatalf("seed %d: after %T%+v, %s waits as %s, but routing gives %+v", seed, command, command, c.ID, key.Cause, c.Assignment)
				}
			}
		}
	}
	if compared < 200 {
		t.Errorf("only %d reservations were compared", compared)
	}
}

func drawOwnerCommand(random *rand.Rand, step int) Command {
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	agent := func() store.AgentID { return store.AgentID(pick("ana", "ben", "cho")) }
	contact := store.ContactID(pick("p", "colleague", "stranger"))
	open := openFor(store.ConversationID(fmt.Sprint("c", step)), contact)
	earlier := store.ConversationID(fmt.Sprint("c", random.IntN(step+1)))
	team := teamOfBen(1 + random.Uint32N(8))
	team.Members = []TeamMember{{Agent: agent()}}
	team.WrapUpSeconds = 30 * random.Uint32N(2)
	commands := []Command{
		open, open, open, open, team, CloseConversation{earlier}, CloseConversation{earlier}, CloseConversation{earlier},
		AssignConversation{Conversation: earlier, Agent: agent()},
		ownerInbox(pick("wait", "wait", "keep", "reassign"), RosterEntry{Group: "g"}, RosterEntry{Agent: agent()}),
		PutGroup{ID: "g", Name: "G", Members: []ListedAgent{{Agent: agent()}, {Agent: agent()}}},
		PutPresence{Agent: agent(), Status: pick("available", "available", "in_break")},
		PutPresence{Agent: agent(), Status: "away", Deputy: agent()},
		PutContactOwner{Contact: contact, Agent: agent(), Conversations: pick("all", "none")},
		DeleteContactOwner{contact, pick("all", "none")},
	}
	return commands[random.IntN(len(commands))]
}

func TestRefundReturnsOnlyItsOwnRateCharge(t *testing.T) {
	h := newOwnerOutsideTeamHarness(t, store.MaxFeatureLevel)
	limited := teamOfBen(9)
	limited.Rate = &RateSettings{Limit: 1, WindowSeconds: 60}
	outcomes := h.mustApply(openFor("uncounted", "stranger"), limited, openFor("counted", "stranger"), openFor("waiting", "stranger"))
	h.mustApply(RefundDecision{Decision: outcomes[0].Decision.String()})
	h.wantAssignee("waiting", "", store.StatusOpen)
	h.mustApply(RefundDecision{Decision: outcomes[2].Decision.String()})
	h.wantAssignee("waiting", "ben", store.StatusOpen)
}

func TestRefundFindsChargeFromBeforeUpgrade(t *testing.T) {
	h := newOwnerOutsideTeamHarness(t, feature.RefundsByDecision.Level()-1)
	limited := teamOfBen(9)
	limited.Rate = &RateSettings{Limit: 2, WindowSeconds: 60}
	old := h.mustApply(limited, openFor("old", "stranger"))[1]
	h.nowMs++
	h.mustApply(RaiseSemantics{To: feature.RefundsByDecision.Level()}, openFor("new", "stranger"), openFor("waiting", "stranger"))
	h.wantAssignee("waiting", "", store.StatusOpen)
	h.mustApply(RefundDecision{Decision: old.Decision.String()})
	h.wantAssignee("waiting", "ben", store.StatusOpen)
}

func TestArrivalDoesNotOvertakeDeferredReservation(t *testing.T) {
	for _, contact := range []store.ContactID{"p", "colleague", "stranger"} {
		h := newOwnerOutsideTeamHarness(t, store.MaxFeatureLevel)
		team := teamOfBen(StepsPerEntry + 1)
		team.Members = []TeamMember{{Agent: "ana"}}
		h.mustApply(team)
		for i := range StepsPerEntry {
			h.mustApply(openCommand(fmt.Sprint("c", i)))
		}
		h.mustApply(openCommand("deferred"))
		h.mustApply(PutPresence{Agent: "ana", Status: "available"}, openFor("late", contact))
		h.apply()
		h.wantAssignee("deferred", "ana", store.StatusOpen)
		h.wantAssignee("late", "", store.StatusOpen)
	}
}

func TestWaitForSuspendedDefaultAssigneeEnds(t *testing.T) {
	inboxOf := func(agent store.AgentID) Command {
		return PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "default_assignee", Team: "t", Agent: agent}}
	}
	changes := map[store.AgentID]Command{"ana": PutAgent{ID: "ana", Name: "Ana", Suspended: new(false)}, "ben": inboxOf("ben")}
	for want, change := range changes {
		h := newOwnerOutsideTeamHarness(t, store.MaxFeatureLevel)
		h.mustApply(inboxOf("ana"), PutAgent{ID: "ana", Name: "Ana", Suspended: new(true)}, openFor("c", "stranger"))
		h.wantAssignee("c", "", store.StatusOpen)
		h.mustApply(change)
		h.wantAssignee("c", want, store.StatusOpen)
	}
}
