package httpapi

import (
	"bytes"
	"encoding/json"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A problem is an error response (RFC 9457). Handlers return it as their error, and serve.go
// writes it.
type problem struct {
	body       problemBody
	index      uint64        // Raft index of the view that produced it; 0: this node's latest
	replayed   bool          // replayed from an earlier request with the same key
	retryAfter time.Duration // 0: none
	allow      string        // Allow header of a 405
	cause      error         // internal error, logged but not sent; may be nil
}

// A problemBody is an error response in RFC 9457 format. Programs should use `code`; `detail` is
// for people and can change.
type problemBody struct {
	Type   string       `json:"type"` // `/errors/` followed by the code.
	Status int          `json:"status"`
	Code   string       `json:"code"`
	Title  string       `json:"title"`
	Detail string       `json:"detail"`
	Errors []fieldError `json:"errors,omitempty"` // The validation errors, each with its location.
	*conflictInfo
	*retryInfo

	Offer *offerView `json:"offer,omitempty"` // With `offer_ended`, the offer's final state.

	// The request id, as in the `X-Request-Id` header. Use it to find the request's log lines on
	// any node.
	Request string `json:"request,omitempty"`
}

// MarshalJSON uses encoding/json, because the faster encoder drops the fields of embedded
// pointers.
func (b problemBody) MarshalJSON() ([]byte, error) {
	type plain problemBody
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(plain(b))
	return text.Bytes(), err
}

// A conflictInfo is the details of a conflict.
type conflictInfo struct {
	Assignee store.AgentID `json:"assignee,omitempty"`   // The conversation's current assignee.
	Decision string        `json:"decision,omitempty"`   // The decision that made the current assignment.
	Differs  []string      `json:"differs,omitempty"`    // With `id_taken`, the fields that differ.
	Revision uint64        `json:"revision,omitempty"`   // The resource's current revision.
	Since    timestamp     `json:"since,omitzero"`       // When the conflicting state began.
	By       string        `json:"decided_by,omitempty"` // With `decided_by_person`, the person who decided.

	Contact store.ContactID `json:"contact,omitempty"` // With `merged`, the id of the surviving contact.
}

// A retryInfo is the outcome of a failed request, and how to retry it or look it up.
type retryInfo struct {
	// `rejected`: the request was not and will not be applied. `unknown`: it may have been
	// applied, or still may be.
	Outcome   string `json:"outcome"`
	Key       string `json:"key,omitempty"`       // The `Idempotency-Key` to retry with.
	Index     uint64 `json:"index,omitempty"`     // With `index_not_reached`, the Raft index that this node has applied.
	Operation string `json:"operation,omitempty"` // The path for looking up the request's outcome.
}

// A fieldError is one validation error in a request. It refers to a body field, a query
// parameter or a header.
type fieldError struct {
	Pointer   *string `json:"pointer,omitempty"`   // A JSON pointer (RFC 6901) to the body field; empty for the whole body.
	Parameter string  `json:"parameter,omitempty"` // The name of the query parameter.
	Header    string  `json:"header,omitempty"`    // The name of the header.
	Code      string  `json:"code"`
	Detail    string  `json:"detail"`
}

func (p *problem) Error() string { return p.body.Code + ": " + p.body.Detail }

func newProblem(status int, code, title, detail string) *problem {
	return &problem{body: problemBody{Type: "/errors/" + code, Status: status, Code: code, Title: title, Detail: detail}}
}

// setHeaders sets the headers that HTTP requires for 401 and 405.
func (p *problem) setHeaders(header http.Header) {
	if p.allow != "" {
		header.Set("Allow", p.allow)
	}
	if p.body.Status == http.StatusUnauthorized {
		header.Set("WWW-Authenticate", `Bearer realm="rondo"`)
	}
}

// validationProblem returns a 400 problem for one or more validation errors.
func validationProblem(fieldErrors ...fieldError) *problem {
	detail := ""
	for i, f := range fieldErrors {
		if i > 0 {
			detail += "; "
		}
		detail += f.String()
	}
	p := newProblem(http.StatusBadRequest, string(store.Invalid), rejections[store.Invalid].title, detail)
	p.body.Errors = fieldErrors
	return p
}

func bodyError(pointer, code, detail string) fieldError {
	return fieldError{Pointer: &pointer, Code: code, Detail: detail}
}

func queryError(parameter, code, detail string) fieldError {
	return fieldError{Parameter: parameter, Code: code, Detail: detail}
}

func headerError(header, code, detail string) fieldError {
	return fieldError{Header: header, Code: code, Detail: detail}
}

// String formats the error as "location: detail".
func (f fieldError) String() string {
	where := f.Parameter + f.Header
	if f.Pointer != nil && len(*f.Pointer) > 1 {
		where = (*f.Pointer)[1:]
	}
	if where == "" {
		return f.Detail
	}
	return where + ": " + f.Detail
}
