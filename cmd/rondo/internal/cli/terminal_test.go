package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

func TestNamesCannotGarbleATerminal(t *testing.T) {
	const name, harmful = "A\u202en\u2028n\u2066\u200f\u061c\u009b \\ \U0001F469\u200d\U0001F4BB", "\u202e\u2028\u2066\u200f\u061c\u009b"
	raw, err := json.Marshal(Doc{"name": name})
	if err != nil {
		t.Fatal(err)
	}
	for form, decode := range map[string]func([]byte, any) error{FormatTable: nil, FormatJSON: json.Unmarshal, FormatYAML: yaml.Unmarshal} {
		var out strings.Builder
		p := &Printer{Out: &out, Format: form}
		done, err := p.PrintIfStructured(raw)
		if !done {
			err = p.Fields(raw)
		}
		if err != nil || strings.ContainsAny(out.String(), harmful) {
			t.Errorf("%s: %+q, %v", form, out.String(), err)
		}
		var decoded struct{ Name string }
		if decode == nil {
			if want := "name  An n  \\ \U0001F469\u200d\U0001F4BB\n"; out.String() != want {
				t.Errorf("table: %+q, want %+q", out.String(), want)
			}
		} else if err := decode([]byte(out.String()), &decoded); err != nil || decoded.Name != name {
			t.Errorf("%s does not preserve the name: %+q, %v", form, decoded.Name, err)
		}
	}
}
