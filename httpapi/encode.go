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
	list, is := body.(listView)
	if !is {
		return encodeValue(to, body)
	}
	to.WriteString(`{"items":[`)
	err := encodeItems(to, list.Items)
	to.WriteString(`],"next_page_token":`)
	err = errors.Join(err, encodeValue(to, list.NextPageToken))
	to.WriteByte('}')
	return err
}

// encodeItems writes them with commas between them, each into the room that the buffer has.
func encodeItems(to *bytes.Buffer, items []any) error {
	for i, item := range items {
		if i > 0 {
			to.WriteByte(',')
		}
		if err := encodeValue(to, item); err != nil {
			return fmt.Errorf("item %d of a list: %w", i, err)
		}
	}
	return nil
}

// encodeValue writes what the standard library would, which takes three times as long.
func encodeValue(to *bytes.Buffer, v any) error {
	to.Grow(2 << 10) // most fit, and are not copied
	text, err := json.Append(to.AvailableBuffer(), v, json.SortMapKeys)
	to.Write(text)
	return err
}
