package fsm

import "github.com/rondohq/rondo/fsm/store"

// A vacancy is a slot that has become free under an agent, team or inbox limit.
type vacancy struct {
	store.LoadKey             // team and inbox are 0 unless it is their limit
	because       store.Event // the event that freed the slot
}

// processLoadChanges makes agents who have just reached a limit ineligible, and records freed slots.
// fillVacancies fills those when the command is done, so that a conversation that arrives with
// the command cannot overtake the queue.
func (tx *Tx) processLoadChanges() {
	list := tx.Conversations.Shares.Changes.List
	if len(list) == 0 {
		return
	}
	if hasAnyQueuedOverride(tx.State) {
		for _, at := range list {
			if at.N < 0 { // the agent may now be below an override's FewerThan
				tx.vacancies = append(tx.vacancies, vacancy{store.LoadKey{Agent: at.Agent}, tx.lastEvent})
			}
		}
	}
	if store.HasNoLimits(tx.State) {
		tx.Conversations.Shares.Changes.List = list[:0]
		return
	}
	tx.Conversations.Shares.Changes.List = nil
	for i, at := range list {
		tx.handleLimitCrossing(list[:i], list[i:], func(s store.LoadKey) store.LoadKey { return store.LoadKey{Agent: s.Agent} }, at.LoadKey)
		if at.Team != 0 {
			tx.handleLimitCrossing(list[:i], list[i:], func(s store.LoadKey) store.LoadKey { return store.LoadKey{Agent: s.Agent, Team: s.Team} }, at.LoadKey)
		}
		if at.Inbox != 0 {
			tx.handleLimitCrossing(list[:i], list[i:], func(s store.LoadKey) store.LoadKey { return store.LoadKey{Agent: s.Agent, Inbox: s.Inbox} }, at.LoadKey)
		}
	}
}

// handleLimitCrossing checks whether the changes to the share part(of) crossed its limit in either
// direction. Each share is handled once, at its first occurrence in the list.
func (tx *Tx) handleLimitCrossing(before, rest []store.LoadChange, part func(store.LoadKey) store.LoadKey, of store.LoadKey) {
	at, n := part(of), int32(0)
	for _, c := range before {
		if part(c.LoadKey) == at {
			return
		}
	}
	for _, c := range rest {
		if part(c.LoadKey) == at {
			n += c.N
		}
	}
	limit := store.LimitOn(tx.State, at)
	if limit == 0 || n == 0 {
		return
	}
	now := store.LoadOf(tx.State, at)
	was := uint32(int32(now) - n)
	if n > 0 && now > limit {
		tx.markOfferIfStale(at.Agent)
	}
	switch {
	case was >= limit && now < limit:
		tx.vacancies = append(tx.vacancies, vacancy{at, tx.lastEvent})
	case was < limit && now >= limit && at.Inbox == 0:
		tx.updateEligibilityAtLimit(at)
	}
}

// updateEligibilityAtLimit recomputes the agent's verdict in each team where the reached limit applies.
func (tx *Tx) updateEligibilityAtLimit(at store.LoadKey) {
	agent, _ := tx.Agents.Get(at.Agent)
	for handle := range tx.Members.TeamsOf(at.Agent) {
		if at.Team != 0 && at.Team != handle {
			continue
		}
		team, _ := tx.Teams.Get(handle)
		if m, _ := tx.Members.Of(handle, at.Agent); !team.Rotation.IgnoreCapacity {
			tx.updateEligibility(team, m, agent)
		}
	}
}

// SeatLoad returns a member's open conversations and the limit on them, either in the team or
// overall, whichever leaves fewer free slots. If there is no limit, it returns the overall count
// and 0.
func SeatLoad(s *store.State, team store.TeamHandle, agent store.AgentHandle) (open, limit uint32) {
	overall, inTeam := store.LoadKey{Agent: agent}, store.LoadKey{Agent: agent, Team: team}
	open, limit = store.LoadOf(s, overall), store.LimitOn(s, overall)
	if teamOpen, teamLimit := store.LoadOf(s, inTeam), store.LimitOn(s, inTeam); teamLimit != 0 && (limit == 0 || teamLimit+open < limit+teamOpen) {
		return teamOpen, teamLimit
	}
	return open, limit
}
