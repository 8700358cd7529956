package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/transform"
)

// The encodings that look alike until a file's first non-ASCII character.
const (
	nameASCII       = "ASCII"
	nameUTF8        = "UTF-8"
	nameWindows1252 = "Windows-1252"
)

// A Reader decodes a file to UTF-8. It is not safe for concurrent use.
type Reader struct {
	Encoding string // according to what has been read so far
	decoded  io.Reader
	lines    int   // that have been read completely
	failure  error // every later read fails too, or a caller could skip the rejected text
}

// ErrNUL is the error for text that has a NUL character.
var ErrNUL = errors.New("the text contains a NUL character, which usually shows another encoding: " +
	"save the file as UTF-8, or remove the character. For an import, you can also name the encoding, as in --encoding utf-16le")

// Read implements io.Reader.
func (r *Reader) Read(p []byte) (int, error) {
	n, err := r.decoded.Read(p)
	text, _, hasNUL := bytes.Cut(p[:n], []byte{0})
	r.lines += bytes.Count(text, []byte{'\n'})
	if hasNUL && r.failure == nil {
		r.failure = fmt.Errorf("line %d: %w", r.lines+1, ErrNUL)
	}
	if r.failure != nil {
		return 0, r.failure
	}
	return n, err
}

// NewReader returns a Reader for file. encoding is a WHATWG name such as "windows-1250" or
// "shift_jis", or "" to detect it. It fails if the file is in a known binary format or the
// encoding is unknown.
func NewReader(file io.Reader, encoding string) (*Reader, error) {
	in := bufio.NewReaderSize(file, 1<<16)
	peeked, err := in.Peek(maxMagicBytes)
	if len(peeked) == 0 && err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if err := rejectBinary(peeked); err != nil {
		return nil, err
	}
	r := &Reader{Encoding: nameASCII}
	var decoder transform.Transformer = &byteDecoder{encoding: &r.Encoding, line: 1}
	startsWith := func(mark string) bool { return bytes.HasPrefix(peeked, []byte(mark)) }
	switch firstZero := bytes.IndexByte(peeked, 0); { // in UTF-16, one byte of a Latin letter is zero
	case encoding != "":
		named, err := htmlindex.Get(encoding)
		if err != nil {
			return nil, fmt.Errorf("unknown encoding %q: use a name such as utf-8, utf-16le, windows-1252, windows-1250 or shift_jis", encoding)
		}
		r.Encoding, decoder = encoding, unicode.BOMOverride(named.NewDecoder())
	case startsWith("\xff\xfe\x00\x00"), startsWith("\x00\x00\xfe\xff"):
		r.Encoding, decoder = "UTF-32", utf32.UTF32(utf32.LittleEndian, utf32.UseBOM).NewDecoder()
	case startsWith("\xff\xfe"), firstZero == 1:
		r.Encoding, decoder = "UTF-16", unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder()
	case startsWith("\xfe\xff"), firstZero == 0:
		r.Encoding, decoder = "UTF-16", unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewDecoder()
	case startsWith("\ufeff"):
		r.Encoding = nameUTF8
		_, _ = in.Discard(len("\ufeff"))
	}
	r.decoded = transform.NewReader(in, decoder)
	return r, nil
}

// A byteDecoder decodes UTF-8, or Windows-1252 as Excel saves it. The first non-ASCII character decides.
//
// Libraries do not do this reliably. x/net/html/charset and mimetype examine only the first 1,024 bytes, and so miss
// an umlaut in a later row. chardet takes UTF-8 with one accented letter, such as "Émile", for Windows-1252.
type byteDecoder struct {
	transform.NopResetter
	encoding *string // changes from nameASCII to one of the other two names
	line     int
}

// Transform implements transform.Transformer.
func (d *byteDecoder) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	for nSrc < len(src) {
		if len(dst)-nDst < utf8.UTFMax {
			return nDst, nSrc, transform.ErrShortDst
		}
		char, size := rune(src[nSrc]), 1
		switch {
		case char == '\n':
			d.line++
		case char < utf8.RuneSelf:
		case !atEOF && !utf8.FullRune(src[nSrc:]):
			return nDst, nSrc, transform.ErrShortSrc
		default:
			if char, size, err = d.decodeNonASCII(src[nSrc:]); err != nil {
				return nDst, nSrc, err
			}
		}
		nDst += utf8.EncodeRune(dst[nDst:], char)
		nSrc += size
	}
	return nDst, nSrc, nil
}

func (d *byteDecoder) decodeNonASCII(src []byte) (char rune, size int, err error) {
	if char, size = utf8.DecodeRune(src); size > 1 && *d.encoding != nameWindows1252 {
		*d.encoding = nameUTF8
		return char, size, nil
	}
	char = charmap.Windows1252.DecodeByte(src[0])
	switch {
	case char == utf8.RuneError || char < 0xa0: // unassigned in Windows-1252
		return 0, 0, fmt.Errorf("line %d: the byte %#x is neither UTF-8 nor Windows-1252: save the file as UTF-8", d.line, src[0])
	case *d.encoding == nameUTF8:
		return 0, 0, fmt.Errorf("line %d: the byte %#x is not UTF-8 (in Windows-1252 it is %c): save the file as UTF-8", d.line, src[0], char)
	}
	*d.encoding = nameWindows1252
	return char, 1, nil
}
