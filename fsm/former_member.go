package fsm

import "github.com/rondohq/rondo/fsm/store"

// saveFormerMemberCounts stores what a leaving member must not lose by rejoining.
func (tx *Tx) saveFormerMemberCounts(m store.Member) {
	team, _ := tx.Teams.Get(m.Team)
	m.Given = m.Charged(tx.State, team)
	if tx.Semantics < FairShareSince || m.Given == "" && m.Total.Level == 0 && !m.Skips && !m.Draining && len(team.Weights) == 0 {
		return
	}
	former := store.FormerMember{Member: m, LeftMs: tx.NowMs, LeftSeq: tx.Seq}
	tx.FormerMembers.Put(former)
	tx.Timers.Put(former.Timer())
}

// restoreFormerMemberCounts returns the new member m with the counts that they had when they left. The caller
// stores the row and calls rejudge.
func (tx *Tx) restoreFormerMemberCounts(team store.Team, m store.Member) store.Member {
	former, found := tx.FormerMembers.Of(m.Team, m.Agent)
	if !found {
		return m
	}
	tx.FormerMembers.Delete(m.Team, m.Agent)
	if tx.Timers.Delete(former.Timer()); former.Timer().DueMs <= tx.NowMs {
		return m
	}
	was := former.Member
	m.Total, m.Skips, m.MoreSkips = was.Total, was.Skips, was.MoreSkips
	if team.Rate.Of(m.Agent) > 0 {
		m.Given = was.Given
	}
	q, _ := tx.Queues.Get(m.Team)
	if was.Draining && q.SinceMs <= former.LeftMs && team.Rotation.Drains() && hasQueuedFor(tx.State, team, m.Agent, 0) {
		if m.Draining, m.Allowance = true, min(was.Allowance, team.Rotation.DrainBurst); m.Allowance == 0 && was.AllowanceMs > tx.NowMs {
			m.AllowanceMs = was.AllowanceMs
			tx.Timers.Put(m.Timer())
		} else {
			m.Allowance = max(m.Allowance, 1)
		}
	}
	return m
}

// rejoinsMidLap reports whether the agent is rejoining a team with weights by themself, after a turn was
// taken without them. The slots of a weighted lap shift with the team's size, so their slot could come
// twice in one lap; PutMember therefore debits one turn.
func (tx *Tx) rejoinsMidLap(team store.Team, agent store.AgentHandle) bool {
	former, found := tx.FormerMembers.Of(team.Handle, agent)
	if !found || len(team.Weights) == 0 || tx.actingPeer(team) != agent {
		return false
	}
	for cursor := range tx.Cursors.OfTeam(team.Handle) {
		if cursor.UsedSeq >= former.LeftSeq {
			return true
		}
	}
	return false
}

func (tx *Tx) debitRejoiningMember(team store.TeamHandle, agent store.AgentHandle) {
	if m, _ := tx.Members.Of(team, agent); m.PendingSkips() < MaxPendingTurns {
		m.SetSkips(m.PendingSkips() + 1)
		tx.Members.Put(m)
		tx.emit(store.Record{Event: store.SkipPlanned, Team: team, Agent: agent, Telling: store.Telling{Reason: "rejoined", Turns: 1}}, nil)
	}
}
