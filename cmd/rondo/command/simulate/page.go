package simulate

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"

	"github.com/dustin/go-humanize"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/simulate"
)

//go:embed page.html
var pageSource string

// A bar is one value of a chart.
type bar struct {
	Percent float64 // of the chart's largest value
	Text    string
}

type barGroup struct {
	Label string
	Bars  []bar // one per column
}

type pageTable struct {
	First string
	Head  []string
	Rows  []comparisonRow
}

var waitClasses = []string{"At once", "Up to 1m", "Up to 5m", "Up to 15m", "Up to 1h", "Up to 4h", "Longer", "Not assigned"}

// writeHTMLReport writes one HTML page that loads nothing else and has no scripts.
func writeHTMLReport(out io.Writer, c *simulate.Comparison, plan *manifest.Plan) error {
	head := columnHeadings(c.Columns)
	page := map[string]any{
		"Result": c, "Steps": plan.Steps, "Fidelity": fidelityText(c.Fidelity), "Verdict": verdictText(c), "Period": periodText(c), "Head": head,
		"Figures": pageTable{"Figure", head, figureRows(c, c.Columns)}, "AlternativeText": alternativeText, "DifferencesText": differencesText(c),
		"Differences": pageTable{"Conversation", []string{"Arrived", "Unchanged", "Draft"}, differenceRows(c)},
	}
	if c.Alternative != nil {
		page["Alternative"] = pageTable{"Figure", head, figureRows(c, *c.Alternative)[1:]}
	}
	var names []string
	for _, a := range c.Agents {
		names = append(names, a.Name)
	}
	page["Waits"] = buildBarChart(waitClasses, len(head), func(class, column int) int { return figuresByColumn(c.Columns)[column].Distribution[class] })
	page["Agents"] = buildBarChart(names, len(head), func(i, column int) int {
		return []int{c.Agents[i].Actual, c.Agents[i].Unchanged, c.Agents[i].Draft}[column]
	})
	t, err := template.New("page").Funcs(template.FuncMap{"dotted": cli.DottedPath}).Parse(pageSource)
	if err == nil {
		err = t.Execute(out, page)
	}
	if err != nil {
		return fmt.Errorf("write the page: %w", err)
	}
	return nil
}

func buildBarChart(labels []string, columns int, value func(group, column int) int) (groups []barGroup) {
	values := []int{1}
	for i := range len(labels) * columns {
		values = append(values, value(i/columns, i%columns))
	}
	limit := float64(slices.Max(values))
	for i, label := range labels {
		group := barGroup{Label: label}
		for column := range columns {
			group.Bars = append(group.Bars, bar{100 * float64(value(i, column)) / limit, humanize.Comma(int64(value(i, column)))})
		}
		groups = append(groups, group)
	}
	return groups
}
