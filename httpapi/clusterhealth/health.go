// Package clusterhealth derives a cluster's health from the status of its nodes: its state, the
// effect of one more failure, and the recommended actions. Nodes serve the result, and the CLI
// computes it locally for releases that do not.
package clusterhealth

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/quorum"
)

// A Node is the status of one node.
type Node struct {
	ID        string
	Voter     bool
	IsLeader  bool
	Reachable bool
	Healthy   bool
	Reason    string // why the node is unhealthy
	DiskFull  bool
	CheckResults

	CannotReach []string // ids of running nodes

	Region      string        // "" if not configured
	ReadReplica bool          // never a voter
	Zone        string        // "" if not configured
	Lag         time.Duration // age of the oldest entry that it has not applied

	InPrimarySite bool // see MarkPrimarySite

	ReasonCode string // the cause of Reason; may be ""
}

// CheckResults are the consequences of a node's failing checks.
type CheckResults struct {
	InDoubt    bool // the end of its log may be missing, so it votes only after all voters have responded
	CannotVote bool // it runs but cannot vote: its data is lost, or it was removed

	// Problems are the cluster's problems that the node reports, each with its fix. RejectsWork is
	// set if one of them stops new work.
	Problems    []string
	RejectsWork bool

	SeesOtherCluster bool // one of the Problems is about nodes that may have to rejoin

	FailedLinks           []string // such as "n2 cannot reach n3"
	RejectsRequests       bool     // it cannot get its own entries committed, but may replicate the leader's
	MayBeRunning          bool     // it does not respond, but its machine has not refused the connection either
	HasCertificateProblem bool     // that is why it does not respond
}

// RecordFailedCheck records a check that the node fails.
func (n *CheckResults) RecordFailedCheck(check, detail string) {
	switch check {
	case "log":
		n.InDoubt = true
	case "link":
		n.FailedLinks = append(n.FailedLinks, detail)
	case "commit":
		n.RejectsRequests = true
	case "response", "certificate":
		n.MayBeRunning, n.HasCertificateProblem = true, check == "certificate"
	case "membership":
		n.CannotVote = true
	case "keys", "memory", "intake", "voters", "gossip", "time", "identity", "history", "tls":
		n.Problems = append(n.Problems, detail)
		n.RejectsWork = n.RejectsWork || check == "keys" || check == "intake"
		n.SeesOtherCluster = n.SeesOtherCluster || check == "gossip"
	}
}

// The states of a cluster.
const (
	StateHealthy    = "well"       // there is a leader, all nodes are healthy, and none reports a problem
	StateImpaired   = "impaired"   // there is a leader, but a node is unhealthy or reports a problem
	StateLeaderless = "leaderless" // there is a quorum but no leader; an election takes less than a second
	StateStopped    = "stopped"    // there is no quorum, so writes fail
)

// States lists all cluster states.
var States = []string{StateHealthy, StateImpaired, StateLeaderless, StateStopped}

// The effects of losing a node, by failure or by removal.
const (
	EffectNone       = "nothing"    // the node does not currently count towards the quorum
	EffectContinues  = "goes_on"    // the other nodes continue
	EffectNewLeader  = "new_leader" // the other nodes continue after an election
	EffectQuorumLost = "standstill" // the quorum is lost until a node returns

	EffectSpare    = "spare"    // the remaining nodes tolerate another failure
	EffectNoSpare  = "no_spare" // the remaining nodes tolerate no failure
	EffectRejected = "refused"  // the removal is rejected: too few healthy voters would remain
)

// LossEffects and RemovalEffects list the possible results of EffectOfNodeLoss and EffectOfNodeRemoval.
var (
	LossEffects    = []string{EffectNone, EffectContinues, EffectNewLeader, EffectQuorumLost}
	RemovalEffects = []string{EffectNone, EffectSpare, EffectNoSpare, EffectRejected}
)

// The recommended actions.
const (
	ActionStartNode     = "start_node" // the node is unreachable
	ActionRepairNode    = "mend_node"  // the node is unhealthy; see its Reason
	ActionFreeDiskSpace = "make_room"  // the node's data volume is nearly full
	ActionAddNodes      = "add_nodes"  // the cluster is healthy but tolerates no failure
	ActionResolve       = "resolve"    // the cluster has a problem; see the Detail
)

// ActionKinds lists all recommended actions.
var ActionKinds = []string{ActionStartNode, ActionRepairNode, ActionFreeDiskSpace, ActionAddNodes, ActionResolve}

