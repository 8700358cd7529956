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
	askWhichKeys = 'w' // returns the ids of the node's encryption keys
	askForKeys   = 'k' // takes the address of a keyring.Traveller; returns the packed keys
	askToFetch   = 'f' // takes a node id; fetches that node's keys
	askToServe   = 's' // takes an HTTP request; returns the response
)

// neighbourhood is this node's side of the protocol between APIs.
type neighbourhood struct {
	Neighbours
	keys  *keyring.Keys // decrypt the secrets of external systems
	serve http.Handler  // all routes
	dry   bool          // in a dry run, which must not generate a key

	authority Authority // nil: this node cannot admit others
	egress    egressClient
}

// answer handles a request from another node.
func (n *neighbourhood) answer(ctx context.Context, question []byte) ([]byte, error) {
	if len(question) == 0 {
		return nil, errors.New("empty request")
	}
	rest := question[1:]
	switch question[0] {
	case askWhichKeys:
		var ids []byte
		for _, id := range n.keys.IDs() {
			ids = append(ids, id[:]...)
		}
		return ids, nil
	case askForKeys:
		return n.keys.Pack(string(rest))
	case askToFetch:
		return nil, n.fetch(ctx, store.NodeID(rest))
	case askToServe:
		return n.serveFor(ctx, rest)
	}
	return nil, errors.New("this version of Rondo does not support the request type")
}

// lonely implements Neighbours for a node that has none.
type lonely struct{}

func (lonely) Self() store.NodeID     { return "" }
func (lonely) Others() []store.NodeID { return nil }

func (lonely) Ask(context.Context, store.NodeID, []byte) ([]byte, error) {
	return nil, errors.New("there is no other node")
}

func (lonely) Answer(func(context.Context, []byte) ([]byte, error)) {}

// newNeighbourhood returns a neighbourhood that serves no requests until open is called.
func newNeighbourhood(t Trust) neighbourhood {
	if t.Neighbours == nil {
		t.Neighbours = lonely{}
	}
	if t.Keys == nil {
		t.Keys = new(keyring.Keys)
	}
	return neighbourhood{Neighbours: t.Neighbours, keys: t.Keys, authority: t.Authority, egress: newEgressClient(t.Hosts)}
}

// open starts serving requests from other nodes.
func (n *neighbourhood) open(routes http.Handler) {
	n.serve = routes
	n.Answer(n.answer)
}
