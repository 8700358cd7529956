package httpapi

import (
	"net/http"
	"time"
)

// slowRequestThreshold is the latency above which a request is logged as slow. Long-poll time does not
// count.
const slowRequestThreshold = time.Second

// logRequest logs a completed request: as an error or warning if it failed on the server side or
// was slow, and otherwise at debug level. It logs the route but never the path, query or client
// address, which may contain personal data.
func logRequest(a *api, r *http.Request, rt *route, got response, status int, took time.Duration) {
	judged := classifyRequest(rt, got, status, took)
	if judged == requestOK && !a.log.IsDebug() {
		return
	}
	fields := []any{"request", requestID(r), "method", rt.method, "route", rt.path, "status", status, "duration_ms", float64(took.Microseconds()) / 1000, "leader", string(a.auth.view().Leader)}
	if trace := requestMark(r).Trace; trace != "" {
		fields = append(fields, "traceparent", trace)
	}
	p, rejection := got.body.(*problem)
	if rejection {
		fields = append(fields, "code", p.body.Code)
	}
	switch {
	case rejection && p.cause != nil:
		a.log.Error("request failed with an internal error", append(fields, "error", p.cause)...)
	case judged == requestFailed:
		a.log.Warn("request failed", fields...)
	case judged == requestSlow:
		a.log.Warn("slow request", fields...)
	default:
		a.log.Debug("request completed", fields...)
	}
}

// A requestLogClass classifies a request for logging.
type requestLogClass uint8

const (
	requestOK requestLogClass = iota
	requestFailed
	requestSlow
)

// classifyRequest decides whether a request deserves a warning. A negative probe is not a failure, and
// logging rejected connections would flood the log under overload. A streamed response is never
// slow, because the client sets its pace.
func classifyRequest(rt *route, got response, status int, took time.Duration) requestLogClass {
	p, rejection := got.body.(*problem)
	_, long := got.body.(streamedBody)
	switch {
	case rt.kind == kindProbe, rejection && p.body.Code == codeTooManyConnections:
	case status >= http.StatusInternalServerError:
		return requestFailed
	case took >= slowRequestThreshold && !long:
		return requestSlow
	}
	return requestOK
}
