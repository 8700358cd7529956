package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
)

// These checks appear only in the status of a node, because other nodes find them.
const (
	linkCheck        = "link"        // it cannot reach a node that runs
	responseCheck    = "response"    // it does not respond, but may be running
	certificateCheck = "certificate" // a certificate prevents connections to it
)

// A linkProbe is the result of one node's attempt to fetch another's Stats. It is also the response to
// a wire.RelayStats frame.
type linkProbe struct {
	Stats       *Stats `cbor:"1,keyasint,omitempty"` // nil if the attempt failed
	Certificate string `cbor:"2,keyasint,omitempty"` // see wire.CertificateProblem

	err error // only for this node's own attempts
}

func (p *peerClient) probeLink(ctx context.Context, to raft.ServerID) linkProbe {
	stats, err := p.fetchStats(ctx, to)
	if err != nil {
		return linkProbe{Certificate: wire.CertificateProblem(err), err: err}
	}
	return linkProbe{Stats: &stats}
}

func (p *peerClient) serveRelayStats(ctx context.Context, f wire.Frame) wire.Frame {
	var to raft.ServerID
	if err := frameDecoding.Unmarshal(f.Payload, &to); err != nil {
		return errorFrame(codeBadFrame, "decode the node id: "+err.Error())
	}
	return responseFrame(p.probeLink(ctx, to))
}

// A survey describes the cluster rather than one node's view. This node polls all servers. Then every
// server that responded tries those that did not, and those that it could not reach earlier.
type survey struct {
	servers []raft.Server
	direct  []linkProbe    // from this node, by position in servers
	links   [][]*linkProbe // the second round, by position of source and target; nil: unknown

	leader        raft.ServerID
	leaderIsHeard bool // a heartbeat arrived after the polls began
}

func (o *statusReporter) surveyServers(ctx context.Context) *survey {
	s := &survey{servers: o.replica.servers()}
	s.direct = make([]linkProbe, len(s.servers))
	var wg sync.WaitGroup
	for i, server := range s.servers {
		wg.Go(func() {
			if server.ID == o.replica.self {
				s.direct[i].Stats = new(o.stats())
			} else {
				s.direct[i] = o.peers.probeLink(ctx, server.ID)
			}
		})
	}
	wg.Wait()
	polled := time.Now()
	for from, source := range s.servers {
		row := make([]*linkProbe, len(s.servers))
		s.links = append(s.links, row)
		for to, target := range s.servers {
			if s.isLinkInDoubt(from, to) {
				wg.Go(func() { row[to], _ = o.probeLinkBetween(ctx, source.ID, target.ID) }) // nil after an error
			}
		}
	}
	wg.Wait()
	_, s.leader = o.replica.raft.LeaderWithID()
	if o.fitness.mainLoop.isStuck() {
		s.leader = "" // Raft has missed any election since
	}
	s.leaderIsHeard = o.replica.lastContact().After(polled) || o.writePath.unreachableLeader() != "" && o.replica.hasLeaderContact()
	for i, server := range s.servers {
		if stats := s.statsOf(i); s.leader == "" && stats != nil && stats.Leader {
			s.leader = server.ID
		}
	}
	return s
}

func (s *survey) isLinkInDoubt(from, to int) bool {
	source := s.direct[from].Stats
	return source != nil && (s.direct[to].Stats == nil || slices.Contains(source.Member.Unreachable, string(s.servers[to].ID)))
}

// probeLinkBetween fails if the source does not respond, or runs an older release.
func (o *statusReporter) probeLinkBetween(ctx context.Context, source, target raft.ServerID) (*linkProbe, error) {
	if source == o.replica.self {
		return new(o.peers.probeLink(ctx, target)), nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*statsTimeout)
	defer cancel()
	var probe linkProbe
	if err := o.peers.request(ctx, source, wire.RelayStats, target, &probe); err != nil {
		return nil, err
	}
	return &probe, nil
}

// statsOf returns a server's response to any node, or nil.
func (s *survey) statsOf(server int) *Stats {
	stats := s.direct[server].Stats
	for _, row := range s.links {
		if stats == nil && row[server] != nil {
			stats = row[server].Stats
		}
	}
	return stats
}

// failedLinksFrom returns the id and a check for each running node that a server cannot reach. Non-voters need
// no link to each other.
func (s *survey) failedLinksFrom(from int) (ids []string, failed []Check) {
	source := s.servers[from]
	for to, probe := range s.links[from] {
		target := s.servers[to]
		isRunning := s.statsOf(to) != nil || target.ID == s.leader && s.leaderIsHeard
		if probe == nil || probe.Stats != nil || !isRunning || source.Suffrage != raft.Voter && target.Suffrage != raft.Voter {
			continue
		}
		detail := fmt.Sprintf("%s cannot reach %s", source.ID, target.ID)
		if probe.Certificate != "" {
			detail += ": " + probe.Certificate
		}
		ids = append(ids, string(target.ID))
		failed = append(failed, Check{linkCheck, false, detail})
	}
	return ids, failed
}

// explainSilence records why a server has responded to no node.
func (s *survey) explainSilence(server int, n *NodeStatus) {
	probe := s.direct[server]
	_, isReplaced := errors.AsType[*wire.PeerReplacedError](probe.err)
	isHeard := n.Leader && s.leaderIsHeard
	switch {
	case errors.Is(probe.err, wire.ErrOtherNode):
		n.Reason = "another node responds at its address"
		n.ReasonCode = reasonOtherCluster
	case errors.Is(probe.err, wire.ErrOtherCluster), isReplaced:
		n.Reason = "a node of another cluster responds at its address"
		n.ReasonCode = reasonOtherCluster
	case probe.Certificate != "":
		n.Leader, n.Reason = isHeard, probe.Certificate
		n.Failing = []Check{{certificateCheck, false, probe.Certificate}}
	case isHeard || !errors.Is(probe.err, syscall.ECONNREFUSED):
		n.Leader = isHeard
		n.Failing = []Check{{responseCheck, false, "no response: the node or the network is down"}}
	}
}
