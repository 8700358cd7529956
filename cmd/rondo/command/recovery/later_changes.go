package recovery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/removal"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/fsm/store"
)

// destinationTimeout bounds the search of backup.to, which may be in the site that has failed.
const destinationTimeout = 10 * time.Second

// laterChanges is what backup destinations know about the time after a state.
type laterChanges struct {
	removals       fsm.Removed
	description    []string  // names the tokens and agents
	removalsUntil  time.Time // the removals are complete up to this time; zero if there is no list
	isUntilUnknown bool
	lacksAgents    bool
	newerBackup    backup.LocatedEntry
	warnings       []string
}

// A destinationContent is what was read from one destination.
type destinationContent struct {
	destination *backup.Destination
	backups     []backup.Entry
	removals    backup.ErasureAndRevocationList
	err         error
}

func readDestination(ctx context.Context, destination *backup.Destination) destinationContent {
	content := destinationContent{destination: destination}
	content.backups, content.err = destination.List(ctx)
	if content.err == nil {
		content.removals, content.err = destination.ReadRemovals(ctx)
	}
	return content
}

// readConfiguredDestinations reads backup.to concurrently. It abandons a destination that hangs, because a
// read from a network file system cannot be cancelled.
func readConfiguredDestinations(ctx context.Context, c server.Config) (all []destinationContent) {
	destinations, err := c.Backup.OpenDestinations()
	if err != nil {
		return []destinationContent{{err: err}}
	}
	ctx, cancel := context.WithTimeout(ctx, destinationTimeout)
	defer cancel()
	results := make(chan destinationContent, len(destinations))
	for _, destination := range destinations {
		go func() { results <- readDestination(ctx, destination) }()
	}
	for range destinations {
		select {
		case content := <-results:
			all = append(all, content)
		case <-ctx.Done():
			return append(all, destinationContent{err: fmt.Errorf("a destination in backup.to did not respond within %s", destinationTimeout)})
		}
	}
	return all
}

func (d destinationContent) hasBackupOf(clusterID string) bool {
	return slices.ContainsFunc(d.backups, func(e backup.Entry) bool { return e.IsOfCluster(clusterID) })
}

func findLaterChanges(s *store.State, contents []destinationContent) (later laterChanges) {
	var lists []removal.List
	var backups []backup.Entry
	for _, content := range contents {
		if content.err != nil {
			later.warnings = append(later.warnings, fmt.Sprintf("%v; a newer backup or removal may be missed", content.err))
		}
		for _, e := range content.backups {
			if e.IsOfCluster(s.ClusterID) && e.Index > max(s.Index, later.newerBackup.Index) {
				later.newerBackup = backup.LocatedEntry{Entry: e, Destination: content.destination}
			}
		}
		lists = append(lists, content.removals)
		backups = append(backups, content.backups...)
	}
	later.setRemovals(s, backup.MergeRemovals(lists...), backups)
	return later
}

func (l *laterChanges) setRemovals(s *store.State, all removal.List, backups []backup.Entry) {
	copies := all.FindCopies(s.ClusterID, backups)
	later := all.Filter(func(origin backup.Origin, at time.Time) bool {
		return origin.Cluster == s.ClusterID || at.UnixMilli() >= s.NowMs // a reverted machine can lack earlier ones too
	})
	l.lacksAgents = len(all.Writers) == len(copies)
	l.removalsUntil = all.UpToDate
	l.isUntilUnknown = len(copies) > 0 // a copy may have written last
	own := later.Filter(func(origin backup.Origin, _ time.Time) bool { return !slices.Contains(copies, origin) })
	l.removals = removal.FindMissing(s, own)
	nowMs := time.Now().UnixMilli()
	commands := fsm.RemovalCommands(s, l.removals, nowMs)
	l.description = removal.Describe(fsm.RemovalCommands(s, fsm.Removed{Tokens: l.removals.Tokens, Agents: l.removals.Agents}, nowMs))
	l.description = append(l.description, removal.DescribeLostGrants(s, own, nowMs)...)
	if ignored := len(fsm.RemovalCommands(s, removal.FindMissing(s, later), nowMs)) - len(commands); ignored > 0 {
		l.warnings = append(l.warnings, fmt.Sprintf("ignored %s made in a copy of this cluster (/manual/backup-and-restore#what-stays-removed)",
			cli.FormatCount(ignored, "removal")))
	}
}

// A replacedData is what a restore needs from the data that it replaces, which can be ahead of the removal lists.
type replacedData struct {
	removals removal.List
	writer   backup.ListWriter
}

// readReplacedData returns the zero value for an empty or damaged directory, on which a restore must work too.
func readReplacedData(dataDir string) replacedData {
	s, err := recovery.Read(dataDir)
	if err != nil {
		return replacedData{}
	}
	lastEntry := time.UnixMilli(s.State.NowMs)
	writer := backup.ListWriter{Related: s.Lineage.RelatedClusters(), FirstSeen: lastEntry, LastSeen: lastEntry}
	writer.Cluster = s.State.ClusterID
	list := backup.ListRemovals(s.State)
	list.Agents = append(list.Agents, removal.ReadSavedReinstatements(dataDir)...)
	return replacedData{list, writer}
}

// contentFor returns nothing unless the data is of a cluster or its relatives, because it may be left from a rehearsal.
func (d replacedData) contentFor(clusterID string) destinationContent {
	if d.writer.Cluster != clusterID && !slices.Contains(d.writer.Related, clusterID) {
		return destinationContent{}
	}
	d.removals.Writers = []backup.ListWriter{d.writer}
	return destinationContent{removals: d.removals}
}

// printLaterChanges names a newer backup, and the destinations that could not be read.
func (r *reportWriter) printLaterChanges(later laterChanges) {
	if e := later.newerBackup; e.Name != "" {
		r.printRow("newer backup", "up to entry %d; to use it instead: rondo restore %s --backup %s --replace",
			e.Index, shellword.Quote(e.Destination.String()), shellword.Quote(e.Name))
	}
	for _, warning := range later.warnings {
		r.printRow("warning", "%s", warning)
	}
}

// printRemovals prints what was removed again. source names where the state came from.
func (r *reportWriter) printRemovals(later laterChanges, changed fsm.RestoreSummary, source string) {
	if later.removalsUntil.IsZero() {
		r.printRow("removed", "nothing: there is no list of later erasures, revocations and suspensions. Repeat them before you allow access")
		return
	}
	until := formatTimestamp(later.removalsUntil.UnixMilli())
	if later.isUntilUnknown {
		until = "an unknown time, because a copy of this cluster has written to the same destination"
	}
	r.printRow("removed", "%s erased and %s revoked after %s, and %s suspended, up to %s", cli.FormatCount(changed.Contacts, "contact"),
		cli.FormatCount(changed.Tokens, "token"), source, cli.FormatCount(changed.Agents, "agent"), until)
	for _, sentence := range later.description {
		r.printRow("", "%s", sentence)
	}
	if later.lacksAgents {
		r.printRow("warning", "the removal lists are from an older release, and name no agents: suspend those who have left since")
	}
}
