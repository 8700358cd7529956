package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/store"
)

func TestNewRingStartsWithLongestWait(t *testing.T) {
	setup := givenThree + teamLine("t", "abc", "")
	for _, id := range []string{"x", "y", "z"} {
		setup += fmt.Sprintf(`> inbox.put {"id":%q,"name":"I","access":[{"agent":"a"},{"agent":"b"},{"agent":"c"}],"assignment":{"mode":"rotation","team":"t"}}`+"\n", id)
	}
	requireChangedAtLevel6(t, "access lists", setup+openLine("x", "x", 0)+openLine("y", "y", 0)+openLine("z", "z", 0), "x:a y:a z:a", "x:a y:b z:c")
	requireChangedAtLevel6(t, "between unrestricted turns",
		setup+openLine("c1", "t", 0)+openLine("x", "x", 0)+openLine("c2", "t", 0)+openLine("c3", "t", 0)+openLine("y", "y", 0)+openLine("x2", "x", 0),
		"c1:a x:a c2:b c3:c y:a x2:b", "c1:a x:b c2:b c3:c y:a x2:c")
}

// newRegionHarness returns a lab with a team whose first three members cover 5 languages and 20 regions.
// Each further member covers a random half of the regions.
func newRegionHarness(t *testing.T, random *rand.Rand, level uint32, settings store.RotationSettings, weights ...uint32) *harness {
	l := newHarness(t)
	l.state.Semantics = level
	l.setUpTeam(len(weights), settings)
	for i := range weights {
		agent := PutAgent{ID: agentID(i), Name: "A", SortKey: cbor.ByteString(agentID(i)), Languages: []string{"l0", "l1", "l2", "l3", "l4"}}
		for n := range 20 {
			if i < 3 || random.IntN(2) == 0 {
				agent.Regions = append(agent.Regions, fmt.Sprint("r", n))
			}
		}
		l.mustApply(agent, setAvailable(i), PutMember{Team: "t", Agent: agent.ID, Weight: &weights[i]})
	}
	return l
}

// openInRegions opens and closes n conversations with random requirements. After each, it passes
// the turns of the first three members to check.
func (l *harness) openInRegions(random *rand.Rand, n int, check func(turns []int)) []int {
	turns := make([]int, 3)
	for range n {
		id := store.ConversationID(fmt.Sprint("c", l.keyCount))
		l.mustApply(OpenConversation{ID: id, Inbox: "i", Contact: "p",
			Requires: &store.Requirement{Language: fmt.Sprint("l", random.IntN(5)), Region: fmt.Sprint("r", random.IntN(20))}}, CloseConversation{id})
		agent, _ := l.state.Agents.Get(l.conversation(id).Assignment.Assignee)
		if i := slices.Index([]store.AgentID{agentID(0), agentID(1), agentID(2)}, agent.ID); i >= 0 {
			turns[i]++
		}
		check(turns)
	}
	return turns
}

// TestRequirementsDoNotBiasTheRotation checks the bound in guarantees.md after every turn.
func TestRequirementsDoNotBiasTheRotation(t *testing.T) {
	all := []store.RotationSettings{{}, {Order: "least_recently_assigned"}, {Per: "inbox"}, {Strategy: "least_open"}, {Strategy: "weighted"}}
	for seed := range uint64(4 * len(all)) {
		random, settings := rand.New(rand.NewPCG(seed, 0)), all[int(seed)%len(all)]
		l := newRegionHarness(t, random, 6, settings, slices.Repeat([]uint32{1}, 3+int(seed)/len(all)*2)...)
		l.openInRegions(random, 900, func(turns []int) {
			if slices.Max(turns)-slices.Min(turns) > store.OwnRings+1 {
				t.Fatalf("seed %d, %+v: the turns are %v", seed, settings, turns)
			}
		})
	}
}

func TestRequirementsDoNotBiasWeights(t *testing.T) {
	weights := []uint32{5, 3, 1}
	for seed := range uint64(4) {
		random := rand.New(rand.NewPCG(seed, 0))
		newRegionHarness(t, random, 6, store.RotationSettings{Strategy: "weighted"}, weights...).openInRegions(random, 900, func(turns []int) {
			for i, w := range weights {
				if off := 9*turns[i] - int(w)*(turns[0]+turns[1]+turns[2]); max(off, -off) > 9*int(w)*(store.OwnRings+1) {
					t.Fatalf("seed %d: the turns are %v", seed, turns)
				}
			}
		})
	}
}

func TestRequirementsBiasLevel5(t *testing.T) {
	random := rand.New(rand.NewPCG(0, 0))
	turns := newRegionHarness(t, random, 5, store.RotationSettings{}, 1, 1, 1).openInRegions(random, 900, func([]int) {})
	if turns[0] < 2*turns[2] {
		t.Errorf("the turns are %v, but level 5 starts every ring with the first member", turns)
	}
}

func TestSkipInSharedRing(t *testing.T) {
	random := rand.New(rand.NewPCG(0, 0))
	l := newRegionHarness(t, random, 6, store.RotationSettings{}, 1, 1, 1)
	l.openInRegions(random, 20, func([]int) {})
	turns := map[store.AgentHandle]int{}
	l.mustApply(SkipTurn{Team: "t", Agent: agentID(1)})
	for n := range 299 {
		id := store.ConversationID(fmt.Sprint("s", n))
		l.mustApply(OpenConversation{ID: id, Inbox: "i", Contact: "p", Requires: &store.Requirement{Language: "l0"}})
		turns[l.conversation(id).Assignment.Assignee]++
	}
	skipper, _ := l.state.Agents.ByID(agentID(1))
	if team, _ := l.state.Teams.ByID("t"); len(slices.Collect(l.state.Cursors.OfTeam(team.Handle))) != store.OwnRings || turns[skipper.Handle] != 99 {
		t.Errorf("the turns are %v, want 99 for agent %d", turns, skipper.Handle)
	}
}
