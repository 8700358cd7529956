// Package history defines the record of a run: every client operation, every fault, and the
// final state of each node. The history is written to a directory as lines of JSON during the
// run, so that it can be inspected or checked again later.
//
// The package contains no checkers and no HTTP code. Times are microseconds on one monotonic
// clock that starts with the run. Ids and states are as the API names them.
//
// Read this file, keys.go and probes.go (the types), then files.go (the directory layout) and
// jepsen.go (the export for other checkers).
package history

import (
	"slices"
	"time"
)

// A Run is the complete history of one test run.
type Run struct {
	Config  Config
	Ops     []Op
	KeyOps  []KeyOp
	Faults  []Fault
	Exits   []Exit
	Terms   []Term
	Watches map[string][]Event  // by watched node
	Nodes   map[string]Dump     // final state, by node
	Logs    map[string][]string // log lines, by machine
	End     RunSummary

	Probes       []Probe
	Deliveries   []Delivery // in order of arrival
	Samples      []Sample
	Replacements []Replacement // in time order
}

// Config is the configuration of a run.
type Config struct {
	Seed       uint64   `json:"seed"`
	DurationUs int64    `json:"for_us"`
	Nemeses    []string `json:"nemeses"`
	Nodes      int      `json:"nodes"`    // voters and read replicas
	Replicas   []string `json:"replicas"` // the machines of the read replicas
	Rate       int      `json:"rate"`     // minimum operations per second; a slower run is void
	MinOps     int      `json:"min_ops"`  // minimum operations, however long they take
	Teams      []Team   `json:"teams"`
	Lines      bool     `json:"lines"`   // the nemeses include faults between regions
	Current    bool     `json:"current"` // every node ran this checkout throughout, so its decisions must be checkable

	// Prefix begins every id and address of a drill, which shares its cluster with other work. It is empty in other runs.
	Prefix string `json:"prefix,omitempty"`

	// Proxied means that some address may be that of a load balancer, which can try several nodes with one request.
	Proxied bool `json:"proxied,omitempty"`

	StartedAt   time.Time `json:"started_at,omitzero"`
	MaxOutageUs int64     `json:"max_outage_us,omitempty"` // a longer outage fails a drill; 0 for no limit

	ReceiverFailurePercent int `json:"receiver_failure_percent"` // of the webhook requests, while the nemesis runs

	// StaleWindowUs is how long after its successor's election a leader may start a request; 0 if the nodes promise no bound.
	StaleWindowUs int64 `json:"stale_window_us,omitempty"`

	// The optional parts of the workload.
	Patches      bool `json:"patches,omitempty"`
	Snoozes      bool `json:"snoozes,omitempty"`
	Forms        bool `json:"forms,omitempty"`
	Registers    bool `json:"registers,omitempty"`     // implied by Contacts
	Lists        bool `json:"lists,omitempty"`         // implied by Contacts
	ChainedSaves bool `json:"chained_saves,omitempty"` // registers and lists are also saved with the ETag of the previous save

	// The endpoints that a drill does not use.
	Resolves bool `json:"resolves"` // GET /v1/operations/{key}
	Batches  bool `json:"batches"`  // POST /v1/batch
	Contacts bool `json:"contacts"` // /v1/contacts, which stores the registers and lists
	Webhook  bool `json:"webhook"`  // a webhook for assignment.changed
}

// Actor returns the run's actor with the given name.
func (c *Config) Actor(name string) string { return "system:" + c.Prefix + name }

// IsDrill reports whether the run shares its cluster with other work.
func (c *Config) IsDrill() bool { return c.Prefix != "" }

// HasWorkload reports whether the run has RegisterWorkload, AppendWorkload or PatchWorkload.
func (c *Config) HasWorkload(name string) bool {
	switch name {
	case RegisterWorkload:
		return c.Contacts || c.Registers
	case AppendWorkload:
		return c.Contacts || c.Lists
	}
	return c.Patches
}

// A Team is a team as it was set up. It stays that way unless Changes is set.
type Team struct {
	ID       string   `json:"id"`
	Members  []string `json:"members"` // in rotation order
	Inboxes  []string `json:"inboxes"`
	PerInbox bool     `json:"per_inbox"` // each inbox has its own ring
	Changes  bool     `json:"changes"`   // the desk: it requires acceptance, and its members, rule and escalations change
}

