package connector

import (
	"cmp"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

// A ticketReading is what a test read from a ticket system.
type ticketReading struct {
	Tickets []struct {
		ID, Title, URL, Status, Assignee, Customer, Group string

		Attributes   map[string]string
		UpdatedAt    string `json:"updated_at"`
		AssigneeName string `json:"assignee_name"`
	}
	EmptyPointers []string `json:"empty_pointers"`
	MatchedAgents int      `json:"matched_agents"`
	Writing       string
}

// writingResults lacks a failure, which is reported as a problem.
var writingResults = map[string]string{
	"untested": "Writing is untested. To test it, run rondo connector test with --ticket and the id of a test ticket.\n",
	"passed":   "Writing works: the ticket system has accepted a new assignee.\n",
}

// describe returns "" for nil, which is the reading of every other kind of connector.
func (r *ticketReading) describe() string {
	if r == nil {
		return ""
	}
	var b strings.Builder
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	if len(r.Tickets) == 0 {
		b.WriteString("Connected, but there is no open ticket to read.\n")
	} else {
		fmt.Fprintln(table, "TICKET\tTITLE\tSTATUS\tASSIGNEE\tCUSTOMER\tGROUP\tUPDATED\tLINK")
	}
	for _, t := range r.Tickets {
		const titleRunes = 40
		if t.AssigneeName != "" {
			t.Assignee += " (" + t.AssigneeName + ")"
		}
		cells := []string{t.ID, store.SanitizeText(t.Title, titleRunes), t.Status, t.Assignee, t.Customer, t.Group, t.UpdatedAt, t.URL}
		for i := range cells {
			cells[i] = cmp.Or(cells[i], "-")
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	_ = table.Flush() // a strings.Builder never fails
	if len(r.Tickets) > 0 {
		for _, attribute := range store.SortedAttributes(r.Tickets[0].Attributes) {
			fmt.Fprintf(&b, "Attribute %s of ticket %s: %s\n", attribute.Name, r.Tickets[0].ID, cmp.Or(attribute.Value, "-"))
		}
	}
	if len(r.EmptyPointers) > 0 {
		fmt.Fprintf(&b, "Found nothing at %s. That is correct only if no ticket has such a value.\n", strings.Join(r.EmptyPointers, ", "))
	}
	if r.MatchedAgents > 0 {
		fmt.Fprintf(&b, "Agents with an account there: %d\n", r.MatchedAgents)
	}
	return cli.SanitizeForTerminal(b.String() + writingResults[r.Writing] + "\n")
}

// printTicketSystemSteps prints what a new connector reads from its ticket system, and the next steps.
func (a *addConnectorOperation) printTicketSystemSteps(p *cli.Printer) error {
	effect := "and assigns them there"
	if a.Settings[store.AssignmentsSetting] == store.AssignmentsCompare {
		effect = "and changes nothing there"
	}
	if err := p.Line("connector %s brings new tickets from %s to inbox %s, %s", a.id, a.Settings["site"], a.Inbox, effect); err != nil {
		return err
	}
	if err := a.testAndPrintNextSteps(p); err != nil || a.Settings[store.AssignmentsSetting] != store.AssignmentsCompare {
		return err
	}
	return p.Line("Rondo only compares for now. To let it assign tickets, run: rondo connector set %s --setting assignments=write", a.id)
}

func descriptionCommand() *cobra.Command {
	names := helpdesk.ReadyDescriptions()
	return &cobra.Command{
		Use: "description SYSTEM", Short: "Print a ready description of a ticket system, as a start for your own", Args: cobra.ExactArgs(1),
		Example:           "  rondo connector description redmine",
		ValidArgsFunction: cobra.FixedCompletions(names, cobra.ShellCompDirectiveNoFileComp),
		RunE: func(cmd *cobra.Command, args []string) error {
			text := helpdesk.ReadyDescription(args[0])
			if text == "" {
				return cli.UsageErrorf("there is no ready description of %q: use %s", args[0], strings.Join(names, ", "))
			}
			_, err := fmt.Fprint(cmd.OutOrStdout(), text)
			return err
		},
	}
}
