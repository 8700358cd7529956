package fsm

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// Every step has the place that people count it by, in the order of its index.
func TestStepOutlineNumber(t *testing.T) {
	closes := store.Step{Close: &store.PlainStep{}}
	steps := []store.Step{
		closes,
		{Branch: &store.BranchStep{Then: []store.Step{closes, {Assign: &store.AssignStep{Otherwise: []store.Step{closes}}}}, Else: []store.Step{closes}}},
		closes,
	}
	var places []string
	for n := range store.SizeOf(steps) + 1 {
		places = append(places, outlineNumber(steps, n, "", 1))
	}
	if got, want := strings.Join(places, " "), "1 2 2.1 2.2 2.2.1 2.3 3 "; got != want {
		t.Errorf("places are %q, want %q", got, want)
	}
	if place, kept := StepPlace(store.NewState(), 1, 1, 0); place != "" || kept {
		t.Errorf("of an edition that is not kept: %q, %t", place, kept)
	}
}
