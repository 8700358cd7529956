package httpapi

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A queueFixture has the team "empty" without members behind the inbox "phone", and the staffed
// team "t".
type queueFixture struct {
	*fakeCluster
	t *testing.T
	h http.Handler
}

func newQueueFixture(t *testing.T) queueFixture {
	d := queueFixture{fakeCluster: newClusterAtLatestLevel(t), t: t}
	d.h = newHandler(t, d.fakeCluster)
	setUpTeamAndInbox(t, d.h)
	d.send("PUT", "/v1/teams/empty", `{"name":"Empty"}`)
	d.send("PUT", "/v1/inboxes/phone", `{"name":"Phone","assignment":{"mode":"rotation","team":"empty"}}`)
	return d
}

func (d queueFixture) send(method, path, body string, headers ...string) {
	d.t.Helper()
	if r := doRequest(d.h, method, path, body, headers...); r.status > http.StatusCreated {
		d.t.Fatalf("%s %s: %s", method, path, r.body)
	}
}

func (d queueFixture) open(ids ...string) {
	for _, id := range ids {
		d.send("POST", "/v1/conversations", fmt.Sprintf(`{"id":%q,"inbox":"phone","from":{"address":"%s@example.com"}}`, id, id))
	}
}

func (d queueFixture) expect(query string, want map[string]float64) {
	d.t.Helper()
	got := figuresOfJSON(getReport[map[string]any](d.t, d.h, "/v1/reports/waiting?"+query))
	for name, n := range want {
		if got[name] != n {
			d.t.Errorf("%s: %s is %v, want %v", query, name, got[name], n)
		}
	}
}

func TestAbandonedRequests(t *testing.T) {
	d := newQueueFixture(t)
	d.open("untargeted")
	d.send("POST", "/v1/conversations/untargeted/close", "")
	d.send("PATCH", "/v1/teams/empty", `{"service_level":{"within_seconds":20}}`)
	d.open("early", "late", "spam", "served")
	d.advanceTime(5 * time.Second)
	d.send("POST", "/v1/conversations/early/close", "")
	d.send("PATCH", "/v1/agents/a", `{"role":"supervisor"}`)
	d.send("POST", "/v1/conversations/spam/close", "", rest.ActorHeader, "agent:a")
	d.send("POST", "/v1/conversations/served/messages", `{"id":"m","direction":"outbound"}`, rest.ActorHeader, "agent:a")
	d.advanceTime(30 * time.Second)
	d.send("POST", "/v1/conversations/late/close", "")
	d.expect("", map[string]float64{"all /abandoned/count": 3, "all /abandoned/median_seconds": 5, "all /abandoned/longest_seconds": 35, "all /resolution/count": 1,
		"all /service_level/met": 1, "all /service_level/breached": 1, "all /service_level/abandoned": 1, "all /service_level/percent": 33.3})
	d.send("POST", "/v1/conversations/early/reopen", "")
	d.expect("", map[string]float64{"all /abandoned/count": 2, "all /service_level/abandoned": 0})
}

func TestWaitCountsWhereItPassed(t *testing.T) {
	d := newQueueFixture(t)
	d.send("PATCH", "/v1/teams/empty", `{"service_level":{"within_seconds":20}}`)
	d.open("moved")
	d.advanceTime(time.Minute)
	d.send("PUT", "/v1/conversations/moved/team", `{"team":"t"}`)
	d.advanceTime(time.Hour)
	d.expect("", map[string]float64{"all /waited/count": 1, "all /waited/longest_seconds": 60,
		"team empty/came": 1, "team empty/waited/longest_seconds": 60, "team empty/service_level/breached": 1,
		"team t/came": 0, "team t/waited/count": 1, "team t/waited/longest_seconds": 0, "team t/service_level/breached": 0})
	d.expect("team=t", map[string]float64{"all /waited/count": 1, "all /waited/longest_seconds": 0, "all /service_level/breached": 0})
}

func TestWorkingHoursBeforeTheScheduleWasCreated(t *testing.T) {
	d := newQueueFixture(t) // on a Saturday at 09:00
	d.open("old")
	d.advanceTime((49*24 + 12) * time.Hour)
	d.send("PUT", "/v1/schedules/office", `{"name":"Office","zone":"UTC","weekly":[{"days":["mon"],"from":"09:00","to":"17:00"}]}`)
	d.expect("hours=office", map[string]float64{"all /waited/longest_seconds": 7 * 8 * 3600})
}
