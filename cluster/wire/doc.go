// Package wire implements the cluster port: one listener for Raft RPCs and for frames, the short
// requests that nodes send each other.
//
// A connection starts with one byte, 'R' or 'F', and a hello in each direction, so that a node
// of another cluster is rejected immediately. Raft connections are then passed to
// raft.NetworkTransport; frame connections multiplex many requests.
//
// The package does not interpret payloads, retry requests, track the leader or store addresses.
// It does report exactly whether a failed request may have been sent (ErrLost) or was not
// (ErrNotSent).
//
// Start with frame.go, hello.go and listener.go. Then read raft_layer.go and peer_close.go for Raft,
// server.go and pool.go for frames, and tls.go for TLS.
package wire
