package replay

import (
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/verify"
)

// A teamModel is a reference team, simple enough to be obviously correct. It produces the histories that
// the checks must accept, and decides for the fake cluster.
type teamModel struct {
	team         string
	order        []string
	available    map[string]bool
	cursor       string
	queue        []string
	index        uint64
	decisions    []Decision
	createdIndex uint64         // index at which the team was created
	changes      []verify.Event // presence changes and closings
	finalStates  map[string]*FinalState
	strategyModel
}

func newTeamModel(team string, order []string) *teamModel {
	return &teamModel{team: team, order: order, available: map[string]bool{}, index: 10, createdIndex: 10, finalStates: map[string]*FinalState{}, strategyModel: newStrategyModel()}
}

// drainQueue assigns waiting conversations and records the decisions at the current index.
func (m *teamModel) drainQueue(arrival string) {
	n := 0
	if arrival == "" {
		n = 1 // after the event of the change
	}
	for len(m.queue) > 0 {
		chosen, skipped := m.pickAgent()
		ticket := m.queue[0]
		if chosen == "" {
			break
		}
		m.queue = m.queue[1:]
		m.recordDecision(n, Decision{Conversation: ticket, Kind: m.decisionKind(), Assignee: chosen, ConsumedTurn: true,
			Cursor: Cursor{m.cursor, chosen}, Skipped: skipped, Counts: countSkipReasons(skipped)})
		n++
		m.cursor = chosen
		m.finalStates[ticket].Assignee, m.finalStates[ticket].State = chosen, "assigned"
		m.open[chosen]++
		m.slot = m.peeked
	}
	if arrival != "" && slices.Contains(m.queue, arrival) {
		_, skipped := m.pickAgent()
		m.recordDecision(n, Decision{Conversation: arrival, Kind: "waiting", Cursor: Cursor{m.cursor, m.cursor},
			Skipped: skipped, Counts: countSkipReasons(skipped)})
	}
}

func (m *teamModel) recordDecision(n int, d Decision) {
	d.ID, d.Team = fmt.Sprintf("%d.%d", m.index, n), m.team
	d.Skipped = d.Skipped[:min(len(d.Skipped), 32)] // the rest are only counted
	m.decisions = append(m.decisions, d)
}

func (m *teamModel) pickRoundRobin() (string, []SkippedAgent) {
	skipped := []SkippedAgent{}
	start := slices.Index(m.order, m.cursor) + 1
	for i := range m.order {
		agent := m.order[(start+i)%len(m.order)]
		if why := m.skipReason(agent); why != "" {
			skipped = append(skipped, SkippedAgent{agent, why})
			continue
		}
		return agent, skipped
	}
	return "", skipped
}

func countSkipReasons(skipped []SkippedAgent) map[string]int {
	counts := map[string]int{}
	for _, p := range skipped {
		counts[p.Reason]++
	}
	return counts
}

func (m *teamModel) openTicket(ticket string) {
	m.index++
	m.finalStates[ticket] = &FinalState{Status: "open", State: "waiting"}
	m.queue = append(m.queue, ticket)
	m.drainQueue(ticket)
}

func (m *teamModel) closeTicket(ticket string) {
	m.index++
	m.recordEvent("conversation.closed", verify.Data{Conversation: ticket, Team: m.team, Inbox: m.inbox(), Routing: &verify.Routing{Status: "closed"}})
	end := m.finalStates[ticket]
	if end.Status = "closed"; end.Assignee == "" {
		end.State = ""
	} else {
		m.open[end.Assignee]--
	}
	m.queue = slices.DeleteFunc(m.queue, func(t string) bool { return t == ticket })
	m.drainQueue("")
}

func (m *teamModel) setPresence(agent string, available bool) {
	m.index++
	m.available[agent] = available
	m.recordEvent("agent.presence_changed", verify.Data{Agent: agent, Status: map[bool]string{true: "available", false: "unavailable"}[available]})
	m.drainQueue("")
}

// A historyBuilder writes a history while it drives a model.
type historyBuilder struct {
	*teamModel
	h History
	// indexSlack simulates the imprecision of lost responses. It returns how far a response's index may be
	// beyond that of the request.
	indexSlack func() uint64
	steps      []CompletedStep
}

func newHistoryBuilder(order ...string) *historyBuilder {
	return &historyBuilder{teamModel: newTeamModel("t", order), h: History{Team: "t", Ring: order}, indexSlack: func() uint64 { return 0 }}
}

// recordIndexRange returns the range of indexes between the call of do and its response. Empty entries
// stand for other clients' requests.
func (s *historyBuilder) recordIndexRange(do func()) IndexRange {
	span := IndexRange{After: s.index}
	s.index += s.indexSlack()
	do()
	s.index += s.indexSlack()
	span.By = s.index
	return span
}

