// Package measure sends requests to a cluster at a constant rate from several locations. It
// computes their latency, the longest interval without a successful response, and the
// replication lag of writes to the other locations.
//
// It knows nothing about the network and checks nothing. Read requests.go (the requests), then
// stats.go (the statistics, without I/O).
package measure
