package httpapi

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/batch"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/limit/ratelimit"
	"github.com/rondohq/rondo/httpapi/pipehttp"
	"github.com/rondohq/rondo/scripts/tier"
)

// A batchResultLine is one line of a batch response.
type batchResultLine struct {
	Line, Status int
	Key, Outcome string
	Replayed     bool
	Index        uint64
	Body         struct {
		ID, Name, Code, Detail, Outcome string
		Conversation                    struct{ ID string }
	}
}

func parseBatchResults(t *testing.T, text string) (list []batchResultLine) {
	t.Helper()
	for line := range strings.Lines(text) {
		var got batchResultLine
		if err := json.Unmarshal([]byte(line), &got); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		list = append(list, got)
	}
	return list
}

// sendBatch sends a batch and returns the lines of the response.
func sendBatch(t *testing.T, h http.Handler, text string, headers ...string) []batchResultLine {
	t.Helper()
	r := doRequest(h, "POST", "/v1/batch", text, append([]string{"Content-Type", rest.ContentTypeNDJSON}, headers...)...)
	if r.status != http.StatusOK || r.header.Get("Content-Type") != rest.ContentTypeNDJSON {
		t.Fatalf("%d %v %s", r.status, r.header, r.body)
	}
	return parseBatchResults(t, r.body)
}

func putContactLine(id, name string) string {
	return fmt.Sprintf(`{"method":"PUT","path":"/v1/contacts/%s","body":{"name":%q}}`+"\n", id, name)
}

// TestBatchKeepsOrder checks that lines take effect in order, including lines that read the state, and that
// each line gets its own result.
func TestBatchKeepsOrder(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	var text strings.Builder
	const rounds = 100
	numbers := map[string]int{} // line numbers, by idempotency key as logged
	for line := range 6*rounds + 1 {
		key := store.IdempotencyKey{Source: store.KeyClient, Scope: render.AnonymousActor, Text: fmt.Sprint("k.", line)}
		numbers[string(fsm.NewItem(fsm.PutGroup{}, "", "", key).Key)] = line
	}
	for i := range rounds {
		text.WriteString(putContactLine("c", fmt.Sprint("first ", i)))
		text.WriteString(`{"method":"PUT","path":"/v1/contacts/c/nothing"}` + "\n")
		fmt.Fprintf(&text, `{"method":"PATCH","path":"/v1/contacts/c","body":{"tags":["t%d"]}}`+"\n\n", i)
		fmt.Fprintf(&text, `{"method":"PUT","path":"/v1/contacts/own%d","body":{"name":"Own"}}`+"\n", i)
		fmt.Fprintf(&text, `{"method":"DELETE","path":"/v1/contacts/own%d/owner"}`+"\n", i)
	}
	last := 0
	m.onEntry = func(e fsm.Entry) {
		for _, it := range e.Items {
			at := numbers[string(it.Key)]
			if at <= last {
				t.Errorf("line %d takes effect behind line %d", at, last)
			}
			last = at
		}
	}
	got := sendBatch(t, h, text.String(), rest.IdempotencyKeyHeader, "k")
	if len(got) != 5*rounds {
		t.Fatalf("%d answers, want %d", len(got), 5*rounds)
	}
	for i, l := range got {
		round, at := i/5, i%5
		if want := 6*round + []int{1, 2, 3, 5, 6}[at]; l.Line != want {
			t.Errorf("answer %d is about line %d, want %d", i, l.Line, want)
		}
		switch {
		case at == 1 && (l.Status != 400 || l.Body.Code != "invalid"), at != 1 && l.Status/100 != 2 && at != 4:
			t.Errorf("line %d: %+v", l.Line, l)
		case at == 2 && l.Body.Name != fmt.Sprint("first ", round):
			t.Errorf("line %d shows the name %q: something has overtaken it", l.Line, l.Body.Name)
		}
	}
	if c, _ := m.state.Contacts.ByID("c"); c.Name != fmt.Sprint("first ", rounds-1) || len(c.Tags) != 1 || c.Tags[0] != fmt.Sprint("t", rounds-1) {
		t.Errorf("at last there is %+v", c)
	}
}

