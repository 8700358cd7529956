package fsm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// putGroup writes a group row as PutGroup would, and updates the inboxes.
func (h *harness) putGroup(id store.GroupID, members ...int) {
	h.t.Helper()
	group := PutGroup{ID: id, Name: string(id)}
	for _, i := range members {
		group.Members = append(group.Members, ListedAgent{Agent: agentID(i)})
	}
	h.mustApply(group)
	checkState(h.t, h.state)
}

func checkState(t testing.TB, s *store.State) {
	if real, ok := t.(*testing.T); ok {
		checkIndexes(real, s)
	}
}

func (h *harness) assigneeID(id string) store.AgentID {
	h.t.Helper()
	agent, _ := h.state.Agents.Get(h.conversation(store.ConversationID(id)).Assignment.Assignee)
	return agent.ID
}

// TestGroupsOfAnInbox checks that an agent listed both directly and through a group counts once. Leaving the
// group leaves the ring, a new member takes queued conversations, and a group grants access.
func TestGroupsOfAnInbox(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(4, store.RotationSettings{})
	for i := range 4 {
		h.mustApply(setAvailable(i))
	}
	h.putGroup("g", 0, 1)
	h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t"},
		Access: []RosterEntry{{Group: "g"}, {Agent: agentID(1)}}, Members: []RosterEntry{{Group: "g"}}})
	for n, want := range []int{0, 1, 0, 1} {
		h.mustApply(openCommand(fmt.Sprint("c", n)))
		if got := h.assigneeID(fmt.Sprint("c", n)); got != agentID(want) {
			t.Fatalf("conversation %d went to %s, want %s", n, got, agentID(want))
		}
	}
	if r := h.mustReject(DeleteInboxAccess{Inbox: "i", Agent: agentID(0)}); r.Reason != store.NotFound {
		t.Errorf("taking out who is there through a group: %+v", r)
	}

	h.putGroup("g", 2)
	h.mustApply(openCommand("waits")) // 2 is a member through the group, with access through it
	if got := h.assigneeID("waits"); got != agentID(2) {
		t.Fatalf("it went to %s, who is not in the group any more", got)
	}
	h.putGroup("g")
	h.mustApply(openCommand("late"))
	if got := h.assigneeID("late"); got != "" {
		t.Fatalf("a group without members let %s in", got)
	}
	h.putGroup("g", 3)
	if got := h.assigneeID("late"); got != agentID(3) {
		t.Fatalf("what waited is with %q after the group let somebody in", got)
	}
}

// TestOwnerBacklogSpansEntries has more conversations wait for an owner than one entry can assign. The next
// entry continues at once, and nothing is assigned twice.
func TestOwnerBacklogSpansEntries(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", WhenOwnerAbsent: "wait"}},
		PutContact{ID: "p", Name: "P", Owner: agentID(0)})
	const many = StepsPerEntry + 10
	var opens []Command
	for i := range many {
		opens = append(opens, openCommand(fmt.Sprint("c", i)))
	}
	h.mustApplyAll(opens)
	h.mustApply(setAvailable(0))
	agent, _ := h.state.Agents.ByID(agentID(0))
	if !ownsContacts(h.state, agent.Handle) {
		t.Error("she owns a contact")
	}
	if got := h.state.OpenConversationCount(agent.Handle); got != StepsPerEntry {
		t.Fatalf("one entry gave her %d, want its %d steps", got, StepsPerEntry)
	}
	if due, ok := h.state.NextDueTime(); !ok || due > h.nowMs {
		t.Fatalf("the rest is due at %d, want now, %d", due, h.nowMs)
	}
	h.apply()
	if got := h.state.OpenConversationCount(agent.Handle); got != many {
		t.Fatalf("she has %d, want %d", got, many)
	}
	checkIndexes(t, h.state)
}

