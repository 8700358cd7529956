// Package clusterhealth derives a cluster's health from the status of its nodes: its state, the
// effect of one more failure, and the recommended actions. Nodes serve the result, and the CLI
// computes it locally for releases that do not.
package clusterhealth

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Node is the status of one node.
type Node struct {
	ID       string
	Voter    bool
	Leads    bool
	Answers  bool
	Healthy  bool
	Reason   string // why the node is unhealthy
	DiskFull bool
	Findings

	Region      string // "" if not configured
	ReadReplica bool   // never a voter
}

// Findings are the consequences of a node's failing checks.
type Findings struct {
	InDoubt bool // the end of its log may be missing, so it votes only after all voters have responded
	Out     bool // it runs but cannot vote: its data is lost, or it was removed

	// Problems are the cluster's problems that the node reports, each with its fix. Rejects is
	// set if one of them stops new work.
	Problems []string
	Rejects  bool
}

// Fails records a check that the node fails.
func (n *Findings) Fails(check, detail string) {
	switch check {
	case "log":
		n.InDoubt = true
	case "membership":
		n.Out = true
	case "keys", "voters", "gossip", "time", "identity":
		n.Problems = append(n.Problems, detail)
		n.Rejects = n.Rejects || check == "keys"
	}
}

// The states of a cluster.
const (
	Well       = "well"       // there is a leader, all nodes are healthy, and none reports a problem
	Impaired   = "impaired"   // there is a leader, but a node is unhealthy or reports a problem
	Leaderless = "leaderless" // there is a quorum but no leader; an election takes less than a second
	Stopped    = "stopped"    // there is no quorum, so writes fail
)

// States lists all cluster states.
var States = []string{Well, Impaired, Leaderless, Stopped}

// The effects of losing a node, by failure or by removal.
const (
	Nothing    = "nothing"    // the node does not currently count towards the quorum
	GoesOn     = "goes_on"    // the other nodes continue
	NewLeader  = "new_leader" // the other nodes continue after an election
	Standstill = "standstill" // the quorum is lost until a node returns

	Spare   = "spare"    // the remaining nodes tolerate another failure
	NoSpare = "no_spare" // the remaining nodes tolerate no failure
	Refused = "refused"  // the removal is rejected: too few healthy voters would remain
)

// Losses and Removals list the possible results of IfLost and IfRemoved.
var (
	Losses   = []string{Nothing, GoesOn, NewLeader, Standstill}
	Removals = []string{Nothing, Spare, NoSpare, Refused}
)

// The recommended actions.
const (
	StartNode = "start_node" // the node is unreachable
	MendNode  = "mend_node"  // the node is unhealthy; see its Reason
	MakeRoom  = "make_room"  // the node's data volume is nearly full
	AddNodes  = "add_nodes"  // the cluster is healthy but tolerates no failure
	Resolve   = "resolve"    // the cluster has a problem; see the Detail
)

// Deeds lists all recommended actions.
var Deeds = []string{StartNode, MendNode, MakeRoom, AddNodes, Resolve}

// otherCluster is the Reason that package cluster gives for a member whose address now belongs to
// another cluster.
const otherCluster = "a node of another cluster responds at its address"

// A Deed is a recommended action. Node is "" if the action concerns the whole cluster.
// Detail is set only for Resolve.
type Deed struct{ Do, Node, Detail string }

// A Health is the overall health of a cluster.
type Health struct {
	State   string
	Voters  int
	Healthy int  // healthy voters; without a leader, reachable voters
	MayFail int  // further failures tolerated before the quorum is lost
	Accepts bool // whether new work is accepted
	ToDo    []Deed
}

func quorum(voters int) int { return voters/2 + 1 }

func count(nodes []Node) (voters, up int) {
	for _, n := range nodes {
		if n.Voter {
			voters++
			if n.up(nodes) {
				up++
			}
		}
	}
	return voters, up
}

