package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"unicode/utf8"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/peek"
)

// This file holds the primitives that codec_generated.go uses for records and the most numerous
// rows. They match the CBOR library's behaviour in a fifth of the time. Anything unusual, or
// that the library might reject, falls back to the library.

// CBOR simple values.
const (
	cborFalse = 7<<5 | 20
	codedTrue = 7<<5 | 21
	cborNull  = 7<<5 | 22
)

// Interfaces that the generated code implements.
type (
	CBORAppender interface {
		AppendCBOR(to []byte) (text []byte, whole bool) // if !whole, use the library
	}
	CBORParser interface {
		ParseCBOR(data []byte) (rest []byte, ok bool) // the receiver must be zero, and stays zero if !ok
	}
)

// A CodeWriter appends CBOR values to a buffer.
type CodeWriter struct {
	Bytes       []byte
	Unsupported bool // the library must encode the value; text is invalid
}

// writeHead appends the shortest CBOR head for the major type and argument n.
func (w *CodeWriter) writeHead(major byte, n uint64) {
	major <<= 5
	switch {
	case n < 24:
		w.Bytes = append(w.Bytes, major|byte(n))
	case n <= math.MaxUint8:
		w.Bytes = append(w.Bytes, major|24, byte(n))
	case n <= math.MaxUint16:
		w.Bytes = binary.BigEndian.AppendUint16(append(w.Bytes, major|25), uint16(n))
	case n <= math.MaxUint32:
		w.Bytes = binary.BigEndian.AppendUint32(append(w.Bytes, major|26), uint32(n))
	default:
		w.Bytes = binary.BigEndian.AppendUint64(append(w.Bytes, major|27), n)
	}
}

// Begin reserves the map head of a struct, and end fills it in.
func (w *CodeWriter) Begin() (at int) {
	w.Bytes = append(w.Bytes, peek.Map<<5)
	return len(w.Bytes) - 1
}

// End fills in the map head that Begin reserved.
func (w *CodeWriter) End(at, fields int) {
	if fields < 24 {
		w.Bytes[at] |= byte(fields)
		return
	}
	w.Bytes[at] |= 24
	w.Bytes = append(w.Bytes, 0)
	copy(w.Bytes[at+2:], w.Bytes[at+1:])
	w.Bytes[at+1] = byte(fields)
}

// Field appends the key of a struct field.
func (w *CodeWriter) Field(number uint64) { w.writeHead(peek.Number, number) }

// Array appends the head of an array of the given length.
func (w *CodeWriter) Array(length uint64) { w.writeHead(peek.Array, length) }

// WriteNumber appends an unsigned integer.
func WriteNumber[N ~uint8 | ~uint16 | ~uint32 | ~uint64](w *CodeWriter, n *N) {
	w.writeHead(peek.Number, uint64(*n))
}

// WriteSigned appends a signed integer.
func WriteSigned[N ~int64](w *CodeWriter, n *N) {
	if *n < 0 {
		w.writeHead(peek.Negative, uint64(-1-*n))
		return
	}
	w.writeHead(peek.Number, uint64(*n))
}

// WriteBool appends a Boolean.
func WriteBool(w *CodeWriter, b *bool) {
	if *b {
		w.Bytes = append(w.Bytes, codedTrue)
		return
	}
	w.Bytes = append(w.Bytes, cborFalse)
}

// WriteText appends a text string.
func WriteText[S ~string](w *CodeWriter, s *S) {
	w.writeHead(peek.Text, uint64(len(*s)))
	w.Bytes = append(w.Bytes, *s...)
}

// WriteBytes writes a list of byte-sized values, such as notes, as a byte string.
func WriteBytes[B ~uint8](w *CodeWriter, list []B) {
	if list == nil {
		w.Bytes = append(w.Bytes, cborNull)
		return
	}
	w.writeHead(peek.Bytes, uint64(len(list)))
	for _, b := range list {
		w.Bytes = append(w.Bytes, byte(b))
	}
}