// TestLimitsOfAnInbox checks that an inbox accepts MaxMembers roster entries and no more.
func TestLimitsOfAnInbox(t *testing.T) {
	h := newHarness(t)
	var agents []Command
	var full []RosterEntry
	for i := range store.MaxMembers + 1 {
		agents = append(agents, putAgent(i))
		full = append(full, RosterEntry{Agent: agentID(i)})
	}
	h.mustApplyAll(agents)
	h.mustApply(PutInbox{ID: "i", Name: "I", Access: full[:store.MaxMembers], Members: full[:store.MaxMembers]})
	for _, c := range []Command{PutInboxAccess{"i", agentID(store.MaxMembers)}, PutInboxMember{"i", agentID(store.MaxMembers)}} {
		if r := h.mustReject(c); r.Reason != store.ListFull {
			t.Errorf("%T: %+v", c, r)
		}
	}
	for _, c := range []Command{PutInbox{ID: "i", Name: "I", Access: full}, PutInbox{ID: "i", Name: "I", Members: full}} {
		if r := h.mustReject(c); r.Reason != store.Invalid || r.Fields[0].Code != "too_many" {
			t.Errorf("%+v", r)
		}
	}
}

// ownsContacts reports whether an agent owns any contact.
func ownsContacts(s *store.State, agent store.AgentHandle) bool {
	key, ok := store.First(s.Contacts.Owners.From(store.OwnerKey{Owner: agent}))
	return ok && key.Owner == agent
}

// putInboxWithOfficeHours puts an inbox that waits for the schedule "office", which opens after ms.
func (h *harness) putInboxWithOfficeHours(ms int64) {
	h.t.Helper()
	h.mustApply(officeSchedule(newHorizon(h.nowMs, 0, store.ScheduleTransition{AtMs: h.nowMs + ms, On: 1})))
	h.mustApply(PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", Hours: "office", OutsideHours: "wait"}})
}

// TestBacklogIsRoutedWhenOfficeOpens checks that waiting conversations are routed in arrival order, over as
// many entries as needed, and that new arrivals wait behind them.
func TestBacklogIsRoutedWhenOfficeOpens(t *testing.T) {
	const n = StepsPerEntry + 50
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), setAvailable(1))
	h.putInboxWithOfficeHours(1000)
	for i := range n {
		h.mustApply(openCommand(fmt.Sprintf("c%04d", i)))
	}
	h.nowMs += 1000
	var order []string
	look := func() {
		for _, rec := range h.lastRecords() {
			if rec.Event == store.ConversationRequeued {
				c, _ := h.state.Conversations.Get(rec.Conversation)
				order = append(order, string(c.ID))
			}
		}
	}
	h.mustApply(openCommand("late"))
	look()
	if got := h.conversation("late").Assignment; got.Cause != store.CauseOutsideHours {
		t.Errorf("what came while others waited is %s (%s)", got.State, got.Cause)
	}
	for due, ok := h.state.NextDueTime(); ok && due <= h.nowMs; due, ok = h.state.NextDueTime() {
		h.apply()
		look()
	}
	if len(order) != n+1 || order[n] != "late" || order[0] != "c0000" || order[n-1] != fmt.Sprintf("c%04d", n-1) {
		t.Errorf("%d went on, from %s to %s", len(order), order[0], order[len(order)-1])
	}
}

// TestShiftPresenceChangesInBatches checks that an entry changes no more presences than its step budget
// allows, and that later entries finish the rest.
func TestShiftPresenceChangesInBatches(t *testing.T) {
	const n = StepsPerEntry + 100
	h := newHarness(t)
	h.setUpTeam(n, store.RotationSettings{})
	put := officeSchedule(newHorizon(h.nowMs, 0, store.ScheduleTransition{AtMs: h.nowMs + 1000, On: 3}, store.ScheduleTransition{AtMs: h.nowMs + 2000, On: 0}), "early")
	put.Presence = true
	for i := range n {
		put.Shifts[0].Agents = append(put.Shifts[0].Agents, RosterEntry{Agent: agentID(i)})
	}
	h.mustApply(put)
	countPresent := func() (count int) {
		for i := range n {
			if h.status(i) == rotation.StatusAvailable {
				count++
			}
		}
		return count
	}
	h.nowMs += 1000
	h.apply()
	if got := countPresent(); got == 0 || got > StepsPerEntry {
		t.Fatalf("%d follow in one entry", got)
	}
	h.nowMs += 1000 // the shift ends before every agent has started it
	for due, ok := h.state.NextDueTime(); ok && due <= h.nowMs; due, ok = h.state.NextDueTime() {
		before := countPresent()
		h.apply()
		if got := countPresent(); got-before > StepsPerEntry || before-got > StepsPerEntry {
			t.Fatal("an entry did more than its steps")
		}
	}
	if got := countPresent(); got != 0 {
		t.Errorf("%d are still there after the shift", got)
	}
}

