package batch

import (
	"fmt"
	"strings"
	"testing"
	"testing/iotest"
)

func TestNoPartOfALineIsDropped(t *testing.T) {
	const a, b = `{"method":"PUT","path":"a"}`, `{"method":"PUT","path":"b"}`
	for text, want := range map[string]string{
		a + "\r\n\r\n" + b:                 "1a 3b ",
		a + "\r" + b + "\r":                "1a 2b ",
		a + b + "\n":                       "1a 1b ",
		"\ufeff" + a + " \ufeff" + b:       "1a 1b ",
		a + "\n" + b + ",":                 `1a line 2: expected a JSON object, but found ","`,
		a + "}":                            `line 1: expected a JSON object, but found "}"`,
		a + b[:9]:                          "line 1: unexpected EOF",
		"null":                             `line 1: expected a JSON object, but found "null"`,
		`{"path":"a","body":{},"Path":""}`: `line 1: duplicate field "path": write each request as its own object`,
	} {
		f := &batchFile{Reader: iotest.OneByteReader(strings.NewReader(text))}
		got := ""
		for w := range f.yieldWrites {
			got += fmt.Sprint(w.Note, w.Path, " ")
		}
		if f.err != nil {
			got += strings.TrimSuffix(strings.TrimPrefix(f.err.Error(), ": "), "; earlier lines were sent")
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
