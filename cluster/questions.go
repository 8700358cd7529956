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

// An Answerer handles a request from another node's API layer. The bytes are opaque to this
// package.
type Answerer func(ctx context.Context, question []byte) ([]byte, error)

// questions carries requests between the API layers of nodes over the cluster port, which only
// members can reach.
type questions struct {
	self     string
	peers    *peerClient
	answerer atomic.Pointer[Answerer]
}

// AnswerQuestions sets the handler for Ask. Until it is set, requests fail as not ready.
func AnswerQuestions(g *Group, by Answerer) { g.questions.answerer.Store(&by) }

// Ask sends a request to another node. ErrRefused means that the node rejected it; after any
// other error the node may have handled it.
func Ask(ctx context.Context, g *Group, node store.NodeID, question []byte) ([]byte, error) {
	reply, err := g.questions.peers.call(ctx, raft.ServerID(node), wire.Frame{Kind: wire.Question, Payload: question})
	switch {
	case err != nil:
		return nil, fmt.Errorf("ask node %s: %w", node, err)
	case reply.ErrorCode != "":
		return nil, fmt.Errorf("ask node %s: %w: %s", node, ErrRefused, reply.ErrorText)
	}
	return reply.Payload, nil
}

// OtherNodes returns the ids of the other members.
func OtherNodes(g *Group) (ids []store.NodeID) {
	others, _ := g.replica.peers()
	for _, other := range others {
		ids = append(ids, store.NodeID(other.id))
	}
	return ids
}

// ErrRefused means that a node rejected a request sent with Ask.
var ErrRefused = errors.New("request rejected")

func (q *questions) serve(ctx context.Context, f wire.Frame) wire.Frame {
	answerer := q.answerer.Load()
	if answerer == nil {
		return refuse(wire.CodeNotReady, "node "+q.self+" is still starting")
	}
	done, err := (*answerer)(ctx, f.Payload)
	if err != nil {
		return refuse(codeRefused, err.Error())
	}
	return wire.Frame{Payload: done}
}
