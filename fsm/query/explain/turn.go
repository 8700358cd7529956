package explain

import (
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/fsm/store"
)

// recordedRequirements returns the conversation's requirements, as recorded in the decision.
func (s *explainer) recordedRequirements() (list []requirementPart) {
	for part := range strings.SplitSeq(s.decision.Restriction, ";") {
		if name, value, ok := strings.Cut(part, "="); ok {
			list = append(list, requirementPart{name, value})
		}
	}
	return list
}

type requirementPart struct{ name, value string }

// texts returns how agents who meet the demand are described, and one who does not. ok is false if
// the demand is not about the agent's attributes.
func (d requirementPart) texts(s explainer) (met, unmet string, requires store.Requirement, ok bool) {
	switch d.name {
	case "language":
		return "speak " + d.value, "does not speak " + d.value, store.Requirement{Language: d.value}, true
	case "region":
		return "work in " + d.value, "does not work in " + d.value, store.Requirement{Region: d.value}, true
	case "skill":
		skill, level, _ := strings.Cut(d.value, ">=")
		n, _ := strconv.ParseUint(level, 10, 8) // 0 without a level
		need := store.SkillNeed{Skill: skill, Level: uint8(n)}
		return "have skill " + skillText(need), "does not have skill " + skillText(need), store.Requirement{Skills: []store.SkillNeed{need}}, true
	case "not":
		name := d.value
		if row, exists := s.state.Agents.ByID(store.AgentID(d.value)); exists {
			name = agentName(s.state, row.Handle)
		}
		return "are not " + name, "excluded from this conversation", store.Requirement{Not: []store.AgentID{store.AgentID(d.value)}}, true
	default:
		return "", "", requires, false
	}
}

func skillText(need store.SkillNeed) string {
	if need.Level <= 1 {
		return need.Skill
	}
	return need.Skill + " at level " + strconv.Itoa(int(need.Level)) + " or higher"
}

// describeRelaxation is the timeline entry for a step of relaxation.
func describeRelaxation(s explainer) string {
	var skills []string
	if skill := s.rec.Routing.Requires.Skill; skill != "" {
		skills = append(skills, skill)
	}
	for _, need := range s.rec.Routing.Requires.Skills {
		skills = append(skills, skillText(need))
	}
	if len(skills) == 0 {
		return "Requirement relaxed after waiting: no skill is required any more."
	}
	return "Requirement relaxed after waiting: it now requires " + english.WordSeries(skills, "and") + "."
}

// describeRequirements describes the conversation's requirements.
func describeRequirements(s explainer) string {
	var parts []string
	for _, d := range s.recordedRequirements() {
		met, _, _, known := d.texts(s)
		switch inbox, exists := s.state.Inboxes.ByID(store.InboxID(d.value)); {
		case known:
			parts = append(parts, met)
		case d.name == "inbox" && exists:
			parts = append(parts, "may be assigned in inbox "+isolateBidi(inbox.Name))
		default:
			parts = append(parts, "match "+d.name+"="+d.value)
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return "Only agents who " + english.WordSeries(parts, "and") + " were eligible; they have a separate rotation."
}

// describeUnmetRequirements lists the requirements that agent does not meet, judged by the agent's current settings.
func (s explainer) describeUnmetRequirements(agent store.Agent) string {
	var parts []string
	for _, d := range s.recordedRequirements() {
		if _, lacks, requires, known := d.texts(s); known && !s.state.MeetsRequirement(agent, requires, s.rec.Team) {
			parts = append(parts, lacks)
		}
	}
	return english.WordSeries(parts, "and")
}

// describeLastTurn describes the cursor before the decision. In a team that requires acceptance, every
// offer moves the cursor, even a declined one.
func describeLastTurn(s explainer) string {
	asked := s.decision.Kind == store.DecidedOffer
	switch {
	case slices.Contains(s.decision.Notes, store.SharedRing):
		return "" // the shared ring has no cursor, and the note explains the choice
	case s.decision.CursorBefore == 0 && asked:
		return "This was the rotation's first offer."
	case s.decision.CursorBefore == 0:
		return "This was the rotation's first turn."
	case asked:
		return capitalizeUnnamedAgent(agentName(s.state, s.decision.CursorBefore)) + " had the previous offer."
	default:
		return capitalizeUnnamedAgent(agentName(s.state, s.decision.CursorBefore)) + " had the previous turn."
	}
}

// usedCredit reports whether the agent went first on a credit, out of ring order.
func (s *explainer) usedCredit() bool { return s.decision.UsedCredit() }

// kindFewestGiven is a turn of that strategy, whose decision has the kind rotation.
const kindFewestGiven = "fewest_given"

func (s *explainer) usedTotals() bool {
	return slices.Contains(s.decision.Notes, store.LowestTotal) || s.usedCredit() && s.team.Rotation.Strategy == store.FewestGiven
}

// describeNextTurn describes how the turn reached the chosen agent.
func describeNextTurn(s explainer) string {
	switch {
	case s.usedCredit():
		return assigneeName(s) + " went first"
	case len(s.decision.Counts) > 0:
		return assigneeName(s) + " was the next eligible agent"
	case s.chosenAgent() == s.decision.CursorBefore:
		return assigneeName(s) + " was next again"
	default:
		return assigneeName(s) + " was next"
	}
}

// describeLeastOpenChoice is describeNextTurn for the least_open strategy.
func describeLeastOpenChoice(s explainer) string {
	if s.usedCredit() {
		return describeNextTurn(s)
	}
	return assigneeName(s) + " was chosen"
}
