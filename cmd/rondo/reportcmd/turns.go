package reportcmd

import (
	"fmt"

	"github.com/rondohq/rondo/cmd/rondo/cli"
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
}

func showTurns(p *cli.Printer, raw []byte) error {
	var r turnsReport
	if err := read(raw, &r); err != nil {
		return err
	}
	total := fmt.Sprintf("Turns: %d", r.Turns)
	if r.Accounts > 0 {
		total += fmt.Sprintf(" (and %d to account owners, without a turn)", r.Accounts)
	}
	if r.PerAgent != nil && !*r.PerAgent {
		return p.Line("%s. %s", total, agentsOff)
	}
	if err := r.tell(p, total); err != nil || len(r.Agents) == 0 {
		return err
	}
	var rows [][]cli.Cell
	for _, a := range r.Agents {
		rows = append(rows, []cli.Cell{{Text: a.Agent}, {Text: fmt.Sprint(a.Turns)}, {Text: fmt.Sprintf("%.1f", a.FairShare)}, {Text: fmt.Sprintf("%+.1f", a.Difference)}, {Text: a.Text}})
	}
	return p.Table([]string{"AGENT", "TURNS", "FAIR SHARE", "DIFFERENCE", "WHY"}, rows)
}
