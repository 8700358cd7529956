package cluster

import (
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// What the clients of a simulation do and see.
const (
	opOpen     = "open"
	opClaim    = "claim"
	opClose    = "close"
	opRequeue  = "requeue"
	opPresence = "presence"
	opRead     = "read"  // through a fence: linearizable
	opStale    = "stale" // with min_index
)

// How a call ended, as far as the client knows.
const (
	endDone    = "done"
	endUnknown = "unknown" // and was never asked about again: it may have happened at any time since
	endNever   = "never"   // the cluster said that it had not happened and would not
)

// A clientOp is one call of a client, as the client saw it. Conversations are known by
// a number that the client gave them, in an attribute, so that a conversation that
// nobody was told of can be told from one that was made twice.
type clientOp struct {
	Client    int
	Kind      string
	Team      int
	Label     int // of the conversation
	Agent     int // of the team
	Available bool
	Key       string

	End          string
	Call, Return int64  // nanoseconds of virtual time
	Seq          uint64 // of the item, or of the view
	Refused      store.RejectionReason
	Holder       string             // who has it, in a refusal
	Decision     store.RecordID     // of what was decided
	Assignee     int                // in that decision; nobody: -1
	View         *observedTeamState `json:",omitempty"` // that a read has seen
	Outcomes     []store.RecordID   `json:",omitempty"`

	rank int // in the order of the log, if it is known; see place
}

const nobody = -1

// An observedTeamState is all that can be seen of a team, as text: who is available ('+' or
// '-' each), who took the last turn, the labels that wait (one rune each), and
// what became of each conversation ('.' none; 'a' open and waiting, 'b' open and
// with the first agent, ...; capitals when it is closed).
type observedTeamState struct {
	Available string
	Last      int
	Queue     string
	Fates     string
}

const (
	firstLabelRune = 0x100 // beyond what JSON escapes
	stateNone      = '.'
	stateWaiting   = 'a'
	stateClosed    = 'A'
)

func encodeConversationState(assignee int, closed bool) byte {
	if closed {
		return byte(stateClosed + assignee + 1)
	}
	return byte(stateWaiting + assignee + 1)
}

// conversationLabel reads the client's number off a conversation.
func conversationLabel(c store.Conversation) int {
	for _, a := range c.Attributes {
		if label, err := strconv.Atoi(a.Value); err == nil && a.Name == "label" {
			return label
		}
	}
	return -1
}

func teamID(team int) store.TeamID   { return store.TeamID(fmt.Sprintf("team%d", team)) }
func inboxID(team int) store.InboxID { return store.InboxID(fmt.Sprintf("inbox%d", team)) }

// agentIndex is an agent's place in its team.
func agentIndex(s *store.State, h store.AgentHandle) int {
	if h == 0 {
		return nobody
	}
	a, _ := s.Agents.Get(h)
	number, err := strconv.Atoi(strings.TrimPrefix(string(a.ID), "a"))
	if err != nil {
		return nobody
	}
	return number % simAgents
}

// observedTeamStateOf is what a client would put together from the API.
func observedTeamStateOf(s *store.State, team int) *observedTeamState {
	row, _ := s.Teams.ByID(teamID(team))
	inbox, _ := s.Inboxes.ByID(inboxID(team))
	v := &observedTeamState{Last: nobody}
	for i := range simAgents {
		mark := "-"
		if a, _ := s.Agents.ByID(agentID(team*simAgents + i)); a.Presence.Status == rotation.StatusAvailable {
			mark = "+"
		}
		v.Available += mark
	}
	for cursor := range s.Cursors.OfTeam(row.Handle) {
		v.Last = agentIndex(s, cursor.Agent)
	}
	for c := range s.Conversations.Queue(row.Handle) {
		v.Queue += string(rune(firstLabelRune + conversationLabel(c)))
	}
	var fates []byte
	for c := range s.Conversations.All() {
		label := conversationLabel(c)
		if c.Inbox != inbox.Handle || label < 0 {
			continue
		}
		for len(fates) <= label {
			fates = append(fates, stateNone)
		}
		fates[label] = encodeConversationState(agentIndex(s, c.Assignment.Assignee), c.Status == store.StatusClosed)
	}
	v.Fates = string(fates)
	return v
}

// A clientHistory is what all clients saw.
type clientHistory struct {
	mu         sync.Mutex
	ops        []*clientOp
	labels     [simTeams]int                 // given so far
	known      [simTeams][]knownConversation // conversations that were acknowledged
	watched    map[int][]watchedRecord       // what each watcher saw, in order
	violations []string                      // seen at once
	unknown    int                           // answers that said so
	settled    int                           // calls that said unknown and were told in the end
	retries    int                           // calls that were asked twice and answered alike
	batches    []sentBatch
	byFault    map[string]int
}

// A knownConversation is a conversation that a client may act on.
type knownConversation struct {
	label int
	id    store.ConversationID
}

// A watchedRecord is what a watcher keeps of a record.
type watchedRecord struct {
	ID    store.RecordID
	Seq   uint64
	Event string
}

func newClientHistory() *clientHistory {
	return &clientHistory{watched: map[int][]watchedRecord{}, byFault: map[string]int{}}
}

func (h *clientHistory) withLock(f func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	f()
}

func (h *clientHistory) addViolation(format string, args ...any) {
	h.withLock(func() { h.violations = append(h.violations, fmt.Sprintf(format, args...)) })
}

// newLabel numbers the next conversation of a team.
func (h *clientHistory) newLabel(team int) (label int) {
	h.withLock(func() {
		label = h.labels[team]
		h.labels[team]++
	})
	return label
}

// recentConversation returns one of the conversations that were acknowledged last.
func (h *clientHistory) recentConversation(team, back int) (c knownConversation, ok bool) {
	h.withLock(func() {
		if n := len(h.known[team]); n > 0 {
			c, ok = h.known[team][max(0, n-1-back)], true
		}
	})
	return c, ok
}

// countOps returns how many ops of a kind ended so; "" is any.
func (h *clientHistory) countOps(kind, end string) (n int) {
	for _, o := range h.ops {
		if (kind == "" || o.Kind == kind) && (end == "" || o.End == end) {
			n++
		}
	}
	return n
}
