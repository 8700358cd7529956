package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
)

// listNodesTimeout bounds the status request before a removal. If it times out, no warning is shown.
const listNodesTimeout = 3 * time.Second

var errDeclined = errors.New("nothing was removed")

func addYesFlag(cmd *cobra.Command, yes *bool) {
	cmd.Flags().BoolVarP(yes, "yes", "y", false, "skip the confirmation prompt")
}

// confirmRemoval warns about the effect of a removal on the quorum and, on a terminal, asks for
// confirmation. An empty id means the node given by --server.
func (o *options) confirmRemoval(cmd *cobra.Command, id string, yes bool) error {
	if message := removalText(o.tryListNodes(cmd.Context()), id, o.serverAddresses()[0]); message != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), message)
	}
	if yes || !o.canPrompt() {
		return nil
	}
	who := id
	if who == "" {
		who = "the node at " + o.serverAddresses()[0]
	}
	if cli.AskYesOrNo(cmd, "Remove "+who+" permanently? Its id cannot be reused.") {
		return nil
	}
	return errDeclined
}

// tryListNodes returns the nodes, or nil if the request fails or exceeds listNodesTimeout.
func (o *options) tryListNodes(ctx context.Context) []nodeStatus {
	c, err := credentials.New(client.Options{Servers: o.serverAddresses(), Actor: o.actor})
	if err != nil {
		return nil // the removal request reports the error
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, listNodesTimeout)
	defer cancel()
	var list struct{ Items []nodeStatus }
	if _, err := c.Do(ctx, http.MethodGet, "/v1/cluster/nodes", nil, &list); err != nil {
		return nil
	}
	return list.Items
}

// removalText returns a warning if the cluster cannot tolerate another failure after removing
// the node with the given id (or address, if id is empty). It returns "" otherwise, or if that
// is unknown.
func removalText(nodes []nodeStatus, id, address string) string {
	gone := slices.IndexFunc(nodes, func(n nodeStatus) bool {
		return n.ID == id || id == "" && strings.HasSuffix(strings.TrimSuffix(address, "/"), "/"+n.HTTP)
	})
	if gone < 0 {
		return ""
	}
	voters, healthy, next := 0, 0, ""
	for i, n := range nodes {
		switch {
		case i == gone:
		case n.Role == "voter":
			voters++
			if n.Healthy {
				healthy++
			}
		case n.ReadReplica: // it never votes
		case n.Healthy && next == "":
			next = n.ID
		}
	}
	if nodes[gone].IfRemoved != clusterhealth.EffectNoSpare {
		return "" // a failure is still tolerated, or the cluster rejects the removal
	}
	message := fmt.Sprintf("Without %s the cluster cannot tolerate another failure: %d of %d voters remain healthy, and the quorum needs all of them.", nodes[gone].ID, healthy, voters)
	if next != "" {
		return message + fmt.Sprintf(" This changes once %s becomes a voter.", next)
	}
	return message + " Add a node soon (/manual/operate#add-a-node)."
}
