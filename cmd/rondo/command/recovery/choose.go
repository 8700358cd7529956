package recovery

import (
	"bufio"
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

// ofOneCluster returns the backups of the cluster that the operator means. Time alone cannot
// decide: a rehearsal or a staging cluster may have written the newest backup.
func (s *source) ofOneCluster(list []backup.Entry, prompt io.Writer) ([]backup.Entry, error) {
	var clusters []string
	for _, e := range list {
		if !slices.Contains(clusters, e.Cluster) {
			clusters = append(clusters, e.Cluster)
		}
	}
	if len(clusters) == 0 || len(clusters) == 1 && s.cluster == "" {
		return list, nil
	}
	overview := describe(list, clusters)
	chosen := s.cluster
	if chosen == "" && s.answers != nil {
		fmt.Fprintf(prompt, "%s has backups of several clusters:\n%sWhich cluster do you want to restore? ", s.place, overview)
		line, _ := bufio.NewReader(s.answers).ReadString('\n') // EOF chooses none
		chosen = strings.TrimSpace(line)
	}
	if chosen == "" {
		return nil, fmt.Errorf("%s has backups of several clusters:\n%sChoose one with --cluster ID or --backup NAME. Nothing was changed", s.place, overview)
	}
	list = slices.DeleteFunc(list, func(e backup.Entry) bool { return !strings.HasPrefix(strings.ReplaceAll(chosen, "-", ""), e.Cluster) })
	if len(list) == 0 {
		return nil, fmt.Errorf("%s has no backups of cluster %q, only of:\n%sNothing was changed", s.place, chosen, overview)
	}
	return list, nil
}

// describe returns a line for each cluster. list is sorted oldest first.
func describe(list []backup.Entry, clusters []string) string {
	var b strings.Builder
	for _, cluster := range clusters {
		own := slices.DeleteFunc(slices.Clone(list), func(e backup.Entry) bool { return e.Cluster != cluster })
		first, last := own[0], own[len(own)-1]
		fmt.Fprintf(&b, "  %s  %s from %s to %s, up to entry %d\n", cluster, cli.Count(len(own), "backup"),
			clock(first.Time.UnixMilli()), clock(last.Time.UnixMilli()), last.Index)
	}
	return b.String()
}

// notFuture returns an error if a backup was taken after a leap in time.
func notFuture(taken backupState) error {
	if time.Until(time.UnixMilli(taken.state.NowMs)) <= futureLimit {
		return nil
	}
	return fmt.Errorf("%s has the cluster time %s, which is ahead of this machine's clock (use --backup NAME to restore it anyway)", taken.name, clock(taken.state.NowMs))
}
