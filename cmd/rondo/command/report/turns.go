package report

import (
	"fmt"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

type turnsReport struct {
	period
	PerAgent *bool `json:"per_agent"`
	Turns    int
	Accounts int `json:"to_account_owners"`
	Agents   []struct {
		Agent      string
		Turns      int
		FairShare  float64 `json:"fair_share"`
		Difference float64
		Text       string
	}
	Requirements []struct {
		Requirement            string
		Turns, Queued, Skipped int
	}
	Relaxations, Relaxed int
}

func showTurnsReport(p *cli.Printer, raw []byte) error {
	var r turnsReport
	if err := decodeReport(raw, &r); err != nil {
		return err
	}
	if err := r.showAgents(p); err != nil {
		return err
	}
	return r.showRequirements(p)
}

func (r turnsReport) showRequirements(p *cli.Printer) error {
	var rows [][]cli.Cell
	for _, row := range r.Requirements {
		rows = append(rows, []cli.Cell{{Text: row.Requirement}, {Text: fmt.Sprint(row.Turns)}, {Text: fmt.Sprint(row.Queued)}, {Text: fmt.Sprint(row.Skipped)}})
	}
	if len(rows) == 0 && r.Relaxed == 0 {
		return nil
	}
	if err := p.Line("Conversations with relaxed skills: %d (steps: %d)", r.Relaxed, r.Relaxations); err != nil || len(rows) == 0 {
		return err
	}
	return p.Table([]string{"REQUIREMENT", "TURNS", "QUEUED", "AGENTS SKIPPED"}, rows)
}

func (r turnsReport) showAgents(p *cli.Printer) error {
	total := fmt.Sprintf("Turns: %d", r.Turns)
	if r.Accounts > 0 {
		total += fmt.Sprintf(" (and %d to account owners, without a turn)", r.Accounts)
	}
	if r.PerAgent != nil && !*r.PerAgent {
		return p.Line("%s. %s", total, perAgentDisabledText)
	}
	if err := r.printHeading(p, total); err != nil || len(r.Agents) == 0 {
		return err
	}
	var rows [][]cli.Cell
	for _, a := range r.Agents {
		rows = append(rows, []cli.Cell{{Text: a.Agent}, {Text: fmt.Sprint(a.Turns)}, {Text: fmt.Sprintf("%.1f", a.FairShare)}, {Text: fmt.Sprintf("%+.1f", a.Difference)}, {Text: a.Text}})
	}
	return p.Table([]string{"AGENT", "TURNS", "FAIR SHARE", "DIFFERENCE", "WHY"}, rows)
}
