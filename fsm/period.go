package fsm

import "github.com/rondohq/rondo/fsm/store"

// MaxOffsets limits the UTC offsets of a Zone.
const MaxOffsets = 200

func checkZone(c *store.Checker, name string, offsets []store.Offset) {
	if len(name) > store.MaxZoneBytes {
		c.Add("/time_zone", "too_long", "%d bytes, but at most %d are allowed", len(name), store.MaxZoneBytes)
	}
	valid := len(offsets) <= MaxOffsets
	for i, o := range offsets {
		valid = valid && max(int64(o.Seconds), -int64(o.Seconds))*1000 < store.DayMs && (i == 0 || offsets[i-1].FromMs < o.FromMs)
	}
	if !valid {
		c.Add("/time_zone", "format", "the UTC offsets of the time zone are invalid; choose another time zone")
	}
}
