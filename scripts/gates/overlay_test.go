package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestWrapGatesNamesEachUseOfACheckedFeature(t *testing.T) {
	levels := parseFeatureLevels("const (\n\tOld Feature = 11\n\tNew Feature = 12 // New.\n)\nconst Next Feature = 13\n")
	const source = `package fsm
// feature.New in a comment is no gate.
func (tx *Tx) route() bool { return tx.Has(feature.Old) || tx.Has(feature.New) ||
	feature.New.ActiveAt(errors.New) }
var check = func() { activates(feature.Next) }
`
	const wantSource = `package fsm
// feature.New in a comment is no gate.
func (tx *Tx) route() bool { return tx.Has(feature.Old) || tx.Has(feature.AtGate("fsm.Tx.route:New", feature.New)) ||
	feature.AtGate("fsm.Tx.route:New:2", feature.New).ActiveAt(errors.New) }
var check = func() { activates(feature.AtGate("fsm.route.go:Next", feature.Next)) }
`
	wantGates := []gate{
		{"fsm.Tx.route:New", "route.go:3", 12},
		{"fsm.Tx.route:New:2", "route.go:4", 12},
		{"fsm.route.go:Next", "route.go:5", 13},
	}
	gotSource, gotGates, err := wrapGates("fsm/route.go", source, levels)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(wantSource, gotSource); diff != "" {
		t.Errorf("source (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(wantGates, gotGates); diff != "" {
		t.Errorf("gates (-want +got):\n%s", diff)
	}
}
