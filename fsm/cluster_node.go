package fsm

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// AnnounceNode publishes a node's addresses and version. A node proposes it on startup and
// whenever they change.
type AnnounceNode struct {
	// The id of the node.
	ID store.NodeID `json:"id" cbor:"1,keyasint"`
	// The host and port of the API.
	HTTP string `json:"http" cbor:"2,keyasint"`
	// The host and port for cluster traffic.
	Cluster string `json:"cluster" cbor:"3,keyasint"`
	// The node's availability zone.
	Zone string `json:"zone" cbor:"4,keyasint,omitempty"`
	// The node's region.
	Region string `json:"region" cbor:"5,keyasint,omitempty"`
	// The version of the binary.
	Version string `json:"version" cbor:"6,keyasint"`
	// The highest feature level that the node supports.
	Semantics uint32 `json:"semantics" cbor:"7,keyasint"`

	ReadReplica bool `json:"read_replica" cbor:"8,keyasint,omitempty" since:"5"` // a permanent non-voter

	// The version of the node's time zone data.
	TimeZoneData string `json:"time_zone_data" cbor:"9,keyasint,omitempty" since:"11"`
}

// Validate implements Command.
func (c AnnounceNode) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	check.CheckAddress("/http", c.HTTP)
	check.CheckAddress("/cluster", c.Cluster)
	check.CheckText("/zone", c.Zone, store.MaxNameRunes)
	check.CheckText("/region", c.Region, store.MaxNameRunes)
	check.CheckText("/version", c.Version, store.MaxNameRunes)
	check.CheckText("/time_zone_data", c.TimeZoneData, store.MaxNameRunes)
	return check.Err()
}

func (c AnnounceNode) apply(tx *Tx) (store.Result, error) {
	old, known := tx.Nodes.Get(c.ID)
	if old.Removed {
		return store.Result{}, store.Reject(store.NodeRemoved, "node %s was removed from the cluster; start it with an empty data directory and a new node_id", c.ID)
	}
	row := store.Node{ID: c.ID, HTTP: c.HTTP, Cluster: c.Cluster, Zone: c.Zone, Region: c.Region,
		Version: c.Version, FeatureLevel: c.Semantics, Revision: old.Revision, ReadReplica: c.ReadReplica, TimeZoneData: c.TimeZoneData}
	if known && row == old {
		return store.Result{Subject: store.ResourceRef{Kind: store.ResourceNode}}, nil
	}
	row.Revision = tx.Seq
	tx.Nodes.Put(row)
	tx.emit(store.Record{Event: store.NodeAnnounced, Node: c.ID}, nil)
	return store.Result{Created: !known, Subject: store.ResourceRef{Kind: store.ResourceNode}}, nil
}

// ForgetNode records that a node was permanently removed from the cluster. Its id is kept so
// that no machine, including the same one with an empty disk, can rejoin under it: the node may
// have cast votes or acknowledged entries that it no longer remembers. The id need not have been
// announced.
type ForgetNode struct {
	// The id of the removed node.
	ID store.NodeID `json:"id" cbor:"1,keyasint"`
}

// MaxForgottenNodes limits the retained ids of removed nodes. Beyond it, the oldest id becomes
// reusable.
const MaxForgottenNodes = 1000

// Validate implements Command.
func (c ForgetNode) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	return check.Err()
}

func (c ForgetNode) apply(tx *Tx) (store.Result, error) {
	if old, known := tx.Nodes.Get(c.ID); known && old.Removed {
		return store.Result{Subject: store.ResourceRef{Kind: store.ResourceNode}}, nil
	}
	tx.Nodes.Put(store.Node{ID: c.ID, Removed: true, Revision: tx.Seq})
	tx.Nodes.DropOldestRemoved(MaxForgottenNodes)
	tx.emit(store.Record{Event: store.NodeForgotten, Node: c.ID}, nil)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceNode}}, nil
}

