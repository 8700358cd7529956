package store

import (
	"reflect"
	"testing"
)

// TestConversationSize checks that an open conversation, with the allocator's header of 8 bytes, fits the size class of 576 bytes.
func TestConversationSize(t *testing.T) {
	if size := reflect.TypeFor[Conversation]().Size(); size > 568 {
		t.Errorf("a Conversation has %d bytes, which costs 64 more for each open one: fill padding, or put rare fields behind a pointer", size)
	}
}
