package cluster

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// minCapacityCoverage is the minimum count of each event per leader change, summed over all scenarios.
var minCapacityCoverage = map[string]float64{
	"given under a rate": 0.1, "rates that slid": 0.05, "passed over by a rate": 0.1, "passed over at a limit": 0.05, "limits changed": 0.02,
}

// A capacityChecker recomputes each agent's open conversations and recent assignments from the records and
// commands alone. It reads no row, verdict, counter or window.
type capacityChecker struct {
	*logChecker
	ids           map[string]uint32 // handles of agents, teams and inboxes, by ID
	conversations map[store.ConversationHandle]*capacityConversationModel
	present       map[uint32]bool
	assignedAt    map[teamAgentKey][]int64

	freed   map[uint32]uint64                // Seq of the item that last freed one of an agent's slots, which is filled afterwards
	limits  map[uint32]*uint32               // by agent
	shares  map[uint32]*fsm.CapacitySettings // by team or inbox
	members map[uint32][]uint32              // by team
	rates   map[uint32]fsm.RateSettings      // by team
	earlier int64                            // time of the previous entry
}

type teamAgentKey struct{ team, agent uint32 }

// A capacityConversationModel is an open conversation. It is unassigned if assignee is 0.
type capacityConversationModel struct {
	team, inbox, assignee uint32
	waits                 bool
}

func newCapacityChecker(j *logChecker, s *store.State) *capacityChecker {
	r := &capacityChecker{logChecker: j, ids: map[string]uint32{}, conversations: map[store.ConversationHandle]*capacityConversationModel{}, present: map[uint32]bool{}, assignedAt: map[teamAgentKey][]int64{}, freed: map[uint32]uint64{},
		limits: map[uint32]*uint32{}, shares: map[uint32]*fsm.CapacitySettings{}, members: map[uint32][]uint32{}, rates: map[uint32]fsm.RateSettings{}}
	for i := range capacityAgents {
		row, _ := s.Agents.ByID(capacityAgentID(i))
		r.ids[string(row.ID)] = uint32(row.Handle)
	}
	for i := range capacityRates {
		team, _ := s.Teams.ByID(capacityTeamID(i))
		inbox, _ := s.Inboxes.ByID(capacityInboxID(i))
		r.ids[string(team.ID)], r.ids[string(inbox.ID)] = uint32(team.Handle), uint32(inbox.Handle)
		r.rates[uint32(team.Handle)] = capacityRates[i]
	}
	delete(r.ids, "") // resources that the scenario never created
	return r
}

// checkCapacityLimits checks that automatic assignment never exceeds a capacity or rate limit, skips only
// agents who have reached that limit, and leaves no conversation queued while an agent has a free slot for
// it.
func (j *logChecker) checkCapacityLimits(log replayedLog) {
	r, next := newCapacityChecker(j, log.state), 0
	for i, rec := range log.records {
		for ; next < len(log.items) && log.items[next].Seq <= rec.Seq; next++ {
			if it := log.items[next]; !it.Replayed && it.Rejection == nil {
				r.applyLimits(it.command, it.Seq)
			}
		}
		r.checkRecord(rec)
		if i+1 == len(log.records) || log.records[i+1].ID.Index != rec.ID.Index {
			r.checkNothingAssignableWaits(rec)
			r.earlier = rec.TimeMs
		}
	}
}

// applyLimits records the limits that a command sets.
func (r *capacityChecker) applyLimits(c fsm.Command, seq uint64) {
	switch c := c.(type) {
	case fsm.PutAgent:
		if agent := r.ids[string(c.ID)]; agent != 0 {
			r.limits[agent], r.freed[agent] = c.Limits.Open, seq
			r.counts["limits changed"]++
		}
	case fsm.PutTeam:
		if team := r.ids[string(c.ID)]; team != 0 {
			r.shares[team], r.members[team] = c.Capacity, nil
			for _, m := range c.Members {
				r.members[team] = append(r.members[team], r.ids[string(m.Agent)])
				r.freed[r.ids[string(m.Agent)]] = seq
			}
		}
	case fsm.PutInbox:
		if inbox := r.ids[string(c.ID)]; inbox != 0 {
			r.shares[inbox] = c.Capacity
			for i := range capacityAgents {
				r.freed[r.ids[string(capacityAgentID(i))]] = seq
			}
		}
	}
}

func (r *capacityChecker) checkRecord(rec store.Record) {
	if rec.Event == store.PresenceChanged {
		r.present[uint32(rec.Agent)] = rec.Status == rotation.StatusAvailable
	}
	if _, ours := r.rates[uint32(rec.Team)]; !ours || rec.Conversation == 0 {
		return
	}
	conversation := r.conversations[rec.Conversation]
	if conversation == nil {
		conversation = &capacityConversationModel{inbox: uint32(rec.Inbox)}
	}
	r.conversations[rec.Conversation] = conversation
	if d := rec.Decision; d != nil {
		r.freed[conversation.assignee] = rec.Seq
		conversation.assignee, conversation.waits = 0, false // avoid counting it twice
		conversation.team = uint32(rec.Team)
		r.checkSkipped(rec, conversation)
		r.checkAssignment(rec, conversation)
		conversation.assignee = uint32(d.Assignee)
		conversation.waits = d.Cause == store.NoOneAvailable || d.Cause == store.QueueAhead
	}
	if rec.Event == store.ConversationIsClosed {
		r.freed[conversation.assignee] = rec.Seq
		delete(r.conversations, rec.Conversation)
	}
}

