package httpapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// TestOverload sends ten times as many requests as may be in flight. The node admits up to its limit, and
// rejects the rest while the admitted ones still wait. Admitted requests are applied in rotation order, and
// rejected ones are not applied.
func TestOverload(t *testing.T) {
	const places, offered, people = 16, 160, 4
	m := newFakeCluster(t)
	h, err := New(Options{Cluster: m, MaxInFlight: places})
	if err != nil {
		t.Fatal(err)
	}
	var members []string
	for i := range people {
		doRequest(h, "PUT", fmt.Sprint("/v1/agents/a", i), fmt.Sprintf(`{"name":"A%d"}`, i))
		doRequest(h, "PUT", fmt.Sprintf("/v1/agents/a%d/presence", i), `{"status":"available"}`)
		members = append(members, fmt.Sprintf(`{"agent":"a%d"}`, i))
	}
	doRequest(h, "PUT", "/v1/teams/t", `{"name":"T","members":[`+strings.Join(members, ",")+`]}`)
	if r := doRequest(h, "PUT", "/v1/inboxes/i", `{"name":"I","assignment":{"mode":"rotation","team":"t"}}`); r.status != 201 {
		t.Fatal(r.status, r.body)
	}
	m.hold, m.waiting = make(chan struct{}), make(chan struct{}, offered)
	replies := make(chan testResponse, offered)
	for i := range offered {
		go func() {
			replies <- doRequest(h, "POST", "/v1/conversations", fmt.Sprintf(`{"id":"c%d","inbox":"i","from":{"address":"c%d"}}`, i, i))
		}()
	}
	for range offered - places {
		r := <-replies
		again, _ := strconv.Atoi(r.header.Get("Retry-After"))
		if r.status != http.StatusTooManyRequests || again < 1 || again > int(rest.MaxRetryDelay/time.Second) || r.header.Get("Rondo-Outcome") != rest.OutcomeRejected {
			t.Fatalf("refused with %d %v %s", r.status, r.header, r.body)
		}
	}
	close(m.hold)
	type taken struct {
		Conversation struct{ ID, Assignee string }
		Decision     struct{ ID string }
	}
	var all []taken
	for range places {
		r := <-replies
		var one taken
		if err := json.Unmarshal([]byte(r.body), &one); err != nil || r.status != http.StatusCreated {
			t.Fatalf("taken, and then %d %s %v", r.status, r.body, err)
		}
		all = append(all, one)
	}
	if have := m.state.Conversations.Len(); have != places {
		t.Errorf("%d conversations are there, want the %d that were taken", have, places)
	}
	index := func(c taken) int {
		text, _, _ := strings.Cut(c.Decision.ID, ".")
		n, err := strconv.Atoi(text)
		if err != nil {
			t.Errorf("decision %q: %v", c.Decision.ID, err)
		}
		return n
	}
	slices.SortFunc(all, func(a, b taken) int { return cmp.Compare(index(a), index(b)) })
	for i, c := range all {
		if want := fmt.Sprint("a", i%people); c.Conversation.Assignee != want {
			t.Errorf("turn %d: %s took %s, want %s", i+1, c.Conversation.Assignee, c.Conversation.ID, want)
		}
	}
}
