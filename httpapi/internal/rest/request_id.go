package rest

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"math/rand/v2"
	"net/http"
	"strings"
)

// Every request has an id that links its response to the log lines it causes on any node. A
// client can supply its own id, and a W3C Trace Context traceparent.

// The headers that identify a request, and the size limit of its id.
const (
	RequestIDHeader = "X-Request-Id"
	traceHeader     = "Traceparent"

	maxRequestIDBytes = 128
)

// A Mark identifies a request in logs and traces.
type Mark struct {
	Request string // request id
	Trace   string // traceparent; "": none
}

// RequestMarkKey is the context key that RequestMarkOf reads.
type RequestMarkKey struct{}

// RequestMarkOf returns the request's Mark. It works inside the methods of Cluster.
func RequestMarkOf(ctx context.Context) Mark {
	m, _ := ctx.Value(RequestMarkKey{}).(Mark)
	return m
}

// WithRequestID is the outermost middleware. It ensures that the request has a valid id, and sets it
// in both the request and response headers.
func WithRequestID(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		id := r.Header[RequestIDHeader]
		if len(id) != 1 || !IsRequestID(id[0]) {
			id = []string{NewRequestID()}
			r.Header[RequestIDHeader] = id
		}
		w.Header()[RequestIDHeader] = id
		next.ServeHTTP(w, r)
	})
}

// RequestID returns the id that WithRequestID ensured.
func RequestID(r *http.Request) string { return r.Header.Get(RequestIDHeader) }

// RequestMark returns the request id and the trace context of r.
func RequestMark(r *http.Request) Mark {
	m := Mark{Request: RequestID(r)}
	if trace := r.Header[traceHeader]; len(trace) == 1 {
		m.Trace = NormalizeTraceparent(trace[0])
	}
	return m
}

// IsRequestID reports whether a client's id is safe to log. Ids that could be secrets or
// personal addresses are not.
func IsRequestID(id string) bool {
	if id == "" || len(id) > maxRequestIDBytes || strings.Contains(id, "rondo_") || strings.Contains(id, "whsec_") {
		return false
	}
	for i := range len(id) {
		b := id[i]
		letter := b|0x20 >= 'a' && b|0x20 <= 'z'
		if !letter && (b < '0' || b > '9') && strings.IndexByte("-_.:=/", b) < 0 {
			return false
		}
	}
	return true
}

// NewRequestID returns a unique id. It need not be unguessable.
func NewRequestID() string {
	var b [16]byte
	binary.LittleEndian.PutUint64(b[:8], rand.Uint64())
	binary.LittleEndian.PutUint64(b[8:], rand.Uint64())
	return hex.EncodeToString(b[:])
}

// NormalizeTraceparent validates a traceparent and returns it in version 00, or "" if it is invalid.
// The trace and span ids must not be all zeros. Extra fields of later versions are dropped.
func NormalizeTraceparent(text string) string {
	const example = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
	if len(text) < len(example) || text[:2] == "ff" || len(text) > len(example) && (text[:2] == "00" || text[len(example)] != '-') {
		return ""
	}
	for i := range len(example) {
		b := text[i]
		hexadecimal := b >= '0' && b <= '9' || b >= 'a' && b <= 'f'
		if dash := example[i] == '-'; dash && b != '-' || !dash && !hexadecimal {
			return ""
		}
	}
	if strings.Trim(text[3:35], "0") == "" || strings.Trim(text[36:52], "0") == "" {
		return ""
	}
	return "00" + text[2:len(example)]
}
