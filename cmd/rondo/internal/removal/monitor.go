package removal

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A Monitor reports the removals that backup destinations list, and that a running cluster lacks. It changes no state.
type Monitor struct {
	Node    Node
	DataDir string
	Read    func(context.Context) (*store.State, error) // linearizable
	Report  func(context.Context, recovery.NewerCopy)
	Logger  hclog.Logger

	mu      sync.Mutex
	lacking map[string]List // by destination
	saved   *Lacking        // nil until the file has been written or removed
	notice  string          // names what the cluster lacks of its relatives
	open    string          // names what the cluster lacks of a second history, and no operator has declined
}

var errNotCaughtUp = errors.New("the node has not caught up")

// CompareRemovals implements backup.RemovalComparer.
func (m *Monitor) CompareRemovals(ctx context.Context, p *backup.Destination, list List) (isSecondHistory bool, err error) {
	foreign, undecided, err := m.reportLacking(ctx, p, list)
	foreign = foreign.Filter(func(origin backup.Origin, at time.Time) bool { return !wasConfirmedWithoutReview(list, origin, at) })
	return !isSubset(foreign, undecided), err
}

// reportLacking reports what the cluster lacks. It returns the entries of a second history, and those that a review has left undecided.
func (m *Monitor) reportLacking(ctx context.Context, p *backup.Destination, list List) (foreign, undecided List, err error) {
	if !m.Node.CaughtUp() {
		return List{}, List{}, errNotCaughtUp
	}
	s, nowMs := m.Node.Latest(), m.Node.ClusterTime().UnixMilli()
	lineage, _ := recovery.ReadLineage(m.DataDir) // the Enforcer reports an unreadable one
	relatives := DescribeWriter(s.ClusterID, lineage).Related
	declined, undecided := List{Reviews: slices.Concat(list.Reviews, ReadReviews(m.DataDir))}.ListReviewed()
	list = withoutExpiries(list, math.MaxInt64).Without(declined)
	ofRelatives := list.Without(undecided).Filter(func(origin backup.Origin, _ time.Time) bool {
		return slices.Contains(relatives, origin.Cluster) && !list.HasSecondHistory(origin.Cluster)
	})
	lacking := selectLacking(s, backup.MergeRemovals(selectCluster(list, s.ClusterID), ofRelatives), nowMs)
	if !findLatestTime(lacking).IsZero() {
		if s, err = m.Read(ctx); err != nil { // this node may only be lagging
			return List{}, List{}, err
		}
		lacking = selectLacking(s, lacking, nowMs)
	}
	m.mu.Lock()
	if m.lacking == nil {
		m.lacking = map[string]List{}
	}
	m.lacking[p.String()] = lacking
	m.mu.Unlock()
	m.Refresh()

	own := selectCluster(lacking, s.ClusterID)
	summary := summarizeRemovals(listCommands(s, own, nowMs), listReinstated(s, own))
	if summary != "" {
		m.Report(ctx, recovery.NewerCopy{Removals: summary, Location: p.String(), TimeMs: findLatestTime(own).UnixMilli()})
		foreign = selectForeign(s, own)
	}
	return foreign, undecided, nil
}

func selectCluster(list List, clusterID string) List {
	return list.Filter(func(origin backup.Origin, _ time.Time) bool { return origin.Cluster == clusterID })
}

// selectForeign returns the lacking entries that another history with the id of s has made. It leaves out the cluster's own
// decisions about an agent, which selectLacking includes.
func selectForeign(s *store.State, lacking List) List {
	foreign := selectCluster(lacking, s.ClusterID)
	if len(foreign.Agents) == 0 {
		return foreign
	}
	own := backup.ListRemovals(s).Agents
	foreign.Agents = slices.DeleteFunc(foreign.Agents, func(listed backup.AgentAccess) bool {
		return slices.ContainsFunc(own, func(a backup.AgentAccess) bool {
			return a.ID == listed.ID && a.Granted.Equal(listed.Granted) && a.Removed == listed.Removed
		})
	})
	return foreign
}

// listReinstated returns the agents whose reinstatement s lacks. A clone's could otherwise cancel a removal unnoticed.
func listReinstated(s *store.State, list List) []store.AgentID {
	stillRemoved := list.AgentsToSuspend(s)
	removedOnce := withoutReinstatements(list).AgentsToSuspend(s)
	reinstated := slices.DeleteFunc(removedOnce, func(id store.AgentID) bool { return slices.Contains(stillRemoved, id) })
	return append(reinstated, list.AgentsToReinstate(s)...)
}

