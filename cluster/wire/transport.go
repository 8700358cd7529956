package wire

import (
	"io"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

const (
	defaultRaftTimeout = 10 * time.Second
	raftMaxPool        = maxHeartbeats + 2 // plus one for entries and one for commit notices
)

// TransportConfig configures NewTransport.
type TransportConfig struct {
	// Timeout bounds one RPC (a snapshot gets more, by its size); 0 means 10 s.
	Timeout time.Duration
	// Logger may be nil.
	Logger hclog.Logger
	// Raft returns the Raft that uses the transport, or nil while it starts. It may be nil.
	Raft func() *raft.Raft
	// OnAppended is called with each request, other than a heartbeat, that a node has accepted. It may be nil.
	OnAppended func(raft.ServerID, *raft.AppendEntriesRequest)
	// ReadEntry reads an entry that Raft has appended to its log. If it is nil, requests get no more entries than Raft gave them.
	ReadEntry func(index uint64, entry *raft.Log) error
}

// A Transport extends the library's Raft transport in two ways. It dials node ids instead of
// addresses, so an RPC reaches the intended server or fails, whatever address Raft's
// configuration has. It also tracks each node's round-trip time and bandwidth.
//
// Entries are pipelined to distant nodes and sent one RPC at a time to nearby ones.
type Transport struct {
	*raft.NetworkTransport
	links *linkStatsTable
	raft  func() *raft.Raft

	timeout    time.Duration
	onAppended func(raft.ServerID, *raft.AppendEntriesRequest)
	readEntry  func(index uint64, entry *raft.Log) error
}

// NewTransport makes the Raft transport over a layer of this package. Pre-vote
// (raft.WithPreVote) and raft.WithClose are those of the library, which is embedded.
func NewTransport(layer raft.StreamLayer, c TransportConfig) Transport {
	if c.Timeout <= 0 {
		c.Timeout = defaultRaftTimeout
	}
	if c.Logger == nil {
		c.Logger = hclog.NewNullLogger()
	}
	if c.Raft == nil {
		c.Raft = func() *raft.Raft { return nil }
	}
	if c.OnAppended == nil {
		c.OnAppended = func(raft.ServerID, *raft.AppendEntriesRequest) {}
	}
	network := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		ServerAddressProvider: idAddressProvider{},
		Logger:                c.Logger,
		Stream:                layer,
		MaxPool:               raftMaxPool,
		MaxRPCsInFlight:       maxPipelined,
		Timeout:               c.Timeout,
	})
	links := &linkStatsTable{to: map[raft.ServerID]*linkStats{}}
	return Transport{
		NetworkTransport: network, links: links, raft: c.Raft, timeout: c.Timeout, onAppended: c.OnAppended, readEntry: c.ReadEntry,
	}
}

// EncodePeer implements raft.Transport. It encodes the address; the library would encode the
// dial target, which is the node id.
func (Transport) EncodePeer(_ raft.ServerID, address raft.ServerAddress) []byte {
	return []byte(address)
}

// SetHeartbeatHandler implements raft.Transport and does nothing.
func (t Transport) SetHeartbeatHandler(handler func(raft.RPC)) {
	// Raft's handler would change term and state concurrently with Raft's main loop, which allows two leaders in one term.
}

// OnHeartbeat makes the transport respond to each heartbeat immediately, however busy Raft is, and
// pass it to receive instead of Consumer. Receive must not block. The response only shows that
// the node is reachable (see heartbeatPacer), and whether it is in a later term (see HasConfirmedTerm).
func (t Transport) OnHeartbeat(receive func(*raft.AppendEntriesRequest)) {
	t.NetworkTransport.SetHeartbeatHandler(func(rpc raft.RPC) {
		request := rpc.Command.(*raft.AppendEntriesRequest) // nothing else is a heartbeat
		receive(request)
		header := raft.RPCHeader{ProtocolVersion: request.ProtocolVersion}
		rpc.Respond(&raft.AppendEntriesResponse{RPCHeader: header, Term: t.termForResponse(request), Success: true}, nil)
	})
}

