package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// maxPollGap is the gap between surveys that indicates a paused leader process.
const maxPollGap = time.Minute

// A healthTracker records since when each server has been healthy and when it last responded. It is reset
// in each term and after a process pause, because this node has no observations for those
// periods.
type healthTracker struct {
	replica  *replica
	peers    *peerClient
	overview *statusReporter
	policy   MembershipPolicy

	mu              sync.Mutex
	term            uint64
	polledAt        time.Time
	regionsRevision uint64 // at the last survey
	byID            map[string]*serverHealth
	newest          []serverStatus // result of the last survey
	linkFailedAt    map[link]time.Time
}

type serverHealth struct {
	healthySince time.Time // zero if unhealthy
	respondedAt  time.Time
	healthyAt    time.Time // when it was last healthy, or first polled
	connectedAt  time.Time // when it last had no cut link as a voter
	outages      int       // see serverStatus
	isDeadVoter  bool      // at the last poll
	applied      uint64    // at its last response; 0: no response in this term
	incarnation  uint64    // process id; see memberStats.Incarnation
	lagSamples   lagSamples
	replication  ReplicationStatus
}

// pollServers polls every server and returns their status in the order of Raft's configuration. It
// waits up to half a second.
func (b *healthTracker) pollServers(ctx context.Context) []serverStatus {
	servers := b.replica.servers()
	last, newest := b.replica.raft.LastIndex(), b.replica.machine.applied.current()
	responses := make([]*Stats, len(servers))
	var wg sync.WaitGroup
	for i, s := range servers {
		wg.Go(func() {
			if s.ID == b.replica.self {
				own := b.overview.stats()
				responses[i] = &own
			} else if stats, err := b.peers.fetchStats(ctx, s.ID); err == nil {
				responses[i] = &stats
			}
		})
	}
	wg.Wait()
	state := b.replica.machine.Latest()
	nodes := state.Nodes
	now, term := time.Now(), b.replica.raft.CurrentTerm()
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.term != term || now.Sub(b.polledAt) > maxPollGap {
		b.term, b.byID = term, nil
		b.linkFailedAt = map[link]time.Time{}
	}
	b.polledAt = now
	switchedOver := b.regionsRevision != state.Settings.Regions.Revision
	b.regionsRevision = state.Settings.Regions.Revision
	fresh := make(map[string]*serverHealth, len(servers))
	list := make([]serverStatus, len(servers))
	for i, s := range servers {
		line := b.byID[string(s.ID)]
		if line == nil {
			line = &serverHealth{respondedAt: now, healthyAt: now, connectedAt: now}
		}
		if responses[i] != nil {
			line.recordReplication(now, *responses[i], newest, b.replica.machine)
		}
		line.recordPoll(now, responses[i] != nil, responses[i] != nil && b.isHealthy(*responses[i], s.ID, last) && line.replication.State == ReplicationCurrent)
		list[i] = line.toServerStatus(now)
		list[i].id, list[i].address = string(s.ID), string(s.Address)
		list[i].voter, list[i].placement = s.Suffrage == raft.Voter, placementOf(nodes, string(s.ID), responses[i])
		list[i].applied, list[i].behind, list[i].replication = line.applied, last-min(last, line.applied), line.replication
		list[i].dead = now.Sub(line.healthyAt) >= b.policy.DeadVoterAfter
		if responses[i] != nil {
			list[i].lastIndex = responses[i].LastIndex
			list[i].maxVoters = responses[i].Member.MaxVoters
			list[i].isOlderRelease = responses[i].isOlderRelease()
		}
		fresh[string(s.ID)] = line
	}
	b.byID, b.newest = fresh, list
	b.recordLinks(now, list, responses)
	for i, s := range list {
		line := fresh[s.id]
		line.countOutages(s, switchedOver)
		list[i].outages, list[i].isVoteDelayed = line.outages, s.healthyFor < voteReturnDelay(line.outages)
	}
	return list
}

// lastPoll returns the result of the last survey in this term, or nil.
func (b *healthTracker) lastPoll() []serverStatus {
	term := b.replica.raft.CurrentTerm()
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.term != term || time.Since(b.polledAt) > maxPollGap {
		return nil
	}
	return b.newest
}

// isHealthy reports whether a server has nearly the whole log and recent leader contact.
func (b *healthTracker) isHealthy(s Stats, id raft.ServerID, last uint64) bool {
	hasLeaderContact := id == b.replica.self || s.Member.HasLeaderContact && time.Duration(s.Member.ContactMs)*time.Millisecond < staleContact
	return hasLeaderContact && s.HasState && s.Applied+b.policy.MaxLag >= last
}

func (l *serverHealth) recordPoll(now time.Time, responses, healthy bool) {
	if responses {
		l.respondedAt = now
	}
	if healthy {
		l.healthyAt = now
	}
	switch {
	case !healthy:
		l.healthySince = time.Time{}
	case l.healthySince.IsZero():
		l.healthySince = now
	}
}

func (l *serverHealth) countOutages(s serverStatus, switchedOver bool) {
	wasDeadVoter := l.isDeadVoter
	l.isDeadVoter = s.voter && s.dead
	switch {
	case l.isDeadVoter && !wasDeadVoter:
		l.outages++
	case switchedOver || s.healthyFor >= outageMemory:
		l.outages = 0
	}
}

// recordReplication records a node's replication progress. Entries appended during the poll do not count as
// lag.
func (l *serverHealth) recordReplication(now time.Time, response Stats, newest uint64, m *stateMachine) {
	if l.incarnation != response.Member.Incarnation {
		l.incarnation, l.lagSamples = response.Member.Incarnation, lagSamples{} // the node restarted
	}
	lag := Lag{}
	if response.Applied < newest {
		lag = m.lagBehind(response.Applied)
	}
	l.applied = response.Applied
	l.lagSamples.record(now, lag)
	l.replication = l.lagSamples.replicationStatus(lag)
}

// replicationReports returns the replication progress of the nodes that responded recently. It is empty on a
// follower.
func (b *healthTracker) replicationReports() (notes []ReplicationReport) {
	for _, s := range b.lastPoll() {
		if s.applied > 0 && s.id != string(b.replica.self) {
			notes = append(notes, ReplicationReport{s.id, s.replication.State, s.applied + s.replication.Lag.Entries, s.replication.Lag.Bytes, s.replication.Lag.Age.Milliseconds(), s.replication.PerSecond})
		}
	}
	return notes
}

func (l *serverHealth) toServerStatus(now time.Time) serverStatus {
	s := serverStatus{healthy: !l.healthySince.IsZero(), silentFor: now.Sub(l.respondedAt)}
	if s.healthy {
		s.healthyFor = now.Sub(l.healthySince)
	}
	return s
}

// setConfigurationIndex records the index of Raft's newest configuration.
func (p *appliedIndex) setConfigurationIndex(index uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.configured = max(p.configured, index)
}

func (p *appliedIndex) configurationIndex() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.configured
}
