package store

import (
	"fmt"

	"github.com/rondohq/rondo/rotation"
)

// rejectReassignment decides for every command whether a conversation may be reassigned, so that all
// ways of taking or assigning one follow the same rules.

// A ReassignPolicy determines who may take a conversation from its assignee and choose the new one.
type ReassignPolicy uint8

const (
	ReassignAnyone      ReassignPolicy = iota // anyone who works on conversations
	ReassignSupervisors                       // others may only claim unassigned conversations and requeue their own
)

// ReassignNames holds the values of the setting that says who may reassign.
var ReassignNames = []string{"anyone", "supervisors"}

func (r ReassignPolicy) String() string { return enumName(ReassignNames, int(r)) }

// NewestDecision returns the record of the conversation's latest decision, if it is still
// retained.
func (s *State) NewestDecision(row Conversation) (Record, bool) {
	at := row.LastDecision
	if at == 0 {
		at = row.Latest // the row predates the LastDecision field
	}
	for at != 0 {
		rec, ok := s.Records.At(at)
		if !ok || rec.Decision != nil {
			return rec, ok
		}
		at = rec.Previous
	}
	return Record{}, false
}

// A Sender is the customer as identified by the channel.
type Sender struct {
	// The customer's address, such as a phone number or an email address, in any format. At most
	// 200 bytes.
	Address string `json:"address" cbor:"1,keyasint"`
	// The customer's name. It is used only if a new contact is created.
	Name string `json:"name" cbor:"2,keyasint,omitempty"`

	// Normalized is the normalised address, computed by the node that received the request, or "" if
	// it has no normal form. See contact_address.go.
	Normalized string `json:"-" cbor:"3,keyasint,omitempty" since:"3"`
}

// previousAssignee returns the assignee before d or, if the conversation was left to the rules in
// between, before that.
func (s *State) previousAssignee(d *Decision, c *Conversation) AgentHandle {
	if d.PreviousAssignee != 0 || d.PreviousState == nil || d.PreviousState.State != StateManual || d.PreviousState.Cause != CauseRule {
		return d.PreviousAssignee
	}
	if leaving, ok := s.Records.At(c.LastDecision); ok && leaving.Decision != nil {
		return leaving.Decision.PreviousAssignee
	}
	return 0
}

// A PreviousAssignment is a conversation's state before a decision, kept for undo. The previous
// assignee is in Decision.Before.
type PreviousAssignment struct {
	State       AssignmentState    `cbor:"1,keyasint,omitempty"`
	Cause       AssignmentCause    `cbor:"2,keyasint,omitempty"`
	SinceMs     int64              `cbor:"3,keyasint,omitempty"`
	Team        TeamHandle         `cbor:"4,keyasint,omitempty"`
	QueueSeq    uint64             `cbor:"5,keyasint,omitempty"`
	ReservedFor AgentHandle        `cbor:"6,keyasint,omitempty"`
	Individual  bool               `cbor:"7,keyasint,omitempty"`
	Status      ConversationStatus `cbor:"8,keyasint,omitempty"`
	HomeTeam    TeamHandle         `cbor:"9,keyasint,omitempty"`
}

// PreviousAssignmentOf returns the stored state of c, whose change is not stored yet, or nil if c is new.
func (s *State) PreviousAssignmentOf(c *Conversation) *PreviousAssignment {
	old, known := s.Conversations.Get(c.Handle)
	if !known {
		return nil
	}
	at := old.Assignment
	if at.State == StateOffered {
		at.State = StateWaiting // an undo does not restore an offer
	}
	return &PreviousAssignment{at.State, at.Cause, at.SinceMs, at.Team, at.QueueSeq, at.ReservedFor, at.Individual, old.Status, old.HomeTeam}
}

// A PolicyOverride replaces parts of a team's rotation policy for one conversation. The zero
// value overrides nothing. Unlike a restriction, it does not get its own cursor, because the set
// of agents that it admits keeps changing.
type PolicyOverride struct {
	AssignTo  uint8          `cbor:"1,keyasint,omitempty"` // 1 + rotation.Policy; 0: the team's
	Strategy  uint8          `cbor:"2,keyasint,omitempty"` // 1 + Strategy; 0: the team's
	FewerThan uint32         `cbor:"3,keyasint,omitempty"` // only agents with fewer open conversations; 0: any
	AnyLoad   bool           `cbor:"4,keyasint,omitempty"` // ignore capacity limits
	Shift     ScheduleHandle `cbor:"5,keyasint,omitempty"` // only agents on a shift of this schedule; 0: any
}

// canonicalText returns the canonical form. Conversations with equal overrides share a queue line.
func (a PolicyOverride) canonicalText() string {
	if a == (PolicyOverride{}) {
		return ""
	}
	return fmt.Sprintf("\x01%d,%d,%d,%t,%d", a.AssignTo, a.Strategy, a.FewerThan, a.AnyLoad, a.Shift)
}

// ApplyTo returns team with the override applied.
func (a PolicyOverride) ApplyTo(team Team) Team {
	if a.AssignTo > 0 {
		team.Rotation.AssignTo = rotation.Policy(a.AssignTo - 1)
	}
	if a.Strategy > 0 {
		team.Rotation.Strategy = Strategy(a.Strategy - 1)
	}
	team.Rotation.IgnoreCapacity = team.Rotation.IgnoreCapacity || a.AnyLoad
	return team
}
