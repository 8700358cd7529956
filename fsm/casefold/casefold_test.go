package casefold

import (
	"hash/crc32"
	"testing"
)

func TestText(t *testing.T) {
	for text, want := range map[string]string{
		"": "", "Bad HOMBURG": "bad homburg", "MÜNCHEN": "münchen", "Straße": "strasse", "İSTANBUL": "istanbul",
		"ΟΔΟΣ": "οδοσ", "οδος": "οδοσ", "МОСКВА": "москва", "東京": "東京",
	} {
		if got := Text(text); got != want || Text(got) != got {
			t.Errorf("%q folds to %q, want %q", text, got, want)
		}
	}
}

func TestTableNeverChanges(t *testing.T) {
	if sum := crc32.ChecksumIEEE([]byte(table)); sum != 0x9d6094ae {
		t.Errorf("the table's checksum is %#x: restore the table, because old log entries are replayed with it", sum)
	}
}
