package httpapi

import (
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/events"
)

// TestExpiredHistory checks that an idle cluster's whole history expires, and that every reader reports that.
func TestExpiredHistory(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	doRequest(h, "POST", "/v1/conversations", `{"id":"e1","inbox":"i","contact":"p"}`)
	row, _ := m.View(0).Conversations.ByID("e1")
	opening, _ := m.View(0).Records.At(row.Opening)
	if r := doRequest(h, "PUT", "/v1/cluster/history-retention", `{"days":7}`); r.status != 201 || strings.Contains(r.body, `"oldest_at":null`) {
		t.Fatalf("%d %s", r.status, r.body)
	}
	m.advanceTime(8 * 24 * time.Hour)
	for path, want := range map[string]string{
		"/v1/cluster/history-retention":        `"days":7,"oldest_at":null`,
		"/v1/decisions":                        `"truncated":true`,
		"/v1/decisions/" + opening.ID.String(): "no event history is currently retained",
		"/v1/conversations/e1":                 `"id":"e1"`,
		"/v1/conversations/e1/decisions":       `"truncated":true`,
		"/v1/reports/turns?team=t":             `"kept_since":"`,
	} {
		if r := doRequest(h, "GET", path, ""); !strings.Contains(r.body, want) {
			t.Errorf("%s: %s, want %s", path, r.body, want)
		}
	}
	v := m.View(0)
	if reset := events.ResetIfPositionExpired(v, store.RecordID{Index: opening.ID.Index - 1}); reset == nil {
		t.Error("a stream resumes at an expired event")
	}
	if reset := events.ResetIfPositionExpired(v, v.Records.NewestRecordID()); reset != nil {
		t.Errorf("a stream that has missed nothing is reset: %+v", reset)
	}
}