// The reason codes that package cluster reports.
const (
	ReasonOtherCluster          = "other_cluster"           // the member's address now belongs to another cluster
	ReasonRecoveryInProgress    = "recovery_in_progress"    // a recovery keeps the node from serving
	ReasonRecoveryNeedsOperator = "recovery_needs_operator" // likewise, until an operator runs the command in its Reason
)

// An Action is a recommended action. Node is "" if the action concerns the whole cluster.
// Detail is set only for ActionResolve, and Site only if the problem is that this site is lost.
type Action struct{ Kind, Node, Detail, Site string }

// A Health is the overall health of a cluster.
type Health struct {
	State            string
	Voters           int
	Healthy          int  // healthy voters; without a leader, reachable voters
	FailureTolerance int  // further failures tolerated before the quorum is lost
	AcceptsWork      bool // whether new work is accepted
	Actions          []Action

	// URLShortfall is how many of the tolerated failures the public URL may not survive. AssessClusterHealth leaves it 0.
	URLShortfall int
}

func countVoters(nodes []Node) (voters, up int) {
	for _, n := range nodes {
		if n.Voter {
			voters++
			if n.countsForQuorum(nodes) {
				up++
			}
		}
	}
	return voters, up
}

// toleranceWithout returns how many more voters may fail once the lost ones have, or -1 if those already cost the quorum.
func toleranceWithout(nodes []Node, lost ...string) int {
	var voters []quorum.Voter
	for _, n := range nodes {
		if n.Voter {
			isUp := n.countsForQuorum(nodes) && !slices.Contains(lost, n.ID)
			voters = append(voters, quorum.Voter{ID: n.ID, IsUp: isUp, CannotReach: n.CannotReach})
		}
	}
	return quorum.Tolerance(voters)
}

// hasLeader reports whether there is a leader that can commit. For a moment after a failure, Raft
// still names a leader that is down or has lost its quorum.
func hasLeader(nodes []Node) bool {
	voters, reachable := 0, 0
	for _, n := range nodes {
		if n.Voter {
			voters++
			if n.Reachable {
				reachable++
			}
		}
	}
	return reachable >= quorum.Size(voters) && slices.ContainsFunc(nodes, func(n Node) bool { return n.IsLeader && n.Reachable })
}

// countsForQuorum reports whether n counts towards the quorum. Without a leader no node is healthy, so
// reachable nodes count instead.
func (n Node) countsForQuorum(all []Node) bool {
	waits := n.InDoubt && slices.ContainsFunc(all, func(other Node) bool { return other.Voter && !other.Reachable })
	return n.Healthy || !hasLeader(all) && n.Reachable && !waits && !n.CannotVote
}

// AssessClusterHealth computes the health of a cluster.
func AssessClusterHealth(nodes []Node) Health {
	o := Health{}
	o.Voters, o.Healthy = countVoters(nodes)
	o.FailureTolerance = max(0, toleranceWithout(nodes))
	leaderKnown := hasLeader(nodes)
	o.Actions = recommendActions(nodes)
	switch {
	case o.Healthy < quorum.Size(o.Voters) && isCommitting(nodes):
		o.State = StateImpaired
	case o.Healthy < quorum.Size(o.Voters):
		o.State = StateStopped
	case !leaderKnown:
		o.State = StateLeaderless
	case len(o.Actions) > 0:
		o.State = StateImpaired
	default:
		o.State = StateHealthy
	}
	o.AcceptsWork = (o.State == StateHealthy || o.State == StateImpaired) && !rejectsWork(nodes)
	if o.State == StateHealthy && o.FailureTolerance == 0 {
		o.Actions = append(o.Actions, Action{Kind: ActionAddNodes})
	}
	return o
}

