// Command bench measures Rondo on this machine. README.md has the results and methods.
//
//	go run ./scripts/bench          # compare with etcd, PostgreSQL and Redis
//	go run ./scripts/bench --quick  # the same in about a minute
//
// It starts `rondo dev` and the other products, and alternates the same workload between them:
// assign each conversation to the next of twenty agents, over persistent connections with one
// request in flight on each. Servers and clients share the CPUs, so the ratios between products
// mean more than the absolute figures. The stored data is verified afterwards. A missing
// conversation or a skipped turn makes the run void.
//
// The subcommands measure:
//
//   - day: contact centres with all their consoles open, compared with the newest release.
//   - growth: the CPU time of every route and command, in a company and in one ten times as large.
//   - signing: a cluster that signs its history, compared with one that does not.
//   - release: the working tree, compared with the newest release.
//   - restart: restart times after a snapshot, kill -9 and a graceful stop, compared with the newest release.
//   - failover: the gap in assignments after kill -9 and after a graceful stop of the leader.
//     Nothing is asserted.
//   - flood: the latency of a client with five writes a second, and the number of leader
//     changes, while another client saturates 6,000 connections.
//   - overload: throughput, rejection latency and leader changes when a separate process offers
//     ten times the peak throughput. Every acknowledged conversation must be stored, in turn
//     order.
//   - scale: memory, snapshot, restore and start-up time for a large state (--conversations
//     1000000). The state is filled with State.Apply, without a cluster.
//   - sustained: throughput and memory of one node over ten million messages, and its restart.
//   - watchers: the cost to writers of 5,000 event streams, served by read replicas with
//     --replicas. A missed event makes the run void.
//
// Read main.go and compare.go, then product.go, load.go (one round) and rounds.go. Each product
// and each subcommand has its own file.
package main
