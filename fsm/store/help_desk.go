package store

import (
	"iter"
	"math"
)

// A HelpDesk holds what the leader has learned from the API of a connector's provider.
type HelpDesk struct {
	Connector       ConnectorHandle `cbor:"1,keyasint"`
	Agents          []DeskAgent     `cbor:"2,keyasint,omitempty"` // copy on write
	AgentsFetchedMs int64           `cbor:"3,keyasint,omitempty"` // when Agents was last fetched

	// CaughtUpMs is the time up to which messages that the webhook may have missed have been
	// fetched.
	CaughtUpMs int64 `cbor:"4,keyasint,omitempty"`

	Reason   string `cbor:"5,keyasint,omitempty"` // error code if the API cannot be called, or ""
	Detail   string `cbor:"6,keyasint,omitempty"`
	FailedMs int64  `cbor:"7,keyasint,omitempty"` // when calls began to fail

	Import *DeskImport `cbor:"8,keyasint,omitempty"` // nil: never started; copy on write

	Availabilities []DeskAvailability `cbor:"9,keyasint,omitempty"` // sorted by agent; copy on write

	// The agents whom routing skips (sorted; copy on write), and what applies to a ticket system's new tickets.
	WithoutAccount []AgentHandle `cbor:"235,keyasint,omitempty" since:"14"`
	Replies        TicketReplies `cbor:"236,keyasint,omitempty" since:"14"`

	// ChecksAccounts is set once a connector that writes assignees has listed its users at feature.TicketAccounts.
	ChecksAccounts bool            `cbor:"124,keyasint,omitempty" since:"15"`
	Rosters        []DeskRoster    `cbor:"125,keyasint,omitempty" since:"15"` // copy on write
	FormerAccounts []FormerAccount `cbor:"126,keyasint,omitempty" since:"15"` // copy on write
}

// A DeskAgent is an agent account at a help desk. It is matched to an Agent by e-mail address.
type DeskAgent struct {
	// The agent's id at the help desk.
	ID string `json:"id" cbor:"1,keyasint"`
	// The agent's name at the help desk.
	Name string `json:"name" cbor:"2,keyasint,omitempty"`
	// The agent's e-mail address at the help desk.
	Email string `json:"email" cbor:"3,keyasint,omitempty"`

	// Agent is set if a custom field of that agent names the account. It takes precedence over Email.
	Agent AgentID `json:"-" cbor:"235,keyasint,omitempty" since:"14"`
}

// HelpDesks is the table of help desks, by connector.
type HelpDesks struct {
	Table[ConnectorHandle, HelpDesk]
}

func newHelpDesks() HelpDesks {
	return HelpDesks{newTable[HelpDesk](numberKeys[ConnectorHandle]().keyPacking)}
}

func (t HelpDesks) clone() HelpDesks { return HelpDesks{cloneTable(t.Table)} }

// Put stores row under its connector.
func (t HelpDesks) Put(row HelpDesk) { t.set(row.Connector, &row) }

// Delete removes a help desk's row, if it exists.
func (t HelpDesks) Delete(connector ConnectorHandle) { t.Remove(connector) }

// AgentByID returns the help desk agent with the given id.
func (d HelpDesk) AgentByID(id string) (DeskAgent, bool) {
	for _, a := range d.Agents {
		if a.ID == id {
			return a, true
		}
	}
	return DeskAgent{}, false
}

// AccountOfAgent returns the help desk account of an agent.
func (d HelpDesk) AccountOfAgent(agent Agent) (DeskAgent, bool) {
	for _, a := range d.Agents {
		if a.Agent != "" && a.Agent == agent.ID {
			return a, true
		}
	}
	for _, a := range d.Agents {
		if a.Agent == "" && a.Email != "" && IsSameEmail(a.Email, agent.Email) {
			return a, true
		}
	}
	return DeskAgent{}, false
}

// A DeskImport is the running or latest import of a help desk's open conversations. The leader
// reads them page by page, and a new leader resumes at Page.
type DeskImport struct {
	Run        uint64 `cbor:"1,keyasint"`           // Seq of the command that started it
	Preview    bool   `cbor:"2,keyasint,omitempty"` // a dry run that only counts
	Distribute bool   `cbor:"3,keyasint,omitempty"` // route conversations that are unassigned at the help desk
	StartedMs  int64  `cbor:"4,keyasint"`
	EndedMs    int64  `cbor:"5,keyasint,omitempty"` // 0: still running
	Stopped    bool   `cbor:"6,keyasint,omitempty"` // stopped early
	Page       string `cbor:"7,keyasint,omitempty"` // the help desk's page token; "": the first page

	Counts ImportCounts                 `cbor:"8,keyasint,omitzero"`
	Shares []DeskAgentConversationCount `cbor:"9,keyasint,omitempty"`  // sorted by agent; copy on write
	Detail string                       `cbor:"10,keyasint,omitempty"` // why the last conversation was rejected, or why the import stopped

	NewAgents []string `cbor:"155,keyasint,omitempty" since:"8"` // see ImportDesk
}

