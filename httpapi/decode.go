package httpapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	maxBodyBytes   = 128 << 10
	maxFieldErrors = 50 // per response
)

// readBody reads the body into buffer, enforcing size and time limits. An empty body is treated
// as {}, so that the command reports its missing fields.
func readBody(w http.ResponseWriter, r *http.Request, buffer *bytes.Buffer, limit int, until time.Time) ([]byte, error) {
	if r.ContentLength > int64(limit) {
		w.Header().Set("Connection", "close") // the body will not be read
		return nil, bodyTooLarge(limit)
	}
	// The deadline keeps a slow body from holding its slot indefinitely. Test connections do not
	// support deadlines.
	deadlines := http.NewResponseController(w)
	watched := deadlines.SetReadDeadline(until) == nil
	_, err := buffer.ReadFrom(io.LimitReader(r.Body, int64(limit)+1))
	if err != nil || buffer.Len() > limit {
		w.Header().Set("Connection", "close") // otherwise the server waits for the rest
	} else if watched {
		_ = deadlines.SetReadDeadline(time.Time{})
	}
	switch {
	case err != nil:
		return nil, newProblem(http.StatusRequestTimeout, "body_incomplete", "Incomplete request body",
			"the request ended or timed out before the body was complete; send it again")
	case buffer.Len() > limit:
		return nil, bodyTooLarge(limit)
	case len(bytes.TrimSpace(buffer.Bytes())) == 0:
		return []byte("{}"), nil
	case !isJSON(r.Header.Get("Content-Type")):
		return nil, newProblem(http.StatusUnsupportedMediaType, "content_type", "Body is not JSON",
			fmt.Sprintf("unsupported content type %q; send UTF-8 JSON with Content-Type: application/json", truncateInput(r.Header.Get("Content-Type"))))
	}
	return buffer.Bytes(), nil
}

func bodyTooLarge(limit int) *problem {
	return tooLargeProblem(fmt.Sprintf("the request body exceeds the limit of %d bytes", limit))
}

func tooLargeProblem(detail string) *problem {
	return newProblem(http.StatusRequestEntityTooLarge, "body_too_large", "Request body too large", detail)
}

// isJSON accepts application/json, +json types, and an empty content type.
func isJSON(contentType string) bool {
	if contentType == "" || contentType == "application/json" {
		return true
	}
	media, parameters, err := mime.ParseMediaType(contentType)
	if err != nil {
		return false
	}
	if charset, ok := parameters["charset"]; ok && !strings.EqualFold(charset, "utf-8") {
		return false
	}
	return media == "application/json" || strings.HasSuffix(media, "+json")
}

// decodeCommand parses the command in the request body, completes it with fill and validates it. The
// error lists all validation errors at once.
func decodeCommand[C fsm.Command](c *request, s *shape, fill func(*C)) (command C, err error) {
	err = decodeInto(c, s, &command, func() { fill(&command) })
	return command, err
}

// decodeInto is decode for a pointer to any command. It is compiled once, not once per command.
func decodeInto(c *request, s *shape, command any, fill func()) error {
	c.fieldErrors = nil
	readable := scan(c.body, s, &c.fieldErrors)
	if readable {
		err := json.Unmarshal(c.body, command)
		if err != nil && len(c.fieldErrors) == 0 {
			c.fieldErrors = append(c.fieldErrors, bodyError("", "malformed", truncateInput(err.Error())))
		}
		fill()
		var r *store.Rejection
		if err := command.(fsm.Command).Check(); errors.As(err, &r) {
			for _, f := range r.Fields {
				c.addFieldError(f)
			}
		} else if err != nil {
			return fmt.Errorf("check a command: %w", err)
		}
	}
	if len(c.fieldErrors) > 0 {
		return validationProblem(c.fieldErrors[:min(len(c.fieldErrors), maxFieldErrors)]...)
	}
	return nil
}

// addFieldError records a validation error, unless the field or a parent already has one. A field of the
// wrong type is thus not also reported as missing.
func (c *request) addFieldError(f store.FieldError) {
	for _, known := range c.fieldErrors {
		if f.Pointer == *known.Pointer || strings.HasPrefix(f.Pointer, *known.Pointer+"/") {
			return
		}
	}
	c.fieldErrors = append(c.fieldErrors, bodyError(f.Pointer, f.Code, f.Detail))
}
