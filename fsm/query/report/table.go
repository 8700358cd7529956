package report

import (
	"encoding/csv"
	"fmt"
	"strings"
)

// A Table is a report in spreadsheet form. Cells are strings or numbers.
type Table struct {
	Columns []string
	Rows    [][]any
}

// CSV formats the table as RFC 4180 CSV, escaping text to prevent formula injection.
func (t Table) CSV() string {
	var b strings.Builder
	out := csv.NewWriter(&b)
	out.UseCRLF = true
	_ = out.Write(t.Columns) // writing to a builder cannot fail
	for _, row := range t.Rows {
		cells := make([]string, 0, len(row))
		for _, cell := range row {
			if text, isText := cell.(string); isText {
				cells = append(cells, escapeFormula(text))
			} else {
				cells = append(cells, fmt.Sprint(cell))
			}
		}
		_ = out.Write(cells)
	}
	out.Flush()
	return b.String()
}

// formulas lists the first characters that make a spreadsheet evaluate a cell, including
// full-width forms and whitespace that spreadsheets skip.
const formulas = "=+-@|%\t\r\n\uff1d\uff0b\uff0d\uff20"

// escapeFormula prefixes an apostrophe to a cell that would be read as a formula.
func escapeFormula(cell string) string {
	if begin := strings.TrimLeft(cell, " \u00a0\u3000\ufeff"); begin != "" && strings.ContainsRune(formulas, []rune(begin)[0]) {
		return "'" + cell
	}
	return cell
}
