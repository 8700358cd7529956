package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/cmd/rondo/server"
)

const (
	decisionTimeout   = 3 * time.Minute // covers reading a large state
	startTimeout      = 30 * time.Second
	decisionPollPause = 100 * time.Millisecond
	unlockedTime      = 2 * time.Second // longer than a starting or reopening node leaves its directory unlocked
)

var decisionResults = map[recovery.Decision]string{
	recovery.Confirm: "The failover is confirmed. The old cluster's nodes stop as soon as they reach the new cluster.\n" +
		"On each one that stays out, run: rondo recover --rejoin",
	recovery.Abandon: "The failover is abandoned, and this node is a member of the old cluster again.\n" +
		"Nodes that had joined the new cluster return by themselves once they reach this one.",
	recovery.Rejoin: "This node has moved to the new cluster.",
}

var repeatedDecisionResults = map[recovery.Decision]string{
	recovery.Confirm: "The failover is already confirmed.",
	recovery.Abandon: "This node has already returned to the old cluster.",
	recovery.Rejoin:  "This node is already in the new cluster, and knows of no later one.",
}

// chosenDecision returns the decision among the flags, or "".
func (o *recoverOptions) chosenDecision() recovery.Decision {
	switch {
	case o.confirm:
		return recovery.Confirm
	case o.abandon:
		return recovery.Abandon
	case o.rejoin:
		return recovery.Rejoin
	default:
		return ""
	}
}

// runDecision implements --confirm, --abandon and --rejoin. Each can be repeated.
func (o *recoverOptions) runDecision(ctx context.Context, c server.Config, in io.Reader, out io.Writer) error {
	decision := o.chosenDecision()
	if decision == recovery.Rejoin {
		awaitNewsOfSuccessor(ctx, c)
	}
	request := decision
	if o.ifServing {
		request = recovery.ConfirmIfServing
	}
	if request == recovery.Confirm {
		if isDone, err := o.acceptLossIfReverted(ctx, c, in, out); isDone || err != nil {
			return err
		}
	}
	err := recovery.CheckDecision(c.DataDir, request)
	isReplaced, hasLostToOldCluster := readReplacement(c.DataDir)
	if err == nil && request == recovery.Confirm && !o.yes {
		fmt.Fprintln(out, describeConfirmation(ctx, c, isReplaced))
		err = o.askToContinue(in, out)
	}
	if err == nil && decision == recovery.Abandon && !o.force {
		err = checkAbandonKeepsService(ctx, c)
	}
	isRunning := isNodeRunning(ctx, c.DataDir)
	result := decisionResults[decision]
	if decision == recovery.Confirm && isReplaced {
		result = "This node's data continues as a new cluster. The other cluster stops as soon as it reaches this node.\n" +
			"On each node that stays out, run: rondo recover --rejoin"
	} else if hasLostToOldCluster {
		result = "This node is a member of the old cluster again. Repeat the command on each other node that stays out."
	}
	address := cmp.Or(c.Cluster.Advertise, c.Cluster.Listen)
	switch {
	case errors.Is(err, recovery.ErrAlreadyDecided):
		result, err = repeatedDecisionResults[decision], nil
	case err == nil && isRunning:
		err = sendDecisionToNode(ctx, c.DataDir, request)
	case err == nil:
		err = errors.Join(storage.SetDecisionOf(c.DataDir, ""), recovery.ApplyDecision(c.DataDir, address, request))
	}
	if err != nil {
		return err
	}
	if decision != recovery.Abandon && !isReplaced && hasOutlastedFailover(c.DataDir) {
		result = "This node is in the old cluster, which continues. The cluster that the failover created has stopped, and stays stopped."
	}
	fmt.Fprintln(out, result)
	if decision == recovery.Rejoin || decision == recovery.Abandon && hasLostToOldCluster {
		if err := SaveLostWrites(c.DataDir, out); err != nil {
			return fmt.Errorf("%w; the old data is kept, so correct the cause and repeat the command", err)
		}
		fmt.Fprintln(out, "The node repeats any lost erasures, revocations and suspensions, and reports them in rondo cluster status.")
	}
	if !isRunning {
		if lineage, _ := recovery.ReadLineage(c.DataDir); decision == recovery.Rejoin && lineage.IsTentative() {
			fmt.Fprintln(out, "The failover may not be final. To keep the old cluster, run rondo recover --abandon before you start the node.")
		}
		fmt.Fprintln(out, "The node is not running. Start it:", formatStartCommand(c, o.config))
		return nil
	}
	if decision == recovery.Abandon { // the old cluster may still be unreachable
		return nil
	}
	return awaitNodeCaughtUp(ctx, c)
}

