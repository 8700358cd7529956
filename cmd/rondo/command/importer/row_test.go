package importer

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
)

func TestCellParsing(t *testing.T) {
	if got := fmt.Sprint(splitList(" vip; new ,vip|\n")); got != "[new vip]" {
		t.Errorf("a list is %s", got)
	}
	for name, want := range map[string]string{"Ana Ruiz": "ana-ruiz", " José.M ": "jose.m", "日本": ""} {
		if got := slugify(name); got != want {
			t.Errorf("the id of %q is %q, want %q", name, got, want)
		}
	}
	for text, corrupted := range map[string]bool{"1.5551E+10": true, "4,91512E+12": true, "+15550111": false, "e5@example.org": false, "5551234567": false} {
		if err := checkAddress("phone", text); (err != nil) != corrupted {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// TestSpreadsheetArtifactsAreIgnored checks that formatting added by spreadsheets is not part of a value.
func TestSpreadsheetArtifactsAreIgnored(t *testing.T) {
	for cell, want := range map[string]string{"5": "5", "5.0": "5", "5,0": "5", "5.00E+00": "5", "５": "5", "5.5": "5.5", "-1": "-1", "five": "five", "1,000": "1,000", "2.000": "2.000"} {
		if got := normaliseInteger(cell); got != want {
			t.Errorf("%q is %q, want %q", cell, got, want)
		}
	}
	for _, c := range []struct {
		cells map[string]string
		sum   bool
		error bool
	}{
		{map[string]string{"id": "Total", "max open": "10"}, true, false},
		{map[string]string{"id": "total", "name": "Tom Total"}, false, false},
		{map[string]string{"max open": "10"}, false, false},
		{map[string]string{"id": "ana", "name": "#REF!"}, false, true},
	} {
		if r := (row{cells: c.cells}); r.isTotalsRow() != c.sum || (r.validate() != nil) != c.error {
			t.Errorf("%v: sum %v, %v", c.cells, r.isTotalsRow(), r.validate())
		}
	}
}

// TestRowFingerprint checks that a fingerprint ignores surrounding rows and tells identical rows apart.
func TestRowFingerprint(t *testing.T) {
	at := &columnLayout{cellIndexes: map[string][]int{"id": {0}, "name": {1}}}
	columns := []sheet.Column{{Name: "id"}, {Name: "name"}}
	one := at.extractRow(sheet.Row{Line: 2, Cells: []string{"", " Ann "}})
	moved := at.extractRow(sheet.Row{Line: 9, Cells: []string{"", "Ann"}})
	if one.computeFingerprint(columns) != moved.computeFingerprint(columns) {
		t.Error("a row that has moved is not known again")
	}
	moved.duplicates = 1
	if one.computeFingerprint(columns) == moved.computeFingerprint(columns) {
		t.Error("two equal rows are taken for one")
	}
	if shifted := at.extractRow(sheet.Row{Cells: []string{"Ann", ""}}); shifted.computeFingerprint(columns) == one.computeFingerprint(columns) {
		t.Error("columns are not told apart")
	}
}
