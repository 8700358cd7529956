package manifest

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestApplyPublishesNoLaterEdit lets someone else edit a rule between apply's write and its response.
func TestApplyPublishesNoLaterEdit(t *testing.T) {
	for _, state := range []string{statePublished, statePaused} {
		n := startNode(t)
		n.afterItem = func(it fsm.Item) {
			if edit, isRule := store.Must(fsm.DecodeItem(it)).(fsm.PutRule); isRule {
				edit.Name = "Unfinished"
				key := store.IdempotencyKey{Source: store.KeyGenerated, Text: "edit"}
				store.Must(fsm.DryRun(n.state, fsm.NewItem(edit, "system:test", "", key)))
			}
		}
		file := "rules: {night: {name: Night, on: {on: conversation_opened}, steps: [{close: {}}], state: " + state + "}}"
		_, err := n.run(file, "apply", "-f", "-")
		if err == nil || !strings.Contains(err.Error(), "read it again") {
			t.Errorf("%s: got %v, want a conflict", state, err)
		}
	}
}
