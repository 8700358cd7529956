package cluster

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	// defaultDowngradeWindow is the default downgrade window after the last member is upgraded.
	defaultDowngradeWindow = 24 * time.Hour

	// ManualUpgradeFinish, as Maintenance.DowngradeWindow, keeps the downgrade window open until FinishUpgrade is called.
	ManualUpgradeFinish time.Duration = -1

	// upgradeCheckInterval is how often the leader checks whether an upgrade can be finished.
	upgradeCheckInterval = time.Second
)

// A featureLevelUpgrader raises the feature level (see fsm.RaiseSemantics) on the leader, once every member
// supports it and the downgrade window has passed or an operator requests it.
type featureLevelUpgrader struct {
	self            Identity
	downgradeWindow time.Duration // the downgrade window, or ManualUpgradeFinish
	replica         *replica
	peers           *peerClient
	proposer        *proposer
	leaderState     *leaderState
	logger          hclog.Logger

	mu    sync.Mutex
	since versionChanges
}

// versionChanges tracks when a node last changed its version. The node table cannot tell: a node
// also announces itself when only its address has changed.
type versionChanges struct {
	seen   store.RecordID // newest record at the last look
	rows   map[store.NodeID]store.Node
	lastMs int64
}

// An UpgradeStatus is the progress of a rolling upgrade.
type UpgradeStatus struct {
	FeatureLevel uint32 // current feature level
	Next         uint32 // feature level after the upgrade; equal to FeatureLevel if there is none
	Behind       string // the members that block the upgrade, and the fix; "" if none
	ClosesMs     int64  // when the downgrade window closes; 0 if it is closed or has no deadline
}

// run loops until ctx ends. finish must call u.finish while excluding membership changes.
func (u *featureLevelUpgrader) run(ctx context.Context, finish func(context.Context) error) {
	for ctx.Err() == nil {
		if s := u.status(u.replica.machine.Latest()); u.leaderState.isReady() && s.ClosesMs != 0 && u.replica.machine.nowMs() >= s.ClosesMs {
			if err := finish(ctx); err != nil && ctx.Err() == nil {
				u.logger.Debug("the upgrade is not finished yet", "error", err)
			}
		}
		sleep(ctx, upgradeCheckInterval)
	}
}

// status implements Group.Upgrade.
func (u *featureLevelUpgrader) status(state *store.State) UpgradeStatus {
	if isNewCluster(state) {
		return UpgradeStatus{FeatureLevel: state.FeatureLevel, Next: state.FeatureLevel}
	}
	s := UpgradeStatus{FeatureLevel: state.FeatureLevel, Next: u.self.Semantics}
	finished := state.FeatureLevel >= u.self.Semantics
	servers := u.replica.servers()
	newest := u.self.Semantics // a node that has not been upgraded must not call the upgrade finished
	for _, server := range servers {
		row, _ := state.Nodes.Announced(store.NodeID(server.ID))
		newest = max(newest, row.FeatureLevel)
	}
	var behind []string
	for _, server := range servers {
		row, known := state.Nodes.Announced(store.NodeID(server.ID))
		switch {
		case !known && finished: // a joining node, which cannot have an older version
		case !known:
			behind = append(behind, fmt.Sprintf("%s has not announced itself yet", server.ID))
		case row.FeatureLevel < newest:
			behind = append(behind, fmt.Sprintf("%s runs %s", row.ID, row.Version))
		}
		s.Next = min(s.Next, max(row.FeatureLevel, state.FeatureLevel))
	}
	if len(behind) > 0 {
		s.Behind = strings.Join(behind, ", ") + ": upgrade it, or remove it if it is permanently lost"
	}
	if finished {
		s.Next = state.FeatureLevel
		return s
	}
	if upgradedMs := u.lastUpgradeMs(state); s.Behind == "" && u.downgradeWindow != ManualUpgradeFinish {
		s.ClosesMs = upgradedMs + u.downgradeWindow.Milliseconds()
	}
	return s
}

// lastUpgradeMs returns when a node last changed its version. In doubt it returns a later
// time, which keeps the rollback window open for longer: the first look of a process counts
// every announcement. An announcement whose record was deleted is older than the window.
func (u *featureLevelUpgrader) lastUpgradeMs(state *store.State) int64 {
	u.mu.Lock()
	defer u.mu.Unlock()
	newest := state.Records.NewestRecordID()
	if newest.Compare(u.since.seen) <= 0 {
		return u.since.lastMs
	}
	rows := map[store.NodeID]store.Node{}
	for row := range state.Nodes.All() {
		rows[row.ID] = row
		if was := u.since.rows[row.ID]; !row.Removed && row != was && !isVersionUnchangedSince(state, u.since.seen, was, row) {
			u.since.lastMs = max(u.since.lastMs, state.Records.TimeOfSeq(row.Revision))
		}
	}
	u.since.seen, u.since.rows = newest, rows
	return u.since.lastMs
}