// Operation kinds.
const (
	Open     = "open"
	Message  = "message"
	Claim    = "claim"
	Close    = "close"
	Assign   = "assign"
	Requeue  = "requeue"
	Presence = "presence"
	Batch    = "batch" // opens a conversation, assigns it to each of Subject.Agents, and closes it
	Read     = "read"  // a linearizable read
	Stale    = "stale" // a read that may be stale
	Snooze   = "snooze"
	Form     = "form" // submits a form, which opens a lead

	Offer      = "offer"      // accepts or declines an offer
	Member     = "member"     // adds (In) or removes (Out) a team member
	Rule       = "rule"       // pauses or resumes a rule
	Escalation = "escalation" // replaces a team's escalations
)

// Kinds lists all operation kinds.
var Kinds = []string{
	Open, Message, Claim, Close, Assign, Requeue, Presence, Snooze, Form, Batch, Offer, Member, Rule, Escalation, Read, Stale,
}

// The values of Subject.Status in a Member operation.
const (
	In  = "in"
	Out = "out"
)

// Operation outcomes.
const (
	OK       = "ok"
	Rejected = "refused" // definitely rejected: it did not take effect
	Unknown  = "unknown" // indeterminate: it may have taken effect, or still may
	Unsent   = "unsent"  // it did not take effect: every attempt failed to connect or had the outcome "rejected"
)

// An Op is one client operation, including all its retries.
type Op struct {
	N        int         `json:"n"` // sequence number, from 1
	Client   int         `json:"client"`
	Kind     string      `json:"kind"`
	Actor    string      `json:"actor"` // unique to this operation, and named in its events
	Subject  OpArguments `json:"subject"`
	BeginUs  int64       `json:"begin_us"`
	EndUs    int64       `json:"end_us"`
	Outcome  string      `json:"outcome"`
	Response Response    `json:"answer"`
	Attempts Attempts    `json:"tries"`
}

// IsWrite reports whether the operation is a write.
func (o *Op) IsWrite() bool { return o.Kind != Read && o.Kind != Stale }

// IsIntake reports whether the operation brings in a new conversation or message.
func (o *Op) IsIntake() bool {
	return o.Attempts.ResendOf == 0 && slices.Contains([]string{Open, Message, Form, Batch}, o.Kind)
}

// An OpArguments holds the arguments of an operation.
type OpArguments struct {
	Conversation string `json:"conversation,omitempty"`
	Inbox        string `json:"inbox,omitempty"`
	Agent        string `json:"agent,omitempty"`
	Status       string `json:"status,omitempty"`   // the requested status or action
	Message      string `json:"message,omitempty"`  // id of the message or form
	Contact      string `json:"contact,omitempty"`  // sender address
	UntilMs      int64  `json:"until_ms,omitempty"` // the end of a snooze, in cluster time

	Agents []string `json:"agents,omitempty"` // the assignees of a batch, in line order
}

// A Response is the response to the last attempt of an operation.
type Response struct {
	Node         string `json:"node,omitempty"`
	Status       int    `json:"status,omitempty"`
	Code         string `json:"code,omitempty"` // error code, or the text of a client-side error
	Index        uint64 `json:"index,omitempty"`
	Decision     string `json:"decision,omitempty"` // decision id
	Conversation string `json:"conversation,omitempty"`
	Assignee     string `json:"assignee,omitempty"` // of the conversation
	State        string `json:"state,omitempty"`    // status of the conversation or agent
	Revision     uint64 `json:"revision,omitempty"` // of the conversation or agent
	AtMs         int64  `json:"at_ms,omitempty"`    // when the presence changed or the conversation was closed

	DecidedAssignee *string `json:"decided_assignee,omitempty"` // the assignee in Decision; nil if it was not recorded

	ConversationDetails *ConversationDetails `json:"conversation_details,omitempty"` // nil if they were not recorded
	DecisionDetails     *DecisionDetails     `json:"decision_details,omitempty"`
}

// ConversationDetails holds the further fields of a returned conversation that the history determines.
type ConversationDetails struct {
	Inbox     string `json:"inbox"`
	Contact   string `json:"contact"`
	Team      string `json:"team"`
	Direction string `json:"direction"`
	OpenedAt  string `json:"opened_at"`
}

// DecisionDetails holds the further fields of a returned decision that its event determines.
type DecisionDetails struct {
	Actor        string `json:"actor"`
	Conversation string `json:"conversation"`
	Inbox        string `json:"inbox"`
	Team         string `json:"team"`
	Kind         string `json:"kind"`
	Reason       string `json:"reason,omitempty"`
	Previous     string `json:"previous_assignee,omitempty"`
	CursorBefore string `json:"cursor_before,omitempty"`
	CursorAfter  string `json:"cursor_after,omitempty"`
	Turn         bool   `json:"consumed_turn,omitempty"`
}

