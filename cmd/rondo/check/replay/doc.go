// Package replay plays a help desk's event log against a cluster, then verifies from the
// cluster's decisions that no ticket was lost, duplicated or assigned out of turn.
//
// The checks share no code with the server: package verify recomputes the turns and the queue. The
// package does not assess performance and does not simulate the log's timestamps on the
// cluster's clock (they become conversation attributes). Everything it creates stays in the
// cluster, under a unique id prefix.
//
// There are two modes. By default, arrivals and closings are sent concurrently, as fast as the
// cluster accepts them, to a round robin without a capacity. A comparison (--capacity,
// --strategy) replays the log in order, once per strategy, and waits for each response before
// sending the next request. A decision made between two responses was therefore caused by the
// later step, and takes that step's time in the log. A waiting time is the log time between the
// step that opened a conversation and the step that caused its assignment; the cluster's clock
// is not used.
//
// Reading order: log.go (CSV to events, with timestamp.go, timestamp_scanner.go and activities.go), plan.go
// (events to steps), replay.go (Run), setup.go and replayer.go (steps to requests), fetch.go
// (reading decisions), history.go, check.go, check_events.go and check_fairness.go (verification),
// report.go, report_text.go, progress.go and command.go. For comparisons: compare.go,
// timeline.go (attributing decisions to steps), check_capacity.go (open conversations over
// time), waits.go, comparison.go and comparison_text.go.
package replay