// TestBatchIsIdempotent checks that a whole batch, or a single line, can be resent with its idempotency key.
func TestBatchIsIdempotent(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	doRequest(h, "PUT", "/v1/inboxes/sms", `{"name":"SMS"}`)
	text := `{"method":"POST","path":"/v1/conversations","body":{"inbox":"sms","from":{"address":"+15550101"},"direction":"inbound"}}
{"method":"POST","path":"/v1/conversations","key":"mine","body":{"inbox":"sms","from":{"address":"+15550102"},"direction":"inbound"}}
{"method":"POST","path":"/v1/inboxes/sms/messages","body":{"id":"SM1","from":{"address":"+15550103"},"direction":"inbound"}}
`
	first := sendBatch(t, h, text, rest.IdempotencyKeyHeader, "k")
	open := m.state.Conversations.Len()
	again := sendBatch(t, h, text, rest.IdempotencyKeyHeader, "k")
	for i, want := range []string{"k.1", "mine", ""} {
		if first[i].Key != want || first[i].Status != 201 || first[i].Replayed || first[i].Outcome != rest.OutcomeCommitted {
			t.Errorf("line %d: %+v", i+1, first[i])
		}
		if again[i].Key != want || !again[i].Replayed || again[i].Body.Conversation.ID != first[i].Body.Conversation.ID {
			t.Errorf("line %d again: %+v", i+1, again[i])
		}
	}
	if now := m.state.Conversations.Len(); now != open || open != 3 {
		t.Errorf("%d conversations, and %d after the batch was sent again, want 3", open, now)
	}
	if r := doRequest(h, "GET", "/v1/operations/k.1", ""); r.status != 200 || !strings.Contains(r.body, rest.OutcomeCommitted) {
		t.Errorf("what became of a line: %d %s", r.status, r.body)
	}
}

// TestBatchRejectsInvalidLines checks that an invalid line's error says what to do, and that later lines still run.
func TestBatchRejectsInvalidLines(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	long := `{"method":"PUT","path":"/v1/contacts/c","body":{"name":"` + strings.Repeat("x", 3*batch.MaxLineBytes) + `"}}`
	for _, test := range []struct {
		line, code, says string
		status           int
	}{
		{`{"method":`, "invalid", "", 400},
		{`hello`, "invalid", "", 400},
		{`[]`, "invalid", "", 400},
		{`{"method":"PUT"}`, "invalid", "path: is required", 400},
		{`{"method":"GET","path":"/v1/contacts"}`, "invalid", "not one of PUT, PATCH, POST, DELETE", 400},
		{`{"mehtod":"PUT","path":"/v1/contacts/c"}`, "invalid", `did you mean "method"?`, 400},
		{`{"method":"PUT","path":"/v1/contcts/c"}`, "invalid", "no route for PUT /v1/contcts/c", 400},
		{`{"method":"PUT","path":"/v1/contacts/c","body":{"nmae":"C"}}`, "invalid", `did you mean "name"?`, 400},
		{`{"method":"PUT","path":"/v1/contacts/c","body":[]}`, "invalid", "body: must be an object", 400},
		{`{"method":"PUT","path":"/v1/contacts/c","key":"a b"}`, "invalid", "key: must be 1 to 128 visible", 400},
		{`{"method":"PUT","path":"/v1/contacts/c","if_match":"x"}`, "invalid", "if_match: must be the expected revision", 400},
		{`{"method":"PUT","path":"/v1/contacts/c?x=1"}`, "invalid", "unknown parameter", 400},
		{`{"method":"PATCH","path":"/v1/contacts/nobody","body":{"name":"N"}}`, "not_found", "", 404},
		{`{"method":"POST","path":"/v1/inboxes/sms/messages","key":"k","body":{}}`, "invalid", "deduplicated by their id", 400},
		{long, "body_too_large", fmt.Sprint(batch.MaxLineBytes), 413},
	} {
		got := sendBatch(t, h, putContactLine("before", "B")+test.line+"\n"+putContactLine("behind", "B"))
		if len(got) != 3 || got[0].Status/100 != 2 || got[2].Status/100 != 2 {
			t.Errorf("%.80s: the others: %+v", test.line, got)
			continue
		}
		if l := got[1]; l.Line != 2 || l.Status != test.status || l.Body.Code != test.code || !strings.Contains(l.Body.Detail, test.says) {
			t.Errorf("%.80s: %+v", test.line, l)
		}
	}
	if got := sendBatch(t, h, ""); len(got) != 0 {
		t.Errorf("nothing is answered with %+v", got)
	}
	if got := sendBatch(t, h, strings.TrimSpace(putContactLine("last", "L"))); len(got) != 1 || got[0].Status != 201 {
		t.Errorf("a line without an end: %+v", got)
	}
}

