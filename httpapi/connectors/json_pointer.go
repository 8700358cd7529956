package connectors

import (
	"encoding/json"
	"strconv"
	"strings"
)

// resolvePointer resolves a JSON pointer (RFC 6901). The empty pointer is value itself.
func resolvePointer(value any, pointer string) (any, bool) {
	if pointer == "" {
		return value, true
	}
	for step := range strings.SplitSeq(strings.TrimPrefix(pointer, "/"), "/") {
		step = strings.ReplaceAll(strings.ReplaceAll(step, "~1", "/"), "~0", "~")
		switch inside := value.(type) {
		case map[string]any:
			next, found := inside[step]
			if !found {
				return nil, false
			}
			value = next
		case []any:
			i, err := strconv.Atoi(step)
			if err != nil || i < 0 || i >= len(inside) {
				return nil, false
			}
			value = inside[i]
		default:
			return nil, false
		}
	}
	return value, true
}

// textAtPointer returns the string or number at pointer, without losing digits. It returns "" for other
// values and for an empty pointer.
func textAtPointer(value any, pointer string) string {
	if pointer == "" {
		return ""
	}
	found, _ := resolvePointer(value, pointer)
	switch found := found.(type) {
	case string:
		return found
	case json.Number:
		return found.String()
	default:
		return ""
	}
}
