package httpapi

import (
	"context"
	"errors"
	"net/http"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
)

// Neighbours lets this node's API call the other nodes over the cluster port, which only nodes
// can reach. It must be safe for concurrent use.
type Neighbours interface {
	Self() store.NodeID
	Others() []store.NodeID
	Ask(ctx context.Context, node store.NodeID, question []byte) ([]byte, error)

	// Answer sets the handler for requests from other nodes.
	Answer(by func(ctx context.Context, question []byte) ([]byte, error))
}

// The first byte of a request between nodes is its type. These values must never change.
const (
	peerListKeys   = 'w' // returns the ids of the node's encryption keys
	peerExportKeys = 'k' // takes the address of a keyring.Traveller; returns the packed keys
	peerFetchKeys  = 'f' // takes a node id; fetches that node's keys
	peerServeHTTP  = 's' // takes an HTTP request; returns the response
)

// peers is this node's side of the protocol between APIs.
type peers struct {
	Neighbours
	keys    *keyring.Keys // decrypt the secrets of external systems
	handler http.Handler  // all routes
	dryRun  bool          // in a dry run, which must not generate a key
}

// handlePeerRequest handles a request from another node.
func (n *peers) handlePeerRequest(ctx context.Context, question []byte) ([]byte, error) {
	if len(question) == 0 {
		return nil, errors.New("empty request")
	}
	rest := question[1:]
	switch question[0] {
	case peerListKeys:
		var ids []byte
		for _, id := range n.keys.IDs() {
			ids = append(ids, id[:]...)
		}
		return ids, nil
	case peerExportKeys:
		return n.keys.Pack(string(rest))
	case peerFetchKeys:
		return nil, n.fetchKeys(ctx, store.NodeID(rest))
	case peerServeHTTP:
		return n.serveForwarded(ctx, rest)
	}
	return nil, errors.New("this version of Rondo does not support the request type")
}

// noPeers implements Neighbours for a node that has none.
type noPeers struct{}

func (noPeers) Self() store.NodeID     { return "" }
func (noPeers) Others() []store.NodeID { return nil }

func (noPeers) Ask(context.Context, store.NodeID, []byte) ([]byte, error) {
	return nil, errors.New("there is no other node")
}

func (noPeers) Answer(func(context.Context, []byte) ([]byte, error)) {}

// newPeers returns peers that serve no requests until startServing is called.
func newPeers(others Neighbours, keys *keyring.Keys) peers {
	if others == nil {
		others = noPeers{}
	}
	if keys == nil {
		keys = new(keyring.Keys)
	}
	return peers{Neighbours: others, keys: keys}
}

// startServing starts serving requests from other nodes.
func (n *peers) startServing(routes http.Handler) {
	n.handler = routes
	n.Answer(n.handlePeerRequest)
}
