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

// An agentDeletion holds the conversation count and the chosen handling for an agent being deleted.
type agentDeletion struct {
	conversationCount     string // the number of conversations as text; "" if unknown
	keepsConversations    bool
	redistributesContacts bool // the contacts are redistributed
}

var errDeletionDeclined = errors.New("nothing was deleted")

// lookupTimeout limits the request that counts the agent's conversations. The deletion proceeds if
// it times out.
const lookupTimeout = 3 * time.Second

// deleteAgentCommand returns `rondo agent delete`. canPrompt reports whether the user can be
// prompted.
func deleteAgentCommand(o *cli.Options, canPrompt func() bool) *cobra.Command {
	var f agentDeletion
	var yes bool
	a := action{use: "delete AGENT", short: "Delete an agent, and requeue or keep their conversations", args: []string{"agents"}, route: "DELETE /v1/agents/{0}",
		fields: []catalog.Field{conversationsField("?conversations"), withPointer(toAgentField, "?to_agent"), withPointer(toTeamField, "?to_team")}, show: func(p *cli.Printer, raw []byte) error { return f.show(p, raw) }}
	cmd := a.command(o)
	cmd.Long = deleteAgentHelp
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		flag := cmd.Flags().Lookup("conversations")
		f = agentDeletion{}
		if !flag.Changed {
			f.conversationCount = describeOpenConversations(cmd.Context(), o, args[0])
		}
		if !yes && f.conversationCount != "" && canPrompt() { // if the count failed, let the deletion report the error
			in := bufio.NewReader(cmd.InOrStdin())
			if err := askSuccessor(cmd, in, o, args[0]); err != nil {
				return err
			}
			choice, err := f.askConversationHandling(cmd, in, args[0])
			if err != nil {
				return err
			}
			if err := cmd.Flags().Set(flag.Name, choice); err != nil {
				return fmt.Errorf("apply the choice: %w", err)
			}
		}
		f.keepsConversations = flag.Value.String() == "keep"
		f.redistributesContacts = hasSuccessor(cmd)
		return run(cmd, args)
	}
	return cmd
}

func hasSuccessor(cmd *cobra.Command) bool {
	return cmd.Flags().Changed(toAgentField.Flag) || cmd.Flags().Changed(toTeamField.Flag)
}

// getWithTimeout reads path into result, giving up after lookupTimeout.
func getWithTimeout(ctx context.Context, o *cli.Options, path string, result any) error {
	shortTimeout := *o
	shortTimeout.Timeout = min(o.Timeout, lookupTimeout)
	return shortTimeout.WithClient(ctx, func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodGet, path, nil, result)
		return err
	})
}

// askSuccessor shows what the agent owns and, if no flag says so, asks who gets their contacts.
func askSuccessor(cmd *cobra.Command, in *bufio.Reader, o *cli.Options, agent string) error {
	var h holdings
	known := getWithTimeout(cmd.Context(), o, "/v1/agents/"+url.PathEscape(agent)+"/holdings", &h) == nil
	if known && h.Contacts+h.Accounts+len(h.References) > 0 {
		fmt.Fprint(cmd.ErrOrStderr(), cli.SanitizeForTerminal(h.text()))
	}
	if h.Contacts+h.Accounts == 0 || hasSuccessor(cmd) {
		return nil
	}
	fmt.Fprint(cmd.ErrOrStderr(), "Who gets the contacts? Enter team:ID, agent:ID, or nothing to decide later: ")
	response, _ := in.ReadString('\n') // EOF means later
	switch kind, id, _ := strings.Cut(strings.TrimSpace(response), ":"); {
	case kind == "":
		return nil
	case kind != "team" && kind != "agent" || id == "":
		return fmt.Errorf("%w: enter team:ID or agent:ID", errDeletionDeclined)
	default:
		return cmd.Flags().Set("to-"+kind, id) //nolint:wrapcheck // a text flag accepts any value
	}
}

// describeOpenConversations describes how many of an agent's conversations are not closed. It returns ""
// on error.
func describeOpenConversations(ctx context.Context, o *cli.Options, agent string) string {
	var count struct {
		Count int
		Exact bool
	}
	err := getWithTimeout(ctx, o, "/v1/conversations/count?"+url.Values{"assignee": {agent}, "status": {"open,pending,snoozed"}}.Encode(), &count)
	switch {
	case err != nil:
		return ""
	case count.Count == 0:
		return "no conversations"
	case !count.Exact:
		return fmt.Sprintf("more than %d conversations", count.Count)
	}
	return cli.FormatCount(count.Count, "conversation")
}

// askConversationHandling prompts for how to handle the agent's conversations. It returns errDeletionDeclined if the user
// cancels.
func (d agentDeletion) askConversationHandling(cmd *cobra.Command, in *bufio.Reader, agent string) (choice string, err error) {
	question := fmt.Sprintf("Delete %s? [y/N] ", agent)
	if d.conversationCount != "no conversations" {
		question = fmt.Sprintf("%s still has %s. Choose what to do:\n  r  requeue\n  k  keep assigned\nDelete %s? [r/k/N] ", agent, d.conversationCount, agent)
	}
	fmt.Fprint(cmd.ErrOrStderr(), cli.SanitizeForTerminal(question))
	response, _ := in.ReadString('\n') // EOF means no
	switch strings.ToLower(strings.TrimSpace(response)) {
	case "k", "keep":
		return "keep", nil
	case "r", "requeue", "y", "yes":
		return "requeue", nil
	}
	return "", errDeletionDeclined
}

func (d agentDeletion) show(p *cli.Printer, raw []byte) error {
	if err := showDeleted(p, raw); err != nil || p.Format != cli.FormatTable {
		return err
	}
	switch {
	case d.conversationCount == "no conversations" && d.redistributesContacts:
		return p.Line("the agent had no active conversations; their contacts pass to the new owners")
	case d.conversationCount == "no conversations":
		return p.Line("the agent had no active conversations")
	case d.keepsConversations:
		return p.Line("still assigned: %s", describeAgentConversations(d.conversationCount))
	case d.redistributesContacts:
		return p.Line("passed to the new owners or requeued: %s", describeAgentConversations(d.conversationCount))
	default:
		return p.Line("requeued: %s", describeAgentConversations(d.conversationCount))
	}
}

func describeAgentConversations(has string) string {
	if has == "" {
		return "the agent's conversations"
	}
	return has
}
