package simulate

import (
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A pause after missed offers is a result of the configuration, but its end is a person's action.

// pausesAgent reports whether one of the agent's teams has pause_after_missed. Only then does a
// recorded pause apply to a run from a rebuilt start, which does not know the offers that were missed before.
func pausesAgent(s *store.State, id store.AgentID) bool {
	agent, _ := s.Agents.ByID(id)
	for handle := range s.Members.TeamsOf(agent.Handle) {
		if team, _ := s.Teams.Get(handle); team.Rotation.PauseAfterMissed != 0 {
			return true
		}
	}
	return false
}

// scheduleResume ends a pause that was not real when the agent really next responded to an offer, unless a
// recorded presence has ended it by then.
func (r *replay) scheduleResume(id store.AgentID) {
	if _, real := slices.BinarySearch(r.history.pauses[id], r.NowMs); real {
		return
	}
	r.counts.paused++
	ms, responded := firstAfter(r.history.responses[id], r.NowMs)
	if !responded {
		return
	}
	r.ScheduleAt(ms, 0, func() {
		if agent, _ := r.State.Agents.ByID(id); agent.Presence.Reason == store.ReasonMissedOffers {
			r.tryApply(system, fsm.PutPresence{Agent: id, Status: rotation.StatusAvailable.String()})
		}
	})
}
