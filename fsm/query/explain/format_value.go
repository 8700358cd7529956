package explain

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// first lists the fields that are printed first, in this order, so that a value reads naturally.
var first = []string{"agent", "group", "name", "date", "days", "from", "to", "field", "op", "value", "values"}

// formatValue formats a JSON value for people. A top-level string is quoted.
func formatValue(v any) string {
	switch v := v.(type) {
	case nil:
		return "nothing"
	case map[string]any:
		if text := formatObject(v); text != "" {
			return text
		}
		return "nothing"
	case []any:
		if len(v) == 0 {
			return "nothing"
		}
		return formatNested(v)
	default:
		return formatJSON(v)
	}
}

// formatObject formats an object, omitting null fields.
func formatObject(object map[string]any) string {
	names := slices.DeleteFunc(slices.Clone(first), func(name string) bool { _, exists := object[name]; return !exists })
	for _, name := range slices.Sorted(maps.Keys(object)) {
		if !slices.Contains(first, name) {
			names = append(names, name)
		}
	}
	_, condition := object["op"]
	var parts []string
	for _, name := range names {
		word := strings.ReplaceAll(name, "_", " ")
		switch v := object[name].(type) {
		case nil:
		case bool:
			if !v {
				word = "not " + word
			}
			parts = append(parts, word)
		case map[string]any:
			if below := formatObject(v); below != "" {
				word += " (" + below + ")"
			}
			parts = append(parts, word)
		default:
			text := formatNested(v)
			if name == "op" {
				text = strings.ReplaceAll(text, "_", " ")
			}
			if !condition || !slices.Contains([]string{"field", "op", "value", "values"}, name) {
				text = word + " " + text
			}
			parts = append(parts, text)
		}
	}
	return strings.Join(parts, " ")
}

// formatNested formats a nested value, without quotes.
func formatNested(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case []any:
		list := make([]string, 0, len(v))
		for _, item := range v {
			list = append(list, formatNested(item))
		}
		return strings.Join(list, ", ")
	case map[string]any:
		return formatObject(v)
	default:
		return formatJSON(v)
	}
}

// formatJSON returns v as JSON. Different values give different strings.
func formatJSON(v any) string {
	data, err := json.Marshal(v)
	if err != nil {
		return fmt.Sprint(v)
	}
	return string(data)
}
