package resource

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	teamHelp = `Manage teams: their members, the assignment order, whose turn is next, and why
other members are skipped.`
	teamExamples = `  rondo team create sales --members ana,ben,group:night --order name
  rondo team set sales --fallback 'team:backup@1m>agent:boss'
  rondo team rotation sales
  rondo team skip sales ana --reason "a long call"
  rondo team members remove sales ben --conversations requeue`
)

var teamActions = append([]action{
	{use: "delete TEAM", short: "Delete a team that is not in use", args: []string{"teams"}, route: "DELETE /v1/teams/{0}", show: showDeleted},
	{parent: "members", use: "add TEAM AGENT", short: "Add an agent to a team, or change a member's weight",
		args: []string{"teams", "agents"}, route: "PUT /v1/teams/{0}/members/{1}", show: showStateSummary(catalog.Team),
		fields: []catalog.Field{{Pointer: "/weight", Kind: catalog.Number, Flag: "weight", Help: "turns per round of a weighted team"}}},
	{parent: "members", use: "remove TEAM AGENT", short: "Remove an agent from a team", args: []string{"teams", "agents"}, route: "DELETE /v1/teams/{0}/members/{1}",
		fields: []catalog.Field{conversationsField("?conversations")}, show: showStateSummary(catalog.Team)},
	{use: "resort TEAM", short: "Re-sort the rotation by the members' current names", args: []string{"teams"}, route: "POST /v1/teams/{0}/rotation/resort", show: showStateSummary(catalog.Team)},
	{use: "skip TEAM AGENT", short: "Skip a member's next turns", args: []string{"teams", "agents"}, route: "POST /v1/teams/{0}/rotation/skip",
		fields: []catalog.Field{argField(1, "/agent"), turnsField, reasonField}, show: showRing},
	{use: "unskip TEAM AGENT", short: "Cancel a member's pending skips", args: []string{"teams", "agents"}, route: "DELETE /v1/teams/{0}/rotation/skip/{1}", show: showRing},
	{use: "credit TEAM AGENT", short: "Give a member extra turns", args: []string{"teams", "agents"}, route: "POST /v1/teams/{0}/rotation/credit",
		fields: []catalog.Field{argField(1, "/agent"), turnsField, reasonField}, show: showRing},
	{use: "uncredit TEAM AGENT", short: "Cancel a member's credited turns", args: []string{"teams", "agents"}, route: "DELETE /v1/teams/{0}/rotation/credit/{1}", show: showRing},
}, calendarActions(catalog.Team)...)

var turnsField = catalog.Field{Pointer: "/turns", Kind: catalog.Number, Flag: "turns", Help: "number of turns to add, up to 100 (default 1)"}

func teamCommands(o *cli.Options) []*cobra.Command { return []*cobra.Command{rotationCommand(o)} }

func rotationCommand(o *cli.Options) *cobra.Command {
	var inbox string
	cmd := &cobra.Command{
		Use: "rotation TEAM", Short: "Show whose turn is next, and who is skipped and why",
		Args: cobra.ExactArgs(1), ValidArgsFunction: completeArgs(o, "teams"),
	}
	cmd.Flags().StringVar(&inbox, "inbox", "", "show who is next in this inbox")
	completeFlag(cmd, o, "inbox")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		path := "/v1/teams/" + url.PathEscape(args[0]) + "/rotation"
		if inbox != "" {
			path += "?inbox=" + url.QueryEscape(inbox)
		}
		var raw []byte
		if err := o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, http.MethodGet, path, nil, &raw)
			return err
		}); err != nil {
			return err
		}
		return showRotation(o.Printer(cmd), raw, inbox)
	}
	return cmd
}

func showRing(p *cli.Printer, raw []byte) error { return showRotation(p, raw, "") }

// showRotation prints the ring: who took the last turn, who is next, and who is ineligible and
// why.
func showRotation(p *cli.Printer, raw []byte, inbox string) error {
	if done, err := p.PrintIfStructured(raw); done {
		return err
	}
	doc, err := cli.DecodeDoc(raw)
	if err != nil {
		return err
	}
	r := ringView{doc: doc, turns: map[string]int{}}
	for i, agent := range listAt(doc, "/next") {
		if name := cli.FormatValue(agent); r.turns[name] == 0 {
			r.turns[name] = i + 1
			r.next = append(r.next, name)
		}
	}
	r.findLastTurn(inbox)
	if p.Format == cli.FormatName {
		for _, name := range r.next {
			if err := p.Line("%s", name); err != nil {
				return err
			}
		}
		return nil
	}
	if err := p.Text(r.heading(p)); err != nil {
		return err
	}
	if err := p.Table([]string{" ", "AGENT", "TURN", "SKIP REASON", "NOTES"}, r.rows()); err != nil {
		return err
	}
	return p.Text(r.footer())
}

type ringView struct {
	doc   cli.Doc
	turns map[string]int // position of each agent's next turn, starting at 1
	next  []string
	last  string // who took the last turn of the ring that is shown
}

func listAt(doc cli.Doc, pointer string) []any {
	v, _ := cli.Get(doc, pointer)
	list, _ := v.([]any)
	return list
}

func (r *ringView) field(pointer string) string {
	v, _ := cli.Get(r.doc, pointer)
	return cli.FormatValue(v)
}

// findLastTurn sets r.last from the unrestricted cursor of the ring being shown, which is the
// inbox's ring if the team has one per inbox.
func (r *ringView) findLastTurn(inbox string) {
	for _, c := range listAt(r.doc, "/cursors") {
		restriction, _ := cli.Get(c, "/restriction")
		of, _ := cli.Get(c, "/inbox")
		if restriction == nil && (of == nil || of == inbox) {
			agent, _ := cli.Get(c, "/agent")
			r.last = cli.FormatValue(agent)
		}
	}
}

