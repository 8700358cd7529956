package teams

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// An EarlyStart is a team in which some members' shifts start before those of their colleagues.
type EarlyStart struct {
	Team     store.TeamID       `json:"team"`     // The team's id.
	Agents   []store.AgentID    `json:"agents"`   // The members who start first.
	Later    []store.AgentID    `json:"later"`    // The members who start up to three hours later.
	Remedies []earlyStartRemedy `json:"remedies"` // What evens out the turns, best first.

	inbox     store.InboxID    // "": only rules assign to the team
	hours     store.ScheduleID // the office hours outside of which the inbox already holds customers
	schedules []store.ScheduleHandle
	isEased   bool
}

// An earlyStartRemedy is a setting that evens out the turns.
type earlyStartRemedy struct {
	Action  string `json:"action"`       // `inbox_hours` and `schedule` even out everyone, and `team_order` the members with equal hours.
	ID      string `json:"id,omitempty"` // The id of the inbox, schedule or team. Omitted if the inbox is unknown.
	Detail  string `json:"detail"`       // What to do, in English.
	Command string `json:"command"`      // The CLI command. Words in capitals are placeholders.
}

// NeedsWarning reports whether the team has chosen none of the remedies.
func (e EarlyStart) NeedsWarning() bool { return !e.isEased }

// Advice puts the remedies into one sentence.
func (e EarlyStart) Advice() (text string) {
	for i, remedy := range e.Remedies {
		if i > 0 {
			text += ", or "
		}
		text += remedy.Detail + " (" + remedy.Command + ")"
	}
	return text
}

// FindEarlyStarts returns the early starts in the coming shifts of the teams that the caller sees. c may be nil.
func FindEarlyStarts(c *rest.Request, v *store.State, by fsm.Caller) (visible []EarlyStart) {
	for _, start := range shareEarlyStarts(c, v) {
		team, _ := v.Teams.ByID(start.Team)
		if by.HidesTeam(v, team.Handle) {
			continue
		}
		if by.HidesID(v, store.ResourceInbox, string(start.inbox)) {
			start.inbox, start.hours = "", ""
		}
		start.Remedies = listRemedies(team, start.inbox, start.hours)
		visible = append(visible, start)
	}
	return visible
}

func shareEarlyStarts(c *rest.Request, v *store.State) []EarlyStart {
	var revision uint64 // the configuration's version does not cover the hours
	for schedule := range v.Schedules.All() {
		revision = max(revision, schedule.Revision)
	}
	if revision == 0 {
		return nil
	}
	if c == nil || c.Route.Kind != rest.KindRead {
		return listEarlyStarts(v)
	}
	key := fmt.Sprint("early starts ", revision, " ", v.NowMs/store.DayMs)
	return rest.ShareForConfiguration(c, v, key, func() []EarlyStart { return listEarlyStarts(v) })
}

func listEarlyStarts(v *store.State) (starts []EarlyStart) {
	for team := range v.Teams.AscendByID("") {
		if team.AutoAssignOff || team.Rotation.AssignTo.String() != "available" || team.Rotation.Strategy == store.LeastOpen {
			continue
		}
		plan := newShiftPlan(v, team.Handle)
		if len(plan.schedules) == 0 {
			continue
		}
		for _, inbox := range listInboxesAssigningTo(v, team) {
			if m, found := plan.findEarlyStart(inbox, v.NowMs); found {
				starts = append(starts, newEarlyStart(plan, team, inbox, m))
				break
			}
		}
	}
	return starts
}

// listInboxesAssigningTo returns the inboxes whose rotation is the team's or, without any, those whose rules can pick it.
func listInboxesAssigningTo(v *store.State, team store.Team) []store.Inbox {
	inboxes := slices.Collect(v.Inboxes.AscendByID(""))
	isOther := func(inbox store.Inbox) bool { return inbox.Team != team.Handle || inbox.Mode != store.ModeRotation }
	if own := slices.DeleteFunc(slices.Clone(inboxes), isOther); len(own) > 0 {
		return own
	}
	picksTeam := func(i store.Instruction) bool { return i.Step.Assign != nil && i.Step.Assign.Team == team.ID }
	for rule := range v.Rules.InOrder() {
		if rule.State != store.RulePublished || !slices.ContainsFunc(store.NewRuleProgram(rule.Live.Steps), picksTeam) {
			continue
		}
		// Only a run tells which inboxes a rule serves. Assume the best, so that the remedy always ends the warning.
		holding := slices.DeleteFunc(inboxes, func(inbox store.Inbox) bool { return inbox.Rules.Outside == store.OutsideAssign })
		if len(holding) > 1 {
			return nil
		}
		return append(holding, store.Inbox{})[:1]
	}
	return nil
}

func newEarlyStart(plan shiftPlan, team store.Team, inbox store.Inbox, m morning) EarlyStart {
	start := EarlyStart{Team: team.ID, inbox: inbox.ID, isEased: team.Rotation.Order == store.OrderLeastRecent}
	if hold := plan.findHoldSchedule(inbox); hold != nil {
		start.hours = hold.ID
	}
	for _, agent := range m.first {
		start.Agents = append(start.Agents, plan.view.Agents.IDOf(agent))
	}
	for _, agent := range m.later {
		start.Later = append(start.Later, plan.view.Agents.IDOf(agent))
	}
	for _, schedule := range plan.schedules {
		start.schedules = append(start.schedules, schedule.Handle)
	}
	return start
}

func listRemedies(team store.Team, inbox store.InboxID, hours store.ScheduleID) []earlyStartRemedy {
	remedies := []earlyStartRemedy{{
		Action:  "inbox_hours",
		ID:      string(inbox),
		Detail:  "hold the night's customers until everyone has started",
		Command: fmt.Sprintf("rondo inbox set %s --hours SCHEDULE --outside-hours wait", cmp.Or(inbox, "INBOX")),
	}}
	if hours != "" {
		remedies[0] = earlyStartRemedy{
			Action:  "schedule",
			ID:      string(hours),
			Detail:  "open the office hours only when everyone has arrived",
			Command: fmt.Sprintf("rondo schedule set %s --weekly HOURS", hours),
		}
	}
	if team.Rotation.Order == store.OrderLeastRecent || team.Rotation.Strategy == store.Weighted {
		return remedies
	}
	return append(remedies, earlyStartRemedy{
		Action:  "team_order",
		ID:      string(team.ID),
		Detail:  "even out only the members with equal hours",
		Command: fmt.Sprintf("rondo team set %s --order least_recently_assigned", team.ID),
	})
}

// warnOfEarlyStarts warns of the early starts that a schedule has a part in.
func warnOfEarlyStarts(c *rest.Request, d rest.Applied, put fsm.PutSchedule) (warnings []render.WarningView) {
	schedule, _ := d.State.Schedules.ByID(put.ID)
	if !schedule.Presence {
		return nil
	}
	for _, start := range FindEarlyStarts(c, d.State, c.Principal.Caller(d.State)) {
		if start.NeedsWarning() && slices.Contains(start.schedules, schedule.Handle) {
			const text = "the shifts of team %q start apart, so its early starters get far more turns; %s"
			warnings = append(warnings, render.Warningf("early_starters", text, start.Team, start.Advice()))
		}
	}
	return warnings
}
