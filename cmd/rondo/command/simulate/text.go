package simulate

import (
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/simulate"
)

// A reportWriter prints until the first error.
type reportWriter struct {
	*cli.Printer

	err error
}

func (w *reportWriter) printLine(format string, args ...any) {
	if w.err == nil {
		w.err = w.Line(format, args...)
	}
}

// printTable prints a table and an empty line.
func (w *reportWriter) printTable(head []string, rows [][]cli.Cell) {
	if w.err == nil {
		w.err = w.Table(head, rows)
	}
	w.printLine("")
}

func (w *reportWriter) printRows(first string, head []string, rows []comparisonRow) {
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
	w.printTable(titles, cells)
}

func showComparison(out *cli.Printer, c *simulate.Comparison) error {
	const examples = 5
	w, head := &reportWriter{Printer: out}, columnHeadings(c.Columns)
	w.printLine("%s", fidelityText(c.Fidelity))
	w.printLine("%s", verdictText(c))
	w.printLine("Period: %s.", periodText(c))
	w.printLine("")
	w.printRows("", head, figureRows(c, c.Columns))
	if c.Alternative != nil {
		w.printLine("%s:", alternativeText)
		w.printRows("", head, figureRows(c, *c.Alternative)[1:])
	}
	w.printRows("AGENT", head, agentRows(c))
	if c.Columns.Draft != nil {
		w.printLine("%s", differencesText(c))
		differences := differenceRows(c)
		w.printRows("CONVERSATION", []string{"Arrived", "Unchanged", "Draft"}, differences[:min(len(differences), examples)])
	}
	w.printLine("Assumptions:")
	for _, a := range c.Assumptions {
		w.printLine("- %s", a.Text)
	}
	return w.err
}
