package acmecert

import (
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"go.uber.org/zap/zapcore"
)

// maxRetryAfter is the longest period of Let's Encrypt's limits. Nothing ends the wait, so a wrong header must not last forever.
const maxRetryAfter = 7 * 24 * time.Hour

// A retryAfterRecorder keeps the Retry-After of the CA's latest error. It is a logger, because CertMagic reveals the headers
// of a response nowhere else.
type retryAfterRecorder struct{ untilMs atomic.Int64 }

func (r *retryAfterRecorder) Enabled(zapcore.Level) bool        { return true }
func (r *retryAfterRecorder) With([]zapcore.Field) zapcore.Core { return r }
func (r *retryAfterRecorder) Sync() error                       { return nil }

func (r *retryAfterRecorder) Check(entry zapcore.Entry, checked *zapcore.CheckedEntry) *zapcore.CheckedEntry {
	return checked.AddCore(entry, r)
}

func (r *retryAfterRecorder) Write(_ zapcore.Entry, fields []zapcore.Field) error {
	var header http.Header
	var status int64
	for _, field := range fields {
		switch field.Key {
		case "response_headers":
			header, _ = field.Interface.(http.Header)
		case "status_code":
			status = field.Integer
		}
	}
	now := time.Now()
	if wait := parseRetryAfter(header.Get("Retry-After"), now); wait > 0 && status >= http.StatusBadRequest {
		r.untilMs.Store(now.Add(wait).UnixMilli())
	}
	return nil
}

func parseRetryAfter(value string, now time.Time) (wait time.Duration) {
	if seconds, err := strconv.ParseUint(value, 10, 32); err == nil {
		wait = time.Duration(seconds) * time.Second
	} else if until, err := http.ParseTime(value); err == nil {
		wait = until.Sub(now)
	}
	return min(wait, maxRetryAfter)
}
