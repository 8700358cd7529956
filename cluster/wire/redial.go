package wire

import (
	"errors"
	"syscall"

	"github.com/hashicorp/raft"
)

// A dialError is the failure to open a new Raft connection.
type dialError struct{ error }

func (e dialError) Unwrap() error { return e.error }

// skipDeadConnections repeats an RPC that has failed on a dead connection, until the pool has none left. The library
// never checks an idle connection, so each one to a node that has restarted would cost an RPC, and with it an
// election or a transfer. Raft tolerates duplicates, because the network may cause them too.
func skipDeadConnections(rpc func() error) (err error) {
	for range raftMaxPool + 1 {
		err = rpc()
		if err == nil || !isDeadConnection(err) {
			break
		}
	}
	return err
}

// isDeadConnection reports whether the peer or TCP keepalive has ended an established connection.
func isDeadConnection(err error) bool {
	var codecError interface{ Cause() error } // the library's codec has no Unwrap
	if errors.As(err, &codecError) {
		err = codecError.Cause()
	}
	return !errors.As(err, new(dialError)) && (isClosedByPeer(err) || errors.Is(err, syscall.ETIMEDOUT))
}

// RequestPreVote implements raft.WithPreVote.
func (t Transport) RequestPreVote(
	id raft.ServerID, target raft.ServerAddress, request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse,
) error {
	return skipDeadConnections(func() error { return t.NetworkTransport.RequestPreVote(id, target, request, response) })
}
