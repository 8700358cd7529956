package cluster

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/anishathalye/porcupine"

	"github.com/rondohq/rondo/fsm/store"
)

// linearizabilityTimeout limits the check of one team's history, which normally takes milliseconds. A history that
// cannot be checked in time fails.
const linearizabilityTimeout = time.Minute

// A modelState models one team: the available agents, the last turn, the queue, and the Seq of the newest
// item known to be applied. It shares no code with fsm or rotation.
type modelState struct {
	observedTeamState
	Seq  uint64
	Rank int // rank of the newest applied change, if the order is known

	Opened string // the labels in the order of opening, which is that of the queue
}

// rotationModel is the sequential specification of the responses. A request with an unknown outcome is valid
// in any way it may have taken effect.
var rotationModel = porcupine.Model{
	Init: func() any {
		return modelState{observedTeamState: observedTeamState{Available: strings.Repeat("+", simAgents), Last: nobody}}
	},
	Step:              func(state, input, _ any) (bool, any) { return state.(modelState).step(input.(*clientOp)) },
	Hash:              func(state any) uint64 { return state.(modelState).Seq },
	DescribeOperation: func(input, _ any) string { return fmt.Sprintf("%+v", *input.(*clientOp)) },
}

// checkLinearizable checks the requests that concern one team. final is the end state, which is treated as a
// read after all other operations.
func checkLinearizable(ops []*clientOp, team int, final *observedTeamState) error {
	last := int64(0)
	for _, o := range ops {
		last = max(last, o.Return, o.Call)
	}
	var list []porcupine.Operation
	for _, o := range ops {
		if o.Team != team || o.End == endNever {
			continue
		}
		until := o.Return
		if o.End == endUnknown {
			until = math.MaxInt64
		}
		list = append(list, porcupine.Operation{ClientId: o.Client, Input: o, Call: o.Call, Return: until})
	}
	if err := checkRealTimeOrder(list); err != nil {
		return fmt.Errorf("team %d: no order of its %d calls explains what the clients saw: %w", team, len(list), err)
	}
	if final != nil {
		read := &clientOp{Kind: opRead, Team: team, End: endDone, Seq: math.MaxUint64, View: final}
		list = append(list, porcupine.Operation{Input: read, Call: last + 1, Return: last + 2})
	}
	switch porcupine.CheckOperationsTimeout(rotationModel, list, linearizabilityTimeout) {
	case porcupine.Ok:
		return nil
	case porcupine.Unknown:
		return fmt.Errorf("team %d: %d calls could not be judged in %s", team, len(list), linearizabilityTimeout)
	default:
		return fmt.Errorf("team %d: no order of its %d calls explains what the clients saw", team, len(list))
	}
}

// checkRealTimeOrder finds a request that began after another had returned, but precedes it in the log's
// order. The model rejects that too, but only after trying every order of the concurrent reads.
func checkRealTimeOrder(list []porcupine.Operation) error {
	position := func(o *clientOp) int {
		if o.Kind == opRead || o.Kind == opStale {
			return 2*o.rank - 1 // before the change of the same rank
		}
		return 2 * o.rank
	}
	for _, earlier := range list {
		for _, later := range list {
			a, b := earlier.Input.(*clientOp), later.Input.(*clientOp)
			if earlier.Return < later.Call && b.rank > 0 && position(b) < position(a) {
				return fmt.Errorf("%s at seq %d began after %s at seq %d had returned", b.Kind, b.Seq, a.Kind, a.Seq)
			}
		}
	}
	return nil
}

// resolveUnknownOps gives each request with an unknown outcome its position in the log, which is the same on
// all nodes, and drops those that are not in the log. The checker then tries only the log's order. Otherwise
// each of about a hundred requests that were resolved late or never could have taken effect at any time, and
// the search finds no order in minutes.
func resolveUnknownOps(log replayedLog, ops []*clientOp) []*clientOp {
	if log.broken {
		return ops // reported separately
	}
	at := map[string]uint64{}
	for _, it := range log.items {
		if at[it.key] == 0 {
			at[it.key] = it.Seq
		}
	}
	var placed []*clientOp
	for _, o := range ops {
		if o.End == endUnknown {
			known := *o
			if known.Seq = at[string(clientKey(o.Key).Bytes())]; known.Seq == 0 {
				continue
			}
			o = &known
		}
		if o.End != endNever {
			placed = append(placed, o)
		}
	}
	return rankByLogOrder(placed)
}

