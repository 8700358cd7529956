package join

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/httpapi/client"
)

// warnOfUnfinishedUpgrade tells an operator who grows the cluster what is missing until its upgrade is finished.
func warnOfUnfinishedUpgrade(ctx context.Context, api *client.Client, out io.Writer) {
	var cluster struct {
		Upgrade *struct {
			Finished bool
			Level    uint32 `json:"semantics"`
		}
	}
	_, err := api.Do(ctx, http.MethodGet, "/v1/cluster", nil, &cluster)
	if err != nil || cluster.Upgrade == nil || cluster.Upgrade.Finished { // the command works without the warning
		return
	}
	effect := "new features are disabled"
	if !feature.PublicSite.ActiveAt(cluster.Upgrade.Level) {
		effect = "the nodes do not share an ACME certificate, and the public URL fails with the node that has it"
	}
	fmt.Fprintf(out, "Warning: the upgrade is not finished, so %s.\n"+
		"To finish it, which rules out a downgrade, run: sudo rondo cluster finish-upgrade\n", effect)
}
