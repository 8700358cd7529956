package store

import (
	"slices"

	"github.com/rondohq/rondo/rotation"
)

// A Record is the stored form of an event, including the decision if the event assigned a
// conversation or failed to. The API's events and decisions are views of records. Records hold
// handles and no free text (see Text), so a contact can be erased without breaking the hash
// chain.
type Record struct {
	ID           RecordID           `cbor:"1,keyasint"`
	Seq          uint64             `cbor:"2,keyasint"`
	TimeMs       int64              `cbor:"3,keyasint"`
	Actor        string             `cbor:"4,keyasint"`           // principal of the item, or "system:timer"
	Via          string             `cbor:"5,keyasint,omitempty"` // as in Item
	Event        EventType          `cbor:"6,keyasint"`
	Conversation ConversationHandle `cbor:"7,keyasint,omitempty"`
	Contact      ContactHandle      `cbor:"8,keyasint,omitempty"`
	Agent        AgentHandle        `cbor:"9,keyasint,omitempty"` // the subject of agent events
	Team         TeamHandle         `cbor:"10,keyasint,omitempty"`
	Inbox        InboxHandle        `cbor:"11,keyasint,omitempty"`
	Status       rotation.Status    `cbor:"12,keyasint,omitempty"` // for agent.presence_changed
	Decision     *Decision          `cbor:"13,keyasint,omitempty"`
	Previous     RecordPosition     `cbor:"14,keyasint,omitempty"` // previous record of the conversation, or of the agent's presence
	Node         NodeID             `cbor:"15,keyasint,omitempty"`
	MessageID    string             `cbor:"16,keyasint,omitempty"`
	SentMs       int64              `cbor:"17,keyasint,omitempty"` // as reported by the channel
	Group        GroupHandle        `cbor:"18,keyasint,omitempty"`
	Refunds      RecordID           `cbor:"19,keyasint,omitzero"` // for turn.refunded: the decision that used the turn
	EventDetails

	Number  uint64        `cbor:"48,keyasint,omitempty" since:"6"` // counts records without gaps, from 1
	Routing RoutingInputs `cbor:"49,keyasint,omitzero" since:"6"`  // see HasRouting

	Baseline *Baseline `cbor:"45,keyasint,omitempty" since:"7"` // for routing.baseline

	Checkpoint string `cbor:"210,keyasint,omitempty" since:"10"` // for checkpoint.signed

	Owner AgentHandle `cbor:"162,keyasint,omitempty" since:"9"` // see describeOwner

	FeatureLevel uint32 `cbor:"170,keyasint,omitempty" since:"10"` // see fillRecordFeatureLevel

	LaterReply bool `cbor:"184,keyasint,omitempty" since:"10"` // for a service level's outcome: see Response.Later

	// Command is the fsm.Kind of the request whose first record this is; otherwise 0.
	Command uint16         `cbor:"44,keyasint,omitempty" since:"10"`
	Replay  *ReplayDetails `cbor:"220,keyasint,omitempty" since:"10"`

	FormInboxes []InboxHandle `cbor:"230,keyasint,omitempty" since:"11"` // as in the Conversation

	SelfReported bool `cbor:"240,keyasint,omitempty" since:"11"` // for a reply: an agent reported it, not the channel
	Late         bool `cbor:"300,keyasint,omitempty" since:"15"` // for a message that is Automatic only because a later one overtook it

	// The records about a contact that belong to no conversation form a list, like those of a conversation.
	InContactList     bool           `cbor:"251,keyasint,omitempty" since:"12"`
	PreviousOfContact RecordPosition `cbor:"252,keyasint,omitempty" since:"12"`
	OwnerChange       OwnerChange    `cbor:"253,keyasint,omitzero" since:"12"`

	Bulk bool `cbor:"254,keyasint,omitempty" since:"13"` // from an import or a redistribution; see webhook_bulk.go

	NewRequest bool `cbor:"156,keyasint,omitempty" since:"14"` // a customer has returned to an open, assigned conversation

	// For queue.alert: whether nobody was at work for its customers, and why they wait.
	Unstaffed   bool        `cbor:"245,keyasint,omitempty" since:"14"`
	WaitReasons WaitReasons `cbor:"246,keyasint,omitempty" since:"14"`
}

