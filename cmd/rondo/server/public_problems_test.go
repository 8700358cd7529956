package server

import (
	"testing"

	"github.com/rondohq/rondo/cluster"
)

func TestSoleServerProblem(t *testing.T) {
	// A node serves the URL (y), does not (n), is behind a proxy or older (?), or is down (d).
	for states, want := range map[string]bool{
		"ynn": true, "ynd": true,
		"y": false, "yyn": false, "yyy": false, "nnn": false, "y??": false, "ydd": false, "?nn": false,
	} {
		nodes := make([]cluster.NodeStatus, len(states))
		for i, state := range states {
			nodes[i].Reachable = state != 'd'
			if state != '?' {
				nodes[i].ServesURL = new(state == 'y')
			}
		}
		if got := len(addSoleServerProblem(nodes)[0].Problems) > 0; got != want {
			t.Errorf("%s: got a problem: %t, want %t", states, got, want)
		}
	}
}
