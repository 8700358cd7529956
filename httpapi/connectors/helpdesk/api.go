package helpdesk

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/connectors/oauth"
	"github.com/rondohq/rondo/httpapi/egress"
)

const (
	// MaxAnswerBytes limits a response body. A page of 100 tickets is less than a tenth of it.
	MaxAnswerBytes = 8 << 20

	callTimeout     = 20 * time.Second // per request
	defaultRest     = 10 * time.Second // backoff after rate limiting, if the provider specifies none
	maxRest         = 15 * time.Minute // upper bound on the provider's backoff
	maxDetailRunes  = 200
	maxErrorBytes   = 4 << 10 // how much of an error body is read
	userAgent       = "rondo-connector/1"
	contentTypeJSON = "application/json"
)

// An API is an HTTP client for one provider account. It tracks the provider's rate limit, so all
// callers of an account should share one API.
type API struct {
	client *http.Client
	base   string
	tokens *oauth.Source // nil if requests carry their own credentials

	mu    sync.Mutex
	until time.Time // end of the backoff

	known sync.Map // cache of immutable results, by caller
}

// NewAPI returns an API for a base URL such as https://chat.example.com. client enforces the
// allowed hosts.
func NewAPI(client *http.Client, address string) *API {
	return &API{client: client, base: strings.TrimRight(address, "/")}
}

// A request describes one API call. An empty method means GET. The response is decoded into
// into, unless that is nil.
type request struct {
	method string
	path   string // path and query, or a full URL under the base URL
	header http.Header
	body   any // sent as JSON, or as a form if it is url.Values; nil for none
	into   any
}

// read makes a read-only request. It first waits for any backoff, unless ctx ends.
func (a *API) read(ctx context.Context, r request) error {
	for {
		err := a.call(ctx, r)
		var failure *Failure
		if !errors.As(err, &failure) || failure.Reason != Limited {
			return err
		}
		if end, limited := ctx.Deadline(); limited && time.Until(end) < failure.After {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(failure.After):
		}
	}
}

// attempt sends a request once. Any error is a *Failure.
func (a *API) attempt(ctx context.Context, r request) error {
	if rest := a.rest(); rest > 0 {
		return &Failure{Reason: Limited, After: rest}
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	made, err := a.request(ctx, r)
	if err != nil {
		return err
	}
	response, err := a.client.Do(made)
	if err != nil {
		return unanswered(err)
	}
	defer func() { _ = response.Body.Close() }() // the body has been read as far as needed
	a.heed(response)
	if response.StatusCode < 200 || response.StatusCode > 299 {
		return a.refused(response)
	}
	return readJSON(response, r.into)
}

// send makes a request whose response body is optional, so an unreadable body is not a failure.
func (a *API) send(ctx context.Context, r request) error {
	err := a.call(ctx, r)
	var failure *Failure
	if errors.As(err, &failure) && failure.Reason == Unreadable && failure.Status != 0 {
		return nil
	}
	return err
}

func (a *API) request(ctx context.Context, r request) (*http.Request, error) {
	address := r.path
	if strings.HasPrefix(address, "/") {
		address = a.base + address
	} else if !strings.HasPrefix(address, a.base+"/") {
		return nil, &Failure{Reason: Unreadable, Detail: "the link to the next page points to another server"}
	}
	var body io.Reader
	kind := contentTypeJSON
	switch b := r.body.(type) {
	case nil:
	case url.Values:
		body, kind = strings.NewReader(b.Encode()), "application/x-www-form-urlencoded"
	default:
		data, err := json.Marshal(b)
		if err != nil {
			return nil, &Failure{Reason: NotFound, Detail: "an id is not valid for this provider"}
		}
		body = bytes.NewReader(data)
	}
	made, err := http.NewRequestWithContext(ctx, r.method, address, body)
	if err != nil {
		return nil, &Failure{Reason: NotAllowed, Detail: "the API address is not a valid URL"}
	}
	made.Header = r.header.Clone()
	made.Header.Set("Accept", contentTypeJSON)
	made.Header.Set("User-Agent", userAgent)
	if body != nil {
		made.Header.Set("Content-Type", kind)
	}
	return made, nil
}

// unanswered converts a transport error to a Failure. If the connection was never established,
// the request certainly had no effect.
func unanswered(err error) *Failure {
	if egress.NotAllowed(err) {
		return &Failure{Reason: NotAllowed}
	}
	detail, dialling := "the connection failed", (*net.OpError)(nil)
	var timeout net.Error
	if errors.As(err, &timeout) && timeout.Timeout() {
		detail = "the request timed out"
	}
	never := errors.As(err, &dialling) && dialling.Op == "dial"
	return &Failure{Reason: Connection, Detail: detail, Uncertain: !never}
}

// rest returns the remaining backoff.
func (a *API) rest() time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	return time.Until(a.until)
}

