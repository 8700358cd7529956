package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/rotation"
)

// A baseline copies the state of routing into the event history, so that `rondo verify` can check
// later decisions without the events before it. One is written when a cluster reaches feature level
// 7, and again often enough that retention leaves several.
//
// A baseline is written in parts of bounded size, and commands run in between. Each part is true at
// its own place in the history, and a reader follows later changes through the ordinary events.
//
// Invariant: a baseline holds handles and routing inputs, and no contact, name or free text. The
// configuration is that of the revisions in force, which are kept as long as the record.

// baselinesRetained is the number of baselines per retention period or size limit. Decisions are
// checkable from the oldest retained one.
const baselinesRetained = 8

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
	Routing                   Routing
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
	Restricted bool // see noteTurn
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

// A BaselineCredit is an unspent credit; see Credit.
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

var baselineChore = Chore{Kind: ChoreBaseline}

// beginBaseline starts a baseline.
func beginBaseline(tx *Tx) {
	tx.Baseline = BaselineProgress{}
	baselineChore.begin(tx)
}

// renewBaseline starts a baseline if one is due, and writes its first part ahead of the entry's
// commands. Only entries with commands call it, so that an idle cluster's history can expire.
func renewBaseline(tx *Tx) {
	if tx.Semantics >= 7 && baselineDue(tx.State) && tx.Chores.find(baselineChore.key()) == nil {
		beginBaseline(tx)
		continueBaseline(tx, baselineChore)
	}
}

// baselineDue reports whether the history has aged or grown by its share since the newest baseline,
// or since the cluster was created.
func baselineDue(s *State) bool {
	last, lifeMs := s.Baseline, int64(s.Settings.History.Days)*dayMs
	if last.EndedMs == 0 && !s.Forgotten.Any() {
		last.EndedMs = s.Records.kept(0).firstMs
	}
	segments := cmp.Or(s.Settings.RecordBytes, DefaultRecordBytes) / SegmentBytes / baselinesRetained
	return lifeMs != 0 && s.NowMs-last.EndedMs >= lifeMs/baselinesRetained || newestSegment(s)-last.Segment > segments
}

func newestSegment(s *State) uint64 { return s.Forgotten.Segments + uint64(len(s.Records.full)) }
