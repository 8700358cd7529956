package checker

import (
	"slices"
	"testing"
)

func TestEachLostWriteCountsOnce(t *testing.T) {
	s := newDrillBuilder()
	s.open(3)
	resent := s.Ops[len(s.Ops)-1]
	resent.Attempts.ResendOf = resent.N
	resent.Attempts.Replayed = true
	s.Ops = append(s.Ops, resent)
	s.events = s.events[:len(s.events)-3] // each write lacks its event, its decision and its conversation
	run := s.buildRun()
	for name, v := range map[string]Verdict{"drill": CheckDrill(run, nil), "chaos test": CheckRun(run)} {
		lost := v.Checks[slices.IndexFunc(v.Checks, func(c *Check) bool { return c.Name == "lost" })]
		if lost.Violations != 3 || v.WritesLost != 3 {
			t.Errorf("%s: the check found %d, and the verdict has %d; want 3", name, lost.Violations, v.WritesLost)
		}
	}
}