// WriteTexts writes a map in deterministic CBOR order, shorter keys first.
func WriteTexts(w *CodeWriter, texts *map[string]string) {
	if !WriteNull(w, *texts == nil) {
		return
	}
	list := SortedAttributes(*texts)
	slices.SortStableFunc(list, func(a, b Attribute) int { return cmp.Compare(len(a.Name), len(b.Name)) })
	w.writeHead(peek.Map, uint64(len(list)))
	for i := range list {
		WriteText(w, &list[i].Name)
		WriteText(w, &list[i].Value)
	}
}

// WriteRaw appends pre-encoded data, which must be one plain value (see skipPlainValue).
func WriteRaw(w *CodeWriter, raw *cbor.RawMessage) {
	r := CodeReader{Data: *raw, OK: true}
	skipPlainValue(&r, maxPlainNesting)
	w.Unsupported = w.Unsupported || !r.OK || r.Offset < len(r.Data)
	w.Bytes = append(w.Bytes, *raw...)
}

// WriteLength writes the head of list. The caller writes the elements.
func WriteLength[E any](w *CodeWriter, list []E) {
	if WriteNull(w, list == nil) {
		w.Array(uint64(len(list)))
	}
}

// WriteNull writes null if none is set, and reports whether the caller must write a value
// instead.
func WriteNull(w *CodeWriter, none bool) (some bool) {
	if none {
		w.Bytes = append(w.Bytes, cborNull)
	}
	return !none
}

// A CodeReader reads CBOR values in sequence. The first unexpected value clears ok.
type CodeReader struct {
	Data   []byte
	Offset int
	OK     bool
}

// readHead reads a CBOR head, with a fast path for one-byte heads.
func (r *CodeReader) readHead(major byte) uint64 {
	if r.Offset < len(r.Data) {
		if n := r.Data[r.Offset] ^ major<<5; n < 24 {
			r.Offset++
			return uint64(n)
		}
	}
	return r.readLongHead(major)
}

func (r *CodeReader) readLongHead(want byte) uint64 {
	major, n, rest, whole := peek.ReadHead(r.Data[r.Offset:])
	r.OK = r.OK && whole && major == want
	r.Offset = len(r.Data) - len(rest)
	return n
}

// consumeByte consumes the next byte if it equals value, and reports whether it did.
func (r *CodeReader) consumeByte(value byte) bool {
	if r.Offset < len(r.Data) && r.Data[r.Offset] == value {
		r.Offset++
		return true
	}
	return false
}

// readBytes returns the next n bytes.
func (r *CodeReader) readBytes(n uint64) []byte {
	if r.OK = r.OK && n <= uint64(len(r.Data)-r.Offset); !r.OK {
		return nil
	}
	from := r.Offset
	r.Offset += int(n)
	return r.Data[from:r.Offset]
}

// fieldIterator iterates over a struct's fields, whose keys must be strictly increasing.
type fieldIterator struct {
	Number uint64 // of the field whose value is next
	left   uint64
}

// Fields reads the map head of a struct.
func (r *CodeReader) Fields() fieldIterator { return fieldIterator{left: r.readHead(peek.Map)} }

// Next reads the number of the next field, if there is one.
func (r *CodeReader) Next(f *fieldIterator) bool {
	if f.left == 0 || !r.OK {
		return false
	}
	before := f.Number
	f.left--
	f.Number = r.readHead(peek.Number)
	r.OK = r.OK && f.Number > before
	return r.OK
}

// Array reads the head of an array, which must have the given length.
func (r *CodeReader) Array(length uint64) { r.OK = r.readHead(peek.Array) == length && r.OK }

// ReadNumber reads an unsigned integer that fits in N.
func ReadNumber[N ~uint8 | ~uint16 | ~uint32 | ~uint64](r *CodeReader, to *N) {
	n := r.readHead(peek.Number)
	*to = N(n)
	r.OK = r.OK && uint64(*to) == n
}

