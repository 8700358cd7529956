package gossip

import (
	"strings"
	"testing"
)

func TestWaitingCountsTheVisibleServers(t *testing.T) {
	const want = "1 of the 3 expected servers are visible (n1)"
	if got := Decide("n1", 3, agreeingServers(3, "n1")).Reason; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
}
