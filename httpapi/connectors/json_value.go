package connectors

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// A JSONValue is any JSON value, which is read with JSON pointers (RFC 6901). Numbers keep all their digits.
type JSONValue struct{ value any }

// UnmarshalJSON implements json.Unmarshaler.
func (v *JSONValue) UnmarshalJSON(raw []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	return decoder.Decode(&v.value)
}

// At returns the value at pointer, or null. The empty pointer is v itself.
func (v JSONValue) At(pointer string) JSONValue {
	found, _ := resolvePointer(v.value, pointer)
	return JSONValue{found}
}

// Items returns the items of an array.
func (v JSONValue) Items() (items []JSONValue, isArray bool) {
	values, isArray := v.value.([]any)
	for _, value := range values {
		items = append(items, JSONValue{value})
	}
	return items, isArray
}

// TextAt returns the string, number or boolean at pointer as text, or "".
func (v JSONValue) TextAt(pointer string) string {
	if truth, isBool := v.At(pointer).value.(bool); isBool {
		return strconv.FormatBool(truth)
	}
	return textAtPointer(v.value, pointer)
}

// TimeAt returns the time at pointer, or the zero time. A time without a zone is in UTC.
func (v JSONValue) TimeAt(pointer string) time.Time { return parseLooseTime(v.TextAt(pointer)) }

func parseLooseTime(text string) time.Time {
	for _, layout := range []string{time.DateTime, "2006-01-02T15:04:05", "2006-01-02T15:04:05-0700"} {
		if at, err := time.Parse(layout, text); err == nil {
			return zeroIfImplausible(at)
		}
	}
	return parseTimestamp(looseString(text))
}

// allAt returns the values at a pointer in which the step * stands for every item of an array.
func (v JSONValue) allAt(pointer string) (values []JSONValue) {
	before, after, hasWildcard := strings.Cut(pointer+"/", "/*/")
	items, isArray := v.At(before).Items()
	if !hasWildcard || !isArray {
		return []JSONValue{v.At(pointer)}
	}
	for _, item := range items {
		values = append(values, item.allAt(strings.TrimSuffix("/"+after, "/"))...)
	}
	return values
}

// TextsAt is TextAt for a pointer that can have the step *. It leaves out empty texts.
func (v JSONValue) TextsAt(pointer string) (texts []string) {
	for _, found := range v.allAt(pointer) {
		switch found.value.(type) {
		case string, json.Number, bool:
			if text := fmt.Sprint(found.value); text != "" {
				texts = append(texts, text)
			}
		}
	}
	return texts
}

// LatestTimeAt is TimeAt for a pointer that can have the step *.
func (v JSONValue) LatestTimeAt(pointer string) (latest time.Time) {
	for _, text := range v.TextsAt(pointer) {
		if at := parseLooseTime(text); at.After(latest) {
			latest = at
		}
	}
	return latest
}

// IsTrueAt reports whether pointer finds an object, or a text other than false and 0.
func (v JSONValue) IsTrueAt(pointer string) bool {
	_, isObject := v.At(pointer).value.(map[string]any)
	text := v.TextAt(pointer)
	return pointer != "" && (isObject || text != "" && text != "false" && text != "0")
}
