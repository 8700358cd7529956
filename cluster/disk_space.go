package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A DiskSpacePolicy defines when a disk counts as full. Zero values take defaults.
type DiskSpacePolicy struct {
	// New work is rejected when free space falls below SoftBytes or SoftPercent of the volume,
	// whichever is less. The defaults are 512 MiB and 5.
	SoftBytes   uint64
	SoftPercent uint64

	// ReserveBytes are allocated while there is space and released when the disk fills, so that
	// operator commands can still be written. The default is 0.
	ReserveBytes uint64

	// Every is the polling interval; default 1 s.
	Every time.Duration
}

func (p DiskSpacePolicy) withDefaults() DiskSpacePolicy {
	if p.SoftBytes == 0 {
		p.SoftBytes = 512 << 20
	}
	if p.SoftPercent == 0 {
		p.SoftPercent = 5
	}
	if p.Every == 0 {
		p.Every = time.Second
	}
	return p
}

// requiredFreeBytes returns the free space that a volume of the given size needs.
func (p DiskSpacePolicy) requiredFreeBytes(total uint64) uint64 {
	return min(p.SoftBytes, total/100*p.SoftPercent)
}

// isFull reports whether a volume is full. To avoid flapping, a full volume stays full until it
// has space for the reserve and a margin.
func (p DiskSpacePolicy) isFull(s storage.Space, was bool) bool {
	if !s.Known {
		return false
	}
	if was {
		return s.Free < p.recoveryFreeBytes(s.Total)
	}
	return s.Free < p.requiredFreeBytes(s.Total)
}

// recoveryFreeBytes returns the free space at which a full volume accepts work again.
func (p DiskSpacePolicy) recoveryFreeBytes(total uint64) uint64 {
	soft := p.requiredFreeBytes(total)
	return soft + soft/10 + p.ReserveBytes
}

// A spaceMonitor rejects work before a disk is completely full, because a failed write stops the
// node (storage.FailStopGuard). If the leader or every quorum lacks space,
// the leader accepts only vital commands (fsm.IsAllowedOnLowDisk), such as operator commands, presence and
// closing. It guards memory by the same rule, in stages; see memory.go.
type spaceMonitor struct {
	disk    *storage.Disk
	reserve *storage.ReserveFile // nil: none
	policy  atomic.Pointer[DiskSpacePolicy]
	replica *replica
	peers   *peerClient
	logger  hclog.Logger

	full             atomic.Bool                   // this node's disk
	volume           atomic.Pointer[storage.Space] // the latest reading
	quorumLacksSpace atomic.Bool                   // on the leader: no quorum has space

	memory            memoryMonitor
	quorumMemoryStage atomic.Uint32                   // on the leader: see stageOfQuorum
	memoryRejections  [memoryStageCount]atomic.Uint64 // by stageThatRejects
}

func newSpaceMonitor(o GroupOptions, r *replica, peers *peerClient) *spaceMonitor {
	w := &spaceMonitor{disk: o.Disk, replica: r, peers: peers, logger: o.Logger}
	w.memory = memoryMonitor{meter: o.Maintenance.Memory, nodeID: string(r.self), logger: o.Logger}
	w.setPolicy(o.Maintenance.Space)
	if o.Maintenance.Space.ReserveBytes > 0 {
		w.reserve = o.Disk.Reserve(o.Maintenance.Space.ReserveBytes)
	}
	return w
}

// setPolicy applies a new policy. The reserve keeps its size.
func (w *spaceMonitor) setPolicy(p DiskSpacePolicy) {
	p = p.withDefaults()
	w.policy.Store(&p)
}

const (
	// CodeDiskFull is the error code of work rejected for lack of disk space.
	CodeDiskFull = "disk_full"

	reasonNoSpace store.RejectionReason = CodeDiskFull

	// noSpaceRetry is the Retry-After delay. It is long because an operator must free space.
	noSpaceRetry = 10 * time.Second
)

// run loops until ctx ends.
func (w *spaceMonitor) run(ctx context.Context) {
	for ctx.Err() == nil {
		if err := w.checkFreeSpace(); err != nil {
			w.logger.Warn("failed to read free disk space", "error", err)
		}
		w.checkQuorum(ctx)
		sleep(ctx, w.policy.Load().Every)
	}
}

// checkFreeSpace reads the free space and allocates or releases the reserve.
func (w *spaceMonitor) checkFreeSpace() error {
	s, err := w.disk.Space()
	if err != nil || !s.Known {
		return err
	}
	policy, was := w.policy.Load(), w.full.Load()
	full := policy.isFull(s, was)
	w.volume.Store(&s)
	w.full.Store(full)
	switch {
	case full && !was:
		w.logger.Error("disk is nearly full: free up space; new work is rejected unless a quorum of nodes has space",
			"free_bytes", s.Free, "needed_bytes", policy.requiredFreeBytes(s.Total))
	case was && !full:
		w.logger.Info("disk has enough free space again", "free_bytes", s.Free)
	}
	switch {
	case w.reserve == nil:
		return nil
	case full:
		return w.reserve.Release()
	case !w.reserve.IsAllocated() && s.Free > policy.ReserveBytes+2*policy.requiredFreeBytes(s.Total):
		return w.reserve.Allocate()
	}
	return nil
}

