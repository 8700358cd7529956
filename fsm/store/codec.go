package store

import (
	"bytes"
	"fmt"

	"github.com/fxamacker/cbor/v2"
)

// Decoder limits. An entry is at most 256 KiB, so they only guard against a hostile length
// prefix.
const (
	MaxDecodedElements = 4096 // more than the 2,000 members of the largest team

	// MaxEntryNesting also applies to any other message that holds an entry's items. An entry with
	// the deepest rule has 37 levels.
	MaxEntryNesting = 48
)

var (
	EncMode = Must(cbor.CoreDetEncOptions().EncMode()) // encodes deterministic CBOR

	// DecMode decodes CBOR strictly: it rejects unknown fields, duplicate keys and tags.
	DecMode = Must(cbor.DecOptions{
		DupMapKey:         cbor.DupMapKeyEnforcedAPF,
		IndefLength:       cbor.IndefLengthForbidden,
		TagsMd:            cbor.TagsForbidden,
		ExtraReturnErrors: cbor.ExtraDecErrorUnknownField,
		MaxArrayElements:  MaxDecodedElements,
		MaxMapPairs:       MaxDecodedElements,
		MaxNestedLevels:   MaxEntryNesting,
	}.DecMode())
)

// Must panics on err. It is for errors that can only be programming mistakes.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(fmt.Sprintf("fsm: %v", err))
	}
	return value
}

// NewerVersionError returns the error for data that has a valid checksum but cannot be decoded, which
// means that a newer version wrote it.
func NewerVersionError(what string, err error) error {
	return fmt.Errorf("decode %s: %w: the data was written by a newer version; upgrade this binary", what, err)
}

// Encode returns v as CBOR. It cannot fail, because it is only given this package's types, which
// have no channels, functions or cycles.
func Encode(v any) []byte {
	if c, is := v.(CBORAppender); is {
		if text, whole := c.AppendCBOR(make([]byte, 0, TypicalEncodedBytes)); whole {
			return text
		}
	}
	return Must(EncMode.Marshal(v))
}

const TypicalEncodedBytes = 256 // initial buffer size; most values are shorter

// decodeFirst decodes the first value in data into v, which must point to a zero value, and
// returns the remaining bytes.
func decodeFirst(data []byte, v any) (rest []byte, err error) {
	if c, is := v.(CBORParser); is {
		if rest, ok := c.ParseCBOR(data); ok {
			return rest, nil
		}
	}
	return DecMode.UnmarshalFirst(data, v)
}

// Decode is like decodeFirst, but rejects trailing bytes.
func Decode(data []byte, v any) error {
	rest, err := decodeFirst(data, v)
	if err == nil && len(rest) > 0 {
		return fmt.Errorf("%d trailing bytes", len(rest))
	}
	return err
}

// IsSameRow reports whether two rows are deeply equal, by comparing their encodings.
func IsSameRow[V any](a, b V) bool { return bytes.Equal(Encode(a), Encode(b)) }
