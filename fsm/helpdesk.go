package fsm

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// MaxDeskAgents limits the agents stored per help desk.
const MaxDeskAgents = 5000

// NoteHelpDesk reports what the leader has learned from a help desk. The agent list and CaughtUpMs
// are kept if omitted.
type NoteHelpDesk struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	Listed    bool              `json:"listed" cbor:"2,keyasint,omitempty"` // Agents is the complete list
	// The help desk's agents, at most 5000.
	Agents []store.DeskAgent `json:"agents" cbor:"3,keyasint,omitempty"`
	// The time up to which missed messages have been fetched.
	CaughtUpMs int64  `json:"caught_ms" cbor:"4,keyasint,omitempty"`
	Reason     string `json:"reason" cbor:"5,keyasint,omitempty"` // error code if the API cannot be called, or ""
	// The error message.
	Detail string `json:"detail" cbor:"6,keyasint,omitempty"`

	// These accompany the list; see store.HelpDesk.
	WithoutAccount []store.AgentHandle `json:"-" cbor:"235,keyasint,omitempty" since:"14"`
	Replies        store.TicketReplies `json:"-" cbor:"236,keyasint,omitempty" since:"14"`
	ChecksAccounts bool                `json:"-" cbor:"124,keyasint,omitempty" since:"15"`
	Rosters        []store.DeskRoster  `json:"-" cbor:"125,keyasint,omitempty" since:"15"`
}

// Validate implements Command.
func (c NoteHelpDesk) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckText("/reason", c.Reason, store.MaxIDBytes)
	check.CheckText("/detail", c.Detail, store.MaxAttributeRunes)
	if len(c.Rosters) > MaxDeskRosters {
		check.Add("/rosters", "too_many", "%d items, but at most %d are allowed", len(c.Rosters), MaxDeskRosters)
	}
	if len(c.Agents) > MaxDeskAgents {
		check.Add("/agents", "too_many", "%d items, but at most %d are allowed", len(c.Agents), MaxDeskAgents)
		return check.Err()
	}
	for i, a := range c.Agents {
		at := fmt.Sprintf("/agents/%d", i)
		check.CheckText(at+"/id", a.ID, maxDeskIDRunes)
		check.CheckText(at+"/name", a.Name, store.MaxNameRunes)
		check.CheckText(at+"/email", a.Email, store.MaxAddressBytes)
	}
	return check.Err()
}

// failingSince returns when calls to another system began to fail, or 0 if reason, the current
// error code, is empty. before is the previous result.
func failingSince(before int64, reason string, nowMs int64) int64 {
	if reason == "" {
		return 0
	}
	return cmp.Or(before, nowMs)
}

func (c NoteHelpDesk) apply(tx *Tx) (store.Result, error) {
	connector, ok := tx.Connectors.ByID(c.Connector)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	}
	row, _ := tx.HelpDesks.Get(connector.Handle)
	row.Connector = connector.Handle
	if c.Listed {
		row.ChecksAccounts = c.ChecksAccounts && connector.AssignmentSyncMode() == store.AssignmentsWrite
		if c.ChecksAccounts && !row.ChecksAccounts { // the mode has changed since the leader listed the users
			c.WithoutAccount, c.Rosters = nil, nil
		}
		if row.ChecksAccounts {
			row.FormerAccounts = listFormerAccounts(tx.State, row, c.Agents)
		}
		row.Rosters = c.Rosters
		row.WithoutAccount = slices.Sorted(slices.Values(c.WithoutAccount))
		row.Replies = c.Replies
		row.Agents, row.AgentsFetchedMs = c.Agents, tx.NowMs
	}
	row.CaughtUpMs = max(row.CaughtUpMs, c.CaughtUpMs)
	row.Reason, row.Detail, row.FailedMs = c.Reason, c.Detail, failingSince(row.FailedMs, c.Reason, tx.NowMs)
	tx.putHelpDesk(connector, row)
	return store.Result{}, nil
}

