package wire

import (
	"cmp"
	"errors"
	"fmt"
	"net"
)

// ErrReplaced means that the cluster of either end of a connection was replaced.
var ErrReplaced = errors.New("the cluster was replaced by a restore or recovery")

// A Replacement states that an operator has given up a cluster, and created another from its data.
type Replacement struct {
	Predecessor string `json:"predecessor" cbor:"1,keyasint"` // a cluster id
	Successor   string `json:"successor" cbor:"2,keyasint"`

	// The node on which the operator confirmed it, and that node's advertised cluster address.
	Founder        string `json:"founder" cbor:"3,keyasint"`
	FounderAddress string `json:"founder_address" cbor:"4,keyasint"`

	// The index and cluster time of the last entry that both clusters have.
	SharedIndex uint64 `json:"shared_index" cbor:"5,keyasint"`
	SharedMs    int64  `json:"shared_ms" cbor:"6,keyasint"`

	// Followers are the ids of the old members that join the successor by themselves if they lose nothing.
	Followers []string `json:"followers,omitempty" cbor:"7,keyasint,omitempty"`

	// Tentative is set from the recovery, at wall time CreatedMs, until the successor's first client write or
	// an operator's confirmation. A predecessor that has continued ignores a tentative replacement.
	Tentative bool  `json:"tentative,omitempty" cbor:"8,keyasint,omitempty"`
	CreatedMs int64 `json:"created_ms,omitempty" cbor:"9,keyasint,omitempty"`

	// If the predecessor lost to a rival, whose founder it does not know, this is its own member that met the rival.
	Witness        string `json:"witness,omitempty" cbor:"10,keyasint,omitempty"`
	WitnessAddress string `json:"witness_address,omitempty" cbor:"11,keyasint,omitempty"`

	// IsCounted is set if both clusters count their work. The predecessor then compares the counts before it
	// stops, unless IsConceded says that it has already committed a concession.
	IsCounted  bool `json:"is_counted,omitempty" cbor:"12,keyasint,omitempty"`
	IsConceded bool `json:"is_conceded,omitempty" cbor:"13,keyasint,omitempty"`

	// IsConfirmedUnused takes the place of Tentative from an operator's confirmation until the first client write.
	// It has no part in the ranking.
	IsConfirmedUnused bool `json:"is_confirmed_unused,omitempty" cbor:"14,keyasint,omitempty"`

	// SkipsRemovals is set if the operator chose not to repeat the removals from before CreatedMs.
	SkipsRemovals bool `json:"skips_removals,omitempty" cbor:"40,keyasint,omitempty"`

	// Waiting is set once a tentative successor has found that the predecessor has continued.
	Waiting bool `json:"waiting,omitempty" cbor:"-"`

	Descent `cbor:"-"`
}

// CanBeAbandoned reports whether the successor is a failover that has done no work, as far as this record knows.
func (r Replacement) CanBeAbandoned() bool { return r.Tentative || r.IsConfirmedUnused }

// A Descent is what a cluster knows about its descent from a predecessor, and compares with its rivals. It is
// no part of the handshake, and is zero for a cluster that was replaced without being an ancestor.
type Descent struct {
	Branch     string            `json:"branch,omitempty"`      // the direct successor's id, whereas Successor is the newest
	StartIndex uint64            `json:"start_index,omitempty"` // the last entry of the direct successor's initial state
	StartWork  uint64            `json:"start_work,omitempty"`  // the count of work in that state
	Members    map[string]string `json:"members,omitempty"`     // the predecessor's cluster addresses, by node id
	Voters     []string          `json:"voters,omitempty"`      // the ids of its voters; unknown after a restore
	IsRollback bool              `json:"is_rollback,omitempty"` // the direct successor was restored from a backup
	HasWork    bool              `json:"has_work,omitempty"`    // a client write follows StartIndex
}

// A ReplacedError is the error of a call to a node which says that the caller's cluster was
// replaced. Only a node that was called can say so, because a caller's address proves nothing.
type ReplacedError struct {
	Replacement
	NodeID  string // verified against the node's certificate, if it uses TLS
	Address string // that was dialled
}

func (e *ReplacedError) Error() string {
	return fmt.Sprintf("%v: node %q says that cluster %s has replaced %s", ErrOtherCluster, e.NodeID, e.Successor, e.Predecessor)
}

// Unwrap returns ErrReplaced and ErrOtherCluster.
func (e *ReplacedError) Unwrap() []error { return []error{ErrReplaced, ErrOtherCluster} }

func (o *Options) findReplacement(clusterID string) *Replacement {
	if o.ReplacementOf == nil {
		return nil
	}
	return o.ReplacementOf(clusterID)
}

// A PeerReplacedError is the error of a call to a node whose own cluster was replaced.
type PeerReplacedError struct {
	NodeID, ClusterID, Successor string

	rejection error
}

func (e *PeerReplacedError) Error() string { return e.rejection.Error() }

// Unwrap returns the error of the handshake.
func (e *PeerReplacedError) Unwrap() error { return e.rejection }

// wrapIfPeerReplaced recognises the rejection of checkNotReplaced in a failed handshake.
func wrapIfPeerReplaced(err error, conn net.Conn, theirs hello) error {
	successor := cmp.Or(theirs.Successor, parseOlderSuccessor(theirs.Rejection))
	if successor == "" || !errors.Is(err, ErrRejected) || verifyPeerID(conn, theirs.NodeID) != nil {
		return err
	}
	return &PeerReplacedError{NodeID: theirs.NodeID, ClusterID: theirs.ClusterID, Successor: successor, rejection: err}
}

// checkNotReplaced rejects every connection of a node whose cluster was replaced.
func (o *Options) checkNotReplaced() error {
	if own := o.findReplacement(o.ClusterID()); own != nil {
		return fmt.Errorf("%w%s%s", ErrReplaced, successorPrefix, own.Successor)
	}
	return nil
}

// reportReplacement handles a response to this node's hello that has a Replacement.
func (o *Options) reportReplacement(conn net.Conn, address string, theirs hello) error {
	if err := verifyPeerID(conn, theirs.NodeID); err != nil {
		return err
	}
	replaced := &ReplacedError{*theirs.Replacement, theirs.NodeID, address}
	o.OnReplaced(replaced)
	return replaced
}
