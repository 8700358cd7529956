package simulate

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
)

func TestEveryCommandIsReplayedOrExempt(t *testing.T) {
	names := fsm.CommandNames()
	for _, name := range names {
		if _, listed := requestReaders[name]; !listed {
			t.Errorf("simulations do not know the command %s: add it to requestReaders in fsm/simulate/commands.go. If it affects routing, "+
				"also record its options in fsm/history_request.go, and draw it in fsm/simulate/random_requests_test.go", name)
		}
	}
	for _, name := range sortedKeys(requestReaders) {
		if !slices.Contains(names, name) {
			t.Errorf("there is no command %s: remove it from fsm/simulate/commands.go", name)
		}
	}
}
