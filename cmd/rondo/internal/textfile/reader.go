package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"

	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/transform"
)

// lookAhead is the number of bytes examined to detect the encoding.
const lookAhead = 4096

// A Reader decodes a file to UTF-8. It is not safe for concurrent use.
type Reader struct {
	io.Reader
	name  string
	guess *guessingDecoder // nil if the encoding is known
}

// NewReader returns a Reader for r. encoding is a WHATWG name such as "windows-1250" or
// "shift_jis", or "" to detect it. It fails if the file is in a known binary format or the
// encoding is unknown.
func NewReader(r io.Reader, encoding string) (*Reader, error) {
	in := bufio.NewReaderSize(r, 1<<16)
	head, err := in.Peek(lookAhead)
	if len(head) == 0 && err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if err := rejectBinary(head); err != nil {
		return nil, err
	}
	if encoding != "" {
		return newReaderForEncoding(in, encoding)
	}
	for _, m := range byteOrderMarks {
		if bytes.HasPrefix(head, m.bytes) {
			_, _ = in.Discard(len(m.bytes))
			return &Reader{Reader: transform.NewReader(in, m.decoder()), name: m.name}, nil
		}
	}
	if order, name, found := detectUTF16WithoutBOM(head); found {
		return &Reader{Reader: unicode.UTF16(order, unicode.IgnoreBOM).NewDecoder().Reader(in), name: name}, nil
	}
	g := &guessingDecoder{line: 1}
	return &Reader{Reader: transform.NewReader(in, g), guess: g}, nil
}

func newReaderForEncoding(in *bufio.Reader, name string) (*Reader, error) {
	e, err := htmlindex.Get(name)
	if err != nil {
		return nil, fmt.Errorf("unknown encoding %q: use a name such as utf-8, utf-16le, windows-1252, windows-1250 or shift_jis", name)
	}
	// A byte order mark overrides the given encoding.
	return &Reader{Reader: transform.NewReader(in, unicode.BOMOverride(e.NewDecoder())), name: name}, nil
}

// Encoding returns the file's encoding, based on what has been read so far.
func (r *Reader) Encoding() string {
	if r.guess != nil {
		return r.guess.encodingName()
	}
	return r.name
}

// A byteOrderMark is a byte order mark and its encoding.
type byteOrderMark struct {
	bytes   []byte
	name    string
	decoder func() transform.Transformer
}

// byteOrderMarks are tried in order. UTF-32 comes first because its mark starts with that of UTF-16.
var byteOrderMarks = []byteOrderMark{
	{[]byte{0xff, 0xfe, 0, 0}, "UTF-32", func() transform.Transformer { return utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM).NewDecoder() }},
	{[]byte{0, 0, 0xfe, 0xff}, "UTF-32", func() transform.Transformer { return utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM).NewDecoder() }},
	{[]byte{0xff, 0xfe}, "UTF-16", func() transform.Transformer {
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewDecoder()
	}},
	{[]byte{0xfe, 0xff}, "UTF-16", func() transform.Transformer { return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewDecoder() }},
	{[]byte{0xef, 0xbb, 0xbf}, "UTF-8", func() transform.Transformer { return &utf8Validator{line: 1} }},
}

// detectUTF16WithoutBOM detects UTF-16 without a byte order mark: in Latin text, every other byte is zero.
func detectUTF16WithoutBOM(head []byte) (unicode.Endianness, string, bool) {
	var zeros [2]int
	for i, b := range head {
		if b == 0 {
			zeros[i%2]++
		}
	}
	switch half := len(head) / 2; {
	case half == 0:
	case zeros[1] > half/2 && zeros[0] == 0:
		return unicode.LittleEndian, "UTF-16", true
	case zeros[0] > half/2 && zeros[1] == 0:
		return unicode.BigEndian, "UTF-16", true
	}
	return unicode.LittleEndian, "", false
}
