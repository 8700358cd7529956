package textfile

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/transform"
)

// A guessingDecoder decodes a file that has no byte order mark. The first non-ASCII character decides
// between UTF-8 and Windows-1252. The bytes before it are the same in both.
type guessingDecoder struct {
	line                 int
	decided, windows1252 bool
}

func (g *guessingDecoder) encodingName() string {
	switch {
	case g.windows1252:
		return "Windows-1252"
	case g.decided:
		return "UTF-8"
	default:
		return "ASCII"
	}
}

// Reset implements transform.Transformer.
func (g *guessingDecoder) Reset() { *g = guessingDecoder{line: 1} }

// Transform implements transform.Transformer.
func (g *guessingDecoder) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	for nSrc < len(src) {
		if n := asciiPrefixLength(src[nSrc:]); n > 0 {
			n = copy(dst[nDst:], src[nSrc:nSrc+n])
			if n == 0 {
				return nDst, nSrc, transform.ErrShortDst
			}
			g.line += bytes.Count(src[nSrc:nSrc+n], []byte("\n"))
			nDst, nSrc = nDst+n, nSrc+n
			continue
		}
		if len(dst)-nDst < utf8.UTFMax {
			return nDst, nSrc, transform.ErrShortDst
		}
		r, size := utf8.RuneError, 1
		if !g.windows1252 {
			if !atEOF && !utf8.FullRune(src[nSrc:]) {
				return nDst, nSrc, transform.ErrShortSrc
			}
			r, size = utf8.DecodeRune(src[nSrc:])
		}
		if r == utf8.RuneError && size == 1 {
			if r, err = g.decodeWindows1252(src[nSrc]); err != nil {
				return nDst, nSrc, err
			}
		}
		g.decided = true
		nDst += utf8.EncodeRune(dst[nDst:], r)
		nSrc += size
	}
	return nDst, nSrc, nil
}

// decodeWindows1252 decodes a byte that is not valid UTF-8 as Windows-1252.
func (g *guessingDecoder) decodeWindows1252(b byte) (rune, error) {
	if g.decided && !g.windows1252 {
		return 0, fmt.Errorf("line %d: the byte %#x is not UTF-8, but the preceding text is: save the whole file as UTF-8", g.line, b)
	}
	r := charmap.Windows1252.DecodeByte(b)
	if r == utf8.RuneError || r < 0xa0 { // unassigned in Windows-1252
		return 0, fmt.Errorf("line %d: the byte %#x is neither UTF-8 nor Windows-1252: save the file as UTF-8", g.line, b)
	}
	g.windows1252 = true
	return r, nil
}

// asciiPrefixLength returns the length of the ASCII prefix of src.
func asciiPrefixLength(src []byte) int {
	for i, b := range src {
		if b >= utf8.RuneSelf {
			return i
		}
	}
	return len(src)
}

// utf8Validator passes valid UTF-8 through and rejects anything else.
type utf8Validator struct{ line int }

// Reset implements transform.Transformer.
func (s *utf8Validator) Reset() { s.line = 1 }

// Transform implements transform.Transformer.
func (s *utf8Validator) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	for nSrc < len(src) {
		r, size := utf8.DecodeRune(src[nSrc:])
		if r == utf8.RuneError && size == 1 {
			if !atEOF && !utf8.FullRune(src[nSrc:]) {
				return nDst, nSrc, transform.ErrShortSrc
			}
			return nDst, nSrc, fmt.Errorf("line %d: the byte %#x is not UTF-8%s: save the file as UTF-8", s.line, src[nSrc], windows1252Hint(src[nSrc]))
		}
		if len(dst)-nDst < size {
			return nDst, nSrc, transform.ErrShortDst
		}
		if r == '\n' {
			s.line++
		}
		nDst += copy(dst[nDst:], src[nSrc:nSrc+size])
		nSrc += size
	}
	return nDst, nSrc, nil
}

// windows1252Hint returns a hint with the character that b represents in Windows-1252.
func windows1252Hint(b byte) string {
	if r := charmap.Windows1252.DecodeByte(b); r >= 0xa0 && r != utf8.RuneError {
		return fmt.Sprintf(" (in Windows-1252 it is %c)", r)
	}
	return ""
}
