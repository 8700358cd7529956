// Package contract checks API requests and responses against the OpenAPI document. Only tests
// use it: the transcripts of package httpapi, and the process tests of cmd/rondo.
//
// Every response must match the document. A request that the server accepted, or rejected for a
// reason other than validation, must be valid by the document. A request that the server
// rejected as malformed must be invalid by the document, except for the cases in undocumented.go.
//
// Read New and Check, then transport.go.
package contract

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"github.com/getkin/kin-openapi/routers/gorillamux"
)

// A Checker validates requests and responses against a document. It is safe for concurrent use.
type Checker struct{ router routers.Router }

// New reads an OpenAPI document, in YAML or JSON.
func New(document string) (*Checker, error) {
	doc, err := openapi3.NewLoader().LoadFromData([]byte(document))
	if err != nil {
		return nil, fmt.Errorf("read the OpenAPI document: %w", err)
	}
	if err := doc.Validate(context.Background()); err != nil {
		return nil, fmt.Errorf("validate the OpenAPI document: %w", err)
	}
	doc.Servers = nil // tests use other ports
	forbidUnknownFields(doc)
	for _, schema := range doc.Components.Schemas {
		closeEnums(schema)
	}
	router, err := gorillamux.NewRouter(doc)
	if err != nil {
		return nil, fmt.Errorf("build a router from the OpenAPI document: %w", err)
	}
	return &Checker{router}, nil
}

// forbidUnknownFields forbids undocumented fields. Clients must tolerate new fields, but tests must
// catch any that are missing from the document.
func forbidUnknownFields(doc *openapi3.T) {
	for _, s := range doc.Components.Schemas {
		if open := s.Value.AdditionalProperties; s.Value.Properties != nil && open.Has == nil && open.Schema == nil {
			no := false
			s.Value.AdditionalProperties.Has = &no
		}
	}
}

// closeEnums does the same for the values of open enums.
func closeEnums(ref *openapi3.SchemaRef) {
	if ref == nil || ref.Ref != "" {
		return
	}
	schema := ref.Value
	if values, open := schema.Extensions["x-extensible-enum"].([]any); open {
		schema.Enum = values
	}
	closeEnums(schema.Items)
	closeEnums(schema.AdditionalProperties.Schema)
	for _, property := range schema.Properties {
		closeEnums(property)
	}
}

// An Exchange is a request and its response, with the bodies as byte slices.
type Exchange struct {
	Request     *http.Request
	RequestBody []byte

	Status       int
	Header       http.Header
	ResponseBody []byte
	BodyUnread   bool // the response is a stream, so ResponseBody is empty
}

// A Violation is a request or response that does not match the document.
type Violation struct {
	Request string // method, path and status
	Err     error
}

func (v *Violation) Error() string {
	return v.Request + " does not match the OpenAPI document (if the API changed, run scripts/generate): " + v.Err.Error()
}

// Unwrap returns the mismatch.
func (v *Violation) Unwrap() error { return v.Err }

// Check returns a *Violation, or nil.
func (c *Checker) Check(exchange Exchange) error {
	return newViolation(exchange, c.check(exchange, true))
}

// CheckResponse is like Check, but accepts any request.
func (c *Checker) CheckResponse(exchange Exchange) error {
	return newViolation(exchange, c.check(exchange, false))
}

func newViolation(exchange Exchange, err error) error {
	if err != nil {
		return &Violation{fmt.Sprintf("%s %s -> %d", exchange.Request.Method, exchange.Request.URL.RequestURI(), exchange.Status), err}
	}
	return nil
}

func (c *Checker) check(exchange Exchange, withRequest bool) error {
	request := exchange.Request.Clone(context.Background())
	if request.Method == http.MethodHead {
		request.Method = http.MethodGet
	}
	route, variables, err := c.router.FindRoute(request)
	if err != nil {
		return checkUnrouted(exchange, err)
	}
	input := &openapi3filter.RequestValidationInput{
		Request: request, PathParams: variables, Route: route,
		Options: &openapi3filter.Options{SkipSettingDefaults: true, IncludeResponseStatus: true, MultiError: true, AuthenticationFunc: openapi3filter.NoopAuthenticationFunc},
	}
	input.Options.WithCustomSchemaErrorFunc(formatSchemaError)
	if err := c.checkResponse(input, exchange); err != nil {
		return fmt.Errorf("response: %w; the body was %s", err, exchange.ResponseBody)
	}
	if !withRequest {
		return nil
	}
	return c.checkRequest(input, exchange)
}

// formatSchemaError formats a schema error on one line. The default format prints the whole schema and
// value, which adds up to thousands of lines when the document is stale.
func formatSchemaError(err *openapi3.SchemaError) string {
	reason := cmp.Or(err.Reason, "violates "+err.SchemaField)
	if err.Origin != nil {
		reason = err.Origin.Error()
	}
	return fmt.Sprintf("at /%s: %s", strings.Join(err.JSONPointer(), "/"), reason)
}