// recommendActions returns the actions that the nodes need, and then those that the cluster needs.
func recommendActions(nodes []Node) (list []Action) {
	for _, n := range nodes {
		switch {
		case n.HasCertificateProblem, !n.Reachable && n.IsHeldByRecovery():
			list = append(list, Action{Kind: ActionRepairNode, Node: n.ID})
		case !n.Reachable && hearsUnreachableLeader(nodes): // the fault is probably the reporting node's
		case !n.Healthy && !n.Reachable:
			list = append(list, Action{Kind: ActionStartNode, Node: n.ID})
		case !n.Healthy && (hasLeader(nodes) || !n.Voter && n.CannotVote || len(nodes) == 1 && !n.Voter):
			list = append(list, Action{Kind: ActionRepairNode, Node: n.ID})
		case n.CannotVote: // its Reason advises a removal, which needs a leader
			list = append(list, Action{Kind: ActionResolve, Detail: "node " + n.ID + " has lost its data or its membership, and cannot vote"})
		case n.DiskFull:
			list = append(list, Action{Kind: ActionFreeDiskSpace, Node: n.ID})
		}
	}
	for _, n := range nodes {
		for _, problem := range n.Problems {
			if d := (Action{Kind: ActionResolve, Detail: problem}); !slices.Contains(list, d) {
				list = append(list, d)
			}
		}
	}
	dropRepeatedAdvice(list)
	return append(mergeLostSites(list, nodes), linkActions(nodes)...)
}

// dropRepeatedAdvice shortens details of the form "problem (figures): advice" whose advice was already given.
func dropRepeatedAdvice(actions []Action) {
	given := map[string]bool{}
	for i, action := range actions {
		problem, advice, found := strings.Cut(action.Detail, "): ")
		if found && given[advice] {
			actions[i].Detail = problem + ")"
		}
		given[advice] = true
	}
}

// rejectsWork reports whether a cluster with a leader rejects new work. Package cluster enforces the
// rule for disks: the leader and a quorum must have space.
func rejectsWork(nodes []Node) bool {
	voters, full, capacity := 0, 0, 0
	for _, n := range nodes {
		if n.RejectsWork || n.IsLeader && n.DiskFull {
			return true
		}
		if !n.Voter {
			continue
		}
		if voters++; n.DiskFull {
			full++
		} else if n.Reachable {
			capacity++
		}
	}
	return full > 0 && capacity < quorum.Size(voters)
}

// EffectOfNodeLoss returns the effect of node id failing now.
func EffectOfNodeLoss(nodes []Node, id string) string {
	i := slices.IndexFunc(nodes, func(n Node) bool { return n.ID == id })
	voters, healthy := countVoters(nodes)
	switch {
	case i < 0 || !nodes[i].Voter || !nodes[i].countsForQuorum(nodes):
		return EffectNone
	case healthy-1 < quorum.Size(voters), nodes[i].IsLeader && toleranceWithout(nodes, id) < 0: // only an election needs all links
		return EffectQuorumLost
	case nodes[i].IsLeader:
		return EffectNewLeader
	}
	return EffectContinues
}

// EffectOfNodeRemoval predicts the effect of removing node id permanently. Package cluster enforces the
// actual rule.
func EffectOfNodeRemoval(nodes []Node, id string) string {
	i := slices.IndexFunc(nodes, func(n Node) bool { return n.ID == id })
	if i < 0 || !nodes[i].Voter {
		return EffectNone
	}
	voters, healthy := countVoters(nodes)
	voters--
	if nodes[i].countsForQuorum(nodes) {
		healthy--
	}
	demoted := slices.Clone(nodes)
	demoted[i].Voter = false
	switch {
	case voters == 0 || healthy < quorum.Size(voters):
		return EffectRejected
	case toleranceWithout(demoted) < 1:
		return EffectNoSpare
	}
	return EffectSpare
}

