// Package filter parses conversation filters such as assignee=ann,bob&status=open. URLs, saved
// views and the CLI use the same syntax. A conversation must match every field, and any one of a
// field's values.
//
// The package validates syntax only. The caller checks that the ids exist.
package filter

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// The filter fields, in canonical order.
const (
	Assignee      = "assignee" // ids, Me, None
	Follower      = "follower" // ids or Me; matches the contacts they follow
	Team          = "team"
	Inbox         = "inbox"
	Contact       = "contact"
	Owner         = "owner"  // the contact's owner: ids, Me, None
	Source        = "source" // the inbox's channel kind
	Status        = "status"
	State         = "state" // assignment state
	Direction     = "direction"
	Kind          = "kind"
	Tag           = "tag" // conversation tag
	Priority      = "priority"
	Unread        = "unread"
	Unseen        = "unseen"         // whether the assignee has yet to read it
	Replied       = "replied"        // whether a customer's message has been answered
	SLA           = "sla"            // the deadline for the first reply
	Waiting       = "waiting"        // why the customer waits, or Any
	Unmatched     = "unmatched"      // whether it is queued because no member at work may take it
	Junk          = "junk"           // whether it is closed as junk
	OpenedAfter   = "opened_after"   // a time, or an age such as 2d
	OpenedBefore  = "opened_before"  // same format as OpenedAfter
	ReturnedAfter = "returned_after" // when a customer's message last reopened it; same format
)

// Reserved words in id fields. An agent with one of these ids cannot be filtered for.
const (
	Me   = "me"
	None = "none"
)

// Any is the value of Waiting for every wait that is not intended.
const Any = "any"

// Limits of a filter.
const (
	MaxValues = 50 // per field
	MaxBytes  = 2000
)

// enumerations lists the allowed values of enum fields.
var enumerations = map[string][]string{
	Status:    {"open", "pending", "snoozed", "closed"},
	State:     {"assigned", "waiting", "held", "manual", "outbound", "offered", "external"},
	Direction: {"inbound", "outbound"},
	Kind:      {"conversation", "lead"},
	SLA:       {"due", "breached", "missed", "met"},
	Replied:   {"true", "false"},
	Unseen:    {"true", "false"},
	Unread:    {"true", "false"},
	Unmatched: {"true", "false"},
	Junk:      {"true", "false"},
	Waiting:   append([]string{Any}, store.WaitReasonNames...),
}

var fields = []string{
	Assignee, Follower, Team, Inbox, Contact, Owner, Source, Status, State, Direction, Kind, Tag, Priority, Unread, SLA,
	OpenedAfter, OpenedBefore, Replied, ReturnedAfter, Unseen, Waiting, Unmatched, Junk,
}

// Fields returns all field names in canonical order.
func Fields() []string { return slices.Clone(fields) }

// AllowedValues returns the allowed values of an enum field, or nil for any other field.
func AllowedValues(field string) []string { return slices.Clone(enumerations[field]) }

// A Filter maps fields to values. The zero Filter matches everything.
type Filter map[string][]string

// A FieldError is a validation error for one field.
type FieldError struct {
	Field  string // "" for the filter as a whole
	Code   string // unknown_parameter, unknown_value, format, duplicate, required, too_many, too_long, syntax
	Detail string
}

// Error implements error.
func (f FieldError) Error() string {
	if f.Field == "" {
		return f.Detail
	}
	return f.Field + ": " + f.Detail
}

// Parse parses a filter in URL query syntax, without the question mark. Any error is a
// FieldError.
func Parse(text string) (Filter, error) {
	if len(text) > MaxBytes {
		return nil, FieldError{"", "too_long", fmt.Sprintf("%d bytes, at most %d are allowed", len(text), MaxBytes)}
	}
	values, err := url.ParseQuery(text)
	if err != nil {
		return nil, FieldError{"", "syntax", "invalid filter syntax; use the form assignee=ann,bob&status=open"}
	}
	given := map[string]string{}
	for _, name := range slices.Sorted(keys(values)) {
		if len(values[name]) > 1 {
			return nil, FieldError{store.TruncateText(name), "duplicate", "give this field once, and separate its values with commas"}
		}
		given[name] = values[name][0]
	}
	return FromFields(given)
}

