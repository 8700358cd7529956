package verify

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

var (
	allLanguageNames = slices.Sorted(maps.Keys(languagesByName()))
	allCountryNames  = slices.Sorted(maps.Keys(countriesByName()))
)

// drawLanguage returns a known name or a tag, as someone may type it, and sometimes with a country or an unknown word.
func drawLanguage(random *rand.Rand, names []string) string {
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	language := pick(names...) + pick("", "", "-"+pick(allCountryNames...), "-"+pick("ch", "swiss", "419", "", "+"))
	language = strings.ReplaceAll(language, "-", pick("-", "-", "_", ".", "--", ":"))
	return pick(language, strings.ToUpper(language))
}

func TestTagOfLanguageAgreesWithTheServer(t *testing.T) {
	random := rand.New(rand.NewPCG(1+tier.Seed(), 1))
	texts := append([]string{"Klingon", "Klingon-Germany", "---", "-de", "x"}, allLanguageNames...)
	for range 20_000 {
		texts = append(texts, drawLanguage(random, allLanguageNames))
	}
	for _, text := range texts {
		want := store.ReadLanguage(text)
		if want == "" || len(text) == len("de") { // the server does not look up a text of two letters
			want = text
		}
		if got := tagOfLanguage(text); got != want {
			t.Errorf("tagOfLanguage(%q) = %q, want %q", text, got, want)
		}
	}
}

// TestOracleWithLanguageNames checks that every name for a language leaves the decisions checkable, so that --strict passes.
func TestOracleWithLanguageNames(t *testing.T) {
	names := []string{"de", "de", "deu", "German", "Swiss-German", "gsw", "Zulu", "zu", "French", "fra", "iw", "he", "Klingon"}
	percent := runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		if l.IntN(4) > 0 {
			return nil
		}
		agent := l.putAgent(l.randomAgent()).(fsm.PutAgent)
		agent.Languages = []string{oneOf(l, names...), drawLanguage(l.Rand, names)}
		agent.Languages = slices.Compact(agent.Languages)
		requeue := fsm.RequeueConversation{
			Conversation: l.randomConversation(),
			Requires:     &store.Requirement{Language: drawLanguage(l.Rand, names)},
		}
		return []fsm.Command{agent, requeue}
	})
	if percent < 98 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
}

// A history without its start may not show whether names count. A name is then neither a violation nor a proof.
func TestLanguageNameDependsOnTheFeatureLevel(t *testing.T) {
	speaker := &agent{id: "ada", config: &AgentConfig{Onboarded: true, Languages: []string{"Zulu"}}}
	for _, c := range []struct {
		name                 string
		shownLevel           int
		required             string
		isCertain, isUnknown bool
	}{
		{name: "before names", shownLevel: 15, required: "zu", isCertain: true},
		{name: "with names", shownLevel: 16, required: "zu"},
		{name: "with names, another language", shownLevel: 16, required: "Klingon", isCertain: true},
		{name: "unknown level", required: "zu", isUnknown: true},
		{name: "unknown level, another language", required: "de", isCertain: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := &Verifier{}
			v.shownLevel, v.isLevelShown = c.shownLevel, c.shownLevel != 0
			var got eligibility
			v.addRequirementReasons(&got, speaker, nil, &conversation{requires: Requirement{Language: c.required}})
			if isCertain := got.certain&skipRequirement != 0; isCertain != c.isCertain {
				t.Errorf("certain skip: got %t, want %t", isCertain, c.isCertain)
			}
			if isUnknown := got.unknown&skipRequirement != 0; isUnknown != c.isUnknown {
				t.Errorf("unknown skip: got %t, want %t", isUnknown, c.isUnknown)
			}
		})
	}
}
