package nemesis

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// Fault kinds.
const (
	Kill      = "kill"
	Pause     = "pause"
	Freeze    = "freeze"
	Partition = "partition"
	Power     = "power"
	Disk      = "disk"
	Clock     = "clock"
	Binary    = "binary"
	Delay     = "delay"
	Sync      = "sync"
	Damage    = "damage"
	Rollback  = "rollback"
	Member    = "member"
	Gray      = "gray"
	Log       = "log"

	Region = "region"
	Oneway = "oneway"
	Thin   = "thin"
	Lossy  = "lossy"
)

// LinkKinds lists the faults of the link between a region and all others. Kinds lists all fault
// kinds.
var (
	LinkKinds = []string{Region, Oneway, Thin, Lossy}
	Kinds     = append([]string{
		Kill, Pause, Freeze, Partition, Power, Disk, Clock, Binary, Delay, Sync, Damage, Rollback, Member, Gray, Log,
	}, LinkKinds...)
)

// breaksOldReleases reports whether releases up to 12b1303 are known to fail under a kind of
// fault. Such a kind never shares a run with Binary: a violation would say nothing about
// the binary under test.
func breaksOldReleases(kind string) bool { return kind == Delay || kind == Sync || kind == Damage }

func hasConflict(kinds []string) bool {
	return slices.Contains(kinds, Binary) && slices.ContainsFunc(kinds, breaksOldReleases)
}

// ParseKinds parses a comma-separated list of fault kinds. "all" selects every kind, but includes
// LinkKinds only if regions is set.
func ParseKinds(list string, regions bool) ([]string, error) {
	can := Kinds
	if !regions {
		can = Kinds[:len(Kinds)-len(LinkKinds)]
	}
	if list == "all" {
		return can, nil
	}
	kinds := strings.Split(list, ",")
	for _, kind := range kinds {
		switch {
		case slices.Contains(can, kind):
		case slices.Contains(LinkKinds, kind):
			return nil, fmt.Errorf("nemesis %q needs regions: add --regions", kind)
		default:
			return nil, fmt.Errorf("unknown nemesis %q: use all, or a comma-separated list of %s", kind, strings.Join(can, ", "))
		}
	}
	return kinds, nil
}

// SplitKinds divides kinds between two short runs that have no conflict. far gets the faults between
// regions, Binary, and the kinds that only wait, which cost little at a low request rate. near gets
// all others, including any new kind. Either may be empty.
func SplitKinds(kinds []string) (near, far []string) {
	for _, kind := range kinds {
		if slices.Contains(LinkKinds, kind) || slices.Contains([]string{Binary, Clock, Freeze, Pause, Gray}, kind) {
			far = append(far, kind)
		} else {
			near = append(near, kind)
		}
	}
	return near, far
}

// KindsForSeed returns the fault kinds for the run with the given seed, which must be at least 1. Each
// group of runs consecutive seeds, starting at 1, covers all kinds, in different combinations.
// If runs is 1 and the kinds conflict, every fourth seed gets Binary, and the other seeds get
// the kinds that conflict with it.
func KindsForSeed(kinds []string, runs int, seed uint64) []string {
	if runs == 1 {
		if !hasConflict(kinds) {
			return kinds
		}
		return slices.DeleteFunc(slices.Clone(kinds), func(kind string) bool {
			if seed%4 == 0 {
				return breaksOldReleases(kind)
			}
			return kind == Binary
		})
	}
	random := rand.New(rand.NewPCG((seed-1)/uint64(runs), 13))
	for {
		// The sets differ in size by at most one, except where a kind is moved to avoid a
		// conflict.
		hands := make([][]string, runs)
		for i, at := range random.Perm(len(kinds)) {
			hand := i % runs
			if hasConflict(append(slices.Clone(hands[hand]), kinds[at])) {
				hand = random.IntN(runs)
			}
			hands[hand] = append(hands[hand], kinds[at])
		}
		if !slices.ContainsFunc(hands, hasConflict) {
			return hands[(seed-1)%uint64(runs)]
		}
	}
}