// LimitCommit lowers a request's commit index to the last entry that the request proves to be the
// leader's. Raft commits up to the end of the follower's own log, which beyond that entry may
// still hold uncommitted entries of an earlier leader.
func LimitCommit(request *raft.AppendEntriesRequest) {
	request.LeaderCommitIndex = min(request.LeaderCommitIndex, request.PrevLogEntry+uint64(len(request.Entries)))
}

// AppendEntries implements raft.Transport. It fits the request's entries to the link's
// capacity, and Raft reads from the request how many were sent.
func (t Transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	link := t.links.forNode(id)
	if isHeartbeat(request) {
		sent := *request
		response.Term, response.Success = sent.Term, true // safety does not depend on heartbeat responses
		return link.heartbeats.sendHeartbeat(sent.Term, func() error { return t.exchangeHeartbeat(id, target, &sent) })
	}
	t.extendBatch(link.window, request)
	if err := t.checkTerm(request); err != nil {
		return err
	}
	entries, bytes := link.window.limitEntries(request.Entries)
	request.Entries = entries
	LimitCommit(request)
	start := time.Now()
	err := skipDeadConnections(func() error { return t.NetworkTransport.AppendEntries(id, target, request, response) })
	transferTime := time.Since(start) - min(link.heartbeats.latestRTT(), maxRoundTrip)
	link.window.updateEstimate(bytes, transferTime, err)
	link.window.batch.record(request, transferTime, err == nil && response.Success)
	if err == nil && response.Success {
		t.onAppended(id, request)
	}
	return t.delayErrorUntilReachable(id, request.RPCHeader, request.Term, err)
}

// InstallSnapshot implements raft.Transport.
func (t Transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, data io.Reader) error {
	return t.delayErrorUntilReachable(id, request.RPCHeader, request.Term, t.NetworkTransport.InstallSnapshot(id, target, request, response, data))
}

// AppendEntriesPipeline implements raft.Transport.
func (t Transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	link := t.links.forNode(id)
	if !link.heartbeats.isRemote() {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	inner, err := t.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err //nolint:wrapcheck // for Raft, as Raft's own
	}
	p := newPipeline(inner, link.window, t.timeout)
	p.onAppended = func(request *raft.AppendEntriesRequest) { t.onAppended(id, request) }
	prepare := func(request *raft.AppendEntriesRequest) error {
		t.extendBatch(link.window, request)
		return t.checkTerm(request)
	}
	return checkedPipeline{p, prepare}, nil
}

// A checkedPipeline applies Transport.extendBatch and Transport.checkTerm to pipelined requests.
type checkedPipeline struct {
	raft.AppendPipeline
	check func(*raft.AppendEntriesRequest) error
}

// AppendEntries implements raft.AppendPipeline.
func (p checkedPipeline) AppendEntries(request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if err := p.check(request); err != nil {
		return nil, err
	}
	return p.AppendPipeline.AppendEntries(request, response)
}

// RequestVote implements raft.Transport. It measures the round trip, so that a new leader knows
// the distance to its voters.
func (t Transport) RequestVote(id raft.ServerID, target raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return t.links.forNode(id).heartbeats.timeRPC(func() error {
		return skipDeadConnections(func() error { return t.NetworkTransport.RequestVote(id, target, request, response) })
	})
}

// linkStatsTable holds the link statistics of each node.
type linkStatsTable struct {
	mu sync.Mutex
	to map[raft.ServerID]*linkStats
}

type linkStats struct {
	heartbeats *heartbeatPacer
	window     *sendWindow

	confirmations termConfirmations
}

func (l *linkStatsTable) forNode(id raft.ServerID) *linkStats {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.to[id] == nil {
		l.to[id] = &linkStats{heartbeats: newHeartbeatPacer(), window: &sendWindow{}}
	}
	return l.to[id]
}

// idAddressProvider implements raft.ServerAddressProvider: raftLayer.Dial gets the id, and looks
// for its addresses.
type idAddressProvider struct{}

func (idAddressProvider) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	return raft.ServerAddress(id), nil
}
