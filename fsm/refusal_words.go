package fsm

import (
	"iter"

	"github.com/rondohq/rondo/fsm/store"
)

// keysWithoutMessages strips the messages from idempotency key rows, as yielded by Keys.written, so
// that nodes can compare them.
func keysWithoutMessages(rows iter.Seq[any]) iter.Seq[any] {
	return func(yield func(any) bool) {
		for row := range rows {
			if key := row.(*store.KeyRow); key.Rejection != nil {
				plain := *key
				plain.Rejection = key.Rejection.Wordless()
				row = &plain
			}
			if !yield(row) {
				return
			}
		}
	}
}
