package audit

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// fakeNode serves audit lines at the given seconds, in pages of two.
func fakeNode(t *testing.T, id string, down *atomic.Bool, seconds ...int) *nodeIterator {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if down.Load() {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		since, _ := time.Parse(time.RFC3339, r.FormValue("since"))
		var lines []string
		for _, second := range seconds {
			at := time.Date(2026, 12, 22, 0, 0, second, 0, time.UTC)
			if !at.Before(since) {
				lines = append(lines, fmt.Sprintf(`{"time":%q,"node":%q}`, at.Format("2006-01-02T15:04:05.000000Z"), id))
			}
		}
		first, next := 0, "null"
		_, _ = fmt.Sscan(r.FormValue("page_token"), &first)
		if first+2 < len(lines) {
			next = fmt.Sprintf("%q", fmt.Sprint(first+2))
		}
		fmt.Fprintf(w, `{"items":[%s],"next_page_token":%s}`, strings.Join(lines[first:min(first+2, len(lines))], ","), next)
	}))
	t.Cleanup(s.Close)
	c, err := credentials.New(client.Options{Servers: []string{s.URL}, Token: "rondo_" + strings.Repeat("a", 52)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return newNodeIterators([]cli.Node{{ID: id, URL: s.URL, Client: c}}, map[string][]string{"since": {"2026-12-22T00:00:01Z"}})[0]
}

// TestMergeByTime checks that all nodes' lines are merged by time, each once, also when following. An
// unreachable node is reported once, and once more when it is back.
func TestMergeByTime(t *testing.T) {
	var up, down atomic.Bool
	down.Store(true)
	sources := []*nodeIterator{fakeNode(t, "n1", &up, 0, 1, 4, 5, 9, 10), fakeNode(t, "n2", &up, 2, 3, 8), fakeNode(t, "n3", &down, 7), fakeNode(t, "n4", &up)}
	var got, logged []string
	show := func(raw json.RawMessage) error {
		var l auditEntry
		if err := json.Unmarshal(raw, &l); err != nil {
			return err
		}
		got = append(got, l.Node+" "+l.Time[17:19])
		return nil
	}
	again := func() {
		for _, s := range sources {
			s.reportReachability(func(format string, args ...any) { logged = append(logged, fmt.Sprintf(format, args...)) })
			s.resumeAfterLast()
		}
	}
	err := mergeByTime(t.Context(), sources, show)
	if want := []string{"n1 01", "n2 02", "n2 03", "n1 04", "n1 05", "n2 08", "n1 09", "n1 10"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	if err == nil || !strings.Contains(err.Error(), "entries from n3 at http") || strings.Contains(err.Error(), "n4") {
		t.Errorf("it says %v", err)
	}
	again()
	_ = mergeByTime(t.Context(), sources, show)
	again()
	down.Store(false)
	if err := mergeByTime(t.Context(), sources, show); err != nil {
		t.Error(err)
	}
	again()
	if len(got) != 9 || got[8] != "n3 07" {
		t.Errorf("what is new: %v", got[8:])
	}
	if len(logged) != 2 || !strings.HasPrefix(logged[0], "n3 at http") || logged[1] != "n3 is reachable again" {
		t.Errorf("it says %q", logged)
	}
}

func TestFormatEntry(t *testing.T) {
	l := auditEntry{Time: "x", Node: "n1", Outcome: "refused", Status: 403, Code: "not_permitted",
		Method: "PUT", Route: "/v1/teams/{id}/members/{agent}", IDs: map[string]string{"id": "sales", "agent": "ana"},
		Actor: "agent:ben", Via: "token:ben", Address: "10.0.0.7"}
	if got, want := l.formatLine(), "x n1 refused 403 PUT /v1/teams/sales/members/ana by agent:ben (token:ben) from 10.0.0.7 not_permitted"; got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
}
