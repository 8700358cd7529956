// Package recovery creates a successor: a new cluster that continues from a backup or from a surviving
// node's data. It also moves the other members to the successor. It works on the data directories
// of stopped nodes.
//
// It does not use Raft's RecoverCluster, which keeps the cluster's identity and would let a lost
// node return and vote. With a new cluster id, such a node is rejected.
//
// Start with verdict.go and rank.go, which decide which of two related clusters continues, and with
// create_cluster.go and lineage.go. Then read survivor.go and survey.go for recovery from a node, follow.go and decision.go.
package recovery