// TestRoutesAllowedInABatch checks that every write with an idempotency key or a message id is allowed in a
// batch, and that other routes are rejected by name.
func TestRoutesAllowedInABatch(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	in, out := 0, 0
	for _, rt := range routes {
		if !rt.IsWrite() && rt.Kind != rest.KindHeartbeat && rt.Kind != rest.KindPreview {
			continue
		}
		got := sendBatch(t, h, fmt.Sprintf(`{"method":%q,"path":%q,"body":{"no such field":1}}`, rt.Method, examplePath(rt)))[0]
		rejection := strings.Contains(got.Body.Detail, fmt.Sprintf("%s %s is not allowed in a batch", rt.Method, rt.Path))
		if batchable := rt.Kind == rest.KindWrite || rt.Kind == rest.KindMessage; rejection == batchable || got.Status < 400 {
			t.Errorf("%s %s: %+v", rt.Method, rt.Path, got)
		}
		if rejection {
			out++
		} else {
			in++
		}
	}
	if in < 50 || out < 10 {
		t.Errorf("%d calls may stand in a batch, and %d may not", in, out)
	}
}

// TestInvalidBatchRequests checks that errors in the request itself are reported before any line is read.
func TestInvalidBatchRequests(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	for _, test := range []struct {
		path, header, value, code string
		status                    int
	}{
		{"/v1/batch", "Content-Type", "text/plain", "content_type", 415},
		{"/v1/batch", "Content-Type", "application/x-www-form-urlencoded", "content_type", 415},
		{"/v1/batch", rest.IdempotencyKeyHeader, strings.Repeat("k", batch.MaxBatchKeyBytes+1), "invalid", 400},
		{"/v1/batch", rest.IdempotencyKeyHeader, "minted-1", "invalid", 400},
		{"/v1/batch?stop_on_refusal=yes", rest.IdempotencyKeyHeader, "k", "invalid", 400},
		{"/v1/batch?stop=true", rest.IdempotencyKeyHeader, "k", "invalid", 400},
	} {
		headers := []string{"Content-Type", rest.ContentTypeNDJSON, test.header, test.value}
		if r := doRequest(h, "POST", test.path, putContactLine("c", "C"), headers...); r.status != test.status || r.code(t) != test.code {
			t.Errorf("%s with %s %q: %d %s", test.path, test.header, test.value, r.status, r.body)
		}
	}
	if r := doRequest(h, "GET", "/v1/contacts/c", ""); r.status != 404 {
		t.Errorf("a line of a refused batch was carried out: %s", r.body)
	}
}

// TestBatchStopsOnRejection checks that no line after the first rejected one is applied.
func TestBatchStopsOnRejection(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	text := putContactLine("a", "A") + putContactLine("b", "B") + "no\n" + putContactLine("c", "C")
	r := doRequest(h, "POST", "/v1/batch?stop_on_refusal=true", text, "Content-Type", rest.ContentTypeNDJSON)
	if got := parseBatchResults(t, r.body); len(got) != 3 || got[1].Status != 201 || got[2].Status != 400 {
		t.Errorf("%+v", got)
	}
	if r := doRequest(h, "GET", "/v1/contacts/c", ""); r.status != 404 {
		t.Errorf("what stands behind a refusal: %d %s", r.status, r.body)
	}
}

