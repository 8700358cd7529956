package backup

import "time"

// A Clock is a Cluster that knows the cluster time, which one wrong wall clock does not move.
type Clock interface {
	ClusterTime() time.Time
}

// clusterTime returns the time by which backups are dated and become due. A backup that was dated by a fast
// clock would count as the current one, and so delay every leader's next backup.
func (k *Scheduler) clusterTime() time.Time {
	if clock, ok := k.cluster.(Clock); ok {
		return clock.ClusterTime()
	}
	return time.Now()
}
