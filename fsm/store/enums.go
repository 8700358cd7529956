package store

// This file holds the enumerations used in rows and records. Their numbers are stored in
// snapshots and the event history, and their names appear in the API. Invariant: neither ever
// changes, and new values are appended. A number from a newer version reads as "unknown".

func enumName(names []string, i int) string {
	if i < len(names) {
		return names[i]
	}
	return "unknown"
}

// An EnumLabel is the API name and timeline text of a value stored in records. The text can be
// reworded at any time; the name never changes. Package fsm/query/explain fills in the
// placeholders in braces. A capitalised placeholder starts a sentence, and an empty one leaves
// no gap.
type EnumLabel struct{ Name, sentence string }

func labelName(rows []EnumLabel, i int) string {
	if i < len(rows) {
		return rows[i].Name
	}
	return "unknown"
}

// labelSentence returns false for a number that a newer version wrote.
func labelSentence(rows []EnumLabel, i int) (string, bool) {
	if i < len(rows) {
		return rows[i].sentence, true
	}
	return "", false
}

// LabelNames returns the API name of each row.
func LabelNames(rows []EnumLabel) []string {
	names := make([]string, len(rows))
	for i, r := range rows {
		names[i] = r.Name
	}
	return names
}

// EnumValue returns the number of name. For an unknown or empty name it returns false and 0, the
// default of every enumeration.
func EnumValue(names []string, name string) (int, bool) {
	for i, n := range names {
		if n == name {
			return i, true
		}
	}
	return 0, false
}

// An AgentKind is the type of account behind an agent.
type AgentKind uint8

const (
	Person AgentKind = iota
	Shared           // an account that several people use
	Bot
)

// AgentKindNames holds the API names of the values, indexed by their stored numbers.
var AgentKindNames = []string{"person", "shared", "bot"}

func (k AgentKind) String() string { return enumName(AgentKindNames, int(k)) }

// A Role determines what a principal may read and change; see access_permission_table.go.
type Role uint8

const (
	RoleAgent Role = iota // own work only
	RoleSupervisor
	RoleAdmin
	RoleOperator    // nodes, but no customer data; this and later roles are for tokens only
	RoleAuditor     // reads everything, changes nothing
	RoleConnector   // delivers customer messages
	RoleIntegration // creates leads and messages, reads and assigns them; from feature level 10
	RoleCount
)

var (
	RoleNames      = []string{"agent", "supervisor", "admin", "operator", "auditor", "connector", "integration"} // the API names of the values, indexed by their stored numbers
	AgentRoleNames = RoleNames[:RoleAdmin+1]                                                                     // the API names of the values, indexed by their stored numbers
)

func (r Role) String() string { return enumName(RoleNames, int(r)) }

// A RingOrder is the sort order of a ring.
type RingOrder uint8

const (
	OrderName RingOrder = iota // by collation key
	OrderList                  // as listed

	// OrderLeastRecent puts the member who has waited longest for a turn first. A per-inbox or
	// restricted ring instead cycles in order of agent creation, with its own cursor.
	OrderLeastRecent
)

// OrderNames holds the API names of the values, indexed by their stored numbers.
var OrderNames = []string{"name", "list", "least_recently_assigned"}

func (o RingOrder) String() string { return enumName(OrderNames, int(o)) }

// A Strategy determines which eligible member of a ring is picked.
type Strategy uint8

const (
	RoundRobin  Strategy = iota // the next in turn
	LeastOpen                   // the fewest open conversations; turn order breaks ties
	Weighted                    // the next in turn, with as many turns per lap as the member's weight
	FewestGiven                 // the lowest total in a period; see totals.go
)

// StrategyNames holds the API names of the values, indexed by their stored numbers.
var StrategyNames = []string{"round_robin", "least_open", "weighted", "fewest_given"}

func (s Strategy) String() string { return enumName(StrategyNames, int(s)) }

// A ReturnPolicy determines what happens when a member becomes available again.
type ReturnPolicy uint8

const (
	WaitTurn ReturnPolicy = iota // the member waits for their normal turn
	GoNext                       // the member goes first, once
)

var returnPolicyNames = []string{"wait_turn", "next"}

func (r ReturnPolicy) String() string { return enumName(returnPolicyNames, int(r)) }

// A RingScope selects whether there is one ring per team or per inbox.
type RingScope uint8

const (
	PerTeam RingScope = iota
	PerInbox
)

// RingScopeNames holds the API names of the values, indexed by their stored numbers.
var RingScopeNames = []string{"team", "inbox"}

func (p RingScope) String() string { return enumName(RingScopeNames, int(p)) }

// A FallbackAction is the action of a fallback step, taken when no member is eligible.
type FallbackAction uint8

const (
	FallbackWait FallbackAction = iota
	FallbackTeamInbox
	FallbackAgent
	FallbackTeam
)

// FallbackNames holds the API names of the values, indexed by their stored numbers.
var FallbackNames = []string{
	FallbackWait:      "wait",
	FallbackTeamInbox: "team_inbox",
	FallbackAgent:     "agent",
	FallbackTeam:      "team",
}

func (f FallbackAction) String() string { return enumName(FallbackNames, int(f)) }

// An AssignmentMode is an inbox's assignment mode.
type AssignmentMode uint8

const (
	ModeManual AssignmentMode = iota // agents claim conversations
	ModeRotation
	ModeDefaultAssignee // everything goes to one agent
)

// ModeNames holds the API names of the values, indexed by their stored numbers.
var ModeNames = []string{"manual", "rotation", "default_assignee"}

func (m AssignmentMode) String() string { return enumName(ModeNames, int(m)) }

