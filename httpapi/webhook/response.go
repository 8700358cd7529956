package webhook

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// MaxResponseBytes limits the size of a response body.
const MaxResponseBytes = 64 << 10

// An attemptError is a failed attempt: a reason for the state, and an error for this node's log.
type attemptError struct {
	reason store.WebhookFailure
	err    error
}

func (f *attemptError) Error() string { return string(f.reason) + ": " + f.err.Error() }
func (f *attemptError) Unwrap() error { return f.err }

func newAttemptError(reason store.WebhookFailure, err error) *attemptError {
	return &attemptError{reason, err}
}

// readResponseFields returns the response fields that a step saves. If members is empty, the body
// is not parsed.
func readResponseFields(response *http.Response, members []string) (map[string]string, error) {
	switch status := response.StatusCode; {
	case status >= 300 && status < 400:
		return nil, newAttemptError(store.WebhookRedirect, fmt.Errorf("status %d: redirects are not followed; use the final URL in the rule", status))
	case status < 200 || status >= 400:
		return nil, newAttemptError(store.WebhookStatus, fmt.Errorf("status %d", status))
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, MaxResponseBytes+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("read the response: %w", err)
	case len(body) > MaxResponseBytes:
		return nil, newAttemptError(store.WebhookTooLarge, fmt.Errorf("the response exceeds %d bytes", MaxResponseBytes))
	case len(body) == 0 || len(members) == 0:
		return nil, nil
	}
	if !isJSON(response.Header.Get("Content-Type")) {
		return nil, newAttemptError(store.WebhookNotJSON, errors.New("the response's content type is not application/json"))
	}
	return extractFields(body, members)
}

func isJSON(contentType string) bool {
	kind, _, err := mime.ParseMediaType(contentType)
	return err == nil && (kind == "application/json" || strings.HasPrefix(kind, "application/") && strings.HasSuffix(kind, "+json"))
}

// extractFields extracts strings, numbers and booleans from a JSON object. It skips members that
// are missing, null, nested or invalid as field values. Otherwise the cluster would reject the
// whole result and the webhook would be called again.
func extractFields(body []byte, members []string) (map[string]string, error) {
	var object map[string]json.RawMessage
	if err := json.Unmarshal(body, &object); err != nil || object == nil {
		return nil, newAttemptError(store.WebhookNotJSON, errors.New("the response is not a JSON object"))
	}
	values := map[string]string{}
	for _, name := range members {
		if value, ok := scalarText(object[name]); ok && fsm.FitsWebhookValue(value) {
			values[name] = value
		}
	}
	return values, nil
}

func scalarText(raw json.RawMessage) (string, bool) {
	if len(raw) == 0 {
		return "", false
	}
	switch raw[0] {
	case '"':
		var text string
		err := json.Unmarshal(raw, &text)
		return text, err == nil
	case '{', '[', 'n':
		return "", false
	}
	return string(raw), true // a number as written, true or false
}
