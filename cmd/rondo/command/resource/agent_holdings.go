package resource

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

var (
	toAgentField = catalog.Field{Pointer: "/to_agent", Kind: catalog.Text, Flag: "to-agent", Help: "agent who gets the contacts", CompletesFrom: "agents"}
	toTeamField  = catalog.Field{Pointer: "/to_team", Kind: catalog.Text, Flag: "to-team", Help: "team whose members share the contacts", CompletesFrom: "teams"}

	holdingsAction = action{use: "holdings AGENT", short: "Show what an agent owns and which settings refer to them, even after deletion",
		args: []string{"agents"}, route: "GET /v1/agents/{0}/holdings", show: showOwnedResources}
	redistributeAction = action{use: "redistribute AGENT", short: "Pass an agent's contacts and conversations to a colleague or a team",
		args: []string{"agents"}, route: "POST /v1/agents/{0}/redistribute", fields: []catalog.Field{toAgentField, toTeamField, conversationsField("/conversations")},
		show: func(p *cli.Printer, raw []byte) error {
			return showDocOrName(p, raw, func(doc cli.Doc) error {
				return p.Line("redistribution started; follow it with rondo agent holdings %s", cli.FormatValue(doc["id"]))
			})
		}}
)

// holdings is the response of GET /v1/agents/{id}/holdings.
type holdings struct {
	Agent                          string
	Contacts, Conversations, Leads int
	Accounts                       int
	Deleted, Exact, Redistributing bool
	References                     []struct {
		Kind, ID string
		Blocks   bool `json:"blocks_deletion"`
	}
}

func showOwnedResources(p *cli.Printer, raw []byte) error {
	if done, err := p.PrintIfStructured(raw); done {
		return err
	}
	var h holdings
	if err := json.Unmarshal(raw, &h); err != nil {
		return fmt.Errorf("decode the holdings: %w", err)
	}
	return p.Text(cli.SanitizeForTerminal(h.text()))
}

func (h holdings) text() string {
	var b strings.Builder
	b.WriteString(h.Agent)
	if h.Deleted {
		b.WriteString(" (deleted)")
	}
	b.WriteString(" owns ")
	if !h.Exact {
		b.WriteString("at least ")
	}
	if h.Accounts > 0 {
		b.WriteString(cli.FormatCount(h.Accounts, "account") + ", ")
	}
	fmt.Fprintf(&b, "%s, %s and %s\n", cli.FormatCount(h.Contacts, "contact"), cli.FormatCount(h.Conversations, "conversation"), cli.FormatCount(h.Leads, "lead"))
	for _, r := range h.References {
		fmt.Fprintf(&b, "  %s: %s", strings.ReplaceAll(r.Kind, "_", " "), r.ID)
		if r.Blocks {
			b.WriteString(" (change this before you delete the agent)")
		}
		if r.Kind == "dependent_token" {
			b.WriteString(" (loses its rights with the agent, until another admin rotates it)")
		}
		b.WriteString("\n")
	}
	if h.Redistributing {
		b.WriteString("a redistribution is under way\n")
	}
	return b.String()
}
