package rules

import (
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

// warnOfOverriddenSettings names the settings that a published rule leaves without effect, as far as the caller sees them.
// Lint has already said that the rule assigns the conversations of the taken inboxes.
func warnOfOverriddenSettings(v *store.State, by fsm.Caller, rule store.RuleID, taken []store.Inbox) (warnings []render.WarningView) {
	addFindings := func(kind, id string, findings []effect.Finding) {
		for _, finding := range findings {
			if finding.OverriddenBy == rule {
				warnings = append(warnings, render.Warningf(finding.Code, "%s %q: %s", kind, id, finding.DetailText))
			}
		}
	}
	teams, inboxes := effect.ListOverridable(v, rule)
	for _, team := range teams {
		if !by.HidesTeam(v, team.Handle) {
			addFindings("team", string(team.ID), effect.CheckTeam(v, team))
		}
	}
	for _, inbox := range inboxes {
		if !by.SeesInbox(v, inbox) {
			continue
		}
		findings := effect.CheckInbox(v, inbox)
		if slices.ContainsFunc(taken, func(other store.Inbox) bool { return other.Handle == inbox.Handle }) {
			findings = slices.DeleteFunc(findings, func(finding effect.Finding) bool { return finding.Needs == effect.NeedsNoAssigningRule })
		}
		addFindings("inbox", string(inbox.ID), findings)
	}
	return warnings
}

func warnOfShadowedRules(v *store.State) (warnings []render.WarningView) {
	for _, finding := range rulelint.CheckOrder(v) {
		warnings = append(warnings, render.Warningf(string(finding.Code), "rule %q: %s", finding.Rule, finding.DetailText))
	}
	return warnings
}
