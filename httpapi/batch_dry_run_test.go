package httpapi

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

func TestDryRunSeesItsOwnWritesAndChangesNothing(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	const get = `{"method":"GET","path":"/v1/contacts/ann"}` + "\n"
	lines := get + putContactLine("ann", "Ann") + get + `{"method":"PATCH","path":"/v1/contacts/ann","body":{"owner":"nobody"}}
{"method":"POST","path":"/v1/cluster/purge"}
{"method":"GET","path":"/v1/tokens"}`
	for range batch.MaxDryRuns + 1 { // each run must release its slot
		got := ""
		for _, l := range parseBatchResults(t, doRequest(h, "POST", "/v1/batch?dry_run=true", lines, "Content-Type", rest.ContentTypeNDJSON).body) {
			got += fmt.Sprintf("%s%s ", l.Body.Name, l.Body.Code)
		}
		if want := "not_found Ann Ann unknown_reference invalid invalid "; got != want {
			t.Fatalf("got %q, want %q", got, want)
		}
	}
	if got := sendBatch(t, h, get); got[0].Body.Code != "invalid" {
		t.Errorf("a real batch accepted a read: %+v", got)
	}
}

func TestDryRunRights(t *testing.T) {
	g := newSecuredAPI(t)
	for role, want := range map[string]int{"admin": 201, "agent": 403} {
		r := doRequest(g.handler, "POST", "/v1/batch?dry_run=true", `{"method":"PUT","path":"/v1/inboxes/new","body":{"name":"N"}}`,
			"Content-Type", rest.ContentTypeNDJSON, rest.SecretHeader, "Bearer "+g.secrets[role])
		if got := parseBatchResults(t, r.body); len(got) != 1 || got[0].Status != want {
			t.Errorf("%s: %s", role, r.body)
		}
	}
}

func TestDryRunWithoutAValueIsNoRealRun(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	for _, query := range []string{"dry_run", "dry_run=", "dry_run=1"} {
		if r := doRequest(h, "POST", "/v1/batch?"+query, putContactLine("ann", "Ann"), "Content-Type", rest.ContentTypeNDJSON); r.status != http.StatusBadRequest {
			t.Errorf("%s: %d %s", query, r.status, r.body)
		}
	}
}
