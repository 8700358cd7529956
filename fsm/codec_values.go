package fsm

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
	codedFalse = 7<<5 | 20
	codedTrue  = 7<<5 | 21
	codedNull  = 7<<5 | 22
)

// Interfaces that the generated code implements.
type (
	codeWritten interface {
		write(to []byte) (text []byte, whole bool) // if !whole, use the library
	}
	codeRead interface {
		read(data []byte) (rest []byte, ok bool) // the receiver must be zero, and stays zero if !ok
	}
)

// A codeWriter appends CBOR values to a buffer.
type codeWriter struct {
	text []byte
	left bool // the library must encode the value; text is invalid
}

// head appends the shortest CBOR head for the major type and argument n.
func (w *codeWriter) head(major byte, n uint64) {
	major <<= 5
	switch {
	case n < 24:
		w.text = append(w.text, major|byte(n))
	case n <= math.MaxUint8:
		w.text = append(w.text, major|24, byte(n))
	case n <= math.MaxUint16:
		w.text = binary.BigEndian.AppendUint16(append(w.text, major|25), uint16(n))
	case n <= math.MaxUint32:
		w.text = binary.BigEndian.AppendUint32(append(w.text, major|26), uint32(n))
	default:
		w.text = binary.BigEndian.AppendUint64(append(w.text, major|27), n)
	}
}

// begin reserves the map head of a struct, and end fills it in.
func (w *codeWriter) begin() (at int) {
	w.text = append(w.text, peek.Map<<5)
	return len(w.text) - 1
}

func (w *codeWriter) end(at, fields int) {
	if fields < 24 {
		w.text[at] |= byte(fields)
		return
	}
	w.text[at] |= 24
	w.text = append(w.text, 0)
	copy(w.text[at+2:], w.text[at+1:])
	w.text[at+1] = byte(fields)
}

func (w *codeWriter) field(number uint64) { w.head(peek.Number, number) }

// array appends the head of an array of the given length.
func (w *codeWriter) array(length uint64) { w.head(peek.Array, length) }

func writeNumber[N ~uint8 | ~uint16 | ~uint32 | ~uint64](w *codeWriter, n *N) {
	w.head(peek.Number, uint64(*n))
}

func writeSigned[N ~int64](w *codeWriter, n *N) {
	if *n < 0 {
		w.head(peek.Negative, uint64(-1-*n))
		return
	}
	w.head(peek.Number, uint64(*n))
}

func writeBool(w *codeWriter, b *bool) {
	if *b {
		w.text = append(w.text, codedTrue)
		return
	}
	w.text = append(w.text, codedFalse)
}

func writeText[S ~string](w *codeWriter, s *S) {
	w.head(peek.Text, uint64(len(*s)))
	w.text = append(w.text, *s...)
}

// writeBytes writes a list of byte-sized values, such as notes, as a byte string.
func writeBytes[B ~uint8](w *codeWriter, list []B) {
	if list == nil {
		w.text = append(w.text, codedNull)
		return
	}
	w.head(peek.Bytes, uint64(len(list)))
	for _, b := range list {
		w.text = append(w.text, byte(b))
	}
}

// writeTexts writes a map in deterministic CBOR order, shorter keys first.
func writeTexts(w *codeWriter, texts *map[string]string) {
	if !writeNull(w, *texts == nil) {
		return
	}
	list := sortedAttributes(*texts)
	slices.SortStableFunc(list, func(a, b Attribute) int { return cmp.Compare(len(a.Name), len(b.Name)) })
	w.head(peek.Map, uint64(len(list)))
	for i := range list {
		writeText(w, &list[i].Name)
		writeText(w, &list[i].Value)
	}
}

// writeRaw appends pre-encoded data, which must be one plain value (see skipPlain).
func writeRaw(w *codeWriter, raw *cbor.RawMessage) {
	r := codeReader{data: *raw, ok: true}
	skipPlain(&r, plainNesting)
	w.left = w.left || !r.ok || r.at < len(r.data)
	w.text = append(w.text, *raw...)
}

// writeLength writes the head of list. The caller writes the elements.
func writeLength[E any](w *codeWriter, list []E) {
	if writeNull(w, list == nil) {
		w.array(uint64(len(list)))
	}
}

// writeNull writes null if none is set, and reports whether the caller must write a value
// instead.
func writeNull(w *codeWriter, none bool) (some bool) {
	if none {
		w.text = append(w.text, codedNull)
	}
	return !none
}

// A codeReader reads CBOR values in sequence. The first unexpected value clears ok.
type codeReader struct {
	data []byte
	at   int
	ok   bool
}

// head reads a CBOR head, with a fast path for one-byte heads.
func (r *codeReader) head(major byte) uint64 {
	if r.at < len(r.data) {
		if n := r.data[r.at] ^ major<<5; n < 24 {
			r.at++
			return uint64(n)
		}
	}
	return r.longHead(major)
}

