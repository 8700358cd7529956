package cluster

import (
	"context"
	"fmt"
	"net/http"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const retentionPath = "/v1/cluster/retention"

// retention is the retention policy for closed conversations.
type retention struct {
	ClosedDays *uint32 `json:"closed_days"` // nil: keep indefinitely
	Archive    *string `json:"archive"`     // nil: archive before deleting
}

// kept is the current policy and its progress.
type kept struct {
	retention
	Forgotten uint64 `json:"forgotten"`
	Due       int    `json:"due"` // capped at mostDue
	Problem   string `json:"problem"`
}

const (
	mostDue     = 10_000
	archiveNone = "none"
)

func keep(o *options) *cobra.Command {
	var forever bool
	var archive string
	cmd := &cobra.Command{
		Use:   "keep [DAYS]",
		Short: "Set the retention period of closed conversations",
		Long: `Delete closed conversations DAYS after their last activity. Deletion runs in the
background, oldest first, and cannot be undone. By default conversations are kept
indefinitely, and memory use on every node grows daily.

Each conversation is first archived to the backup destinations (backup.to), and is not
deleted until that succeeds. Use rondo backup find-conversation to read an archived
conversation. With --archive none, nothing is archived.

Without an argument, the command shows the current policy and its progress.`,
		Example: `  rondo cluster keep 365
  rondo cluster keep 365 --archive none
  rondo cluster keep --forever`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.Flags().BoolVar(&forever, "forever", false, "keep closed conversations indefinitely")
	cmd.Flags().StringVar(&archive, "archive", "", `"backups" archives conversations to backup.to before deleting them; "none" does not (default "backups")`)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case forever && len(args)+len(archive) > 0:
			return cli.Usage("pass either a number of days or --forever")
		case forever:
			return tell[kept](o, cmd, http.MethodPut, retentionPath, retention{})
		case len(args) == 0 && archive != "":
			return cli.Usage("--archive requires a number of days")
		case len(args) == 0:
			return tell[kept](o, cmd, http.MethodGet, retentionPath, nil)
		}
		days, err := strconv.ParseUint(args[0], 10, 32)
		if err != nil || days == 0 {
			return cli.Usage("%q is not a number of days; use --forever to keep conversations indefinitely", args[0])
		}
		n, asked := uint32(days), retention{}
		if asked.ClosedDays = &n; archive != "" {
			asked.Archive = &archive
		}
		return tell[kept](o, cmd, http.MethodPut, retentionPath, asked)
	}
	return cmd
}

// tell makes a request about a setting, and prints the setting from the response.
func tell[V interface{ text() string }](o *options, cmd *cobra.Command, method, path string, body any) error {
	var answer []byte
	var now V
	if err := o.call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		into := any(&now)
		if o.form != formText {
			into = &answer
		}
		_, err := c.Do(ctx, method, path, body, into)
		return err
	}); err != nil {
		return err
	}
	if o.form != formText {
		return o.write(cmd.OutOrStdout(), answer)
	}
	_, err := fmt.Fprintln(cmd.OutOrStdout(), now.text())
	return err
}

// text formats the policy for display.
func (k kept) text() string {
	if k.ClosedDays == nil {
		return "Closed conversations are kept indefinitely."
	}
	says := fmt.Sprintf("Closed conversations are deleted %s after their last activity. ", cli.Count(int(*k.ClosedDays), "day"))
	if k.Archive != nil && *k.Archive == archiveNone {
		says += "They are not archived."
	} else {
		says += "Each is archived to the backup destinations first."
	}
	due := strconv.Itoa(k.Due)
	if k.Due >= mostDue {
		due += " or more"
	}
	says += fmt.Sprintf("\nDeleted so far: %d. Due for deletion: %s.", k.Forgotten, due)
	if k.Problem != "" {
		says += "\nDeletion is blocked: " + k.Problem
	}
	return says
}
