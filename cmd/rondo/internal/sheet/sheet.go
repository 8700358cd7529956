package sheet

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"golang.org/x/text/transform"

	"github.com/rondohq/rondo/cmd/rondo/internal/textfile"
)

// lookAhead is the number of bytes examined to detect the separator and header.
const lookAhead = 1 << 16

// A Column describes a column to read.
type Column struct {
	Name     string   // preferred name
	Aliases  []string // alternative names, most likely first
	Optional bool     // the column may be missing
	Flag     string   // flag to suggest if the column is missing; may be ""

	MayRepeat bool // the first of several equal headers is taken
}

// A Reader reads the rows below the header. It is not safe for concurrent use.
type Reader struct {
	Header        []string // all column names, as in the file
	ColumnIndexes []int    // index of each requested column; -1 if it is missing

	Sheet  string   // "" in a text file
	Sheets []string // the visible ones

	read      func() (Row, error) // returns the next row as it is in the file
	format    func() string
	separator rune // 0 in a workbook
	line      int  // line number of the header
	row       []string

	lacksLineBreak          bool // in the row that was read last
	hasFullRow, hasShortRow bool
}

// A Row is one row of a table. Cells is valid until the next call to Next.
type Row struct {
	Line  int // in the file, counted from 1
	Cells []string

	// SeemsCutOff marks a last row that lacks its line break and cells that all other rows have.
	SeemsCutOff bool
}

// Options say how to read a file.
type Options struct {
	Encoding       string // passed to textfile.NewReader; "" means detect it
	Sheet          string // the sheet of a workbook, or file of a ZIP archive; "" means the one that has the columns
	PreferredSheet string // the sheet to take if several have the columns; may be ""

	// ChooseFirst takes the first of several fitting sheets or headers, for a caller that lets the user change the choice.
	ChooseFirst bool

	MaxUnpackedBytes int          // lowers the limit of a workbook or ZIP file; 0 keeps it
	MaxColumns       int          // 0 means no limit
	Interrupt        func() error // an error from it ends the unpacking; may be nil
}

// ErrTooLarge is wrapped by the errors about the unpacked size and the number of columns.
var ErrTooLarge = errors.New("the file is too large")

// An ExtraCellsError reports a row that is wider than the header.
type ExtraCellsError struct {
	Line int

	cells, headers int
	separator      rune
}

func (e *ExtraCellsError) Error() string {
	return fmt.Sprintf("line %d has %d cells but the header has %d: put double quotes around values that contain a %s",
		e.Line, e.cells, e.headers, separators[e.separator].one)
}

// Open locates the header of a delimited text file, a workbook or a ZIP file of either.
func (o Options) Open(r io.Reader, columns []Column) (*Reader, error) {
	return o.open(r, columns, false)
}

func (o Options) open(r io.Reader, columns []Column, nested bool) (*Reader, error) {
	in := bufio.NewReader(r)
	magic, err := in.Peek(len(zipMagic))
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return nil, fmt.Errorf("read the file: %w", err)
	case string(magic) == zipMagic:
		return o.openArchive(in, columns, nested)
	case o.Sheet != "":
		return nil, errors.New("this is a text file, which has no sheets: omit --sheet")
	}
	return o.openText(in, columns)
}

func (o Options) openText(r io.Reader, columns []Column) (*Reader, error) {
	text, err := textfile.NewReader(r, o.Encoding)
	if err != nil {
		return nil, err
	}
	in, head, err := peekText(text)
	if err != nil {
		return nil, err
	}
	if len(bytes.TrimSpace(head)) == 0 {
		return nil, errors.New("the file is empty: it needs a header row with the column names")
	}
	if bytes.HasPrefix(bytes.TrimSpace(head), []byte("<")) {
		return nil, errors.New("this is XML or HTML, not a table: save it as CSV")
	}
	found := findHeader(head, columns)
	limited := &rowLimiter{in: in, end: maxTokenBytes}
	rows := newCSVReader(limited, found.separator)
	for range found.rowsAbove {
		_, _ = rows.Read() // title rows need not be valid CSV
	}
	s := &Reader{separator: found.separator, format: func() string { return text.Encoding + ", " + separators[found.separator].many }}
	line := 0
	s.read = func() (Row, error) {
		start := rows.InputOffset()
		limited.beginRow(start)
		cells, err := rows.Read()
		if limited.exceeded {
			return Row{}, fmt.Errorf("the row after line %d is longer than %d MiB: check for an unclosed double quote", line, maxTokenBytes>>20)
		}
		if syntax, isSyntax := errors.AsType[*csv.ParseError](err); isSyntax && errors.Is(err, csv.ErrBareQuote) {
			if cells := parseWithBareQuotes(limited.row[:rows.InputOffset()-start], found.separator); cells != nil {
				line = syntax.StartLine
				return Row{Line: line, Cells: cells}, nil
			}
		}
		if err != nil {
			return Row{}, err
		}
		line, _ = rows.FieldPos(0)
		s.lacksLineBreak = limited.row[rows.InputOffset()-start-1] != '\n'
		return Row{Line: line, Cells: cells}, nil
	}
	header, err := s.read()
	if err != nil {
		return nil, fmt.Errorf("read the header: %w", err)
	}
	return s, s.setHeader(header, columns, o)
}

