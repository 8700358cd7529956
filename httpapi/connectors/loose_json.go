package connectors

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// A looseString is a JSON string or number, kept verbatim. Ids arrive as either and can exceed float64
// precision. Any other value decodes to "".
type looseString string

// UnmarshalJSON implements json.Unmarshaler. It never fails.
func (t *looseString) UnmarshalJSON(raw []byte) error {
	*t = ""
	switch c := raw[0]; {
	case c == '"':
		var s string
		if json.Unmarshal(raw, &s) == nil {
			*t = looseString(s)
		}
	case c == '-' || c >= '0' && c <= '9':
		*t = looseString(raw)
	}
	return nil
}

// decodeLoose unmarshals raw. A field of an unexpected type is skipped and reported as an Unknown
// event, so the rest of a batch is not lost.
func decodeLoose(raw []byte, into any) ([]Event, error) {
	err := json.Unmarshal(raw, into)
	var mismatch *json.UnmarshalTypeError
	switch {
	case errors.As(err, &mismatch):
		field := arrayIndexPattern.ReplaceAllString(mismatch.Field, "") // each distinct type uses up a label of a metric
		return []Event{unknownEvent("unexpected form of " + cmp.Or(field, "the body"))}, nil
	case err != nil:
		return nil, reject(Unreadable, "the body is not JSON: select JSON in the provider's webhook settings")
	}
	return nil, nil
}

// decodeMessages is decodeLoose for a body in which a skipped field can hold whole messages. Elsewhere,
// sanitizeEvents notices what an event lacks.
func decodeMessages(raw []byte, into any) ([]Event, error) {
	events, err := decodeLoose(raw, into)
	for i := range events {
		events[i].Malformed = true
	}
	return events, err
}

// unknownEvent returns the event for a type that the connector does not handle. One without a type is malformed.
func unknownEvent(name string) Event {
	return Event{Kind: Unknown, Type: cmp.Or(name, "without a type"), Malformed: name == ""}
}

func malformedEvent(description string) Event {
	return Event{Kind: Unknown, Type: description, Malformed: true}
}

// minUnixMillis is the smallest timestamp treated as milliseconds. As seconds it would be in the
// year 5138.
const minUnixMillis = 100_000_000_000

// timeLayouts lists the textual time formats that providers use.
var timeLayouts = []string{time.RFC3339, "2006-01-02 15:04:05 MST"}

// parseTimestamp parses Unix seconds or milliseconds, with an optional fraction, or a textual time. It
// returns the zero time if t is invalid or after the year 9999.
func parseTimestamp(t looseString) time.Time {
	whole, _, _ := strings.Cut(string(t), ".")
	if n, err := strconv.ParseInt(whole, 10, 64); err == nil {
		if n < minUnixMillis {
			n *= 1000
		}
		return zeroIfImplausible(time.UnixMilli(n))
	}
	for _, form := range timeLayouts {
		if at, err := time.Parse(form, string(t)); err == nil {
			return zeroIfImplausible(at)
		}
	}
	return time.Time{}
}

func zeroIfImplausible(at time.Time) time.Time {
	if at = at.UTC(); at.Unix() <= 0 || at.Year() > 9999 {
		return time.Time{}
	}
	return at
}

// A looseObject is a JSON value that an event can do without, so no form of it makes a delivery malformed.
type looseObject []byte

// UnmarshalJSON implements json.Unmarshaler. It never fails.
func (o *looseObject) UnmarshalJSON(raw []byte) error {
	*o = bytes.Clone(raw)
	return nil
}

// text returns the string or number at a path of member names, or "".
func (o looseObject) text(path ...string) string {
	for _, name := range path {
		var members map[string]looseObject
		if len(o) == 0 || json.Unmarshal(o, &members) != nil {
			return ""
		}
		o = members[name]
	}
	var value looseString
	_ = json.Unmarshal(o, &value) // a missing member leaves it empty
	return string(value)
}

var arrayIndexPattern = regexp.MustCompile(`\.[0-9]+\b`)
