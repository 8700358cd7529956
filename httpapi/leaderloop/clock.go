package leaderloop

import "time"

// A Clock is a node that knows the cluster time, which one wrong wall clock does not move.
//
// Invariant: a time that a job stores, or compares with a stored time, comes from Now or PollTime. The next leader
// inherits that time, and would otherwise wait for as long as this node's clock was fast. A delay that stays in
// memory can use time.Now, whose differences are monotonic.
type Clock interface {
	ClusterTime() time.Time
}

// Now returns the cluster time if node is a Clock, and otherwise the local time.
func Now(node Node) time.Time {
	if clock, ok := node.(Clock); ok {
		return clock.ClusterTime()
	}
	return time.Now()
}

// PollTime returns the time up to which a poll that starts now may claim to have read a provider's data. It is the
// earlier of the cluster time and the local time: either can be ahead of the provider's clock, and a position
// in the future would skip data, whereas one in the past only reads it again.
func PollTime(node Node) time.Time {
	return time.UnixMilli(min(Now(node).UnixMilli(), time.Now().UnixMilli()))
}
