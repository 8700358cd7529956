package store

import "github.com/rondohq/rondo/rotation"

// A Baseline is one part of a baseline. The parts list the groups, inboxes, agents, conversations
// and teams, in that order, each by handle.
type Baseline struct {
	First         bool                   `cbor:"1,keyasint,omitempty" since:"7"`
	Last          bool                   `cbor:"2,keyasint,omitempty" since:"7"`
	Groups        []GroupHandle          `cbor:"3,keyasint,omitempty" since:"7"`
	Inboxes       []InboxHandle          `cbor:"4,keyasint,omitempty" since:"7"`
	Agents        []BaselineAgent        `cbor:"5,keyasint,omitempty" since:"7"`
	Conversations []BaselineConversation `cbor:"6,keyasint,omitempty" since:"7"` // those that are not closed
	Teams         []BaselineTeam         `cbor:"7,keyasint,omitempty" since:"7"`

	WrappingUp []AgentHandle   `cbor:"110,keyasint,omitempty" since:"8"` // of Agents
	Totals     []BaselineTotal `cbor:"111,keyasint,omitempty" since:"8"` // of the members of Teams who have one

	Absences []BaselineAbsence `cbor:"170,keyasint,omitempty" since:"10"` // of Teams
}

// A BaselineAbsence is a member who has missed a turn, or a former member with their counts.
type BaselineAbsence struct {
	_      struct{} `cbor:",toarray"`
	Team   TeamHandle
	LeftMs int64 // 0: still a member
	Member BaselineMember
	Total  MemberTotal
	Skips  uint32
}

// A BaselineTotal holds a member's total, further skips and credited turns.
type BaselineTotal struct {
	_         struct{} `cbor:",toarray"`
	Team      TeamHandle
	Agent     AgentHandle
	FromMs    int64 // as in Total
	Level     uint32
	MoreSkips uint8
	Granted   []uint32 // the Credit.Granted of each of the member's credits in BaselineTeam.Credits
}

// A BaselineAgent is an agent's presence.
type BaselineAgent struct {
	_       struct{} `cbor:",toarray"`
	Agent   AgentHandle
	Status  rotation.Status
	SinceMs int64
}

// A BaselineConversation is the routing state of a conversation.
type BaselineConversation struct {
	_                         struct{} `cbor:",toarray"`
	Conversation              ConversationHandle
	Inbox                     InboxHandle
	Team                      TeamHandle
	Routing                   RoutingInputs
	Assignee, Offered, GaveUp AgentHandle
	Asked, Tried              []AgentHandle
	AgainMs                   int64
}

// A BaselineTeam is the state of a team's rotation.
type BaselineTeam struct {
	_          struct{} `cbor:",toarray"`
	Team       TeamHandle
	Ring       []BaselineMember
	Partial    bool // the state exceeds maxTeamBytes, so rate windows, cursors and credits are left out
	Restricted bool // see recordMemberTurn
	Cursors    []BaselineCursor
	Credits    []BaselineCredit
}

// A BaselineMember is the state of a member; see Member.
type BaselineMember struct {
	_                            struct{} `cbor:",toarray"`
	Agent                        AgentHandle
	Weight                       uint8
	Skips, CouldBefore, Draining bool
	Allowance                    uint32
	AllowanceMs                  int64
	LastTurn                     RecordID
	GivenMs                      []int64
}

// A BaselineCursor is a cursor, or the balances of a shared ring.
type BaselineCursor struct {
	_           struct{} `cbor:",toarray"`
	Inbox       InboxHandle
	Restriction string
	Agent       AgentHandle
	Before      uint32 // the members before the cursor in its ring
	Seated      bool   // the next member is Agent, who has not left or moved
	Slot, Slots uint32 // as in rotation.Slot
	Balances    []Balance
}

// A BaselineCredit is an unspent credit; see TurnCredit.
type BaselineCredit struct {
	_               struct{} `cbor:",toarray"`
	Agent           AgentHandle
	Seq             uint64
	ExpiresMs       int64
	Refund, Offered bool // Offered: the agent's open offer was made on it
	Inbox           InboxHandle
	Restriction     string
}

// BaselineProgress is the position of the baseline being written, and the end of the newest one.
type BaselineProgress struct {
	Stage   uint8  `cbor:"1,keyasint,omitempty" since:"7"` // index into baselineStages
	Next    uint64 `cbor:"2,keyasint,omitempty" since:"7"` // the first handle not yet listed
	EndedMs int64  `cbor:"3,keyasint,omitempty" since:"7"`
	Segment uint64 `cbor:"4,keyasint,omitempty" since:"7"` // of the history, in which it ended
}

// EncodedSize returns len(Encode(item)), reusing the buffer of w.
func (item *BaselineConversation) EncodedSize(w *CodeWriter) int {
	*w = CodeWriter{Bytes: w.Bytes[:0]}
	if writeBaselineConversation(w, item); w.Unsupported {
		return len(Encode(item))
	}
	return len(w.Bytes)
}
