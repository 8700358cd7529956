package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/contacts"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

var patchables = []rest.Patchable{teams.AgentResource.Patchable(), teams.GroupResource.Patchable(), teams.TeamResource.Patchable(), teams.InboxResource.Patchable(), contacts.ContactResource.Patchable()}

// A concurrentWriter changes the agent a before each of the next proposals arrives.
type concurrentWriter struct {
	*fakeCluster
	mu     sync.Mutex
	times  int
	writes int
}

func (r *concurrentWriter) Propose(ctx context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	r.mu.Lock()
	if r.times > 0 {
		r.times--
		r.writes++
		r.fakeCluster.mu.Lock()
		row, _ := r.fakeCluster.state.Agents.ByID("a")
		r.fakeCluster.apply(fsm.NewItem(fsm.PutAgent{ID: "a", Name: row.Name, SortKey: row.SortKey, Collation: r.fakeCluster.state.Collation, Email: fmt.Sprint("a@", r.writes)},
			"system:rival", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint("rival-", r.writes)}))
		r.fakeCluster.mu.Unlock()
	}
	r.mu.Unlock()
	return r.fakeCluster.Propose(ctx, it)
}

func newConcurrentWriter(t *testing.T) (*concurrentWriter, http.Handler) {
	t.Helper()
	r := &concurrentWriter{fakeCluster: newFakeCluster(t)}
	h, err := New(Options{Cluster: r})
	if err != nil {
		t.Fatal(err)
	}
	if put := doRequest(h, "PUT", "/v1/agents/a", `{"name":"Ann"}`); put.status != http.StatusCreated {
		t.Fatal(put.body)
	}
	return r, h
}

func parseAgent(t *testing.T, body string) render.AgentView {
	t.Helper()
	var a render.AgentView
	if err := json.Unmarshal([]byte(body), &struct {
		*render.AgentView
		Presence any `json:"presence"`
	}{AgentView: &a}); err != nil {
		t.Fatalf("%v: %s", err, body)
	}
	return a
}

// TestPatchRetriesAfterConflict checks that both the concurrent change and the patch take effect.
func TestPatchRetriesAfterConflict(t *testing.T) {
	r, h := newConcurrentWriter(t)
	const conflicts = 20
	r.times = conflicts
	got := doRequest(h, "PATCH", "/v1/agents/a", `{"name":"Anna"}`, "Idempotency-Key", "k")
	if got.status != http.StatusOK {
		t.Fatal(got.status, got.body)
	}
	if a := parseAgent(t, got.body); a.Name != "Anna" || a.Email == nil || *a.Email != fmt.Sprint("a@", conflicts) {
		t.Errorf("%+v", a)
	}
	if r.times != 0 {
		t.Errorf("the rival came too late %d times", r.times)
	}
	if again := doRequest(h, "PATCH", "/v1/agents/a", `{"name":"Anna"}`, "Idempotency-Key", "k"); again.header.Get("Idempotency-Replayed") != "true" || again.status != http.StatusOK {
		t.Errorf("again: %d %s", again.status, again.body)
	}
}

// TestPatchGivesUp checks that after conflicts until the deadline the client gets an error, nothing has changed, and
// the idempotency key is still usable.
func TestPatchGivesUp(t *testing.T) {
	r, h := newConcurrentWriter(t)
	r.times = math.MaxInt
	impatient := store.Must(New(Options{Cluster: r, Timeout: 100 * time.Millisecond}))
	got := doRequest(impatient, "PATCH", "/v1/agents/a", `{"name":"Anna"}`, "Idempotency-Key", "k")
	r.times = 0
	var p struct{ Code string }
	if err := json.Unmarshal([]byte(got.body), &p); err != nil || got.status != http.StatusServiceUnavailable || p.Code != string(store.Outdated) ||
		got.header.Get("Retry-After") == "" || got.header.Get("Rondo-Outcome") != rest.OutcomeRejected {
		t.Fatal(got.status, got.header, got.body, err)
	}
	if op := doRequest(h, "GET", "/v1/operations/k", ""); op.status != http.StatusNotFound {
		t.Errorf("the key is known: %s", op.body)
	}
	if got := doRequest(h, "PATCH", "/v1/agents/a", `{"name":"Anna"}`, "Idempotency-Key", "k"); got.status != http.StatusOK || got.header.Get("Idempotency-Replayed") != "" {
		t.Errorf("sent again: %d %s", got.status, got.body)
	}
}

// TestConcurrentPatches checks that no update is lost when many clients each change a different field.
func TestConcurrentPatches(t *testing.T) {
	r, h := newConcurrentWriter(t)
	before := r.Copy().Seq
	const people, changes = 24, 4
	var all sync.WaitGroup
	for i := range people {
		all.Go(func() {
			for n := range changes {
				if got := doRequest(h, "PATCH", "/v1/agents/a", fmt.Sprintf(`{"fields":{"f%d":"%d"}}`, i, n)); got.status != http.StatusOK {
					t.Errorf("%d %s", got.status, got.body)
				}
			}
		})
	}
	all.Wait()
	if got := r.Copy().Seq - before; got != people*changes {
		t.Errorf("got %d proposals, want one for each of the %d patches", got, people*changes)
	}
	if a := parseAgent(t, doRequest(h, "GET", "/v1/agents/a", "").body); len(a.Fields) != people || a.Fields["f0"] != fmt.Sprint(changes-1) {
		t.Errorf("%+v", a.Fields)
	}
}

