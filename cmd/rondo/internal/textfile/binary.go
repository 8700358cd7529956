package textfile

import (
	"bytes"
	"errors"
)

const maxMagicBytes = 16 // enough for every magic number and byte order mark

// A magicNumber is the magic number of a binary format and its error message.
type magicNumber struct{ bytes, message string }

var magicNumbers = []magicNumber{
	{"PK\x03\x04", "this is an Excel workbook or another ZIP file, not text: open it in the spreadsheet and save it as CSV UTF-8"},
	{"\xd0\xcf\x11\xe0", "this is a legacy Excel workbook, not text: open it in the spreadsheet and save it as CSV UTF-8"},
	{"\x1f\x8b", "this is a gzip file: unpack it first (gunzip)"},
	{"%PDF", "this is a PDF, not text"},
	{"SQLite format 3", "this is a database, not text"},
}

// rejectBinary returns an error if head starts with a known binary magic number.
func rejectBinary(head []byte) error {
	for _, b := range magicNumbers {
		if bytes.HasPrefix(head, []byte(b.bytes)) {
			return errors.New(b.message)
		}
	}
	return nil
}
