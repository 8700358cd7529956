package main

import "testing"

// Screens are owed an event for each turn of their agent, also where some agents have more of
// them than others.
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
