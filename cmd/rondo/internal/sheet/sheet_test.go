package sheet

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

var peopleColumns = []Column{{Name: "ID", Aliases: []string{"login"}}, {Name: "Full name", Aliases: []string{"name"}}, {Name: "email", Optional: true}}

func readTable(t *testing.T, text string) (string, *Reader) {
	t.Helper()
	s, err := Options{}.Open(strings.NewReader(text), peopleColumns)
	if err != nil {
		return err.Error(), nil
	}
	var b strings.Builder
	for {
		row, err := s.Next()
		if errors.Is(err, io.EOF) {
			return b.String(), s
		}
		if err != nil {
			return err.Error(), s
		}
		fmt.Fprintf(&b, "%d:%s/%s ", row.Line, row.Cells[s.ColumnIndexes[0]], row.Cells[s.ColumnIndexes[1]])
	}
}

// TestSeparatorsAndEncodings reads one table as people, Windows and spreadsheets save it.
func TestSeparatorsAndEncodings(t *testing.T) {
	const plain = "id,full name,email\nana,Ana Ruiz,a@example.org\nben,Ben,\n"
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(plain, ",", "\t"))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ name, text, want, found string }{
		{"plain", plain, "2:ana/Ana Ruiz 3:ben/Ben ", "ASCII, commas"},
		{"semicolons", strings.ReplaceAll(plain, ",", ";"), "2:ana/Ana Ruiz 3:ben/Ben ", "ASCII, semicolons"},
		{"unicode text", wide, "2:ana/Ana Ruiz 3:ben/Ben ", "UTF-16, tabs"},
		{"mark and carriage returns", "\uFEFF" + strings.ReplaceAll(plain, "\n", "\r\n"), "2:ana/Ana Ruiz 3:ben/Ben ", "UTF-8, commas"},
		{"carriage returns alone", strings.ReplaceAll(plain, "\n", "\r"), "2:ana/Ana Ruiz 3:ben/Ben ", "ASCII, commas"},
		{"separator said", "sep=;\n" + strings.ReplaceAll(plain, ",", ";"), "3:ana/Ana Ruiz 4:ben/Ben ", "ASCII, semicolons, header on line 2"},
		{"title", "Our \"people\", 2024,,\n,,\n" + plain, "4:ana/Ana Ruiz 5:ben/Ben ", "ASCII, commas, header on line 3"},
		{"empty rows and cells", strings.ReplaceAll(plain, "ben", ",,,,\n\n , ,\nben"), "2:ana/Ana Ruiz 6:ben/Ben ", "ASCII, commas"},
		{"cut rows", "LOGIN,Name,email\nben,Ben\n", "2:ben/Ben ", "ASCII, commas"},
		{"put together", plain + plain, "2:ana/Ana Ruiz 3:ben/Ben 5:ana/Ana Ruiz 6:ben/Ben ", "ASCII, commas"},
		{"what nobody sees", "id,full name\n\u202aana\u202c,Ana\u00a0Ruiz\u200b\nben,\U0001F469\u200d\U0001F4BB\x01\n",
			"2:ana/Ana Ruiz 3:ben/\U0001F469\u200d\U0001F4BB ", "UTF-8, commas"},
		{"pasted", "```csv\nid,full name\nana,\x1b[32mJo\u0308rg\x1b[0m\n```\n", "3:ana/Jörg ", "UTF-8, commas, header on line 2"},
		{"comma in a name", "id;full name\nana;Ruiz, Ana\n", "2:ana/Ruiz, Ana ", "ASCII, semicolons"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, s := readTable(t, c.text)
			if got != c.want {
				t.Fatalf("%q, want %q", got, c.want)
			}
			if s.DetectedFormat() != c.found {
				t.Errorf("found %q, want %q", s.DetectedFormat(), c.found)
			}
		})
	}
}

func TestInvalidTablesAreRejected(t *testing.T) {
	for text, message := range map[string]string{
		"":                              "the file is empty",
		"\n\n":                          "the file is empty",
		"<log><trace/></log>":           "XML",
		"id,mail\n":                     `missing column "Full name"; the file has: "id", "mail"`,
		"id;mail\n1;2\n":                `the file has: "id", "mail"`,
		"id,Name,NAME\n":                `duplicate column "Name"`,
		"id,name\nana,Ruiz, Ana\n":      "line 2 has 3 cells but the header has 2: put double quotes around values that contain a comma",
		"id,name\nana,\"Ruiz\nben,Ben":  "line 2",
		"PK\x03\x04 some packed things": "save it as CSV",
	} {
		if got, _ := readTable(t, text); !strings.Contains(got, message) {
			t.Errorf("%q: %q, want %q", text, got, message)
		}
	}
}

func TestRowLengthIsLimited(t *testing.T) {
	const start = "id,name,email\nana,Ana\n"
	longest := "ben,Ben," + strings.Repeat("x", maxTokenBytes-len("ben,Ben,")) + "\n"
	if got, _ := readTable(t, start+longest+longest); got != "2:ana/Ana 3:ben/Ben 4:ben/Ben " {
		t.Errorf("rows at the limit: %s", got)
	}
	for _, rest := range []string{"x" + longest, `ben,"` + strings.Repeat("cho,Cho\n", maxTokenBytes/4)} {
		if got, _ := readTable(t, start+rest); !strings.Contains(got, "the row after line 2 is longer than 1 MiB") {
			t.Errorf("%.10q: %s", rest, got)
		}
	}
}
