package main

import "testing"

// TestExpectedStreamEvents checks that each stream expects one event per turn of its agent, even if some
// agents have more streams than others.
func TestExpectedStreamEvents(t *testing.T) {
	for _, s := range []eventStreams{{n: 10, agents: 5}, {n: 13, agents: 5}, {n: 2, agents: 5}} {
		want := 0
		for turn := range 4 * s.agents {
			for screen := range s.n {
				if screen%s.agents == turn%s.agents {
					want++
				}
			}
			if got := s.expectedEvents(turn + 1); got != want {
				t.Errorf("%d screens are owed %d events of %d turns, want %d", s.n, got, turn+1, want)
			}
		}
	}
}
