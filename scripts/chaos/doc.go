// Command chaos runs Jepsen-style tests against a cluster of real processes. scripts/TESTING.md
// is its manual, and the script run in this directory builds and starts it.
//
// Each node is a rondo server in its own network namespace, on a disk that loses unsynced
// writes. A workload sends requests to all nodes while a nemesis injects faults. The history is
// recorded, and then checked by package checker, which shares no code with the server. This
// package only connects the others and prints the report.
//
// Read main.go (flags), run.go (one run), leader_tracker.go, operator.go
// (membership), setup.go and report.go. "chaos measure" (measure.go) checks
// nothing: it prints request latency between regions. "chaos gray" (gray_benchmark.go) measures
// recovery from gray failures, and "chaos failover" (failover_benchmark.go) from a leader that vanishes.
//
// The packages are lossyfs (disks), links (wide-area links), testbed (nodes and network), damage
// (file corruption), nemesis and gray (faults) and measure (latency). The packages workload (clients),
// history (the recorded run) and checker are in cmd/rondo/check.
package main