func checkAbandonKeepsService(ctx context.Context, c server.Config) error {
	security, err := server.LoadClusterTLS(c)
	if err != nil {
		return fmt.Errorf("check whether the old cluster can serve: %w; to skip the check, add --force", err)
	}
	return recovery.CheckAbandonKeepsService(ctx, c.DataDir, security)
}

// readReplacement reports whether the node's cluster was replaced, and whether by one from which it descends.
// CheckDecision reports an unreadable directory.
func readReplacement(dataDir string) (isReplaced, byAncestor bool) {
	lineage, _ := recovery.ReadLineage(dataDir)
	clusterID, _ := storage.ClusterIDOf(dataDir)
	replaced := lineage.ReplacementOf(clusterID)
	return replaced != nil, replaced != nil && lineage.DescendsFrom(replaced.Successor)
}

// hasOutlastedFailover reports whether the node's cluster came from no recovery, and a successor has given way to it.
func hasOutlastedFailover(dataDir string) bool {
	lineage, _ := recovery.ReadLineage(dataDir)
	mayBeAncestor := func(r wire.Replacement) bool { return r.Branch != "" || r.CreatedMs != 0 || !r.IsCounted }
	return len(lineage.Replacements) > 0 && !lineage.HasFollowed() && !slices.ContainsFunc(lineage.Replacements, mayBeAncestor)
}

func isNodeRunning(ctx context.Context, dataDir string) bool {
	lock, _ := storage.LockHolder(dataDir)
	for end := time.Now().Add(unlockedTime); lock == "" && ctx.Err() == nil && time.Now().Before(end); {
		sleep.For(ctx, decisionPollPause)
		lock, _ = storage.LockHolder(dataDir)
	}
	return lock != ""
}

// sendDecisionToNode waits until the running node has applied the decision. It withdraws one that was not
// applied, which a later start would obey in circumstances that the operator has not seen.
func sendDecisionToNode(ctx context.Context, dataDir string, decision recovery.Decision) (err error) {
	if err := storage.SetDecisionOf(dataDir, string(decision)); err != nil {
		return fmt.Errorf("pass the decision to the node: %w", err)
	}
	defer func() { err = errors.Join(err, storage.SetDecisionOf(dataDir, "")) }()
	ctx, cancel := context.WithTimeout(ctx, decisionTimeout)
	defer cancel()
	for ; ctx.Err() == nil; sleep.For(ctx, decisionPollPause) {
		stored, err := storage.DecisionOf(dataDir)
		if err != nil || stored == "" {
			return err
		}
		if reason, hasFailed := strings.CutPrefix(stored, recovery.FailedDecisionPrefix); hasFailed {
			return errors.New(reason)
		}
	}
	return errors.New("the running node has not applied the decision: stop the node, and repeat the command")
}

// awaitNewsOfSuccessor gives a node that was just started the time to learn that its cluster was replaced, and
// to decide whether it follows by itself.
func awaitNewsOfSuccessor(ctx context.Context, c server.Config) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for ; ctx.Err() == nil; sleep.For(ctx, decisionPollPause) {
		lineage, err := recovery.ReadLineage(c.DataDir)
		needsOperator := lineage.StayReason != "" || lineage.FindWaiting() != nil
		if err != nil || needsOperator || checkNodeCaughtUp(ctx, c) == nil || !isNodeRunning(ctx, c.DataDir) {
			return
		}
	}
}

// awaitNodeCaughtUp waits until the local node serves, so that a switchover can follow at once.
func awaitNodeCaughtUp(ctx context.Context, c server.Config) (err error) {
	for end := time.Now().Add(decisionTimeout); ctx.Err() == nil && time.Now().Before(end); sleep.For(ctx, decisionPollPause) {
		if err = checkNodeCaughtUp(ctx, c); err == nil {
			return nil
		}
	}
	return fmt.Errorf("the node does not serve yet (%w), but keeps trying: run rondo cluster status to see why", cmp.Or(ctx.Err(), err))
}

// checkNodeCaughtUp asks on the cluster port, for which the node's own files always have credentials.
func checkNodeCaughtUp(ctx context.Context, c server.Config) error {
	security, tlsErr := server.LoadClusterTLS(c)
	nodeID, idErr := storage.NodeIDOf(c.DataDir)
	if err := errors.Join(tlsErr, idErr); err != nil {
		return err
	}
	pool, err := wire.NewPool(wire.Options{NodeID: nodeID, TLS: security})
	if err != nil {
		return err
	}
	defer pool.Close()
	report, err := recovery.FetchLogReport(ctx, pool, c.Cluster.Listen, 0)
	if err == nil && !report.HasCaughtUp {
		return errors.New("it has not caught up with a leader")
	}
	return err
}