// TestBatchStopsOnUnknownOutcome checks that no further line is proposed after one with an unknown outcome,
// and that lines proposed together with it report what is known about them.
func TestBatchStopsOnUnknownOutcome(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	var text strings.Builder
	for i := range 3 * batch.MaxChunk {
		text.WriteString(putContactLine(fmt.Sprint("c", i), "C"))
	}
	m.loseResponse = true
	got := sendBatch(t, h, text.String(), rest.IdempotencyKeyHeader, "k")
	if len(got) != batch.MaxChunk {
		t.Fatalf("%d lines have an answer, want %d", len(got), batch.MaxChunk)
	}
	for _, l := range got {
		if l.Status != 503 || l.Outcome != rest.OutcomeUnknown || l.Body.Outcome != rest.OutcomeUnknown || l.Key != fmt.Sprint("k.", l.Line) {
			t.Fatalf("%+v", l)
		}
	}
	if n := m.state.Contacts.Len(); n != batch.MaxChunk {
		t.Errorf("there are %d contacts, want %d", n, batch.MaxChunk)
	}
	for i, l := range sendBatch(t, h, text.String(), rest.IdempotencyKeyHeader, "k") {
		if l.Status != 201 || l.Replayed != (i < batch.MaxChunk) {
			t.Fatalf("sent again: %+v", l)
		}
	}
	if n := m.state.Contacts.Len(); n != 3*batch.MaxChunk {
		t.Errorf("there are %d contacts, want %d", n, 3*batch.MaxChunk)
	}
}

// TestKeyLimitEndsABatch checks that no later chunk overtakes a line that got 429 and will be resent.
func TestKeyLimitEndsABatch(t *testing.T) {
	m := newFakeCluster(t)
	setUpInboxWithTeam(t, m)
	h := newHandler(t, m)
	var text strings.Builder
	for i := range 3 * batch.MaxChunk {
		fmt.Fprintf(&text, `{"method":"POST","path":"/v1/conversations","body":{"id":"c%d","inbox":"sms","contact":"ann"}}`+"\n", i)
	}
	m.state.Settings.MaxKeys = uint64(m.state.Keys.Len()) + 1
	got := sendBatch(t, h, text.String(), rest.IdempotencyKeyHeader, "k")
	if len(got) != batch.MaxChunk || got[0].Status != 201 || got[batch.MaxChunk-1].Status != 429 {
		t.Errorf("%d lines have a response, want %d, all but the first with 429", len(got), batch.MaxChunk)
	}
}

// TestUnproposedLineIsRejected checks that a line that reads the state first waits for the earlier lines,
// and is never proposed if one of them must be sent again.
func TestUnproposedLineIsRejected(t *testing.T) {
	const earlier = `{"method":"POST","path":"/v1/conversations","body":{"id":"c","inbox":"sms","contact":"ann"}}` + "\n"
	const patch = `{"method":"PATCH","path":"/v1/contacts/ann","body":{"name":"Changed"}}` + "\n"
	for _, c := range []struct {
		name    string
		prepare func(*fakeCluster)
		status  int
		outcome string // of the earlier line
	}{
		{"key limit", func(m *fakeCluster) { m.state.Settings.MaxKeys = 1 }, 429, rest.OutcomeRejected},
		{"lost response", func(m *fakeCluster) { m.loseResponse = true }, 503, rest.OutcomeUnknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newFakeCluster(t)
			setUpInboxWithTeam(t, m)
			h := newHandler(t, m)
			c.prepare(m)
			got := sendBatch(t, h, earlier+patch, rest.IdempotencyKeyHeader, "k")
			if len(got) != 2 || got[0].Status != c.status || got[0].Outcome != c.outcome {
				t.Fatalf("%+v", got)
			}
			if l := got[1]; l.Status != c.status || l.Body.Code != got[0].Body.Code || l.Outcome != rest.OutcomeRejected || l.Body.Outcome != rest.OutcomeRejected || l.Key != "k.2" {
				t.Errorf("the waiting line: %+v", l)
			}
			if ann, _ := m.state.Contacts.ByID("ann"); ann.Name == "Changed" {
				t.Error("the rejected line was applied")
			}
		})
	}
}

// TestUnproposedRequestIsRejected checks that a PATCH whose read fails proposes nothing, whatever the error.
func TestUnproposedRequestIsRejected(t *testing.T) {
	m := newFakeCluster(t)
	setUpInboxWithTeam(t, m)
	h := newHandler(t, m)
	for _, err := range []error{context.DeadlineExceeded, io.ErrUnexpectedEOF, unavailableError{rest.CodeDeadline, rest.OutcomeUnknown, time.Second}} {
		m.fail = err
		if r := doRequest(h, "PATCH", "/v1/contacts/ann", `{"name":"Changed"}`); r.status < 500 || r.header.Get("Rondo-Outcome") != rest.OutcomeRejected {
			t.Errorf("%v: %d %v %s", err, r.status, r.header, r.body)
		}
	}
}

