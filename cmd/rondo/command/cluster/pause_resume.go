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

// outgoingRequestsStatus is the status of outgoing requests in GET /v1/cluster/health.
type outgoingRequestsStatus struct {
	Paused     bool
	Since      string
	Backup     string `json:"restored_from"`
	Waiting    int
	Exact      bool `json:"waiting_exact"`
	Events     int
	FromBackup int `json:"from_backup"`
}

// pauseWarning describes the paused requests, or returns "" if nothing is paused.
func (o outgoingRequestsStatus) pauseWarning() string {
	if !o.Paused {
		return ""
	}
	queued := formatRequestCount(o.Waiting, "is queued", "are queued")
	if !o.Exact {
		queued = "at least " + queued
	}
	if o.Events > 0 {
		queued += fmt.Sprintf(", including %s", cli.FormatCount(o.Events, "webhook event"))
	}
	message := fmt.Sprintf("Outgoing requests have been paused since %s, and %s.", o.Since, queued)
	if o.FromBackup > 0 {
		message += fmt.Sprintf(" When the backup was taken (%s), %s already queued: the old cluster may have sent them since.", o.Backup, formatRequestCount(o.FromBackup, "was", "were"))
	}
	return message
}

// statusHint returns the line for `rondo cluster status`.
func (o outgoingRequestsStatus) statusHint() string {
	if !o.Paused {
		return ""
	}
	return o.pauseWarning() + " To send them, run: rondo resume."
}

func formatRequestCount(n int, one, plural string) string {
	switch n {
	case 0:
		return "none " + one
	case 1:
		return "1 request " + one
	}
	return fmt.Sprintf("%d requests %s", n, plural)
}

// PauseAndResumeCommands returns `rondo pause` and `rondo resume`.
func PauseAndResumeCommands() []*cobra.Command {
	o := newOptions()
	list := []*cobra.Command{o.pauseCommand(), o.resumeCommand()}
	for _, cmd := range list {
		o.addRequestFlags(cmd.Flags())
	}
	return list
}

func (o *options) pauseCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "pause",
		Short: "Pause outgoing requests until rondo resume",
		Long: `Pause outgoing requests, cluster-wide, until you run "rondo resume". This stops webhooks,
messages to customers, invitations, password resets, and all email and Slack notifications,
including those that tell admins of problems. Help desks, ticket systems, mailboxes and
calendars are neither read nor updated, and /uptimez fails.

Conversations are still assigned, and rules run up to the step that would send a request.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return o.sendAndPrint(cmd, http.MethodPost, "/v1/cluster/pause", nil, "outgoing requests are paused%s; to send them, run: rondo resume\n")
		},
	}
}

func (o *options) resumeCommand() *cobra.Command {
	var yes, drop bool
	cmd := &cobra.Command{
		Use:   "resume",
		Short: "Resume outgoing requests after a restore or rondo pause",
		Long: `Send the queued outgoing requests and resume sending new ones. A cluster created by
"rondo restore" is paused until you run this command. A restored cluster also takes no
backups until then, so do not run it during a rehearsal.

The command lists the hosts and backup destinations that it enables.

It also shows how many requests are queued. Requests that were already queued when the
backup was taken may have been sent by the old cluster; --drop-restored discards them. Their
rules continue as if the request had failed, and webhooks do not receive events from before
the backup. On a terminal the command asks for confirmation, unless you pass --yes.`,
		Example: `  rondo resume
  rondo resume --drop-restored --yes`,
		Args: cobra.NoArgs,
	}
	addYesFlag(cmd, &yes)
	cmd.Flags().BoolVar(&drop, "drop-restored", false, "discard the requests that were already queued when the backup was taken")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		var health struct{ Outgoing outgoingRequestsStatus }
		var destinations string
		if err := o.withClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, http.MethodGet, "/v1/cluster/health", nil, &health)
			if health.Outgoing.Paused && o.format == formatText {
				destinations = describeDestinations(ctx, c, health.Outgoing.Backup != "")
			}
			return err
		}); err != nil {
			return err
		}
		if queued := health.Outgoing; queued.Paused && o.format == formatText {
			fmt.Fprintln(cmd.ErrOrStderr(), queued.pauseWarning())
			fmt.Fprintln(cmd.ErrOrStderr(), destinations)
			if !yes && o.canPrompt() {
				if err := askSendOrDropHeldRequests(cmd, queued, &drop); err != nil {
					return err
				}
			}
		}
		return o.sendAndPrint(cmd, http.MethodPost, "/v1/cluster/resume", map[string]bool{"drop_restored": drop}, "outgoing requests are resumed%s\n")
	}
	return cmd
}

// askSendOrDropHeldRequests asks whether to send or drop the queued requests.
func askSendOrDropHeldRequests(cmd *cobra.Command, queued outgoingRequestsStatus, drop *bool) error {
	question := "Send them now? [y/N] "
	switch {
	case *drop:
		question = fmt.Sprintf("Drop %s from before the backup, and send the others now? [y/N] ", cli.FormatCount(queued.FromBackup, "request"))
	case queued.FromBackup > 0:
		question = "Send all, or drop those from before the backup? [all/drop/N] "
	case queued.Waiting == 0:
		question = "Resume outgoing requests? [y/N] "
	}
	fmt.Fprint(cmd.ErrOrStderr(), question)
	response, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n') // EOF counts as no
	response = strings.ToLower(strings.TrimSpace(response))
	mustChoose := !*drop && queued.FromBackup > 0
	switch {
	case mustChoose && response == "drop":
		*drop = true
	case mustChoose && response == "all", !mustChoose && (response == "y" || response == "yes"):
	default:
		return errLeftPaused
	}
	return nil
}
