package cluster

import (
	"context"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// confirmDeletion shows what a new setting would delete and, on a terminal, asks for confirmation. It writes only to
// standard error, because scripts parse standard output.
func (o *options) confirmDeletion(cmd *cobra.Command, preview string, yes bool) error {
	fmt.Fprintln(cmd.ErrOrStderr(), preview)
	if yes || !o.canPrompt() || cli.AskYesOrNo(cmd, "This starts at once and cannot be undone. Continue?") {
		return nil
	}
	return cli.ErrDeclined
}

// fetchPreview describes the response of path.
func fetchPreview[V any](ctx context.Context, c *client.Client, path string, describe func(V) string) (string, error) {
	var preview V
	_, err := c.Do(ctx, http.MethodGet, path, nil, &preview)
	return describe(preview), err
}

// checkRange rejects a value that the cluster would reject, so that nobody is asked to confirm it. Zero means unset.
// The error is no usage error, because scripts expect the exit code of the cluster's rejection.
func checkRange(name string, value, minimum, maximum uint64) error {
	if value != 0 && (value < minimum || value > maximum) {
		return fmt.Errorf("%s: %d is out of range; use a number from %d to %d", name, value, minimum, maximum)
	}
	return nil
}
