package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// The leader learns of cut links in two ways. Every node polls the voters, and reports those that did not respond. Nobody
// but the leader polls a non-voter, so the leader has its links probed before it counts on that node.
//
// Invariant: a node is promoted, or a voter demoted in its favour, only in a round in which the probes of its links to the
// remaining voters succeeded.

// A link is the direction from one node to another, by their ids.
type link struct{ from, to string }

// linkProbeAttempts allows for a first attempt that only opens the connection to a distant node.
const linkProbeAttempts = 2

func (s serverStatus) isCutFrom(other serverStatus) bool {
	return slices.Contains(s.cannotReach, other.id) || slices.Contains(other.cannotReach, s.id)
}

func (s serverStatus) isCutFromAVoter(servers []serverStatus) bool {
	return slices.ContainsFunc(servers, func(other serverStatus) bool { return other.voter && other.healthy && s.isCutFrom(other) })
}

// recordLinks sets cannotReach from the responses to a poll, and marks the voters that a lasting cut makes useless.
// The caller holds the mutex.
func (b *healthTracker) recordLinks(now time.Time, servers []serverStatus, responses []*Stats) {
	for i, from := range servers {
		for _, to := range servers {
			if responses[i] != nil && to.voter && to.healthy && slices.Contains(responses[i].Member.Unreachable, to.id) {
				b.linkFailedAt[link{from.id, to.id}] = now
			}
		}
	}
	b.listFailedLinks(now, servers)
	for i, s := range servers {
		line := b.byID[s.id]
		if !s.voter || !slices.ContainsFunc(servers, func(other serverStatus) bool { return other.voter && s.isCutFrom(other) }) {
			line.connectedAt = now
		}
		servers[i].isLongCut = now.Sub(line.connectedAt) >= b.policy.DeadVoterAfter
	}
	markCutVotersDead(servers, b.policy, string(b.replica.self))
}

// listFailedLinks sets cannotReach. A non-voter's link counts as cut until it has worked for StableFor, so that a flapping
// link attracts no vote. The caller holds the mutex.
func (b *healthTracker) listFailedLinks(now time.Time, servers []serverStatus) {
	for i, from := range servers {
		servers[i].cannotReach = nil
		for _, to := range servers {
			failedAt := b.linkFailedAt[link{from.id, to.id}]
			isSettling := !(from.voter && to.voter) && now.Sub(failedAt) < b.policy.StableFor
			if isSettling || !failedAt.Before(b.polledAt) {
				servers[i].cannotReach = append(servers[i].cannotReach, to.id)
			}
		}
	}
}

// markCutVotersDead marks one end of each lasting cut between voters as dead, so that a spare can take its vote.
func markCutVotersDead(servers []serverStatus, p MembershipPolicy, leader string) {
	hasReplacement := func(s serverStatus) bool { return len(promotableServers(withoutServer(servers, s.id), p)) > 0 }
	for {
		suspects := filterServers(servers, func(s serverStatus) bool { return s.voter && s.healthy && s.isLongCut && !s.dead })
		cut := filterServers(suspects, func(s serverStatus) bool { return slices.ContainsFunc(suspects, s.isCutFrom) })
		if len(cut) == 0 {
			return
		}
		worst := slices.MinFunc(cut, func(a, b serverStatus) int {
			return cmp.Or(
				cmp.Compare(countServers(cut, b.isCutFrom), countServers(cut, a.isCutFrom)),
				compareTrueFirst(hasReplacement(a), hasReplacement(b)),
				compareTrueFirst(a.id != leader, b.id != leader),
				cmp.Compare(countServers(servers, b.sharesRegionWith), countServers(servers, a.sharesRegionWith)),
			)
		})
		servers[slices.IndexFunc(servers, func(s serverStatus) bool { return s.id == worst.id })].dead = true
	}
}

// probeSpares returns the servers of the last poll, after probing the links of each spare in both directions.
func (b *healthTracker) probeSpares(ctx context.Context, servers []serverStatus) []serverStatus {
	relevant := filterServers(servers, func(s serverStatus) bool { return s.healthy && (s.voter || !s.readReplica) })
	var wg sync.WaitGroup
	for _, from := range relevant {
		for _, to := range relevant {
			if from.id == to.id || from.voter && to.voter {
				continue
			}
			wg.Go(func() {
				if !b.isLinkUsable(ctx, link{from.id, to.id}) {
					b.mu.Lock()
					defer b.mu.Unlock()
					b.linkFailedAt[link{from.id, to.id}] = time.Now()
				}
			})
		}
	}
	wg.Wait()
	b.mu.Lock()
	defer b.mu.Unlock()
	servers = slices.Clone(servers)
	b.listFailedLinks(time.Now(), servers)
	return servers
}

// isLinkUsable takes silence for a failure. A release that cannot probe is trusted, or its cluster could not grow.
func (b *healthTracker) isLinkUsable(ctx context.Context, l link) bool {
	for range linkProbeAttempts {
		probe, err := b.overview.probeLinkBetween(ctx, raft.ServerID(l.from), raft.ServerID(l.to))
		if err == nil && probe.Stats != nil || errors.Is(err, errUnknownRequest) {
			return true
		}
	}
	return false
}
