package cluster

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"syscall"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
)

// shortenRepeatedReasons leaves the instructions for a node that a recovery holds to the summary, if that has them.
func (report *statusReport) shortenRepeatedReasons() {
	for i, n := range toHealthNodes(report.nodes) {
		if n.IsHeldByRecovery() && strings.Contains(strings.ToLower(report.health.Says), strings.ToLower(n.Reason)) {
			report.nodes[i].Reason = "serves no requests"
		}
	}
}

// addStoppedNodeHint explains a connection that this machine's node has refused. While the node is stopped, only
// its data directory shows that starting it would continue a failover.
func addStoppedNodeHint(err error, servers []string) error {
	local := credentials.FindLocalNode()
	if !errors.Is(err, syscall.ECONNREFUSED) || local == nil || !slices.Equal(servers, []string{local.Server}) {
		return err
	}
	hint := "The node on this machine is not running."
	if quarantine := storage.CheckQuarantine(local.DataDir()); quarantine != nil && !errors.Is(quarantine, fs.ErrPermission) {
		hint += " " + quarantine.Error()
	} else if lineage, _ := recovery.ReadLineage(local.DataDir()); lineage.CanBeAbandoned() { // an unreadable directory gets no advice
		hint += " Starting it continues a failover, which can stop the old cluster. " +
			"To keep the old cluster, run rondo recover --abandon first (/manual/two-sites#abandon-or-confirm-a-failover)."
	}
	return fmt.Errorf("%w\n%s", err, hint)
}