// TestPatchReplayWhenNoLongerApplicable checks that a retry with the same idempotency key is replayed even
// if the patch can no longer be merged.
func TestPatchReplayWhenNoLongerApplicable(t *testing.T) {
	_, h := newConcurrentWriter(t)
	doRequest(h, "PUT", "/v1/teams/t", `{"name":"T","rotation":{"fallback":{"to":"agent","agent":"a"}}}`)
	const patch = `{"rotation":{"fallback":{"agent":"a"}}}`
	if got := doRequest(h, "PATCH", "/v1/teams/t", patch, "Idempotency-Key", "k"); got.status != http.StatusOK {
		t.Fatal(got.body)
	}
	doRequest(h, "PUT", "/v1/teams/t", `{"name":"T"}`)
	if got := doRequest(h, "PATCH", "/v1/teams/t", patch, "Idempotency-Key", "other"); got.status != http.StatusBadRequest {
		t.Errorf("it cannot be merged any more, and is answered with %d %s", got.status, got.body)
	}
	if got := doRequest(h, "PATCH", "/v1/teams/t", patch, "Idempotency-Key", "k"); got.status != http.StatusOK || got.header.Get("Idempotency-Replayed") != "true" {
		t.Errorf("the repetition: %d %s", got.status, got.body)
	}
}

// TestGetShowsEveryPutField checks that GET returns every field that PUT accepts. Otherwise a PATCH of
// another field would erase it.
func TestGetShowsEveryPutField(t *testing.T) {
	_, h := newConcurrentWriter(t)
	for path, body := range map[string]string{
		"/v1/groups/x":   `{"name":"X"}`,
		"/v1/teams/x":    `{"name":"X"}`,
		"/v1/inboxes/x":  `{"name":"X"}`,
		"/v1/contacts/x": `{"name":"X"}`,
		"/v1/agents/x":   `{"name":"X","standing_deputy":"a"}`, // omitted while it has no value
	} {
		if got := doRequest(h, "PUT", path, body); got.status != http.StatusCreated {
			t.Fatal(got.body)
		}
	}
	for _, n := range patchables {
		path := "/v1/" + rest.ResourcePlurals[n.Kind.String()] + "/x"
		view, err := strictjson.DecodeObject([]byte(doRequest(h, "GET", path, "").body))
		if err != nil {
			t.Fatal(err)
		}
		checkShown(t, path, n.Shape, view)
	}
}

func checkShown(t *testing.T, at string, s *strictjson.Shape, view map[string]any) {
	t.Helper()
	for name, f := range s.Fields {
		value, exists := view[name]
		if path := at + " " + name; !exists && (path == "/v1/contacts/x conversations" || path == "/v1/agents/x restore") {
			continue // an option of the request, which is not stored
		}
		if !exists {
			t.Errorf("%s takes %s and does not show it: a PATCH of another field would lose it", at, name)
		}
		if inner, isObject := value.(map[string]any); isObject && f.Shape.Kind == strictjson.ShapeObject {
			checkShown(t, at+"/"+name, f.Shape, inner)
		}
	}
}

// TestEmptyPatch checks that an empty patch changes nothing, for every kind of resource.
func TestEmptyPatch(t *testing.T) {
	_, h := newConcurrentWriter(t)
	doRequest(h, "PUT", "/v1/agents/x", `{"name":"X","kind":"bot","role":"supervisor","onboarded":false,"regions":["EU"]}`)
	doRequest(h, "PUT", "/v1/groups/x", `{"name":"X","members":[{"agent":"x"},{"agent":"a"}]}`)
	doRequest(h, "PUT", "/v1/teams/x", `{"name":"X","members":[{"group":"x"},{"agent":"a"}],"rotation":{"order":"list","drain_burst":0,"alert_after_seconds":0}}`)
	doRequest(h, "PUT", "/v1/inboxes/x", `{"name":"X","channel":{"kind":"sms","address":"+1"},"assignment":{"mode":"rotation","team":"x"}}`)
	doRequest(h, "PUT", "/v1/contacts/x", `{"name":"X","addresses":["+2","+3"]}`)
	for _, n := range patchables {
		path := "/v1/" + rest.ResourcePlurals[n.Kind.String()] + "/x"
		before := doRequest(h, "GET", path, "")
		after := doRequest(h, "PATCH", path, `{}`)
		if tag := before.header.Get("ETag"); after.status != http.StatusOK || tag == "" || after.header.Get("ETag") != tag {
			t.Errorf("%s had %s %s\nand has %d %s", path, tag, before.body, after.status, after.body)
		}
	}
}
