package teams

import (
	"cmp"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// setInboxDefaults makes an inbox assign its customers, unless the request says otherwise.
func setInboxDefaults(v *store.State, put *fsm.PutInbox) {
	assignment := &put.Assignment
	if assignment.Team != "" {
		assignment.Mode = cmp.Or(assignment.Mode, store.ModeRotation.String())
	}
	if v.Has(feature.InboxLeads) {
		assignment.Forms = cmp.Or(assignment.Forms, store.FormsByInbox.String())
	}
	if v.Has(feature.FirstWriterRecorded) {
		assignment.ReplyGoesTo = cmp.Or(assignment.ReplyGoesTo, store.ReplyToWriter.String())
	}
}

// setTeamDefaults makes escalations count office hours, unless the request says otherwise.
func setTeamDefaults(v *store.State, put *fsm.PutTeam) {
	if !v.Has(feature.TimersFollowHours) {
		return
	}
	for i, step := range put.Escalations {
		put.Escalations[i].Hours = cmp.Or(step.Hours, store.HoursInbox)
	}
}

// listModeTarget returns the field that an inbox's mode needs. A PUT that keeps the mode must keep that field too.
func listModeTarget(stated, stored map[string]any) [][]string {
	statedAssignment, _ := stated["assignment"].(map[string]any)
	storedAssignment, _ := stored["assignment"].(map[string]any)
	_, statesMode := statedAssignment["mode"]
	mode, _ := storedAssignment["mode"].(string)
	target := map[string]string{store.ModeRotation.String(): "team", store.ModeDefaultAssignee.String(): "agent"}[mode]
	if _, statesTarget := statedAssignment[target]; statesMode || statesTarget || target == "" {
		return nil
	}
	return [][]string{{"assignment", target}}
}
