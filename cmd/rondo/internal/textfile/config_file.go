package textfile

import (
	"bytes"
	"io"
)

// DecodeConfig decodes a configuration file (YAML, JSON or TOML) to UTF-8 and converts CR-only line
// endings. It does not guess a code page, because a wrong guess would silently change values.
// Errors include the line number.
func DecodeConfig(data []byte) ([]byte, error) {
	r, err := NewReader(bytes.NewReader(data), "")
	if err != nil {
		return nil, err
	}
	if r.Encoding == nameASCII {
		r.Encoding = nameUTF8
	}
	text, err := io.ReadAll(r)
	if bytes.IndexByte(text, '\n') < 0 {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	return text, err
}

// ReplaceNonBreakingSpaces replaces non-breaking spaces with ordinary ones. Text pasted from web pages often
// contains them, and configuration formats do not treat them as whitespace.
func ReplaceNonBreakingSpaces(text []byte) []byte {
	return bytes.ReplaceAll(text, []byte("\u00a0"), []byte(" "))
}
