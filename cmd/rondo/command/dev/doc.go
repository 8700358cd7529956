// Package dev implements `rondo dev`, which runs a local cluster for evaluation and failure
// testing.
//
// It starts real `rondo server` processes, each with its own data directory and ports, restarts
// any that exit, and stops them all when it exits. The supervisor is not part of the cluster.
//
// Start with dev.go (the command), then child.go (one process), supervise.go (status output) and
// demo.go.
package dev
