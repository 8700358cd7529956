package explain

import (
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// stepOf names the fallback step that led to the decision, and its delay.
func stepOf(s story) string {
	if s.decision.FallbackStep == nil {
		return ""
	}
	number := int(*s.decision.FallbackStep)
	home, step, found := stepThen(s, number)
	whose, after := "the fallback", ""
	if found {
		whose = "the fallback of team " + isolate(home.Name)
		if ms := waitOf(home, number); ms > 0 {
			after = ", due after " + length(ms)
		}
	}
	if found && step.To == store.FallbackTeam {
		return fmt.Sprintf("No agent in team %s was available. Step %d of %s%s, transferred the conversation to %s.", isolate(home.Name), number+1, whose, after, teamName(s))
	}
	return fmt.Sprintf("This is step %d of %s%s.", number+1, whose, after)
}

// stepThen finds the team whose fallback step led to the decision. The record does not name that
// team, so the candidates are the conversation's previous team, its current team and the inbox's
// team.
func stepThen(s story, number int) (store.Team, store.FallbackStep, bool) {
	inbox, _ := s.state.Inboxes.Get(s.rec.Inbox)
	before, _ := decisionBefore(s)
	for _, handle := range []store.TeamHandle{before.Team, s.rec.Team, inbox.Team} {
		team := teamThen(s.state, handle, s.rec.Seq)
		if steps := team.Rotation.Steps(); handle != 0 && number < len(steps) && leads(s, steps[number]) {
			return team, steps[number], true
		}
	}
	return store.Team{}, store.FallbackStep{}, false
}

func leads(s story, step store.FallbackStep) bool {
	switch step.To {
	case store.FallbackTeam:
		return s.decision.Kind != store.DecidedFallback && step.Team == s.rec.Team
	case store.FallbackAgent:
		return s.decision.Kind == store.DecidedFallback && step.Agent == s.decision.Assignee
	case store.FallbackTeamInbox:
		return s.decision.Kind == store.DecidedFallback && s.decision.Assignee == 0
	default:
		return false
	}
}

// waitOf returns the delay of fallback step number, including any wait steps directly before it.
func waitOf(team store.Team, number int) int64 {
	ms := int64(0)
	for i, step := range team.Rotation.Steps() {
		if ms += step.AfterMs; i == number {
			break
		}
		if step.To != store.FallbackWait {
			ms = 0
		}
	}
	return ms
}

// later describes the next fallback step, if the conversation is still queued because of this
// decision.
func later(s story) string {
	row, ok := s.state.Conversations.Get(s.rec.Conversation)
	if !ok || row.Assignment.State != store.StateWaiting || !isLatest(s, row) {
		return ""
	}
	step, dueMs, ok := fsm.NextFallback(s.state, row)
	if !ok {
		return ""
	}
	to := "to the team inbox"
	switch step.To {
	case store.FallbackAgent:
		to = "to " + agent(s.state, step.Agent)
	case store.FallbackTeam:
		team, _ := s.state.Teams.Get(step.Team)
		to = "to team " + isolate(team.Name)
	}
	return "Unless it is assigned first, it falls back " + to + " at " + at(dueMs).Format(timeLayout) + " UTC."
}

// length formats a duration in the largest unit that divides it exactly.
func length(ms int64) string {
	for _, unit := range []struct {
		of   time.Duration
		name string
	}{{24 * time.Hour, "day"}, {time.Hour, "hour"}, {time.Minute, "minute"}} {
		if n := ms / unit.of.Milliseconds(); n > 0 && ms%unit.of.Milliseconds() == 0 {
			return plural(n, unit.name)
		}
	}
	return plural(ms/1000, "second")
}

func plural(n int64, unit string) string {
	if n == 1 {
		return "1 " + unit
	}
	return fmt.Sprintf("%d %ss", n, unit)
}
