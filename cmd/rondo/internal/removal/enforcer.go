package removal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

const (
	pollInterval      = time.Second
	startPollInterval = 20 * time.Millisecond
	startTimeout      = 2 * time.Second  // how long a silent destination delays readiness
	readInterval      = 5 * time.Minute  // between reads of a destination
	readTimeout       = 2 * time.Minute  // for one of them
	retryInterval     = 30 * time.Second // after a failure, and for secrets whose grace period ends
	noticeLifetime    = 24 * time.Hour
)

// A Node is the part of a node that an Enforcer uses.
type Node interface {
	leaderloop.Proposer
	leaderloop.Clock
	CaughtUp() bool
}

// An Enforcer proposes the removals that a running cluster lacks. Every node runs one, because a list may be local to it.
type Enforcer struct {
	Node          Node
	DataDir       string
	Destinations  func() []*backup.Destination
	IsStagingCopy func() bool
	Logger        hclog.Logger

	// Only Run uses these.
	lineage   recovery.Lineage
	sources   map[string]*source // by destination or directory
	nextCheck time.Time

	mu         sync.Mutex
	hasStarted bool
	applied    []fsm.Command
	appliedAt  time.Time
	failure    error
}

// A source is a place that may have a removal list.
type source struct {
	list     List
	nextRead time.Time
	reading  chan *List // nil unless a read is in progress; yields nil if it fails
}

