// Package recovery creates a new cluster from one surviving node after a permanent loss of
// quorum. It reads the stopped node's data directory, checks that the other members are
// unreachable, and initialises the new cluster in place.
//
// It does not use Raft's RecoverCluster, which keeps the cluster's identity and would let a lost
// node return and vote. With a new cluster id, such a node is rejected.
//
// Start with survivor.go, then reachable.go and create_cluster.go.
package recovery
