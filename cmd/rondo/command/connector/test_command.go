package connector

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// A testResult holds the displayed fields of the response to POST /v1/connectors/{id}/test.
type testResult struct {
	Missing []struct{ Code, Name, Detail string }
	Events  []struct {
		Kind           string
		Type, Customer *string
		Form           *formReading
	}
	Preview *struct {
		Conversation struct {
			Assignee   *string
			Assignment struct{ Offer *struct{ Agent string } }
		}
	}
	Connector   string
	Explanation string
	ReadIn      string `json:"read_in"`

	TicketSystem *ticketReading `json:"ticket_system"`
	Captcha      struct{ State, Detail string }
}

func testCommand(o *cli.Options) *cobra.Command {
	sample, agent, ticket := "", "", ""
	cmd := &cobra.Command{
		Use: "test CONNECTOR", Short: "Simulate a message, and show who would get it and what is missing", Args: cobra.ExactArgs(1),
		Long: `Simulate a message from the provider as a dry run. The message is signed with the
connector's secret, verified, parsed and routed, but nothing is changed. The exit
code is 1 if the setup is incomplete or no agent would get the conversation.

Use -f to test a real payload (JSON, form or email). It needs no signature. For a
form, the output shows which answer became which detail of the contact.

For a ticket system, the output shows what was read from real tickets. Writing is
tested only with --ticket, which really assigns that ticket and then restores it.

For a slack or smtp connector, --agent sends a real test message to that agent.
Without it, an smtp connector only connects and signs in.`,
		Example: `  rondo connector test whatsapp
  rondo connector test shop -f sample.json
  rondo connector test slack --agent ana
  rondo connector test gitea --ticket 42`,
	}
	cmd.Flags().StringVarP(&sample, "file", "f", "", "file with a payload from the provider, or - for standard input")
	cmd.Flags().StringVar(&agent, "agent", "", "agent who receives a test message from a slack or smtp connector")
	cmd.Flags().StringVar(&ticket, "ticket", "", "id of an open ticket that the test may assign in a ticket system")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		body := cli.Doc{}
		if agent != "" {
			body["agent"] = agent
		}
		if ticket != "" {
			body["ticket"] = ticket
		}
		if sample != "" {
			text, err := readInput(cmd, sample)
			if err != nil {
				return cli.UsageErrorf("--file: %w", err)
			}
			body["sample"] = text
		}
		if _, err := awaitMailboxPoll(cmd.Context(), o, connectorSpec{id: args[0]}.path()); err != nil {
			return err
		}
		var raw []byte
		if err := o.WithClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, http.MethodPost, connectorSpec{id: args[0]}.path()+"/test", body, &raw)
			return err
		}); err != nil {
			return err
		}
		return showTestResult(o.Printer(cmd), raw)
	}
	return cmd
}

func showTestResult(p *cli.Printer, raw []byte) error {
	var t testResult
	if err := json.Unmarshal(raw, &t); err != nil {
		return fmt.Errorf("decode the response: %w", err)
	}
	done, err := p.PrintIfStructured(raw)
	if !done {
		err = p.Text(t.TicketSystem.describe() + t.describeAssignment() + t.describeForms())
	}
	if err != nil || len(t.Missing) == 0 {
		return err
	}
	var missing []string
	for _, one := range t.Missing {
		missing = append(missing, one.Detail)
	}
	return errors.New(strings.Join(missing, "\n"))
}

// describeAssignment describes who would get the message, and why.
func (t testResult) describeAssignment() string {
	who := ""
	if t.Preview != nil {
		switch c := t.Preview.Conversation; {
		case c.Assignee != nil:
			who = *c.Assignee + " would be assigned a new conversation.\n"
		case c.Assignment.Offer != nil:
			who = c.Assignment.Offer.Agent + " would be offered a new conversation.\n"
		default:
			who = "No agent would be assigned a new conversation.\n"
		}
	}
	for _, e := range t.Events {
		if e.Kind == "unknown" && e.Type != nil && len(t.Missing) == 0 {
			who += "Unrecognised event type: " + *e.Type + "\n"
		}
	}
	if t.ReadIn == "nowhere" {
		t.Explanation += "\nUnless agents use the provider's own app, nobody can read whole messages. " +
			"Set the secret relay_url, set the inbox's --reply-url to a web link with {address}, or connect a help desk."
	}
	if t.Captcha.State == "unproven" && len(t.Missing) == 0 || t.Captcha.State == "scored" {
		t.Explanation += "\nNote: " + t.Captcha.Detail + "."
	}
	return cli.SanitizeForTerminal(who + t.Explanation + "\n")
}
