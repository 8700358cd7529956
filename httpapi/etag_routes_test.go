package httpapi

import (
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/scripts/tier"
)

// etagRequests are for the operations that the isolation walk does not get to succeed. The last request is the operation's.
var etagRequests = map[string][]string{
	"POST /v1/agents/{id}/redistribute": {`POST /v1/agents/south-agent/redistribute {"to_agent":"shared"}`},
	"DELETE /v1/groups/{id}":            {`PUT /v1/groups/spare {"name":"S"}`, `DELETE /v1/groups/spare`},
	"PUT /v1/cluster/hosts":             {`PUT /v1/cluster/hosts {"allowed":["crm.example.com"]}`},
	"PUT /v1/cluster/retention":         {`PUT /v1/cluster/retention {"closed_days":365,"archive":"none"}`},
	"PUT /v1/reports/settings":          {`PUT /v1/reports/settings {"per_agent":false}`},
	"PATCH /v1/tokens/{id}":             {`PATCH /v1/tokens/south-boss {"name":"X"}`},
	"POST /v1/tokens/{id}/exchange":     {`POST /v1/tokens/south-boss/exchange {}`},
	"DELETE /v1/tokens/{id}":            {`DELETE /v1/tokens/south-boss`},
	"DELETE /v1/cluster/url/previous-names/{id}": {
		`PUT /v1/cluster/url {"url":"https://old.example.com"}`,
		`PUT /v1/cluster/url {"url":"https://new.example.com"}`,
		`DELETE /v1/cluster/url/previous-names/old.example.com`,
	},
}

// TestETagOfEveryWrite sends every write that returns an ETag: directly, in a batch and as a replay. Without another
// writer, the ETag must allow the next write. After another writer, it must not.
func TestETagOfEveryWrite(t *testing.T) {
	tier.Require(t, tier.CI)
	w, document := newIsolationWalk(t, "assign"), loadOpenAPI(t)
	trust := Trust{Keys: newTestKeys(t), AdminHosts: func(*store.State) bool { return true }}
	w.handler = store.Must(New(Options{Cluster: w.fakeCluster, Trust: trust, WebhookAllowed: func(string) bool { return true }}))
	checked := 0
	for _, rt := range routes {
		if !rt.IsWrite() || !returnsETag(document, rt) {
			continue
		}
		base, operation := w.base, rt.Method+" "+rt.Path
		w.mustSend("admin", walkPreparations[operation]...)
		requests := w.requestsOf(rt)
		if own := etagRequests[operation]; own != nil {
			w.mustSend("admin", own[:len(own)-1]...)
			requests = own[len(own)-1:]
		}
		w.base = w.Copy()
		successes := 0
		for _, request := range requests {
			if w.hasETag(request) {
				w.checkETags(rt, request)
				successes++
			}
		}
		if successes == 0 {
			t.Errorf("%s never succeeds with an ETag; extend etagRequests: %.300s", operation, w.send("admin", requests[0]).body)
		}
		checked++
		w.base = base
		w.reset()
	}
	if checked < 100 {
		t.Errorf("only %d routes return an ETag, so the test proves little", checked)
	}
}

func returnsETag(document *openapi3.T, rt rest.Route) bool {
	for status, response := range document.Paths.Find(rt.Path).GetOperation(rt.Method).Responses.Map() {
		if strings.HasPrefix(status, "2") && response.Value.Headers["ETag"] != nil {
			return true
		}
	}
	return false
}

func (w *isolationWalk) hasETag(request string) bool {
	w.reset()
	r := w.send("admin", request)
	return r.status < 300 && r.header.Get("ETag") != ""
}

// A taggedResponse is a response or a line of a batch.
type taggedResponse struct {
	ETag string
	Body json.RawMessage
}

func (w *isolationWalk) checkETags(rt rest.Route, request string) {
	send := func(headers ...string) taggedResponse {
		r := w.send("admin", request, headers...)
		return taggedResponse{r.header.Get("ETag"), []byte(r.body)}
	}
	ways := map[string]func() taggedResponse{"directly": func() taggedResponse { return send() }}
	if rt.Kind == rest.KindWrite {
		ways["as a replay"] = func() taggedResponse {
			send("Idempotency-Key", "k")
			return send("Idempotency-Key", "k")
		}
	}
	if batch.IsAllowedInBatch(&rt) {
		ways["in a batch"] = func() (line taggedResponse) {
			_ = json.Unmarshal([]byte(w.send("admin", inBatch(request)).body), &line) // otherwise the ETag is missing
			return line
		}
	}
	for way, write := range ways {
		for _, hasRival := range []bool{false, true} {
			w.reset()
			rivalSeq := w.interposeWrite(hasRival)
			got := write()
			w.interposeWrite(false)
			if hasRival && *rivalSeq == 0 {
				w.t.Fatalf("%s %s: no write was interposed", request, way)
			}
			next := w.send("admin", nextWriteAfter(rt, request, got), "If-Match", got.ETag).status
			if problem := judgeETag(got, *rivalSeq, next); problem != "" {
				w.t.Errorf("%s %s, rival %t: ETag %s %s: %.200s", request, way, hasRival, got.ETag, problem, got.Body)
			}
		}
	}
}

