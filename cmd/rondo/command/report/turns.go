package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

type turnsReport struct {
	period
	PerAgent bool `json:"per_agent"`
	Turns    int
	Accounts int `json:"to_account_owners"`
	Agents   []struct {
		Agent string
		Text  string
		Work  agentWork
	}
	Requirements []struct {
		Requirement            string
		Turns, Queued, Skipped int
	}
	Relaxations, Relaxed int

	MembersSince *time.Time `json:"members_since"`
	EarlyStarts  []struct {
		Team     string
		Agents   []string
		Remedies []struct{ Detail, Command string }
	} `json:"early_starts"`
}

type agentWork struct {
	ByTurn        int `json:"by_turn"`
	AsOwner       int `json:"as_owner"`
	ByHand        int `json:"by_hand"`
	ByOtherRoutes int `json:"by_other_routes"`
	PassedOn      int `json:"passed_on"`
	Kept          int
	Share         float64
	Difference    int
}

var workColumns = []string{"BY TURN", "AS OWNER", "BY HAND", "OTHER", "PASSED ON", "KEPT", "SHARE", "DIFFERENCE"}

func (w agentWork) cells() []cli.Cell {
	return toCells(w.ByTurn, w.AsOwner, w.ByHand, w.ByOtherRoutes, w.PassedOn, w.Kept, w.Share, w.Difference)
}

func showTurnsReport(p *cli.Printer, raw []byte) error {
	var r turnsReport
	if err := decodeReport(raw, &r); err != nil {
		return err
	}
	if err := r.showAgents(p); err != nil {
		return err
	}
	if err := r.showEarlyStarts(p); err != nil {
		return err
	}
	return r.showRequirements(p)
}

func (r turnsReport) showEarlyStarts(p *cli.Printer) error {
	for _, start := range r.EarlyStarts {
		if err := p.Line("Shifts start apart in %s, which favours %s. You can:", start.Team, strings.Join(start.Agents, ", ")); err != nil {
			return err
		}
		for _, remedy := range start.Remedies {
			if err := p.Line("  %s: %s", remedy.Detail, remedy.Command); err != nil {
				return err
			}
		}
	}
	return nil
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
	if !r.PerAgent {
		return p.Line("%s. %s", total, perAgentDisabledText)
	}
	if err := r.printHeading(p, total); err != nil || len(r.Agents) == 0 {
		return err
	}
	if r.MembersSince != nil {
		if err := p.Line("Team membership before %s is unknown, so earlier shares are estimates.", r.formatInZone(*r.MembersSince)); err != nil {
			return err
		}
	}
	var rows [][]cli.Cell
	for _, a := range r.Agents {
		rows = append(rows, slices.Concat([]cli.Cell{{Text: a.Agent}}, a.Work.cells(), []cli.Cell{{Text: a.Text}}))
	}
	return p.Table(slices.Concat([]string{"AGENT"}, workColumns, []string{"WHY"}), rows)
}
