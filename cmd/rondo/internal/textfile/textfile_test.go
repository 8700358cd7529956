package textfile

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

const sampleText = "who,what\nJosé,5 €\nJürgen,„so“\n"

func encodeSample(t *testing.T, encode func(string) (string, error)) string {
	t.Helper()
	out, err := encode(sampleText)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// TestEncodings checks that every encoding decodes to the same text, and that the reader names it.
func TestEncodings(t *testing.T) {
	for _, c := range []struct{ name, saved, encoding, want string }{
		{"plain", sampleText, "", "UTF-8"},
		{"with a mark", "\uFEFF" + sampleText, "", "UTF-8"},
		{"little", encodeSample(t, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String), "", "UTF-16"},
		{"big", encodeSample(t, unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().String), "", "UTF-16"},
		{"little without a mark", encodeSample(t, unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewEncoder().String), "", "UTF-16"},
		{"big without a mark", encodeSample(t, unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewEncoder().String), "", "UTF-16"},
		{"utf-32", encodeSample(t, utf32.UTF32(utf32.LittleEndian, utf32.UseBOM).NewEncoder().String), "", "UTF-32"},
		{"code page", encodeSample(t, charmap.Windows1252.NewEncoder().String), "", "Windows-1252"},
		{"named", encodeSample(t, charmap.Windows1250.NewEncoder().String), "windows-1250", "windows-1250"},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, in := range []io.Reader{strings.NewReader(c.saved), iotest.OneByteReader(strings.NewReader(c.saved))} {
				r, err := NewReader(in, c.encoding)
				if err != nil {
					t.Fatal(err)
				}
				got, err := io.ReadAll(r)
				if err != nil || string(got) != sampleText || r.Encoding != c.want {
					t.Errorf("%q (%s), %v", got, r.Encoding, err)
				}
			}
		})
	}
}

// TestLongFile checks that a long file is read in chunks, which may end anywhere.
func TestLongFile(t *testing.T) {
	long := strings.Repeat("x", 4095) + strings.Repeat("é\n", 100_000)
	latin, err := charmap.Windows1252.NewEncoder().String(long)
	if err != nil {
		t.Fatal(err)
	}
	for _, saved := range []string{long, "\uFEFF" + long, latin} {
		r, err := NewReader(strings.NewReader(saved), "")
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(r); err != nil || string(got) != long {
			t.Errorf("%d bytes of %d, %v", len(got), len(long), err)
		}
	}
}

// TestFirstNonASCIICharacterDecides has the files that detectors misread.
func TestFirstNonASCIICharacterDecides(t *testing.T) {
	padding := strings.Repeat("ana,Ana Ruiz\n", 10_000)
	for saved, want := range map[string]string{
		padding + "J\xfcrgen\n": padding + "Jürgen\n",
		padding + "Jürgen\n":    padding + "Jürgen\n",
		"name\nJos\xe9":         "name\nJosé",
		"name\n\xde\xf3r\xf0ur": "name\nÞórður",
		"\xe9 Weiß\n":           "é WeiÃŸ\n", // a later pair of bytes that is also UTF-8 changes nothing
	} {
		r, err := NewReader(strings.NewReader(saved), "")
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(r); err != nil || string(got) != want {
			t.Errorf("got %q, %v; want %q", strings.TrimPrefix(string(got), padding), err, strings.TrimPrefix(want, padding))
		}
	}
}

func TestUnreadableFilesAreRejected(t *testing.T) {
	for _, c := range []struct{ saved, encoding, says string }{
		{"a\nJosé\nJos\xe9\n", "", "line 3: the byte 0xe9 is not UTF-8"},
		{"a\nM\x81ller\n", "", "line 2: the byte 0x81 is neither"},
		{"\uFEFFa\nJos\xe9\n", "", "line 2: the byte 0xe9 is not UTF-8 (in Windows-1252 it is é)"},
		{"\x18\x042\x040\x04=\x04 \x00\x1e\x04\n\x00", "", "--encoding utf-16le"}, // Cyrillic UTF-16 without a byte order mark
		{strings.Repeat("ana\n", 6000) + "b\x00", "utf-8", "line 6001: the text contains a NUL"},
		{"PK\x03\x04...", "", "Excel workbook"},
		{"\x1f\x8b\x08", "", "gunzip"},
		{"a", "klingon", `unknown encoding "klingon"`},
	} {
		r, err := NewReader(strings.NewReader(c.saved), c.encoding)
		if err == nil {
			_, err = io.ReadAll(r)
		}
		if err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%q: %v, want %q", c.saved, err, c.says)
		}
	}
}

func TestConfigEncodingIsNotGuessed(t *testing.T) {
	for _, saved := range []string{sampleText, "\uFEFF" + sampleText, encodeSample(t, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String)} {
		if got, err := DecodeConfig([]byte(saved)); err != nil || string(got) != sampleText {
			t.Errorf("%q: %q, %v", saved, got, err)
		}
	}
	if _, err := DecodeConfig([]byte("a\nname: J\xfcrgen\n")); err == nil || !strings.Contains(err.Error(), "line 2: the byte 0xfc is not UTF-8 (in Windows-1252 it is ü)") {
		t.Errorf("a code page: %v", err)
	}
	if got, err := DecodeConfig([]byte("a\rb\r")); err != nil || string(got) != "a\nb\n" {
		t.Errorf("carriage returns alone: %q, %v", got, err)
	}
	if got := ReplaceNonBreakingSpaces([]byte("a\u00a0= 1")); string(got) != "a = 1" {
		t.Errorf("%q", got)
	}
	if got, err := DecodeConfig(nil); err != nil || len(got) != 0 {
		t.Errorf("nothing: %q, %v", got, err)
	}
}