// Run returns when ctx ends.
func (e *Enforcer) Run(ctx context.Context) {
	e.sources = map[string]*source{}
	began := time.Now()
	for ctx.Err() == nil {
		readErr := e.readDataDirectory()
		isReading := e.readDestinations(ctx)
		isCaughtUp := e.Node.CaughtUp()
		if isCaughtUp && !time.Now().Before(e.nextCheck) {
			e.nextCheck = time.Now().Add(retryInterval)
			applied, err := e.applyMissing(ctx)
			e.recordResult(applied, errors.Join(readErr, err))
		}
		hasRead := !isReading || time.Since(began) > startTimeout
		e.mu.Lock()
		e.hasStarted = e.hasStarted || hasRead && (isCaughtUp || len(e.sources) == 0)
		e.mu.Unlock()
		pause := pollInterval
		if e.IsStarting() && time.Since(began) < retryInterval {
			pause = startPollInterval
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// readDataDirectory reads the lineage, and the lists that have been saved since the last call.
func (e *Enforcer) readDataDirectory() error {
	lineage, err := recovery.ReadLineage(e.DataDir)
	if err != nil {
		return err
	}
	if !slices.Equal(lineage.RelatedClusters(), e.lineage.RelatedClusters()) {
		e.sources = map[string]*source{} // the cluster that this one has met may have written to a destination
	}
	e.lineage = lineage
	kept, failures := storage.KeptDirectories(e.DataDir)
	for _, dir := range kept {
		if e.sources[dir] != nil {
			continue
		}
		list, found, err := readSavedList(dir)
		failures = errors.Join(failures, err)
		if found {
			e.sources[dir], e.nextCheck = &source{list: list}, time.Time{}
		}
	}
	return failures
}

// readDestinations reads in the background, because a network file system can hang.
func (e *Enforcer) readDestinations(ctx context.Context) (isReading bool) {
	for _, destination := range e.Destinations() {
		from := e.sources[destination.String()]
		if from == nil {
			from = &source{}
			e.sources[destination.String()] = from
		}
		select {
		case list := <-from.reading:
			from.reading, from.nextRead = nil, time.Now().Add(retryInterval)
			if list != nil {
				from.list, from.nextRead = *list, time.Now().Add(readInterval)
				e.nextCheck = time.Time{}
			}
		default:
		}
		if from.reading == nil && !time.Now().Before(from.nextRead) {
			from.reading = make(chan *List, 1)
			go readDestination(ctx, destination, from.reading)
		}
		isReading = isReading || from.reading != nil
	}
	return isReading
}

func readDestination(ctx context.Context, destination *backup.Destination, result chan<- *List) {
	defer close(result)
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	if list, err := destination.ReadRemovals(ctx); err == nil { // the backup scheduler reports an unreadable list
		result <- &list
	}
}

// listApplicable returns the entries of this cluster and its relatives. Nobody watches, and an erasure is final, so an
// entry of unknown origin is left to a restore.
func (e *Enforcer) listApplicable(clusterID string) List {
	var lists []List
	for _, from := range e.sources {
		lists = append(lists, from.list)
	}
	related, skippedUntilMs, isStaging := e.lineage.RelatedClusters(), e.lineage.SkipsRemovalsUntilMs(), e.IsStagingCopy()
	all := backup.MergeRemovals(lists...)
	all.Tokens = slices.DeleteFunc(all.Tokens, func(t backup.RevokedSecrets) bool { return t.Expired }) // it may have been extended here
	// Only the restore knew whether the cluster that it overwrote had reinstated an agent.
	decidedMs := e.lineage.LastOverwriteMs()
	all.Agents = slices.DeleteFunc(all.Agents, func(a backup.AgentAccess) bool {
		return a.Cluster != clusterID && a.Time.UnixMilli() <= decidedMs
	})
	return all.Filter(func(origin backup.Origin, at time.Time) bool {
		if origin.Cluster == "" || origin.Staging && !isStaging { // a cloned machine has this cluster's id
			return false
		}
		return origin.Cluster == clusterID || slices.Contains(related, origin.Cluster) && at.UnixMilli() > skippedUntilMs
	})
}

func (e *Enforcer) applyMissing(ctx context.Context) (applied []fsm.Command, failure error) {
	s := e.Node.Latest()
	if e.lineage.ReplacementOf(s.ClusterID) != nil { // a replaced cluster accepts no writes
		return nil, nil
	}
	missing := FindMissing(s, e.listApplicable(s.ClusterID))
	for _, command := range fsm.RemovalCommands(s, missing, e.Node.ClusterTime().UnixMilli()) {
		key := store.IdempotencyKey{Source: store.KeyGenerated, Text: uuid.NewString()}
		rejection, err := leaderloop.Commit(ctx, e.Node, fsm.NewRemovalItem(s, command, key))
		if err != nil {
			return applied, err
		}
		switch {
		case rejection == nil:
			applied = append(applied, command)
		case slices.Contains([]store.RejectionReason{store.RevisionMismatch, store.NotFound, store.LastEntry}, rejection.Reason):
			e.nextCheck = time.Time{} // s is out of date, usually because another node was faster
		default:
			failure = rejection
		}
	}
	return applied, failure
}

func (e *Enforcer) recordResult(applied []fsm.Command, failure error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if failure != nil && e.failure == nil {
		e.Logger.Error("failed to repeat the removals that this cluster had lost", "error", failure)
	}
	e.failure = failure
	if time.Since(e.appliedAt) > noticeLifetime {
		e.applied = nil
	}
	if len(applied) == 0 {
		return
	}
	e.Logger.Warn("repeated the removals that this cluster had lost", "detail", strings.Join(Describe(applied), " "))
	for _, command := range applied {
		if _, isErasure := command.(fsm.EraseContact); isErasure {
			command = fsm.EraseContact{} // its id can be an address
		}
		e.applied = append(e.applied, command)
	}
	e.appliedAt = time.Now()
}

// IsStarting reports whether the first check is still to come. Until then, the node is not ready.
func (e *Enforcer) IsStarting() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return !e.hasStarted
}

// ListNotices returns what the cluster's status says about the removals of the last day, and about a failure.
func (e *Enforcer) ListNotices(nodeID string) (notices []string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.applied) > 0 {
		detail := strings.Join(Describe(e.applied), " ")
		notices = append(notices, fmt.Sprintf("Node %s has repeated removals that this cluster had lost. %s", nodeID, detail))
	}
	if e.failure != nil {
		notices = append(notices, fmt.Sprintf("Node %s cannot repeat the removals that this cluster may have lost, and keeps trying: %v "+
			"(/manual/backup-and-restore#what-stays-removed).", nodeID, e.failure))
	}
	return notices
}
