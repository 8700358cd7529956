package checker

import (
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

const (
	acked   = history.OK
	failed  = history.Rejected
	unknown = history.Unknown
)

// keyOp returns an operation on key 0. values are the result of a read, or the arguments of a write.
func keyOp(kind string) func(begin, end int64, outcome string, values ...int) history.KeyOp {
	return func(begin, end int64, outcome string, values ...int) history.KeyOp {
		op := history.KeyOp{Kind: kind, Span: history.Span{BeginUs: begin, EndUs: end, Outcome: outcome}}
		if op.IsWrite() {
			op.Expect, op.Value = values[0], values[len(values)-1]
		} else {
			op.Read = values
		}
		return op
	}
}

func TestRegisterAndListLinearizability(t *testing.T) {
	type ops = []history.KeyOp
	get, set, cas := keyOp(history.RegisterRead), keyOp(history.RegisterWrite), keyOp(history.RegisterCAS)
	list, add := keyOp(history.ListRead), keyOp(history.ListAppend)
	otherKey := func(op history.KeyOp) history.KeyOp {
		op.Key++
		return op
	}
	const illegal = "register 0 is not linearizable"
	for _, c := range []struct {
		name, want string // want is empty for a valid history
		ops        ops
	}{
		{"sequential register", "", ops{get(1, 2, acked), set(3, 4, acked, 1), cas(5, 6, acked, 1, 2), cas(7, 8, failed, 1, 3), get(9, 10, acked, 2)}},
		{"concurrent writes", "", ops{set(1, 4, acked, 1), set(2, 3, acked, 2), get(5, 6, acked, 1)}},
		{"indeterminate write applied late", "", ops{set(1, 2, unknown, 1), set(3, 4, acked, 2), get(5, 6, acked, 2), get(7, 8, acked, 1)}},
		{"indeterminate writes never applied", "", ops{set(1, 2, acked, 1), set(3, 4, unknown, 2), cas(3, 4, unknown, 5, 3), get(5, 6, acked, 1)}},
		{"failed read", "", ops{set(1, 2, acked, 1), get(3, 4, history.Unsent)}},
		{"independent keys", "", ops{set(1, 2, acked, 1), otherKey(get(3, 4, acked)), list(3, 4, acked), add(5, 6, acked, 1), otherKey(list(7, 8, acked))}},
		{"lost write", illegal, ops{set(1, 2, acked, 1), get(3, 4, acked)}},
		{"stale read", illegal, ops{set(1, 2, acked, 1), set(3, 4, acked, 2), get(5, 6, acked, 1)}},
		{"value never written", illegal, ops{get(1, 2, acked, -1)}},
		{"failed write is visible", illegal, ops{set(1, 2, history.Unsent, 1), get(3, 4, acked, 1)}},
		{"two winners of a compare-and-set", illegal, ops{set(1, 2, acked, 1), cas(3, 5, acked, 1, 2), cas(3, 5, acked, 1, 3)}},
		{"indeterminate compare-and-set ignores its condition", illegal, ops{set(1, 2, acked, 1), cas(3, 4, unknown, 2, 3), get(5, 6, acked, 3)}},
		{"indeterminate write applied twice", illegal, ops{set(1, 2, unknown, 1), get(3, 4, acked, 1), set(5, 6, acked, 2), get(7, 8, acked, 1)}},

		{"sequential list", "", ops{list(1, 2, acked), add(3, 4, acked, 1), add(5, 6, failed, 2), add(7, 8, acked, 3), list(9, 10, acked, 1, 3), list(11, 12, history.Unsent)}},
		{"concurrent appends", "", ops{add(1, 6, acked, 1), add(2, 3, acked, 2), list(4, 5, acked, 2), list(7, 8, acked, 2, 1)}},
		{"indeterminate appends", "", ops{add(1, 2, unknown, 1), add(1, 2, unknown, 3), add(3, 4, acked, 2), list(5, 6, acked, 2), list(7, 8, acked, 2, 1)}},
		{"lost append", "append of 2 is missing", ops{add(1, 2, acked, 1), add(3, 4, acked, 2), list(5, 6, acked, 1)}},
		{"stale list", "append of 1 is missing", ops{add(1, 2, acked, 1), list(3, 4, acked), list(5, 6, acked, 1)}},
		{"duplicate", "duplicate of 1", ops{add(1, 2, acked, 1), list(3, 4, acked, 1, 1)}},
		{"reordered", "not a prefix of [1 2]", ops{add(1, 3, acked, 1), add(1, 3, acked, 2), list(4, 5, acked, 1, 2), list(6, 7, acked, 2, 1)}},
		{"failed append is visible", "its append failed", ops{add(1, 2, failed, 1), list(3, 4, acked, 1)}},
		{"unsent append is visible", "its append failed", ops{add(1, 2, history.Unsent, 1), list(3, 4, acked, 1)}},
		{"value never appended", "no client appended", ops{list(1, 2, acked, 7)}},
		{"appends against real time", "real-time order", ops{add(1, 2, acked, 1), add(3, 4, unknown, 2), list(5, 6, acked, 2, 1)}},
		{"list shrinks", "earlier read already returned [1]", ops{add(1, 2, unknown, 1), list(3, 4, acked, 1), list(5, 6, acked)}},
		{"read from the future", "not yet invoked", ops{list(1, 2, acked, 1), add(3, 4, acked, 1)}},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := healthyHistory().buildRun()
			run.Config.Contacts, run.KeyOps = true, c.ops
			var got []string
			for _, check := range CheckRun(run).Checks {
				got = append(got, check.First...)
			}
			if (len(got) == 0) != (c.want == "") || !strings.Contains(strings.Join(got, "\n"), c.want) {
				t.Errorf("violations %q, want %q", got, c.want)
			}
		})
	}
}

func TestTooFewKeyOpsAreVoid(t *testing.T) {
	run := healthyHistory().buildRun()
	run.Config.Contacts = true
	for _, kind := range history.KeyKinds {
		outcome := acked
		if kind == history.RegisterCAS {
			outcome = failed
		}
		run.KeyOps = append(run.KeyOps, keyOp(kind)(1, 2, outcome, 1))
	}
	if got, want := CheckRun(run).Void, []string{"0 operations of kind register-cas succeeded, need 1"}; !slices.Equal(got, want) {
		t.Errorf("void because of %q, want %q", got, want)
	}
}