// An OwnerChange holds a contact's owner before and after an event. It is zero if the owner stayed.
type OwnerChange struct {
	From AgentHandle `cbor:"1,keyasint,omitempty" since:"12"`
	To   AgentHandle `cbor:"2,keyasint,omitempty" since:"12"`
}

// An EventDetails holds the event-specific fields of a Record.
type EventDetails struct {
	Reason       string         `cbor:"20,keyasint,omitempty"` // the reason for a decision or an absence, or the text of a note
	FromMs       int64          `cbor:"21,keyasint,omitempty"` // for agent.presence_planned
	UntilMs      int64          `cbor:"22,keyasint,omitempty"`
	PlannedBy    string         `cbor:"23,keyasint,omitempty"` // principal who scheduled the presence
	PreviousLoss RecordPosition `cbor:"24,keyasint,omitempty"` // previous record that took a conversation from the same agent
	Tags         []string       `cbor:"25,keyasint,omitempty"` // for conversation.opened, tagged and untagged
	Notices      []Notice       `cbor:"26,keyasint,omitempty"` // the agents to notify
	Priority     uint8          `cbor:"28,keyasint,omitempty"` // the new priority, or that of the service level entry that applied
	Undoes       RecordID       `cbor:"29,keyasint,omitzero"`  // for decision.undone: the undone decision
	// The subject of an event about one of these resources.
	View  ViewHandle  `cbor:"30,keyasint,omitempty"`
	Token TokenHandle `cbor:"42,keyasint,omitempty" since:"2"`

	Connector ConnectorHandle `cbor:"46,keyasint,omitempty" since:"5"`
	Webhook   WebhookHandle   `cbor:"47,keyasint,omitempty" since:"5"`
	Account   AccountHandle   `cbor:"100,keyasint,omitempty" since:"8"`

	RuleDetails

	Escalation uint8 `cbor:"41,keyasint,omitempty"` // for conversation.escalated: position of the step in the team's list, from 1

	Automatic bool `cbor:"43,keyasint,omitempty" since:"3"`  // for messages: not written by a person
	Returned  bool `cbor:"155,keyasint,omitempty" since:"8"` // for message.received: it caused a reopening that the help desk reported first

	Turns uint8 `cbor:"110,keyasint,omitempty" since:"8"` // the turns that were skipped, credited or cancelled; 0: one skip that does not add up

	MergedContact ContactHandle `cbor:"27,keyasint,omitempty"` // for contact.merged: the contact that was merged away
	// In schedule events, FromMs is when the transition was due.
	Schedule ScheduleHandle `cbor:"32,keyasint,omitempty"`
	Shift    string         `cbor:"33,keyasint,omitempty"` // for shift.began and shift.ended: the shift's name
	// In offer events, Record.Agent is the recipient.
	Offer OfferHandle `cbor:"40,keyasint,omitempty"` // also set on the assignment that follows acceptance
}

// RuleDetails holds the fields of events about rules and runs. On a conversation event, it identifies
// the rule that caused the event.
type RuleDetails struct {
	Rule    RuleHandle `cbor:"34,keyasint,omitempty"`
	Version uint64     `cbor:"35,keyasint,omitempty"`
	Run     RunHandle  `cbor:"36,keyasint,omitempty"`
	Step    uint16     `cbor:"37,keyasint,omitempty"` // the step at which the run resumes or ended
	Outcome string     `cbor:"38,keyasint,omitempty"` // for rule.ran: how the run ended; for conversation.escalated: the result
	Note    string     `cbor:"39,keyasint,omitempty"` // for conversation.noted: the note's id
}