// parseWithBareQuotes parses a row with a cell such as Robert "Bob" Lee, which a spreadsheet copies without escaping.
// It returns nil if a quote may have been meant to enclose a cell.
func parseWithBareQuotes(text []byte, separator rune) []string {
	rows := newCSVReader(bytes.NewReader(text), separator)
	rows.LazyQuotes = true
	cells, err := rows.Read()
	isAmbiguous := func(cell string) bool {
		return strings.Count(cell, `"`)%2 == 1 || strings.HasPrefix(strings.TrimSpace(cell), `"`) || strings.HasSuffix(cell, "\n")
	}
	if err != nil || slices.ContainsFunc(cells, isAmbiguous) {
		return nil
	}
	return cells
}

// A rowLimiter fails reads beyond the offset end, because encoding/csv holds a whole row in memory.
type rowLimiter struct {
	in          io.Reader
	offset, end int64
	exceeded    bool
	row         []byte // what has been read since the start of the row
}

func (r *rowLimiter) beginRow(start int64) {
	r.row = r.row[len(r.row)-int(r.offset-start):]
	r.end = start + maxTokenBytes
}

// Read implements io.Reader.
func (r *rowLimiter) Read(p []byte) (int, error) {
	if r.offset > r.end {
		r.exceeded = true
		return 0, errTooLong
	}
	n, err := r.in.Read(p[:min(int64(len(p)), r.end+1-r.offset)])
	r.offset += int64(n)
	r.row = append(r.row, p[:n]...)
	return n, err
}

func (s *Reader) setHeader(header Row, columns []Column, o Options) (err error) {
	if o.MaxColumns > 0 && len(header.Cells) > o.MaxColumns {
		return fmt.Errorf("%w: it has more than %d columns", ErrTooLarge, o.MaxColumns)
	}
	s.line = header.Line
	for _, name := range header.Cells {
		s.Header = append(s.Header, strings.TrimSpace(cleanCell(name)))
	}
	if at := slices.IndexFunc(s.Header, emailAddress.MatchString); at >= 0 {
		return fmt.Errorf("line %d is not a header, because column %d holds an email address: add a first row with the column names", s.line, at+1)
	}
	s.ColumnIndexes, err = locateColumns(s.Header, columns, o.ChooseFirst)
	return err
}

// peekText returns a reader for text and its first bytes, converting CR line endings to LF.
func peekText(text io.Reader) (*bufio.Reader, []byte, error) {
	in := bufio.NewReaderSize(text, lookAhead)
	head, err := in.Peek(lookAhead)
	if err == nil || errors.Is(err, io.EOF) {
		if bytes.IndexByte(head, '\r') < 0 || bytes.IndexByte(head, '\n') >= 0 {
			return in, head, nil
		}
		in = bufio.NewReaderSize(transform.NewReader(in, crToLF{}), lookAhead)
		head, err = in.Peek(lookAhead)
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return in, head, err
}

// crToLF converts the CR line endings of classic Mac OS files to LF.
type crToLF struct{ transform.NopResetter }

// Transform implements transform.Transformer.
func (crToLF) Transform(dst, src []byte, _ bool) (nDst, nSrc int, err error) {
	n := copy(dst, src)
	for i, b := range dst[:n] {
		if b == '\r' {
			dst[i] = '\n'
		}
	}
	if n < len(src) {
		err = transform.ErrShortDst
	}
	return n, n, err
}

func newCSVReader(in io.Reader, separator rune) *csv.Reader {
	rows := csv.NewReader(in)
	rows.Comma, rows.FieldsPerRecord, rows.ReuseRecord = separator, -1, true
	return rows
}

// Next returns the next non-empty row, padded to the width of the header, or io.EOF. Other
// errors include the line number.
func (s *Reader) Next() (Row, error) {
	for {
		next, err := s.read()
		if err != nil {
			return Row{}, err
		}
		line, row := next.Line, next.Cells
		last := len(row) - 1
		for last >= 0 && strings.TrimSpace(row[last]) == "" {
			last--
		}
		if last < 0 || slices.Equal(row, s.Header) { // concatenated files repeat the header
			continue
		}
		if last == 0 && row[0] == "```" { // the end of a table that was pasted from Markdown
			continue
		}
		if last >= len(s.Header) {
			return Row{}, &ExtraCellsError{line, last + 1, len(s.Header), s.separator}
		}
		// Spreadsheets omit trailing empty cells.
		s.row = s.row[:0]
		for _, cell := range row[:min(len(row), len(s.Header))] {
			s.row = append(s.row, cleanCell(cell))
		}
		for len(s.row) < len(s.Header) {
			s.row = append(s.row, "")
		}
		isShort := len(row) < len(s.Header)
		seemsCutOff := isShort && s.lacksLineBreak && s.hasFullRow && !s.hasShortRow
		s.hasFullRow = s.hasFullRow || !isShort
		s.hasShortRow = s.hasShortRow || isShort
		return Row{Line: line, Cells: s.row, SeemsCutOff: seemsCutOff}, nil
	}
}

// DetectedFormat describes the detected format, such as "UTF-16, tabs". The result is final only after
// the whole file has been read.
func (s *Reader) DetectedFormat() string {
	message := s.format()
	if s.line > 1 {
		message += fmt.Sprintf(", header on line %d", s.line)
	}
	return message
}
