package textfile

import (
	"bytes"
	"errors"
)

// A beginning is the magic number of a binary format and its error message.
type beginning struct{ bytes, says string }

var beginnings = []beginning{
	{"PK\x03\x04", "this is an Excel workbook or another ZIP file, not text: open it in the spreadsheet and save it as CSV UTF-8"},
	{"\xd0\xcf\x11\xe0", "this is a legacy Excel workbook, not text: open it in the spreadsheet and save it as CSV UTF-8"},
	{"\x1f\x8b", "this is a gzip file: unpack it first (gunzip)"},
	{"%PDF", "this is a PDF, not text"},
	{"SQLite format 3", "this is a database, not text"},
}

// strange returns an error if head starts with a known binary magic number.
func strange(head []byte) error {
	for _, b := range beginnings {
		if bytes.HasPrefix(head, []byte(b.bytes)) {
			return errors.New(b.says)
		}
	}
	return nil
}