// TestNotUnderstoodEndsABatch checks that no later chunk overtakes lines that the client will resend.
func TestNotUnderstoodEndsABatch(t *testing.T) {
	m := newFakeCluster(t)
	h := newHandler(t, m)
	m.fail = unavailableError{rest.CodeNotUnderstood, rest.OutcomeRejected, time.Second}
	if got := sendBatch(t, h, strings.Repeat(putContactLine("c", "C"), 3*batch.MaxChunk)); len(got) != batch.MaxChunk || got[0].Status != 503 {
		t.Errorf("%d lines have a response, want %d with 503", len(got), batch.MaxChunk)
	}
}

// A batchSession is a streaming batch request whose writes and reads the test controls.
type batchSession struct {
	t        *testing.T
	lines    *io.PipeWriter
	response *bufio.Reader
}

func openBatchSession(t *testing.T, server *httptest.Server) *batchSession {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), eventTimeout)
	t.Cleanup(cancel)
	body, lines := io.Pipe()
	r, err := http.NewRequestWithContext(ctx, "POST", server.URL+"/v1/batch", body)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", rest.ContentTypeNDJSON)
	result, err := server.Client().Do(r)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = lines.Close()
		_ = result.Body.Close()
	})
	return &batchSession{t, lines, bufio.NewReader(result.Body)}
}

func (k *batchSession) sendLine(text string) {
	k.t.Helper()
	if _, err := io.WriteString(k.lines, text); err != nil {
		k.t.Fatal(err)
	}
}

func (k *batchSession) readResult() batchResultLine {
	k.t.Helper()
	line, err := k.response.ReadString('\n')
	if err != nil {
		k.t.Fatalf("%q %v", line, err)
	}
	return parseBatchResults(k.t, line)[0]
}

// TestBatchStreamsResults checks that a line gets its result before the next line arrives, even if half of
// the next line has arrived.
func TestBatchStreamsResults(t *testing.T) {
	k := openBatchSession(t, startEventServer(t, newFakeCluster(t), EventOptions{}))
	for i := range 20 {
		next := putContactLine(fmt.Sprint("c", i+1), "C")
		if i == 0 {
			next = putContactLine("c0", "C") + next[:10]
		} else {
			next = putContactLine(fmt.Sprint("c", i), "C")[10:] + next[:10]
		}
		k.sendLine(next)
		if got := k.readResult(); got.Line != i+1 || got.Status != 201 {
			t.Fatalf("%+v", got)
		}
	}
}

// TestBatchBackpressure checks that the node stops reading from a client that does not read its results,
// and that this client holds no slot meanwhile.
func TestBatchBackpressure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newFakeCluster(t)
		server := pipehttp.NewServer(newHandler(t, m))
		t.Cleanup(server.Close)
		t.Cleanup(server.CloseClientConnections)
		k := openBatchSession(t, server)
		stuck := make(chan int)
		go func() {
			defer close(stuck)
			line := `{"method":"PUT","path":"/v1/contacts/c","body":{"name":"C","tags":["` + strings.Repeat("x", 60) + `"]}}` + "\n"
			for n := 0; ; n++ {
				if _, err := io.WriteString(k.lines, line); err != nil {
					return
				}
				select {
				case stuck <- n:
				case <-t.Context().Done():
					return
				}
			}
		}()
		sent := 0
		for quiet := false; !quiet; {
			select {
			case sent = <-stuck:
			case <-time.After(time.Second):
				quiet = true
			}
			if sent > 500_000 {
				t.Fatal("the node reads on, though nobody takes the answers")
			}
		}
		if r, err := server.Client().Get(server.URL + "/v1/contacts/c"); err != nil {
			t.Errorf("another client: %v", err)
		} else if _ = r.Body.Close(); r.StatusCode != http.StatusOK {
			t.Errorf("another client: %s", r.Status)
		}
		if got := k.readResult(); got.Line != 1 || got.Status != 201 {
			t.Errorf("the first answer is %+v", got)
		}
	})
}

