package nemesis

import (
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// TestFaultConflicts checks that the next fault neither undoes nor waits for a fault in progress.
func TestFaultConflicts(t *testing.T) {
	of := func(kind string, nodes ...int) *fault {
		return &fault{nodes: nodes, record: history.Fault{Kind: kind}}
	}
	for name, c := range map[string]struct {
		under, next *fault
		want        bool
	}{
		"two nodes":                         {of(Freeze, 0), of(Kill, 1), false},
		"one node":                          {of(Freeze, 0), of(Kill, 0, 1), true},
		"one kind":                          {of(Disk, 0), of(Disk, 1), true},
		"a cable of a frozen node":          {of(Freeze, 0), of(Partition, 0), false},
		"a frozen node without cable":       {of(Partition, 0), of(Freeze, 0), false},
		"a node killed where it is cut off": {of(Region, 0, 1), of(Kill, 0), false},
		"damage while a member is replaced": {of(Member, 0), of(Damage, 1), true},
		"a power loss beside damage":        {of(Damage, 0), of(Power, 1), true},
		"a kill beside damage":              {of(Damage, 0), of(Kill, 1), false},
		"a partition beside a rollback":     {of(Rollback, 0), of(Partition, 1), true},
		"a rollback beside a delay":         {of(Delay), of(Rollback, 1), true},
		"a partition beside a slow sync":    {of(Sync, 0), of(Partition, 1), true},
		"a partition beside a gray failure": {of(Gray), of(Partition, 1), true},
		"a blocked log beside a downgrade":  {of(Binary, 0), of(Log), true},
		"a gray failure beside a kill":      {of(Kill, 0), of(Gray), true},
		"two lines, each in its way":        {of(Region, 0), of(Lossy, 0), false},
	} {
		s := scheduler{active: []*fault{c.under}}
		if got := s.conflictsWithActive(c.next); got != c.want {
			t.Errorf("%s: they clash: %v, want %v", name, got, c.want)
		}
	}
}

// TestParseKinds checks that faults between regions require a run with regions.
func TestParseKinds(t *testing.T) {
	for _, c := range []struct {
		list    string
		regions bool
		kinds   int
		says    string
	}{
		{"all", false, 15, ""},
		{"all", true, 19, ""},
		{"kill,region", true, 2, ""},
		{"kill,region", false, 0, `nemesis "region" needs regions: add --regions`},
		{"kill,flood", true, 0, `unknown nemesis "flood": use all, or a comma-separated list of kill, `},
	} {
		kinds, err := ParseKinds(c.list, c.regions)
		if len(kinds) != c.kinds || (err == nil) != (c.says == "") || err != nil && !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s, with regions %v: %v, %v; want %d kinds, %q", c.list, c.regions, kinds, err, c.kinds, c.says)
		}
	}
}

// TestKindsForSeedCoverEveryKind checks that every group of seeds covers all kinds, and that no run combines
// an earlier release with a fault under which that release is known to fail.
func TestKindsForSeedCoverEveryKind(t *testing.T) {
	all, _ := ParseKinds("all", false)
	for _, kinds := range [][]string{all, {Binary, Delay, Sync, Damage}} {
		for runs, group := range map[int]uint64{1: 4, 2: 2, 3: 3, 4: 4} {
			var covered []string
			for seed := uint64(1); seed <= 60; seed++ {
				hand := KindsForSeed(kinds, runs, seed)
				if len(hand) == 0 || hasConflict(hand) {
					t.Fatalf("seed %d of %d has %v", seed, runs, hand)
				}
				if covered = append(covered, hand...); seed%group != 0 {
					continue
				}
				if slices.Sort(covered); len(slices.Compact(covered)) != len(kinds) {
					t.Fatalf("the %d seeds up to %d cover only %v", group, seed, covered)
				}
				covered = nil
			}
		}
	}
}

func TestSplitCoversEveryKindWithoutConflict(t *testing.T) {
	near, far := SplitKinds(Kinds)
	if got, want := slices.Sorted(slices.Values(slices.Concat(near, far))), slices.Sorted(slices.Values(Kinds)); !slices.Equal(got, want) {
		t.Errorf("the runs have %v, want %v", got, want)
	}
	if hasConflict(near) || hasConflict(far) {
		t.Errorf("%v or %v has a conflict", near, far)
	}
}
