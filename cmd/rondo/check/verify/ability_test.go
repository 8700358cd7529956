package verify

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

func TestMaskAdmitsEveryAgentWhoSpeaksTheLanguage(t *testing.T) {
	languages := []string{"de", "DE", "de-AT", "de_CH", "German", "Deutsch", "German-Switzerland", "es", "es_419", "Klingon"}
	ruledOut := 0
	for _, spoken := range languages {
		speaker := &agent{config: &AgentConfig{Languages: []string{spoken}}}
		speaker.missing = speaker.config.missingAbilities()
		for _, required := range languages {
			if !speaker.lacksAny(Requirement{Language: required}.neededAbilities()) {
				continue
			}
			ruledOut++
			if speaker.speaksLanguage(required, func(feature) bool { return true }) {
				t.Errorf("%s is ruled out for %s", spoken, required)
			}
		}
	}
	if ruledOut == 0 {
		t.Error("nobody is ruled out")
	}
}

func TestSortRanksPlacesWhoeverCanBePickedOrListed(t *testing.T) {
	random := rand.New(rand.NewPCG(tier.Seed(), 1))
	for round := range 100 {
		ranks := make([]slotRank, random.IntN(400))
		for i := range ranks {
			ranks[i] = slotRank{random.Int64N(20), EventID{Index: random.Uint64N(3)}, int32(i), random.IntN(100) < round%10}
		}
		sorted := slices.SortedFunc(slices.Values(ranks), func(a, b slotRank) int {
			if a.precedes(&b) {
				return -1
			}
			return 1
		})
		sortRanks(ranks, 0)
		for i, want := range sorted {
			if (want.mayBePicked || i < maxSkipsListed) && ranks[i] != want {
				t.Fatalf("round %d: position %d has %+v, want %+v", round, i, ranks[i], want)
			}
		}
	}
}