// BeginTerm is a leader's first command. It acts as a fence, and records the new leader in the
// state. The first BeginTerm of a cluster also sets the cluster id and the collation version.
type BeginTerm struct {
	// The id of the new leader.
	Node store.NodeID `json:"node" cbor:"1,keyasint"`
	// The Raft term.
	Term uint64 `json:"term" cbor:"2,keyasint"`
	// The release that the node runs.
	Version string `json:"version" cbor:"3,keyasint"`
	// The highest feature level that the node supports.
	Semantics uint32 `json:"semantics" cbor:"4,keyasint"`
	// The version of the node's sort keys.
	Collation uint32 `json:"collation" cbor:"5,keyasint"`
	// The id of the cluster that the node belongs to.
	ClusterID string `json:"cluster_id" cbor:"6,keyasint"`
}

// Validate implements Command.
func (c BeginTerm) Validate() error {
	var check store.Validator
	check.CheckID("/node", string(c.Node))
	check.CheckID("/cluster_id", c.ClusterID)
	return check.Err()
}

func (c BeginTerm) apply(tx *Tx) (store.Result, error) {
	if tx.ClusterID != "" && tx.ClusterID != c.ClusterID {
		return store.Result{}, store.Reject(store.OtherCluster, "this is cluster %s, but node %s belongs to cluster %s", tx.ClusterID, c.Node, c.ClusterID)
	}
	if tx.ClusterID == "" {
		tx.ClusterID, tx.Collation = c.ClusterID, c.Collation
	}
	tx.Term, tx.Leader = c.Term, c.Node
	tx.LeaseGraceMs = tx.NowMs
	tx.emit(store.Record{Event: store.TermBegun, Node: c.Node}, nil)
	return store.Result{Created: true, Subject: store.ResourceRef{Kind: store.ResourceNode}}, nil
}

// MaxPreferredRegions limits the preferred regions. It exceeds the number of nodes in a cluster.
const MaxPreferredRegions = 16

// PreferRegions sets the regions in which the leader should run.
//
// The leader reads the setting and transfers leadership accordingly. It does not affect Apply.
type PreferRegions struct {
	// The regions, most preferred first, as named in the nodes' `region` setting. At most 16. If
	// empty, the leader can run in any region.
	Regions []string `json:"preferred" cbor:"1,keyasint,omitempty"`
}

// Validate implements Command.
func (c PreferRegions) Validate() error {
	var check store.Validator
	if n := len(c.Regions); n > MaxPreferredRegions {
		check.Add("/preferred", "too_many", "%d regions, but at most %d are allowed", n, MaxPreferredRegions)
	}
	for i, name := range c.Regions {
		pointer := fmt.Sprintf("/preferred/%d", i)
		switch {
		case name == "":
			check.Add(pointer, "required", "a region name is required; use the value of the nodes' region setting")
		case slices.Contains(c.Regions[:i], name):
			check.Add(pointer, "duplicate", "%q is listed twice", store.TruncateText(name))
		default:
			check.CheckText(pointer, name, store.MaxNameRunes)
		}
	}
	return check.Err()
}

func (PreferRegions) isAllowed(*Tx, store.Agent) bool { return false }

func (c PreferRegions) target(s *store.State) Target {
	return Target{"regions", "preferred", s.Settings.Regions.Revision > 0, s.Settings.Regions.Revision, true}
}

func (c PreferRegions) apply(tx *Tx) (store.Result, error) {
	old := tx.Settings.Regions
	if !slices.Equal(old.Names, c.Regions) {
		tx.Settings.Regions = store.PreferredRegions{Names: c.Regions, Revision: tx.Seq, PrimarySite: old.PrimarySite}
	}
	return store.Result{Created: old.Revision == 0 && tx.Settings.Regions.Revision != 0}, nil
}

