package fsm

import (
	"bytes"
	"fmt"

	"github.com/fxamacker/cbor/v2"
)

// Decoder limits. An entry is at most 256 KiB, so they only guard against a hostile length
// prefix.
const (
	maxDecodedElements = 4096 // more than the 2,000 members of the largest team

	// MaxEntryNesting also applies to any other message that holds an entry's items. An entry with
	// the deepest rule has 37 levels.
	MaxEntryNesting = 48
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
		MaxNestedLevels:   MaxEntryNesting,
	}.DecMode())
)

// must panics on err. It is for errors that can only be programming mistakes.
func must[T any](value T, err error) T {
	if err != nil {
		panic(fmt.Sprintf("fsm: %v", err))
	}
	return value
}

// undecodable returns the error for data that has a valid checksum but cannot be decoded, which
// means that a newer version wrote it.
func undecodable(what string, err error) error {
	return fmt.Errorf("decode %s: %w: the data was written by a newer version; upgrade this binary", what, err)
}

// encode returns v as CBOR. It cannot fail, because it is only given this package's types, which
// have no channels, functions or cycles.
func encode(v any) []byte {
	if c, is := v.(codeWritten); is {
		if text, whole := c.write(make([]byte, 0, usualBytes)); whole {
			return text
		}
	}
	return must(encoding.Marshal(v))
}

const usualBytes = 256 // initial buffer size; most values are shorter

// decodeFirst decodes the first value in data into v, which must point to a zero value, and
// returns the remaining bytes.
func decodeFirst(data []byte, v any) (rest []byte, err error) {
	if c, is := v.(codeRead); is {
		if rest, ok := c.read(data); ok {
			return rest, nil
		}
	}
	return decoding.UnmarshalFirst(data, v)
}

// decode is like decodeFirst, but rejects trailing bytes.
func decode(data []byte, v any) error {
	rest, err := decodeFirst(data, v)
	if err == nil && len(rest) > 0 {
		return fmt.Errorf("%d trailing bytes", len(rest))
	}
	return err
}

// same reports whether two rows are deeply equal, by comparing their encodings.
func same[V any](a, b V) bool { return bytes.Equal(encode(a), encode(b)) }
