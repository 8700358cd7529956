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
	}
	for field, value := range reflect.ValueOf(put).Fields() {
		if value.IsZero() && field.Name != "Collation" {
			t.Fatalf("set PutAgent.%s here and in newSuspension", field.Name)
		}
	}
	h := newHarness(t)
	h.mustApply(put)
	before, _ := h.state.Agents.ByID("ana")
	want := before
	want.Suspended = true
	if got := newSuspension(h.state, before).appliedTo(before); !store.IsSameRow(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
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