// leads reports whether there is a leader that can commit. For a moment after a failure, Raft
// still names a leader that is down or has lost its quorum.
func leads(nodes []Node) bool {
	voters, answering := 0, 0
	for _, n := range nodes {
		if n.Voter {
			voters++
			if n.Answers {
				answering++
			}
		}
	}
	return answering >= quorum(voters) && slices.ContainsFunc(nodes, func(n Node) bool { return n.Leads && n.Answers })
}

// up reports whether n counts towards the quorum. Without a leader no node is healthy, so
// reachable nodes count instead.
func (n Node) up(all []Node) bool {
	waits := n.InDoubt && slices.ContainsFunc(all, func(other Node) bool { return other.Voter && !other.Answers })
	return n.Healthy || !leads(all) && n.Answers && !waits && !n.Out
}

// Of computes the health of a cluster.
func Of(nodes []Node) Health {
	o := Health{}
	o.Voters, o.Healthy = count(nodes)
	o.MayFail = max(0, o.Healthy-quorum(o.Voters))
	led := leads(nodes)
	o.ToDo = deeds(nodes)
	switch {
	case o.Healthy < quorum(o.Voters):
		o.State = Stopped
	case !led:
		o.State = Leaderless
	case len(o.ToDo) > 0:
		o.State = Impaired
	default:
		o.State = Well
	}
	o.Accepts = (o.State == Well || o.State == Impaired) && !rejects(nodes)
	if o.State == Well && o.MayFail == 0 {
		o.ToDo = append(o.ToDo, Deed{Do: AddNodes})
	}
	return o
}

// deeds returns the actions that the nodes need, and then those that the cluster needs.
func deeds(nodes []Node) (list []Deed) {
	for _, n := range nodes {
		switch {
		case !n.Healthy && !n.Answers:
			list = append(list, Deed{Do: StartNode, Node: n.ID})
		case !n.Healthy && (leads(nodes) || !n.Voter && n.Out || len(nodes) == 1 && !n.Voter):
			list = append(list, Deed{Do: MendNode, Node: n.ID})
		case n.Out: // its Reason advises a removal, which needs a leader
			list = append(list, Deed{Do: Resolve, Detail: "node " + n.ID + " has lost its data or its membership, and cannot vote"})
		case n.DiskFull:
			list = append(list, Deed{Do: MakeRoom, Node: n.ID})
		}
	}
	for _, n := range nodes {
		for _, problem := range n.Problems {
			if d := (Deed{Do: Resolve, Detail: problem}); !slices.Contains(list, d) {
				list = append(list, d)
			}
		}
	}
	return list
}

// rejects reports whether a cluster with a leader rejects new work. Package cluster enforces the
// rule for disks: the leader and a quorum must have space.
func rejects(nodes []Node) bool {
	voters, full, room := 0, 0, 0
	for _, n := range nodes {
		if n.Rejects || n.Leads && n.DiskFull {
			return true
		}
		if !n.Voter {
			continue
		}
		if voters++; n.DiskFull {
			full++
		} else if n.Answers {
			room++
		}
	}
	return full > 0 && room < quorum(voters)
}

// IfLost returns the effect of node id failing now.
func IfLost(nodes []Node, id string) string {
	i := slices.IndexFunc(nodes, func(n Node) bool { return n.ID == id })
	voters, healthy := count(nodes)
	switch {
	case i < 0 || !nodes[i].Voter || !nodes[i].up(nodes):
		return Nothing
	case healthy-1 < quorum(voters):
		return Standstill
	case nodes[i].Leads:
		return NewLeader
	}
	return GoesOn
}

// IfRemoved predicts the effect of removing node id permanently. Package cluster enforces the
// actual rule.
func IfRemoved(nodes []Node, id string) string {
	i := slices.IndexFunc(nodes, func(n Node) bool { return n.ID == id })
	if i < 0 || !nodes[i].Voter {
		return Nothing
	}
	voters, healthy := count(nodes)
	voters--
	if nodes[i].up(nodes) {
		healthy--
	}
	switch {
	case voters == 0 || healthy < quorum(voters):
		return Refused
	case healthy == quorum(voters):
		return NoSpare
	}
	return Spare
}

