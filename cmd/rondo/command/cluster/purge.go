package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/httpapi/client"
)

const purgePollInterval = 500 * time.Millisecond

// purgeLogPosition is the point in the Raft log that a purge covers.
type purgeLogPosition struct {
	Index uint64 `json:"index"`
	At    string `json:"at"`
}

func (o *options) purgeCommand() *cobra.Command {
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "purge",
		Short: "Take snapshots now, and remove erased data from every node's disk",
		Long: `Purge makes every node take two snapshots, delete the older snapshots and the log before
them, and overwrite the freed space in its files. Afterwards no node's data directory holds
contacts that were erased, or history that had expired, before the command. Nodes also do
this by themselves, within raft.purge_days.

The exit status is 0 once every node has finished. A node that is down purges when it
returns. Backups, the audit log and copies of events are not purged.`,
		Example: `  rondo contact erase p1 --yes && rondo cluster purge`,
		Args:    cobra.NoArgs,
	}
	cmd.Flags().DurationVar(&wait, "wait", 10*time.Minute, "how long to wait for the nodes; 0 only makes the request")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		var point purgeLogPosition
		var raw []byte
		if err := o.withClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, http.MethodPost, "/v1/cluster/purge", nil, &raw)
			return err
		}); err != nil {
			return err
		}
		if err := json.Unmarshal(raw, &point); err != nil {
			return fmt.Errorf("read the response: %w", err)
		}
		message := "The purge is requested. Each node reports it as purged in: rondo cluster status -o json\n"
		if wait > 0 {
			if err := awaitPurge(cmd.Context(), o, point.Index, time.Now().Add(wait)); err != nil {
				return err
			}
			message = fmt.Sprintf("Every node has purged its disk of what was deleted before %s.\n", point.At)
		}
		if o.format != formatText {
			return o.printResponse(cmd.OutOrStdout(), raw)
		}
		_, err := fmt.Fprint(cmd.OutOrStdout(), message)
		return err
	}
	return cmd
}

// awaitPurge waits until every node has purged through index. It does not wait for nodes that are
// down once the others have finished.
func awaitPurge(ctx context.Context, o *options, index uint64, deadline time.Time) error {
	const downAfter = 6 // polls; a busy node may miss one
	for onlyDown := 0; ; {
		busy, down, err := listUnpurgedNodes(ctx, o, index)
		if err != nil || len(busy)+len(down) == 0 {
			return err
		}
		if onlyDown++; len(busy) > 0 {
			onlyDown = 0
		}
		switch {
		case onlyDown >= downAfter:
			return fmt.Errorf("the purge is not confirmed on %s: unreachable. A node purges when it returns; if it is gone for good, remove it and wipe its disk", strings.Join(down, ", "))
		case time.Now().After(deadline):
			return fmt.Errorf("the purge has not finished on %s. It continues in the background; see the node's log", strings.Join(append(busy, down...), ", "))
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(purgePollInterval):
		}
	}
}

func listUnpurgedNodes(ctx context.Context, o *options, index uint64) (busy, down []string, err error) {
	var nodes struct {
		Items []struct {
			ID        string
			Reachable bool
			Purged    purgeLogPosition
		}
	}
	err = o.withClient(ctx, func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodGet, "/v1/cluster/nodes", nil, &nodes)
		return err
	})
	for _, n := range nodes.Items {
		switch {
		case !n.Reachable:
			down = append(down, n.ID)
		case n.Purged.Index < index:
			busy = append(busy, n.ID)
		}
	}
	return busy, down, err
}