// Summary summarises the health and the recommended actions in a few sentences.
func (o Health) Summary(nodes []Node) string {
	text := map[string]string{
		StateHealthy:  healthyText(len(nodes)) + " " + o.describeTolerance(),
		StateImpaired: "The cluster is degraded but accepts writes. " + o.describeTolerance(),
		StateLeaderless: "There is no leader. An election takes less than a second unless the disks are slow; check again. " +
			"If this lasts, see /manual/runbook#no-leader-or-quorum-lost.",
		StateStopped: fmt.Sprintf("The cluster has no quorum: %d of %d voters are available, and %d are needed. "+
			"Nothing is decided until it has one.", o.Healthy, o.Voters, quorum.Size(o.Voters)),
	}[o.State]
	switch {
	case isIsolated(nodes) && findRecoveryAdvice(nodes) != "":
		return findRecoveryAdvice(nodes)
	case o.Voters > 0 && isIsolated(nodes):
		return "This node takes no part in the cluster, so it cannot tell whether the others are healthy. To find out, run rondo cluster status on another node."
	case hearsUnreachableLeader(nodes) || o.State == StateStopped && mayHaveQuorumElsewhere(nodes):
		return describeCutOff(nodes)
	case o.Voters == 0:
		text = "This node is waiting for a cluster (/manual/runbook#waiting-for-a-cluster)."
	case o.State == StateImpaired && !o.AcceptsWork:
		text = "The cluster rejects new work. " + o.describeTolerance()
	}
	for _, d := range o.Actions {
		text += " " + d.Describe(nodes)
	}
	if o.State == StateStopped && !hasLeader(nodes) && o.Voters > 0 && !slices.ContainsFunc(nodes, isInOtherCluster) {
		text += " Without a quorum no node can be removed. " + describeQuorumRecovery(nodes)
	}
	isNamed := func(s Site) bool {
		return slices.ContainsFunc(o.Actions, func(a Action) bool { return a.Site == s.Name })
	}
	if sites := describeSites(Sites(nodes), isNamed); sites != "" && hasLeader(nodes) {
		text += " " + sites
	}
	if votes := voterDistribution(nodes).advice(); votes != "" && (o.State == StateHealthy || o.State == StateImpaired) {
		text += " " + votes
	}
	return text
}

// isIsolated reports whether only nodes that take no part respond. The members reject a copy, so to
// the copy a healthy cluster looks lost, and advice to recover it would cause split brain.
func isIsolated(nodes []Node) bool {
	return slices.ContainsFunc(nodes, func(n Node) bool { return n.CannotVote }) &&
		!slices.ContainsFunc(nodes, func(n Node) bool { return n.Reachable && !n.CannotVote })
}

func healthyText(nodes int) string {
	switch nodes {
	case 1:
		return "The only node is healthy."
	case 2:
		return "Both nodes are healthy."
	}
	return "All " + cmp.Or(spellNumber(nodes), fmt.Sprint(nodes)) + " nodes are healthy."
}

func spellNumber(n int) string {
	words := []string{"", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine"}
	if n < len(words) {
		return words[n]
	}
	return ""
}

func (o Health) describeTolerance() string {
	if o.URLShortfall > 0 && o.URLShortfall == o.FailureTolerance {
		return "The public URL may not survive a node failure, although the quorum would."
	}
	return toleranceText(o.FailureTolerance - o.URLShortfall)
}

func toleranceText(n int) string {
	switch n {
	case 0:
		return "No node failure can be tolerated."
	case 1:
		return "One node failure can be tolerated."
	}
	word := cmp.Or(spellNumber(n), fmt.Sprint(n))
	return strings.ToUpper(word[:1]) + word[1:] + " node failures can be tolerated."
}

// Describe describes the action in a sentence or two.
func (d Action) Describe(nodes []Node) string {
	switch d.Kind {
	case ActionStartNode:
		if slices.ContainsFunc(nodes, func(n Node) bool { return n.ID == d.Node && isInOtherCluster(n) }) {
			return describeOtherCluster(d.Node, nodes)
		}
		if hasLeader(nodes) && slices.ContainsFunc(nodes, func(n Node) bool { return n.ID == d.Node && n.MayBeRunning }) {
			return "The other nodes cannot reach " + d.Node + ": check its machine and its cluster port. " +
				"If the machine is lost, remove it and add another node." + warnOfBegunFailover(nodes, d.Node)
		}
		if !hasLeader(nodes) {
			return "Start " + d.Node + " again."
		}
		return "Start " + d.Node + " again; if its machine is lost, remove it and add another node." + warnOfBegunFailover(nodes, d.Node)
	case ActionFreeDiskSpace:
		return "The disk of " + d.Node + " is nearly full: free up space."
	case ActionResolve:
		return asSentence(d.Detail) + warnOfBegunFailover(nodes, NodesInSite(nodes, d.Site)...)
	case ActionAddNodes:
		if eligible := slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return n.ReadReplica }); len(eligible) >= 3 {
			return "Too few nodes may vote: set cluster.max_voters to 3 or more on every node, and restart them."
		}
		return "Add nodes: a cluster of three tolerates one failure."
	}
	i := slices.IndexFunc(nodes, func(n Node) bool { return n.ID == d.Node })
	return d.Node + ": " + nodes[i].Reason + "."
}

// asSentence capitalises a detail and ends it with a full stop.
func asSentence(detail string) string {
	return strings.ToUpper(detail[:min(1, len(detail))]) + detail[min(1, len(detail)):] + "."
}
