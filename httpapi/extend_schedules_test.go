package httpapi

import (
	"context"
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/horizon"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
)

// A kept is a schedule of which nothing is known yet, and an extender.
type kept struct {
	*machine
	t *testing.T
	k *extender
}

func newKept(t *testing.T) *kept {
	m := newMachine(t)
	put := fsm.PutSchedule{ID: "office", Name: "Office", Zone: "Europe/Berlin", Weekly: []fsm.WeeklyHours{{Days: []string{"mon", "sat"}, From: "09:00", To: "17:00"}}}
	m.apply(fsm.NewItem(put, "system:test", "", store.IdempotencyKey{Source: store.KeyMinted, Text: "put"}))
	return &kept{m, t, newExtender(Options{Cluster: m})}
}

func (k *kept) row() store.Schedule {
	k.t.Helper()
	row, ok := k.View(0).Schedules.ByID("office")
	if !ok {
		k.t.Fatal("the schedule is gone")
	}
	return row
}

// looks lets the extender look until it rests.
func (k *kept) looks() {
	for k.k.look(context.Background()) != keepRest {
	}
}

func (k *kept) ahead() time.Duration {
	return time.Duration(k.row().Ahead.UntilMs-k.View(0).NowMs) * time.Millisecond
}

const wholeHorizon = horizon.LengthMs * time.Millisecond

func TestExtenderTopsUpDaily(t *testing.T) {
	k := newKept(t)
	k.looks()
	row := k.row()
	if row.Ahead.Zones != hours.Version || k.ahead() < wholeHorizon-time.Second || len(row.Ahead.Flips) < 18 || !row.Open(k.View(0).NowMs) {
		t.Fatalf("topped up to %v ahead, with zones %q and %d turns", k.ahead(), row.Ahead.Zones, len(row.Ahead.Flips))
	}
	before := k.View(0).Index
	k.looks()
	k.pass(23 * time.Hour)
	passed := k.View(0).Index
	k.looks()
	if k.View(0).Index != passed || passed == before {
		t.Error("it was topped up again within a day, or no turn came in a day")
	}
	for range 40 {
		k.pass(25 * time.Hour)
		k.apply()
		k.looks()
		if k.ahead() < wholeHorizon-time.Minute {
			t.Fatalf("%v ahead are known after a top-up", k.ahead())
		}
	}
}

// TestExtenderAfterAFailover: what was not taken is proposed again, also by a new leader
// after longer than the horizon.
func TestExtenderAfterAFailover(t *testing.T) {
	k := newKept(t)
	k.fail = errors.New("no leader")
	k.looks()
	if k.ahead() < wholeHorizon-time.Minute {
		t.Fatal("what failed was not proposed again")
	}
	k.nowMs += (40 * 24 * time.Hour).Milliseconds()
	k.apply(fsm.NewItem(fsm.BeginTerm{Node: "n2", Term: 2, Semantics: store.Semantics, ClusterID: "test"}, "system:node", "", store.IdempotencyKey{Source: store.KeyMinted, Text: "term"}))
	k.looks()
	if k.ahead() < wholeHorizon-time.Minute {
		t.Errorf("%v ahead are known after the first look of a new leader", k.ahead())
	}
}

// TestTwoExtendersWriteOnce: two that both believe to lead, by the same view.
func TestTwoExtendersWriteOnce(t *testing.T) {
	k := newKept(t)
	view := k.View(0)
	k.k.topUp(context.Background(), view)
	first := k.row()
	view = view.Clone()
	newExtender(Options{Cluster: k.machine}).topUp(context.Background(), view)
	if second := k.row(); !reflect.DeepEqual(first.Ahead, second.Ahead) {
		t.Errorf("it was written twice: %d, then %d", first.Ahead.UntilMs, second.Ahead.UntilMs)
	}
}