func (s *historyBuilder) makeAvailable(agent string)   { s.changePresence(agent, true) }
func (s *historyBuilder) makeUnavailable(agent string) { s.changePresence(agent, false) }

func (s *historyBuilder) changePresence(agent string, available bool) {
	span := s.recordIndexRange(func() { s.setPresence(agent, available) })
	s.h.Presence = append(s.h.Presence, PresenceChange{agent, available, span})
	kind := Unavailable
	if available {
		kind = Available
	}
	s.recordStep(kind, agent, span)
}

func (s *historyBuilder) addArrival(ticket string) {
	t := Ticket{ID: ticket}
	t.Opened = s.recordIndexRange(func() { s.teamModel.openTicket(ticket) })
	last := s.decisions[len(s.decisions)-1]
	t.Response = CreateResponse{last.ID, last.Assignee}
	s.h.Tickets = append(s.h.Tickets, t)
	s.recordStep(Arrive, ticket, t.Opened)
}

func (s *historyBuilder) addClose(ticket string) {
	span := s.recordIndexRange(func() { s.teamModel.closeTicket(ticket) })
	s.recordStep(Close, ticket, span)
	for i := range s.h.Tickets {
		if s.h.Tickets[i].ID == ticket {
			s.h.Tickets[i].Closed = &span
		}
	}
}

// history returns the History built so far. The caller may modify it.
func (s *historyBuilder) history() History {
	h := s.h
	h.Decisions = slices.Clone(s.decisions)
	h.Events = numberEvents(s.events(h.Decisions))
	h.Presence = slices.Clone(h.Presence)
	h.Tickets = slices.Clone(h.Tickets)
	for i := range h.Tickets {
		end := *s.finalStates[h.Tickets[i].ID]
		h.Tickets[i].Final = &end
	}
	return h
}

func (m *teamModel) recordEvent(kind string, data verify.Data) {
	m.changes = append(m.changes, verify.Event{ID: fmt.Sprint(m.index, ".0"), Type: kind, Data: data})
}

// events returns the model's events with these decisions, in no particular order.
func (m *teamModel) events(decisions []Decision) []verify.Event {
	var events []verify.Event
	create := func(kind string, data verify.Data, c verify.Configuration) {
		c.Created, data.Configuration = true, &c
		events = append(events, verify.Event{ID: fmt.Sprint(m.createdIndex, ".", len(events)), Type: kind, Data: data})
	}
	team := verify.TeamConfig{Ring: m.order, Weights: map[string]int{}, AutoAssign: true,
		Rotation: verify.Rotation{Strategy: m.strategy, AssignTo: "available", RespectCapacity: true}}
	for i, agent := range m.order {
		create("agent.changed", verify.Data{Agent: agent}, verify.Configuration{Agent: &verify.AgentConfig{Onboarded: true, Limits: verify.Capacity{Open: m.capacity}}})
		if m.weights != nil {
			team.Weights[agent] = m.weights[i]
		}
	}
	create("team.changed", verify.Data{Team: m.team}, verify.Configuration{Team: &team})
	create("inbox.changed", verify.Data{Inbox: m.inbox()}, verify.Configuration{Inbox: &verify.InboxConfig{}})

	opened := map[string]bool{}
	for _, d := range decisions {
		e := verify.Event{ID: d.ID, Type: "conversation.assigned", Data: verify.Data{Conversation: d.Conversation, Team: m.team, Inbox: m.inbox(),
			Routing: &verify.Routing{Status: "open", State: "assigned"},
			Decision: &verify.Decision{Kind: d.Kind, Assignee: d.Assignee, ConsumedTurn: d.ConsumedTurn,
				CursorBefore: d.Before, CursorAfter: d.After, SkipCounts: d.Counts}}}
		for _, p := range d.Skipped {
			e.Data.Decision.Skipped = append(e.Data.Decision.Skipped, verify.Skip(p))
		}
		if !opened[d.Conversation] {
			e.Type, opened[d.Conversation] = "conversation.opened", true
		}
		if id, _ := verify.ParseEventID(d.ID); d.Kind == kindWaiting {
			e.Data.Routing.State, e.Data.Routing.QueuedAt = stateWaiting, id.Index
		}
		events = append(events, e)
	}
	return append(events, m.changes...)
}

// numberEvents sorts events into a history. Each entry is one command, a minute after the previous one.
func numberEvents(events []verify.Event) (history []*verify.Event) {
	id := func(e verify.Event) verify.EventID {
		id, _ := verify.ParseEventID(e.ID)
		return id
	}
	slices.SortStableFunc(events, func(a, b verify.Event) int { return id(a).Compare(id(b)) })
	for i, e := range events {
		e.Data.Number, e.Data.Seq, e.Time = uint64(i+1), id(e).Index, time.Unix(60*int64(id(e).Index), 0).UTC()
		history = append(history, &e)
	}
	return history
}
