package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestWrapGatesNamesEachUseOfAFeature(t *testing.T) {
	levels := parseFeatureLevels("const (\n\tOld Feature = 2\n\tNew Feature = 12 // New.\n)\nconst Next Feature = 13\n")
	const source = `package fsm
// feature.New in a comment is no gate.
func (tx *Tx) route() bool { return tx.Has(feature.Old) ||
	tx.Has(feature.New) ||
	feature.New.ActiveAt(errors.New) }
var check = func() { activates(feature.Next) }
const level = uint32(feature.Old)
`
	const wantSource = `package fsm
// feature.New in a comment is no gate.
func (tx *Tx) route() bool { return tx.Has(feature.AtGate("fsm.Tx.route:Old", feature.Old)) ||
	tx.Has(feature.AtGate("fsm.Tx.route:New", feature.New)) ||
	feature.AtGate("fsm.Tx.route:New:2", feature.New).ActiveAt(errors.New) }
var check = func() { activates(feature.AtGate("fsm.route.go:Next", feature.Next)) }
const level = uint32(feature.Old)
`
	wantGates := []gate{
		{Name: "fsm.Tx.route:Old", Position: "route.go:3", Level: 2},
		{Name: "fsm.Tx.route:New", Position: "route.go:4", Level: 12},
		{Name: "fsm.Tx.route:New:2", Position: "route.go:5", Level: 12},
		{Name: "fsm.route.go:Next", Position: "route.go:6", Level: 13},
	}
	gotSource, gotGates, err := wrapGates("fsm/route.go", source, levels)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(wantSource, gotSource); diff != "" {
		t.Errorf("source (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(wantGates, gotGates, cmpopts.IgnoreFields(gate{}, "CodeHash")); diff != "" {
		t.Errorf("gates (-want +got):\n%s", diff)
	}
}

func TestCodeHashChangesOnlyWithTheGuardedCode(t *testing.T) {
	hashOf := func(body string) string {
		_, gates, err := wrapGates("route.go", "package fsm\nfunc route() {"+body+"}", map[string]int{"Old": 2})
		if err != nil {
			t.Fatal(err)
		}
		return gates[0].CodeHash
	}
	original := hashOf("if has(feature.Old) { a(1, 2) }")
	for body, wantSame := range map[string]bool{
		"b(); if has(feature.Old) { a(1, 2) }":            true,
		"if has(feature.Old) { // reason\na(1,\n2,\n)\n}": true,
		"if has(feature.Old) { a(1, 3) }":                 false,
		"if has(feature.Old) { a(1, 2) } else { b() }":    false,
		"if !has(feature.Old) { a(1, 2) }":                false,
	} {
		if isSame := hashOf(body) == original; isSame != wantSame {
			t.Errorf("%q: same hash: got %t, want %t", body, isSame, wantSame)
		}
	}
}
