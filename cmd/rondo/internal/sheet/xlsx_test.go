package sheet

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// dumpRows returns all rows of a file, or the first error.
func dumpRows(o Options, file []byte) string {
	s, err := o.Open(bytes.NewReader(file), peopleColumns)
	var b strings.Builder
	for err == nil {
		var row Row
		if row, err = s.Next(); err == nil {
			fmt.Fprintf(&b, "%d:%s\n", row.Line, strings.Join(row.Cells, "|"))
		}
	}
	if !errors.Is(err, io.EOF) {
		return err.Error()
	}
	return b.String()
}

func readFixture(t *testing.T, name string) []byte {
	t.Helper()
	file, err := os.ReadFile("testdata/" + name + ".xlsx")
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// buildZip returns a ZIP file of alternating names and contents.
func buildZip(t *testing.T, parts ...string) []byte {
	t.Helper()
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for i := 0; i < len(parts); i += 2 {
		f, err := w.Create(parts[i])
		if err == nil {
			_, err = io.WriteString(f, parts[i+1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestWorkbooksOfOtherPrograms(t *testing.T) {
	const want = "4:101|Ana Ruiz|ana@example.org|+12025550101|2024-02-29|true\n5:102|Jörg & <Co>||03012345678|2024-03-01 09:30:00|false\n6:103|Cleo||4.915123456789012E+16||\n"
	for _, c := range []struct {
		file    string
		options Options
		want    string
	}{
		{"openpyxl", Options{}, want},
		{"openpyxl", Options{Sheet: "old"}, "2:1|Hidden||||\n"},
		{"openpyxl", Options{Sheet: "New"}, `no sheet "New"; the file has: "Summary", "People", "Old"`},
		{"xlsxwriter_inline", Options{}, want},
		{"xlsxwriter_shared", Options{PreferredSheet: "people"}, want},
		{"xlsxwriter_shared", Options{}, `several sheets have the columns ("People", "Leads"): choose one with --sheet`},
	} {
		if got := dumpRows(c.options, readFixture(t, c.file)); got != c.want {
			t.Errorf("%s %+v:\n%s\nwant:\n%s", c.file, c.options, got, c.want)
		}
	}
	withNUL := buildZip(t, "a.csv", "id,name\n1,Ann\x00\n", "b.csv", "id,name\n2,Acme\n")
	if got := dumpRows(Options{}, withNUL); !strings.Contains(got, "a.csv: line 2: the text contains a NUL") {
		t.Errorf("a ZIP file with an unreadable table: %s", got)
	}
	if got := dumpRows(Options{}, buildZip(t, "export.xlsx", string(readFixture(t, "openpyxl")))); got != want {
		t.Errorf("a zipped workbook: %s", got)
	}
	if got := dumpRows(Options{}, buildZip(t, "summary.csv", "Exported,today\n", "all.csv", "id,name\nana,Ana\n")); got != "2:ana|Ana\n" {
		t.Errorf("a zipped CSV file: %s", got)
	}
}

func TestDamagedAndOversizedWorkbooks(t *testing.T) {
	const header = `<sheetData><row><c t="str"><v>id</v></c><c t="str"><v>name</v></c></row>`
	workbook := func(sheet string) []byte {
		return buildZip(t, workbookPart, `<workbook><sheet name="S" r:id="1"/></workbook>`,
			relationsPart, `<Relationships><Relationship Id="1" Type="x/worksheet" Target="s.xml"/></Relationships>`, "xl/s.xml", sheet)
	}
	var bomb bytes.Buffer
	w := zip.NewWriter(&bomb)
	if _, err := w.CreateRaw(&zip.FileHeader{Name: workbookPart, UncompressedSize64: ratioExemptBytes + 1}); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	for message, file := range map[string][]byte{
		"unpacks to more than 16 MiB": bomb.Bytes(),
		"is damaged":                  readFixture(t, "openpyxl")[:2000],
		"contains no table":           buildZip(t, "content.xml", "<a/>"),
		"cut off after line 1":        workbook(header),
		"longer than 1 MiB":           workbook(header + `<row><c><v>` + strings.Repeat("1", 2*maxTokenBytes)),
		"illegal character code":      workbook(header + "<row><c><v>\v</v></c></row></sheetData>"),
		"2:1.23456789012345E+15|":     workbook(header + `<row><c><v>1234567890123450</v></c></row></sheetData>`),
		"at most 16384 columns":       workbook(header + `<row><c r="ZZZZZZZZZZZZZZZZ2"><v>1</v></c></row>`),
		"at most 1048576 rows":        workbook(header + `<row r="1048577">`),
		`string "7" is missing`:       workbook(header + `<row><c t="s"><v>7</v></c></row>`),
		"2:1|山田\n":                    workbook(header + `<row><c><v>1</v></c><c t="inlineStr"><is><t>山_x7530_</t><rPh><t>ヤマダ</t></rPh></is></c></row></sheetData>`),
	} {
		if got := dumpRows(Options{}, file); !strings.Contains(got, message) {
			t.Errorf("got %.200q, want %q", got, message)
		}
	}
}

func TestArchiveLimits(t *testing.T) {
	tier.Require(t, tier.CI)
	// declaring returns a ZIP file of about size bytes that claims to unpack to unpacked bytes.
	declaring := func(size int, unpacked uint64) []byte {
		var b bytes.Buffer
		w := zip.NewWriter(&b)
		f, err := w.CreateRaw(&zip.FileHeader{Name: "a.bin", CompressedSize64: uint64(size), UncompressedSize64: unpacked})
		if err == nil {
			_, err = f.Write(make([]byte, size))
		}
		if err = errors.Join(err, w.Close()); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	const cell = `<c t="str"><v>%s</v></c>`
	workbook := func(sheets int, row string) []byte {
		return buildZip(t, workbookPart, `<workbook><sheet name="S" r:id="1"/>`+strings.Repeat(`<sheet name="H" state="hidden" r:id="1"/>`, sheets-1)+`</workbook>`,
			relationsPart, `<Relationships><Relationship Id="1" Type="x/worksheet" Target="s.xml"/></Relationships>`,
			"xl/s.xml", fmt.Sprintf(`<sheetData><row>`+cell+cell+`</row><row>%s</row></sheetData>`, "id", "name", row))
	}
	for message, file := range map[string][]byte{
		"larger than 64 MiB":           append([]byte(zipMagic), make([]byte, maxArchiveBytes)...),
		"contains no table":            declaring(1<<20, 200<<20),
		"unpacks to more than 200 MiB": declaring(1<<20, 201<<20),
		"unpacks to more than 512 MiB": declaring(3<<20, maxUnpackedBytes+1),
		"2:ana|":                       workbook(maxTables, fmt.Sprintf(cell, "ana")),
		"has 257 sheets":               workbook(maxTables+1, ""),
		"is too large":                 buildZip(t, workbookPart, "", relationsPart, strings.Repeat("<Relationship/>", maxListEntries+1)),
		"row is longer than 1 MiB":     workbook(1, strings.Repeat(fmt.Sprintf(cell, strings.Repeat("x", 600<<10)), 2)),
	} {
		if got := dumpRows(Options{}, file); !strings.Contains(got, message) {
			t.Errorf("got %.200q, want %q", got, message)
		}
	}
}

func TestSharedStringLimit(t *testing.T) {
	tier.Require(t, tier.CI)
	archive, err := (Options{}).readArchive(bytes.NewReader(buildZip(t, "s.xml", "<sst><si><t>a</t></si></sst>")))
	if err != nil {
		t.Fatal(err)
	}
	book := &workbook{sharedStrings: make([]string, maxSharedStrings-1, maxSharedStrings+1)}
	if err := book.readSharedStrings(archive, "s.xml"); err != nil {
		t.Errorf("the last value within the limit: %v", err)
	}
	if err := book.readSharedStrings(archive, "s.xml"); err == nil || !strings.Contains(err.Error(), "distinct values") {
		t.Errorf("the first value above the limit: %v", err)
	}
}
