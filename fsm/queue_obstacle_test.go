package fsm

import (
	"fmt"
	"math/bits"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// newFullTeamHarness returns a harness in which every third member is absent, the others are full, and each of 380 pairs of
// skills is required twice. It also returns the conversations that no member at work has the skills for.
func newFullTeamHarness(t *testing.T, members int) (h *harness, unmatched []store.ConversationID) {
	h = newHarness(t)
	h.setUpTeam(members, store.RotationSettings{})
	var commands []Command
	isCovered := map[[2]int]bool{}
	for i := range members {
		agent, pair := h.limitedAgent(i, 1).(PutAgent), [2]int{i % 19, i / 19 % 20}
		agent.Skills = []string{fmt.Sprint("x", pair[0]), fmt.Sprint("y", pair[1])}
		commands = append(commands, agent)
		if i%3 != 0 {
			isCovered[pair] = true
			commands = append(commands, setAvailable(i), openCommand(fmt.Sprint("held", i)))
		}
	}
	for i := range 2 * 380 {
		id, pair := store.ConversationID(fmt.Sprint("c", i)), [2]int{i % 19, i % 20}
		needs := store.Requirement{Skill: fmt.Sprint("x", pair[0]), Skills: []store.SkillNeed{{Skill: fmt.Sprint("y", pair[1])}}}
		commands = append(commands, OpenConversation{ID: id, Inbox: "i", Contact: "p", Requires: &needs})
		if !isCovered[pair] {
			unmatched = append(unmatched, id)
		}
	}
	h.mustApplyAll(commands)
	return h, unmatched
}

func TestDiagnosisFindsAllUnmatchedCustomers(t *testing.T) {
	h, want := newFullTeamHarness(t, 150)
	sample := h.conversation("c0")
	diagnosis := DiagnoseQueue(h.state, *h.state.Teams.Find(sample.Assignment.Team))[sample.Inbox]
	if got := len(diagnosis.Unmatched); got != len(want) {
		t.Errorf("got %d unmatched customers, want %d", got, len(want))
	}
	if diagnosis.Obstacle != AtAgentLimit {
		t.Errorf("got the obstacle %d for the others, want %d", diagnosis.Obstacle, AtAgentLimit)
	}
	isUnmatched := NewUnmatchedTest(h.state)
	for c := range h.state.Conversations.All() {
		if got := isUnmatched(&c); got != slices.Contains(want, c.ID) {
			t.Errorf("%s is unmatched: got %t", c.ID, got)
		}
	}
}

func TestDiagnosisVisitsOnlyMatchingMembers(t *testing.T) {
	h, _ := newFullTeamHarness(t, 150)
	sample := h.conversation("c19")
	search := newObstacleSearch(h.state, *h.state.Teams.Find(sample.Assignment.Team))
	for i := range 380 {
		c := h.conversation(store.ConversationID(fmt.Sprint("c", i)))
		candidates := 0
		for _, word := range search.findCandidates(&c, assigneeCriteriaOf(h.state, c.Assignment.Team, &c)) {
			candidates += bits.OnesCount64(word)
		}
		if candidates > 1 {
			t.Fatalf("%s has %d candidates, but no two members have the same skills", c.ID, candidates)
		}
	}
	if got, want := len(search.byNeed), 19+20; got != want {
		t.Errorf("the members were tested %d times, want once for each of %d skills", got, want)
	}
}

func TestDiagnosisStopsComparingLimits(t *testing.T) {
	h, _ := newFullTeamHarness(t, 30)
	h.mustApply(openCommand("plain"))
	c := h.conversation("plain")
	search := newObstacleSearch(h.state, *h.state.Teams.Find(c.Assignment.Team))
	search.comparedLimits = maxComparedLimits
	if got := search.findObstacle(&c); got != AtAgentLimit {
		t.Errorf("got the obstacle %d, want %d", got, AtAgentLimit)
	}
	if got := search.comparedLimits - maxComparedLimits; got != 1 {
		t.Errorf("compared the limits of %d more members, want 1", got)
	}
}
