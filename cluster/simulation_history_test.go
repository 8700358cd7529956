package cluster

import (
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// The operations of simulated clients.
const (
	opOpen     = "open"
	opClaim    = "claim"
	opClose    = "close"
	opRequeue  = "requeue"
	opPresence = "presence"
	opRead     = "read"  // through a fence: linearizable
	opStale    = "stale" // with min_index
)

// How a request ended, as far as the client knows.
const (
	endDone    = "done"
	endUnknown = "unknown" // never retried, so it may have taken effect at any later time
	endNever   = "never"   // the cluster reported that it did not and will not take effect
)

// A clientOp is one request as its client saw it. The client labels each conversation with a number in an
// attribute, so that a conversation that was never acknowledged can be distinguished from a duplicate.
type clientOp struct {
	Client    int
	Kind      string
	Team      int
	Label     int // identifies the conversation
	Agent     int // index within the team
	Available bool
	Key       string

	End          string
	Call, Return int64  // nanoseconds of virtual time
	Seq          uint64 // of the item, or of the view
	Rejected     store.RejectionReason
	Holder       string             // the current assignee, in a rejection
	Decision     store.RecordID     // the resulting decision
	Assignee     int                // in that decision; -1 if unassigned
	View         *observedTeamState `json:",omitempty"` // what a read returned
	Outcomes     []store.RecordID   `json:",omitempty"`

	rank int // position in log order, if known; see rankByLogOrder
}

const nobody = -1

// An observedTeamState is a team's visible state as text: each agent's availability ('+' or '-'), who took
// the last turn, the queued labels (one rune each), and each conversation's state ('.' does not exist, 'a'
// open and queued, 'b' open and assigned to the first agent, and so on; upper case if closed).
type observedTeamState struct {
	Available          string
	Last               int
	Queue              string
	ConversationStates string
}

const (
	firstLabelRune = 0x100 // above the characters that JSON escapes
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

// conversationLabel returns the label that the client gave a conversation.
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

// agentIndex returns an agent's index within the team.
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

// observedTeamStateOf returns the view that a client would assemble from the API.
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
	var states []byte
	for c := range s.Conversations.All() {
		label := conversationLabel(c)
		if c.Inbox != inbox.Handle || label < 0 {
			continue
		}
		for len(states) <= label {
			states = append(states, stateNone)
		}
		states[label] = encodeConversationState(agentIndex(s, c.Assignment.Assignee), c.Status == store.StatusClosed)
	}
	v.ConversationStates = string(states)
	return v
}

// A clientHistory is what all clients saw.
type clientHistory struct {
	mu         sync.Mutex
	ops        []*clientOp
	labels     [simTeams]int                 // labels used so far
	known      [simTeams][]knownConversation // conversations that were acknowledged
	watched    map[int][]watchedRecord       // what each watcher saw, in order
	violations []string                      // detected during the run
	unknown    int                           // responses with an unknown outcome
	settled    int                           // requests whose unknown outcome was resolved later
	retries    int                           // requests that were sent twice and got the same response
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

// newLabel returns the label for a team's next conversation.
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

// countOps counts the operations with the given kind and end. "" matches any.
func (h *clientHistory) countOps(kind, end string) (n int) {
	for _, o := range h.ops {
		if (kind == "" || o.Kind == kind) && (end == "" || o.End == end) {
			n++
		}
	}
	return n
}