// isVersionUnchangedSince reports whether a node has certainly kept its version since the record seen.
// Builds may share a version string, so the feature level is compared too. Two announcements
// may be a rollback and a second upgrade.
func isVersionUnchangedSince(state *store.State, seen store.RecordID, was, now store.Node) bool {
	if was.Version != now.Version || was.FeatureLevel != now.FeatureLevel || state.Deleted.HasDeletedAfter(seen) {
		return false
	}
	for record := range state.Records.From(seen) {
		if record.Event == store.NodeAnnounced && record.Node == now.ID && record.Seq > was.Revision {
			return record.Seq == now.Revision
		}
	}
	return false
}

// finish raises the feature level to the highest that every member supports. All members must
// respond: one that is down could return with the older version and would stop at the first new
// entry.
func (u *featureLevelUpgrader) finish(ctx context.Context) error {
	s := u.status(u.replica.machine.Latest())
	switch {
	case s.Next == s.FeatureLevel && s.Behind != "":
		return newMembershipError(CodeUpgradeUnfinished, "%s", s.Behind)
	case s.Next == s.FeatureLevel:
		return nil
	}
	if err := u.confirmMembersSupport(ctx, s.Next); err != nil {
		return err
	}
	raise := fsm.NewItem(fsm.RaiseSemantics{To: s.Next}, principalNode, "", newIdempotencyKey())
	outcome, _, err := u.proposer.propose(ctx, raise)
	if err == nil && outcome.Rejection != nil {
		err = newMembershipError(CodeUpgradeUnfinished, "%s", outcome.Rejection.Detail)
	}
	if err != nil {
		return fmt.Errorf("raise the feature level to %d: %w", s.Next, err)
	}
	u.logger.Info("upgrade finished: new features are enabled, and older versions can no longer join", "semantics", s.Next)
	return nil
}

// confirmMembersSupport verifies that the running process of every member supports the feature level.
func (u *featureLevelUpgrader) confirmMembersSupport(ctx context.Context, featureLevel uint32) error {
	servers := u.replica.servers()
	errs := make([]error, len(servers))
	var wg sync.WaitGroup
	for i, server := range servers {
		if server.ID == u.replica.self {
			continue
		}
		wg.Go(func() {
			switch found, err := u.peers.fetchStats(ctx, server.ID); {
			case err != nil:
				errs[i] = newMembershipError(CodeUpgradeUnfinished, "%s is unreachable: start it, or remove it if it is permanently lost (rondo cluster remove %s)", server.ID, server.ID)
			case found.Member.FeatureLevel < featureLevel:
				errs[i] = newMembershipError(CodeUpgradeUnfinished, "%s runs %s: upgrade it first", server.ID, found.Version)
			}
		})
	}
	wg.Wait()
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

// rejectIfNotEnabled returns a rejection and a locally applied index if the item needs a feature level not
// enabled yet, and otherwise nil.
func (u *featureLevelUpgrader) rejectIfNotEnabled(ctx context.Context, it fsm.Item) (*store.Rejection, uint64, error) {
	if u.replica.machine.applied.featureLevel.Load() >= u.self.Semantics {
		return nil, 0, nil // no upgrade is in progress, so skip decoding the item
	}
	need := it.RequiredFeatureLevel()
	if need <= store.FirstFeatureLevel || need <= u.replica.machine.applied.featureLevel.Load() || need > u.self.Semantics {
		return nil, 0, nil // the proposer rejects undecodable items
	}
	index, err := u.proposer.fence(ctx) // this node may be behind
	if err != nil {
		return nil, 0, err
	}
	if state := u.replica.machine.Latest(); need > state.FeatureLevel {
		return &store.Rejection{Reason: store.UpgradeUnfinished, Detail: u.explainUnfinishedUpgrade(state)}, index, nil
	}
	return nil, 0, nil
}

// explainUnfinishedUpgrade explains why a feature is still disabled.
func (u *featureLevelUpgrader) explainUnfinishedUpgrade(state *store.State) string {
	s := u.status(state)
	switch {
	case s.Behind != "":
		return "not every node supports this feature yet: " + s.Behind
	case s.ClosesMs != 0:
		return fmt.Sprintf("every node supports this feature, but it is disabled until the downgrade window closes at %s; to close it now, run rondo cluster finish-upgrade",
			time.UnixMilli(s.ClosesMs).UTC().Format(time.RFC3339))
	default:
		return "every node supports this feature, but it is disabled until you close the downgrade window: run rondo cluster finish-upgrade"
	}
}
