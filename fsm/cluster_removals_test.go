package fsm

import (
	"reflect"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestRepeatedSuspensionChangesNothingElse(t *testing.T) {
	put := PutAgent{
		ID: "ana", Name: "Ana", Kind: "shared", Email: "ana@example.com", Role: "admin", Onboarded: new(false), Suspended: new(false),
		Languages: []string{"de"}, Regions: []string{"north"}, Skills: []string{"law"}, SkillLevels: map[string]uint8{"law": 3},
		Fields: map[string]string{"desk": "7"}, Limits: &LimitSettings{Open: new(uint32(4)), BindsPeople: true}, SortKey: "ana",
		StandingDeputy: "ben",
	}
	for field, value := range reflect.ValueOf(put).Fields() {
		isStored := field.Name != "Collation" && field.Name != "Restore"
		if value.IsZero() && isStored {
			t.Fatalf("set PutAgent.%s here and in newSuspension", field.Name)
		}
	}
	h := newHarness(t)
	h.mustApply(PutAgent{ID: "ben", Name: "Ben"}, put)
	before, _ := h.state.Agents.ByID("ana")
	want := before
	want.Suspended = true
	suspension := newSuspension(h.state, before)
	if got := suspension.appliedTo(before); !store.IsSameRow(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if suspension.StandingDeputy != put.StandingDeputy {
		t.Errorf("the standing deputy is %q, want %q", suspension.StandingDeputy, put.StandingDeputy)
	}
}

func TestRepeatedRemovalYieldsToConcurrentChange(t *testing.T) {
	h := newHarness(t)
	h.mustApply(PutAgent{ID: "ana", Name: "Ana"})
	suspension := RemovalCommands(h.state, Removed{Agents: []store.AgentID{"ana"}}, h.state.NowMs)[0]
	it := NewRemovalItem(h.state, suspension, store.IdempotencyKey{Source: store.KeyGenerated, Text: "removal"})
	it.NotAfterMs = h.state.NowMs + store.DayMs
	h.mustApply(PutAgent{ID: "ana", Name: "Ana Lee"})
	if got := h.apply(it)[0].Rejection; got == nil || got.Reason != store.RevisionMismatch {
		t.Errorf("got %v, want a revision mismatch", got)
	}
}