// Says summarises the health and the recommended actions in a few sentences.
func (o Health) Says(nodes []Node) string {
	says := map[string]string{
		Well:       wellText(len(nodes)) + " " + mayFail(o.MayFail),
		Impaired:   "The cluster is degraded but accepts writes. " + mayFail(o.MayFail),
		Leaderless: "There is no leader. An election takes less than a second; check again. If this lasts, see /manual/runbook#no-leader-or-quorum-lost.",
		Stopped:    fmt.Sprintf("The cluster has no quorum: %d of %d voters are available, and %d are needed. Nothing is decided until it has one.", o.Healthy, o.Voters, quorum(o.Voters)),
	}[o.State]
	switch {
	case o.Voters > 0 && isolated(nodes):
		return "This node takes no part in the cluster, so it cannot tell whether the others are healthy. To find out, run rondo cluster status on another node."
	case o.Voters == 0:
		says = "This node is waiting for a cluster (/manual/runbook#waiting-for-a-cluster)."
	case o.State == Impaired && !o.Accepts:
		says = "The cluster rejects new work. " + mayFail(o.MayFail)
	}
	for _, d := range o.ToDo {
		says += " " + d.Says(nodes)
	}
	if o.State == Stopped && !leads(nodes) && o.Voters > 0 {
		says += " Without a quorum no node can be removed. If machines or their data are permanently lost, use rondo recover (/manual/backup-and-restore#recover-from-quorum-loss)."
	}
	if votes := standing(nodes).says(); votes != "" && (o.State == Well || o.State == Impaired) {
		says += " " + votes
	}
	return says
}

// isolated reports whether only nodes that take no part respond. The members reject a copy, so to
// the copy a healthy cluster looks lost, and advice to recover it would cause split brain.
func isolated(nodes []Node) bool {
	return slices.ContainsFunc(nodes, func(n Node) bool { return n.Out }) &&
		!slices.ContainsFunc(nodes, func(n Node) bool { return n.Answers && !n.Out })
}

func wellText(nodes int) string {
	switch nodes {
	case 1:
		return "The only node is healthy."
	case 2:
		return "Both nodes are healthy."
	}
	return "All " + cmp.Or(number(nodes), fmt.Sprint(nodes)) + " nodes are healthy."
}

func number(n int) string {
	words := []string{"", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"}
	if n < len(words) {
		return words[n]
	}
	return ""
}

func mayFail(n int) string {
	switch n {
	case 0:
		return "No node failure can be tolerated."
	case 1:
		return "One node failure can be tolerated."
	}
	word := cmp.Or(number(n), fmt.Sprint(n))
	return strings.ToUpper(word[:1]) + word[1:] + " node failures can be tolerated."
}

// Says describes the action in a sentence or two.
func (d Deed) Says(nodes []Node) string {
	switch d.Do {
	case StartNode:
		if !leads(nodes) && slices.ContainsFunc(nodes, func(n Node) bool { return n.ID == d.Node && n.Reason == otherCluster }) {
			return "A node of another cluster responds at the address of " + d.Node + ". If the cluster was recovered or restored there, " +
				"keep that cluster, and rejoin this node to it (/manual/backup-and-restore#rejoin-the-other-nodes)."
		}
		if !leads(nodes) {
			return "Start " + d.Node + " again."
		}
		return "Start " + d.Node + " again; if its machine is lost, remove it and add another node."
	case MakeRoom:
		return "The disk of " + d.Node + " is nearly full: free up space."
	case Resolve:
		return sentence(d.Detail)
	case AddNodes:
		if eligible := slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return n.ReadReplica }); len(eligible) >= 3 {
			return "Too few nodes may vote: set cluster.max_voters to 3 or more on every node, and restart them."
		}
		return "Add nodes: a cluster of three tolerates one failure."
	}
	i := slices.IndexFunc(nodes, func(n Node) bool { return n.ID == d.Node })
	return d.Node + ": " + nodes[i].Reason + "."
}

// sentence capitalises a detail and ends it with a full stop.
func sentence(detail string) string {
	return strings.ToUpper(detail[:min(1, len(detail))]) + detail[min(1, len(detail)):] + "."
}
