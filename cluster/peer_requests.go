package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm/store"
)

// A PeerRequestHandler handles a request from another node's API layer. The bytes are opaque to this
// package.
type PeerRequestHandler func(ctx context.Context, request []byte) ([]byte, error)

// peerRequestRouter carries requests between the API layers of nodes over the cluster port, which only
// members can reach.
type peerRequestRouter struct {
	self    string
	peers   *peerClient
	handler atomic.Pointer[PeerRequestHandler]
}

// HandlePeerRequests sets the handler for SendPeerRequest. Until it is set, requests fail as not ready.
func (g *Group) HandlePeerRequests(by PeerRequestHandler) { g.peerRequests.handler.Store(&by) }

// SendPeerRequest sends a request to another node. ErrPeerRejected means that the node rejected it; after any
// other error the node may have handled it.
func (g *Group) SendPeerRequest(ctx context.Context, node store.NodeID, request []byte) ([]byte, error) {
	response, err := g.peerRequests.peers.send(ctx, raft.ServerID(node), wire.Frame{Kind: wire.PeerRequest, Payload: request})
	switch {
	case err != nil:
		return nil, fmt.Errorf("ask node %s: %w", node, err)
	case response.ErrorCode != "":
		return nil, fmt.Errorf("ask node %s: %w: %s", node, ErrPeerRejected, response.ErrorText)
	}
	return response.Payload, nil
}

// OtherNodes returns the ids of the other members.
func (g *Group) OtherNodes() (ids []store.NodeID) {
	others, _ := g.replica.peers()
	for _, other := range others {
		ids = append(ids, store.NodeID(other.id))
	}
	return ids
}

// ErrPeerRejected means that a node rejected a request sent with SendPeerRequest.
var ErrPeerRejected = errors.New("request rejected")

func (q *peerRequestRouter) serve(ctx context.Context, f wire.Frame) wire.Frame {
	handler := q.handler.Load()
	if handler == nil {
		return errorFrame(wire.CodeNotReady, "node "+q.self+" is still starting")
	}
	done, err := (*handler)(ctx, f.Payload)
	if err != nil {
		return errorFrame(codeRejected, err.Error())
	}
	return wire.Frame{Payload: done}
}
