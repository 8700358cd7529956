package render

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
)

// TestTextsAreEncodedAsTheLibraryDoes includes characters that are unsafe in HTML or JavaScript.
func TestTextsAreEncodedAsTheLibraryDoes(t *testing.T) {
	var texts []string
	for r := range rune(0x2100) {
		texts = append(texts, "a"+string(r)+"b")
	}
	for b := range 256 {
		texts = append(texts, string([]byte{byte(b)}), "abcdefgh"+string([]byte{byte(b)})+"ijklmnop")
	}
	texts = append(texts, "\U0001f600", "\xed\xa0\x80", "\ufffd", "\uffff")
	for _, text := range texts {
		var want, got bytes.Buffer
		encoder := json.NewEncoder(&want)
		encoder.SetEscapeHTML(false)
		value := map[string]any{"b": text, "a": &text, text: 1.5}
		if err := encoder.Encode(value); err != nil {
			t.Fatal(err)
		}
		err := EncodeBody(&got, value)
		unescaped := strings.ReplaceAll(got.String(), `\ufffd`, "\ufffd") // both replace an invalid byte, but only one escapes the result
		if err != nil || unescaped != want.String() {
			t.Errorf("%q is encoded as %s, %v; want %s", text, got.String(), err, want.String())
		}
	}
}