// checkUnrouted checks that a request for an undocumented operation was rejected as such.
func checkUnrouted(exchange Exchange, cause error) error {
	var p problem
	if exchange.Request.Method != http.MethodHead {
		if err := json.Unmarshal(exchange.ResponseBody, &p); err != nil {
			return fmt.Errorf("there is no such operation (%w), and the response is not a problem document: %w", cause, err)
		}
	}
	if exchange.Status != http.StatusNotFound && exchange.Status != http.StatusMethodNotAllowed {
		return fmt.Errorf("there is no such operation: %w", cause)
	}
	return nil
}

// problem holds the checked fields of an error response.
type problem struct {
	Code   string       `json:"code"`
	Errors []fieldError `json:"errors"`
}

// ourHeaders must be documented wherever they are sent.
var ourHeaders = []string{"Rondo-Index", "Rondo-Outcome", "Idempotency-Replayed", "Retry-After", "Etag"}

func (c *Checker) checkResponse(input *openapi3filter.RequestValidationInput, exchange Exchange) error {
	documented := input.Route.Operation.Responses.Status(exchange.Status)
	if documented == nil {
		return fmt.Errorf("the status %d is not documented", exchange.Status)
	}
	if input.Options.ExcludeResponseBody = exchange.BodyUnread; exchange.BodyUnread {
		media, _, _ := strings.Cut(exchange.Header.Get("Content-Type"), ";")
		if documented.Value.Content[media] == nil {
			return fmt.Errorf("a stream of %s is not documented", media)
		}
	}
	if exchange.Request.Method != http.MethodHead {
		err := openapi3filter.ValidateResponse(context.Background(), &openapi3filter.ResponseValidationInput{
			RequestValidationInput: input, Status: exchange.Status, Header: exchange.Header,
			Body: io.NopCloser(bytes.NewReader(exchange.ResponseBody)), Options: input.Options,
		})
		if err != nil {
			return err
		}
	}
	for _, name := range ourHeaders {
		header := documented.Value.Headers[http.CanonicalHeaderKey(name)]
		if name == "Etag" {
			header = documented.Value.Headers["ETag"]
		}
		// Any response to a write may carry an outcome, and the document cannot list every case.
		if exchange.Header.Get(name) != "" && header == nil && (exchange.Status < 400 || name == "Retry-After") {
			return fmt.Errorf("the header %s is not documented", name)
		}
	}
	if documented.Value.Headers["Rondo-Index"] != nil {
		if _, err := strconv.ParseUint(exchange.Header.Get("Rondo-Index"), 10, 64); err != nil {
			return errors.New("there is no Rondo-Index")
		}
	}
	return checkErrorCode(documented.Value, exchange)
}

// checkErrorCode checks that an error code is documented. A 5xx response may have an undocumented
// code.
func checkErrorCode(documented *openapi3.Response, exchange Exchange) error {
	codes, listed := documented.Extensions["x-codes"].([]any)
	if !listed || exchange.Status >= 500 || exchange.Request.Method == http.MethodHead {
		return nil
	}
	var p problem
	if err := json.Unmarshal(exchange.ResponseBody, &p); err != nil {
		return fmt.Errorf("decode the problem: %w", err)
	}
	if !slices.Contains(codes, any(p.Code)) {
		return fmt.Errorf("the code %s is not among %v", p.Code, codes)
	}
	return nil
}

func (c *Checker) checkRequest(input *openapi3filter.RequestValidationInput, exchange Exchange) error {
	err := validateRequest(input, exchange)
	switch status := exchange.Status; {
	case err != nil && (status < 300 || status == 409 || status == 412 || status == 422):
		return fmt.Errorf("the server accepted a request that the document forbids: %w", err)
	case err == nil && status == http.StatusBadRequest && exchange.Request.Method != http.MethodHead:
		var p problem
		if err := json.Unmarshal(exchange.ResponseBody, &p); err != nil {
			return fmt.Errorf("decode the problem: %w", err)
		}
		for _, f := range p.Errors {
			if !f.isUndocumented() {
				return fmt.Errorf("the server rejected a request that the document allows: %s at %q: %s", f.Code, f.location(), f.Detail)
			}
		}
	}
	return nil
}

// validateRequest validates a request against the document.
func validateRequest(input *openapi3filter.RequestValidationInput, exchange Exchange) error {
	request, operation := input.Request, input.Route.Operation
	request.Body, request.ContentLength = http.NoBody, 0
	if len(exchange.RequestBody) > 0 {
		request.Body, request.ContentLength = io.NopCloser(bytes.NewReader(exchange.RequestBody)), int64(len(exchange.RequestBody))
		// The server also accepts +json media types and a missing Content-Type.
		if media, _, _ := strings.Cut(request.Header.Get("Content-Type"), ";"); media == "" || strings.HasSuffix(media, "+json") {
			request.Header.Set("Content-Type", "application/json")
		}
	}
	_, allowsOthers := operation.Extensions["x-other-parameters"]
	for name := range request.URL.Query() {
		if !allowsOthers && operation.Parameters.GetByInAndName("query", name) == nil {
			return fmt.Errorf("there is no parameter %s", name)
		}
	}
	for _, name := range []string{"Idempotency-Key", "If-Match", "If-None-Match"} {
		if request.Header.Get(name) != "" && operation.Parameters.GetByInAndName("header", name) == nil {
			return fmt.Errorf("there is no header %s", name)
		}
	}
	return openapi3filter.ValidateRequest(context.Background(), input)
}
