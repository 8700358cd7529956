package cluster

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const retentionPath = "/v1/cluster/retention"

// retentionPolicy is the retention policy for closed conversations.
type retentionPolicy struct {
	ClosedDays *uint32 `json:"closed_days"` // nil: keep indefinitely
	Archive    *string `json:"archive"`     // nil: archive before deleting
}

// retentionStatus is the current policy and its progress.
type retentionStatus struct {
	retentionPolicy
	Forgotten uint64 `json:"forgotten"`
	Due       int    `json:"due"` // capped at maxDueCount
	Problem   string `json:"problem"`
}

const (
	maxDueCount = 10_000
	archiveNone = "none"
)

func (p retentionPolicy) previewPath() string {
	return fmt.Sprint(retentionPath, "/preview?closed_days=", *p.ClosedDays)
}

func (p retentionPolicy) describeDeletion(preview struct{ Due int }) string {
	count := cli.FormatCount(preview.Due, "closed conversation")
	if preview.Due >= maxDueCount {
		count = "at least " + count
	}
	if p.Archive != nil && *p.Archive == archiveNone {
		return "Would delete " + count + " now, without an archive."
	}
	return "Would archive and delete " + count + " now."
}

// requestAndPrintSetting makes a request about a setting, and prints the setting from the response.
func requestAndPrintSetting[V interface{ text() string }](o *options, cmd *cobra.Command, method, path string, body any) error {
	var response []byte
	var now V
	if err := o.withClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		into := any(&now)
		if o.format != formatText {
			into = &response
		}
		_, err := c.Do(ctx, method, path, body, into)
		return err
	}); err != nil {
		return err
	}
	if o.format != formatText {
		return o.printResponse(cmd.OutOrStdout(), response)
	}
	_, err := fmt.Fprintln(cmd.OutOrStdout(), now.text())
	return err
}

// text formats the policy for display.
func (r retentionStatus) text() string {
	if r.ClosedDays == nil {
		return "Closed conversations are kept indefinitely."
	}
	message := fmt.Sprintf("Closed conversations are deleted %s after their last activity. ", cli.FormatCount(int(*r.ClosedDays), "day"))
	if r.Archive != nil && *r.Archive == archiveNone {
		message += "They are not archived."
	} else {
		message += "Each is archived to the backup destinations first."
	}
	due := strconv.Itoa(r.Due)
	if r.Due >= maxDueCount {
		due += " or more"
	}
	message += fmt.Sprintf("\nDeleted so far: %d. Due for deletion: %s.", r.Forgotten, due)
	if r.Problem != "" {
		message += "\nDeletion is blocked: " + r.Problem
	}
	return message
}

const historyRetentionPath = "/v1/cluster/history-retention"

type historyRetention struct {
	Days     *uint32 `json:"days"` // nil: no period
	OldestAt string  `json:"oldest_at,omitempty"`
}

func (h historyRetention) describeDeletion(current historyRetention) string {
	cutoff := time.Now().UTC().AddDate(0, 0, -int(*h.Days))
	oldest, err := time.Parse(time.RFC3339, current.OldestAt)
	if err != nil || oldest.After(cutoff) {
		return "No event is that old yet, so nothing would be deleted now."
	}
	return fmt.Sprintf("Would delete the events, decisions and presence history from %s to %s.",
		oldest.Format(time.DateOnly), cutoff.Format(time.DateOnly))
}

func (h historyRetention) text() string {
	message := "The event history has no retention period: only its size limit applies."
	if h.Days != nil {
		message = fmt.Sprintf("Events, decisions and presence history are deleted after %s.", cli.FormatCount(int(*h.Days), "day"))
	}
	if h.OldestAt != "" {
		message += fmt.Sprintf("\nThe oldest event is from %s.", h.OldestAt)
	}
	return message
}
