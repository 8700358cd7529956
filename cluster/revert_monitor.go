package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm/shellword"
)

// How often a node that knows of a loss tells the other members.
const (
	unacceptedLossPause = time.Second
	acceptedLossPause   = time.Minute
)

// A revertMonitor keeps the proof that the cluster was reverted or cloned, and shares it with the other members.
// The proof comes from a backup destination, or from a peer's logDivergenceGuard. It fails an advisory check
// until an operator restores, or accepts the loss. The monitor is idle in any other cluster.
//
// Invariant: it never stops the cluster, because anyone who can write to the backups could then do so.
type revertMonitor struct {
	disk   *storage.Disk
	gate   *peerGate
	logger hclog.Logger

	copies  atomic.Pointer[recovery.NewerCopies]
	storing chan struct{} // a lock that is held while the disk is written
	changed chan struct{}
}

func newRevertMonitor(gate *peerGate, logger hclog.Logger) (*revertMonitor, error) {
	text, err := gate.disk.NewerCopies()
	if err != nil {
		return nil, err
	}
	copies, err := recovery.ParseNewerCopies(text)
	m := &revertMonitor{disk: gate.disk, gate: gate, logger: logger, storing: make(chan struct{}, 1), changed: make(chan struct{}, 1)}
	m.copies.Store(&copies)
	return m, err
}

// skipIDsIfReverted runs before Raft starts. Only a single server can tell then, because any other node may be lagging.
func (m *revertMonitor) skipIDsIfReverted(findBackup func(clusterID string) recovery.NewerCopy) error {
	if findBackup == nil {
		return nil
	}
	last, err := recovery.LastIndexOfSingleServer(m.disk)
	if err != nil || last == 0 {
		return err
	}
	backup := findBackup(m.disk.ClusterID())
	if backup.Index <= last {
		return nil
	}
	m.record(backup)
	afterBackupMs := backup.TimeMs + time.Second.Milliseconds() // the machine's clock may have been reverted too
	if err := recovery.SkipUsedIDs(m.disk, max(time.Now().UnixMilli(), afterBackupMs)); err != nil {
		return fmt.Errorf("skip the ids that the newer backup %s has used: %w", backup.Backup, err)
	}
	return nil
}

// record takes effect even if the disk fails.
func (m *revertMonitor) record(found ...recovery.NewerCopy) {
	m.storing <- struct{}{}
	defer func() { <-m.storing }()
	before := *m.copies.Load()
	after := before.With(found...)
	if slices.Equal(before, after) {
		return
	}
	if err := m.disk.SetNewerCopies(after.Encode()); err != nil {
		m.logger.Error("failed to record in the data directory that the cluster was reverted", "error", err)
	}
	m.copies.Store(&after)
	for _, check := range m.healthChecks() {
		m.logger.Error("the cluster lacks changes that have its id", "detail", check.Detail)
	}
	select {
	case m.changed <- struct{}{}:
	default:
	}
}

// share sends copies to every member, and records them together with the responses. A loss that another member
// knows to be accepted thus fails no check here.
func (m *revertMonitor) share(ctx context.Context, copies recovery.NewerCopies) {
	ctx, cancel := context.WithTimeout(ctx, statsTimeout)
	defer cancel()
	peers := m.gate.peers()
	others, _ := peers.replica.peers()
	responses := make([]recovery.NewerCopies, len(others))
	var calls sync.WaitGroup
	for i, other := range others {
		calls.Go(func() {
			_ = peers.request(ctx, raft.ServerID(other.id), wire.NewerCopies, copies, &responses[i]) // run repeats it
		})
	}
	calls.Wait()
	m.record(copies.With(slices.Concat(responses...)...)...)
}

func (m *revertMonitor) serve(f wire.Frame) wire.Frame {
	var copies recovery.NewerCopies
	if err := frameDecoding.Unmarshal(f.Payload, &copies); err != nil {
		return errorFrame(codeBadFrame, "decode the request: "+err.Error())
	}
	m.record(copies...)
	return responseFrame(*m.copies.Load())
}

// run loops until ctx ends. If the decision's file cannot be read or deleted, the command times out.
func (m *revertMonitor) run(ctx context.Context) {
	for ctx.Err() == nil {
		copies := *m.copies.Load()
		if stored, _ := m.disk.Decision(); stored == string(recovery.AcceptLoss) {
			m.share(ctx, copies.WithAllAccepted())
			m.logger.Warn("an operator has accepted the loss of committed changes")
			_ = m.disk.SetDecision("")
		} else if len(copies) > 0 {
			m.share(ctx, copies)
		}
		pause := acceptedLossPause
		if copies.FindUnaccepted() != nil {
			pause = unacceptedLossPause
		}
		sleepUntilWoken(ctx, pause, m.changed)
	}
}

// listReportedCopies is empty once the cluster was replaced. That is the recovery, and --confirm would now reverse it.
func (m *revertMonitor) listReportedCopies() recovery.NewerCopies {
	if group := m.gate.group.Load(); group != nil && group.IsReplaced() {
		return nil
	}
	return *m.copies.Load()
}

// healthChecks returns a failing check while a loss waits for an operator, and none otherwise.
func (m *revertMonitor) healthChecks() []Check {
	copies := m.listReportedCopies()
	unaccepted := slices.DeleteFunc(slices.Clone(copies), func(c recovery.NewerCopy) bool { return c.IsAccepted })
	if len(unaccepted) == 0 {
		return nil
	}
	detail := copies.DescribeUnaccepted() + ". "
	if !slices.ContainsFunc(unaccepted, func(c recovery.NewerCopy) bool { return c.Peer != "" }) {
		detail += "If it is a copy, stop it, run rondo recover --confirm here, and do not repeat its removals. "
	}
	newest := slices.IndexFunc(unaccepted, func(c recovery.NewerCopy) bool { return c.Removals == "" })
	if newest < 0 {
		detail += "If it was reverted, run rondo recover --confirm, and repeat the removals (/manual/runbook#reverted-machine)"
		return []Check{{historyCheck, false, detail}}
	}
	newer := unaccepted[newest]
	command := "rondo recover on " + newer.Peer
	if newer.Peer == "" {
		command = fmt.Sprintf("rondo restore %s --backup %s --replace --old-nodes-are-off", shellword.Quote(newer.Location), newer.Backup)
	}
	detail += fmt.Sprintf("If it was reverted, follow /manual/runbook#reverted-machine with %s. "+
		"To accept the loss instead, run rondo recover --confirm, and repeat any removals", command)
	return []Check{{historyCheck, false, detail}}
}

// explainStoppedPeer replaces the reason of an unreachable node that has stopped to keep its data.
func (m *revertMonitor) explainStoppedPeer(n *NodeStatus) {
	for _, newer := range m.listReportedCopies() {
		if newer.Peer != n.ID || n.ReasonCode != "" {
			continue
		}
		n.ReasonCode = reasonRecoveryNeedsOperator
		n.Reason = "stopped to keep changes that the cluster lacks"
		if newer.IsAccepted {
			n.Reason += "; their loss is accepted, so replace the node (/manual/operate#replace-a-node)"
		}
	}
}

// ReportNewerBackup records a backup or removal list with changes that the cluster lacks, and reports whether an
// operator has accepted that loss.
func (g *Group) ReportNewerBackup(ctx context.Context, backup recovery.NewerCopy) (isAccepted bool) {
	m := g.overview.reverts
	m.share(ctx, m.copies.Load().With(backup))
	return m.copies.Load().FindUnaccepted() == nil
}
