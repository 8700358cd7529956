package recovery

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// futureLimit is how far a backup's cluster time may be ahead of this machine's clock before
// restore skips it. Cluster time never goes back, so such a backup would bring a leap in time into
// the new cluster.
const futureLimit = 24 * time.Hour

// selectClusterBackups returns the backups of the cluster that the operator means. Time alone cannot
// decide: a rehearsal or a staging cluster may have written the newest backup.
func (s *backupSource) selectClusterBackups(list []backup.Entry, prompt io.Writer) ([]backup.Entry, error) {
	var clusters []string
	for _, e := range list {
		if !slices.Contains(clusters, e.Cluster) {
			clusters = append(clusters, e.Cluster)
		}
	}
	if len(clusters) == 0 || len(clusters) == 1 && s.cluster == "" {
		return list, nil
	}
	overview := describeClusters(list, clusters)
	chosen := s.cluster
	if chosen == "" && s.input != nil {
		fmt.Fprintf(prompt, "%s has backups of several clusters:\n%sWhich cluster do you want to restore? ", s.location, overview)
		chosen, _ = readResponse(s.input) // cancelling chooses none
	}
	if chosen == "" {
		return nil, fmt.Errorf("%s has backups of several clusters:\n%sChoose one with --cluster ID or --backup NAME. Nothing was changed", s.location, overview)
	}
	list = slices.DeleteFunc(list, func(e backup.Entry) bool { return !strings.HasPrefix(strings.ReplaceAll(chosen, "-", ""), e.Cluster) })
	if len(list) == 0 {
		return nil, fmt.Errorf("%s has no backups of cluster %q, only of:\n%sNothing was changed", s.location, chosen, overview)
	}
	return list, nil
}

// describeClusters returns a line for each cluster. list is sorted oldest first.
func describeClusters(list []backup.Entry, clusters []string) string {
	var b strings.Builder
	for _, cluster := range clusters {
		own := slices.DeleteFunc(slices.Clone(list), func(e backup.Entry) bool { return e.Cluster != cluster })
		first, last := own[0], own[len(own)-1]
		fmt.Fprintf(&b, "  %s  %s from %s to %s, up to entry %d\n", cluster, cli.FormatCount(len(own), "backup"),
			formatTimestamp(first.Time.UnixMilli()), formatTimestamp(last.Time.UnixMilli()), last.Index)
	}
	return b.String()
}

// checkNotFromFuture returns an error if a backup was taken after a leap in time.
func checkNotFromFuture(loaded loadedBackup) error {
	if time.Until(time.UnixMilli(loaded.state.NowMs)) <= futureLimit {
		return nil
	}
	return fmt.Errorf("%s has the cluster time %s, which is ahead of this machine's clock (use --backup NAME to restore it anyway)", loaded.name, formatTimestamp(loaded.state.NowMs))
}
