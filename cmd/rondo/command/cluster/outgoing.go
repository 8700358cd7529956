package cluster

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

var errLeftPaused = errors.New("nothing was changed: outgoing requests are still paused")

// outgoing is the status of outgoing requests in GET /v1/cluster/health.
type outgoing struct {
	Paused   bool
	Since    string
	Backup   string `json:"restored_from"`
	Waiting  int
	Exact    *bool `json:"waiting_exact"` // nil: an older release, whose count is always exact
	Events   int
	Restored int `json:"from_backup"`
}

// says describes the paused requests, or returns "" if nothing is paused.
func (o outgoing) says() string {
	if !o.Paused {
		return ""
	}
	waits := calls(o.Waiting, "is queued", "are queued")
	if o.Exact != nil && !*o.Exact {
		waits = "at least " + waits
	}
	if o.Events > 0 {
		waits += fmt.Sprintf(", including %s", cli.Count(o.Events, "webhook event"))
	}
	says := fmt.Sprintf("Outgoing requests have been paused since %s, and %s.", o.Since, waits)
	if o.Restored > 0 {
		says += fmt.Sprintf(" When the backup was taken (%s), %s already queued: the old cluster may have sent them since.", o.Backup, calls(o.Restored, "was", "were"))
	}
	return says
}

// hint returns the line for `rondo cluster status`.
func (o outgoing) hint() string {
	if !o.Paused {
		return ""
	}
	return o.says() + " To send them, run: rondo resume."
}

func calls(n int, one, many string) string {
	switch n {
	case 0:
		return "none " + one
	case 1:
		return "1 request " + one
	}
	return fmt.Sprintf("%d requests %s", n, many)
}

// OutgoingCommands returns `rondo pause` and `rondo resume`.
func OutgoingCommands() []*cobra.Command {
	o := newOptions()
	list := []*cobra.Command{pauseCommand(o), resumeCommand(o)}
	for _, cmd := range list {
		callFlags(o, cmd.Flags())
	}
	return list
}

func pauseCommand(o *options) *cobra.Command {
	return &cobra.Command{
		Use:   "pause",
		Short: "Pause outgoing requests until rondo resume",
		Long: `Pause all webhook requests of rules and all webhook events, cluster-wide, until you run
"rondo resume". Conversations are still assigned, and rules run up to the step that
would send a request.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return o.change(cmd, http.MethodPost, "/v1/cluster/pause", nil, "outgoing requests are paused%s; to send them, run: rondo resume\n")
		},
	}
}

func resumeCommand(o *options) *cobra.Command {
	var yes, drop bool
	cmd := &cobra.Command{
		Use:   "resume",
		Short: "Resume outgoing requests after a restore or rondo pause",
		Long: `Send the queued outgoing requests and resume sending new ones. A cluster created by
"rondo restore" is paused until you run this command. A restored cluster also takes no
backups until then, so do not run it during a rehearsal.

The command shows how many requests are queued. Requests that were already queued when the
backup was taken may have been sent by the old cluster; --drop-restored discards them. Their
rules continue as if the request had failed, and webhooks do not receive events from before
the backup. On a terminal the command asks for confirmation, unless you pass --yes.`,
		Example: `  rondo resume
  rondo resume --drop-restored --yes`,
		Args: cobra.NoArgs,
	}
	yesFlag(cmd, &yes)
	cmd.Flags().BoolVar(&drop, "drop-restored", false, "discard the requests that were already queued when the backup was taken")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		var health struct{ Outgoing outgoing }
		if err := o.call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, http.MethodGet, "/v1/cluster/health", nil, &health)
			return err
		}); err != nil {
			return err
		}
		if waits := health.Outgoing; waits.Paused && o.form == formText {
			fmt.Fprintln(cmd.ErrOrStderr(), waits.says())
			if !yes && o.asks() {
				if err := chooseCalls(cmd, waits, &drop); err != nil {
					return err
				}
			}
		}
		return o.change(cmd, http.MethodPost, "/v1/cluster/resume", map[string]bool{"drop_restored": drop}, "outgoing requests are resumed%s\n")
	}
	return cmd
}

// chooseCalls asks whether to send or drop the queued requests.
func chooseCalls(cmd *cobra.Command, waits outgoing, drop *bool) error {
	question := "Send them now? [y/N] "
	switch {
	case *drop:
		question = fmt.Sprintf("Drop %s from before the backup, and send the others now? [y/N] ", cli.Count(waits.Restored, "request"))
	case waits.Restored > 0:
		question = "Send all, or drop those from before the backup? [all/drop/N] "
	case waits.Waiting == 0:
		question = "Resume outgoing requests? [y/N] "
	}
	fmt.Fprint(cmd.ErrOrStderr(), question)
	answer, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n') // EOF counts as no
	answer = strings.ToLower(strings.TrimSpace(answer))
	chooses := !*drop && waits.Restored > 0
	switch {
	case chooses && answer == "drop":
		*drop = true
	case chooses && answer == "all", !chooses && (answer == "y" || answer == "yes"):
	default:
		return errLeftPaused
	}
	return nil
}
