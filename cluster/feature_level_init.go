package cluster

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// Every state starts at feature level 1. The first leader of a new cluster raises the level
// before it becomes ready.
//
// Invariant: no request sees the initial level. Writes and linearizable reads need a ready
// leader, and stale reads and readiness need one completed fence.

// foundingTimeout is how long the first leader waits for founding members that do not
// respond. After that it assumes that they run its own version.
const foundingTimeout = 2 * time.Second

// isNewCluster reports whether nothing but elections has happened in a cluster. An upgraded or
// restored cluster is never new: its nodes have announced themselves.
func isNewCluster(s *store.State) bool {
	if s.FeatureLevel > store.FirstFeatureLevel || s.Deleted.HasAny() {
		return false
	}
	for record := range s.Records.From(store.RecordID{}) {
		if record.Event != store.TermBegun {
			return false
		}
	}
	return true
}

// initFeatureLevel raises a new cluster to the highest feature level that its founding members
// support. The caller has applied every committed entry.
func (i *leaderTerm) initFeatureLevel(ctx context.Context, c clusterClock) error {
	if i.self.Semantics == store.FirstFeatureLevel || !isNewCluster(i.replica.machine.Latest()) {
		return nil
	}
	level, err := i.commonFeatureLevel(ctx)
	if err == nil && level > store.FirstFeatureLevel {
		_, err = i.appendDirect(ctx, c, i.listFoundingCommands(level)...)
	}
	if err != nil {
		return fmt.Errorf("set the feature level of the new cluster: %w", err)
	}
	return nil
}

// listFoundingCommands returns the commands of a new cluster's first entry. They share the entry, so that a crash cannot
// leave a cluster that is no longer new, and is open by accident.
func (i *leaderTerm) listFoundingCommands(level uint32) []fsm.Command {
	commands := []fsm.Command{fsm.RaiseSemantics{To: level, Founding: true}}
	if i.self.FoundsWithAccessControl {
		// Nobody learns a secret of the first token. The machine's owner invites the first admin.
		unknown := fsm.NewSecret{Minted: sha256.Sum256([]byte(rand.Text()))}
		commands = append(commands, fsm.StartAccess{NewSecret: unknown})
	}
	return commands
}

// commonFeatureLevel returns the lowest feature level among the voters that respond. They must be
// a quorum: a silent voter may run an older release, which stops at a level it does not
// know, and the cluster has to survive that.
func (i *leaderTerm) commonFeatureLevel(ctx context.Context) (uint32, error) {
	level, responded := i.self.Semantics, map[string]bool{string(i.self.ID): true}
	for deadline := time.Now().Add(foundingTimeout); ctx.Err() == nil; sleep(ctx, retryPause) {
		reports, asked, voters := i.peers.pollVoters(ctx)
		for range asked {
			if r := <-reports; r.err == nil {
				responded[r.peer.id] = true
				level = min(level, max(r.stats.Member.FeatureLevel, store.FirstFeatureLevel))
			}
		}
		if len(responded) >= voters || len(responded) > voters/2 && time.Now().After(deadline) {
			return level, nil
		}
	}
	return 0, ctx.Err()
}
