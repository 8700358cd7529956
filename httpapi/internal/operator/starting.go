package operator

import (
	"encoding/json"
	"net/http"
	"strings"

	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/visitor"
)

// Starting returns a handler to use instead of New's while a node loads its data, which takes
// minutes for a large state. /livez succeeds, /readyz and /servez fail with the result of checks,
// and /metrics is served if metrics is not nil. A visitor's form gets a page, and all other requests get 503 not_ready. The
// handler is safe for concurrent use. If access control was on, pass nil for both arguments,
// because the handler cannot authenticate callers.
func Starting(checks func() []rest.Check, metrics http.Handler) http.Handler {
	if checks == nil {
		checks = func() []rest.Check { return nil }
	}
	return rest.WithRequestID(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Cache-Control", "no-store")
		header.Set("X-Content-Type-Options", "nosniff")
		switch {
		case r.URL.Path == "/livez":
			writePlainResponse(w, http.StatusOK, "text/plain; charset=utf-8", "ok\n")
		case r.URL.Path == "/uptimez":
			header.Set("Retry-After", "1")
			writePlainResponse(w, http.StatusServiceUnavailable, "text/plain; charset=utf-8", "fail\n")
		case r.URL.Path == "/metrics" && metrics != nil:
			metrics.ServeHTTP(w, r)
		case r.URL.Path == "/readyz", r.URL.Path == "/servez":
			verdict := "not ready\n"
			if r.URL.Path == "/servez" {
				verdict = "not serving\n"
			}
			var lines strings.Builder
			for _, c := range checks() {
				lines.WriteString(c.FormatLine())
			}
			header.Set("Retry-After", "1")
			writePlainResponse(w, http.StatusServiceUnavailable, "text/plain; charset=utf-8", lines.String()+verdict)
		case rest.IsDelivery(r) && visitor.WantsRetryPage(r, http.StatusServiceUnavailable):
			visitor.ServeRetryPage(w, r, http.StatusServiceUnavailable, nil)
		default:
			var details []string
			for _, c := range checks() {
				details = append(details, c.Detail)
			}
			header.Set("Retry-After", "1")
			header.Set("Rondo-Outcome", rest.OutcomeRejected)
			p := rest.NewProblem(http.StatusServiceUnavailable, "not_ready", rest.UnavailableTitle("not_ready"), strings.TrimSuffix("this node is starting: "+strings.Join(details, "; "), ": "))
			p.Body.RetryInfo = &rest.RetryInfo{Outcome: rest.OutcomeRejected, Key: r.Header.Get("Idempotency-Key")}
			p.Body.Request = rest.RequestID(r)
			body, err := json.Marshal(&p.Body)
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
				return
			}
			writePlainResponse(w, http.StatusServiceUnavailable, "application/problem+json", string(body)+"\n")
		}
	}))
}

// writePlainResponse sends a response, ignoring write errors.
func writePlainResponse(w http.ResponseWriter, status int, contentType, text string) {
	w.Header().Set("Content-Type", contentType)
	w.WriteHeader(status)
	_, _ = w.Write([]byte(text))
}
