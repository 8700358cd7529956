package cluster

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/client"
)

const limitsPath = "/v1/cluster/limits"

type limitValues struct {
	Keys       uint64 `json:"idempotency_keys"`
	HistoryMiB uint64 `json:"history_mib"`
}

type limitsInUse struct {
	limitValues
	Used limitValues
}

func (o *options) limitsCommand() *cobra.Command {
	var requests limitValues
	var yes bool
	cmd := &cobra.Command{
		Use:   "limits",
		Short: "Show or set the limits on idempotency keys and event history",
		Long: `Show or set the limits on idempotency keys and on the size of the event history. Every node
holds both in memory. rondo cluster status warns six hours before a limit is reached.

Each message stores an idempotency key of about 90 bytes for 24 hours. At the limit, new
messages and conversations are rejected, and all other requests continue.

Above its size limit, the history loses its oldest events, which cannot be undone. Events of
the last 24 hours are deleted only above twice the limit.

A limit that you do not name keeps its value.`,
		Example: `  rondo cluster limits
  rondo cluster limits --idempotency-keys 30000000 --history-mib 4096`,
		Args: cobra.NoArgs,
	}
	cmd.Flags().Uint64Var(&requests.Keys, "idempotency-keys", 0, "number of idempotency keys from which new messages are rejected (initially 10000000)")
	cmd.Flags().Uint64Var(&requests.HistoryMiB, "history-mib", 0, "size of the event history in MiB (initially 1024)")
	addYesFlag(cmd, &yes)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		switch given := cmd.Flags().Changed; {
		case given("idempotency-keys") && requests.Keys == 0, given("history-mib") && requests.HistoryMiB == 0:
			return cli.UsageErrorf("a limit cannot be 0 or switched off; pass a positive number")
		case requests == limitValues{}:
			return requestAndPrintSetting[limitsInUse](o, cmd, http.MethodGet, limitsPath, nil)
		}
		if err := cmp.Or(
			checkRange("--idempotency-keys", requests.Keys, fsm.MinKeyLimit, fsm.MaxKeyLimit),
			checkRange("--history-mib", requests.HistoryMiB, fsm.MinHistoryMiB, fsm.MaxHistoryMiB),
		); err != nil {
			return err
		}
		var now limitsInUse
		if err := o.withClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, http.MethodGet, limitsPath, nil, &now)
			return err
		}); err != nil {
			return err
		}
		if limit, used := requests.HistoryMiB, now.Used.HistoryMiB; limit > 0 && limit < min(used, now.HistoryMiB) {
			preview := fmt.Sprintf("Would delete the oldest %d MiB of the event history, which has %d MiB.", used-limit, used)
			if err := o.confirmDeletion(cmd, preview, yes); err != nil {
				return err
			}
		}
		return requestAndPrintSetting[limitsInUse](o, cmd, http.MethodPut, limitsPath, limitValues{cmp.Or(requests.Keys, now.Keys), cmp.Or(requests.HistoryMiB, now.HistoryMiB)})
	}
	return cmd
}

func (l limitsInUse) text() string {
	return fmt.Sprintf("Idempotency keys: %d of %d\nEvent history:    %d of %d MiB", l.Used.Keys, l.Keys, l.Used.HistoryMiB, l.HistoryMiB)
}

// limitWarnings are the limits that GET /v1/cluster/health reports as reached or close.
type limitWarnings []struct{ Says string }

func (list limitWarnings) warning() string {
	var lines []string
	for _, w := range list {
		lines = append(lines, "WARNING: "+w.Says)
	}
	return strings.Join(lines, "\n")
}
