package batch

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// A request is one JSON object in the file.
type request struct {
	Method  string          `json:"method"`
	Path    string          `json:"path"`
	Body    json.RawMessage `json:"body"`
	Key     string          `json:"key"`
	IfMatch string          `json:"if_match"`

	UnlessErased string          `json:"unless_erased"`
	Outcome      json.RawMessage `json:"outcome"`
}

// splitAnyLineEnding returns a split function for lines that end in LF, CRLF or CR. It returns a line
// without waiting for the byte after a CR, so that slow input is not held up.
func splitAnyLineEnding() bufio.SplitFunc {
	afterCR := false
	return func(data []byte, atEOF bool) (advance int, line []byte, err error) {
		start := 0
		if afterCR && bytes.HasPrefix(data, []byte("\n")) {
			start = 1
		}
		if n := bytes.IndexAny(data[start:], "\r\n"); n >= 0 {
			afterCR = data[start+n] == '\r'
			return start + n + 1, data[start : start+n], nil
		}
		if atEOF && len(data) > start {
			return len(data), data[start:], nil
		}
		return 0, nil, nil
	}
}

// parseRequests parses a whole line. Concatenating files that lack a final newline puts several
// requests on one line, possibly with byte order marks between them.
func parseRequests(line []byte) ([]request, error) {
	var list []request
	for {
		if line = bytes.TrimSpace(bytes.TrimPrefix(bytes.TrimSpace(line), []byte("\ufeff"))); len(line) == 0 {
			return list, nil
		}
		if line[0] != '{' {
			return nil, fmt.Errorf("expected a JSON object, but found %.20q", line)
		}
		var r request
		strict := json.NewDecoder(bytes.NewReader(line))
		strict.DisallowUnknownFields()
		if err := strict.Decode(&r); err != nil {
			return nil, err //nolint:wrapcheck // the caller adds the line number
		}
		if err := checkDuplicateFields(line[:strict.InputOffset()]); err != nil {
			return nil, err
		}
		list, line = append(list, r), line[strict.InputOffset():]
	}
}

// checkDuplicateFields rejects a valid JSON object that repeats a field, because decoding keeps
// only the last value.
func checkDuplicateFields(object []byte) error {
	d := json.NewDecoder(bytes.NewReader(object))
	_, err := d.Token()
	for seen := map[string]bool{}; err == nil && d.More(); {
		key, errKey := d.Token()
		name := strings.ToLower(fmt.Sprint(key))
		if seen[name] {
			return fmt.Errorf("duplicate field %q: write each request as its own object", name)
		}
		seen[name] = true
		err = errors.Join(errKey, d.Decode(new(json.RawMessage)))
	}
	return err //nolint:wrapcheck // the caller adds the line number
}
