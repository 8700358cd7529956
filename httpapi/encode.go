package httpapi

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/segmentio/encoding/json"
)

// encode writes the body of an answer as a line of JSON.
func encode(to *bytes.Buffer, body any) error {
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

// An encodedList is sent as a listView is, once. Its items are encoded as they are added, so
// that one variable can hold each of them in turn.
type encodedList struct {
	items *bytes.Buffer // with commas between them
	count int
	next  *string // the token of the next page
	err   error   // of the first item that cannot be encoded
}

func newEncodedList() *encodedList { return &encodedList{items: buffers.Get().(*bytes.Buffer)} }

func (l *encodedList) add(item any) {
	if l.count > 0 {
		l.items.WriteByte(',')
	}
	if err := encodeValue(l.items, item); err != nil && l.err == nil {
		l.err = fmt.Errorf("item %d of a list: %w", l.count, err)
	}
	l.count++
}

// moveTo writes the list and gives its buffer back.
func (l *encodedList) moveTo(to *bytes.Buffer) error {
	to.WriteString(`{"items":[`)
	to.Write(l.items.Bytes())
	release(l.items)
	l.items = nil
	to.WriteString(`],"next_page_token":`)
	err := errors.Join(l.err, encodeValue(to, l.next))
	to.WriteByte('}')
	return err
}

// encodeValue writes what the standard library would, which takes three times as long.
func encodeValue(to *bytes.Buffer, v any) error {
	to.Grow(2 << 10) // most fit, and are not copied
	text, err := json.Append(to.AvailableBuffer(), v, json.SortMapKeys)
	to.Write(text)
	return err
}
