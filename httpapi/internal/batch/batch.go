package batch

import (
	"context"
	"fmt"
	"mime"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var batchRoutes = []rest.Route{
	{Kind: rest.KindBatch, Method: "POST", Path: "/v1/batch", Permission: "self.read", Query: []string{stopParameter, dryRunParameter}, Action: rest.BodyAction[batchRequest, BatchResult](nil), RouteDoc: rest.RouteDoc{
		ID: "makeBatch", Summary: "Send a batch of requests", Tag: "changes",
		Description: "Streams many write requests over one connection. Each line of the body is one request. Each line of the " +
			"response is its result, in the same order, and is sent while later lines are still arriving. Lines take " +
			"effect in order and independently: a rejected line does not stop the others. A line can be a message, a form, " +
			"or any request that accepts an `Idempotency-Key`. Sign-ins, heartbeats, cluster operations and nested batches " +
			"are not allowed. If you send an `Idempotency-Key` header, each line without a `key` gets one derived from the " +
			"header and the line number, so you can safely resend the whole batch. If a line has no outcome (status 429 or " +
			"503), the response may end early: resend that line and all later ones.",
		Parameters: map[string]rest.ParameterDoc{
			stopParameter: {Description: "If `true`, the batch ends after the first rejected line, and later lines are not applied. This is slower, " +
				"because each line waits for the previous one.", Schema: `{"type":"boolean"}`},
			dryRunParameter: {Description: "If `true`, the lines are applied to a private copy of the state and nothing changes. Each line gets " +
				"the result that it would get in a real batch, and sees the effects of earlier lines. A line can `PUT`, `PATCH` or " +
				"`DELETE` a resource, setting, team member or team calendar, set an agent's presence or preferences, " +
				"open or assign a conversation, publish or pause a rule, or combine these in " +
				"a change set. It can `GET` an agent, contact or conversation, the numbering or the account settings, and list agents, " +
				"teams, contacts or settings without effect. At most 250,000 writes.", Schema: `{"type":"boolean"}`},
		},
	}},
}

const stopParameter = "stop_on_refusal"

// POST /v1/batch serves imports and campaigns. Lines are read only as fast as they are processed
// and their results are consumed, so a stream can be of any length.
//
// The lines that have arrived form a chunk of at most MaxChunk lines. Each handler runs until it
// proposes a command, and the commands are sent together (see Cluster.ProposeInOrder). A line
// that reads the state first waits for all earlier lines and blocks all later ones. See
// input.go for reading, line.go for a single line, stream.go for chunks and
// responses, and contention.go for yielding to other clients.

const (
	// maxBatches limits concurrent batches per node. Each uses at most about 1 MiB.
	maxBatches = 64

	// MaxLineBytes allows for a request body plus its envelope.
	MaxLineBytes = strictjson.MaxBodyBytes + 4<<10

	// MaxChunk and maxChunkBytes limit a chunk to a quarter of a log entry, which leaves room
	// for other clients. A single line may exceed maxChunkBytes.
	MaxChunk      = 64
	maxChunkBytes = 64 << 10

	// batchIdleTimeout is the idle timeout for reading, and batchTimeout the timeout for each write.
	batchIdleTimeout = time.Minute
	batchTimeout     = time.Minute

	// MaxBatchKeyBytes leaves room for a dot and the line number.
	MaxBatchKeyBytes = rest.MaxKeyBytes - 20
)

// ServeBatch serves a whole batch.
func (h *Handlers) ServeBatch(a *rest.API, w http.ResponseWriter, r *http.Request, rt *rest.Route, by rest.Principal) {
	rest.NotifyJudged(r.Context())
	defer h.batches.Add(-1)
	s, err := beginBatch(a, w, r, rt, by, h.batches.Add(1))
	if err == nil && s.dryRun {
		defer h.endDryRun()
		err = h.beginDryRun(s)
	}
	if err != nil {
		a.RejectRequest(w, r, rt, by, err)
		return
	}
	began := time.Now()
	why := s.run()
	a.Metrics.CountRequest(rt, http.StatusOK, time.Since(began))
	a.Log.Debug("batch ended", "request", rest.RequestID(r), "why", why, "lines", s.lastStarted)
}

// beginBatch validates the batch request before any line is read.
func beginBatch(a *rest.API, w http.ResponseWriter, r *http.Request, rt *rest.Route, by rest.Principal, open int64) (*batchStream, error) {
	q, err := rest.ParseQuery(r.URL.RawQuery, rt)
	if err != nil {
		return nil, err
	}
	for _, name := range []string{stopParameter, dryRunParameter} {
		if value := q[name]; value != "" && value != "true" && value != "false" {
			return nil, rest.ValidationProblem(strictjson.QueryError(name, "format", "must be true or false"))
		}
	}
	if value, given := q[dryRunParameter]; given && value == "" { // an unset variable in a script must not start a real run
		return nil, rest.ValidationProblem(strictjson.QueryError(dryRunParameter, "format", "must be true or false"))
	}
	key, err := parseBatchKey(r)
	if err != nil {
		return nil, err
	}
	switch {
	case !isNDJSON(r.Header.Get("Content-Type")):
		return nil, rest.NewProblem(http.StatusUnsupportedMediaType, "content_type", "Body is not NDJSON",
			fmt.Sprintf("unsupported content type %q; send one JSON object per line with Content-Type: %s", strictjson.TruncateInput(r.Header.Get("Content-Type")), rest.ContentTypeNDJSON))
	case a.Stopping.Err() != nil:
		return nil, rest.StoppingProblem()
	case open > maxBatches:
		return nil, rest.TooBusyProblem(maxBatches, "batches")
	}
	if err := a.Lanes.Precheck(r.Context(), rt); err != nil {
		return nil, err
	}
	s := newBatchStream(a, w, r, rt, by, key, q[stopParameter] == "true")
	s.dryRun = q[dryRunParameter] == "true"
	return s, nil
}

// authorize returns the principal for the next line, and rejects a route that it may not use now.
func (s *batchStream) authorize(rt *rest.Route) (rest.Principal, error) {
	v := s.api.Auth.View()
	if err := s.principal.Reauthorize(v, s.route); err != nil {
		return s.principal, err
	}
	return s.principal, s.principal.Authorize(v, rt)
}

// parseBatchKey returns the idempotency key from which line keys are derived, or "".
func parseBatchKey(r *http.Request) (string, error) {
	values := r.Header[rest.IdempotencyKeyHeader]
	if len(values) == 0 {
		return "", nil
	}
	if len(values) > 1 || !rest.IsValidKey(values[0]) || len(values[0]) > MaxBatchKeyBytes || strings.HasPrefix(values[0], rest.GeneratedKeyPrefix) {
		return "", rest.ValidationProblem(strictjson.HeaderError(rest.IdempotencyKeyHeader, "format",
			fmt.Sprintf("must be one idempotency key of 1 to %d visible ASCII characters that does not start with %s, such as a UUID; "+
				"the keys of the lines are derived from it", MaxBatchKeyBytes, rest.GeneratedKeyPrefix)))
	}
	return values[0], nil
}

// isNDJSON accepts the NDJSON media types and everything that rest.IsJSON accepts.
func isNDJSON(contentType string) bool {
	if rest.IsJSON(contentType) {
		return true
	}
	media, _, err := mime.ParseMediaType(contentType)
	return err == nil && (media == rest.ContentTypeNDJSON || media == "application/jsonl")
}

// IsAllowedInBatch reports whether a route is allowed in a batch. It must be a write that is
// deduplicated by idempotency key or message id.
func IsAllowedInBatch(rt *rest.Route) bool {
	return rt.Kind == rest.KindWrite || rt.Kind == rest.KindMessage
}

// A proposalResult is the result of proposing a line's item.
type proposalResult struct {
	outcome store.Outcome
	index   uint64
	err     error
}

// sleepInBatch sleeps for d, or until the batch ends.
func sleepInBatch(ctx context.Context, d time.Duration) error {
	sleep.For(ctx, d)
	return context.Cause(ctx)
}
