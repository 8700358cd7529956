package httpapi

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// Page size limits.
const (
	defaultLimit = 50
	maxLimit     = 200
)

// A queryParams is a parsed query string, with one value per parameter.
type queryParams map[string]string

// Parameters accepted by every route of a kind. Operation lookups never allow stale reads.
var (
	readParameters    = []string{"consistency", "max_stale", "min_index", "wait"}
	resolveParameters = []string{"min_index", "wait"}

	// Snapshots do not support long polling.
	snapshotParameters = []string{"consistency", "max_stale", "min_index"}
)

// parseQuery rejects unknown parameters, so that a misspelt filter is not silently ignored.
func parseQuery(raw string, rt *route) (queryParams, error) {
	if raw == "" {
		return nil, nil
	}
	values, err := url.ParseQuery(raw)
	if err != nil {
		return nil, validationProblem(queryError("", "syntax", "malformed query string: "+truncateInput(err.Error())))
	}
	known := rt.query
	switch rt.kind {
	case kindRead:
		known = slices.Concat(rt.query, readParameters)
	case kindOperatorRead:
		known = slices.Concat(rt.query, resolveParameters)
	}
	var fieldErrors []fieldError
	q := queryParams{}
	for name, list := range values {
		switch {
		case slices.Contains(known, name) || slices.Equal(known, anyParameter):
			if q[name] = list[0]; len(list) > 1 {
				fieldErrors = append(fieldErrors, queryError(name, "duplicate", "must not be repeated"))
			}
		case len(known) == 0:
			fieldErrors = append(fieldErrors, queryError(truncateInput(name), "unknown_parameter", "this route takes no query parameters"))
		default:
			fieldErrors = append(fieldErrors, queryError(truncateInput(name), "unknown_parameter", "unknown parameter; valid parameters are "+strings.Join(known, ", ")))
		}
	}
	if address, given := q["address"]; given && strings.HasPrefix(address, " ") {
		q["address"] = "+" + address[1:] // an unescaped plus decodes to a space, and no address starts with a space
	}
	if len(fieldErrors) > 0 {
		slices.SortFunc(fieldErrors, func(a, b fieldError) int { return strings.Compare(a.Parameter, b.Parameter) })
		return nil, validationProblem(fieldErrors[:min(len(fieldErrors), maxFieldErrors)]...)
	}
	return q, nil
}

// number parses a parameter as an integer from least to most. It returns otherwise if the
// parameter is absent.
func (q queryParams) number(name string, minimum, limit, otherwise uint64) (uint64, error) {
	text, ok := q[name]
	if !ok {
		return otherwise, nil
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n < minimum || n > limit {
		return 0, validationProblem(queryError(name, "out_of_range", fmt.Sprintf("%q is not a number from %d to %d", truncateInput(text), minimum, limit)))
	}
	return n, nil
}

func (q queryParams) limit() (int, error) {
	n, err := q.number("limit", 1, maxLimit, defaultLimit)
	return int(n), err
}

// A pageToken marks the end of a page. mark binds it to one query, and parts identify the last
// row.
type pageToken struct {
	mark  string
	parts []string
}

const tokenSeparator = " " // never occurs in an id

func (t pageToken) String() string {
	return base64.RawURLEncoding.EncodeToString([]byte(strings.Join(append([]string{t.mark}, t.parts...), tokenSeparator)))
}

// pageTokenParts returns the n parts of the page token, or nil on the first page.
func (q queryParams) pageTokenParts(mark string, n int) ([]string, error) {
	text, ok := q["page_token"]
	if !ok {
		return nil, nil
	}
	data, err := base64.RawURLEncoding.DecodeString(text)
	parts := strings.Split(string(data), tokenSeparator)
	if err != nil || parts[0] != mark || len(parts) != n+1 || slices.Contains(parts, "") {
		return nil, invalidPageTokenProblem()
	}
	return parts[1:], nil
}

func invalidPageTokenProblem() *problem {
	return validationProblem(queryError("page_token", "format", "must be the unmodified next_page_token from the previous page of the same list with the same filters"))
}
