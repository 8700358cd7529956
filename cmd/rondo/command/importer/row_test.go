package importer

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/sheet"
)

func TestCells(t *testing.T) {
	if got := fmt.Sprint(list(" vip; new ,vip|\n")); got != "[new vip]" {
		t.Errorf("a list is %s", got)
	}
	for name, want := range map[string]string{"Ana Ruiz": "ana-ruiz", " José.M ": "jose.m", "日本": ""} {
		if got := slug(name); got != want {
			t.Errorf("the id of %q is %q, want %q", name, got, want)
		}
	}
	for text, spoilt := range map[string]bool{"1.5551E+10": true, "4,91512E+12": true, "+15550111": false, "e5@example.org": false, "5551234567": false} {
		if err := checkAddress("phone", text); (err != nil) != spoilt {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// What spreadsheets write besides values is no value.
func TestSpreadsheetLeftovers(t *testing.T) {
	for cell, want := range map[string]string{"5": "5", "5.0": "5", "5,0": "5", "5.00E+00": "5", "５": "5", "5.5": "5.5", "-1": "-1", "five": "five", "1,000": "1,000", "2.000": "2.000"} {
		if got := whole(cell); got != want {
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
		if r := (row{cells: c.cells}); r.sum() != c.sum || (r.check() != nil) != c.error {
			t.Errorf("%v: sum %v, %v", c.cells, r.sum(), r.check())
		}
	}
}

// A row is known again whatever stands around it, and told from one that says the same.
func TestFingerprint(t *testing.T) {
	at := &layout{places: map[string][]int{"id": {0}, "name": {1}}}
	columns := []sheet.Column{{Name: "id"}, {Name: "name"}}
	one := at.row(sheet.Row{Line: 2, Cells: []string{"", " Ann "}})
	moved := at.row(sheet.Row{Line: 9, Cells: []string{"", "Ann"}})
	if one.print(columns) != moved.print(columns) {
		t.Error("a row that has moved is not known again")
	}
	moved.again = 1
	if one.print(columns) == moved.print(columns) {
		t.Error("two equal rows are taken for one")
	}
	if shifted := at.row(sheet.Row{Cells: []string{"Ann", ""}}); shifted.print(columns) == one.print(columns) {
		t.Error("columns are not told apart")
	}
}
