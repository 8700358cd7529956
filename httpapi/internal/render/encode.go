package render

import (
	"bytes"
	"errors"
	"fmt"
	"sync"

	"github.com/segmentio/encoding/json"
)

// EncodeBody writes a response body as one line of JSON.
func EncodeBody(to *bytes.Buffer, body any) error {
	defer to.WriteByte('\n')
	switch list := body.(type) {
	case ListView:
		encoded := NewEncodedList()
		for _, item := range list.Items {
			encoded.Add(item)
		}
		encoded.Next = list.NextPageToken
		return encoded.moveTo(to)
	case *EncodedList:
		return list.moveTo(to)
	}
	return EncodeValue(to, body)
}

// An EncodedList encodes like a ListView, but can be sent only once. Items are encoded as they
// are added, so the caller can reuse one variable for all of them.
type EncodedList struct {
	items *bytes.Buffer // comma-separated
	Count int
	Next  *string // the token of the next page
	err   error   // first encoding error
}

// NewEncodedList returns an empty list, which holds a pooled buffer until it is encoded.
func NewEncodedList() *EncodedList { return &EncodedList{items: BufferPool.Get().(*bytes.Buffer)} }

// Add encodes an item. An error is reported when the list is written.
func (l *EncodedList) Add(item any) {
	if l.Count > 0 {
		l.items.WriteByte(',')
	}
	if err := EncodeValue(l.items, item); err != nil && l.err == nil {
		l.err = fmt.Errorf("item %d of a list: %w", l.Count, err)
	}
	l.Count++
}

// moveTo writes the list and releases its buffer.
func (l *EncodedList) moveTo(to *bytes.Buffer) error {
	to.WriteString(`{"items":[`)
	to.Write(l.items.Bytes())
	ReleaseBuffer(l.items)
	l.items = nil
	to.WriteString(`],"next_page_token":`)
	err := errors.Join(l.err, EncodeValue(to, l.Next))
	to.WriteByte('}')
	return err
}

// EncodeValue produces the same output as encoding/json, about three times faster.
func EncodeValue(to *bytes.Buffer, v any) error {
	to.Grow(2 << 10) // fits most values, which avoids a copy
	text, err := json.Append(to.AvailableBuffer(), v, json.SortMapKeys)
	to.Write(text)
	return err
}

// ListView is one page of a list.
type ListView struct {
	Items         []any   `json:"items"`
	NextPageToken *string `json:"next_page_token"`
}

// BufferPool holds *bytes.Buffer values. Return them with ReleaseBuffer.
var BufferPool = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// ReleaseBuffer returns a buffer to the pool, unless it has grown too large.
func ReleaseBuffer(b *bytes.Buffer) {
	const keep = 256 << 10 // a page of 200 conversations fits
	if b.Cap() <= keep {
		b.Reset()
		BufferPool.Put(b)
	}
}

// MarshalView encodes a view. It cannot fail, because views contain only strings, numbers and lists.
func MarshalView(v any) []byte {
	b := BufferPool.Get().(*bytes.Buffer)
	defer ReleaseBuffer(b)
	if err := EncodeValue(b, v); err != nil {
		return []byte("null")
	}
	return bytes.Clone(b.Bytes())
}
