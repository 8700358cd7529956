package teams

import (
	"fmt"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

// warnOfManualInbox warns if an inbox names a team but is in manual mode, the default.
func warnOfManualInbox(_ *store.State, put fsm.PutInbox) []render.WarningView {
	if put.Assignment.Team == "" || put.Assignment.Mode != "" && put.Assignment.Mode != "manual" {
		return nil
	}
	return []render.WarningView{{Code: "manual_mode", Detail: fmt.Sprintf("the inbox has a team but is in manual mode, so only rules assign its conversations; to assign all of them, "+
		"set assignment.mode to rotation (rondo inbox set %s --mode rotation)", put.ID)}}
}

// warnOfAbsentTeam warns if a team assigns automatically, and none of its members is eligible.
func warnOfAbsentTeam(v *store.State, put fsm.PutTeam) []render.WarningView {
	team, _ := v.Teams.ByID(put.ID)
	if team.AutoAssignOff {
		return nil
	}
	if team.Members == 0 {
		return []render.WarningView{{Code: "team_empty", Detail: fmt.Sprintf("the team has no members, so it assigns nothing; add some (rondo team set %s --members AGENT)", put.ID)}}
	}
	now, _ := v.CurrentRevision(store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)})
	for _, agent := range now.Seats {
		if member, _ := v.Members.Lookup(team.Handle, agent); member.Verdict == 0 { // eligible
			return nil
		}
	}
	return render.ViewWarnings(store.WarnTeamUnavailable)
}

// warnOfUnusedPause warns if a team pauses agents after missed offers, but makes no offers.
func warnOfUnusedPause(_ *store.State, team store.Team) []render.WarningView {
	if team.Rotation.PauseAfterMissed == 0 || team.Rotation.OfferMs > 0 {
		return nil
	}
	return []render.WarningView{{Code: "pause_without_offers", Detail: "pause_after_missed has no effect, because the team does not require acceptance; set offer_seconds too"}}
}
