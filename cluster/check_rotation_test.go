package cluster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A ringModel recomputes one team's turns from the records alone, by the plainly stated rules: agents are
// ordered by name, and the turn goes to the next available agent after the last one, wrapping around. If no
// agent is available, conversations are queued and served oldest first, before any new one. A requeued conversation
// keeps its age, except for the agent who lost it, who first takes those that were already waiting. The model shares
// no code with fsm or rotation. It ignores the drain allowance, which these teams do not have.
type ringModel struct {
	available []bool
	last      int // agent who took the last turn; initially nobody
	queue     []store.ConversationHandle
	openedSeq map[store.ConversationHandle]uint64
	queuedSeq map[store.ConversationHandle]uint64
	closed    map[store.ConversationHandle]bool
	holders   map[store.ConversationHandle]int // the latest assignee
	counts    ringModelCounts
}

type ringModelCounts struct{ turns, waits, served, passed, claims int }

func (c ringModelCounts) plus(d ringModelCounts) ringModelCounts {
	return ringModelCounts{c.turns + d.turns, c.waits + d.waits, c.served + d.served, c.passed + d.passed, c.claims + d.claims}
}

// checkRotation replays all records and returns the counts and the violations.
func checkRotation(s *store.State) (total ringModelCounts, violations []string) {
	rings := map[store.TeamHandle]*ringModel{}
	teams := map[store.AgentHandle]store.TeamHandle{}
	for team := range simTeams {
		row, _ := s.Teams.ByID(teamID(team))
		rings[row.Handle] = &ringModel{last: nobody, available: make([]bool, simAgents), holders: map[store.ConversationHandle]int{},
			openedSeq: map[store.ConversationHandle]uint64{}, queuedSeq: map[store.ConversationHandle]uint64{},
			closed: map[store.ConversationHandle]bool{}}
		for i := range simAgents {
			a, _ := s.Agents.ByID(agentID(team*simAgents + i))
			teams[a.Handle] = row.Handle
		}
	}
	var before store.Record
	for rec := range s.Records.From(store.RecordID{}) {
		if rec.ID.Compare(before.ID) <= 0 || rec.Seq < before.Seq || rec.TimeMs < before.TimeMs {
			violations = append(violations, fmt.Sprintf("record %s (seq %d, %d ms) comes after %s (seq %d, %d ms)",
				rec.ID, rec.Seq, rec.TimeMs, before.ID, before.Seq, before.TimeMs))
		}
		before = rec
		team := rec.Team
		if rec.Event == store.PresenceChanged {
			team = teams[rec.Agent]
		}
		r := rings[team]
		if r == nil {
			continue
		}
		if err := r.checkRecord(rec, agentIndex(s, rec.Agent), assigneeIn(s, rec)); err != "" {
			violations = append(violations, fmt.Sprintf("record %s: %s", rec.ID, err))
			break // everything after it would be wrong too
		}
	}
	for _, r := range rings {
		if len(violations) == 0 && len(r.queue) > 0 && r.nextAgent() != nobody {
			violations = append(violations, fmt.Sprintf("%d conversations wait though somebody is available", len(r.queue)))
		}
		total = total.plus(r.counts)
	}
	return total, violations
}

func assigneeIn(s *store.State, rec store.Record) int {
	if rec.Decision == nil {
		return nobody
	}
	return agentIndex(s, rec.Decision.Assignee)
}

func (r *ringModel) checkRecord(rec store.Record, agent, assignee int) string {
	switch rec.Event {
	case store.PresenceChanged:
		if len(r.queue) > 0 && r.nextAgent() != nobody {
			return fmt.Sprintf("%d wait and were not served before it", len(r.queue))
		}
		r.available[agent] = rec.Status.String() == "available"
	case store.ConversationIsClosed:
		if r.closed[rec.Conversation] {
			return "closed twice"
		}
		r.closed[rec.Conversation] = true
		r.dequeue(rec.Conversation)
	case store.ConversationOpened:
		if r.openedSeq[rec.Conversation] != 0 {
			return "opened twice"
		}
		r.openedSeq[rec.Conversation] = rec.Seq
	}
	switch {
	case rec.Decision == nil:
		return ""
	case r.closed[rec.Conversation]:
		return "decides a closed conversation"
	case rec.Decision.Kind == store.DecidedClaim:
		r.counts.claims++
		r.holders[rec.Conversation] = assignee
		r.dequeue(rec.Conversation)
		return ""
	case assignee == nobody:
		return r.checkQueued(rec)
	default:
		return r.checkTurn(rec, assignee)
	}
}

func (r *ringModel) dequeue(c store.ConversationHandle) {
	r.queue = slices.DeleteFunc(r.queue, func(h store.ConversationHandle) bool { return h == c })
}

func (r *ringModel) checkQueued(rec store.Record) string {
	if r.nextAgent() != nobody {
		return fmt.Sprintf("waits though agent %d is available", r.nextAgent())
	}
	r.queue = append(r.queue, rec.Conversation)
	r.queuedSeq[rec.Conversation] = rec.Seq
	r.counts.waits++
	return ""
}

func (r *ringModel) checkTurn(rec store.Record, assignee int) string {
	r.queue = slices.SortedFunc(slices.Values(r.queue), func(a, b store.ConversationHandle) int {
		return cmp.Or(cmp.Compare(r.placeFor(a, assignee), r.placeFor(b, assignee)), cmp.Compare(r.openedSeq[a], r.openedSeq[b]))
	})
	switch waits := slices.Index(r.queue, rec.Conversation); {
	case waits > 0:
		return "is served before what waited longer"
	case waits == 0:
		r.queue = r.queue[1:]
		r.counts.served++
	case len(r.queue) > 0:
		return fmt.Sprintf("overtakes %d that wait", len(r.queue))
	}
	want := r.nextAgent()
	if had, ok := r.holders[rec.Conversation]; ok && had == want {
		r.last = had // skipped, unless the ring comes round to the agent again
		want = r.nextAgent()
	}
	r.holders[rec.Conversation] = want
	if assignee != want {
		return fmt.Sprintf("turn %d went to agent %d, want %d", r.counts.turns, assignee, want)
	}
	if want != (r.last+1)%len(r.available) {
		r.counts.passed++
	}
	r.last = want
	r.counts.turns++
	return ""
}

// placeFor returns the position of a queued conversation in the order in which the agent is served. Those that the agent has
// lost stay in order of age, so each is also behind the requeue of every older one.
func (r *ringModel) placeFor(c store.ConversationHandle, agent int) uint64 {
	isLost := func(c store.ConversationHandle) bool {
		had, ok := r.holders[c]
		return ok && had == agent
	}
	place := r.openedSeq[c]
	for _, other := range r.queue {
		if isLost(c) && isLost(other) && r.openedSeq[other] <= r.openedSeq[c] {
			place = max(place, r.queuedSeq[other])
		}
	}
	return place
}

// nextAgent returns the agent whose turn is next.
func (r *ringModel) nextAgent() int {
	for i := range r.available {
		if at := (r.last + 1 + i) % len(r.available); r.available[at] {
			return at
		}
	}
	return nobody
}
