package contract

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
)

// Transport returns a RoundTripper that checks every request and fails with a *Violation on a
// mismatch. It reads response bodies in full, except streams, whose body is not checked. If skip
// is not nil, it selects requests to leave unchecked.
func (c *Checker) Transport(next http.RoundTripper, skip func(*http.Request) bool) http.RoundTripper {
	return checkingTransport{c, next, skip}
}

type checkingTransport struct {
	checker *Checker
	next    http.RoundTripper
	skip    func(*http.Request) bool
}

// RoundTrip implements http.RoundTripper.
func (t checkingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if t.skip != nil && t.skip(r) {
		return t.next.RoundTrip(r)
	}
	var sent []byte // only for a replayable body; see http.NewRequest
	if r.GetBody != nil {
		body, err := r.GetBody()
		if err != nil {
			return nil, fmt.Errorf("read the request again: %w", err)
		}
		if sent, err = io.ReadAll(body); err != nil {
			return nil, fmt.Errorf("read the request again: %w", err)
		}
	}
	response, err := t.next.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if isStream(response) {
		err := t.checker.Check(Exchange{Request: r, RequestBody: sent, Status: response.StatusCode, Header: response.Header, BodyUnread: true})
		if err != nil {
			_ = response.Body.Close()
			return nil, err
		}
		return response, nil
	}
	responseBody, err := io.ReadAll(response.Body)
	if closeErr := response.Body.Close(); err == nil {
		err = closeErr
	}
	if err != nil {
		return nil, fmt.Errorf("read the response: %w", err)
	}
	response.Body = io.NopCloser(bytes.NewReader(responseBody))
	if err := t.checker.Check(Exchange{Request: r, RequestBody: sent, Status: response.StatusCode, Header: response.Header, ResponseBody: responseBody}); err != nil {
		return nil, err
	}
	return response, nil
}

// isStream reports whether a response may be endless or too large for memory.
func isStream(response *http.Response) bool {
	media, _, _ := strings.Cut(response.Header.Get("Content-Type"), ";")
	return slices.Contains([]string{"text/event-stream", "application/x-ndjson", "application/octet-stream"}, media)
}