// ImportCounts counts conversations by ImportOutcome.
type ImportCounts struct {
	// Conversations that were new to the cluster.
	Opened uint32 `json:"opened" cbor:"1,keyasint,omitempty"`
	// Existing conversations that went to their help desk assignee.
	Given uint32 `json:"given" cbor:"2,keyasint,omitempty"`
	// Existing conversations that were left unchanged.
	Kept uint32 `json:"kept" cbor:"3,keyasint,omitempty"`
	// Unassigned conversations that were skipped until the customer writes.
	Left uint32 `json:"left" cbor:"4,keyasint,omitempty"`
	// Conversations that were rejected, for example because the customer is blocked.
	Refused uint32 `json:"refused" cbor:"5,keyasint,omitempty"`
}

// Increment adds one conversation with the given outcome.
func (c *ImportCounts) Increment(outcome ImportOutcome) {
	switch outcome {
	case ImportOpens:
		c.Opened++
	case ImportAssigns:
		c.Given++
	case ImportKeeps:
		c.Kept++
	case ImportSkips:
		c.Left++
	case ImportRejects:
		c.Refused++
	}
}

// Plus returns the sum of both counts.
func (c ImportCounts) Plus(more ImportCounts) ImportCounts {
	return ImportCounts{c.Opened + more.Opened, c.Given + more.Given, c.Kept + more.Kept, c.Left + more.Left, c.Refused + more.Refused}
}

// A DeskAgentConversationCount is how many conversations an agent has at a help desk.
type DeskAgentConversationCount struct {
	Agent string `json:"agent" cbor:"1,keyasint"` // id at the help desk; "": unassigned
	// The number of the agent's conversations.
	Conversations uint32 `json:"conversations" cbor:"2,keyasint"`
}

// IsImporting reports whether an import is running.
func (d HelpDesk) IsImporting() bool { return d.Import != nil && d.Import.EndedMs == 0 }

// A DeskSync is the sync state of a conversation that also exists at a help desk: the assignee on
// each side when they were last in sync. The leader reads the help desk and reconciles the two
// (package httpapi/connectors/desksync). Because it compares state instead of queueing updates,
// only the latest assignment matters and a new leader can resume at any point.
type DeskSync struct {
	Conversation        ConversationHandle `cbor:"1,keyasint"`
	Connector           ConnectorHandle    `cbor:"2,keyasint"`
	Remote              string             `cbor:"3,keyasint"`           // conversation id at the help desk
	RemoteKnown         bool               `cbor:"4,keyasint,omitempty"` // RemoteAssignee and Agent are known
	RemoteAssignee      string             `cbor:"5,keyasint,omitempty"` // help desk id of the assignee; "": unassigned
	Agent               AgentHandle        `cbor:"6,keyasint,omitempty"` // the cluster's assignee at that time; 0: unassigned
	UnconfirmedAssignee string             `cbor:"7,keyasint,omitempty"` // possible help desk assignee, after a write whose response was lost

	DueMs      int64  `cbor:"8,keyasint,omitempty"` // when the leader should sync; 0: nothing has changed
	RequestSeq uint64 `cbor:"9,keyasint,omitempty"` // Seq of the latest sync request
	Attempts   uint8  `cbor:"10,keyasint,omitempty"`

	Reason string `cbor:"11,keyasint,omitempty"` // error code if out of sync; "": in sync, or a sync is due
	Detail string `cbor:"12,keyasint,omitempty"`

	// Delivery of the assignment message. Sending is a message that the leader has started to send,
	// with an unknown result. Invariant: a message is sent at most once.
	Message   RecordPosition `cbor:"13,keyasint,omitempty"` // the assignment.message_due record to send
	MessageMs int64          `cbor:"14,keyasint,omitempty"` // when it became due
	Sending   RecordPosition `cbor:"15,keyasint,omitempty"`
	Sent      string         `cbor:"16,keyasint,omitempty"` // help desk id of the last message sent
	// The first assignee on each side, for comparison.
	FirstAssignee       AgentHandle    `cbor:"17,keyasint,omitempty"` // first assignee or offer recipient in the cluster
	FirstDecision       RecordPosition `cbor:"18,keyasint,omitempty"` // record of that decision
	FirstRemoteAssignee string         `cbor:"19,keyasint,omitempty"` // help desk id of the first assignee there

	// IsExternal says that the conversation became StateExternal for RemoteAssignee. Only a person ends that state.
	IsExternal bool `cbor:"235,keyasint,omitempty" since:"14"`
}

// Connector settings for syncing assignments with a help desk. Without AssignmentsSetting,
// only a polled help desk is synced.
const (
	AssignmentsSetting = "assignments"
	AssignmentsCompare = "compare" // read only; changes neither side
	AssignmentsWrite   = "write"   // keeps both sides in sync

	// MessageSetting is set to MessageOff if another system sends assignment messages.
	MessageSetting = "assignment_message"
	MessageOff     = "off"
)

const (
	MaxDeskSyncAttempts  = 14 // the last retries are an hour apart
	deskSyncFirstRetryMs = 5_000
	DeskSyncMaxRetryMs   = 3600_000 // the longest wait between two attempts to sync
)

