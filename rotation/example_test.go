package rotation_test

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/rotation"
)

// Three agents share four conversations, while Ben is away.
func Example() {
	seats := rotation.Seats{
		{Key: rotation.Key{Rank: "cho", Agent: 1}, Verdict: rotation.Eligible},
		{Key: rotation.Key{Rank: "ana", Agent: 2}, Verdict: rotation.Eligible},
		{Key: rotation.Key{Rank: "ben", Agent: 3}, Verdict: rotation.Away},
	}
	// Seats must be sorted by Key.Compare, also after each addition. Otherwise one agent can get every turn.
	slices.SortFunc(seats, func(a, b rotation.Seat) int { return a.Compare(b.Key) })

	var cursor rotation.Key // the zero Key comes before every seat
	for range 4 {
		turn := rotation.RoundRobin(seats, cursor)
		if !turn.Found {
			break // nobody is eligible
		}
		fmt.Printf("%s (%d skipped)\n", turn.Next.Rank, len(turn.Passed))
		cursor = turn.Next // the package has no state, so keep the cursor for the next turn
	}
	// Output:
	// ana (0 skipped)
	// cho (1 skipped)
	// ana (0 skipped)
	// cho (1 skipped)
}
