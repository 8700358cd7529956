package store

import "iter"

// FormerMemberRetentionMs is how long a member's counts are kept after they leave. It covers the longest
// quota period, rate window and period of totals.
const FormerMemberRetentionMs = 31 * DayMs

// A FormerMember is the row of an agent who has left a team, kept so that leaving and rejoining
// does not reset their quota, total, debits or drain limit.
type FormerMember struct {
	Member  Member `cbor:"1,keyasint"`
	LeftMs  int64  `cbor:"2,keyasint"`
	LeftSeq uint64 `cbor:"3,keyasint"`
}

// Timer returns the timer at which the row is deleted.
func (f FormerMember) Timer() Timer {
	return Timer{DueMs: f.LeftMs + FormerMemberRetentionMs, Kind: TimerFormerMember, Team: f.Member.Team, Agent: f.Member.Agent}
}

// FormerMembers is the table of former members.
type FormerMembers struct {
	Table[MemberKey, FormerMember]
}

func newFormerMembers() FormerMembers {
	return FormerMembers{newTable[FormerMember](memberKeys.keyPacking)}
}

func (t FormerMembers) clone() FormerMembers { return FormerMembers{cloneTable(t.Table)} }

// Put stores row under its team and agent.
func (t FormerMembers) Put(row FormerMember) {
	t.set(MemberKey{row.Member.Team, row.Member.Agent}, &row)
}

// Delete removes the agent's row for the team.
func (t FormerMembers) Delete(team TeamHandle, agent AgentHandle) { t.Remove(MemberKey{team, agent}) }

// Lookup returns the agent's row for the team.
func (t FormerMembers) Lookup(team TeamHandle, agent AgentHandle) (FormerMember, bool) {
	return t.Get(MemberKey{team, agent})
}

// OfTeam yields the team's former members.
func (t FormerMembers) OfTeam(team TeamHandle) iter.Seq[FormerMember] {
	return func(yield func(FormerMember) bool) {
		for row := range t.From(MemberKey{Team: team}) {
			if row.Member.Team != team || !yield(row) {
				return
			}
		}
	}
}