// rankByLogOrder numbers each team's requests in log order: a change follows the previous change, and a read
// follows every change in its view.
func rankByLogOrder(ops []*clientOp) []*clientOp {
	changes := map[int][]uint64{} // Seqs by team
	for _, o := range ops {
		if o.Kind != opRead && o.Kind != opStale {
			changes[o.Team] = append(changes[o.Team], o.Seq)
		}
	}
	for _, list := range changes {
		slices.Sort(list)
	}
	ranked := make([]*clientOp, 0, len(ops))
	for _, o := range ops {
		before, found := slices.BinarySearch(changes[o.Team], o.Seq)
		if found && (o.Kind == opRead || o.Kind == opStale) {
			before++
		}
		known := *o
		known.rank = before + 1
		ranked = append(ranked, &known)
	}
	return ranked
}

func (m modelState) step(o *clientOp) (bool, modelState) {
	reads := o.Kind == opRead || o.Kind == opStale
	if o.rank > 0 {
		if o.rank != m.Rank+1 {
			return false, m
		}
		if !reads {
			m.Rank = o.rank
		}
	}
	if o.End == endDone || o.Seq > 0 {
		if o.Seq < m.Seq || o.Seq == m.Seq && !reads {
			return false, m
		}
		m.Seq = o.Seq
	}
	if reads {
		return *o.View == m.observedTeamState, m
	}
	var rejected store.RejectionReason
	assignee, holder := nobody, ""
	switch o.Kind {
	case opOpen:
		if m.conversationState(o.Label) != stateNone {
			return false, m
		}
		m.Opened += string(rune(firstLabelRune + o.Label))
		assignee = m.enqueue(o.Label)
	case opPresence:
		m.Available = m.Available[:o.Agent] + map[bool]string{true: "+", false: "-"}[o.Available] + m.Available[o.Agent+1:]
		for m.Queue != "" && m.nextAgent() != nobody {
			r, size := utf8.DecodeRuneInString(m.Queue)
			m.Queue = m.Queue[size:]
			m.assignNextTurn(int(r) - firstLabelRune)
		}
	default:
		f := m.conversationState(o.Label)
		if f == stateNone {
			return false, m
		}
		rejected, holder, assignee = m.applyConversationOp(o, f)
	}
	if o.End != endDone {
		return true, m
	}
	decides := rejected == "" && (o.Kind == opOpen || o.Kind == opRequeue)
	return o.Rejected == rejected && (holder == "" || o.Holder == holder) && (!decides || o.Assignee == assignee), m
}

// applyConversationOp applies a claim, close or requeue of an existing conversation.
func (m *modelState) applyConversationOp(o *clientOp, f byte) (rejected store.RejectionReason, holder string, assignee int) {
	closed := f < stateWaiting
	waits, has := f == stateWaiting, int(f)-stateWaiting-1
	switch {
	case closed && o.Kind == opClose:
		return store.AlreadyClosed, "", nobody
	case closed:
		return store.ConversationClosed, "", nobody
	case o.Kind == opClaim && !waits && has != o.Agent:
		return store.AlreadyAssigned, string(agentID(o.Team*simAgents + has)), nobody
	case o.Kind == opRequeue && waits:
		return store.AlreadyWaiting, "", nobody
	}
	if waits {
		m.Queue = strings.ReplaceAll(m.Queue, string(rune(firstLabelRune+o.Label)), "")
	}
	switch o.Kind {
	case opClaim:
		m.setConversationState(o.Label, encodeConversationState(o.Agent, false))
	case opClose:
		m.setConversationState(o.Label, encodeConversationState(has, true))
	case opRequeue:
		if m.nextAgent() == has {
			m.Last = has // skipped, unless the ring comes round to the agent again
		}
		return "", "", m.enqueue(o.Label)
	}
	return "", "", nobody
}

