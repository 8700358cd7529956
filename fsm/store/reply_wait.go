package store

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/rondohq/rondo/rotation"
)

// Heard records an incoming message. Message text is never stored.
func (t *Talk) Heard(nowMs int64) {
	if t.Unread < math.MaxUint32 {
		t.Unread++
	}
	t.InboundMs = nowMs
	if t.SinceMs == 0 {
		t.SinceMs, t.Asked, t.AskedBy = nowMs, 0, nil
	}
}

// Said records an outgoing message, which also marks the conversation as read.
func (t *Talk) Said(nowMs int64) {
	t.Unread, t.OutboundMs = 0, nowMs
	t.SinceMs, t.Asked, t.AskedBy = 0, 0, nil
	if t.InboundMs != 0 && t.FirstReplyMs == 0 {
		t.FirstReplyMs = nowMs
	}
}

// An agent who replies to an unassigned conversation becomes its assignee, as if they had
// claimed it. An agent who reopens a closed conversation can take it in the same way.

// ReplyGoesTo selects who receives the reply to an outbound conversation that has no reply
// target.
type ReplyGoesTo uint8

const (
	ReplyToInbox  ReplyGoesTo = iota // routed like any conversation of the inbox
	ReplyToWriter                    // the agent who wrote first, if eligible
)

// RepliesGoTo holds the API names of the values, indexed by their stored numbers.
var RepliesGoTo = []string{"inbox", "writer"}

func (r ReplyGoesTo) String() string { return enumName(RepliesGoTo, int(r)) }

// Answering holds an inbox's settings for agents who reply or write first.
type Answering struct {
	OnlyAnswers bool        `cbor:"30,keyasint,omitempty" since:"3"` // answering_takes is off
	ReplyGoesTo ReplyGoesTo `cbor:"31,keyasint,omitempty" since:"3"`
}

// An Awaited is a help desk conversation whose customer has no open conversation in the cluster
// yet. There is one row per customer address.
type Awaited struct {
	Customer  KeyHash         `cbor:"1,keyasint"` // hash of the address, so that the row does not reveal it
	Connector ConnectorHandle `cbor:"2,keyasint"`
	Remote    string          `cbor:"3,keyasint"`
	URL       string          `cbor:"4,keyasint,omitempty"`
	UntilMs   int64           `cbor:"5,keyasint"`
}

// Timer returns the Timer.Ref of the row's expiry timer.
func (a Awaited) Timer() uint64 { return binary.BigEndian.Uint64(a.Customer[:8]) }

// AwaitedTickets is the table of Awaited rows.
type AwaitedTickets struct{ Table[KeyHash, Awaited] }

func newAwaitedTickets() AwaitedTickets {
	return AwaitedTickets{newTable[Awaited](hashKeys.keyPacking)}
}

func (t AwaitedTickets) clone() AwaitedTickets { return AwaitedTickets{cloneTable(t.Table)} }

// Put stores row under its customer.
func (t AwaitedTickets) Put(row Awaited) { t.set(row.Customer, &row) }

// OpenOf returns the contact's newest unclosed conversation, preferring the given inbox.
func (t Conversations) OpenOf(contact ContactHandle, inbox InboxHandle) (Conversation, bool) {
	if own, found := t.LatestOf(contact, inbox); found && own.Status != StatusClosed {
		return own, true
	}
	var newest Conversation
	for key := range t.Live.From(ContactInboxKey{Contact: contact}) {
		if key.Contact != contact {
			break
		}
		if row, _ := t.Get(key.Handle); !row.Lead && row.Handle > newest.Handle {
			newest = row
		}
	}
	return newest, newest.Handle != 0
}

// ReplyWait tracks how long a customer has waited for a reply. The wait starts at the first
// unanswered message and ends with a reply. After that, Asked and the timer track the customer's
// silence instead.
type ReplyWait struct {
	SinceMs int64  `cbor:"5,keyasint,omitempty"` // 0: no unanswered message
	Asked   uint32 `cbor:"6,keyasint,omitempty"` // longest wait, in seconds, that rules have been triggered for
	DueMs   int64  `cbor:"7,keyasint,omitempty"` // of the timer; 0: none is set

	AskedBy []AskedBy `cbor:"8,keyasint,omitempty" since:"3"` // like Asked, for rules that count by a schedule; copy on write
}

// An AskedBy is the longest wait that has triggered rules counting by Clock.
type AskedBy struct {
	_       struct{} `cbor:",toarray"`
	Clock   ScheduleHandle
	Seconds uint32
}

// A ReplyDeadline is the time at which a wait reaches a rule's threshold.
type ReplyDeadline struct {
	Clock   ScheduleHandle
	Seconds uint32
	DueMs   int64
}

// WaitTriggers are the triggers that fire when one side has not written for some time.
var WaitTriggers = []string{OnNoReply, OnCustomerSilent}

// WaitOf returns the trigger for the side that is due to write, and since when. sinceMs is 0 if there
// are no messages. A new assignment restarts the customer's silence.
func WaitOf(c *Conversation) (on string, sinceMs int64) {
	if c.Talk.SinceMs != 0 || c.Talk.OutboundMs == 0 {
		return OnNoReply, c.Talk.SinceMs
	}
	return OnCustomerSilent, max(c.Talk.OutboundMs, c.Assignment.SinceMs)
}