// TestBatchDoesNotStarveOtherClients checks that another client's request waits for at most one sequence.
func TestBatchDoesNotStarveOtherClients(t *testing.T) {
	m := newFakeCluster(t)
	m.hold, m.waiting = make(chan struct{}), make(chan struct{}, 100)
	h := newHandler(t, m)
	sizes := make(chan int, 100)
	m.onEntry = func(e fsm.Entry) { sizes <- len(e.Items) }
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		sendBatch(t, h, strings.Repeat(putContactLine("c", "C"), 10*batch.MaxChunk))
	}()
	<-m.waiting // a sequence is in flight
	polite := make(chan struct{})
	go func() {
		defer close(polite)
		doRequest(h, "PUT", "/v1/contacts/polite", `{"name":"P"}`)
	}()
	<-m.waiting // and so is the other client's request
	m.hold <- struct{}{}
	m.hold <- struct{}{}
	<-polite
	if before := <-sizes; before > batch.MaxChunk {
		t.Errorf("a sequence has %d lines, at most %d are allowed", before, batch.MaxChunk)
	}
	close(m.hold)
	<-ended
}

// TestBatchRateLimit checks that each line counts as a request, and that the batch runs at the caller's rate limit.
func TestBatchRateLimit(t *testing.T) {
	limiter := rest.NewRateLimiter(func() ratelimit.Rate { return ratelimit.Rate{PerSecond: 1, Burst: 10} }, nil)
	allowed := 0
	for range 100 {
		if limiter.BatchLineDelay(t.Context(), rest.Principal{}) == 0 {
			allowed++
		}
	}
	if allowed != 10 {
		t.Errorf("%d lines are let in at once, want 10", allowed)
	}
	h, err := New(Options{Cluster: newFakeCluster(t), Rates: func() ratelimit.Rate { return ratelimit.Rate{PerSecond: 100, Burst: 1} }})
	if err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	if got := sendBatch(t, h, strings.Repeat(putContactLine("c", "C"), 50)); len(got) != 50 || time.Since(began) < 400*time.Millisecond {
		t.Errorf("%d lines at 100 a second took %v", len(got), time.Since(began))
	}
}

// TestBatchLinePermissions checks that a line needs the same permission as the equivalent request.
func TestBatchLinePermissions(t *testing.T) {
	g := newSecuredAPI(t)
	text := putContactLine("c", "C") + `{"method":"PUT","path":"/v1/inboxes/new","body":{"name":"N"}}`
	for role, want := range map[string][2]int{"admin": {201, 201}, "agent": {200, 403}, "auditor": {403, 403}} {
		got := sendBatch(t, g.handler, text, rest.SecretHeader, "Bearer "+g.secrets[role])
		if len(got) != 2 || got[0].Status/100 != want[0]/100 || got[1].Status/100 != want[1]/100 {
			t.Errorf("%s: %+v", role, got)
		}
	}
	if r := doRequest(g.handler, "POST", "/v1/batch", text, "Content-Type", rest.ContentTypeNDJSON); r.status != 401 {
		t.Errorf("a stranger: %d %s", r.status, r.body)
	}
}

// TestBatchMemory checks that a node's memory use does not grow with the length of a batch.
func TestBatchMemory(t *testing.T) {
	tier.Require(t, tier.All)
	k := openBatchSession(t, startEventServer(t, newFakeCluster(t), EventOptions{}))
	held := func() uint64 {
		var now runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&now)
		return now.HeapAlloc
	}
	line := `{"method":"PUT","path":"/v1/nothing/` + strings.Repeat("x", 1000) + `"}` + "\n"
	const each = 20_000 // lines, about 20 MiB
	var before uint64
	for round := range 3 {
		sent := make(chan error, 1)
		go func() {
			_, err := io.WriteString(k.lines, strings.Repeat(line, each))
			sent <- err
		}()
		for range each {
			if _, err := k.response.ReadSlice('\n'); err != nil {
				t.Fatal(err)
			}
		}
		if err := <-sent; err != nil {
			t.Fatal(err)
		}
		now := held()
		if round == 0 {
			before = now
		} else if now > before+(4<<20) {
			t.Errorf("behind %d lines %d KiB are held, and behind %d it was %d", (round+1)*each, now>>10, each, before>>10)
		}
	}
}