func (r *codeReader) longHead(want byte) uint64 {
	major, n, rest, whole := peek.Head(r.data[r.at:])
	r.ok = r.ok && whole && major == want
	r.at = len(r.data) - len(rest)
	return n
}

// simple consumes the next byte if it equals value, and reports whether it did.
func (r *codeReader) simple(value byte) bool {
	if r.at < len(r.data) && r.data[r.at] == value {
		r.at++
		return true
	}
	return false
}

// take returns the next n bytes.
func (r *codeReader) take(n uint64) []byte {
	if r.ok = r.ok && n <= uint64(len(r.data)-r.at); !r.ok {
		return nil
	}
	from := r.at
	r.at += int(n)
	return r.data[from:r.at]
}

// codedFields iterates over a struct's fields, whose keys must be strictly increasing.
type codedFields struct {
	number uint64 // of the field whose value is next
	left   uint64
}

func (r *codeReader) fields() codedFields { return codedFields{left: r.head(peek.Map)} }

// next reads the number of the next field, if there is one.
func (r *codeReader) next(f *codedFields) bool {
	if f.left == 0 || !r.ok {
		return false
	}
	before := f.number
	f.left--
	f.number = r.head(peek.Number)
	r.ok = r.ok && f.number > before
	return r.ok
}

func (r *codeReader) array(length uint64) { r.ok = r.head(peek.Array) == length && r.ok }

func readNumber[N ~uint8 | ~uint16 | ~uint32 | ~uint64](r *codeReader, to *N) {
	n := r.head(peek.Number)
	*to = N(n)
	r.ok = r.ok && uint64(*to) == n
}

func readSigned[N ~int64](r *codeReader, to *N) {
	n := r.head(peek.Number)
	*to = N(n)
	r.ok = r.ok && *to >= 0 // negative values are rare and left to the library
}

func readBool(r *codeReader, to *bool) {
	*to = r.simple(codedTrue)
	r.ok = r.ok && (*to || r.simple(codedFalse))
}

func readText[S ~string](r *codeReader, to *S) {
	text := r.take(r.head(peek.Text))
	r.ok = r.ok && utf8.Valid(text)
	*to = S(text)
}

func readArray[B ~uint8](r *codeReader, to []B) {
	r.ok = r.head(peek.Bytes) == uint64(len(to)) && r.ok
	for i, b := range r.take(uint64(len(to))) {
		to[i] = B(b)
	}
}

func readBytes[B ~uint8](r *codeReader, to *[]B) {
	if r.simple(codedNull) {
		return
	}
	data := r.take(r.head(peek.Bytes))
	*to = make([]B, len(data))
	for i, b := range data {
		(*to)[i] = B(b)
	}
}

// readLength reads an array head and allocates the list. The caller reads the elements.
func readLength[E any](r *codeReader, to *[]E) {
	if r.simple(codedNull) {
		return
	}
	n := r.head(peek.Array)
	r.ok = r.ok && n <= maxDecodedElements && n <= uint64(len(r.data)-r.at) // each element takes at least one byte
	if r.ok {
		*to = make([]E, n)
	}
}

// readPointer reports whether a non-null value follows, and if so allocates it.
func readPointer[E any](r *codeReader, to **E) (some bool) {
	if r.simple(codedNull) {
		return false
	}
	*to = new(E)
	return true
}

func readTexts(r *codeReader, to *map[string]string) {
	n := r.head(peek.Map)
	if r.ok = r.ok && n <= MaxAttributes; !r.ok {
		return
	}
	*to = make(map[string]string, n)
	for range n {
		var name, value string
		readText(r, &name)
		readText(r, &value)
		(*to)[name] = value
	}
	r.ok = r.ok && uint64(len(*to)) == n // rejects duplicate keys
}

// readRaw copies the encoding of one plain value.
func readRaw(r *codeReader, to *cbor.RawMessage) {
	from := r.at
	if skipPlain(r, plainNesting); r.ok {
		*to = bytes.Clone(r.data[from:r.at])
	}
}

// plainNesting is far enough below MaxEntryNesting to be safe at any depth where a raw value
// occurs.
const plainNesting = 16

// skipPlain skips a plain value: one that the library is certain to accept, with no tags or
// floats and within the decoder limits.
func skipPlain(r *codeReader, nesting int) {
	if r.simple(codedFalse) || r.simple(codedTrue) || r.simple(codedNull) {
		return
	}
	major, n, rest, whole := peek.Head(r.data[r.at:])
	r.at = len(r.data) - len(rest)
	r.ok = r.ok && whole && major <= peek.Map
	switch major {
	case peek.Bytes, peek.Text:
		r.take(n)
	case peek.Array, peek.Map:
		r.ok = r.ok && nesting > 0 && n <= maxDecodedElements
		if major == peek.Map {
			n *= 2
		}
		for ; r.ok && n > 0; n-- {
			skipPlain(r, nesting-1)
		}
	}
}
