package cluster

import "github.com/hashicorp/raft"

// QuorumContact returns this node's term, and whether it leads and a quorum has recently confirmed that term. It writes no log entry.
//
// Invariant: a voter confirms no earlier term once it has voted. So isRecent is false from one heartbeat timeout and one
// round trip after a successor's election, even if this process was paused and Raft has not noticed yet. That limits
// requests to other systems, but proves nothing about the state; see Fence.
func (g *Group) QuorumContact() (term uint64, isRecent bool) {
	r := g.replica
	term = r.raft.CurrentTerm()
	if _, leader := r.raft.LeaderWithID(); leader != r.self || g.connections.resignation.isInEffect() {
		return term, false
	}
	voters, confirmations := 0, 0
	for _, server := range r.servers() {
		if server.Suffrage != raft.Voter {
			continue
		}
		voters++
		if server.ID == r.self || g.connections.hasConfirmedTerm(server.ID, term, r.timing.Heartbeat) {
			confirmations++
		}
	}
	return term, confirmations >= quorumSize(voters)
}

// LeaderChanged returns a channel that is closed when this node next loses its leader or learns of one.
func (g *Group) LeaderChanged() <-chan struct{} { return g.failover.leader.nextChange() }
