package cli

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

// TestParseDocuments checks that a file parses the same in any encoding, or the error names the cause.
func TestParseDocuments(t *testing.T) {
	const text = "agents:\n  ana: {name: Zoë}\n"
	wide, err := unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	for _, saved := range []string{text, "\uFEFF" + text, wide, strings.ReplaceAll(text, "\n", "\r\n"), strings.ReplaceAll(text, "\n", "\r"), strings.ReplaceAll(text, " {", "\u00a0{"), strings.ReplaceAll(text, "  ", "\u00a0 ")} {
		list, err := ParseDocuments("desk.yaml", []byte(saved))
		if err != nil || len(list) != 1 {
			t.Errorf("%q: %v", saved, err)
			continue
		}
		v, err := YAMLToValue(list[0])
		if name, _ := Get(v, "/agents/ana/name"); name != "Zoë" || err != nil {
			t.Errorf("%q: %v, %v", saved, v, err)
		}
	}
	for saved, message := range map[string]string{
		"a: Jos\xe9\n":            "read desk.yaml: line 1: the byte 0xe9 is not UTF-8 (in Windows-1252 it is é): save the file as UTF-8",
		"agents:\n\tana: {}\n":    "line 2 starts with a tab: indent with spaces",
		"```yaml\nagents:\n```\n": "line 1 is a Markdown code fence: remove it",
	} {
		if _, err := ParseDocuments("desk.yaml", []byte(saved)); err == nil || !strings.Contains(err.Error(), message) {
			t.Errorf("%q: %v, want %q", saved, err, message)
		}
	}
}
