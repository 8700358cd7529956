// Package workload implements the clients of a run. They open, claim, close, reassign and read
// conversations and change the presence of agents, through all nodes concurrently, and record
// each response. Every write has its own idempotency key, and is retried with it until its
// outcome is known.
//
// Each operation has a unique actor name, so every event can be traced to the operation that
// caused it. The package checks nothing and imports nothing from the server: it uses only the
// HTTP API.
//
// Three smaller workloads run alongside, and retry only briefly: a compare-and-set register and
// list-append (keys.go), which are meant for generic checkers, and patches (patches.go).
//
// Read workload.go first (the clients), then operations.go, team_operations.go, snoozes.go and forms.go (the operations),
// client.go (requests and retries), batch.go (batches), watch.go (event streams) and dump.go (the final state of a
// node). prober.go (readiness) and receiver.go (webhooks) are independent of the clients.
// intake_probe.go finds the end of an outage, and drill.go has what differs when the cluster is shared with other work.
package workload