// TestScheduleQueriesForRules checks that the queries that rules make use the current time and expand groups,
// and that a deleted schedule counts as closed.
func TestScheduleQueriesForRules(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(3, store.RotationSettings{})
	h.putGroup("g", 1)
	put := officeSchedule(newHorizon(h.nowMs, 0, store.ScheduleTransition{AtMs: h.nowMs + 1000, On: 3}), "early")
	put.Shifts[0].Agents = []RosterEntry{{Agent: agentID(0)}, {Group: "g"}}
	h.mustApply(put)
	row, _ := h.state.Schedules.ByID("office")
	ask := func() string {
		observed := []string{fmt.Sprint(h.state.IsScheduleOpen(row.Handle))}
		for i := range 3 {
			observed = append(observed, fmt.Sprint(h.state.IsOnShift(row.Handle, h.agentHandle(i))))
		}
		return strings.Join(observed, " ")
	}
	if got := ask(); got != "false false false false" {
		t.Errorf("before it begins: %s", got)
	}
	h.nowMs += 1000
	h.apply()
	if got := ask(); got != "true true true false" {
		t.Errorf("when it is on: %s", got)
	}
	h.mustApply(DeleteSchedule{"office"})
	if got := ask(); got != "false false false false" {
		t.Errorf("when it is removed: %s", got)
	}
}

func init() {
	laterSamples["later entry of inbox.put, excluded"] = PutInbox{Excluded: []RosterEntry{{Agent: "chris"}}}
	laterRows["inboxes, excluded"] = store.Inbox{People: store.InboxPeople{Excluded: store.Roster{{Agent: 1}}}}
}

func TestExclusionAppliesOnlyToTheOwnTeam(t *testing.T) {
	h := newSalesHarness(t, PutTeam{})
	inbox := inboxWithPreviews(false)
	inbox.Excluded = []RosterEntry{{Agent: agentID(0)}, {Agent: agentID(2)}}
	h.mustApply(inbox, openCommand("c1"), openCommand("c2"), TransferConversation{Conversation: "c2", Team: "sales"})
	h.wantAssignee("c1", "", store.StatusOpen)
	h.wantAssignee("c2", agentID(0), store.StatusOpen)
	h.mustApply(PutMember{Team: "t", Agent: agentID(1)})
	h.wantAssignee("c1", agentID(1), store.StatusOpen)

	h.mustApply(DeleteMember{Team: "t", Agent: agentID(1)}, openCommand("c3"))
	inbox.Assignment.Team = "sales"
	h.mustApply(inbox)
	h.wantAssignee("c3", agentID(2), store.StatusOpen)
}

func TestReplyURLIsValidated(t *testing.T) {
	for template, valid := range map[string]bool{
		"https://crm.example/{contact}?n={name}#{conversation}": true, "sms:{phone}": true, "mailto:{email}": true,
		"javascript:alert(1)": false, "data:text/html,x": false, "{address}": false, "//crm.example": false, "https:{name}": false,
		"https://{name}.example/": false, "https://crm.example{name}": false, "https:///{name}": false, `https://\/{name}`: false,
		"https://crm.example/{text}": false, "https://crm.example/" + strings.Repeat("x", store.MaxAttributeRunes): false,
	} {
		if err := (PutInbox{ID: "i", Name: "I", ReplyURL: template}).Validate(); (err == nil) != valid {
			t.Errorf("%s: %v", template, err)
		}
	}
}

func TestAccessListErrorCountsADeletedEntry(t *testing.T) {
	h := newHarness(t)
	inbox := PutInbox{ID: "i", Name: "I", Access: []RosterEntry{{Agent: "leaver"}}}
	h.mustApply(PutAgent{ID: "leaver", Name: "Leaver"}, inbox, DeleteAgent{ID: "leaver"})
	inbox.Access = append(inbox.Access, RosterEntry{Agent: "mistyped"})
	rejection := h.apply(h.item(inbox))[0].Rejection
	if rejection == nil {
		t.Fatal("an unknown agent was accepted")
	}
	if got, want := rejection.Fields[0].Pointer, "/access/1/agent"; got != want {
		t.Errorf("got an error at %s, want %s", got, want)
	}
}
