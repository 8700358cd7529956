package retry

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
)

func TestBackoffLimits(t *testing.T) {
	for _, test := range []struct {
		earlier     int
		asked, want time.Duration
	}{{0, 0, FirstBackoff}, {1, 0, 2 * FirstBackoff}, {1000, 0, MaxBackoff}, {0, time.Minute, time.Minute}, {0, time.Hour, MaxRequestedWait}} {
		if got := Backoff(test.earlier, &provider.Failure{RetryAfter: test.asked}); got != test.want {
			t.Errorf("%+v: %v", test, got)
		}
	}
}

func TestMetricCountsAnItemFromItsThirdFailureUntilItIsDone(t *testing.T) {
	cluster := onenode.New()
	if err := cluster.Apply("system:test", fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"}, fsm.PutConnector{ID: "it", Name: "It", Kind: store.SlackKind}); err != nil {
		t.Fatal(err)
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(Collector(cluster.Latest))
	wantCount := func(want int) {
		t.Helper()
		if families, err := registry.Gather(); err != nil || int(families[0].GetMetric()[0].GetGauge().GetValue()) != want {
			t.Fatalf("the metrics are %v (%v), want %d items", families, err, want)
		}
	}
	connector, _ := cluster.Latest().Connectors.ByID("it")
	tracker, item, now := NewTracker(cluster, connector), Item{ID: "notification:ana"}, time.Now()
	for range ShowAfterAttempts {
		wantCount(0)
		tracker.RecordFailure(t.Context(), item, &provider.Failure{Reason: provider.ServerError}, now)
	}
	wantCount(1)
	if tracker.IsDue(item.ID, now) || !tracker.IsDue("notification:ben", now) {
		t.Error("the backoff must delay the failed item and no other")
	}
	tracker.RecordSuccess(t.Context(), item.ID)
	wantCount(0)
}
