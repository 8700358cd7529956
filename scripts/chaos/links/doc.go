// Package links emulates wide-area links between regions: latency, jitter, packet loss, limited
// bandwidth and partitions. Packets stay in order, as on most real routes. Single TCP
// connections can also be stalled while the others flow.
//
// It needs only TUN devices from the kernel, and knows nothing about the cluster: anything that
// reads and writes packets can be a Host.
//
// Read round_trip_times.go, link_model.go (arrival times, without I/O), relay.go
// (forwarding) and stalls.go (single connections).
package links