// A Decision records who was assigned a conversation, if anyone, and why.
type Decision struct {
	Kind             DecisionKind        `cbor:"1,keyasint"`
	Trigger          EventType           `cbor:"2,keyasint"`
	Assignee         AgentHandle         `cbor:"3,keyasint,omitempty"` // 0: nobody
	PreviousAssignee AgentHandle         `cbor:"4,keyasint,omitempty"` // the previous assignee
	CursorBefore     AgentHandle         `cbor:"5,keyasint,omitempty"`
	CursorAfter      AgentHandle         `cbor:"6,keyasint,omitempty"`
	Turn             bool                `cbor:"7,keyasint,omitempty"` // a turn was consumed
	Skipped          []SkippedMember     `cbor:"8,keyasint,omitempty"` // the first 32 skipped members
	Counts           []SkipCount         `cbor:"9,keyasint,omitempty"` // all skipped members, by reason
	Notes            []DecisionNote      `cbor:"10,keyasint,omitempty"`
	Cause            AssignmentCause     `cbor:"11,keyasint,omitempty"` // why no one was assigned
	Restriction      string              `cbor:"12,keyasint,omitempty"`
	Rule             string              `cbor:"13,keyasint,omitempty"` // id of the rule that decided
	RuleRevision     uint64              `cbor:"14,keyasint,omitempty"` // the rule's published version
	FallbackStep     *uint8              `cbor:"15,keyasint,omitempty"` // the fallback step that applied
	PreviousState    *PreviousAssignment `cbor:"20,keyasint,omitempty"` // the conversation's previous state; nil if it is new
	UnmatchedRules   []UnmatchedRule     `cbor:"22,keyasint,omitempty"` // rules that were evaluated first and did not match

	// For DecidedAccountOwner: the saved account, if there is one, and the contact from whom the
	// owner is derived, unless the account names the owner.
	Account   AccountHandle `cbor:"160,keyasint,omitempty" since:"9"`
	Colleague ContactHandle `cbor:"161,keyasint,omitempty" since:"9"`
}

// A SkippedMember is a skipped member and the skip reason.
type SkippedMember struct {
	_       struct{} `cbor:",toarray"`
	Agent   AgentHandle
	Verdict rotation.Verdict
}

// A SkipCount is the number of members skipped for one reason.
type SkipCount struct {
	_       struct{} `cbor:",toarray"`
	Verdict rotation.Verdict
	N       uint32
}

// RoutingInputs holds the inputs of routing that a conversation had after an event.
type RoutingInputs struct {
	Status     ConversationStatus `cbor:"1,keyasint,omitempty" since:"6"`
	State      AssignmentState    `cbor:"2,keyasint,omitempty" since:"6"`
	Priority   uint8              `cbor:"3,keyasint,omitempty" since:"6"`
	Ticket     TicketReplies      `cbor:"235,keyasint,omitempty" since:"14"` // not 0 for a polled ticket; here it fills padding
	DeskTicket bool               `cbor:"124,keyasint,omitempty" since:"15"` // it has a DeskConnector; here it fills padding
	QueueSeq   uint64             `cbor:"4,keyasint,omitempty" since:"6"`    // as in Assignment
	Requires   Requirement        `cbor:"5,keyasint,omitzero" since:"6"`     // including a rule's requirements
	Override   PolicyOverride     `cbor:"6,keyasint,omitzero" since:"6"`
	ReplyInbox InboxHandle        `cbor:"7,keyasint,omitempty" since:"6"` // the inbox named for replies
	Lead       bool               `cbor:"8,keyasint,omitempty" since:"6"`
	Refunded   string             `cbor:"9,keyasint,omitempty" since:"6"`  // for turn.refunded: the restriction of the turn
	Paused     []AgentHandle      `cbor:"10,keyasint,omitempty" since:"6"` // see withPausedMembers

	ChargedMs int64 `cbor:"11,keyasint,omitempty" since:"7"` // for a refund or an undo: when the assignment counted towards a rate limit

	KeepOpen bool `cbor:"90,keyasint,omitempty" since:"8"`

	FormInbox InboxHandle `cbor:"250,keyasint,omitempty" since:"12"` // see State.RestrictingFormInbox
}

