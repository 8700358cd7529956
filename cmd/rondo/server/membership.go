package server

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/httpapi"
)

// A membershipAdapter implements httpapi.Operator, through which the API changes the membership.
type membershipAdapter struct {
	self    string
	members *cluster.Members
	left    chan struct{} // closed when this node has left the cluster
	once    sync.Once
}

var _ httpapi.Operator = (*membershipAdapter)(nil)

func newMembershipAdapter(self string, m *cluster.Members) *membershipAdapter {
	return &membershipAdapter{self: self, members: m, left: make(chan struct{})}
}

// AddNode implements httpapi.Operator.
func (o *membershipAdapter) AddNode(ctx context.Context, id, address string) (string, error) {
	added, err := o.members.Add(ctx, id, address)
	return added, membershipAPIError(err)
}

// RemoveNode implements httpapi.Operator.
func (o *membershipAdapter) RemoveNode(ctx context.Context, id string) error {
	return membershipAPIError(o.members.Remove(ctx, id))
}

// Leave implements httpapi.Operator. The response is sent before the node stops, because
// shutdown waits for requests in flight.
func (o *membershipAdapter) Leave(ctx context.Context) (string, error) {
	if err := o.members.Leave(ctx); err != nil {
		return "", membershipAPIError(err)
	}
	o.once.Do(func() { close(o.left) })
	return o.self, nil
}

// Transfer implements httpapi.Operator.
func (o *membershipAdapter) Transfer(ctx context.Context, to string) (string, error) {
	leader, err := o.members.Transfer(ctx, to)
	return leader, membershipAPIError(err)
}

// FinishUpgrade implements httpapi.Operator.
func (o *membershipAdapter) FinishUpgrade(ctx context.Context) error {
	return membershipAPIError(o.members.FinishUpgrade(ctx))
}

// AcceptTime implements httpapi.Operator.
func (o *membershipAdapter) AcceptTime(ctx context.Context) error {
	return membershipAPIError(o.members.AcceptTime(ctx))
}

func membershipAPIError(err error) error {
	if no, ok := errors.AsType[*cluster.MembershipError](err); ok {
		return &httpapi.OperatorRejection{Code: no.Code(), Detail: no.Error()}
	}
	return err
}

// Limits of the membership settings.
const (
	maxVoters       = 9
	maxStableMs     = 24 * 3600 * 1000
	maxRemoveHours  = 24 * 365
	maxLeapDays     = 3650
	autoNodeID      = "auto"
	autoNodeIDBytes = 8
)

func (c *ClusterConfig) membershipPolicy() cluster.MembershipPolicy {
	return cluster.MembershipPolicy{
		MaxVoters: c.MaxVoters, StableFor: time.Duration(c.StableMs) * time.Millisecond,
		RemoveDeadAfter: time.Duration(c.RemoveDeadAfterHours) * time.Hour,
	}
}

// The values of cluster.finish_upgrade.
const (
	finishAfterADay = "after_a_day"
	finishManually  = "by_hand"
)

// downgradeWindow returns the length of the downgrade window, or cluster.ManualUpgradeFinish.
func (c *ClusterConfig) downgradeWindow() time.Duration {
	if c.FinishUpgrade == finishManually {
		return cluster.ManualUpgradeFinish
	}
	return 0
}

func (c *ClusterConfig) checkMembership() (errs []error) {
	if c.FinishUpgrade != finishAfterADay && c.FinishUpgrade != finishManually {
		errs = append(errs, fmt.Errorf("cluster.finish_upgrade is %q: use %s or %s", c.FinishUpgrade, finishAfterADay, finishManually))
	}
	if c.MaxVoters != 0 && (c.MaxVoters > maxVoters || c.MaxVoters%2 != 1) {
		errs = append(errs, fmt.Errorf("cluster.max_voters is %d: use 1, 3, 5, 7 or 9; an even number adds no fault tolerance", c.MaxVoters))
	}
	if c.MaxLeapDays < 0 || c.MaxLeapDays > maxLeapDays {
		errs = append(errs, fmt.Errorf("cluster.max_leap_days is %d: use 1 to %d, or 0 to follow the clocks without confirmation", c.MaxLeapDays, maxLeapDays))
	}
	if c.StableMs < 1 || c.StableMs > maxStableMs {
		errs = append(errs, fmt.Errorf("cluster.stable_ms is %d: use 1 to %d", c.StableMs, maxStableMs))
	}
	if c.RemoveDeadAfterHours < 0 || c.RemoveDeadAfterHours > maxRemoveHours {
		errs = append(errs, fmt.Errorf("cluster.remove_dead_after_hours is %d: use 1 to %d, or 0 for never", c.RemoveDeadAfterHours, maxRemoveHours))
	}
	return errs
}

// resolveNodeID resolves node_id = "auto" to the id stored in the data directory. For an empty
// directory it uses the certificate's name or generates an id, so a wiped machine rejoins under
// a new id, as Raft requires.
func (c *Config) resolveNodeID() error {
	if c.NodeID != autoNodeID {
		return nil
	}
	kept, err := storage.NodeIDOf(c.DataDir)
	if err != nil {
		return fmt.Errorf("find the node id: %w", err)
	}
	if c.NodeID = kept; kept != "" {
		return nil
	}
	if c.Cluster.isEnabled() {
		credentials, err := c.Cluster.files().Read(time.Now())
		if err != nil {
			return fmt.Errorf("read the node id from the certificate: %w", err)
		}
		if c.NodeID = credentials.Certificate.Leaf.Subject.CommonName; c.NodeID == "" {
			return fmt.Errorf(`node_id is "auto", but the certificate in cluster.tls_cert, %s, has no common name: set a node_id, or create a certificate with rondo tls node`, c.Cluster.Cert)
		}
		return nil
	}
	id, err := uuid.NewRandom()
	if err != nil {
		return fmt.Errorf("generate a node id: %w", err)
	}
	c.NodeID = "node-" + id.String()[:autoNodeIDBytes]
	return nil
}
