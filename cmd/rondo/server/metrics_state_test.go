package server

import (
	"fmt"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
)

// stateWithExtraQueues returns a state in which the teams with a waiting conversation exceed the limit on
// series by more.
func stateWithExtraQueues(t *testing.T, more int) *store.State {
	t.Helper()
	s, nowMs := store.NewState(), int64(1_000_000)
	apply := func(c fsm.Command) {
		t.Helper()
		nowMs++
		it := fsm.NewItem(c, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(nowMs)})
		it.NotAfterMs = nowMs + store.GeneratedKeyLifetimeMs
		entry, err := fsm.DecodeEntry(fsm.EncodeEntry(fsm.Entry{MinFeatureLevel: 1, TimeMs: nowMs, Items: []fsm.Item{it}}))
		if err != nil {
			t.Fatal(err)
		}
		outcomes, err := fsm.Apply(s, s.Index+1, entry)
		if err != nil || outcomes[0].Rejection != nil {
			t.Fatalf("%T: %v %v", c, err, outcomes)
		}
	}
	apply(fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version, ClusterID: "test"})
	apply(fsm.PutContact{ID: "ann", Name: "Ann"})
	for i := range maxTeamSeries + more {
		team := store.TeamID(fmt.Sprintf("t%03d", i))
		apply(fsm.PutTeam{ID: team, Name: "T"})
		apply(fsm.PutInbox{ID: "sms", Name: "SMS", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: team}})
		apply(fsm.OpenConversation{ID: store.ConversationID("c" + team), Inbox: "sms", Contact: "ann"})
	}
	return s
}

// TestTeamSeriesAreBounded checks that teams beyond the limit are summed, so that the number of series
// stays bounded however many teams there are.
func TestTeamSeriesAreBounded(t *testing.T) {
	for more, want := range map[int]float64{0: 0, 3: 3} {
		waiting, oldest := map[string]float64{}, 0
		collectQueueGauges(stateWithExtraQueues(t, more), func(d *prometheus.Desc, value float64, labels ...string) {
			if d == oldestWaiting {
				oldest++
				return
			}
			waiting[labels[0]] += value
		})
		teams := len(waiting)
		if more > 0 {
			teams--
		}
		if teams != maxTeamSeries || oldest != maxTeamSeries || waiting["other teams"] != want || waiting["t000"] != 1 {
			t.Errorf("%d more: %d teams, %d with an age, %v in others", more, teams, oldest, waiting["other teams"])
		}
	}
}