// FollowAvailability reports an agent's status in a help desk. Only changes are applied, and a
// presence set in Rondo takes precedence: the help desk can make an available agent absent, but
// can end only an absence that it set itself.
type FollowAvailability struct {
	// The id of the help desk's connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The agent's id in the help desk.
	RemoteAgent string `json:"there" cbor:"2,keyasint"`
	// The agent's id in Rondo.
	Agent store.AgentID `json:"agent" cbor:"3,keyasint"`
	// The agent's status in the help desk: `available`, `away` or `unavailable`.
	Status string `json:"status" cbor:"4,keyasint"`

	// True if the status was found by polling, rather than reported as a change.
	Polled bool `json:"found" cbor:"5,keyasint,omitempty"`
}

// Validate implements Command.
func (c FollowAvailability) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckText("/there", c.RemoteAgent, maxDeskIDRunes)
	check.CheckID("/agent", string(c.Agent))
	if c.Status == "" {
		check.Add("/status", "required", "a status is required: available, away or unavailable")
	}
	check.CheckOneOf("/status", c.Status, "available", "away", "unavailable")
	return check.Err()
}

func (FollowAvailability) isAllowed(*Tx, store.Agent) bool { return false }

func (c FollowAvailability) apply(tx *Tx) (store.Result, error) {
	connector, connected := tx.Connectors.ByID(c.Connector)
	agent, known := tx.Agents.ByID(c.Agent)
	switch {
	case !connected:
		return store.Result{}, store.Reject(store.NotFound, "there is no connector %q", c.Connector)
	case !known:
		return store.Result{}, store.Reject(store.NotFound, "there is no agent %q", c.Agent)
	}
	result := store.Result{Subject: store.ResourceRef{Kind: store.ResourceAgent, Handle: uint64(agent.Handle)}}
	desk, _ := tx.HelpDesks.Get(connector.Handle)
	before := desk.LastKnownStatus(c.RemoteAgent)
	if before == c.Status {
		return result, nil
	}
	desk.Connector = connector.Handle
	desk.Availabilities = withHelpDeskAvailability(desk.Availabilities, store.DeskAvailability{Agent: c.RemoteAgent, Status: c.Status})
	tx.HelpDesks.Put(desk)
	silent := agent.LatestPresence == 0 // the agent has never had a presence in Rondo
	if before == "" && c.Polled && !silent {
		return result, nil // the status may be older than the presence in Rondo
	}
	if next, follows := tx.presenceFromHelpDesk(connector, agent.Presence, c.Status, silent); follows {
		tx.setPresence(agent, next, "")
	}
	return result, nil
}

// presenceFromHelpDesk returns the presence that results from a help desk status, or false if the
// current presence stays.
func (tx *Tx) presenceFromHelpDesk(connector store.Connector, was store.Presence, reportedStatus string, silent bool) (store.Presence, bool) {
	status, _ := rotation.ParseStatus(reportedStatus)
	by := "connector:" + string(connector.ID)
	next := store.Presence{Status: status, Reason: connector.Name, By: by, Lease: was.Lease}
	next.Lease.Awaiting = false
	switch {
	case was.Status == status, was.IsIndefinite():
		return next, false
	case was.Status != rotation.StatusAvailable && was.By != by && !silent:
		return next, false // the absence was set by someone else, who must end it
	case status == rotation.StatusAvailable && was.Lease.PeriodMs > 0:
		next = tx.presenceAwaitingHeartbeat(was.Lease, connector.Name)
		next.By = by
		return next, !was.Lease.Awaiting
	default:
		return next, true
	}
}

func withHelpDeskAvailability(old []store.DeskAvailability, one store.DeskAvailability) []store.DeskAvailability {
	list := slices.Clone(old)
	at, found := slices.BinarySearchFunc(list, one.Agent, store.CompareDeskAgentID)
	switch {
	case found:
		list[at] = one
	case len(list) < MaxDeskAgents:
		list = slices.Insert(list, at, one)
	}
	return list
}
