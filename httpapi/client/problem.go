package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"time"
)

// A Problem is an error response (RFC 9457). The request had no effect, unless Outcome is
// "unknown".
type Problem struct {
	Status  int    `json:"status"`
	Code    string `json:"code"` // stable, such as already_assigned; of the form http_404 if the response has none
	Title   string `json:"title"`
	Detail  string `json:"detail"`
	Outcome string `json:"outcome"` // for 503 and 429: rejected or unknown
	// Errors lists the invalid fields of a validation error.
	Errors []FieldError `json:"errors"`

	Server     string          `json:"-"` // the node that responded
	RetryAfter time.Duration   `json:"-"` // from the Retry-After header
	Body       json.RawMessage `json:"-"` // the whole document, for extra members such as differs
}

// A FieldError describes one invalid body field, identified by JSON pointer, or one invalid
// query parameter.
type FieldError struct {
	Pointer   string `json:"pointer"`
	Parameter string `json:"parameter"`
	Code      string `json:"code"`
	Detail    string `json:"detail"`
}

// CodeOf returns the stable code of a *Problem, such as already_assigned, or "" for any other
// error.
func CodeOf(err error) string {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Code
	}
	return ""
}

// IsNotFound reports whether the resource does not exist or is hidden from the caller.
func IsNotFound(err error) bool { return statusOf(err) == http.StatusNotFound }

// IsConflict reports whether the request conflicts with the current state. Read the resource
// again before retrying.
func IsConflict(err error) bool {
	status := statusOf(err)
	return status == http.StatusConflict || status == http.StatusPreconditionFailed
}

func statusOf(err error) int {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Status
	}
	return 0
}

// Place returns the field's name as the cluster's messages show it.
func (e FieldError) Place() string {
	if e.Parameter != "" {
		return e.Parameter
	}
	return strings.TrimPrefix(e.Pointer, "/")
}

// Error returns a readable message, with one line per field if several are invalid.
func (p *Problem) Error() string {
	detail, lines := p.Detail, ""
	for _, e := range p.Errors {
		message := e.Detail
		if message == "" {
			message = e.Code
		}
		lines += fmt.Sprintf("\n  %s: %s", e.Pointer+e.Parameter, message)
	}
	if len(p.Errors) > 1 {
		detail = "" // the lines repeat the detail
	} else if len(p.Errors) == 1 && strings.Contains(detail, p.Errors[0].Detail) {
		lines = ""
	}
	if n := len(p.Title); len(detail) > n && strings.EqualFold(detail[:n], p.Title) && strings.ContainsRune(":;,", rune(detail[n])) {
		detail = detail[n:] // the detail starts with the title
	} else if detail != "" {
		detail = ": " + detail
	}
	return fmt.Sprintf("%s%s (%s, status %d)%s", p.Title, detail, p.Code, p.Status, lines)
}

// Rename makes the message refer to Errors[i] by name, such as the flag that the user typed.
func (p *Problem) Rename(i int, name string) {
	p.Detail = strings.Replace(p.Detail, p.Errors[i].Place()+":", name+":", 1)
	p.Errors[i].Pointer, p.Errors[i].Parameter = name, ""
}

// parseProblem builds a Problem from any error response, even one that is not a problem document.
func parseProblem(meta *Meta, body []byte) *Problem {
	var p Problem
	if err := json.Unmarshal(body, &p); err != nil || p.Code == "" {
		p = Problem{Code: fmt.Sprintf("http_%d", meta.Status), Detail: bodyExcerpt(body)}
	} else {
		p.Body = body
	}
	if p.Title == "" {
		p.Title = http.StatusText(meta.Status)
	}
	if p.Title == "" {
		p.Title = "Unexpected response"
	}
	p.Status, p.Server, p.RetryAfter = meta.Status, meta.Server, meta.retryAfter
	return &p
}

// bodyExcerpt shortens a body that is not a problem document to one line.
func bodyExcerpt(body []byte) string {
	const limit = 200
	line := strings.Join(strings.Fields(strings.ToValidUTF8(string(body[:min(len(body), 4*limit)]), "")), " ")
	if runes := []rune(line); len(runes) > limit {
		return string(runes[:limit]) + "..."
	}
	return line
}

// An UnansweredError means that the context ended before any node gave a final response. A write
// may or may not have been applied. Repeat it with Key to find out without applying it twice.
type UnansweredError struct {
	Call     string   // "POST /v1/conversations"
	Key      string   // empty on reads
	Nobody   []string // the nodes tried, if none accepted a connection and so nothing was sent
	Attempts int
	Last     error // error of the last attempt
	Cause    error // why retrying stopped; nil with Once
}

// Error implements error.
func (e *UnansweredError) Error() string {
	tries := "once"
	if e.Attempts != 1 {
		tries = fmt.Sprintf("%d times", e.Attempts)
	}
	if len(e.Nobody) > 0 {
		return fmt.Sprintf("%s got no response (tried %s): cannot connect to %s (%v); nothing was sent", e.Call, tries, strings.Join(e.Nobody, ", "), connectionCause(e.Last))
	}
	ending, outcome := "got no response", "may or may not have been applied, and "
	if problem := new(Problem); errors.As(e.Last, &problem) { // an earlier attempt may still have been applied
		ending = "got an error response"
	}
	if e.IsRejected() {
		ending, outcome = "was rejected", ""
	}
	message := fmt.Sprintf("%s %s (tried %s): %v", e.Call, ending, tries, e.Last)
	if e.Key != "" {
		message += fmt.Sprintf("; it %sis safe to retry with Idempotency-Key %s", outcome, e.Key)
	}
	return message
}

// IsRejected reports whether the cluster had no room for the write. No attempt was applied then, because the last one would
// have been replayed.
func (e *UnansweredError) IsRejected() bool {
	code := CodeOf(e.Last)
	return code == "too_many_keys" || code == "memory_full" || code == "disk_full"
}

// connectionCause strips the parts of a connection error that the message already states.
func connectionCause(err error) error {
	if dial, ok := errors.AsType[*net.OpError](err); ok {
		return dial.Err
	}
	return err
}

// Unwrap exposes Last and Cause to errors.Is and errors.As.
func (e *UnansweredError) Unwrap() []error {
	if e.Cause == nil {
		return []error{e.Last}
	}
	return []error{e.Last, e.Cause}
}