// checkAssignment checks an automatic assignment against the limits.
func (r *capacityChecker) checkAssignment(rec store.Record, conversation *capacityConversationModel) {
	d := rec.Decision
	if d.Assignee == 0 || d.Assignee == d.PreviousAssignee || d.Kind != store.DecidedRotation && d.Kind != store.DecidedLeastOpen {
		return
	}
	key := teamAgentKey{uint32(rec.Team), uint32(d.Assignee)}
	rate := r.rates[key.team]
	if n := r.assignmentsInWindow(key, rec.TimeMs); n >= int(rate.Limit) {
		r.addViolation("record %s gives agent %d the %dth within %d s of team %d, which allows %d", rec.ID, d.Assignee, n+1, rate.WindowSeconds, rec.Team, rate.Limit)
	}
	if over := r.reachedLimit(conversation, key.agent); over != "" {
		r.addViolation("record %s gives agent %d something, who has come to the limit %s", rec.ID, d.Assignee, over)
	}
	r.counts["given under a rate"]++
	if d.Trigger == store.RateWindowPassed {
		r.counts["rates that slid"]++
		if n := r.assignmentsInWindow(key, r.earlier); n < int(rate.Limit) {
			r.addViolation("record %s gives agent %d something because a window has passed, and she had had %d of %d in the entry before", rec.ID, d.Assignee, n, rate.Limit)
		}
	}
	r.assignedAt[key] = append(r.assignedAt[key], rec.TimeMs)
}

// checkSkipped checks the reasons for which members were skipped.
func (r *capacityChecker) checkSkipped(rec store.Record, conversation *capacityConversationModel) {
	for _, p := range rec.Decision.Skipped {
		key := teamAgentKey{uint32(rec.Team), uint32(p.Agent)}
		switch p.Verdict {
		case rotation.RateLimited: // timers fire in sequence, and this agent's may come later
			r.counts["passed over by a rate"]++
			if n := r.assignmentsInWindow(key, r.earlier); n < int(r.rates[key.team].Limit) {
				r.addViolation("record %s passes over agent %d by her rate, and she had %d of %d within the window", rec.ID, p.Agent, n, r.rates[key.team].Limit)
			}
		case rotation.AtCapacity:
			r.counts["passed over at a limit"]++
			if r.reachedLimit(conversation, key.agent) == "" && r.freed[key.agent] != rec.Seq {
				r.addViolation("record %s passes over agent %d at a limit, and she has a place", rec.ID, p.Agent)
			}
		}
	}
}

// checkNothingAssignableWaits checks that no assignable conversation is queued at the end of an entry.
func (r *capacityChecker) checkNothingAssignableWaits(rec store.Record) {
	for handle, conversation := range r.conversations {
		if !conversation.waits {
			continue
		}
		for _, agent := range r.members[conversation.team] {
			if r.present[agent] && r.reachedLimit(conversation, agent) == "" && r.assignmentsInWindow(teamAgentKey{conversation.team, agent}, rec.TimeMs) < int(r.rates[conversation.team].Limit) {
				r.addViolation("after entry %d conversation %d waits in team %d, and agent %d is there and may be given it", rec.ID.Index, handle, conversation.team, agent)
			}
		}
	}
}

// assignmentsInWindow counts a member's assignments in the window that ends at ms.
func (r *capacityChecker) assignmentsInWindow(key teamAgentKey, ms int64) (n int) {
	for _, at := range r.assignedAt[key] {
		if at > ms-int64(r.rates[key.team].WindowSeconds)*1000 {
			n++
		}
	}
	return n
}

// reachedLimit names a limit that the agent has reached, or returns "" if the agent has a free slot.
func (r *capacityChecker) reachedLimit(of *capacityConversationModel, agent uint32) string {
	var all, inTeam, inInbox uint32
	for _, conversation := range r.conversations {
		if conversation.assignee != agent {
			continue
		}
		all++
		if conversation.team == of.team {
			inTeam++
		}
		if conversation.inbox == of.inbox {
			inInbox++
		}
	}
	for _, place := range []struct {
		of    string
		n     uint32
		limit *uint32
	}{{"of her own", all, r.limits[agent]}, {"of the team", inTeam, r.capacityOf(of.team, agent)}, {"of the inbox", inInbox, r.capacityOf(of.inbox, agent)}} {
		if place.limit != nil && place.n >= *place.limit {
			return place.of
		}
	}
	return ""
}

// capacityOf returns an agent's capacity in a team or inbox.
func (r *capacityChecker) capacityOf(of, agent uint32) *uint32 {
	c := r.shares[of]
	if c == nil {
		return nil
	}
	for who, n := range c.Agents {
		if r.ids[string(who)] == agent {
			return &n
		}
	}
	return c.Open
}
