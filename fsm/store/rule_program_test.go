package store

import (
	"strings"
	"testing"
)

func TestStepOutlineNumber(t *testing.T) {
	closes := Step{Close: &PlainStep{}}
	steps := []Step{
		closes,
		{Branch: &BranchStep{Then: []Step{closes, {Assign: &AssignStep{Otherwise: []Step{closes}}}}, Else: []Step{closes}}},
		closes,
	}
	var outlines []string
	for n := range CountSteps(steps) + 1 {
		outlines = append(outlines, outlineNumber(steps, n, "", 1))
	}
	if got, want := strings.Join(outlines, " "), "1 2 2.1 2.2 2.2.1 2.3 3 "; got != want {
		t.Errorf("outlines are %q, want %q", got, want)
	}
	if outline, kept := NewState().StepOutlineNumber(1, 1, 0); outline != "" || kept {
		t.Errorf("for a version that is no longer stored: %q, %t", outline, kept)
	}
}
