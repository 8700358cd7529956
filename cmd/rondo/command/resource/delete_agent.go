package resource

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const deleteAgentHelp = `Delete an agent and remove them from all teams, groups and lists. Conversations
that are not closed are requeued (--conversations requeue, the default) or stay
assigned to the deleted agent (keep). The output shows how many there were.

The agent's contacts go to --to-agent, or are shared among --to-team. Each
conversation then goes to its contact's owner if limits allow. Without these flags
the contacts keep the deleted owner, and you can run rondo agent redistribute later.

On a terminal, the command shows what the agent owns and asks for confirmation,
unless you pass --yes or --conversations.`

// A farewell holds the conversation count and the chosen handling for an agent being deleted.
type farewell struct {
	has    string // the number of conversations as text; "" if unknown
	keeps  bool
	passes bool // the contacts are redistributed
}

var errStays = errors.New("nothing was deleted")

// lookTimeout limits the request that counts the agent's conversations. The deletion proceeds if
// it times out.
const lookTimeout = 3 * time.Second

// deleteAgentCommand returns `rondo agent delete`. asks reports whether the user can be
// prompted.
func deleteAgentCommand(o *cli.Options, asks func() bool) *cobra.Command {
	var f farewell
	var yes bool
	a := action{use: "delete AGENT", short: "Delete an agent, and requeue or keep their conversations", args: []string{"agents"}, call: "DELETE /v1/agents/{0}",
		fields: []catalog.Field{openField("?conversations"), standing(toAgentField, "?to_agent"), standing(toTeamField, "?to_team")}, show: func(p *cli.Printer, raw []byte) error { return f.show(p, raw) }}
	cmd := a.command(o)
	cmd.Long = deleteAgentHelp
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		flag := cmd.Flags().Lookup("conversations")
		f = farewell{}
		if !flag.Changed {
			f.has = conversationsOf(cmd.Context(), o, args[0])
		}
		if !yes && f.has != "" && asks() { // if the count failed, let the deletion report the error
			in := bufio.NewReader(cmd.InOrStdin())
			if err := askSuccessor(cmd, in, o, args[0]); err != nil {
				return err
			}
			choice, err := f.ask(cmd, in, args[0])
			if err != nil {
				return err
			}
			if err := cmd.Flags().Set(flag.Name, choice); err != nil {
				return fmt.Errorf("apply the choice: %w", err)
			}
		}
		f.keeps = flag.Value.String() == "keep"
		f.passes = hasSuccessor(cmd)
		return run(cmd, args)
	}
	return cmd
}

func hasSuccessor(cmd *cobra.Command) bool {
	return cmd.Flags().Changed(toAgentField.Flag) || cmd.Flags().Changed(toTeamField.Flag)
}

// look reads path into result, giving up after lookTimeout.
func look(ctx context.Context, o *cli.Options, path string, result any) error {
	hasty := *o
	hasty.Timeout = min(o.Timeout, lookTimeout)
	return hasty.Call(ctx, func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodGet, path, nil, result)
		return err
	})
}

// askSuccessor shows what the agent owns and, if no flag says so, asks who gets their contacts.
func askSuccessor(cmd *cobra.Command, in *bufio.Reader, o *cli.Options, agent string) error {
	var h holdings
	known := look(cmd.Context(), o, "/v1/agents/"+url.PathEscape(agent)+"/holdings", &h) == nil
	if known && h.Contacts+h.Accounts+len(h.References) > 0 {
		fmt.Fprint(cmd.ErrOrStderr(), cli.Printable(h.text()))
	}
	if h.Contacts+h.Accounts == 0 || hasSuccessor(cmd) {
		return nil
	}
	fmt.Fprint(cmd.ErrOrStderr(), "Who gets the contacts? Enter team:ID, agent:ID, or nothing to decide later: ")
	answer, _ := in.ReadString('\n') // EOF means later
	switch kind, id, _ := strings.Cut(strings.TrimSpace(answer), ":"); {
	case kind == "":
		return nil
	case kind != "team" && kind != "agent" || id == "":
		return fmt.Errorf("%w: enter team:ID or agent:ID", errStays)
	default:
		return cmd.Flags().Set("to-"+kind, id) //nolint:wrapcheck // a text flag accepts any value
	}
}

// conversationsOf describes how many of an agent's conversations are not closed. It returns ""
// on error.
func conversationsOf(ctx context.Context, o *cli.Options, agent string) string {
	var count struct {
		Count int
		Exact bool
	}
	err := look(ctx, o, "/v1/conversations/count?"+url.Values{"assignee": {agent}, "status": {"open,pending,snoozed"}}.Encode(), &count)
	switch {
	case err != nil:
		return ""
	case count.Count == 0:
		return "no conversations"
	case !count.Exact:
		return fmt.Sprintf("more than %d conversations", count.Count)
	}
	return cli.Count(count.Count, "conversation")
}

// ask prompts for how to handle the agent's conversations. It returns errStays if the user
// cancels.
func (f farewell) ask(cmd *cobra.Command, in *bufio.Reader, agent string) (choice string, err error) {
	question := fmt.Sprintf("Delete %s? [y/N] ", agent)
	if f.has != "no conversations" {
		question = fmt.Sprintf("%s still has %s. Choose what to do:\n  r  requeue\n  k  keep assigned\nDelete %s? [r/k/N] ", agent, f.has, agent)
	}
	fmt.Fprint(cmd.ErrOrStderr(), cli.Printable(question))
	answer, _ := in.ReadString('\n') // EOF means no
	switch strings.ToLower(strings.TrimSpace(answer)) {
	case "k", "keep":
		return "keep", nil
	case "r", "requeue", "y", "yes":
		return "requeue", nil
	}
	return "", errStays
}

func (f farewell) show(p *cli.Printer, raw []byte) error {
	if err := showDeleted(p, raw); err != nil || p.Form != cli.FormTable {
		return err
	}
	switch {
	case f.has == "no conversations":
		return p.Line("the agent had no active conversations")
	case f.keeps:
		return p.Line("still assigned: %s", orUnknown(f.has))
	case f.passes:
		return p.Line("passed to the new owners or requeued: %s", orUnknown(f.has))
	default:
		return p.Line("requeued: %s", orUnknown(f.has))
	}
}

func orUnknown(has string) string {
	if has == "" {
		return "the agent's conversations"
	}
	return has
}
