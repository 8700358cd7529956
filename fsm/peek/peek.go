// Package peek reads encoded CBOR in place, so that a scan for one field need not decode every
// record. It supports only what package fsm writes (deterministic encoding, no tags), and checks
// every length against the input.
package peek

import "encoding/binary"

// EachField calls do for each field of an encoded map with integer keys, until do returns false.
func EachField(packed []byte, do func(key uint64, value []byte) bool) {
	major, n, data, ok := ReadHead(packed)
	for ; ok && major == Map && n > 0; n-- {
		key, value, isNumber := ReadUint(data)
		if !isNumber {
			return
		}
		rest, whole := SkipItem(value)
		if !whole || !do(key, value[:len(value)-len(rest)]) {
			return
		}
		data = rest
	}
}

// The CBOR major types that package fsm writes.
const (
	Number   = 0
	Negative = 1
	Bytes    = 2
	Text     = 3
	Array    = 4
	Map      = 5
)

// ReadHead reads the head of a data item: its major type and its argument, which is a value, a
// length or an element count.
func ReadHead(data []byte) (major byte, n uint64, rest []byte, ok bool) {
	if len(data) == 0 {
		return 0, 0, nil, false
	}
	const low = 1<<5 - 1
	short := data[0] & low
	if short < 24 {
		return data[0] >> 5, uint64(short), data[1:], true
	}
	n, rest, ok = readLongArgument(short, data[1:])
	return data[0] >> 5, n, rest, ok
}

// SkipItem returns the bytes that follow the first data item.
func SkipItem(data []byte) (rest []byte, ok bool) {
	for open := uint64(1); open > 0; open-- {
		major, n, behind, whole := ReadHead(data)
		if !whole {
			return nil, false
		}
		data = behind
		switch major {
		case Bytes, Text:
			if n > uint64(len(data)) {
				return nil, false
			}
			data = data[n:]
		case Array, Map:
			if n > uint64(len(data)) { // each element takes at least one byte
				return nil, false
			}
			open += n * uint64(major-Array+1)
		}
	}
	return data, true
}

// ReadUint reads a CBOR unsigned integer.
func ReadUint(data []byte) (value uint64, rest []byte, ok bool) {
	if len(data) == 0 || data[0] > 27 {
		return 0, nil, false
	}
	if data[0] < 24 {
		return uint64(data[0]), data[1:], true
	}
	return readLongArgument(data[0], data[1:])
}

// readLongArgument reads an argument that follows the initial byte of a head.
func readLongArgument(short byte, data []byte) (n uint64, rest []byte, ok bool) {
	switch {
	case short == 24 && len(data) >= 1:
		return uint64(data[0]), data[1:], true
	case short == 25 && len(data) >= 2:
		return uint64(binary.BigEndian.Uint16(data)), data[2:], true
	case short == 26 && len(data) >= 4:
		return uint64(binary.BigEndian.Uint32(data)), data[4:], true
	case short == 27 && len(data) >= 8:
		return binary.BigEndian.Uint64(data), data[8:], true
	}
	return 0, nil, false
}
