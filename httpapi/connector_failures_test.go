package httpapi

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
)

func TestFailedItemsAreListedRetriedAndDismissed(t *testing.T) {
	p := newConnectorFixture(t)
	p.putConnector(t, "telegram", "")
	p.fakeCluster.mustApply(t, fsm.NoteFailedItem{Connector: "telegram", Item: "message:1", Reason: "refused", Detail: "chat not found"},
		fsm.NoteFailedItem{Connector: "telegram", Item: "message:2", Reason: "expired", Final: true})
	for _, step := range []struct {
		method, path, body string
		status             int
		want               string
	}{
		{"GET", "", "", 200, `"failed_items":2`},
		{"GET", "/failed-items", "", 200, `"id":"message:1","kind":"message","conversation":null,"reason":"refused","detail":"chat not found"`},
		{"POST", "/retry", `{"item":"message:1"}`, 200, `"id":"message:1"`},
		{"POST", "/retry", `{"item":"message:2"}`, 404, "dismiss it instead"},
		{"POST", "/dismiss", `{"item":"message:3"}`, 404, "has no failed item"},
		{"POST", "/dismiss", `{"item":"message:2"}`, 200, `"id":"message:1"`},
		{"GET", "", "", 200, `"failed_items":1`},
		{"POST", "/dismiss", `{}`, 200, `"items":[]`},
	} {
		if r := doRequest(p, step.method, "/v1/connectors/telegram"+step.path, step.body); r.status != step.status || !strings.Contains(r.body, step.want) {
			t.Errorf("%+v: %d %s", step, r.status, r.body)
		}
	}
}
