package batch

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A dryRunTransport serves a client in this process like the lines of a dry run, with the permissions of the caller.
// It is not safe for concurrent use.
type dryRunTransport struct {
	api    *rest.API
	caller *rest.Request
	abort  context.CancelCauseFunc // receives an error that later requests would get too
}

// RoundTrip implements http.RoundTripper.
func (t *dryRunTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	c := &rest.Request{Ctx: r.Context(), Route: t.caller.Route, Principal: t.caller.Principal, Lanes: t.caller.Lanes}
	c.HTTPRequest = t.caller.HTTPRequest
	got, err := t.serve(c, r)
	if err != nil {
		problem := rest.ToProblem(err, c)
		got = rest.Response{Status: problem.Body.Status, Body: &problem.Body}
		isForbiddenRead := got.Status == http.StatusForbidden && r.Method == http.MethodGet
		if isForbiddenRead || got.Status == http.StatusRequestEntityTooLarge || got.Status >= http.StatusTooManyRequests {
			t.abort(err)
		}
	}
	var body bytes.Buffer
	if err := render.EncodeBody(&body, got.Body); err != nil {
		t.abort(err)
		return nil, fmt.Errorf("encode the response: %w", err)
	}
	return &http.Response{StatusCode: got.Status, Header: http.Header{}, Body: io.NopCloser(&body), ContentLength: int64(body.Len())}, nil
}

func (t *dryRunTransport) serve(c *rest.Request, r *http.Request) (rest.Response, error) {
	route, variables, err := dryRunRoute(t.api.Routes, r.Method, r.URL.EscapedPath())
	if err != nil {
		return rest.Response{}, err
	}
	c.Route, c.Path = route, variables
	if err := c.Principal.Authorize(t.api.Auth.View(), route); err != nil {
		return rest.Response{}, err
	}
	if c.Query, err = rest.ParseQuery(r.URL.RawQuery, route); err != nil {
		return rest.Response{}, err
	}
	if r.Header.Get("If-None-Match") == "*" { // If-Match always holds, because nobody else writes to the copy
		c.Precondition.Kind = fsm.MustNotExist
	}
	if route.IsWrite() {
		if c.Key, err = rest.ParseIdempotencyKey(nil, c.Principal, time.Now()); err != nil {
			return rest.Response{}, err
		}
		if c.Body, err = io.ReadAll(r.Body); err != nil {
			return rest.Response{}, fmt.Errorf("read the request: %w", err)
		}
	}
	return t.api.RunAndRedact(c)
}
