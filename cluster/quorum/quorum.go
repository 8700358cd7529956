// Package quorum counts the failures that a set of Raft voters survives. The status, the metrics
// and voter placement all take that number from here, so they cannot disagree about its meaning.
// The package knows nothing else of Rondo, so the API layer may import it too.
package quorum

import (
	"math/bits"
	"slices"
)

// A Voter is a voter of Raft's configuration.
type Voter struct {
	ID          string
	IsUp        bool
	CannotReach []string // ids; a link counts as cut if either end lists the other
}

// Size returns how many of so many voters form a quorum.
func Size(voters int) int { return voters/2 + 1 }

// Tolerance returns how many more voters may fail, whichever they are, so that a quorum of voters remains that are up
// and all connected to each other. It returns -1 if there is no such quorum now.
//
// A leader needs only its own links, but an election needs them all: the one voter that reaches the others may lack
// the newest entry, and then gets no vote from a voter that has it.
//
// The cost doubles with each voter, of which a cluster has at most 15.
func Tolerance(voters []Voter) int {
	up := slices.DeleteFunc(slices.Clone(voters), func(v Voter) bool { return !v.IsUp })
	neighbours := make([]uint, len(up)) // sets of voters have one bit for each position in up
	for i, a := range up {
		for j, b := range up {
			if i != j && !slices.Contains(a.CannotReach, b.ID) && !slices.Contains(b.CannotReach, a.ID) {
				neighbours[i] |= 1 << j
			}
		}
	}
	mostWithoutQuorum := 0
	connected := make([]int, 1<<len(up)) // for each set of survivors, the most that are all connected to each other
	for survivors := uint(1); survivors < uint(len(connected)); survivors++ {
		first := bits.TrailingZeros(survivors)
		connected[survivors] = max(connected[survivors&^(1<<first)], 1+connected[survivors&neighbours[first]])
		if connected[survivors] < Size(len(voters)) {
			mostWithoutQuorum = max(mostWithoutQuorum, bits.OnesCount(survivors))
		}
	}
	return len(up) - mostWithoutQuorum - 1
}
