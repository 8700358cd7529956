package httpapi

import (
	"net/http"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/events"
)

func TestCheckpointSchedule(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	h := newHandler(t, m)
	setUpInboxWithTeam(t, m)
	wantDue := func(when string, after time.Duration, want bool) {
		t.Helper()
		if got := events.IsCheckpointDue(m.View(0), m.Now().Add(after).UnixMilli()); got != want {
			t.Errorf("%s, after %s: due is %v", when, after, got)
		}
	}
	wantDue("before signing starts", 48*time.Hour, false)
	if r := doRequest(h, "POST", "/v1/checkpoints", ""); r.status != http.StatusOK {
		t.Fatalf("%d %s", r.status, r.body)
	}
	wantDue("idle", 23*time.Hour, false)
	wantDue("idle", 24*time.Hour, true)
	m.mustApply(t, openCommand("c1"))
	wantDue("with a new event", 9*time.Minute, false)
	wantDue("with a new event", 10*time.Minute, true)
}

func TestOnlyWhoSeesEveryEventHasThemSigned(t *testing.T) {
	c := newAccessFixture(t)
	c.mustSend("auditor", "POST /v1/checkpoints")
	c.mustSend("agent", "GET /v1/checkpoints/latest", "GET /v1/checkpoints/key")
	for _, by := range []string{"agent", "supervisor", "auditor-of-team"} {
		for _, request := range []string{"POST /v1/checkpoints", "GET /v1/events?signed=true", `POST /v1/checkpoints/key {"replaces":"x"}`} {
			if r := c.send(by, request); r.status != http.StatusForbidden {
				t.Errorf("%s as %s: %d %s", request, by, r.status, r.body)
			}
		}
	}
}