// checkQuorum records, on the leader, whether a quorum has disk space and memory. Unreachable nodes do
// not count as full.
func (w *spaceMonitor) checkQuorum(ctx context.Context) {
	if leads := w.replica.isLeader(); !leads || w.full.Load() {
		w.quorumLacksSpace.Store(leads)
		w.quorumMemoryStage.Store(0)
		return
	}
	responses, polled, voters := w.peers.pollVoters(ctx)
	room, full := 1, 0
	stages := []memoryStage{memoryAvailable} // enforcedMemoryStage adds the leader's own
	for range polled {
		select {
		case r := <-responses:
			switch {
			case r.err != nil:
				continue
			case r.stats.Member.DiskFull:
				full++
			default:
				room++
			}
			stages = append(stages, r.stats.Member.Memory.Stage)
		case <-ctx.Done():
		}
	}
	w.quorumLacksSpace.Store(full > 0 && room < quorumSize(voters))
	w.quorumMemoryStage.Store(uint32(stageOfQuorum(stages, quorumSize(voters))))
}

// IsLogSpaceLow reports whether half of the space kept free for the Raft log is used up. Optional data
// must not be written then. It is safe for concurrent use.
func (g *Group) IsLogSpaceLow() bool {
	w := g.overview.space
	s, err := w.disk.Space()
	return err == nil && s.Known && s.Free < w.policy.Load().requiredFreeBytes(s.Total)/2
}

func (w *spaceMonitor) diskUsage() DiskUsage {
	room := DiskUsage{DiskFull: w.full.Load(), SyncUs: w.disk.LastSyncDuration().Microseconds()}
	if volume := w.volume.Load(); volume != nil {
		room.DiskFree, room.DiskTotal = volume.Free, volume.Total
	}
	return room
}

func (w *spaceMonitor) healthCheck() Check {
	c := Check{diskCheck, !w.full.Load(), fmt.Sprintf("%d MiB free", w.diskUsage().DiskFree>>20)}
	if !c.OK {
		c.Detail += "; nearly full: free up space on the data volume"
	}
	return c
}

// admitItems returns the items that are appended now, and the rejections of the others by
// position. behind marks the items that continue a sequence; nil means that none does.
//
// Invariant: after a rejected item, nothing else of its sequence takes effect, or a retry
// would apply the sequence out of order. A repeated item has no effect, so it may pass.
func (w *spaceMonitor) admitItems(
	items []fsm.Item, behind []bool, view func() *store.State,
) (admitted []fsm.Item, rejected []*store.Rejection) {
	if w.admitsAllItems() || len(items) == 0 {
		return items, nil
	}
	s := view()
	continuesSequence := func(i int) bool { return i < len(behind) && behind[i] }
	rejected = make([]*store.Rejection, len(items))
	var blocker *store.Rejection
	for i, it := range items {
		if !continuesSequence(i) {
			blocker = nil
		}
		if !fsm.HasIdempotencyKey(s, it) {
			if blocker == nil {
				blocker = w.rejectIfNoSpace(s, it, continuesSequence(i) || continuesSequence(i+1))
			}
			rejected[i] = blocker
		}
		if rejected[i] == nil {
			admitted = append(admitted, it)
		}
	}
	return admitted, rejected
}

func (w *spaceMonitor) admitsAllItems() bool {
	return !w.quorumLacksSpace.Load() && w.enforcedMemoryStage() == memoryAvailable
}

// rejectIfNoSpace returns nil if there is disk space and memory for an item.
func (w *spaceMonitor) rejectIfNoSpace(s *store.State, it fsm.Item, inBatch bool) *store.Rejection {
	if w.quorumLacksSpace.Load() && !isAllowedOnFullDisk(s, it) {
		return &store.Rejection{Reason: reasonNoSpace, Detail: diskFullText}
	}
	stage, first := w.enforcedMemoryStage(), stageThatRejects(s, it, inBatch)
	if stage < first {
		return nil
	}
	w.memoryRejections[first].Add(1)
	return &store.Rejection{
		Reason: reasonNoSpace,
		Detail: stage.describeRejection() + "; " + memoryAdvice(),
		Fields: []store.FieldError{memoryFullCause},
	}
}

func isAllowedOnFullDisk(s *store.State, it fsm.Item) bool {
	return fsm.IsAllowedOnLowDisk(it) && !createsAgent(s, it) || isSignIn(it)
}

// isSignIn reports whether an item is a step of signing in, which the commands that a full disk allows depend on. It does not
// ask for the agent's role, because a different error for admins would reveal their names.
func isSignIn(it fsm.Item) bool {
	command, _ := fsm.DecodeItem(it) // nil after an error
	switch command.(type) {
	case fsm.TrySignIn, fsm.SignIn:
		return true
	}
	return false
}

// createsAgent reports whether an item puts an agent who does not exist. A suspension with a mistyped id does that.
func createsAgent(s *store.State, it fsm.Item) bool {
	command, err := fsm.DecodeItem(it)
	put, isPut := command.(fsm.PutAgent)
	if err != nil || !isPut {
		return false
	}
	_, exists := s.Agents.ByID(put.ID)
	return !exists
}

// mergeRejections interleaves the outcomes of admitted items with rejections for the others.
func mergeRejections(outcomes []store.Outcome, rejected []*store.Rejection) []store.Outcome {
	if rejected == nil {
		return outcomes
	}
	all := make([]store.Outcome, 0, len(rejected))
	for _, rejection := range rejected {
		if rejection != nil {
			all = append(all, store.Outcome{Rejection: rejection})
			continue
		}
		all, outcomes = append(all, outcomes[0]), outcomes[1:]
	}
	return all
}

const diskFullText = "the cluster's disks are nearly full: new work is rejected, but presence changes and closing still work; free up space, or add a node with more space"

func lacksSpace(o store.Outcome) bool {
	return o.Rejection != nil && o.Rejection.Reason == reasonNoSpace
}

// noSpaceCode returns the error code of an outcome for which lacksSpace holds.
func noSpaceCode(o store.Outcome) string {
	if slices.Contains(o.Rejection.Fields, memoryFullCause) {
		return CodeMemoryFull
	}
	return CodeDiskFull
}
