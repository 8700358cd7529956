// Package server implements `rondo server`: it loads a node's configuration and wires the other
// packages together. Package cluster and the HTTP API do not import each other; small adapters
// here connect them.
//
// The package has no domain logic. Start with config.go and settings.go (configuration), run.go
// (startup and shutdown), backend.go (the API's view of the node) and metrics.go. TLS is in
// encryption.go, and connection handling in package httpapi/listener.
package server
