package recovery

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
)

// A Decision is an operator's word on a failover. It changes the data directory, so a running node gets
// it as a file (storage.SetDecisionOf), closes itself, and applies it in PrepareDirectory. That needs
// neither a leader nor a service manager.
type Decision string

// The decisions.
const (
	Confirm Decision = "confirm" // the node's cluster continues, whatever the clusters that it knows have done
	Abandon Decision = "abandon" // the node returns to the predecessor
	Rejoin  Decision = "rejoin"  // the node follows the successor, although that lacks some of its events

	ConfirmIfServing Decision = "confirm-if-serving" // Confirm, unless the node's cluster has lost; only a running node can tell
	AcceptLoss       Decision = "accept-loss"        // the cluster continues without the changes in its NewerCopies
)

// FailedDecisionPrefix starts the text that replaces a stored Decision which could not be applied.
const FailedDecisionPrefix = "failed: "

// ErrAlreadyDecided means that a Decision would change nothing, because it is in effect.
var ErrAlreadyDecided = errors.New("the decision is already in effect")

// ErrHasLost is why ConfirmIfServing fails.
var ErrHasLost = errors.New("the failover was not confirmed, because another cluster continues instead of the new one. " +
	"Nothing was changed; for the next step, run rondo cluster status")

var errFailoverFinal = errors.New("the failover cannot be abandoned, because the new cluster has accepted writes or is final. " +
	"If the old cluster is still in use, keep the two apart, and see /manual/two-sites#if-both-sites-are-in-use. " +
	"Otherwise, to return to the old site, see /manual/two-sites#fail-back")

// IsPendingDecision reports whether a stored decision is still to be applied.
func IsPendingDecision(stored string) bool {
	return stored != "" && !strings.HasPrefix(stored, FailedDecisionPrefix)
}

// PrepareDirectory applies the stored decision of a starting node, and then calls FollowSuccessor.
func PrepareDirectory(dir, advertisedAddress string) (kept string, err error) {
	stored, err := storage.DecisionOf(dir)
	if err != nil {
		return "", err
	}
	if IsPendingDecision(stored) && Decision(stored) != ConfirmIfServing {
		outcome := ""
		if err = ApplyDecision(dir, advertisedAddress, Decision(stored)); err != nil && !errors.Is(err, ErrAlreadyDecided) {
			outcome = FailedDecisionPrefix + err.Error()
		}
		err = errors.Join(err, storage.SetDecisionOf(dir, outcome))
	}
	kept, followErr := FollowSuccessor(dir, advertisedAddress)
	return kept, errors.Join(err, followErr)
}

// CheckDecision returns why a decision does not fit the data directory, which may be open.
func CheckDecision(dir string, d Decision) error {
	own, err := readStanding(dir)
	if err != nil {
		return err
	}
	replaced := own.ReplacementOf(own.ClusterID)
	switch {
	case d == ConfirmIfServing && own.HasLost():
		return ErrHasLost
	case d == ConfirmIfServing:
		return CheckDecision(dir, Confirm)
	case d == AcceptLoss, d == Abandon && own.CanBeAbandoned():
		return nil
	case d == Confirm && replaced != nil && replaced.IsCounted, d == Confirm && replaced == nil && own.lacksChoice():
		return nil
	case d == Abandon && own.hasLostToAncestor():
		return nil
	case d == Confirm && replaced != nil:
		return fmt.Errorf("this node's cluster was replaced by the one created on %s: run rondo cluster status there", replaced.Founder)
	case d == Rejoin && replaced != nil, d == Confirm && own.IsTentative():
		return nil
	case d == Rejoin && own.FindWaiting() != nil:
		return errors.New("the old cluster has continued since this node's failover: run rondo recover --abandon instead")
	case d == Rejoin && len(own.Replacements) > 0 && (!own.HasReturned || own.hasOutlastedSuccessor()),
		d == Confirm && len(own.Replacements) > 0, d == Abandon && own.HasReturned && replaced == nil:
		return ErrAlreadyDecided
	case d == Rejoin:
		return errors.New("this node knows of no cluster that has replaced its own. If it is not in the new cluster yet, " +
			"start it where it can reach that cluster, or see /manual/backup-and-restore#rejoin-the-other-nodes")
	case len(own.Replacements) > 0:
		return errFailoverFinal
	default:
		return errors.New("this node knows of no failover, so there is nothing to abandon or confirm: " +
			"run the command on the machine where you ran rondo recover")
	}
}

