package report

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

type overviewReport struct {
	Teams []struct {
		Team                                       string
		Waiting, Overdue, Members, Available, Open int
		LongestWait                                int          `json:"longest_wait_seconds"`
		LoadPercent                                *int         `json:"load_percent"`
		Level                                      serviceLevel `json:"service_level"`
		Trouble                                    []string
	}
}

func showOverview(p *cli.Printer, raw []byte) error {
	var r overviewReport
	if err := decodeReport(raw, &r); err != nil {
		return err
	}
	var rows [][]cli.Cell
	for _, t := range r.Teams {
		longest, load := "-", "-"
		if t.Waiting > 0 {
			longest = formatDuration(&t.LongestWait)
		}
		if t.LoadPercent != nil {
			load = fmt.Sprintf("%d%%", *t.LoadPercent)
		}
		rows = append(rows, toCells(cmp.Or(t.Team, "no team"), t.Waiting, longest, t.Overdue, fmt.Sprintf("%d of %d", t.Available, t.Members),
			t.Open, load, t.Level, cmp.Or(strings.Join(t.Trouble, ", "), "-")))
	}
	columns := []string{"TEAM", "UNASSIGNED", "LONGEST WAIT", "OVERDUE", "AVAILABLE", "ASSIGNED", "LOAD", "SERVICE LEVEL TODAY", "TROUBLE"}
	return p.Table(columns, rows)
}

func showProblems(p *cli.Printer, raw []byte) error {
	var r struct{ Items []cli.ListedProblem }
	if err := decodeReport(raw, &r); err != nil {
		return err
	}
	if len(r.Items) == 0 {
		return p.Line(cli.NoProblems)
	}
	return p.Table(cli.TabulateProblems(r.Items))
}
