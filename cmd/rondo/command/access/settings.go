package access

import (
	"context"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

func (c command) setCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "set", Short: "Restrict what supervisors and agents can do, or allow password resets", Args: cobra.NoArgs,
		Example: "  rondo access set --restrict-agents\n  rondo access set --isolate-inboxes\n  rondo access set --restrict-supervisors=false",
	}
	flags := map[string]*bool{
		"restrict-supervisors": cmd.Flags().Bool("restrict-supervisors", false, "supervisors, and the rules they publish, need to be on an inbox's access list"),
		"restrict-agents":      cmd.Flags().Bool("restrict-agents", false, "agents change only their own conversations, and cannot edit contacts or create conversations"),
		"isolate-inboxes": cmd.Flags().Bool("isolate-inboxes", false,
			"agents, supervisors and scoped tokens see only the contacts, teams, agents and rules of their own inboxes"),
		"password-reset": cmd.Flags().Bool("password-reset", false, "people can reset a forgotten password by email"),
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		settings := map[string]bool{}
		for name, value := range flags {
			if cmd.Flags().Changed(name) {
				settings[strings.ReplaceAll(name, "-", "_")] = *value
			}
		}
		if len(settings) == 0 {
			return cli.UsageErrorf(
				"nothing to set: specify --restrict-supervisors, --restrict-agents, --isolate-inboxes or --password-reset, with =false to turn it off")
		}
		p := c.options.Printer(cmd)
		return c.options.WithClient(cmd.Context(), func(ctx context.Context, api *client.Client) error {
			var raw []byte
			if _, err := api.Do(ctx, http.MethodPut, "/v1/access/settings", settings, &raw); err != nil {
				return err
			}
			if done, err := p.PrintIfStructured(raw); done {
				return err
			}
			doc, err := cli.DecodeDoc(raw)
			if err != nil {
				return err
			}
			return showSettings(p, doc)
		})
	}
	return cmd
}

// showSettings prints the access settings, unless the node is too old to have them.
func showSettings(p *cli.Printer, doc map[string]any) error {
	p.PrintWarnings(doc)
	if isolated, known := doc["isolate_inboxes"].(bool); known {
		line := "inboxes are isolated"
		if !isolated {
			line = "inboxes are not isolated: agents see all contacts and the whole configuration"
		} else if doc["controlled"] != true {
			line = "inboxes are isolated only once access control is on; run rondo access start"
		}
		if err := p.Line("%s", line); err != nil {
			return err
		}
	}
	if isOn, known := doc["password_reset"].(bool); known {
		line := "password reset by email is off; to turn it on, run rondo access set --password-reset"
		if isOn {
			line = "password reset by email is on"
		}
		if err := p.Line("%s", line); err != nil {
			return err
		}
	}
	if doc["restrict_agents"] == true {
		if err := p.Line("agents can change only their own conversations"); err != nil {
			return err
		}
	}
	switch doc["restrict_supervisors"] {
	case true:
		return p.Line("inbox access lists apply to supervisors")
	case false:
		return p.Line("supervisors have access to every inbox; to apply access lists to them, run rondo access set --restrict-supervisors")
	default:
		return nil
	}
}
