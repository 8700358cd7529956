package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// MaxDwellSeconds is the maximum of dwell_seconds.
const MaxDwellSeconds = 3600

// isInDwellTime reports whether an otherwise eligible member is still within the team's dwell time,
// which keeps agents with a flapping connection from being picked. The dwell does not apply if
// the team ignores presence, or if the member was already eligible or only at the drain limit.
//
// It also maintains the member's timer. The caller stores the row.
func (tx *Tx) isInDwellTime(team store.Team, row *store.Member, agent store.Agent) bool {
	tx.Timers.Delete(row.SettledTimer())
	was := row.Verdict
	row.SettledMs = 0
	if team.DwellMs == 0 || team.Rotation.AssignTo == rotation.AssignToAnyone ||
		isPresentVerdict(was) {
		return false
	}
	due := agent.Presence.SinceMs + team.DwellMs
	if due <= tx.NowMs {
		return false
	}
	row.SettledMs = due
	tx.Timers.Put(row.SettledTimer())
	return true
}

// endDwellTime re-evaluates a member whose dwell time has ended.
func (tx *Tx) endDwellTime(agent store.Agent, handle store.TeamHandle) {
	team, _ := tx.Teams.Get(handle)
	m, ok := tx.Members.Of(handle, agent.Handle)
	if ok && tx.updateEligibility(team, m, agent) {
		tx.serveQueueAfterTimer(team, agent.Handle, store.PresenceChanged)
	}
	tx.serveReservations(agent.Handle, store.PresenceChanged)
}