// ApplyDecision changes the data directory of a stopped node.
func ApplyDecision(dir, advertisedAddress string, d Decision) error {
	if _, _, err := storage.FinishDirectoryReplacement(dir); err != nil {
		return err
	}
	if err := CheckDecision(dir, d); err != nil {
		return err
	}
	own, err := readStanding(dir)
	if err != nil {
		return err
	}
	replaced := own.ReplacementOf(own.ClusterID)
	switch {
	case d == AcceptLoss:
		return acceptLoss(dir)
	case d == ConfirmIfServing:
		return errors.New("the node is not running, so nothing was confirmed: start it, and repeat the command")
	case d == Confirm && replaced != nil:
		return continueStoppedCluster(dir, advertisedAddress, *replaced)
	case d == Confirm:
		return storage.SetLineageOf(dir, own.WithChoice(time.Now().UnixMilli()).Encode())
	case d == Rejoin, d == Abandon && own.hasLostToAncestor():
		return rejoinSuccessor(dir, advertisedAddress, own)
	case d == Abandon:
		return abandonFailover(dir, own)
	default:
		return fmt.Errorf("the decision %q is unknown to this release", d)
	}
}

// HasLost reports whether the node's side of a failover has stopped, waits, or has gone back to the old cluster.
func (s Standing) HasLost() bool {
	hasGoneBack := s.HasReturned && !s.IsTentative() && !slices.ContainsFunc(s.Replacements, s.IsUnconfirmed)
	return hasGoneBack || s.HasConceded || s.FindWaiting() != nil || s.ReplacementOf(s.ClusterID) != nil
}

func (s Standing) hasLostToAncestor() bool {
	replaced := s.ReplacementOf(s.ClusterID)
	return replaced != nil && s.DescendsFrom(replaced.Successor)
}

// hasOutlastedSuccessor reports whether a cluster that is no ancestor has given way to the node's.
func (s Standing) hasOutlastedSuccessor() bool {
	return slices.ContainsFunc(s.Replacements, func(r wire.Replacement) bool { return r.IsCounted && r.Branch == "" })
}

// readStanding returns the part of a Standing that is stored outside the state.
func readStanding(dir string) (own Standing, err error) {
	if own.Lineage, err = ReadLineage(dir); err != nil {
		return own, err
	}
	own.ClusterID, err = storage.ClusterIDOf(dir)
	return own, err
}

func rejoinSuccessor(dir, advertisedAddress string, own Standing) error {
	s, err := Read(dir)
	if err != nil {
		return err
	}
	if s.mayBeCopy(advertisedAddress) {
		return errors.New("this node may be a copy of a member, so it cannot keep its id: use rondo join --replace " +
			"(/manual/backup-and-restore#rejoin-the-other-nodes)")
	}
	_, err = moveToSuccessor(dir, own, s.Others, s.checkUnchanged)
	return err
}

// abandonFailover puts back the data that the node had in the predecessor. That is safe for Raft, because
// the node has neither voted nor acknowledged an entry there since the data was moved aside.
func abandonFailover(dir string, own Standing) error {
	abandoned := own.Abandoned
	if replaced := own.ReplacementOf(own.ClusterID); replaced != nil {
		abandoned = append(abandoned, replaced.Successor)
		if replaced.CanBeAbandoned() { // the node never left
			return storage.SetLineageOf(dir, own.afterReturn(abandoned).Encode())
		}
	}
	s, err := Read(dir)
	if err == nil {
		own.Lineage = own.WithWorkOf(s.State)
	} else if !errors.Is(err, ErrNoState) {
		return err
	}
	if !own.CanBeAbandoned() {
		return errFailoverFinal
	}
	path, skipped := findDataToReturnTo(dir, own.Lineage)
	if path == "" {
		return fmt.Errorf("%s no longer has this node's earlier data: replace the node in the old cluster (/manual/operate#replace-a-node)", dir)
	}
	earlier, err := readStanding(path)
	if err != nil {
		return err
	}
	abandoned = slices.Concat(abandoned, skipped, []string{own.ClusterID})
	if first := earlier.ReplacementOf(earlier.ClusterID); first != nil && first.CanBeAbandoned() {
		abandoned = append(abandoned, first.Successor) // to which the predecessor may have conceded
	}
	if err := storage.SetLineageOf(path, earlier.afterReturn(abandoned).Encode()); err != nil {
		return err
	}
	return storage.ReinstateKeptDirectory(dir, path)
}

// findDataToReturnTo returns the node's kept directory of the predecessor, or "". After repeated recoveries,
// it skips the clusters in between, unless one has other members and nothing older has continued.
func findDataToReturnTo(dir string, l Lineage) (path string, skipped []string) {
	var newer []string
	for _, r := range l.Replacements {
		if kept := findKeptDirectory(dir, r.Predecessor); r.CanBeAbandoned() && kept != "" {
			path, skipped = kept, newer
			if r.Waiting || l.FindWaiting() == nil && len(r.Members) != 1 {
				break
			}
		}
		newer = append(newer, r.Predecessor)
	}
	return path, skipped
}

// findKeptDirectory returns the newest data that the node has kept of a cluster, or "". Unreadable data does not count.
func findKeptDirectory(dir, clusterID string) string {
	self, _ := storage.NodeIDOf(dir)
	paths, _ := storage.KeptDirectories(dir)
	for _, path := range paths {
		node, _ := storage.NodeIDOf(path)
		if id, _ := storage.ClusterIDOf(path); id == clusterID && node == self {
			return path
		}
	}
	return ""
}
