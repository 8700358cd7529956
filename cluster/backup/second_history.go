package backup

import (
	"context"
	"io"
	"slices"
	"strings"
)

// Two histories have the same cluster id after a machine was reverted or cloned. A cluster can see that a destination
// has changes that it lacks, but not which of the two has happened. It marks the destination, so that a restore no
// longer takes the id as proof of who has made a removal. The mark is a file of its own, which no list can overwrite.

const (
	secondHistoryPrefix = "rondo-second-history-"
	secondHistorySuffix = ".txt"
	secondHistoryText   = "This cluster has found changes here that it lacks: its machine was reverted, or a copy has written here.\n" +
		"A restore therefore asks before it repeats the removals that have this cluster's id.\n"
)

// A RemovalComparer is a Cluster that compares the removal lists with its state.
type RemovalComparer interface {
	// CompareRemovals reports whether the list has changes with the cluster's id that the cluster lacks. It fails only
	// if the cluster cannot be read.
	CompareRemovals(ctx context.Context, p *Destination, list ErasureAndRevocationList) (isSecondHistory bool, err error)
}

// HasSecondHistory reports whether a cluster has marked a second history in a destination that r was read from.
func (r ErasureAndRevocationList) HasSecondHistory(clusterID string) bool {
	return slices.Contains(r.secondHistories, shortClusterID(clusterID))
}

func parseSecondHistories(files []objectInfo) (clusters []string) {
	for _, f := range files {
		if rest, isMark := strings.CutPrefix(f.name, secondHistoryPrefix); isMark {
			clusters = append(clusters, strings.TrimSuffix(rest, secondHistorySuffix))
		}
	}
	return clusters
}

// compareDestination reports the backups and removals that the cluster lacks, and marks the destination if there are any.
// It fails only if the cluster cannot be read.
func (k *Scheduler) compareDestination(ctx context.Context, p *Destination, backups []Entry, removals ErasureAndRevocationList) error {
	diverged, _, err := k.reportDiverged(ctx, p, backups)
	if err != nil {
		return err
	}
	lacksRemovals := false
	if comparer, ok := k.cluster.(RemovalComparer); ok {
		lacksRemovals, err = comparer.CompareRemovals(ctx, p, removals)
	}
	clusterID := k.cluster.Latest().ClusterID
	hasSecondHistory := lacksRemovals || len(diverged) > 0
	if err != nil || !hasSecondHistory || removals.HasSecondHistory(clusterID) {
		return err
	}
	if err := p.writeMarker(ctx, secondHistoryPrefix+shortClusterID(clusterID)+secondHistorySuffix, secondHistoryText); err != nil {
		k.log.Warn("failed to mark a second history; will retry", "place", p, "error", err)
	}
	return nil
}

func (p *Destination) writeMarker(ctx context.Context, name, text string) error {
	ctx, cancel := context.WithTimeout(ctx, putTimeout)
	defer cancel()
	return p.files.create(ctx, name, func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	})
}
