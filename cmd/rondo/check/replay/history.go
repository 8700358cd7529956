package replay

import (
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/check/verify"
)

// A History is the input of the checks: the requests as the client saw them, and the decisions
// that the cluster reports.
type History struct {
	Team      string
	Events    []*verify.Event  // since the replay began
	NoEvents  string           // why the cluster did not provide the events; empty if it did
	Ring      []string         // agents in turn order; all start unavailable
	Presence  []PresenceChange // in order; each completed before the next was sent
	Tickets   []Ticket
	Decisions []Decision // the team's decisions, as the cluster lists them
}

// An IndexRange bounds the Raft index at which a request took effect: After < index <= By. After is the
// highest index seen in any response when the request was sent, and By is the index in its own
// response. The response to a retry may carry a later index than the original request.
type IndexRange struct{ After, By uint64 }

func (s IndexRange) isPossiblyBefore(index uint64) bool  { return s.After < index }
func (s IndexRange) isCertainlyBefore(index uint64) bool { return s.By < index }

// A PresenceChange made an agent available or unavailable. No other presence change or arrival
// was in flight at the same time.
type PresenceChange struct {
	Agent     string
	Available bool
	IndexRange
}

// A Ticket is one replayed conversation, as the client saw it.
type Ticket struct {
	ID       string
	Opened   IndexRange
	Closed   *IndexRange    // nil: never closed
	Response CreateResponse // from the response to its creation
	Final    *FinalState    // nil if the cluster cannot find it
}

// A CreateResponse is the decision returned when a conversation was created.
type CreateResponse struct{ Decision, Assignee string }

// A FinalState is the state of a conversation after the replay.
type FinalState struct{ Status, Assignee, State string }

// A Decision is an item of GET /v1/decisions.
type Decision struct {
	ID           string         `json:"id"`
	Conversation string         `json:"conversation"`
	Kind         string         `json:"kind"`
	Team         string         `json:"team"`
	Assignee     string         `json:"assignee"`
	ConsumedTurn bool           `json:"consumed_turn"`
	Cursor                      // before and after
	Skipped      []SkippedAgent `json:"passed_over"`
	Counts       map[string]int `json:"passed_over_counts"`
}

// A Cursor names the agent who took the last turn, before and after a decision. It is empty
// before the ring's first turn.
type Cursor struct {
	Before string `json:"cursor_before"`
	After  string `json:"cursor_after"`
}

// A SkippedAgent is a skipped agent and the skip reason.
type SkippedAgent struct {
	Agent  string `json:"agent"`
	Reason string `json:"reason"`
}

// A decisionPosition is a decision's position in the total order: INDEX.N.
type decisionPosition struct{ index, n uint64 }

func (p decisionPosition) before(other decisionPosition) bool {
	return p.index < other.index || p.index == other.index && p.n < other.n
}

func parseDecisionPosition(id string) (decisionPosition, bool) {
	index, n, ok := strings.Cut(id, ".")
	if !ok {
		return decisionPosition{}, false
	}
	i, err := strconv.ParseUint(index, 10, 64)
	if err != nil {
		return decisionPosition{}, false
	}
	j, err := strconv.ParseUint(n, 10, 64)
	return decisionPosition{i, j}, err == nil
}
