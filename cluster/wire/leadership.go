package wire

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// timeoutNowLimit is how long a successor may take to respond, in addition to the round trip.
	timeoutNowLimit = 500 * time.Millisecond

	// leadershipPollInterval is how often a held request checks on its leader and on the node.
	leadershipPollInterval = 250 * time.Millisecond
)

var errDeposed = errors.New("the term of this request has ended")

// checkTerm rejects a request that was built while its leader was deposed. Raft's replication
// goroutines outlive the term and read the log while the next leader rewrites it, so such a
// request can mix entries of two logs. Raft raises its term before it changes the log.
func (t Transport) checkTerm(request *raft.AppendEntriesRequest) error {
	if r := t.raft(); r != nil && request.Term != 0 && r.CurrentTerm() != request.Term {
		return errDeposed
	}
	return nil
}

// delayErrorUntilReachable returns a request's error only when the node's heartbeats are not failing, or when
// this node no longer replicates to it.
//
// Raft doubles its pause after each failed request, up to 10 s, and a heartbeat's response does not
// end the pause. With the failure held, Raft counts few failures per outage, so a node that returns
// gets entries immediately.
func (t Transport) delayErrorUntilReachable(id raft.ServerID, header raft.RPCHeader, term uint64, err error) error {
	pacer := t.links.forNode(id).heartbeats
	for err != nil && t.replicatesTo(id, term) {
		failing, _, changed := pacer.failureState()
		if !failing {
			break
		}
		select {
		case <-changed:
		case <-time.After(leadershipPollInterval):
			if _, busy, _ := pacer.failureState(); !busy { // Raft's next heartbeat may be seconds away
				_ = pacer.timeRPC(func() error {
					return t.NetworkTransport.AppendEntries(id, "", &raft.AppendEntriesRequest{RPCHeader: header, Term: term}, &raft.AppendEntriesResponse{})
				})
			}
		}
	}
	return err
}

func (t Transport) replicatesTo(id raft.ServerID, term uint64) bool {
	r := t.raft()
	return r != nil && r.State() == raft.Leader && r.CurrentTerm() == term &&
		slices.ContainsFunc(r.GetConfiguration().Configuration().Servers, func(s raft.Server) bool { return s.ID == id })
}

// TimeoutNow implements raft.Transport. A leader accepts no writes until this returns, so it does
// not wait the transport's full timeout for a successor that has frozen.
func (t Transport) TimeoutNow(id raft.ServerID, target raft.ServerAddress, request *raft.TimeoutNowRequest, _ *raft.TimeoutNowResponse) error {
	result := make(chan error, 1)
	send := func() error { return t.NetworkTransport.TimeoutNow(id, target, request, &raft.TimeoutNowResponse{}) }
	go func() { result <- skipDeadConnections(send) }()
	limit := timeoutNowLimit + 3*t.links.forNode(id).heartbeats.slowestRTT() // a new connection takes two more
	select {
	case err := <-result:
		return err
	case <-time.After(limit):
		return fmt.Errorf("no response within %s", limit)
	}
}
