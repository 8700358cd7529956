package cluster

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const regionsPath = "/v1/cluster/regions"

func (o *options) preferRegionsCommand() *cobra.Command {
	var none bool
	cmd := &cobra.Command{
		Use:   "prefer [REGION...]",
		Short: "Set the preferred regions for the leader, in order of priority",
		Long: `Keep the leader in the first listed region that has a stable, healthy voter. Each node
declares its region with the region setting. After a failure, leadership returns
automatically, without a noticeable pause. A region without nodes is accepted with a
warning.

Without an argument, the command shows the preferred regions.`,
		Example: `  rondo cluster prefer eu us
  rondo cluster prefer --none    # the leader can be in any region`,
	}
	cmd.Flags().BoolVar(&none, "none", false, "allow the leader to be in any region")
	cmd.RunE = func(cmd *cobra.Command, regions []string) error {
		if none && len(regions) > 0 {
			return cli.UsageErrorf("pass either regions or --none")
		}
		if !none && len(regions) == 0 {
			return o.requestAndPrintRegions(cmd, http.MethodGet, nil)
		}
		return o.requestAndPrintRegions(cmd, http.MethodPut, map[string][]string{"preferred": append([]string{}, regions...)})
	}
	return cmd
}

// requestAndPrintRegions gets or sets the preferred regions and prints the result.
func (o *options) requestAndPrintRegions(cmd *cobra.Command, method string, body any) error {
	var response []byte
	var now struct {
		Preferred []string
		Warnings  []struct{ Detail string }
	}
	if err := o.withClient(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		if o.format != formatText {
			_, err := c.Do(ctx, method, regionsPath, body, &response)
			return err
		}
		_, err := c.Do(ctx, method, regionsPath, body, &now)
		return err
	}); err != nil {
		return err
	}
	if o.format != formatText {
		return o.printResponse(cmd.OutOrStdout(), response)
	}
	for _, w := range now.Warnings {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", w.Detail)
	}
	message := preferredRegionsHint(now.Preferred)
	if message == "" {
		message = "No region is preferred: the leader can be in any region."
	}
	_, err := fmt.Fprintln(cmd.OutOrStdout(), message)
	return err
}

// preferredRegionsHint describes the preferred regions, or returns "" if there are none.
func preferredRegionsHint(regions []string) string {
	switch len(regions) {
	case 0:
		return ""
	case 1:
		return "The leader stays in region " + regions[0] + " while that region has a healthy voter."
	}
	return "The leader stays in the first of these regions that has a healthy voter: " + strings.Join(regions, ", ") + "."
}
