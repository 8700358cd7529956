package fsm

import (
	"math/rand/v2"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
	"github.com/rondohq/rondo/scripts/tier"
)

func drawSome(random *rand.Rand, values ...string) []string {
	random.Shuffle(len(values), func(i, j int) { values[i], values[j] = values[j], values[i] })
	return values[:random.IntN(3)]
}

// The masks of abilities must not change a verdict, at any feature level, while agents change.
func TestCriteriaAgreeWithRequirement(t *testing.T) {
	const agents = 150 // more than a page of masks
	s, random := store.NewState(), rand.New(rand.NewPCG(tier.Seed(), 7))
	languages := func() []string { return drawSome(random, "de", "DE", "de-AT", "German", "es_419", "es", "Klingon") }
	regions := func() []string { return drawSome(random, "DE", "DE-BY", "Germany", "north", "North") }
	skills := func() []string { return drawSome(random, "law", "tax", "billing", "de") }
	met := 0
	for round := range 3000 {
		s.FeatureLevel = 1 + random.Uint32N(store.MaxFeatureLevel)
		n := random.IntN(agents)
		changed := store.Agent{Handle: store.AgentHandle(n + 1), ID: agentID(n)}
		changed.Languages, changed.Regions, changed.Skills = languages(), regions(), skills()
		s.Agents.Put(changed)
		var c store.Conversation
		c.Requires.Language, c.Requires.Region = append(languages(), "")[0], append(regions(), "")[0]
		for _, skill := range skills() {
			c.Requires.Skills = append(c.Requires.Skills, store.SkillNeed{Skill: skill})
		}
		criteria := assigneeCriteriaOf(s, 1, &c)
		for agent := range s.Agents.All() {
			want := rotation.Requirement
			if s.MeetsRequirement(agent, c.Requires, 1) {
				want = rotation.Eligible
				met++
			}
			if got := criteria.verdictFor(agent.Handle); got != want {
				t.Fatalf("round %d, level %d: %+v is %v for %+v, want %v", round, s.FeatureLevel, agent, got, c.Requires, want)
			}
		}
	}
	if met == 0 {
		t.Error("no agent meets a requirement")
	}
}
