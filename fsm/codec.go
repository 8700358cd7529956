package fsm

import (
	"bytes"
	"fmt"

	"github.com/fxamacker/cbor/v2"
)

// Limits of the codec. An entry is at most 256 KiB, so these only stop a hostile
// length prefix from being believed.
const (
	maxDecodedElements = 4096 // more than the 2,000 members of the largest team
	maxDecodedNesting  = 48   // the deepest rule, in an entry, has 37
)

var (
	encoding = must(cbor.CoreDetEncOptions().EncMode())
	decoding = must(cbor.DecOptions{
		DupMapKey:         cbor.DupMapKeyEnforcedAPF,
		IndefLength:       cbor.IndefLengthForbidden,
		TagsMd:            cbor.TagsForbidden,
		ExtraReturnErrors: cbor.ExtraDecErrorUnknownField,
		MaxArrayElements:  maxDecodedElements,
		MaxMapPairs:       maxDecodedElements,
		MaxNestedLevels:   maxDecodedNesting,
	}.DecMode())
)

// must is for values fixed at compile time: it fails at start or never.
func must[T any](value T, err error) T {
	if err != nil {
		panic(fmt.Sprintf("fsm: %v", err))
	}
	return value
}

// undecodable is about bytes whose checksum is right and that still cannot be
// read: what was written was whole, so this binary does not know it.
func undecodable(what string, err error) error {
	return fmt.Errorf("decode %s: %w: a newer version wrote it, upgrade this binary", what, err)
}

// encode cannot fail: every type that is given to it is one of ours, without
// channels, functions or cycles.
func encode(v any) []byte {
	if c, is := v.(codeWritten); is {
		if text, whole := c.write(make([]byte, 0, usualBytes)); whole {
			return text
		}
	}
	return must(encoding.Marshal(v))
}

const usualBytes = 256 // of a coded value: most are shorter

// decodeFirst decodes the value that data begins with into an empty one, and returns what
// follows it.
func decodeFirst(data []byte, v any) (rest []byte, err error) {
	if c, is := v.(codeRead); is {
		if rest, ok := c.read(data); ok {
			return rest, nil
		}
	}
	return decoding.UnmarshalFirst(data, v)
}

// decode is decodeFirst where nothing may follow.
func decode(data []byte, v any) error {
	rest, err := decodeFirst(data, v)
	if err == nil && len(rest) > 0 {
		return fmt.Errorf("%d bytes follow", len(rest))
	}
	return err
}

// same says whether two rows are equal, lists and all.
func same[V any](a, b V) bool { return bytes.Equal(encode(a), encode(b)) }
