package fsm

import (
	"iter"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// idempotencyRowsWithoutMessages strips the messages from idempotency key rows, as yielded by Keys.written, so
// that nodes can compare them.
func idempotencyRowsWithoutMessages(rows iter.Seq[any]) iter.Seq[any] {
	return func(yield func(any) bool) {
		for row := range rows {
			if key := row.(*store.IdempotencyRow); key.Rejection != nil {
				plain := *key
				plain.Rejection = key.Rejection.WithoutMessages()
				row = &plain
			}
			if !yield(row) {
				return
			}
		}
	}
}

// A DecisionReason is the reason that a person gives for a decision about a conversation. It is stored
// as a Text. Before feature level 3 it was one word.
type DecisionReason string

// requiredLevel returns the feature level that the remark requires.
func (r DecisionReason) requiredLevel() uint32 {
	if len(r) > store.MaxIDBytes || strings.ContainsFunc(string(r), func(letter rune) bool { return !store.IsIDRune(letter) }) {
		return feature.FreeTextRemarks.Level()
	}
	return store.FirstFeatureLevel
}

func checkDecisionReason(check *store.Validator, pointer string, r DecisionReason) {
	check.CheckText(pointer, string(r), store.MaxReasonRunes)
}

func checkZone(c *store.Validator, name string, offsets []store.ZoneOffset) {
	if len(name) > store.MaxZoneBytes {
		c.Add("/time_zone", "too_long", "%d bytes, but at most %d are allowed", len(name), store.MaxZoneBytes)
	}
	valid := len(offsets) <= store.MaxZoneOffsets
	for i, o := range offsets {
		valid = valid && max(int64(o.Seconds), -int64(o.Seconds))*1000 < store.DayMs && (i == 0 || offsets[i-1].FromMs < o.FromMs)
	}
	if !valid {
		c.Add("/time_zone", "format", "the UTC offsets of the time zone are invalid; choose another time zone")
	}
}
