package rulelint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
)

// maxListedInboxes limits the inboxes named in one finding.
const maxListedInboxes = 5

// checkTakeover finds a rule that names no inbox, and assigns everything that arrives in the inboxes of other teams.
func checkTakeover(j *linter) {
	taken := j.listTakenInboxes()
	if len(taken) == 0 {
		return
	}
	var names []string
	for _, inbox := range taken[:min(len(taken), maxListedInboxes)] {
		names = append(names, mention.Sprintf("%q (team %q)", inbox.ID, j.state.Teams.IDOf(inbox.Team)))
	}
	list := strings.Join(names, ", ")
	if len(taken) > maxListedInboxes {
		list += fmt.Sprintf(" and %d more", len(taken)-maxListedInboxes)
	}
	j.addWarning(TakesOverInbox, "/on",
		"this rule names no inbox, so it takes conversations away from other teams, in %s: limit it to the inboxes that you mean", list)
}

// ListTakenInboxes returns the inboxes for which a published rule gets the finding TakesOverInbox.
func ListTakenInboxes(s *store.State, id store.RuleID, env Environment) []store.Inbox {
	row, _ := s.Rules.ByID(id)
	if row.Live == nil {
		return nil
	}
	j := &linter{state: s, env: env, id: id, handle: row.Handle, position: row.Position, body: *row.Live}
	return j.listTakenInboxes()
}

func (j *linter) listTakenInboxes() (taken []store.Inbox) {
	on := j.body.On
	hasFilter := on.Inbox != "" || on.Team != "" || on.Form != ""
	isNarrowed := hasFilter || j.body.When != nil
	catchAll := j.body.CatchAllAssignment()
	if isNarrowed || catchAll == nil || catchAll.Nobody {
		return nil
	}
	rivals := j.listPossibleShadows()
	hasOtherInbox := false
	for inbox := range j.state.Inboxes.AscendByID("") {
		if j.env.Inboxes.Has(inbox.Handle) && j.reachesInbox(inbox, rivals) && !j.assignsWithinTeam(catchAll, inbox.Team) {
			taken = append(taken, inbox)
		} else {
			hasOtherInbox = true
		}
	}
	if len(taken) == 1 && !hasOtherInbox { // with a single inbox, there was nothing to choose
		return nil
	}
	return taken
}

// assignsWithinTeam reports whether a step keeps a conversation in its inbox's team. Without a team, nobody loses it.
func (j *linter) assignsWithinTeam(step *store.AssignStep, team store.TeamHandle) bool {
	agent, _ := j.state.Agents.ByID(step.Agent)
	_, isMember := j.state.Members.Lookup(team, agent.Handle)
	return team == 0 || isMember || step.Team == j.state.Teams.IDOf(team)
}

// reachesInbox reports whether the rule runs on all conversations of an inbox, or on all of those that a shift leaves behind.
func (j *linter) reachesInbox(inbox store.Inbox, rivals []*store.RuleBody) bool {
	switch on := j.body.On; {
	case on.On == store.OnShiftEnded:
		return j.hasMemberOnShifts(inbox.Team)
	case !fsm.IsArrivalTrigger(on.On), on.On == store.OnFormSubmitted && !j.receivesForms(inbox):
		return false
	}
	inInbox := j.body
	inInbox.On.Inbox = inbox.ID
	return !slices.ContainsFunc(rivals, func(rival *store.RuleBody) bool { return shadows(*rival, inInbox) })
}

// listPossibleShadows returns the earlier rules that can shadow this one in some inbox. One that ignores inboxes does so in all or none.
func (j *linter) listPossibleShadows() (rivals []*store.RuleBody) {
	for other := range j.state.Rules.PublishedFor(j.body.On.On) {
		body := other.Live
		dependsOnInbox := body.On.Inbox != "" || body.When != nil && mayRestrictInboxes(*body.When)
		if other.ID != j.id && j.comesAfter(other) && (dependsOnInbox || shadows(*body, j.body)) {
			rivals = append(rivals, body)
		}
	}
	return rivals
}

func (j *linter) comesAfter(other store.Rule) bool {
	return j.handle == 0 || cmp.Or(cmp.Compare(other.Position, j.position), cmp.Compare(other.Handle, j.handle)) < 0
}

func (j *linter) hasMemberOnShifts(team store.TeamHandle) bool {
	schedule, _ := j.scheduleOf(j.body.On.Schedule)
	return slices.ContainsFunc(schedule.Shifts, func(shift Shift) bool {
		return filterCovers(j.body.On.Shift, shift.Name) && slices.ContainsFunc(shift.Agents, func(agent store.AgentHandle) bool {
			_, isMember := j.state.Members.Lookup(team, agent)
			return isMember
		})
	})
}

func (j *linter) receivesForms(inbox store.Inbox) bool {
	for connector := range j.state.Connectors.Active() {
		if connector.Kind == fsm.FormKind && connector.Inbox == inbox.Handle {
			return true
		}
	}
	return inbox.Channel.Kind == fsm.FormKind || inbox.Rules.Forms == store.FormsByInbox
}
