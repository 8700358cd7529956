package fsm

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// An older node rejects an event type that it does not know, so a subscription to one must wait
// for its feature level. Levels up to 7 were released without this gate.
func TestWebhookTypesNeedTheirFeatureLevel(t *testing.T) {
	checked := 0
	for word, level := range laterWords {
		name, isEvent := strings.CutPrefix(word, "event ")
		if !isEvent || level < 8 {
			continue
		}
		checked++
		command := PutWebhook{ID: "w", URL: "https://example.com/hook", Types: []string{"conversation.opened", name}}
		if got := NewItem(command, "system:test", "", store.IdempotencyKey{}).Needs(); got != level {
			t.Errorf("a webhook for %s needs level %d, want %d", name, got, level)
		}
	}
	if checked == 0 {
		t.Error("laterWords lists no event from level 8 on")
	}
}