func (r *ringView) heading(p *cli.Printer) string {
	rings := "one rotation for all inboxes"
	if r.field("/per") == "inbox" {
		rings = "one rotation per inbox"
	} else if slices.Contains(listAt(r.doc, "/next_depends_on"), "inbox") {
		rings = "one rotation for the inboxes that allow every member"
	}
	message := fmt.Sprintf("%s: strategy %s, order %s, %s.\n", p.Colourize(cli.Bold, r.field("/team")), r.field("/strategy"), r.field("/order"), rings)
	if r.field("/order_stale") == "yes" {
		message += p.Colourize(cli.Yellow, "The order is out of date because a member was renamed") + ": rondo team resort " + r.field("/team") + "\n"
	}
	return message
}

func (r *ringView) rows() [][]cli.Cell {
	var rows [][]cli.Cell
	for _, m := range listAt(r.doc, "/members") {
		agent, _ := cli.Get(m, "/agent")
		reason, _ := cli.Get(m, "/reason")
		name := cli.FormatValue(agent)
		row := []cli.Cell{{Text: " "}, {Text: name}, {Text: "-"}, {Text: ""}, {Text: r.memberNotes(m, name)}}
		switch turn := r.turns[name]; {
		case turn == 1:
			row[0], row[1].Colour, row[2].Text = cli.Cell{Text: ">", Colour: cli.Green}, cli.Green, "next"
		case turn > 1:
			row[2].Text = fmt.Sprint(turn)
		}
		if r.isLeftOutOfAllInboxes(agent) {
			reason = "no_access"
		}
		if reason != nil {
			row[1].Colour, row[3] = cli.Dim, cli.Cell{Text: cli.FormatValue(reason), Colour: cli.Yellow}
		}
		rows = append(rows, row)
	}
	return rows
}

func (r *ringView) memberNotes(member any, name string) string {
	var notes []string
	if name == r.last {
		notes = append(notes, "took the last turn")
	}
	if draining, _ := cli.Get(member, "/draining"); draining == true {
		allowance, _ := cli.Get(member, "/allowance")
		notes = append(notes, "can take "+cli.FormatValue(allowance)+" from the queue")
	}
	number := func(pointer string) string {
		n, _ := cli.Get(member, pointer)
		return cli.FormatValue(n)
	}
	if limit := number("/rate/limit"); limit != "-" {
		notes = append(notes, "used "+number("/rate/used")+" of "+limit)
	}
	if total := number("/total"); total != "-" {
		notes = append(notes, "total this period: "+total)
	}
	for _, pending := range [][2]string{{"/credited", "turns credited: "}, {"/skips", "turns to skip: "}} {
		if n := number(pending[0]); n != "-" && n != "0" {
			notes = append(notes, pending[1]+n)
		}
	}
	return strings.Join(notes, "; ")
}

func (r *ringView) footer() string {
	message := ""
	if n := r.field("/waiting/count"); n != "0" && n != "-" {
		since, _ := cli.Get(r.doc, "/waiting/oldest_since")
		message += fmt.Sprintf("%s waiting, oldest since %s\n", n, catalog.FormatLocalTime(since))
	}
	for _, c := range listAt(r.doc, "/cursors") {
		restriction, _ := cli.Get(c, "/restriction")
		agent, _ := cli.Get(c, "/agent")
		inbox, _ := cli.Get(c, "/inbox")
		if restriction != nil {
			message += fmt.Sprintf("last turn for %s%s: %s\n", cli.FormatValue(restriction), inboxSuffix(inbox), cli.FormatValue(agent))
		}
	}
	return cli.SanitizeForTerminal(message + r.describeDependencies())
}

func (r *ringView) isLeftOutOfAllInboxes(agent any) bool {
	inboxes := listAt(r.doc, "/next_by_inbox")
	for _, item := range inboxes {
		if inbox, _ := item.(cli.Doc); !slices.Contains(listAt(inbox, "/no_access"), agent) {
			return false
		}
	}
	return len(inboxes) > 0
}

// describeDependencies returns the notes below the table, which name each inbox's next agent or the reason that it has none.
func (r *ringView) describeDependencies() (message string) {
	dependsOn := listAt(r.doc, "/next_depends_on")
	isOlderNode := dependsOn == nil
	differs := slices.Contains(dependsOn, "inbox") || isOlderNode && len(r.next) == 0 && r.field("/per") == "inbox"
	if differs {
		message += "Who is next depends on the inbox: use --inbox to show its order.\n"
	}
	for _, item := range listAt(r.doc, "/next_by_inbox") {
		inbox, _ := item.(cli.Doc)
		if next := listAt(inbox, "/next"); len(next) == 0 {
			message += fmt.Sprintf("next%s: nobody (%s)\n", inboxSuffix(inbox["inbox"]), cli.FormatValue(inbox["reason"]))
		} else if differs {
			message += fmt.Sprintf("next%s: %s\n", inboxSuffix(inbox["inbox"]), cli.FormatValue(next[0]))
		}
	}
	if slices.Contains(dependsOn, "customer") {
		message += "Rules or owners route some customers differently: try a message with rondo inbox test.\n"
	}
	return message
}

func inboxSuffix(inbox any) string {
	if inbox == nil {
		return ""
	}
	return " in " + cli.FormatValue(inbox)
}