// RaiseSemantics raises the cluster's feature level irreversibly. Later entries can use the new
// features, and an older binary stops before this entry.
type RaiseSemantics struct {
	// The new feature level.
	To uint32 `json:"to" cbor:"1,keyasint"`

	// True if the cluster is new rather than upgraded. No event is emitted then.
	Founding bool `json:"founding" cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c RaiseSemantics) Validate() error {
	var check store.Validator
	if c.To < store.FirstFeatureLevel || c.To > store.MaxFeatureLevel {
		check.Add("/to", "out_of_range", "%d is out of range; it must be from %d to %d", c.To, store.FirstFeatureLevel, store.MaxFeatureLevel)
	}
	return check.Err()
}

func (c RaiseSemantics) apply(tx *Tx) (store.Result, error) {
	result := store.Result{Subject: store.ResourceRef{Kind: store.ResourceNode}}
	if c.To <= tx.FeatureLevel {
		return result, nil
	}
	if behind := tx.Nodes.BelowFeatureLevel(c.To); len(behind) > 0 {
		var nodes store.MessageList
		for _, n := range behind {
			nodes = append(nodes, store.FormatMessage("%s runs %s", n.ID, n.Version))
		}
		return store.Result{}, store.Reject(store.UpgradeUnfinished, "%s: upgrade each listed node first, or remove it if it is permanently gone", nodes)
	}
	from := tx.FeatureLevel
	activates := func(f feature.Feature) bool { return !f.ActiveAt(from) && f.ActiveAt(c.To) }
	if activates(feature.SupervisorsSeeAllInboxes) {
		tx.Settings.RestrictSupervisors = true // earlier levels hid closed inboxes from supervisors too
	}
	if activates(feature.OrphanedTokensRevoked) {
		tx.revokeOrphanedTokens()
	}
	if activates(feature.ErasableText) {
		tx.startRepeatErasure()
	}
	if activates(feature.RoutingBaselines) && (!c.Founding || tx.actor == restorePrincipal) {
		tx.startEventBaseline()
	}
	tx.FeatureLevel = c.To
	if activates(feature.StrictQueueOrder) {
		tx.migrateReservationOrder()
	}
	if activates(feature.LeadsFollowAccess) {
		tx.updateQueuedLeadLines()
	}
	if activates(feature.TokensFollowCreators) {
		tx.deriveTokenCreators()
	}
	if activates(feature.RejectedAgentsSitOut) {
		tx.lockOutRejectedAgents()
	}
	matchesMoreLanguages := activates(feature.LanguageVariants) || activates(feature.LanguageNames)
	if (matchesMoreLanguages || activates(feature.RegionSpellings)) && tx.Agents.Len() > 0 {
		tx.settleNewMatches()
	}
	if activates(feature.LongestWaitingFirst) {
		tx.migrateNamedWaits()
	}
	if activates(feature.OwnersServeInbox) {
		for _, class := range reservationClasses(tx.State) {
			tx.markReservationClass(class)
		}
	}
	if activates(feature.Settling) && tx.Agents.Len() > 0 {
		tx.startJob(store.Job{Kind: store.JobSettle, Trigger: store.ClusterUpgraded})
	}
	if c.Founding && tx.Has(feature.FoundingLevelRecorded) && tx.actor != restorePrincipal {
		tx.FoundedAt = c.To
	}
	tx.attendEarlierRequests()
	if activates(feature.AlertsOnce) {
		tx.migrateAlertsToClasses()
	}
	if activates(feature.SilentBotsAlert) {
		tx.resetAllWaitTimers()
	}
	rec := store.Record{Event: store.ClusterUpgraded}
	if activates(feature.WaitAlerts) {
		rec.Notices = tx.coverWaitsAtUpgrade()
	}
	if !c.Founding || rec.Notices != nil { // a restore of an older snapshot founds a cluster in which customers wait
		tx.emit(rec, nil)
	}
	result.Created = true
	return result, nil
}