// A UnownedContactPolicy determines how a known contact without an owner is routed.
type UnownedContactPolicy uint8

const (
	KnownToRotation UnownedContactPolicy = iota
	KnownToTeamInbox
)

// UnownedContactPolicyNames holds the API names of the values, indexed by their stored numbers.
var UnownedContactPolicyNames = []string{"rotation", "team_inbox"}

func (k UnownedContactPolicy) String() string { return enumName(UnownedContactPolicyNames, int(k)) }

// An OwnerAbsentPolicy determines who receives a conversation while the contact's owner is absent.
// Ownership never changes.
type OwnerAbsentPolicy uint8

const (
	OwnerReassign OwnerAbsentPolicy = iota // route as if there were no owner
	OwnerKeep                              // assign to the owner anyway
	OwnerWait                              // hold for the owner's return, unless claimed first
)

// OwnerAbsentPolicyNames holds the API names of the values, indexed by their stored numbers.
var OwnerAbsentPolicyNames = []string{"reassign", "keep", "wait"}

func (w OwnerAbsentPolicy) String() string { return enumName(OwnerAbsentPolicyNames, int(w)) }

// A Direction says whether the customer (Inbound) or the company (Outbound) wrote first.
type Direction uint8

const (
	Inbound Direction = iota
	Outbound
)

// DirectionNames holds the API names of the values, indexed by their stored numbers.
var DirectionNames = []string{"inbound", "outbound"}

func (d Direction) String() string { return enumName(DirectionNames, int(d)) }

// A ConversationStatus is a conversation's lifecycle status.
type ConversationStatus uint8

const (
	StatusOpen ConversationStatus = iota
	StatusClosed
	StatusPending // with a bot or not yet admitted; uses no turn until handed off
	StatusSnoozed // set aside until later; does not count as open
)

// ConversationStatuses holds the API names of the values, indexed by their stored numbers.
var ConversationStatuses = []string{
	StatusOpen:    "open",
	StatusClosed:  "closed",
	StatusPending: "pending",
	StatusSnoozed: "snoozed",
}

func (s ConversationStatus) String() string { return enumName(ConversationStatuses, int(s)) }

// ParseConversationStatus is the inverse of String.
func ParseConversationStatus(name string) (ConversationStatus, bool) {
	i, ok := EnumValue(ConversationStatuses, name)
	return ConversationStatus(i), ok
}

// An AssignmentState says whether a conversation is assigned, or what it is waiting for.
type AssignmentState uint8

const (
	StateNone     AssignmentState = iota // unassigned, and closed or snoozed
	StateAssigned                        // to Assignee
	StateWaiting                         // in its team's queue
	StateHeld                            // unassigned by a person; automatic assignment ignores it
	StateManual                          // waiting to be claimed
	StateOutbound                        // the customer has not replied yet
	StateOffered                         // offered and not yet accepted
	StateExternal                        // in its ticket system, a person who is no agent has it
)

// AssignmentStates holds the API names of the values, indexed by their stored numbers.
var AssignmentStates = []string{
	StateNone:     "",
	StateAssigned: "assigned",
	StateWaiting:  "waiting",
	StateHeld:     "held",
	StateManual:   "manual",
	StateOutbound: "outbound",
	StateOffered:  "offered",
	StateExternal: "external",
}

func (s AssignmentState) String() string { return enumName(AssignmentStates, int(s)) }

// ParseAssignmentState is the inverse of String.
func ParseAssignmentState(name string) (AssignmentState, bool) {
	i, ok := EnumValue(AssignmentStates, name)
	return AssignmentState(i), ok && i > 0
}

// A DecisionKind says how a decision was reached.
type DecisionKind uint8

const (
	DecidedNothing DecisionKind = iota
	DecidedRotation
	DecidedLeastOpen
	DecidedOwner // the contact's owner
	DecidedLastAssignee
	DecidedDefaultAssignee // the inbox's default assignee
	DecidedRule            // a rule named the agent
	DecidedFallback
	DecidedOffer // offered by rotation, or the offer was accepted
	DecidedClaim
	DecidedManual
	DecidedTransfer   // moved to or out of a team
	DecidedRequeue    // reserved
	DecidedEscalation // reassigned by the team's escalation
	DecidedUnassign
	DecidedWaiting
	DecidedUndo   // an earlier decision was undone
	DecidedBot    // given to the inbox's bot first
	DecidedWriter // the reply went to the agent who wrote first
	DecidedDeputy // the deputy of an absent agent

	DecidedAccountOwner // the owner of the contact's account
)

// DecisionKinds holds the API names of the values, indexed by their stored numbers.
var DecisionKinds = []string{
	DecidedNothing:         "",
	DecidedRotation:        "rotation",
	DecidedLeastOpen:       "least_open",
	DecidedOwner:           "owner",
	DecidedLastAssignee:    "last_assignee",
	DecidedDefaultAssignee: "default_assignee",
	DecidedRule:            "rule",
	DecidedFallback:        "fallback",
	DecidedOffer:           "offer",
	DecidedClaim:           "claim",
	DecidedManual:          "manual",
	DecidedTransfer:        "transfer",
	DecidedRequeue:         "requeue",
	DecidedEscalation:      "escalation",
	DecidedUnassign:        "unassign",
	DecidedWaiting:         "waiting",
	DecidedUndo:            "undo",
	DecidedBot:             "bot",
	DecidedWriter:          "writer",
	DecidedDeputy:          "deputy",
	DecidedAccountOwner:    "account_owner",
}

func (k DecisionKind) String() string { return enumName(DecisionKinds, int(k)) }
