package recovery

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
)

// CheckAbandonKeepsService fails if the successor serves and the predecessor could not. One node's Abandon
// spreads to all nodes of the successor, so no cluster would serve afterwards.
func CheckAbandonKeepsService(ctx context.Context, dir string, security *wire.TLS) error {
	own, err := readStanding(dir)
	if err != nil || own.hasLostToAncestor() {
		return err
	}
	self, err := storage.NodeIDOf(dir)
	if err != nil {
		return err
	}
	pool, err := wire.NewPool(wire.Options{NodeID: self, TLS: security})
	if err != nil {
		return err
	}
	defer pool.Close()
	successor := own.ClusterID
	if replaced := own.ReplacementOf(own.ClusterID); replaced != nil {
		successor = replaced.Successor
	}
	standings := fetchStandings(ctx, pool, own.listKnownAddresses())
	for _, other := range standings {
		if other.ClusterID != successor || !other.canServe() {
			continue
		}
		failover := other.FindTentative()
		if failover == nil {
			return errFailoverFinal
		}
		if err := checkOldQuorumIsReachable(ctx, *failover, self); err != nil || failover.Tentative {
			return err
		}
		return checkOldClusterHasNotStopped(*failover, standings)
	}
	return nil
}

// checkOldClusterHasNotStopped is for a confirmed failover, to which nodes of older releases give way for good.
func checkOldClusterHasNotStopped(failover wire.Replacement, standings []Standing) error {
	if slices.ContainsFunc(standings, func(s Standing) bool { return s.ClusterID == failover.Predecessor && !s.HasConceded }) {
		return nil
	}
	return errors.New("the failover cannot be abandoned, because it is confirmed, and the old cluster has already stopped. " +
		"Nothing was changed. To return to the old site, see /manual/two-sites#fail-back")
}

func (s Standing) canServe() bool {
	return s.CanLead && s.FindWaiting() == nil && s.ReplacementOf(s.ClusterID) == nil
}

// fetchStandings returns a zero Standing for each node that does not report one.
func fetchStandings(ctx context.Context, pool *wire.Pool, addresses []string) []Standing {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	addresses = slices.Compact(slices.Sorted(slices.Values(addresses)))
	standings := make([]Standing, len(addresses))
	var calls sync.WaitGroup
	for i, address := range addresses {
		calls.Go(func() {
			var standing Standing
			response, err := pool.Call(ctx, address, wire.Frame{Kind: wire.Standing, Payload: []byte("{}")})
			if err == nil && json.Unmarshal(response.Payload, &standing) == nil {
				standings[i] = standing
			}
		})
	}
	calls.Wait()
	return standings
}

// checkOldQuorumIsReachable also counts the voters that have joined the successor, because they would return.
func checkOldQuorumIsReachable(ctx context.Context, failover wire.Replacement, self string) error {
	var others []Member
	for _, id := range failover.Voters {
		if id != self {
			others = append(others, Member{ID: id, Address: failover.Members[id]})
		}
	}
	reachable := ReachableMembers(ctx, others)
	var missing []string
	for _, voter := range others {
		if !slices.Contains(reachable, voter) {
			missing = append(missing, voter.ID)
		}
	}
	if 2*len(missing) < len(failover.Voters) {
		return nil
	}
	advice := "If the old cluster serves and only the link is down, add --force. Otherwise start those nodes, and repeat the command"
	if !failover.Tentative {
		advice = "The failover is confirmed, so those nodes stop when they reach this one. To keep the old cluster, " +
			"add --force BEFORE you start them or restore the link"
	}
	return fmt.Errorf("abandoning the failover could stop the only working cluster, because no quorum of the old cluster responds "+
		"(unreachable: %s). %s. Nothing was changed", strings.Join(missing, ", "), advice)
}
