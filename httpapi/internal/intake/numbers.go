// Package intake rewrites the request bodies of programs that pass on another system's values with their JSON types.
// It validates and cleans nothing: packages strictjson and customertext do that afterwards.
//
// Start with QuoteNumericID.
package intake

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/input/customertext"
)

// QuoteNumericID returns a body with a numeric id as a string. It keeps every digit, which a float would not.
func QuoteNumericID(body []byte) []byte {
	if !mayHaveNumericID(body) {
		return body
	}
	members, _ := customertext.JSONMembers(body)
	for i, member := range members {
		if member.Name == "id" && startsWithNumber(member.Value) {
			members[i].Value = QuoteScalar(member.Value)
			return EncodeMembers(members)
		}
	}
	return body
}

// mayHaveNumericID spares most messages a second parse.
func mayHaveNumericID(body []byte) bool {
	for found := true; found; {
		_, body, found = bytes.Cut(body, []byte(`"id"`))
		if startsWithNumber(bytes.TrimLeft(body, ": \t\r\n")) {
			return true
		}
	}
	return false
}

func startsWithNumber(value []byte) bool {
	return len(value) > 0 && (value[0] == '-' || '0' <= value[0] && value[0] <= '9')
}

// QuoteScalar turns a JSON number or boolean into a string.
func QuoteScalar(value json.RawMessage) json.RawMessage {
	if strings.Contains(`"{[n`, string(value[:1])) {
		return value
	}
	return json.RawMessage(`"` + string(value) + `"`)
}

// EncodeMembers is the inverse of customertext.JSONMembers.
func EncodeMembers(members []customertext.Member) []byte {
	parts := make([][]byte, 0, len(members))
	for _, member := range members {
		name, _ := json.Marshal(member.Name) // a string always encodes
		parts = append(parts, slices.Concat(name, []byte(":"), member.Value))
	}
	return slices.Concat([]byte("{"), bytes.Join(parts, []byte(",")), []byte("}"))
}
