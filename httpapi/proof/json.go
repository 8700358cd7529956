// Package proof defines the formats that make an exported event history tamper-evident, as the
// manual describes them under "Signed history".
//
// Two signatures cover an event. Its own signature covers all of its JSON as it was sent, which an
// erasure or a later release may change. A checkpoint covers its leaf: a fixed list of fields that
// never change and hold no contact data.
//
// Invariant: the formats are frozen, because users keep checkpoints for years. `rondo verify` has its
// own implementation, and render.LeafEncoder writes the leaves.
//
// Start with event.go, then checkpoint.go. json.go has the canonical form of JSON.
package proof

import "encoding/json/jsontext"

// AppendCanonical appends JSON in the form of RFC 8785. Numbers stay as written: events have only integers.
func AppendCanonical(to, text []byte) ([]byte, error) {
	return jsontext.AppendFormat(to, text, jsontext.ReorderRawObjects(true), jsontext.AllowInvalidUTF8(true))
}

// AppendString appends the canonical form of a string. Like a JSON encoder, it replaces each byte
// that is not valid UTF-8 with U+FFFD.
func AppendString(to []byte, text string) []byte {
	to, _ = jsontext.AppendQuote(to, text) // the error only says that a byte was replaced
	return to
}