// FromFields builds a filter from fields with comma-separated values. Any error is a FieldError.
func FromFields(given map[string]string) (Filter, error) {
	f := Filter{}
	for _, name := range slices.Sorted(keys(given)) {
		if !slices.Contains(fields, name) {
			return nil, FieldError{store.TruncateText(name), "unknown_parameter", "unknown filter; the filters are " + strings.Join(fields, ", ")}
		}
		list := strings.Split(given[name], ",")
		slices.Sort(list)
		list = slices.Compact(list)
		if len(list) > MaxValues {
			return nil, FieldError{name, "too_many", fmt.Sprintf("%d values, at most %d are allowed", len(list), MaxValues)}
		}
		for _, value := range list {
			if code, detail := validateValue(name, value); code != "" {
				return nil, FieldError{name, code, detail}
			}
		}
		if isSingleValued(name) && len(list) > 1 {
			return nil, FieldError{name, "too_many", "only one value is allowed"}
		}
		f[name] = list
	}
	return f, nil
}

func isSingleValued(field string) bool {
	return field == OpenedAfter || field == OpenedBefore || field == ReturnedAfter
}

// validateValue validates one value. It returns empty strings if the value is valid.
func validateValue(field, value string) (code, detail string) {
	if value == "" {
		return "required", "a value is required; omit the filter to match everything"
	}
	if known := enumerations[field]; known != nil {
		if !slices.Contains(known, value) {
			return "unknown_value", fmt.Sprintf("%q is not one of %s", store.TruncateText(value), strings.Join(known, ", "))
		}
		return "", ""
	}
	switch field {
	case Priority:
		if len(value) != 1 || value[0] < '0' || value[0] > '9' {
			return "unknown_value", fmt.Sprintf("%q is not a number from 0 to 9", store.TruncateText(value))
		}
	case OpenedAfter, OpenedBefore, ReturnedAfter:
		if _, err := ParseTime(value, time.Time{}); err != nil {
			return "format", err.Error()
		}
	default:
		if !isID(value) {
			return "format", fmt.Sprintf("%q is not a valid id: use at most 128 letters, digits and . _ : @ + -, and separate ids with commas",
				store.TruncateText(value))
		}
	}
	return "", ""
}

// ParseTime parses an RFC 3339 time, or an age relative to now such as 30s, 5m, 2h or 7d.
func ParseTime(value string, now time.Time) (time.Time, error) {
	if at, err := time.Parse(time.RFC3339, value); err == nil {
		return at, nil
	}
	units := map[byte]time.Duration{'s': time.Second, 'm': time.Minute, 'h': time.Hour, 'd': 24 * time.Hour}
	if n := len(value); n > 1 {
		count, err := strconv.ParseUint(value[:n-1], 10, 32)
		unit, known := units[value[n-1]]
		if err == nil && known && time.Duration(count) <= maxAge/unit {
			return now.Add(-time.Duration(count) * unit), nil
		}
	}
	return time.Time{}, fmt.Errorf("%q is neither a time such as 2026-11-21T09:00:00Z nor an age such as 30m, 2h or 7d, at most 36500d",
		store.TruncateText(value))
}

const maxAge = 36500 * 24 * time.Hour

// String returns the canonical form, so equal filters give equal strings.
func (f Filter) String() string {
	var b strings.Builder
	for _, name := range fields {
		list, given := f[name]
		if !given {
			continue
		}
		if b.Len() > 0 {
			b.WriteByte('&')
		}
		b.WriteString(name + "=")
		for i, value := range list {
			if i > 0 {
				b.WriteByte(',')
			}
			b.WriteString(escape(value))
		}
	}
	return b.String()
}

// escape percent-encodes only what a query requires, to keep filters readable.
func escape(value string) string {
	return strings.NewReplacer("%3A", ":", "%40", "@").Replace(url.QueryEscape(value))
}

// Has reports whether the filter lists value for field.
func (f Filter) Has(field, value string) bool { return slices.Contains(f[field], value) }

func keys[V any](m map[string]V) func(func(string) bool) {
	return func(yield func(string) bool) {
		for k := range m {
			if !yield(k) {
				return
			}
		}
	}
}

func isID(s string) bool {
	const most = 128
	for i := range len(s) {
		b := s[i]
		letter := b|0x20 >= 'a' && b|0x20 <= 'z'
		if !letter && (b < '0' || b > '9') && strings.IndexByte("._:@+-", b) < 0 {
			return false
		}
	}
	return s != "" && len(s) <= most
}