// ReadSigned reads a signed integer.
func ReadSigned[N ~int64](r *CodeReader, to *N) {
	n := r.readHead(peek.Number)
	*to = N(n)
	r.OK = r.OK && *to >= 0 // negative values are rare and left to the library
}

// ReadBool reads a Boolean.
func ReadBool(r *CodeReader, to *bool) {
	*to = r.consumeByte(codedTrue)
	r.OK = r.OK && (*to || r.consumeByte(cborFalse))
}

// ReadText reads a text string, which must be valid UTF-8.
func ReadText[S ~string](r *CodeReader, to *S) {
	text := r.readBytes(r.readHead(peek.Text))
	r.OK = r.OK && utf8.Valid(text)
	*to = S(text)
}

// ReadArray reads a byte string of exactly len(to) bytes.
func ReadArray[B ~uint8](r *CodeReader, to []B) {
	r.OK = r.readHead(peek.Bytes) == uint64(len(to)) && r.OK
	for i, b := range r.readBytes(uint64(len(to))) {
		to[i] = B(b)
	}
}

// ReadBytes reads a byte string, or null.
func ReadBytes[B ~uint8](r *CodeReader, to *[]B) {
	if r.consumeByte(cborNull) {
		return
	}
	data := r.readBytes(r.readHead(peek.Bytes))
	*to = make([]B, len(data))
	for i, b := range data {
		(*to)[i] = B(b)
	}
}

// ReadLength reads an array head and allocates the list. The caller reads the elements.
func ReadLength[E any](r *CodeReader, to *[]E) {
	if r.consumeByte(cborNull) {
		return
	}
	n := r.readHead(peek.Array)
	r.OK = r.OK && n <= MaxDecodedElements && n <= uint64(len(r.Data)-r.Offset) // each element takes at least one byte
	if r.OK {
		*to = make([]E, n)
	}
}

// ReadPointer reports whether a non-null value follows, and if so allocates it.
func ReadPointer[E any](r *CodeReader, to **E) (some bool) {
	if r.consumeByte(cborNull) {
		return false
	}
	*to = new(E)
	return true
}

// ReadTexts reads a map of at most MaxAttributes strings.
func ReadTexts(r *CodeReader, to *map[string]string) {
	n := r.readHead(peek.Map)
	if r.OK = r.OK && n <= MaxAttributes; !r.OK {
		return
	}
	*to = make(map[string]string, n)
	for range n {
		var name, value string
		ReadText(r, &name)
		ReadText(r, &value)
		(*to)[name] = value
	}
	r.OK = r.OK && uint64(len(*to)) == n // rejects duplicate keys
}

// ReadRaw copies the encoding of one plain value.
func ReadRaw(r *CodeReader, to *cbor.RawMessage) {
	from := r.Offset
	if skipPlainValue(r, maxPlainNesting); r.OK {
		*to = bytes.Clone(r.Data[from:r.Offset])
	}
}

// maxPlainNesting is far enough below MaxEntryNesting to be safe at any depth where a raw value
// occurs.
const maxPlainNesting = 16

// skipPlainValue skips a plain value: one that the library is certain to accept, with no tags or
// floats and within the decoder limits.
func skipPlainValue(r *CodeReader, nesting int) {
	if r.consumeByte(cborFalse) || r.consumeByte(codedTrue) || r.consumeByte(cborNull) {
		return
	}
	major, n, rest, whole := peek.ReadHead(r.Data[r.Offset:])
	r.Offset = len(r.Data) - len(rest)
	r.OK = r.OK && whole && major <= peek.Map
	switch major {
	case peek.Bytes, peek.Text:
		r.readBytes(n)
	case peek.Array, peek.Map:
		r.OK = r.OK && nesting > 0 && n <= MaxDecodedElements
		if major == peek.Map {
			n *= 2
		}
		for ; r.OK && n > 0; n-- {
			skipPlainValue(r, nesting-1)
		}
	}
}
