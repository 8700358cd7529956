package importer

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// A helpDeskImportStatus is the status of a help desk import.
type helpDeskImportStatus struct {
	Running     bool
	Stopped     bool
	DryRun      bool `json:"dry_run"`
	ShareOut    bool `json:"share_out"`
	Found       uint64
	Counts      struct{ Opened, Given, Kept, Left, Refused uint32 }
	Agents      []helpDeskUserCount
	Detail      string
	DeskFailure string `json:"desk_fails"`
}

// A helpDeskUserCount is the number of conversations assigned to one help desk user.
type helpDeskUserCount struct {
	ID, Agent, Name, Email string
	Conversations          uint32
}

func decodeImportStatus(raw []byte) (state helpDeskImportStatus, err error) {
	if err := json.Unmarshal(raw, &state); err != nil {
		return state, fmt.Errorf("decode the response: %w", err)
	}
	return state, nil
}

// progressReporter reports an import's progress periodically, and errors immediately.
type progressReporter struct {
	out         *cli.Printer
	next        time.Time
	lastFailure string
}

func (p *progressReporter) report(state helpDeskImportStatus) {
	if state.DeskFailure != p.lastFailure {
		p.lastFailure = state.DeskFailure
		if state.DeskFailure != "" {
			fmt.Fprintf(p.out.Err, "import: a request to the help desk failed and will be retried: %s\n", cli.SanitizeForTerminal(state.DeskFailure))
		}
	}
	if now := time.Now(); now.After(p.next) {
		p.next = now.Add(progressInterval)
		fmt.Fprintf(p.out.Err, "import: %s so far\n", cli.FormatCount(int(state.Found), "conversation"))
	}
}

// showHelpDeskImport prints the conversations per agent, the unmatched users and a summary. pending
// has the agents whom a dry run would create.
func showHelpDeskImport(p *cli.Printer, raw []byte, pending map[string]string) error {
	if done, err := p.PrintIfStructured(raw); done {
		return err //nolint:wrapcheck // it says where it could not write
	}
	state, err := decodeImportStatus(raw)
	if err != nil {
		return err
	}
	var rows [][]cli.Cell
	unmatched := 0
	for _, s := range state.Agents {
		s.Agent = cmp.Or(s.Agent, pending[s.ID])
		agentCell, deskUser := cli.Cell{Text: s.Agent}, s.Email
		switch {
		case s.ID == "":
			agentCell, deskUser = cli.Cell{Text: "(unassigned)", Colour: cli.Dim}, ""
		case s.Agent == "":
			unmatched++
			agentCell = cli.Cell{Text: "(no matching agent)", Colour: cli.Yellow}
		}
		if deskUser == "" {
			deskUser = s.Name
		}
		rows = append(rows, []cli.Cell{agentCell, {Text: deskUser}, {Text: fmt.Sprint(s.Conversations)}})
	}
	if p.Format == cli.FormatName {
		return nil
	}
	if err := p.Table([]string{"AGENT", "HELP DESK USER", "CONVERSATIONS"}, rows); err != nil {
		return err //nolint:wrapcheck // it says where it could not write
	}
	return p.Text(cli.SanitizeForTerminal(importSummary(state, unmatched))) //nolint:wrapcheck // likewise
}

func importSummary(s helpDeskImportStatus, unmatched int) string {
	dryRunPrefix := map[bool]string{true: "would be "}[s.DryRun]
	text := fmt.Sprintf("%d open in the help desk", s.Found)
	separator := ": "
	for _, category := range []struct {
		n    uint32
		says string
	}{
		{s.Counts.Opened, dryRunPrefix + "opened"}, {s.Counts.Given, dryRunPrefix + "assigned as in the help desk"}, {s.Counts.Kept, "unchanged"},
		{s.Counts.Left, "deferred until the customer writes"}, {s.Counts.Refused, dryRunPrefix + "rejected"},
	} {
		if category.n > 0 {
			text += fmt.Sprintf("%s%d %s", separator, category.n, category.says)
			separator = ", "
		}
	}
	text += "\n"
	if s.Detail != "" {
		text += "last rejection: " + s.Detail + "\n"
	}
	if unmatched > 0 {
		text += fmt.Sprintf("help desk users with conversations but no agent with the same email address: %d; their conversations are not "+
			"assigned to them; use --create-agents to create them if they belong to the team; for a ticket system's group, "+
			"set team_group\n", unmatched)
	}
	if s.Counts.Left > 0 {
		text += "use --share-out to route unassigned conversations now\n"
	}
	return text
}
