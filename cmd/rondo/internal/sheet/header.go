package sheet

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// separators names each separator. They are tried in the order of candidates.
var separators = map[rune]struct{ one, many string }{
	',': {"comma", "commas"}, ';': {"semicolon", "semicolons"}, '\t': {"tab", "tabs"}, '|': {"bar", "bars"},
}

var candidates = []rune{',', ';', '\t', '|'}

// rowsAbove is the maximum number of rows, such as titles, above the header.
const rowsAbove = 30

// A place is a candidate position of the header.
type place struct {
	separator rune
	above     int // rows before it
	wanted    int // score of the matched columns; required columns weigh most
	cells     int
}

// said matches the "sep=" line with which a spreadsheet declares its separator.
var said = regexp.MustCompile(`^"?(?i:sep)=(.)"?\r?\n`)

// search returns the row and separator that match the most columns. On a tie, the first row with
// more than one cell wins.
func search(head []byte, columns []Column) place {
	try := candidates
	if found := said.FindSubmatch(head); found != nil {
		if r := rune(found[1][0]); slices.Contains(candidates, r) {
			try = []rune{r}
		}
	}
	best := place{separator: try[0], wanted: -1}
	for _, separator := range try {
		rows := rowsOf(bytes.NewReader(head), separator)
		widthAbove := 0
		for above := range rowsAbove + 1 {
			row, err := rows.Read()
			if errors.Is(err, io.EOF) {
				break
			}
			if p := (place{separator, above, score(row, widthAbove, columns), len(row)}); p.beats(best) {
				best = p
			}
			widthAbove = filled(row)
		}
	}
	return best
}

func (p place) beats(best place) bool {
	return p.wanted > best.wanted || p.wanted == best.wanted && p.cells > 1 && best.cells <= 1
}

// score rates a row as the header. widthAbove is the number of filled cells in the row above.
//
// A value such as User can equal a column name. A row therefore scores 0 if it holds an email
// address, or if it continues a table and only a cell or two of it are column names.
func score(row []string, widthAbove int, columns []Column) (n int) {
	matched := 0
	for _, c := range columns {
		if at, _ := find(row, c); at >= 0 {
			if matched, n = matched+1, n+1; !c.Optional {
				n += 999
			}
		}
	}
	width := filled(row)
	if slices.ContainsFunc(row, emailAddress.MatchString) || widthAbove >= width && matched <= 2 && 2*matched <= width {
		return 0
	}
	return n
}

var emailAddress = regexp.MustCompile(`^\s*[^@\s,;|]+@[^@\s,;|]+\.[^@\s,;|]+\s*$`)

func filled(row []string) (n int) {
	for _, cell := range row {
		if strings.TrimSpace(cell) != "" {
			n++
		}
	}
	return n
}

// locate returns the index of each column in header.
func locate(header []string, columns []Column) ([]int, error) {
	places := make([]int, len(columns))
	for i, c := range columns {
		at, err := find(header, c)
		if err != nil {
			return nil, err
		}
		if at < 0 && !c.Optional {
			missing := fmt.Sprintf("missing column %q", c.Name)
			if c.Flag != "" {
				missing += ": use " + c.Flag
			}
			return nil, fmt.Errorf("%s; the file has: %s", missing, quoted(header))
		}
		places[i] = at
	}
	return places, nil
}

// find returns the index of column c, or -1 if it is missing. A duplicate is an error.
func find(header []string, c Column) (int, error) {
	for _, name := range append([]string{c.Name}, c.Known...) {
		for _, same := range []func(string) bool{
			func(other string) bool { return strings.TrimSpace(other) == name },
			func(other string) bool { return Plain(other) == Plain(name) && Plain(name) != "" },
		} {
			at := slices.IndexFunc(header, same)
			if at < 0 {
				continue
			}
			if slices.ContainsFunc(header[at+1:], same) {
				return at, fmt.Errorf("duplicate column %q: rename all but one", header[at])
			}
			return at, nil
		}
	}
	return -1, nil
}

// Plain returns the letters and digits of a name in lower case: "Case ID" and
// "case_id" are the same name.
func Plain(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, norm.NFC.String(name))
}

func quoted(names []string) string {
	const most = 20
	list := make([]string, 0, len(names))
	for _, name := range names {
		if len(list) == most {
			list = append(list, fmt.Sprintf("and %d more", len(names)-most))
			break
		}
		list = append(list, fmt.Sprintf("%.40q", name))
	}
	return strings.Join(list, ", ")
}
