package importer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/httpapi/client"
)

const deskHelp = `Import a help desk's open conversations and their assignees. Agents are matched by
email address. The import does not write to the help desk, send messages to
customers or use turns.

Conversations that were already imported are unchanged, so you can stop with
Ctrl-C and run the command again to resume. Use --dry-run to preview the result.

Unassigned conversations are imported when the customer next writes, except in
GitHub, GitLab and Gitea. With --share-out, they are imported now and routed like
new conversations.`

// A helpDeskImport holds the options of `rondo connector import`.
type helpDeskImport struct {
	*cli.Options
	connector string
	dryRun    bool
	shareOut  bool
	agents    bool // first create agents who exist only in the help desk
}

// HelpDeskImportCommand returns `rondo connector import`. complete completes the name of the connector.
func HelpDeskImportCommand(o *cli.Options, complete cobra.CompletionFunc) *cobra.Command {
	d := helpDeskImport{Options: o}
	cmd := &cobra.Command{
		Use: "import CONNECTOR", Short: "Import a help desk's open conversations and their assignees", Long: deskHelp, Args: cobra.ExactArgs(1), ValidArgsFunction: complete,
		Example: "  rondo connector import chatwoot --dry-run\n  rondo connector import chatwoot --create-agents\n  rondo connector import chatwoot",
	}
	cmd.Flags().BoolVar(&d.dryRun, "dry-run", false, "show the counts and assignees without changing anything")
	cmd.Flags().BoolVar(&d.shareOut, "share-out", false, "also import unassigned conversations and route them now")
	cmd.Flags().BoolVar(&d.agents, "create-agents", false, "first create agents who exist only in the help desk, as rondo import agents does")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := o.Validate(); err != nil {
			return err
		}
		c, err := o.Client()
		if err != nil {
			return err
		}
		defer c.Close()
		d.connector = args[0]
		return d.run(cmd.Context(), c, o.Printer(cmd))
	}
	return cmd
}

func (d helpDeskImport) path(kind string) string {
	return "/v1/connectors/" + url.PathEscape(d.connector) + "/" + kind
}

func (d helpDeskImport) run(ctx context.Context, c *client.Client, out *cli.Printer) error {
	pending := map[string]string{} // by help desk id, the agents who would be created
	if d.agents {
		if _, err := d.startAndAwait(ctx, c, out, cli.Doc{"dry_run": true}); err != nil { // a dry run fetches the help desk's users
			return err
		}
		if err := d.createAgents(ctx, c, out, pending); err != nil {
			return err
		}
	}
	request := cli.Doc{"dry_run": d.dryRun}
	if len(pending) > 0 {
		request["new_agents"] = slices.Sorted(maps.Keys(pending))
	}
	raw, err := d.startAndAwait(ctx, c, out, request)
	if err != nil {
		return err
	}
	return showHelpDeskImport(out, raw, pending)
}

// errStopped is returned after Ctrl-C, and errEnded if a help desk error ended the import.
var (
	errStopped = errors.New("the import was stopped; run the command again to resume")
	errEnded   = errors.New("the import ended early; run the command again to resume")
)

// startAndAwait starts an import, or attaches to one in progress, and returns its final status.
func (d helpDeskImport) startAndAwait(ctx context.Context, c *client.Client, out *cli.Printer, request cli.Doc) (raw []byte, err error) {
	at := d.path("import")
	request["share_out"] = d.shareOut
	if err := d.sendRequest(ctx, c, http.MethodPost, at, request, &raw); err != nil {
		return nil, err
	}
	reporter := progressReporter{out: out, next: time.Now().Add(progressInterval)}
	for {
		state, err := decodeImportStatus(raw)
		switch {
		case err != nil:
			return nil, err
		case state.Running:
		case state.Stopped && state.Detail != "":
			return nil, fmt.Errorf("%w: %s", errEnded, state.Detail)
		case state.Stopped:
			return nil, errStopped
		default:
			return raw, nil
		}
		reporter.report(state)
		if sleep.For(ctx, pollInterval) != nil {
			return nil, d.stop(context.WithoutCancel(ctx), c)
		}
		if err := d.sendRequest(ctx, c, http.MethodGet, at, nil, &raw); err != nil && ctx.Err() == nil {
			return nil, err
		}
	}
}

// pollInterval is the interval for polling the import's status.
const pollInterval = 300 * time.Millisecond

func (d helpDeskImport) sendRequest(ctx context.Context, c *client.Client, method, path string, body cli.Doc, raw *[]byte) error {
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	var sent any
	if body != nil {
		sent = body
	}
	_, err := c.Do(ctx, method, path, sent, raw)
	return err //nolint:wrapcheck // a client.Problem says all
}

func (d helpDeskImport) stop(ctx context.Context, c *client.Client) error {
	var raw []byte
	if err := d.sendRequest(ctx, c, http.MethodDelete, d.path("import"), nil, &raw); err != nil {
		return fmt.Errorf("the import could not be stopped and is still running in the cluster: %w", err)
	}
	return errStopped
}

// createAgents creates an agent for each unmatched help desk user who has an email address. A dry
// run adds them to pending instead.
func (d helpDeskImport) createAgents(ctx context.Context, c *client.Client, out *cli.Printer, pending map[string]string) error {
	var response struct {
		OnlyThere []struct{ ID, Name, Email string } `json:"only_there"`
	}
	requestCtx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	if _, err := c.Do(requestCtx, http.MethodGet, d.path("agents"), nil, &response); err != nil {
		return err //nolint:wrapcheck // a client.Problem says all
	}
	who, err := fetchNameIndex(requestCtx, c)
	if err != nil {
		return err
	}
	to, end, err := openTarget(ctx, c, out, d.dryRun, d.Timeout)
	if err != nil {
		return err
	}
	defer end()
	t := &agentImporter{index: who, ignoresNamesakes: true}
	for _, user := range response.OnlyThere {
		if user.Email == "" {
			continue
		}
		newImporter, cancel := context.WithTimeout(ctx, d.Timeout)
		a, err := t.importRow(newImporter, to, row{cells: map[string]string{"name": user.Name, "email": user.Email}})
		cancel()
		dryRunPrefix := ""
		if d.dryRun {
			dryRunPrefix = "would be "
		}
		switch conflict := new(cli.UsageError); {
		case errors.As(err, &conflict):
			fmt.Fprintf(out.Err, "import: no agent for %s, because its id is taken or cannot be derived: "+
				"create one with rondo agent create ID --email %[1]s\n", shellword.Quote(cli.SanitizeForTerminal(user.Email)))
		case err != nil:
			return fmt.Errorf("create an agent for %s: %w", user.Email, err)
		default:
			if d.dryRun {
				pending[user.ID] = a.ID
			}
			fmt.Fprintf(out.Err, "import: agent %s %s%s: %s\n", a.ID, dryRunPrefix, a.Outcome, cli.SanitizeForTerminal(user.Email))
		}
	}
	return nil
}