// DeskSyncs is the table of sync states.
type DeskSyncs struct {
	Table[DeskSyncKey, DeskSync]
	due         Index[deskSyncDueKey, DeskSync]
	ofConnector Index[connectorConversationKey, DeskSync]
}

// A DeskSyncKey identifies a sync state.
type DeskSyncKey struct {
	Conversation ConversationHandle
	Connector    ConnectorHandle
}

type deskSyncDueKey struct {
	connector    ConnectorHandle
	ms           int64
	conversation ConversationHandle
}

type connectorConversationKey struct {
	connector    ConnectorHandle
	conversation ConversationHandle
}

func newDeskSyncs() DeskSyncs {
	return DeskSyncs{
		newTable[DeskSync](deskSyncKeys),
		newIndex(deskSyncDueKeys, func(m *DeskSync) (deskSyncDueKey, bool) {
			return deskSyncDueKey{m.Connector, m.DueMs, m.Conversation}, m.DueMs != 0
		}),
		newIndex(connectorConversationKeys, func(m *DeskSync) (connectorConversationKey, bool) {
			return connectorConversationKey{m.Connector, m.Conversation}, true
		}),
	}
}

func (t DeskSyncs) clone() DeskSyncs {
	return DeskSyncs{cloneTable(t.Table), cloneIndex(t.due), cloneIndex(t.ofConnector)}
}

// Key returns the row's key in its table.
func (m DeskSync) Key() DeskSyncKey { return DeskSyncKey{m.Conversation, m.Connector} }

// Put stores row under its conversation and connector.
func (t DeskSyncs) Put(row DeskSync) { t.reindex(t.set(row.Key(), &row), &row) }

// Delete removes a row and its index entries.
func (t DeskSyncs) Delete(key DeskSyncKey) { t.reindex(t.Remove(key), nil) }

func (t DeskSyncs) reindex(old, row *DeskSync) {
	t.due.reindex(old, row)
	t.ofConnector.reindex(old, row)
}

// OfConversation yields a conversation's sync states.
func (t DeskSyncs) OfConversation(conversation ConversationHandle) iter.Seq[DeskSync] {
	return func(yield func(DeskSync) bool) {
		for row := range t.From(DeskSyncKey{Conversation: conversation}) {
			if row.Conversation != conversation || !yield(row) {
				return
			}
		}
	}
}

// NewestOfConnector yields a connector's sync states, newest conversation first.
func (t DeskSyncs) NewestOfConnector(connector ConnectorHandle) iter.Seq[DeskSync] {
	return func(yield func(DeskSync) bool) {
		for key := range t.ofConnector.Descend(connectorConversationKey{connector, math.MaxUint64}) {
			if key.connector != connector {
				return
			}
			if row, _ := t.Get(DeskSyncKey{key.conversation, connector}); !yield(row) {
				return
			}
		}
	}
}

// DeskSyncByRemoteID returns the sync state for a help desk's conversation id.
func (s *State) DeskSyncByRemoteID(connector ConnectorHandle, remote string) (DeskSync, bool) {
	link, _ := s.Links.ByRemoteID(connector, remote)
	return s.DeskSyncs.Get(DeskSyncKey{link.Conversation, connector})
}

// DueDeskSyncs yields the connector's syncs that are due by nowMs, oldest first. It yields nothing
// while outgoing requests are paused.
func (s *State) DueDeskSyncs(connector ConnectorHandle, nowMs int64) iter.Seq[DeskSync] {
	return func(yield func(DeskSync) bool) {
		if s.Settings.Outgoing.IsPaused() {
			return
		}
		for key := range s.DeskSyncs.due.From(deskSyncDueKey{connector: connector}) {
			if key.connector != connector || key.ms > nowMs {
				return
			}
			if row, _ := s.DeskSyncs.Get(DeskSyncKey{key.conversation, connector}); !yield(row) {
				return
			}
		}
	}
}

// AssignmentSyncMode returns the connector's sync mode, or "" if sync is off.
func (c Connector) AssignmentSyncMode() string {
	if c.Removed {
		return ""
	}
	mode := c.Setting(AssignmentsSetting)
	if mode == "" && c.PollsTickets() {
		return AssignmentsWrite // without sync, the connector would do nothing
	}
	return mode
}

// LinkGraceMs is how long after an assignment the help desk link may arrive for the assignment
// message still to be sent.
const LinkGraceMs = 60_000

// RetryBackoffMs returns the retry delay after the given number of failures.
func RetryBackoffMs(tries uint8) int64 {
	return min(int64(deskSyncFirstRetryMs)<<min(max(tries, 1)-1, 20), DeskSyncMaxRetryMs)
}

// The statuses of a ticket.
const (
	TicketOpen    = "open"
	TicketPending = "pending" // with the help desk's bot
	TicketSnoozed = "snoozed" // waiting for the customer, a third party or a time
	TicketClosed  = "closed"
	TicketDeleted = "deleted" // also spam; followed as closed
)
