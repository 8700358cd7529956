package verify

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func TestCountryOfRegionAgreesWithTheServer(t *testing.T) {
	random := rand.New(rand.NewPCG(1+tier.Seed(), 1))
	texts := append([]string{"de-AT", "de-by", "ES-419", "EU-west", "north", "-", "DE-"}, allCountryNames...)
	for range 20_000 {
		texts = append(texts, drawLanguage(random, allCountryNames))
	}
	for _, text := range texts {
		want := strings.ToLower(store.ReadCountry(strings.ToUpper(text)))
		if got := countryOfRegion(text); got != want {
			t.Errorf("countryOfRegion(%q) = %q, want %q", text, got, want)
		}
	}
}

// The agents' regions change while conversations wait, so a country keeps starting and ceasing to count.
func TestOracleWithRegionSpellings(t *testing.T) {
	regions := []string{"DE", "DE", "de", "Germany", "DE-BY", "de-by", "CA", "Canada", "CA-ON", "N", "UK", "Wales", "England"}
	percent := runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		if l.IntN(3) > 0 {
			return nil
		}
		agent := l.putAgent(l.randomAgent()).(fsm.PutAgent)
		agent.Regions = slices.Compact([]string{oneOf(l, regions...), oneOf(l, regions...)})
		requeue := fsm.RequeueConversation{Conversation: l.randomConversation(), Requires: &store.Requirement{Region: oneOf(l, regions...)}}
		return []fsm.Command{agent, requeue}
	})
	if percent < 98 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
}

func TestOwnerWhoCannotServeIsAViolation(t *testing.T) {
	owner := &agent{id: "ada", config: &AgentConfig{Languages: []string{"en"}}}
	for _, c := range []struct {
		name     string
		member   string
		requires Requirement
		want     int
	}{
		{"a member who speaks the language", "ada", Requirement{Language: "en", Region: "DE"}, 0},
		{"outside the members", "ben", Requirement{}, 1},
		{"without the language", "ada", Requirement{Language: "de"}, 1},
	} {
		v := New()
		v.inboxes["chat"] = &inbox{id: "chat"}
		v.inboxes["chat"].Members = []Participant{{Agent: c.member}}
		v.checkOwnerServesInbox(&Event{}, &conversation{inbox: "chat", requires: c.requires}, owner)
		if got := v.report.Violations; got != c.want {
			t.Errorf("%s: got %d violations, want %d", c.name, got, c.want)
		}
	}
}