// Attempts summarises the attempts of an operation.
type Attempts struct {
	Sent     int  `json:"sent"`
	Unknown  int  `json:"unknown,omitempty"`  // attempts with no response or the outcome "unknown"
	Rejected int  `json:"rejected,omitempty"` // attempts with the outcome "rejected", which can be retried
	Replayed bool `json:"replayed,omitempty"` // the last response replayed the outcome of an earlier attempt
	ResendOf int  `json:"again,omitempty"`    // N of the successful operation that this one resends
	Resolved int  `json:"resolved,omitempty"` // result of looking up the idempotency key: 200 committed, 409 rejected

	// RejectedUntilUs is the time until which the client was assured that the write had not taken effect: the start
	// of the first attempt that was not rejected. It is 0 if that was the first attempt.
	RejectedUntilUs int64 `json:"rejected_until_us,omitempty"`
}

// A Fault is one action of the nemesis.
type Fault struct {
	Kind        string   `json:"kind"` // one of nemesis.Kinds
	Description string   `json:"what"` // description
	Nodes       []string `json:"nodes"`
	BeginUs     int64    `json:"begin_us"`
	EndUs       int64    `json:"end_us"`   // when it was healed
	Overlaps    bool     `json:"overlaps"` // another fault was active at the same time
	Line        bool     `json:"line"`     // it affected the link between a region and all others

	Outcome string `json:"outcome,omitempty"` // description of its effect
	Damaged string `json:"damaged,omitempty"` // the node whose files were damaged or rolled back
	Missed  bool   `json:"missed,omitempty"`  // it had no effect, and does not count

	// RecoverByUs is when the cluster must be available again, although the fault lasts; 0 if it need not be.
	RecoverByUs int64 `json:"recover_by_us,omitempty"`
	SlowDisk    bool  `json:"slow_disk,omitempty"` // a gray failure of the disks of Nodes
}

// An Exit is a server exit that the nemesis did not request.
type Exit struct {
	Node   string `json:"node"`
	AtUs   int64  `json:"at_us"`
	How    string `json:"how"`
	Output string `json:"said"` // the end of its output
}

// A Term is the first observation of a Raft term with a leader.
type Term struct {
	Term   uint64 `json:"term"`
	Leader string `json:"leader"`
	AtUs   int64  `json:"at_us"`
}

// A Replacement is the first observation of a new cluster id, which a restore or a site failover creates.
type Replacement struct {
	ClusterID      string `json:"cluster_id"`
	AtUs           int64  `json:"at_us"`
	PreviousSeenUs int64  `json:"previous_seen_us"` // when the previous cluster had last responded
}

// An Event is an event that a watcher received: its id and a hash of its data.
type Event struct {
	ID    string `json:"id"`
	Sum   uint64 `json:"sum"`
	Reset bool   `json:"reset,omitempty"`
	AtUs  int64  `json:"at_us,omitempty"` // when it arrived

	Name    string `json:"name,omitempty"`    // the stream's field "event"; empty if it was not recorded
	Resumed bool   `json:"resumed,omitempty"` // it is the first event after the stream broke
}

// RunSummary summarises a finished run.
type RunSummary struct {
	WorkedUs    int64    `json:"worked_us"`    // how long the nemesis ran
	Ended       int      `json:"ended"`        // operations completed in that time
	GapUs       int64    `json:"gap_us"`       // the longest interval without an acknowledged write
	RecoveredUs int64    `json:"recovered_us"` // recovery time after the last fault was healed; -1 if the cluster did not recover
	Problems    []string `json:"problems"`     // failures of repair or recovery

	ReceiverFailures int `json:"receiver_failures"` // webhook requests that the receiver failed on purpose

	// WebhookBacklog says why events were still waiting for delivery when the run ended. It is empty if none was.
	WebhookBacklog string `json:"webhook_backlog,omitempty"`

	// StreamBacklog says why no stream of a drill had reached the last event when the run ended. It is empty if one had.
	StreamBacklog string `json:"stream_backlog,omitempty"`

	// StreamsResumed counts how often a stream of a drill broke and then received events again.
	StreamsResumed int `json:"streams_resumed,omitempty"`

	// DeniedUs is the time from which the cluster rejected a drill's token, or 0. Later failures say nothing about the cluster.
	DeniedUs int64 `json:"denied_us,omitempty"`

	// A drill keeps the final state of one endpoint, and a digest of each that it could read.
	Digests map[string]string `json:"digests,omitempty"`
	Unread  []string          `json:"unread,omitempty"` // the other endpoints, each with the reason
}
