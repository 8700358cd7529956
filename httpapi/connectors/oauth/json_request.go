package oauth

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
)

// formToJSONTransport sends a token request as a JSON object. Package oauth2 can only send forms.
type formToJSONTransport struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (t formToJSONTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	defer r.Body.Close()
	r = r.Clone(r.Context())
	if err := r.ParseForm(); err != nil {
		return nil, fmt.Errorf("read the token request: %w", err)
	}
	fields := map[string]any{}
	for name := range r.PostForm {
		fields[name] = r.PostForm.Get(name)
	}
	if seconds := r.PostForm.Get("expires_in"); seconds != "" {
		fields["expires_in"] = json.Number(seconds)
	}
	body, err := json.Marshal(fields)
	if err != nil {
		return nil, fmt.Errorf("encode the token request: %w", err)
	}
	r.Body, r.GetBody, r.ContentLength = io.NopCloser(bytes.NewReader(body)), nil, int64(len(body))
	r.Header.Set("Content-Type", "application/json")
	return t.next.RoundTrip(r) //nolint:wrapcheck // a transport's error is passed on unchanged
}
