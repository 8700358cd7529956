package fsm

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// newSkillsHarness returns a harness whose team "t" has members who are not at work yet, and four queued conversations for each.
// Each member has two of 20 skills and three slots.
func newSkillsHarness(t *testing.T, level uint32, members int) *harness {
	h := newHarnessAt(t, level)
	h.setUpTeam(members, store.RotationSettings{})
	var commands []Command
	skill := func(n int) string { return fmt.Sprint("skill", n%20) }
	for i := range members {
		agent := h.limitedAgent(i, 3).(PutAgent)
		agent.Skills = []string{skill(i), skill(i + 1 + i/20%19)}
		commands = append(commands, agent)
	}
	for i := range 4 * members {
		id := store.ConversationID(fmt.Sprintf("c%04d", i))
		commands = append(commands, OpenConversation{ID: id, Inbox: "i", Contact: "p", Requires: &store.Requirement{Skill: skill(i * 7)}})
	}
	h.mustApplyAll(commands)
	return h
}

// startShift makes all members of team "t" eligible in one entry.
func (h *harness) startShift(members int) {
	h.t.Helper()
	team := PutTeam{ID: "t", Name: "T", Rotation: &store.RotationSettings{AssignTo: "anyone"}}
	for i := range members {
		team.Members = append(team.Members, TeamMember{Agent: agentID(i)})
	}
	h.mustApply(team)
}

// drainQueues returns the assignments of the last entry, and of each that is due at once.
func (h *harness) drainQueues() (entries [][]string) {
	for {
		var assignments []string
		for _, id := range h.lastAssignedIDs() {
			assignments = append(assignments, fmt.Sprint(id, ">", h.conversation(store.ConversationID(id)).Assignment.Assignee))
		}
		entries = append(entries, assignments)
		if due, some := h.state.NextDueTime(); !some || due > h.nowMs {
			return entries
		}
		h.apply()
	}
}

// TestBudgetCountsMembers checks that the budget changes how a drain is divided into entries, and not who gets what.
func TestBudgetCountsMembers(t *testing.T) {
	for members, wantMost := range map[int]int{maxSmallTeam: 3 * maxSmallTeam, 200: 2 * visitsPerEntry / 200} {
		drainAt := func(level uint32) [][]string {
			h := newSkillsHarness(t, level, members)
			h.startShift(members)
			return h.drainQueues()
		}
		before, after := drainAt(feature.BudgetCountsMembers.Level()-1), drainAt(store.MaxFeatureLevel)
		if got, want := slices.Concat(after...), slices.Concat(before...); !slices.Equal(got, want) || len(got) < 2*members {
			t.Errorf("%d members: got the assignments %v, want %v", members, got, want)
		}
		for i, entry := range after {
			if len(entry) > wantMost {
				t.Errorf("%d members: entry %d made %d assignments, want at most %d", members, i, len(entry), wantMost)
			}
		}
		if members == maxSmallTeam && len(after) != 1 {
			t.Errorf("a small team needed %d entries, want 1", len(after))
		}
	}
}

// addSmallTeam adds the team and inbox "small". Its only member, ana, has the given number of slots and is not at work.
func (h *harness) addSmallTeam(slots int) {
	h.mustApply(
		PutAgent{ID: "ana", Name: "Ana", Limits: &LimitSettings{Open: limitOrNil(slots)}},
		PutTeam{ID: "small", Name: "Small", Members: []TeamMember{{Agent: "ana"}}}, rotationInbox("small", "small"))
}

func (h *harness) wantHeldBy(id store.ConversationID, want store.AgentID) {
	h.t.Helper()
	if got := h.state.Agents.IDOf(h.conversation(id).Assignment.Assignee); got != want {
		h.t.Errorf("got the assignee %q for %s, want %q", got, id, want)
	}
}

func TestPausedDrainStallsNoOtherTeam(t *testing.T) {
	h := newSkillsHarness(t, store.MaxFeatureLevel, 200)
	h.addSmallTeam(1)
	h.mustApply(PutPresence{Agent: "ana", Status: "available"},
		OpenConversation{ID: "first", Inbox: "small", Contact: "p"}, OpenConversation{ID: "second", Inbox: "small", Contact: "p"})
	h.startShift(200)

	h.mustApply(openCommand("late"), CloseConversation{Conversation: "first"}) // the arrival spends the budget on its team's backlog
	h.wantHeldBy("second", "ana")
	h.wantHeldBy("late", "")
	if q, _ := h.queue(); !q.Unserved {
		t.Error("the large team's drain has ended, so the entry did not pause")
	}
}

func TestDueFallbackOfPausedDrainHoldsUpNoTimer(t *testing.T) {
	h := newSkillsHarness(t, store.MaxFeatureLevel, 200)
	h.addSmallTeam(1)
	fallback := &store.FallbackSettings{To: "team_inbox", AfterSeconds: uint32Ptr(1)}
	team := PutTeam{ID: "t", Name: "T", Rotation: &store.RotationSettings{AssignTo: "anyone", Fallback: fallback}}
	for i := range 200 {
		team.Members = append(team.Members, TeamMember{Agent: agentID(i)})
	}
	until := time.UnixMilli(h.nowMs + 2000).UTC().Format(time.RFC3339)
	h.mustApply(PutPresence{Agent: "ana", Status: "available"}, PutPresence{Agent: "ana", Status: "in_break", Until: until},
		OpenConversation{ID: "other", Inbox: "small", Contact: "p"}, team)

	h.nowMs += 3000
	h.apply()
	h.apply()
	h.wantHeldBy("other", "ana")
	if q, _ := h.queue(); !q.Unserved {
		t.Error("the large team's drain has ended, so it held up nothing")
	}
}

