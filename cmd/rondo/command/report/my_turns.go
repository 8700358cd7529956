package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/rotation"
)

const (
	myTurnsHelp = `Show the turns that you received, those that were due, each one that you missed with
its reason, and what went to others without a turn. The figures are those of your
supervisor's report, for your teams that have show_turns.

A skip usually costs less than one turn, because a round without you is shorter.
-o csv exports the list.`
	myTurnsExamples = `  rondo report my-turns --from 28d
  rondo report my-turns --team sales --list without_turn
  rondo report my-turns --agent ana --limit 10000 -o csv > missed.csv`
)

var myTurnsFlags = []queryFlag{
	teamFlag, zoneFlag,
	{"agent", "whose turns to show; another agent needs the permission reports.read (default: you)"},
	{"list", "what to list: missed, received or without_turn (default: missed)"},
	{"limit", "maximum number of rows in the list, up to 10000 (default: 50)"},
}

func myTurnsCommand(o *cli.Options) *cobra.Command {
	cmd := reportSubcommand(o, "my-turns", showMyTurns, myTurnsFlags, periodFlags)
	cmd.Short, cmd.Long, cmd.Example = "Show your own turns, and why you missed any", myTurnsHelp, myTurnsExamples
	_ = cmd.RegisterFlagCompletionFunc("list", cobra.FixedCompletions([]string{"missed", "received", "without_turn"}, cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

type myTurnsReport struct {
	period
	Teams       []string
	HiddenTeams []string `json:"hidden_teams"`
	Summary     string
	OtherCauses []string `json:"other_causes"`
	Share       struct {
		Agent, Text string
		Work        *agentWork
	}
	WithoutTurn []struct {
		Kind     string
		ToOthers int `json:"to_others"`
		ToAgent  int `json:"to_agent"`
	} `json:"without_turn"`
	List    string
	Entries []struct {
		At                                         time.Time
		Team, Conversation, Reason, Kind, Assignee string
		Lost                                       float64
		Excluded                                   bool
	}
	EntryCount int `json:"entry_count"`
}

func showMyTurns(p *cli.Printer, raw []byte) error {
	var r myTurnsReport
	if err := decodeReport(raw, &r); err != nil {
		return err
	}
	if len(r.Teams) == 0 {
		return p.Line("%s was in none of the selected teams in this period.", r.Share.Agent)
	}
	if err := r.printHeading(p, "Turns of "+r.Share.Agent+" in "+strings.Join(r.Teams, ", ")); err != nil {
		return err
	}
	if err := p.Line("%s", r.Summary); err != nil {
		return err
	}
	if len(r.HiddenTeams) > 0 {
		if err := p.Line("Not counted, because show_turns is off: %s.", strings.Join(r.HiddenTeams, ", ")); err != nil {
			return err
		}
	}
	if work := r.Share.Work; work != nil {
		row := append(work.cells(), cli.Cell{Text: r.Share.Text})
		if err := p.Table(slices.Concat(workColumns, []string{"WHY"}), [][]cli.Cell{row}); err != nil {
			return err
		}
	}
	var causes, rows [][]string
	for _, cause := range r.OtherCauses {
		causes = append(causes, []string{cause})
	}
	if err := printSection(p, []string{"OTHER CAUSES"}, causes); err != nil {
		return err
	}
	for _, row := range r.WithoutTurn {
		rows = append(rows, []string{kindPhrase(row.Kind), fmt.Sprint(row.ToOthers), fmt.Sprint(row.ToAgent)})
	}
	if err := printSection(p, []string{"WITHOUT A TURN", "TO OTHERS", "TO YOU"}, rows); err != nil {
		return err
	}
	return r.showEntries(p)
}

func (r myTurnsReport) showEntries(p *cli.Printer) error {
	var rows [][]string
	for _, entry := range r.Entries {
		row := []string{r.formatInZone(entry.At), entry.Team, cmp.Or(entry.Conversation, "(hidden)")}
		switch r.List {
		case "missed":
			row = append(row, reasonPhrase(entry.Reason, entry.Excluded), fmt.Sprintf("%.2f", entry.Lost))
		case "without_turn":
			row = append(row, kindPhrase(entry.Kind), cmp.Or(entry.Assignee, "(hidden)"))
		}
		rows = append(rows, row)
	}
	headers := map[string][]string{
		"missed":       {"SKIPPED", "TEAM", "CONVERSATION", "REASON", "TURNS MISSED"},
		"received":     {"RECEIVED", "TEAM", "CONVERSATION"},
		"without_turn": {"ASSIGNED", "TEAM", "CONVERSATION", "KIND", "ASSIGNEE"},
	}
	if err := printSection(p, headers[r.List], rows); err != nil || len(rows) == r.EntryCount {
		return err
	}
	return p.Line("These are the newest %d of %d. For more, raise --limit or set an earlier --to.", len(rows), r.EntryCount)
}

// reasonPhrase describes a skip reason. One that only a newer server knows keeps its name.
func reasonPhrase(name string, excluded bool) string {
	if excluded {
		return "excluded from the conversation"
	}
	for verdict := rotation.Eligible; verdict.FeatureLevel() > 0; verdict++ {
		if verdict.String() == name {
			return verdict.Phrase()
		}
	}
	return name
}

// kindPhrases describes the decisions that use no turn, as the console does.
var kindPhrases = map[string]string{
	"owner": "to the contact's owner", "account_owner": "to the account's owner", "last_assignee": "to the previous assignee",
	"default_assignee": "to the inbox's default assignee", "writer": "to the agent who wrote first", "deputy": "to a deputy",
	"rule": "by a rule", "fallback": "by a fallback", "escalation": "by an escalation", "claim": "by a claim", "manual": "manually",
	"transfer": "by a transfer", "offer": "by an offer", "undo": "by undoing a decision",
}

func kindPhrase(name string) string { return cmp.Or(kindPhrases[name], name) }

// printSection prints a table after an empty line, unless it has no rows.
func printSection(p *cli.Printer, headers []string, rows [][]string) error {
	if len(rows) == 0 {
		return nil
	}
	cells := make([][]cli.Cell, len(rows))
	for i, row := range rows {
		for _, text := range row {
			cells[i] = append(cells[i], cli.Cell{Text: text})
		}
	}
	if err := p.Text("\n"); err != nil {
		return err
	}
	return p.Table(headers, cells)
}
