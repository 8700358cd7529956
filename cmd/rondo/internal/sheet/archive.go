package sheet

import (
	"archive/zip"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/textfile"
)

// Limits on workbooks and other ZIP files. They bound the memory and time that a small, highly
// compressed file can take.
const (
	maxArchiveBytes  = 64 << 20  // the file itself, which is held in memory
	maxUnpackedBytes = 512 << 20 // all of its parts together
	maxRatio         = 200       // unpacked size to file size
	ratioExemptBytes = 16 << 20  // maxRatio applies only above this size
	maxTables        = 256       // sheets of a workbook, or tables of a ZIP file
)

const zipMagic = "PK\x03\x04"

// A table is a sheet of a workbook or a file in a ZIP archive.
type table struct {
	name   string
	hidden bool
	open   func() (*Reader, error) // reads up to the header
}

// openArchive opens a workbook, or a ZIP file of tables as help desks send them. A nested archive
// must be a workbook.
func (o Options) openArchive(in io.Reader, columns []Column, nested bool) (*Reader, error) {
	archive, err := o.readArchive(in)
	if err != nil {
		return nil, err
	}
	var tables []table
	switch {
	case findWorkbookPart(archive, workbookPart) != nil:
		if tables, err = o.listWorksheets(archive, columns); err != nil {
			return nil, fmt.Errorf("read the workbook: %w", err)
		}
	case !nested:
		for _, f := range archive.File {
			if isTableFile(f.Name) {
				tables = append(tables, table{name: f.Name, open: func() (*Reader, error) { return o.openZipEntry(f, columns) }})
			}
		}
	}
	switch {
	case len(tables) == 0:
		return nil, errors.New("this ZIP file is not an Excel workbook (.xlsx) and contains no table: save it as CSV or .xlsx")
	case len(tables) > maxTables:
		return nil, fmt.Errorf("the file has %d sheets, but at most %d are allowed: save the sheet as its own file", len(tables), maxTables)
	}
	return o.chooseTable(tables)
}

// readArchive checks the declared sizes. Package zip fails when a part is larger than declared.
func (o Options) readArchive(in io.Reader) (*zip.Reader, error) {
	data, err := io.ReadAll(io.LimitReader(in, maxArchiveBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read the file: %w", err)
	}
	if len(data) > maxArchiveBytes {
		return nil, fmt.Errorf("the workbook or ZIP file is larger than %d MiB: save it as CSV, which has no size limit", maxArchiveBytes>>20)
	}
	archive, err := zip.NewReader(interruptibleReader{bytes.NewReader(data), o.Interrupt}, int64(len(data)))
	if err != nil {
		return nil, fmt.Errorf("the workbook or ZIP file is damaged (%w): download it again, or save it as CSV", err)
	}
	limit := uint64(min(cmp.Or(o.MaxUnpackedBytes, maxUnpackedBytes), max(ratioExemptBytes, maxRatio*len(data))))
	left := limit
	for _, f := range archive.File {
		if f.UncompressedSize64 > left {
			return nil, fmt.Errorf("%w: it unpacks to more than %d MiB, the limit for its size: save it as CSV, which has no size limit",
				ErrTooLarge, limit>>20)
		}
		left -= f.UncompressedSize64
	}
	return archive, nil
}

type interruptibleReader struct {
	in        io.ReaderAt
	interrupt func() error // may be nil
}

// ReadAt implements io.ReaderAt.
func (r interruptibleReader) ReadAt(p []byte, offset int64) (int, error) {
	if r.interrupt != nil {
		if err := r.interrupt(); err != nil {
			return 0, err
		}
	}
	return r.in.ReadAt(p, offset)
}

// openAmong opens t, and names it and the other visible tables in the Reader.
func (t table) openAmong(tables []table) (*Reader, error) {
	s, err := t.open()
	if err != nil || len(tables) == 1 && s.Sheet != "" { // a single zipped workbook has named its own sheets
		return s, err
	}
	s.Sheet, s.Sheets = t.name, nil
	for _, other := range tables {
		if !other.hidden {
			s.Sheets = append(s.Sheets, other.name)
		}
	}
	return s, nil
}

func isTableFile(name string) bool {
	return slices.Contains([]string{".csv", ".tsv", ".xlsx"}, strings.ToLower(path.Ext(name))) && !strings.HasPrefix(path.Base(name), ".")
}

func (o Options) openZipEntry(f *zip.File, columns []Column) (*Reader, error) {
	in, err := f.Open()
	if err != nil {
		return nil, fmt.Errorf("unpack %q: %w", f.Name, err)
	}
	if o.Sheet == f.Name {
		o.Sheet = ""
	}
	return o.open(in, columns, true)
}

// chooseTable opens the table that o names, or else the only one that has the requested columns. It
// never guesses between two, because a sheet of customers also has the columns of agents.
func (o Options) chooseTable(tables []table) (*Reader, error) {
	var all, matching []string
	var best *Reader
	var failed error
	for _, t := range tables {
		all = append(all, t.name)
		if o.Sheet != "" && (NormalizeName(t.name) == NormalizeName(o.Sheet) || len(tables) == 1 && isTableFile(t.name)) {
			return t.openAmong(tables)
		}
	}
	if o.Sheet != "" {
		return nil, fmt.Errorf("no sheet %q; the file has: %s", o.Sheet, quoteNames(all))
	}
	for _, t := range tables {
		if t.hidden {
			continue
		}
		s, err := t.openAmong(tables)
		switch {
		case errors.Is(err, textfile.ErrNUL): // it may be the table that is meant
			return nil, fmt.Errorf("%s: %w. To read another file, name it with --sheet", t.name, err)
		case err != nil && failed == nil:
			failed = err
		case err != nil:
		case s.countMatchedColumns() > 0 && o.PreferredSheet != "" && NormalizeName(t.name) == NormalizeName(o.PreferredSheet):
			return s, nil
		case best == nil || min(s.countMatchedColumns(), 2) > min(best.countMatchedColumns(), 2): // a single match may be a cover sheet's label
			best, matching = s, []string{t.name}
		case s.countMatchedColumns() > 0 && min(s.countMatchedColumns(), 2) == min(best.countMatchedColumns(), 2):
			matching = append(matching, t.name)
		}
	}
	switch {
	case len(matching) > 1 && !o.ChooseFirst:
		return nil, fmt.Errorf("several sheets have the columns (%s): choose one with --sheet", quoteNames(matching))
	case failed != nil && (best == nil || best.countMatchedColumns() == 0):
		return nil, failed
	case best == nil:
		return nil, fmt.Errorf("all sheets are hidden (%s): choose one with --sheet", quoteNames(all))
	}
	return best, nil
}

// countMatchedColumns returns the number of requested columns that the table has.
func (s *Reader) countMatchedColumns() (n int) {
	for _, at := range s.ColumnIndexes {
		if at >= 0 {
			n++
		}
	}
	return n
}
