package cluster

// Retune applies new snapshot and disk space policies to a running group. Zero values take
// defaults, and the reserve keeps its size. It is safe for concurrent use.
func Retune(g *Group, snapshots SnapshotPolicy, space SpacePolicy) {
	space.ReserveBytes = g.overview.space.policy.Load().ReserveBytes
	g.snapshotter.setPolicy(snapshots)
	g.overview.space.setPolicy(space)
}
