package httpapi

import (
	"math"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestWarningsAreSaid: every warning of the state is shown, and the edge says a thing
// once.
func TestWarningsAreSaid(t *testing.T) {
	all := store.Warnings(math.MaxUint32)
	if said := viewWarnings(all); len(said) != len(all.Names()) || len(said) < 20 {
		t.Errorf("the state knows %q, and said are %v", all.Names(), said)
	}
	got := viewWarnings(store.WarnAssigneeAbsent|store.WarnAssigneeNotMember, warningView{"assignee_absent", "x"})
	if len(got) != 2 || got[0].Detail != "x" || got[1].Code != "assignee_not_member" {
		t.Errorf("%v", got)
	}
	if none := viewWarnings(0); none != nil {
		t.Errorf("%v of nothing", none)
	}
}