// enqueue assigns a conversation to the next agent, or queues it.
func (m *modelState) enqueue(label int) (assignee int) {
	if m.Queue == "" && m.nextAgent() != nobody {
		return m.assignNextTurn(label)
	}
	queue := append([]rune(m.Queue), rune(firstLabelRune+label))
	slices.SortFunc(queue, func(a, b rune) int { return strings.IndexRune(m.Opened, a) - strings.IndexRune(m.Opened, b) })
	m.Queue = string(queue)
	m.setConversationState(label, stateWaiting)
	return nobody
}

func (m *modelState) assignNextTurn(label int) (assignee int) {
	m.Last = m.nextAgent()
	m.setConversationState(label, encodeConversationState(m.Last, false))
	return m.Last
}

// nextAgent returns the agent whose turn it is.
func (m *modelState) nextAgent() int {
	for i := range simAgents {
		if at := (m.Last + 1 + i) % simAgents; m.Available[at] == '+' {
			return at
		}
	}
	return nobody
}

func (m *modelState) conversationState(label int) byte {
	if label >= len(m.ConversationStates) {
		return stateNone
	}
	return m.ConversationStates[label]
}

func (m *modelState) setConversationState(label int, f byte) {
	states := []byte(m.ConversationStates)
	for len(states) <= label {
		states = append(states, stateNone)
	}
	states[label] = f
	m.ConversationStates = string(states)
}

// TestModelRejectsInvalidHistories gives the model histories that each contain one error.
func TestModelRejectsInvalidHistories(t *testing.T) {
	full := strings.Repeat("+", simAgents)
	open := func(label, assignee int, seq uint64, invokedAt, back int64) *clientOp {
		return &clientOp{Kind: opOpen, Label: label, End: endDone, Seq: seq, Call: invokedAt, Return: back, Assignee: assignee}
	}
	read := func(states string, last int, seq uint64, invokedAt, back int64) *clientOp {
		return &clientOp{Kind: opRead, End: endDone, Seq: seq, Call: invokedAt, Return: back,
			View: &observedTeamState{Available: full, Last: last, ConversationStates: states}}
	}
	unknown := &clientOp{Kind: opOpen, Label: 1, End: endUnknown, Call: 30}
	for name, test := range map[string]struct {
		ops   []*clientOp
		right bool
	}{
		"in turn":                             {[]*clientOp{open(0, 0, 1, 1, 2), open(1, 1, 2, 3, 4)}, true},
		"a turn skipped":                      {[]*clientOp{open(0, 0, 1, 1, 2), open(1, 2, 2, 3, 4)}, false},
		"against real time":                   {[]*clientOp{open(0, 1, 2, 1, 2), open(1, 0, 1, 3, 4)}, false},
		"concurrent":                          {[]*clientOp{open(0, 1, 2, 1, 9), open(1, 0, 1, 3, 4)}, true},
		"a read of it":                        {[]*clientOp{open(0, 0, 1, 1, 2), read("b", 0, 1, 3, 4)}, true},
		"a stale read":                        {[]*clientOp{open(0, 0, 1, 1, 2), read("", nobody, 0, 3, 4)}, false},
		"unknown and seen":                    {[]*clientOp{open(0, 0, 1, 1, 2), unknown, read("bc", 1, 5, 33, 34)}, true},
		"unknown and not seen":                {[]*clientOp{open(0, 0, 1, 1, 2), unknown, read("b", 0, 5, 33, 34)}, true},
		"unknown, seen and gone":              {[]*clientOp{open(0, 0, 1, 1, 2), unknown, read("bc", 1, 5, 33, 34), read("b", 0, 6, 35, 36)}, false},
		"seen before it was asked for":        {[]*clientOp{open(0, 0, 1, 1, 2), read("bc", 1, 5, 3, 4), unknown}, false},
		"an acknowledged one that is missing": {[]*clientOp{open(0, 0, 1, 1, 2), open(1, 1, 2, 3, 4), read("b", 0, 9, 33, 34)}, false},
	} {
		if err := checkLinearizable(test.ops, 0, nil); (err == nil) != test.right {
			t.Errorf("%s: %v", name, err)
		}
	}
}
