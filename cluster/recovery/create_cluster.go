package recovery

import (
	"cmp"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// ErrDirectoryChanged means that a node has run in the data directory since it was read.
var ErrDirectoryChanged = errors.New("the node has run since its data directory was read: stop it and try again")

// A Successor describes a new cluster that continues from a backup or from a surviving node.
type Successor struct {
	fsm.Succession // Founder also needs its cluster address. ClusterID and NowMs have defaults.

	DataDir      string
	RemovedNodes []store.Node // stay removed

	// StopsPredecessor says that the operator has confirmed that the old cluster is given up. After a
	// recovery that is tentative (see DecideMeeting), but a restore is meant to discard later writes.
	StopsPredecessor bool

	SkipsRemovals bool // see wire.Replacement

	isChosen       bool // see Lineage.WithChoice; a rollback always is
	term           uint64
	followers      []string
	members        []Member // of the predecessor; nil: those in its state
	lineage        Lineage
	checkUnchanged func() error
}

// A CreatedCluster is the result of Successor.Create.
type CreatedCluster struct {
	wire.Replacement
	fsm.RestoreSummary
	Kept     string // the subdirectory with the previous content of the data directory, or ""
	Upgraded bool   // the feature level had to be raised

	HasRolledBack bool // Kept is among ListReplacedDirectories, and has the discarded writes
}

// WasMadeOnMember reports whether the old cluster knows the founder at its address, and would believe it.
func (c CreatedCluster) WasMadeOnMember() bool { return hasFounderOf(c.Replacement, c.Replacement) }

// Create turns state into that of the new cluster, and writes the data directory of its only voter.
func (next Successor) Create(state *store.State) (created CreatedCluster, err error) {
	next.ClusterID = cmp.Or(next.ClusterID, uuid.NewString())
	next.NowMs = cmp.Or(next.NowMs, time.Now().UnixMilli())
	created.Replacement = wire.Replacement{
		Predecessor: state.ClusterID, Successor: next.ClusterID,
		Founder: string(next.Founder.ID), FounderAddress: next.Founder.Cluster,
		SharedIndex: max(state.Index, next.SharedIndex), SharedMs: state.NowMs, Followers: next.followers,
		Tentative: !next.FromBackup, CreatedMs: next.NowMs, IsCounted: state.Has(feature.CountedWork),
		Descent: wire.Descent{Branch: next.ClusterID, IsRollback: next.FromBackup, Members: map[string]string{}},
	}
	created.SkipsRemovals = next.SkipsRemovals
	if next.members == nil {
		next.members = listMembers(state)
	}
	for _, member := range next.members {
		created.Members[member.ID] = member.Address
		if member.Voter {
			created.Voters = append(created.Voters, member.ID)
		}
	}
	levelBefore := state.FeatureLevel
	if created.RestoreSummary, err = fsm.BecomeSuccessor(state, next.Succession); err != nil {
		return created, err
	}
	created.StartIndex, created.StartWork = state.Index, state.Work.Count
	created.Upgraded = state.FeatureLevel != levelBefore
	for _, row := range next.RemovedNodes {
		state.Nodes.Put(row)
	}
	seed := storage.ClusterSeed{
		NodeID: created.Founder, ClusterID: next.ClusterID, Address: created.FounderAddress,
		Index: state.Index, Term: max(state.Term, next.term),
		Write:          func(w io.Writer) error { return archive.Write(w, state) },
		CheckUnchanged: next.checkUnchanged,
	}
	if next.StopsPredecessor {
		seed.Lineage = next.newLineage(created.Replacement).Encode()
	}
	created.Kept, err = storage.ReplaceDataDirectory(next.DataDir, seed)
	if err == nil && next.FromBackup && next.StopsPredecessor && created.Kept != "" {
		created.HasRolledBack = markRolledBack(filepath.Join(next.DataDir, created.Kept), created.Replacement)
	}
	return created, err
}

// markRolledBack records r in the founder's previous data, which may be the only copy of discarded writes. It
// reports false if that data is damaged.
func markRolledBack(kept string, r wire.Replacement) bool {
	previous, err := readStanding(kept)
	if err != nil || previous.ClusterID == "" {
		return false
	}
	r.Predecessor = previous.ClusterID
	return storage.SetLineageOf(kept, previous.With(r).Encode()) == nil
}

// newLineage returns the founder's lineage. A rollback also replaces the cluster of the data directory, which
// is not the backup's if there has been a restore or recovery since.
func (next Successor) newLineage(r wire.Replacement) Lineage {
	if next.isChosen {
		return next.lineage.With(r).WithChoice(next.NowMs).withFinalConfirmations()
	}
	if !next.FromBackup {
		return next.lineage.With(r)
	}
	current, _ := readStanding(next.DataDir) // a restore must work on a damaged directory
	lineage := current.With(r)
	if current.ClusterID != "" && current.ClusterID != r.Predecessor {
		r.Predecessor, r.Descent = current.ClusterID, wire.Descent{}
		r.IsCounted = false // the two may be unrelated, so it stops without a comparison
		lineage.Rivals = mergeIDs(lineage.Rivals, current.ClusterID)
		isOutdated := func(known wire.Replacement) bool { return known.Predecessor == r.Predecessor }
		lineage.Replacements = append(slices.DeleteFunc(lineage.Replacements, isOutdated), r)
	}
	return lineage.WithChoice(next.NowMs).withFinalConfirmations()
}

func listMembers(state *store.State) (members []Member) {
	for node := range state.Nodes.All() {
		if !node.Removed {
			members = append(members, Member{ID: string(node.ID), Address: node.Cluster})
		}
	}
	return members
}

// CreateSuccessor is Successor.Create for a surviving node, which keeps its id. s must not be used afterwards.
func (s *SurvivingNodeData) CreateSuccessor(next Successor) (CreatedCluster, error) {
	next.Founder.ID = store.NodeID(s.NodeID)
	next.SharedIndex, next.term = s.Last, s.Term
	next.lineage = s.Lineage.WithWorkOf(s.State)
	next.members = slices.DeleteFunc(append([]Member{s.Self}, s.Others...), func(m Member) bool { return m.ID == "" })
	next.followers = s.followers()
	next.checkUnchanged = s.checkUnchanged
	return next.Create(s.State)
}

// followers returns the members that still run, or all members if there is a primary site. In other
// clusters, operators empty the stopped nodes, and a node that had followed would then lose its id.
func (s *SurvivingNodeData) followers() (ids []string) {
	for _, member := range s.Others {
		if s.State.Settings.Regions.PrimarySite != "" || slices.Contains(s.running, member.ID) {
			ids = append(ids, member.ID)
		}
	}
	return ids
}

func (s *SurvivingNodeData) checkUnchanged() error {
	now, err := fingerprintDir(s.dir)
	if err == nil && now != s.fingerprint {
		return ErrDirectoryChanged
	}
	return err
}