// A routeToAna sends the conversation "new" to ana without a turn. setUp runs while she has no other work.
type routeToAna struct {
	setUp []Command
	send  Command
}

func listRoutesToAna() map[string]routeToAna {
	inbox := func(assignment InboxAssignment) Command {
		return PutInbox{ID: "direct", Name: "Direct", Assignment: assignment}
	}
	plain := inbox(InboxAssignment{Mode: "rotation", Team: "empty"})
	open := OpenConversation{ID: "new", Inbox: "direct", Contact: "q"}
	served := func(id store.ConversationID, inbox Command) []Command {
		return []Command{
			inbox, OpenConversation{ID: id, Inbox: "direct", Contact: "q"},
			AssignConversation{Conversation: id, Agent: "ana"}, CloseConversation{Conversation: id},
		}
	}
	fallback := &store.RotationSettings{Fallback: &store.FallbackSettings{To: "agent", Agent: "ana"}}
	rule := store.RuleBody{On: store.Trigger{On: store.OnOpened, Inbox: "direct"}}
	rule.Steps = []store.Step{{Assign: &store.AssignStep{Agent: "ana"}}}
	return map[string]routeToAna{
		"owner": {[]Command{plain, PutContact{ID: "q", Name: "Q", Owner: "ana"}}, open},
		"deputy": {[]Command{
			plain, PutAgent{ID: "ben", Name: "Ben"}, PutPresence{Agent: "ben", Status: "away", Deputy: "ana"},
			PutContact{ID: "q", Name: "Q", Owner: "ben"},
		}, open},
		"default assignee": {[]Command{inbox(InboxAssignment{Mode: "default_assignee", Agent: "ana"})}, open},
		"last assignee":    {served("old", inbox(InboxAssignment{Mode: "rotation", Team: "empty", LastAssignee: true})), open},
		"reopening":        {served("new", rotationInbox("direct", "small")), ReopenConversation{Conversation: "new"}},
		"fallback":         {[]Command{plain, PutTeam{ID: "empty", Name: "Empty", Rotation: fallback}}, open},
		"rule":             {[]Command{plain, PutRule{ID: "r", Name: "R", RuleBody: rule}, PublishRule{"r"}}, open},
	}
}

// pauseBeforeAna returns a harness, and the commands that use up an entry's steps and then bring ana to work. The conversation
// "early" waits for her.
func pauseBeforeAna(t *testing.T, slots int, setUp ...Command) (*harness, []Command) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{DrainBurst: uint32Ptr(0)})
	h.addSmallTeam(slots)
	h.mustApply(OpenConversation{ID: "early", Inbox: "small", Contact: "p"})
	h.mustApply(PutTeam{ID: "empty", Name: "Empty"}, PutContact{ID: "q", Name: "Q"})
	h.mustApply(setUp...)
	h.mustApplyAll(openCommands("c", StepsPerEntry))
	return h, []Command{setAvailable(0), PutPresence{Agent: "ana", Status: "available"}}
}

func TestDirectRoutesDoNotOvertakeWithoutSteps(t *testing.T) {
	for name, route := range listRoutesToAna() {
		for slots, want := range map[int]store.AgentID{1: "", 2: "ana"} {
			t.Run(fmt.Sprint(name, "/", slots, " slots"), func(t *testing.T) {
				h, pause := pauseBeforeAna(t, slots, route.setUp...)
				h.mustApply(append(pause, route.send)...)
				h.wantHeldBy("early", "")
				h.wantHeldBy("new", want)
				h.drainQueues()
				h.wantHeldBy("early", "ana")
			})
		}
	}
}

func TestEscalationWaitsForSteps(t *testing.T) {
	escalating := PutTeam{ID: "empty", Name: "Empty", Members: []TeamMember{{Agent: "ben"}},
		Escalations: []EscalationSettings{{When: "no_first_reply", AfterSeconds: 5, Do: "agent", Agent: "ana"}}}
	for slots, want := range map[int]store.AgentID{1: "ben", 2: "ana"} {
		h, pause := pauseBeforeAna(t, slots, PutAgent{ID: "ben", Name: "Ben"}, PutPresence{Agent: "ben", Status: "available"}, escalating,
			rotationInbox("direct", "empty"), OpenConversation{ID: "new", Inbox: "direct", Contact: "q"})
		h.mustApply(pause...)
		h.nowMs += 5000
		h.state.NowMs = h.nowMs
		h.state.Index++
		tx := &Tx{State: h.state, steps: 1}
		tx.startLoggingChanges()
		tx.fireTimers()
		tx.stopLoggingChanges()
		h.wantHeldBy("new", want)
		h.apply()
		h.wantHeldBy("early", "ana")
	}
}

func TestEscalationMakesNoOfferAheadOfPausedQueue(t *testing.T) {
	escalating := PutTeam{ID: "empty", Name: "Empty", Members: []TeamMember{{Agent: "ana"}, {Agent: "ben"}}}
	escalating.Rotation = &store.RotationSettings{OfferSeconds: uint32Ptr(60)}
	escalating.Escalations = []EscalationSettings{{When: "no_first_reply", AfterSeconds: 5, Do: "next"}}
	h, pause := pauseBeforeAna(t, 2, PutAgent{ID: "ben", Name: "Ben"}, escalating, rotationInbox("direct", "empty"),
		OpenConversation{ID: "new", Inbox: "direct", Contact: "q"}, AssignConversation{Conversation: "new", Agent: "ben"})
	h.mustApply(pause...)
	h.nowMs += 5000
	h.apply()
	h.wantHeldBy("early", "ana")
	h.nowMs++
	h.apply()
	if got := h.state.Agents.IDOf(h.conversation("new").Assignment.Offered); got != "ana" {
		t.Errorf("the escalated conversation is offered to %q, want ana", got)
	}
}
