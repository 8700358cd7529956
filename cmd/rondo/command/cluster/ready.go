package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// probeTimeout is shorter than the default timeout of a container health check.
const probeTimeout = 5 * time.Second

// maxResponseBytes limits how much of the response is printed.
const maxResponseBytes = 64 << 10

// readyCommand checks the readiness of one node, for containers without curl. It ignores other nodes:
// restarting a node because another one is down would make the outage worse.
func (o *options) readyCommand() *cobra.Command {
	var nodeID string
	cmd := &cobra.Command{
		Use:   "ready",
		Short: "Check the readiness of one node",
		Long: `Check whether one node is ready to serve requests, like GET /readyz, and fail if it is not.
Use it as a container health check. For the whole cluster, use rondo cluster status --check.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			addresses := o.serverAddresses()
			if len(addresses) != 1 {
				return cli.UsageErrorf("pass exactly one --server: the node to check")
			}
			if !slices.Contains([]string{"readyz", "servez", "livez"}, nodeID) {
				return cli.UsageErrorf("--probe is %q: use readyz, servez or livez", nodeID)
			}
			response, err := probeNode(cmd.Context(), addresses[0], nodeID)
			if response != "" {
				_, _ = fmt.Fprintln(cmd.OutOrStdout(), response)
			}
			return err
		},
	}
	cmd.Flags().StringVar(&nodeID, "probe", "readyz", "endpoint to check: readyz, servez or livez")
	return cmd
}

var errNotReady = errors.New("the node is not ready")

func probeNode(ctx context.Context, address, nodeID string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimRight(address, "/")+"/"+nodeID+"?verbose", nil)
	if err != nil {
		return "", cli.UsageErrorf("--server: %v", err)
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", fmt.Errorf("%w: %w", errNotReady, err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
	if err == nil && response.StatusCode != http.StatusOK {
		err = errNotReady
	}
	return strings.TrimSpace(string(text)), err
}
