package strictjson

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// WritableFields returns the parts of a view that a PUT accepts.
func (s *Shape) WritableFields(view any) any {
	switch value := view.(type) {
	case map[string]any:
		if s.Kind != ShapeObject {
			return value
		}
		kept := map[string]any{}
		for name, inner := range value {
			if f, known := s.Fields[name]; known && inner != nil {
				kept[name] = f.Shape.WritableFields(inner)
			}
		}
		return kept
	case []any:
		list := make([]any, 0, len(value))
		for _, element := range value {
			list = append(list, s.Elem.WritableFields(element))
		}
		return list
	default:
		return value
	}
}

// ApplyMergePatch implements MergePatch (RFC 7396, section 2) for two objects. It does not modify
// target.
func ApplyMergePatch(target, patch map[string]any) map[string]any {
	result := make(map[string]any, len(target)+len(patch))
	for name, value := range target {
		result[name] = value
	}
	for name, value := range patch {
		inner, isObject := value.(map[string]any)
		switch {
		case value == nil:
			delete(result, name)
		case isObject:
			old, _ := result[name].(map[string]any)
			result[name] = ApplyMergePatch(old, inner)
		default:
			result[name] = value
		}
	}
	return result
}

// DecodeObject decodes a JSON object, preserving numbers verbatim.
func DecodeObject(data []byte) (map[string]any, error) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	value := map[string]any{}
	if err := decoder.Decode(&value); err != nil {
		return nil, fmt.Errorf("decode an object: %w", err)
	}
	return value, nil
}