// HasRouting reports whether rec.Routing is set. It is set on decisions, and on the other events
// that can change it.
func (rec *Record) HasRouting() bool {
	switch rec.Event {
	case ConversationOpened, ConversationIsClosed, ConversationReopened, ConversationSnoozed, ConversationHandedOff,
		ConversationPrioritized, RequirementRelaxed, TurnRefunded:
		return rec.Number != 0
	default:
		return rec.Number != 0 && rec.Decision != nil
	}
}

// RoutingInputs returns the routing state of c that a record stores.
func (c *Conversation) RoutingInputs() RoutingInputs {
	return RoutingInputs{
		Status: c.Status, State: c.Assignment.State, Priority: c.Priority, QueueSeq: c.Assignment.QueueSeq,
		Requires: c.EffectiveRequirement(), Override: c.PolicyOverride(), ReplyInbox: c.RepliesTo.Inbox, Lead: c.Lead, KeepOpen: c.KeepOpen,
		Ticket: c.Messages.TicketReplies, DeskTicket: c.Messages.DeskConnector != 0,
	}
}

// PausedMembersFor returns the team's members that a record lists as paused for c.
func (s *State) PausedMembersFor(team Team, c *Conversation, everyone bool) []AgentHandle {
	var members []AgentHandle
	stored := c.PolicyOverride() == PolicyOverride{} // the turn goes by the stored verdicts
	if everyone {
		var capacity Capacity // as isAtCapacity reads it
		if row := s.Teams.Find(team.Handle); row != nil && !team.Rotation.IgnoreCapacity {
			capacity = row.Capacity
		}
		for seat := range s.Members.Ring(team.Handle).After(rotation.Key{}) {
			agent := AgentHandle(seat.Agent)
			mayBePaused := (!stored || seat.Verdict != rotation.Eligible && !s.isStillFull(team.Handle, capacity, seat)) &&
				rotation.Judge(s.Agents.Find(agent).Presence.Status, team.Rotation.AssignTo) == rotation.Eligible
			if mayBePaused || c.WasOffered(agent) || !s.CanHaveTicket(c, agent) {
				members = append(members, agent) // the others are not worth reading
			}
		}
	} else {
		members = slices.Collect(s.Members.withPlannedSkips(team.Handle))
	}
	return NilIfEmpty(slices.DeleteFunc(members, func(agent AgentHandle) bool {
		m, _ := s.Members.Lookup(team.Handle, agent)
		if !s.CanHaveTicket(c, agent) {
			return false
		}
		if c.WasOffered(agent) || stored && m.Verdict == rotation.Eligible {
			return !c.WasOffered(agent)
		}
		verdict := s.VerdictUnderOverride(team, c, m)
		if verdict == rotation.Eligible {
			return !stored // a stored verdict is only updated at the end of the command
		}
		return !verdict.EndsByTimer()
	}))
}

// isStillFull reports whether a member who is stored as AtCapacity has reached the team's limit, and no dwell time comes before
// that verdict. In a team with a queue, that is true of most members, and is much cheaper to find out than their verdicts.
func (s *State) isStillFull(team TeamHandle, capacity Capacity, seat rotation.Seat) bool {
	agent := AgentHandle(seat.Agent)
	limit := capacity.LimitFor(agent)
	isFull := seat.Verdict == rotation.AtCapacity && limit > 0 && s.OpenConversationLoad(LoadKey{Agent: agent, Team: team}) >= limit
	return isFull && !s.Members.settling.Has(MemberKey{team, agent})
}

// Names returns the API names of the override's strategy and policy, or "" for the team's own.
func (a PolicyOverride) Names() (strategy, assignTo string) {
	replaced := a.ApplyTo(Team{}).Rotation
	if a.Strategy > 0 {
		strategy = replaced.Strategy.String()
	}
	if a.AssignTo > 0 {
		assignTo = replaced.AssignTo.String()
	}
	return strategy, assignTo
}