// AskedOn returns the longest wait that has triggered rules counting by clock.
func (p *ReplyWait) AskedOn(clock ScheduleHandle) uint32 {
	if clock == 0 {
		return p.Asked
	}
	for _, by := range p.AskedBy {
		if by.Clock == clock {
			return by.Seconds
		}
	}
	return 0
}

// Ask records that rules were triggered for a deadline.
func (p *ReplyWait) Ask(end ReplyDeadline) {
	if end.Clock == 0 {
		p.Asked = end.Seconds
		return
	}
	p.AskedBy = slices.DeleteFunc(slices.Clone(p.AskedBy), func(by AskedBy) bool { return by.Clock == end.Clock })
	p.AskedBy = append(p.AskedBy, AskedBy{Clock: end.Clock, Seconds: end.Seconds})
}

// A Response is the state of a customer's latest wait for a response. The first is tracked even
// without a target, because a transfer or a new target can give the wait a deadline.
type Response struct {
	SinceMs  int64 `cbor:"1,keyasint,omitempty"` // 0: the clock has not started
	DueMs    int64 `cbor:"2,keyasint,omitempty"` // the last millisecond that is in time; 0: no target applies
	EndedMs  int64 `cbor:"3,keyasint,omitempty"` // when it was answered, or closed after a breach
	Breached bool  `cbor:"4,keyasint,omitempty"` // DueMs no longer changes
	Owed     bool  `cbor:"5,keyasint,omitempty"` // the clock starts once the conversation is neither pending nor closed

	// Quiet is set if a change of settings moved the deadline into the past. The breach then
	// notifies no one, because it may be one of thousands.
	Quiet bool `cbor:"6,keyasint,omitempty"`

	Later bool `cbor:"184,keyasint,omitempty" since:"10"` // the wait is for a reply after the first
}

// Waits reports whether the response is still awaited.
func (r Response) Waits() bool { return r.SinceMs != 0 && r.EndedMs == 0 }

// Running reports whether the customer is waiting and the deadline has not been breached.
func (r Response) Running() bool { return r.Waits() && r.DueMs != 0 && !r.Breached }

// Overdue reports whether the customer is still waiting after a breach.
func (r Response) Overdue() bool { return r.Waits() && r.Breached }

// notifyBreach notifies the assignee of a breach or, if no person has the conversation, the team's
// supervisors.
func (n *noticeBuilder) notifyBreach(about *Conversation) {
	if about.Response.Quiet {
		return
	}
	if assignee, _ := n.state.Agents.Get(n.rec.Agent); assignee.Handle != 0 && assignee.Kind != Bot {
		n.add(assignee.Handle, NoticeBreached)
		return
	}
	inbox, _ := n.state.Inboxes.Get(about.Inbox)
	n.notifySupervisors(n.rec.Team, NoticeBreached, &inbox)
}

// A ServiceLevel is the target of a team or inbox. The zero value means that there is none.
type ServiceLevel struct {
	Percent  uint8          `cbor:"1,keyasint,omitempty"`
	WithinMs int64          `cbor:"2,keyasint,omitempty"`
	Clock    ScheduleHandle `cbor:"3,keyasint,omitempty"` // see ClockOfInbox

	ByPriority   []PriorityTarget `cbor:"183,keyasint,omitempty" since:"10"` // lowest priority first; never modified in place
	NextWithinMs int64            `cbor:"184,keyasint,omitempty" since:"10"` // for later replies; 0: they have no target
}

// A PriorityTarget replaces the times of a ServiceLevel from a priority upwards.
type PriorityTarget struct {
	Priority     uint8 `cbor:"1,keyasint,omitempty"`
	WithinMs     int64 `cbor:"2,keyasint,omitempty"`
	NextWithinMs int64 `cbor:"3,keyasint,omitempty"` // 0: as for lower priorities
}

// AllowedMs returns the time allowed for the first or a later reply, or 0 if there is no target.
func (t PriorityTarget) AllowedMs(later bool) int64 {
	if later {
		return t.NextWithinMs
	}
	return t.WithinMs
}

// SameDeadlines reports whether both targets give every wait the same deadline.
func (l ServiceLevel) SameDeadlines(other ServiceLevel) bool {
	return l.WithinMs == other.WithinMs && l.NextWithinMs == other.NextWithinMs && l.Clock == other.Clock && slices.Equal(l.ByPriority, other.ByPriority)
}

// At returns the times that apply to a priority. Its Priority is 0 if no entry of ByPriority does.
func (l ServiceLevel) At(priority uint8) PriorityTarget {
	times := PriorityTarget{WithinMs: l.WithinMs, NextWithinMs: l.NextWithinMs}
	for _, target := range l.ByPriority {
		if target.Priority <= priority {
			times = PriorityTarget{target.Priority, target.WithinMs, cmp.Or(target.NextWithinMs, times.NextWithinMs)}
		}
	}
	return times
}

// IsAttended reports whether any member of the team is at work.
func IsAttended(s *State, team TeamHandle) bool {
	for seat := range s.Members.Ring(team).After(rotation.Key{}) {
		switch seat.Verdict {
		case rotation.Away, rotation.InBreak, rotation.Unavailable, rotation.NotOnboarded, rotation.Suspended:
		default:
			return true
		}
	}
	return false
}
