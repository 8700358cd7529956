package egress

import (
	"net/http"
	"strconv"
	"time"
)

// ParseRetryAfter parses a response's Retry-After as seconds or as a date. It returns 0 if the
// header is absent, invalid or in the past.
func ParseRetryAfter(header http.Header) time.Duration {
	text := header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(text, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second //nolint:gosec // of 32 bits
	}
	if date, err := http.ParseTime(text); err == nil {
		return max(0, time.Until(date))
	}
	return 0
}
