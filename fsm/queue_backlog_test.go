package fsm

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

const morningMs = 3_600_000 // from the start of a test

func (h *harness) openBacklog(n int) {
	var commands []Command
	for i := range n {
		commands = append(commands, openCommand(fmt.Sprint("night", i)))
	}
	h.mustApplyAll(commands)
}

// runClock advances the time as a leader does, whose entries are a millisecond apart at least.
func (h *harness) runClock(ms int64) {
	endMs := h.nowMs + ms
	for due, ok := h.state.NextDueTime(); ok && due <= endMs; due, ok = h.state.NextDueTime() {
		h.nowMs = max(h.nowMs+1, due)
		h.apply()
	}
	h.nowMs = max(h.nowMs, endMs)
}

func (h *harness) wantLoads(want ...uint32) {
	h.t.Helper()
	var got []uint32
	for i := range want {
		got = append(got, h.state.Conversations.Load.Count(h.agentHandle(i)))
	}
	if !slices.Equal(got, want) {
		h.t.Fatalf("the agents have %v conversations, want %v", got, want)
	}
}

// putMorningShift puts the agents from first up to end on a shift that starts after ms.
func (h *harness) putMorningShift(id store.ScheduleID, first, end int, ms int64) {
	put := officeSchedule(newHorizon(h.nowMs, 0, store.ScheduleTransition{AtMs: h.nowMs + ms, On: 3}), "early")
	if ms == 0 {
		put.Ahead = newHorizon(h.nowMs, 3)
	}
	put.ID, put.Presence = id, true
	for i := first; i < end; i++ {
		put.Shifts[0].Agents = append(put.Shifts[0].Agents, RosterEntry{Agent: agentID(i)})
	}
	h.mustApply(put)
}

func (h *harness) timeAfter(ms int64) string {
	return time.UnixMilli(h.nowMs + ms).UTC().Format(time.RFC3339Nano)
}

func TestAgentsWhoStartTogetherShareTheBacklog(t *testing.T) {
	starts := map[string]func(h *harness, n int){
		"shift":        func(h *harness, n int) { h.putMorningShift("s", 0, n, morningMs) },
		"edited shift": func(h *harness, n int) { h.putMorningShift("s", 0, n, 0) },
		"shifts, plans and ends of absences": func(h *harness, n int) {
			h.putMorningShift("s1", 0, 2, morningMs)
			h.putMorningShift("s2", 2, n/2, morningMs)
			h.mustApply(PutPresence{Agent: agentID(0), Status: "away", Until: h.timeAfter(morningMs)})
			for i := n / 2; i < n; i++ {
				h.mustApply(PutPresence{Agent: agentID(i), Status: "available", From: h.timeAfter(morningMs)})
			}
		},
		"shift with a dwell time": func(h *harness, n int) {
			team := PutTeam{ID: "t", Name: "T"}
			team.DwellSeconds = new(uint32(60))
			for i := range n {
				team.Members = append(team.Members, TeamMember{Agent: agentID(i)})
			}
			h.mustApply(team)
			h.putMorningShift("s", 0, n, morningMs)
		},
	}
	for name, start := range starts {
		for _, n := range []int{8, StepsPerEntry + 20} {
			t.Run(fmt.Sprint(name, "/", n), func(t *testing.T) {
				if n > StepsPerEntry {
					tier.Require(t, tier.CI)
				}
				h := newHarness(t)
				h.setUpTeam(n, store.RotationSettings{})
				h.openBacklog(n)
				start(h, n)
				h.runClock(2 * morningMs)
				h.wantLoads(slices.Repeat([]uint32{1}, n)...)
			})
		}
	}
}

func TestArrivalWaitsForTheRestOfAShiftStart(t *testing.T) {
	const n = StepsPerEntry + 20
	h := newHarness(t)
	h.setUpTeam(n, store.RotationSettings{})
	h.putMorningShift("s", 0, n, morningMs)
	h.nowMs += morningMs
	h.mustApply(openCommand("c"))
	h.wantLoads(0, 0)
	h.mustApply(BeginTerm{Node: "n2", Term: 2, ClusterID: "test"})
	h.wantLoads(1, 0)
}

func TestChangeSetSharesTheBacklog(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(4, store.RotationSettings{})
	h.openBacklog(4)
	var set MakeChanges
	for _, i := range []int{3, 2, 1, 0, 0} { // the last change has no effect
		set.Changes = append(set.Changes, NewChange(h.item(setAvailable(i))))
	}
	h.mustApply(set)
	h.wantLoads(1, 1, 1, 1)
}

func TestOfficeHoursBacklogKeepsTheDrainLimit(t *testing.T) {
	for name, fallback := range map[string]*store.FallbackSettings{"without a fallback": nil, "with a fallback": {To: "team_inbox"}} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t)
			h.setUpTeam(3, store.RotationSettings{Fallback: fallback})
			h.putInboxWithOfficeHours(morningMs)
			h.mustApply(setAvailable(0))
			h.openBacklog(29)
			h.runClock(morningMs + 1000)
			h.wantLoads(3, 0, 0)
			h.mustApply(setAvailable(1), setAvailable(2), openCommand("morning"))
			h.runClock(morningMs)
			h.wantLoads(10, 10, 10)
		})
	}
}

func TestFallbackTakesTheBacklogOnceEveryoneHasLeft(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(2, store.RotationSettings{Fallback: &store.FallbackSettings{To: "agent", Agent: agentID(1)}})
	h.putInboxWithOfficeHours(morningMs)
	h.mustApply(setAvailable(0))
	h.openBacklog(10)
	h.runClock(morningMs + 1000)
	h.mustApply(PutPresence{Agent: agentID(0), Status: "away"})
	h.runClock(60_000)
	h.wantLoads(3, 7)
}

func TestBacklogsOfInboxesMergeInQueueOrder(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.putInboxWithOfficeHours(morningMs)
	assignment := InboxAssignment{Mode: "rotation", Team: "t", Hours: "office", OutsideHours: "wait"}
	h.mustApply(PutInbox{ID: "j", Name: "J", Assignment: assignment}, setAvailable(0))
	h.mustApply(OpenConversation{ID: "oldest", Inbox: "j", Contact: "p"})
	h.openBacklog(3)
	h.mustApply(OpenConversation{ID: "urgent", Inbox: "j", Contact: "p", Priority: 5})
	h.runClock(morningMs + 1000)
	h.wantLoads(3)
	for _, id := range []store.ConversationID{"urgent", "oldest", "night0"} {
		if got := h.conversation(id).Assignment.State; got != store.StateAssigned {
			t.Errorf("%s is %s, want assigned", id, got)
		}
	}
}
