package fsm

import "cmp"

// This file counts agents' open conversations and detects when they reach a limit. An open
// conversation counts for its assignee or the recipient of its offer, in its team and its inbox.
// Closed, snoozed and pending conversations do not count, nor do leads that close on assignment.
//
// Verdicts are recomputed only when a count crosses a limit, so agents below their limits cost
// nothing, however many teams they are in.

// A share is the agent, team and inbox that a conversation counts for. The zero value means that
// it does not count.
type share struct {
	agent AgentHandle
	team  TeamHandle
	inbox InboxHandle
}

func shareOf(c *Conversation) share {
	if c == nil || c.Status != StatusOpen || closesOnAssignment(c) {
		return share{}
	}
	agent := cmp.Or(c.Assignment.Assignee, c.Assignment.Offered)
	if agent == 0 {
		return share{}
	}
	return share{agent, c.Assignment.Team, c.Inbox}
}

// A pair is an agent and a team, or an agent and an inbox.
type pair uint64

func (s share) inTeam() pair  { return pair(s.agent)<<32 | pair(s.team) }
func (s share) inInbox() pair { return pair(s.agent)<<32 | pair(s.inbox) }

// shares counts agents' open conversations by team and by inbox, and tracks changes.
type shares struct {
	team    Tally[pair, Conversation]
	inbox   Tally[pair, Conversation]
	changes *changes
}

// changes lists the shares gained and lost since the last watchLimits. It is only recorded while
// an entry is applied.
type changes struct {
	noted bool
	list  []change
}

type change struct {
	share
	n int32 // 1 or -1
}

func newShares() shares {
	return shares{
		newTally(func(c *Conversation) (pair, bool) {
			s := shareOf(c)
			return s.inTeam(), s.agent != 0 && s.team != 0
		}),
		newTally(func(c *Conversation) (pair, bool) {
			s := shareOf(c)
			return s.inInbox(), s.agent != 0
		}),
		&changes{},
	}
}

func (s shares) clone() shares { return shares{cloneTally(s.team), cloneTally(s.inbox), &changes{}} }

func (s shares) move(old, row *Conversation) {
	s.team.move(old, row)
	s.inbox.move(old, row)
	lost, won := shareOf(old), shareOf(row)
	if lost == won || !s.changes.noted {
		return
	}
	if lost.agent != 0 {
		s.changes.list = append(s.changes.list, change{lost, -1})
	}
	if won.agent != 0 {
		s.changes.list = append(s.changes.list, change{won, 1})
	}
}

// note starts recording changes, and stop ends it. Apply calls both.
func (s shares) note() { s.changes.noted, s.changes.list = true, s.changes.list[:0] }
func (s shares) stop() { s.changes.noted, s.changes.list = false, s.changes.list[:0] }

// A vacancy is a slot that has become free under an agent, team or inbox limit.
type vacancy struct {
	share         // team and inbox are 0 unless it is their limit
	because Event // the event that freed the slot
}

// watchLimits makes agents who have just reached a limit ineligible, and records freed slots.
// fillVacancies fills those when the command is done, so that a conversation that arrives with
// the command cannot overtake the queue.
func watchLimits(tx *Tx) {
	list := tx.Conversations.shares.changes.list
	if len(list) == 0 {
		return
	}
	if overridesAnywhere(tx.State) {
		for _, at := range list {
			if at.n < 0 { // the agent may now be below an override's FewerThan
				tx.vacant = append(tx.vacant, vacancy{share{agent: at.agent}, tx.told})
			}
		}
	}
	if unlimited(tx.State) {
		tx.Conversations.shares.changes.list = list[:0]
		return
	}
	tx.Conversations.shares.changes.list = nil
	for i, at := range list {
		crossed(tx, list[:i], list[i:], func(s share) share { return share{agent: s.agent} }, at.share)
		if at.team != 0 {
			crossed(tx, list[:i], list[i:], func(s share) share { return share{agent: s.agent, team: s.team} }, at.share)
		}
		if at.inbox != 0 {
			crossed(tx, list[:i], list[i:], func(s share) share { return share{agent: s.agent, inbox: s.inbox} }, at.share)
		}
	}
}

// crossed checks whether the changes to the share part(of) crossed its limit in either
// direction. Each share is handled once, at its first occurrence in the list.
func crossed(tx *Tx, before, rest []change, part func(share) share, of share) {
	at, n := part(of), int32(0)
	for _, c := range before {
		if part(c.share) == at {
			return
		}
	}
	for _, c := range rest {
		if part(c.share) == at {
			n += c.n
		}
	}
	limit := limitOn(tx.State, at)
	if limit == 0 || n == 0 {
		return
	}
	now := loadOf(tx.State, at)
	was := uint32(int32(now) - n)
	if n > 0 && now > limit {
		reviewOffer(tx, at.agent)
	}
	switch {
	case was >= limit && now < limit:
		tx.vacant = append(tx.vacant, vacancy{at, tx.told})
	case was < limit && now >= limit && at.inbox == 0:
		rejudgeSeats(tx, at)
	}
}

// loadOf returns the agent's open conversations in the share's inbox or team, or overall if it
// has neither.
func loadOf(s *State, at share) uint32 {
	switch {
	case at.inbox != 0:
		return s.Conversations.shares.inbox.Of(at.inInbox())
	case at.team != 0:
		return s.Conversations.shares.team.Of(at.inTeam())
	default:
		return s.Conversations.load.Of(at.agent)
	}
}

// rejudgeSeats recomputes the agent's verdict in each team where the reached limit applies.
func rejudgeSeats(tx *Tx, at share) {
	agent, _ := tx.Agents.Get(at.agent)
	for handle := range tx.Members.TeamsOf(at.agent) {
		if at.team != 0 && at.team != handle {
			continue
		}
		team, _ := tx.Teams.Get(handle)
		if m, _ := tx.Members.Of(handle, at.agent); !team.Rotation.IgnoreCapacity {
			rejudge(tx, team, m, agent)
		}
	}
}

// SeatLoad returns a member's open conversations and the limit on them, either in the team or
// overall, whichever leaves fewer free slots. If there is no limit, it returns the overall count
// and 0.
func SeatLoad(s *State, team TeamHandle, agent AgentHandle) (open, limit uint32) {
	overall, inTeam := share{agent: agent}, share{agent: agent, team: team}
	open, limit = loadOf(s, overall), limitOn(s, overall)
	if teamOpen, teamLimit := loadOf(s, inTeam), limitOn(s, inTeam); teamLimit != 0 && (limit == 0 || teamLimit+open < limit+teamOpen) {
		return teamOpen, teamLimit
	}
	return open, limit
}
