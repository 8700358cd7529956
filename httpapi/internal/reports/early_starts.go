package reports

import (
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/teams"
)

// findEarlyStarts returns the early starts of the report's teams, for a caller who can remedy them.
func findEarlyStarts(r reportRequest, by fsm.Caller) []teams.EarlyStart {
	return slices.DeleteFunc(teams.FindEarlyStarts(r.request, r.view, by), func(start teams.EarlyStart) bool {
		team, _ := r.view.Teams.ByID(start.Team)
		return !r.teams.Has(team.Handle) || isPlainAgent(by) && !store.SupervisesTeam(team, by.Agent)
	})
}

func findEarlyStartProblems(r reportRequest, by fsm.Caller) (problems []listedProblem) {
	for _, start := range findEarlyStarts(r, by) {
		if !start.NeedsWarning() {
			continue
		}
		team, _ := r.view.Teams.ByID(start.Team)
		p := newProblem("early_starters", subjectOf(r.view, store.TeamInbox{Team: team.Handle}))
		var causes []problemCause
		for _, id := range start.Agents {
			agent, _ := r.view.Agents.ByID(id)
			causes = append(causes, agentCause("early_agent", &agent))
		}
		p.setCauses(causes)
		p.Detail += "; " + start.Advice()
		p.EarlyStart = &start
		best := start.Remedies[0]
		p.Fix.Action, p.Fix.ID, p.Fix.Command = best.Action, best.ID, best.Command
		problems = append(problems, p)
	}
	return problems
}

// addEarlyStarts names the early starts whose agents are above their share.
func (r *TurnsReport) addEarlyStarts(starts []teams.EarlyStart) {
	for _, start := range starts {
		hasGained := func(row AgentTurns) bool {
			return row.Difference >= 1 && slices.Contains(start.Agents, store.AgentID(row.Agent))
		}
		if !slices.ContainsFunc(r.Agents, hasGained) {
			continue
		}
		r.EarlyStarts = append(r.EarlyStarts, start)
		for i, row := range r.Agents {
			if hasGained(row) {
				r.Agents[i].Text += "; starts before colleagues"
			} else if row.Work.Difference < 0 && slices.Contains(start.Later, store.AgentID(row.Agent)) {
				r.Agents[i].Text += "; colleagues start earlier"
			}
		}
	}
}
