package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm/store"
)

// A standing tracks whether this node is still a member. A node that was removed, or wiped while
// its id is in use, learns that from other nodes, logs it and stops serving. It never infers
// that from its own log, which during catch-up contains configurations from before it was added.
type standing struct {
	self        store.NodeID
	replica     *replica
	peers       *peerClient
	leaderState *leaderState
	options     MembersOptions
	where       *nodeAddresses
	copies      *copyWatch
	logger      hclog.Logger

	lost   atomic.Pointer[Refusal]
	absent absent
}

const (
	standingEvery = time.Second

	membershipCheck = "membership"

	// The membership status that a node reports to a requester.
	askerKnown     = 1 // an announced member
	askerForgotten = 2 // removed
)

// reason implements Members.Standing.
func (s *standing) reason() error {
	if no := cmp.Or(s.copies.aside.Load(), s.lost.Load()); no != nil {
		return no
	}
	return nil
}

func (s *standing) check() Check {
	if err := s.reason(); err != nil {
		return Check{membershipCheck, false, err.Error()}
	}
	return Check{membershipCheck, true, "this node was not removed"}
}

// Reasons for rejecting a Raft connection. They are short because Raft logs them five times per
// second. The fix is in the rejected node's log and in the node list.
var (
	errRemovedPeer = errors.New("the node was removed from the cluster")
	errWipedPeer   = errors.New("the node is a member, but its disk is empty")
	errUnsure      = errors.New("the node's disk is empty, and it is not yet known whether the node is new or was wiped")
)

// admit implements gate.Admit. It rejects removed nodes and nodes that have lost their votes and
// entries. A blank node is admitted only by the bootstrapping node before there is any history,
// or by a ready leader if the node has never announced itself.
func (s *standing) admit(id string, blank bool) error {
	row, ok := s.replica.machine.Latest().Nodes.Get(store.NodeID(id))
	switch {
	case row.Forgotten:
		return errRemovedPeer
	case !blank:
		return nil
	case ok:
		return errWipedPeer
	case s.replica.raft.LastIndex() > foundersIndex && !s.leaderState.ready():
		return errUnsure
	}
	return nil
}

// bars reports whether a frame comes from a removed node, whose certificate may still be valid.
// Such a node may only ask for its status, which tells it to stop, and repeat its own removal.
func (s *standing) bars(from string, f wire.Frame) bool {
	// Members are checked first, because taking a view for every frame would slow down writes.
	if f.Kind == wire.Stats || slices.ContainsFunc(s.replica.servers(), func(m raft.Server) bool { return string(m.ID) == from }) {
		return false
	}
	var r memberRequest
	if f.Kind == wire.Members && frameDecoding.Unmarshal(f.Payload, &r) == nil && r.Act == actRemove && r.ID == from {
		return false
	}
	return s.replica.machine.Latest().Nodes.IsForgotten(store.NodeID(from))
}

func removedNode(id string) *Refusal {
	return refusal(CodeNotMember, `%s was removed from its cluster: stop it. To reuse the machine, run rondo join --replace, or in a manual setup start it with an empty data directory and a new node_id (node_id = "auto" generates one)`, id)
}

// tell returns the membership status of asker.
func (s *standing) tell(asker string) uint8 {
	row, ok := s.replica.machine.Latest().Nodes.Get(store.NodeID(asker))
	switch {
	case !ok:
		return 0
	case row.Forgotten:
		return askerForgotten
	default:
		return askerKnown
	}
}

// run loops until it finds that this node is no longer a member, or ctx ends.
func (s *standing) run(ctx context.Context) {
	for ctx.Err() == nil && s.reason() == nil {
		if no := s.look(ctx); no != nil {
			s.lost.Store(no)
			s.logger.Error("this node is no longer a cluster member", "reason", no.code, "detail", no.detail)
			return
		}
		sleep(ctx, standingEvery)
	}
}

func (s *standing) look(ctx context.Context) *Refusal {
	if s.replica.machine.Latest().Nodes.IsForgotten(s.self) {
		return removedNode(string(s.self))
	}
	_, leader := s.replica.raft.LeaderWithID()
	if leader != "" && time.Since(s.replica.lastContact()) < staleContact || s.replica.leads() {
		s.absent.none()
		return nil
	}
	answers := s.askAll(ctx)
	// Read after the responses: a new node may be added, get the log and announce itself while a
	// request is late, and is then known without having been wiped.
	blank := s.options.Blank()
	s.absent.note(s.replica.servers(), answers, s.self, s.logger)
	for _, a := range answers {
		if !blank {
			s.copies.believe(a)
		}
		switch {
		case a.More.Asker == askerForgotten:
			return removedNode(string(s.self))
		case a.More.Asker == askerKnown && blank:
			return wiped(string(s.self))
		}
	}
	return nil
}

// askAll asks every known address about this node's status. It also records the leader addresses
// in the responses, since this node may not have found the leader.
func (s *standing) askAll(ctx context.Context) []Stats {
	var mu sync.Mutex
	var answers []Stats
	var asking sync.WaitGroup
	for _, address := range s.where.everywhere() {
		asking.Go(func() {
			if stats, err := s.peers.whoIsAt(ctx, address); err == nil {
				s.where.hear(stats.More.Leader, stats.More.LeaderAddress)
				mu.Lock()
				defer mu.Unlock()
				answers = append(answers, stats)
			}
		})
	}
	asking.Wait()
	return answers
}
