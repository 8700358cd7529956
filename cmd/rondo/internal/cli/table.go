package cli

import (
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/width"
)

// A Colour is an ANSI escape sequence that styles a cell.
type Colour string

// The supported colours.
const (
	Plain  Colour = ""
	Green  Colour = "\x1b[32m"
	Yellow Colour = "\x1b[33m"
	Red    Colour = "\x1b[31m"
	Dim    Colour = "\x1b[2m"
	Bold   Colour = "\x1b[1m"

	reset = "\x1b[0m"
)

// A Cell is one field of a table.
type Cell struct {
	Text   string
	Colour Colour
}

const (
	columnGap      = 2 // spaces between columns
	minColumnWidth = 8 // minimum width of a truncated column
	ellipsis       = "…"
)

// WriteTable writes a header and rows, aligned by display width. It truncates the widest columns
// first to fit a terminal that is columns wide; 0 disables truncation.
func WriteTable(out io.Writer, header []string, rows [][]Cell, columns int, coloured bool) error {
	widths := make([]int, len(header))
	for i, h := range header {
		widths[i] = textWidth(h)
	}
	for _, row := range rows {
		for i, cell := range row {
			row[i].Text = printableLine(cell.Text)
			widths[i] = max(widths[i], textWidth(row[i].Text))
		}
	}
	if columns > 0 {
		shrinkColumns(widths, columns)
	}
	var b strings.Builder
	titles := make([]Cell, len(header))
	for i, h := range header {
		titles[i] = Cell{h, Dim}
	}
	if len(strings.Join(header, "")) > 0 {
		writeRow(&b, titles, widths, coloured)
	}
	for _, row := range rows {
		writeRow(&b, row, widths, coloured)
	}
	if _, err := io.WriteString(out, b.String()); err != nil {
		return fmt.Errorf("write the table: %w", err)
	}
	return nil
}

// shrinkColumns narrows the widest column until the table fits, but not below minColumnWidth.
func shrinkColumns(widths []int, columns int) {
	total := columnGap * (len(widths) - 1)
	for _, w := range widths {
		total += w
	}
	for total > columns {
		widest := 0
		for i, w := range widths {
			if w > widths[widest] {
				widest = i
			}
		}
		if widths[widest] <= minColumnWidth {
			return
		}
		widths[widest]--
		total--
	}
}

func writeRow(b *strings.Builder, row []Cell, widths []int, coloured bool) {
	for len(row) > 1 && row[len(row)-1].Text == "" {
		row = row[:len(row)-1] // avoid trailing spaces
	}
	for i, cell := range row {
		text := Truncate(cell.Text, widths[i])
		if coloured && cell.Colour != Plain {
			b.WriteString(string(cell.Colour) + text + reset)
		} else {
			b.WriteString(text)
		}
		if i < len(row)-1 {
			b.WriteString(strings.Repeat(" ", widths[i]-textWidth(text)+columnGap))
		}
	}
	b.WriteByte('\n')
}

// Truncate shortens s to a number of terminal columns, including a final ellipsis.
func Truncate(s string, columns int) string {
	if textWidth(s) <= columns {
		return s
	}
	var b strings.Builder
	left := columns - 1
	for _, r := range s {
		if left -= runeWidth(r); left < 0 {
			break
		}
		b.WriteRune(r)
	}
	return b.String() + ellipsis
}

func textWidth(s string) int {
	if len(s) == utf8.RuneCountInString(s) {
		return len(s)
	}
	n := 0
	for _, r := range s {
		n += runeWidth(r)
	}
	return n
}

// runeWidth returns the display width of r in terminal columns.
func runeWidth(r rune) int {
	if unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf) {
		return 0
	}
	switch width.LookupRune(r).Kind() {
	case width.EastAsianWide, width.EastAsianFullwidth:
		return 2
	}
	return 1
}