// nextWriteAfter returns a write to the resource that the ETag describes.
func nextWriteAfter(rt rest.Route, request string, got taggedResponse) string {
	var body struct{ Conversation struct{ ID string } }
	if json.Unmarshal(got.Body, &body) == nil && rt.Method == http.MethodPost && body.Conversation.ID != "" {
		return "PUT /v1/conversations/" + body.Conversation.ID + "/tags/next"
	}
	return request
}

// judgeETag takes the revision of the later write or 0, and the status of the next write with If-Match.
func judgeETag(got taggedResponse, rivalSeq uint64, next int) (problem string) {
	bodyShows := func(revision string) bool {
		return strings.Contains(string(got.Body), `"revision":`+strings.Trim(revision, `"`))
	}
	hasRevision := bodyShows("")
	switch {
	case got.ETag == "":
		return "is missing"
	case rivalSeq == 0 && next == http.StatusPreconditionFailed:
		return "is rejected"
	case rivalSeq == 0 && hasRevision && !bodyShows(got.ETag):
		return "is not the revision"
	case rivalSeq == 0:
		return ""
	case got.ETag == fmt.Sprintf(`"%d"`, rivalSeq) || next < 300:
		return "covers the later write"
	case hasRevision && !bodyShows(fmt.Sprint(rivalSeq)):
		return "comes with a body that lacks the later write; extend touchEveryResource"
	}
	return ""
}

// interposeWrite makes another write follow the caller's next command, before its response is rendered.
func (w *isolationWalk) interposeWrite(isOn bool) (seq *uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	seq = new(uint64)
	w.afterEntry = func(e fsm.Entry) {
		isCallers := slices.ContainsFunc(e.Items, func(it fsm.Item) bool { return it.Principal != rest.NodePrincipal })
		if isOn && isCallers && *seq == 0 {
			*seq = touchEveryResource(w.state)
		}
	}
	return seq
}

// touchEveryResource gives every row and setting a new revision, and returns it.
func touchEveryResource(s *store.State) uint64 {
	s.Seq++
	touchRows(s.Accounts.All(), s.Accounts.Put, s.Seq)
	touchRows(s.Agents.All(), s.Agents.Put, s.Seq)
	touchRows(s.Connectors.All(), s.Connectors.Put, s.Seq)
	touchRows(s.Contacts.All(), s.Contacts.Put, s.Seq)
	touchRows(s.Conversations.All(), s.Conversations.Put, s.Seq)
	touchRows(s.Groups.All(), s.Groups.Put, s.Seq)
	touchRows(s.Inboxes.All(), s.Inboxes.Put, s.Seq)
	touchRows(s.Rules.All(), s.Rules.Put, s.Seq)
	touchRows(s.Schedules.All(), s.Schedules.Put, s.Seq)
	touchRows(s.Teams.All(), s.Teams.Put, s.Seq)
	touchRows(s.Tokens.All(), s.Tokens.Put, s.Seq)
	touchRows(s.Views.All(), s.Views.Put, s.Seq)
	touchRows(s.Webhooks.All(), s.Webhooks.Put, s.Seq)
	setRevisions(reflect.ValueOf(&s.Settings).Elem(), s.Seq)
	return s.Seq
}

func touchRows[R any](rows iter.Seq[R], put func(R), revision uint64) {
	for _, row := range slices.Collect(rows) {
		reflect.ValueOf(&row).Elem().FieldByName("Revision").SetUint(revision)
		put(row)
	}
}

func setRevisions(settings reflect.Value, revision uint64) {
	for field, value := range settings.Fields() {
		if strings.HasSuffix(field.Name, "Revision") {
			value.SetUint(revision)
		} else if value.Kind() == reflect.Struct {
			setRevisions(value, revision)
		}
	}
}
