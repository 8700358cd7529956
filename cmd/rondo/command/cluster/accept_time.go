package cluster

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const acceptTimeHelp = `Advance cluster time to the nodes' clocks. If the clocks are more than
cluster.max_leap_days ahead, the cluster keeps its old time until you run this
command, because it cannot tell a long shutdown from wrong clocks.

Check the date in "rondo cluster status" first. Cluster time never goes back:
tokens expire, and data past its retention is deleted. On a terminal the command
asks for confirmation, unless you pass --yes.`

func (o *options) acceptTimeCommand() *cobra.Command {
	var yes bool
	cmd := &cobra.Command{Use: "accept-time", Short: "Confirm that the clocks are right after a long shutdown", Long: acceptTimeHelp, Args: cobra.NoArgs}
	addYesFlag(cmd, &yes)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if !yes && o.canPrompt() && !askToAcceptTime(cmd, o.tryListNodes(cmd.Context())) {
			return errTimeDeclined
		}
		return o.sendAndPrint(cmd, http.MethodPost, "/v1/cluster/accept-time", nil, "cluster time follows the nodes' clocks%s\n")
	}
	return cmd
}

var errTimeDeclined = errors.New("cluster time was not changed")

// askToAcceptTime shows what the leader reports about the time, and asks whether to go on.
func askToAcceptTime(cmd *cobra.Command, nodes []nodeStatus) bool {
	for _, n := range nodes {
		for _, c := range n.Failing {
			if c.Name == "time" {
				difference, _, _ := strings.Cut(c.Detail, ". ")
				fmt.Fprintf(cmd.ErrOrStderr(), "The %s.\n", difference)
			}
		}
	}
	return cli.AskYesOrNo(cmd, "Are the nodes' clocks right? Advancing cluster time cannot be undone.")
}
