package httpapi

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/segmentio/encoding/json"
)

// encodeBody writes a response body as one line of JSON.
func encodeBody(to *bytes.Buffer, body any) error {
	defer to.WriteByte('\n')
	switch list := body.(type) {
	case listView:
		encoded := newEncodedList()
		for _, item := range list.Items {
			encoded.add(item)
		}
		encoded.next = list.NextPageToken
		return encoded.moveTo(to)
	case *encodedList:
		return list.moveTo(to)
	}
	return encodeValue(to, body)
}

// An encodedList encodes like a listView, but can be sent only once. Items are encoded as they
// are added, so the caller can reuse one variable for all of them.
type encodedList struct {
	items *bytes.Buffer // comma-separated
	count int
	next  *string // the token of the next page
	err   error   // first encoding error
}

func newEncodedList() *encodedList { return &encodedList{items: bufferPool.Get().(*bytes.Buffer)} }

func (l *encodedList) add(item any) {
	if l.count > 0 {
		l.items.WriteByte(',')
	}
	if err := encodeValue(l.items, item); err != nil && l.err == nil {
		l.err = fmt.Errorf("item %d of a list: %w", l.count, err)
	}
	l.count++
}

// moveTo writes the list and releases its buffer.
func (l *encodedList) moveTo(to *bytes.Buffer) error {
	to.WriteString(`{"items":[`)
	to.Write(l.items.Bytes())
	releaseBuffer(l.items)
	l.items = nil
	to.WriteString(`],"next_page_token":`)
	err := errors.Join(l.err, encodeValue(to, l.next))
	to.WriteByte('}')
	return err
}

// encodeValue produces the same output as encoding/json, about three times faster.
func encodeValue(to *bytes.Buffer, v any) error {
	to.Grow(2 << 10) // fits most values, which avoids a copy
	text, err := json.Append(to.AvailableBuffer(), v, json.SortMapKeys)
	to.Write(text)
	return err
}
