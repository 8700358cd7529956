package explain

import (
	"fmt"
	"time"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/fsm/store"
)

// describeFallbackStep names the fallback step that led to the decision, and its delay.
func describeFallbackStep(s explainer) string {
	if s.decision.FallbackStep == nil {
		return ""
	}
	number := int(*s.decision.FallbackStep)
	home, step, found := s.recordedFallbackStep(number)
	whose, after := "the fallback", ""
	if found {
		whose = "the fallback of team " + isolateBidi(home.Name)
		if ms := fallbackDelayMs(home, number); ms > 0 {
			after = ", due after " + formatDuration(ms)
		}
	}
	if found && step.To == store.FallbackTeam {
		return fmt.Sprintf("No agent in team %s was available. Step %d of %s%s, transferred the conversation to %s.", isolateBidi(home.Name), number+1, whose, after, teamName(s))
	}
	return fmt.Sprintf("This is step %d of %s%s.", number+1, whose, after)
}

// recordedFallbackStep finds the team whose fallback step led to the decision. The record does not name that
// team, so the candidates are the conversation's previous team, its current team and the inbox's
// team.
func (s explainer) recordedFallbackStep(number int) (store.Team, store.FallbackStep, bool) {
	inbox, _ := s.state.Inboxes.Get(s.rec.Inbox)
	before, _ := s.previousDecision()
	for _, handle := range []store.TeamHandle{before.Team, s.rec.Team, inbox.Team} {
		team := s.state.TeamAtSeq(handle, s.rec.Seq)
		if steps := team.Rotation.Steps(); handle != 0 && number < len(steps) && s.stepLeadsToDecision(steps[number]) {
			return team, steps[number], true
		}
	}
	return store.Team{}, store.FallbackStep{}, false
}

func (s explainer) stepLeadsToDecision(step store.FallbackStep) bool {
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

// fallbackDelayMs returns the delay of fallback step number, including any wait steps directly before it.
func fallbackDelayMs(team store.Team, number int) int64 {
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

// describeNextFallback describes the next fallback step, if the conversation is still queued because of this
// decision.
func describeNextFallback(s explainer) string {
	row, ok := s.state.Conversations.Get(s.rec.Conversation)
	if !ok || row.Assignment.State != store.StateWaiting || !s.isLatestDecision(row) {
		return ""
	}
	if step, isAwaited := s.state.AwaitedFallbackStep(row.Assignment.FallbackProgress); isAwaited {
		return "Unless it is assigned first, it falls back to " + agentName(s.state, step.Agent) + " as soon as they can take it."
	}
	step, dueMs, ok := s.state.NextFallbackStep(row.Assignment.FallbackProgress)
	if !ok {
		return ""
	}
	to := "to the team inbox"
	switch step.To {
	case store.FallbackAgent:
		to = "to " + agentName(s.state, step.Agent)
	case store.FallbackTeam:
		team, _ := s.state.Teams.Get(step.Team)
		to = "to team " + isolateBidi(team.Name)
	}
	return "Unless it is assigned first, it falls back " + to + " at " + toTime(dueMs).Format(timeLayout) + " UTC."
}

// formatDuration formats a duration in the largest unit that divides it exactly.
func formatDuration(ms int64) string {
	for _, unit := range []struct {
		of   time.Duration
		name string
	}{{24 * time.Hour, "day"}, {time.Hour, "hour"}, {time.Minute, "minute"}} {
		if n := ms / unit.of.Milliseconds(); n > 0 && ms%unit.of.Milliseconds() == 0 {
			return english.Plural(int(n), unit.name, "")
		}
	}
	return english.Plural(int(ms/1000), "second", "")
}