// selectLacking returns the entries that s lacks, and all entries about an agent for whom it lacks any.
func selectLacking(s *store.State, list List, nowMs int64) (lacking List) {
	agents := slices.Concat(list.AgentsToSuspend(s), listReinstated(s, list))
	lacking.Agents = slices.DeleteFunc(slices.Clone(list.Agents), func(a backup.AgentAccess) bool {
		return !slices.Contains(agents, store.AgentID(a.ID))
	})
	if len(listCommands(s, list, nowMs)) == 0 { // the usual case, which need not look at each entry
		return lacking
	}
	lacking.Contacts = slices.DeleteFunc(slices.Clone(list.Contacts), func(c backup.ErasedContact) bool {
		return len(listCommands(s, List{Contacts: []backup.ErasedContact{c}}, nowMs)) == 0
	})
	lacking.Tokens = slices.DeleteFunc(slices.Clone(list.Tokens), func(t backup.RevokedSecrets) bool {
		return len(listCommands(s, List{Tokens: []backup.RevokedSecrets{t}}, nowMs)) == 0
	})
	return lacking
}

func findLatestTime(list List) time.Time {
	times := []time.Time{{}}
	for _, c := range list.Contacts {
		times = append(times, c.Time)
	}
	for _, t := range list.Tokens {
		times = append(times, t.Time)
	}
	for _, a := range list.Agents {
		times = append(times, a.Time)
	}
	return slices.MaxFunc(times, time.Time.Compare)
}

// Refresh updates the notice and the saved Lacking, because removals may have been repeated since the last comparison.
func (m *Monitor) Refresh() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.lacking == nil {
		return
	}
	s, nowMs := m.Node.Latest(), m.Node.ClusterTime().UnixMilli()
	declined, _ := List{Reviews: ReadReviews(m.DataDir)}.ListReviewed()
	list := backup.MergeRemovals(slices.Collect(maps.Values(m.lacking))...).Without(declined)
	ofRelatives := list.Filter(func(origin backup.Origin, _ time.Time) bool { return origin.Cluster != s.ClusterID })
	m.notice = summarizeRemovals(listCommands(s, ofRelatives, nowMs), nil)
	m.open = summarizeRemovals(listCommands(s, selectCluster(list, s.ClusterID), nowMs), nil)
	if err := m.saveLacking(s, list, listCommands(s, list, nowMs)); err != nil {
		m.Logger.Warn("failed to save the removals that this cluster lacks; will retry", "error", err)
	}
}

func (m *Monitor) saveLacking(s *store.State, list List, commands []fsm.Command) (err error) {
	lacking := Lacking{Cluster: s.ClusterID, List: list, Unapplied: describeUnapplied(commands)}
	path := filepath.Join(m.DataDir, lackingFile)
	switch {
	case m.saved != nil && slices.Equal(m.saved.Commands, lacking.Commands) && isSubset(list, m.saved.List):
	case len(commands) == 0:
		err = removeFile(path)
	default:
		lacking.Foreign = selectForeign(s, selectLacking(s, list, m.Node.ClusterTime().UnixMilli()))
		err = writeJSON(path, lacking, 0o600)
	}
	if err == nil {
		m.saved = &lacking
	}
	return err
}

func isSubset(list, of List) bool { return findLatestTime(list.Without(of)).IsZero() }

// ListNotices returns what the cluster's status says about the removals of a related cluster, whose nodes may never rejoin.
func (m *Monitor) ListNotices(nodeID string) []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.notice == "" {
		return nil
	}
	return []string{fmt.Sprintf("The other side of a failover or rollback made removals that this cluster lacks (%s). "+
		"To repeat them, rejoin one of its nodes, or run on %s: rondo recover --confirm --if-serving", m.notice, nodeID)}
}

// DescribeOpenQuestion returns the problem of the removals that are still undecided after an operator has accepted the loss,
// or "". Until then, the cluster reports the loss itself.
func (m *Monitor) DescribeOpenQuestion() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.open == "" {
		return ""
	}
	if copies, err := recovery.ReadNewerCopies(m.DataDir); err == nil && copies.FindUnaccepted() != nil {
		return ""
	}
	return fmt.Sprintf("the backup destination lists removals that this cluster lacks (%s), and nobody has decided whether to repeat them. "+
		"Run rondo recover --confirm on a terminal there, and answer yes or no.", m.open)
}
