package checker

import (
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

func TestETagStandsForOneValue(t *testing.T) {
	type ops = []history.KeyOp
	get, set := keyOp(history.RegisterRead), keyOp(history.RegisterWrite)
	list, add := keyOp(history.ListRead), keyOp(history.ListAppend)
	tagged := func(etag string, op history.KeyOp) history.KeyOp {
		op.ETag = etag
		return op
	}
	for _, c := range []struct {
		name, want string
		ops        ops
	}{
		{"own ETags", "", ops{tagged("a", set(1, 4, acked, 1)), tagged("b", set(2, 3, acked, 2)), tagged("b", get(5, 6, acked, 2))}},
		{"a write that changes nothing", "", ops{tagged("a", set(1, 2, acked, 1)), tagged("a", set(3, 4, acked, 1))}},
		{"no ETags", "", ops{set(1, 2, acked, 1), set(3, 4, acked, 2)}},
		{"a register and a list", "", ops{tagged("a", set(1, 2, acked, 1)), tagged("a", add(3, 4, acked, 2))}},
		{"a later write's", "both for 1", ops{tagged("b", set(1, 4, acked, 1)), tagged("b", set(2, 3, acked, 2))}},
		{"a later append's", "and for 2", ops{tagged("b", add(1, 4, acked, 1)), add(2, 3, unknown, 2), tagged("b", list(5, 6, acked, 1, 2))}},
	} {
		config := history.Config{Contacts: true, ChainedSaves: true}
		wantFindings(t, c.name, checkKeyWorkloads(&history.Run{Config: config, KeyOps: c.ops}), c.want)
	}
}