// heed starts a backoff if the response is rate limited or reports that no requests remain.
func (a *API) heed(response *http.Response) {
	rest, limited := time.Duration(0), response.StatusCode == http.StatusTooManyRequests
	told := egress.RetryAfter(response.Header)
	switch {
	case limited && told == 0:
		rest = defaultRest
	case limited || response.StatusCode == http.StatusServiceUnavailable:
		rest = told
	case response.Header.Get("X-RateLimit-Remaining") == "0":
		at, err := strconv.ParseInt(response.Header.Get("X-RateLimit-Reset"), 10, 64)
		if err == nil {
			rest = time.Until(time.Unix(at, 0)) // a relative value reads as a time long past, which is harmless
		}
	}
	if rest <= 0 {
		return
	}
	a.mu.Lock()
	a.until = time.Now().Add(min(rest, maxRest))
	a.mu.Unlock()
}

func (a *API) refused(response *http.Response) *Failure {
	f := &Failure{Status: response.StatusCode, After: max(a.rest(), 0), Detail: sentenceOf(response.Body)}
	switch status := response.StatusCode; {
	case status == http.StatusUnauthorized:
		f.Reason = Unauthorized
	case status == http.StatusForbidden:
		f.Reason = Forbidden
	case status == http.StatusNotFound || status == http.StatusGone:
		f.Reason = NotFound
	case status == http.StatusConflict:
		f.Reason = Conflict
	case status == http.StatusTooManyRequests:
		f.Reason = Limited
	case status >= 500:
		f.Reason, f.Uncertain = Unavailing, true
	default:
		f.Reason = Refused
	}
	if cure := cures[f.Reason]; cure != "" {
		f.Detail = strings.TrimPrefix(f.Detail+"; "+cure, "; ")
	}
	return f
}

// sentenceOf extracts the message from an error body. Each provider uses a different field.
func sentenceOf(body io.Reader) string {
	raw, _ := io.ReadAll(io.LimitReader(body, maxErrorBytes)) // the message is optional
	var told any
	if json.Unmarshal(raw, &told) != nil {
		return ""
	}
	return fsm.Fitting(firstSentence(told, 0), maxDetailRunes)
}

var sentenceMembers = []string{"message", "description", "error", "errors", "details", "title"}

func firstSentence(told any, depth int) string {
	const deepest = 4
	switch v := told.(type) {
	case string:
		return v
	case []any:
		if len(v) > 0 && depth < deepest {
			return firstSentence(v[0], depth+1)
		}
	case map[string]any:
		for _, member := range sentenceMembers {
			if inner, found := v[member]; found && depth < deepest {
				if text := firstSentence(inner, depth+1); text != "" {
					return text
				}
			}
		}
	}
	return ""
}

func readJSON(response *http.Response, into any) error {
	if into == nil {
		return nil
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, MaxAnswerBytes+1))
	switch {
	case err != nil:
		return &Failure{Reason: Connection, Status: response.StatusCode, Detail: "the response was truncated", Uncertain: true}
	case len(body) > MaxAnswerBytes:
		return &Failure{Reason: Unreadable, Status: response.StatusCode, Detail: fmt.Sprintf("the response exceeds %d bytes", MaxAnswerBytes), Uncertain: true}
	}
	if err := json.Unmarshal(body, into); err != nil {
		return &Failure{Reason: Unreadable, Status: response.StatusCode, Detail: "the response has an unexpected format; check the API's URL", Uncertain: true}
	}
	return nil
}

// An id is a JSON string or number, kept verbatim. null decodes to "".
type id string

// UnmarshalJSON implements json.Unmarshaler.
func (i *id) UnmarshalJSON(raw []byte) error {
	*i = ""
	switch {
	case string(raw) == "null":
		return nil
	case raw[0] != '"':
		*i = id(raw)
		return nil
	}
	var s string
	if err := json.Unmarshal(raw, &s); err != nil {
		return fmt.Errorf("read an id: %w", err)
	}
	*i = id(s)
	return nil
}

// segment escapes an id as a path segment.
func segment(id string) string { return url.PathEscape(id) }

// secondsOf converts Unix seconds to a time. 0 gives the zero time.
func secondsOf(seconds int64) time.Time {
	if seconds <= 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}
