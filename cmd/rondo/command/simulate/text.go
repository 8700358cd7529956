package simulate

import (
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/simulate"
)

// A writer prints until the first error.
type writer struct {
	*cli.Printer

	err error
}

func (w *writer) line(format string, args ...any) {
	if w.err == nil {
		w.err = w.Line(format, args...)
	}
}

// table prints a table and an empty line.
func (w *writer) table(head []string, rows [][]cli.Cell) {
	if w.err == nil {
		w.err = w.Table(head, rows)
	}
	w.line("")
}

func (w *writer) rows(first string, head []string, rows []row) {
	if len(rows) == 0 {
		return
	}
	var cells [][]cli.Cell
	for _, r := range rows {
		line := []cli.Cell{{Text: r.Label}}
		for _, text := range r.Cells {
			line = append(line, cli.Cell{Text: text})
		}
		line[len(line)-1].Colour = map[int]cli.Colour{1: cli.Green, -1: cli.Red}[r.Change]
		cells = append(cells, line)
	}
	titles := []string{first}
	for _, title := range head {
		titles = append(titles, strings.ToUpper(title))
	}
	w.table(titles, cells)
}

func showComparison(out *cli.Printer, c *simulate.Comparison) error {
	const examples = 5
	w, head := &writer{Printer: out}, headings(c.Columns)
	w.line("%s", fidelityText(c.Fidelity))
	w.line("%s", verdictText(c))
	w.line("Period: %s.", periodText(c))
	w.line("")
	w.rows("", head, figureRows(c, c.Columns))
	if c.Alternative != nil {
		w.line("%s:", alternativeText)
		w.rows("", head, figureRows(c, *c.Alternative)[1:])
	}
	w.rows("AGENT", head, agentRows(c))
	if c.Columns.Draft != nil {
		w.line("%s", differencesText(c))
		differences := differenceRows(c)
		w.rows("CONVERSATION", []string{"Arrived", "Unchanged", "Draft"}, differences[:min(len(differences), examples)])
	}
	w.line("Assumptions:")
	for _, a := range c.Assumptions {
		w.line("- %s", a.Text)
	}
	return w.err
}
