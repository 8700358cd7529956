package reports

import (
	"regexp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

var drillIDPattern = regexp.MustCompile(`^drill-[a-z2-7]{8}$`)

// isDrill reports whether id names the team and the inbox of a running or past rondo drill. The drill's probe
// agent tells it from a real team with a similar id, such as drill-supplies.
func isDrill(v *store.State, id string) bool {
	if !drillIDPattern.MatchString(id) {
		return false
	}
	_, hasProbe := v.Agents.ByIDIncludingRemoved(store.AgentID(id + "-probe"))
	return hasProbe
}

// excludeDrills leaves every drill out of the report, unless its id is among named.
func (r *reportRequest) excludeDrills(named []string) {
	inboxes, teams := map[store.InboxHandle]bool{}, map[store.TeamHandle]bool{}
	var otherTeams []store.TeamHandle
	for team := range r.view.Teams.All() {
		if id := string(team.ID); !isDrill(r.view, id) || slices.Contains(named, id) {
			otherTeams = append(otherTeams, team.Handle)
			continue
		}
		teams[team.Handle] = true
		if inbox, ok := r.view.Inboxes.ByIDIncludingRemoved(store.InboxID(team.ID)); ok {
			inboxes[inbox.Handle] = true
		}
	}
	if len(teams) == 0 {
		return
	}
	r.teams = store.IntersectValues(r.teams, store.NewValueSetFilter(otherTeams...))
	counts := r.period.Counts
	r.period.Counts = func(inbox store.InboxHandle, team store.TeamHandle) bool {
		return !inboxes[inbox] && !teams[team] && counts(inbox, team)
	}
}
