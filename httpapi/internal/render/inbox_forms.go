package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// WarnOfFormRouting warns if an inbox's settings do not decide where its forms go, although they seem to.
func WarnOfFormRouting(v *store.State, inbox store.Inbox) []WarningView {
	if inbox.Removed {
		return nil
	}
	for rule := range v.Rules.PublishedFor(store.OnFormSubmitted) {
		applies := rule.Live.On.Inbox == "" || rule.Live.On.Inbox == inbox.ID
		discards := slices.ContainsFunc(rule.Live.Steps, func(step store.Step) bool { return step.Close != nil })
		if applies && !discards {
			return WarnOfDisagreeingFormRule(v, inbox)
		}
	}
	if inbox.Rules.Forms == store.FormsByInbox || !receivesForms(v, inbox) {
		return nil
	}
	detail := "no rule assigns this inbox's forms, so their leads close unassigned; " + describeFormConversion(v, inbox)
	return []WarningView{{Code: "forms_unassigned", Detail: detail}}
}

// WarnOfDisagreeingFormRule warns if a rule takes all of an inbox's forms, and routes them differently than the inbox would.
func WarnOfDisagreeingFormRule(v *store.State, inbox store.Inbox) []WarningView {
	for rule := range v.Rules.PublishedFor(store.OnFormSubmitted) {
		if rule.Live.On.Inbox != inbox.ID { // spares a list of inboxes the comparison with every rule's body
			continue
		}
		team, isCatchAll := fsm.CatchAllFormTeam(rule, inbox.ID)
		if !isCatchAll {
			continue
		}
		ignored := settingsIgnoredByFormRule(v, inbox, team)
		if len(ignored) == 0 {
			return nil
		}
		fix := describeFormConversion(v, inbox)
		if inbox.Rules.Forms == store.FormsByInbox {
			fix = fmt.Sprintf("pause the rule (rondo rule pause %q)", rule.ID)
		}
		return warnOfIgnoredSettings(rule.ID, team, ignored, fix)
	}
	return nil
}

// describeFormConversion says how to make an inbox assign its own forms.
func describeFormConversion(v *store.State, inbox store.Inbox) string {
	fix := fmt.Sprintf("set assignment.forms to assign (rondo inbox set %s --forms assign)", inbox.ID)
	if !v.Has(feature.InboxLeads) {
		return "finish the upgrade, and then " + fix
	}
	return fix
}

// WarnOfCatchAllFormRule warns if a rule that is about to be published would take all leads from an inbox that assigns them.
func WarnOfCatchAllFormRule(v *store.State, id store.RuleID, body *store.RuleBody) []WarningView {
	inbox, _ := v.Inboxes.ByID(body.On.Inbox)
	team, isCatchAll := fsm.CatchAllFormTeam(store.Rule{Live: body}, inbox.ID)
	if !isCatchAll || inbox.Rules.Forms != store.FormsByInbox {
		return nil
	}
	return warnOfIgnoredSettings(id, team, []string{"team", "mode", "office hours"}, "pause the rule")
}

func warnOfIgnoredSettings(rule store.RuleID, team store.TeamID, settings []string, fix string) []WarningView {
	return []WarningView{{Code: "form_rule_disagrees", Detail: fmt.Sprintf(
		"rule %q sends this inbox's forms to team %q, so leads ignore the inbox's %s; to route them like messages, %s",
		rule, team, strings.Join(settings, ", "), fix)}}
}

// WarnOfPausedFormRules names the rules that the latest change of an inbox has paused.
func WarnOfPausedFormRules(v *store.State, inbox store.Inbox) (warnings []WarningView) {
	for rule := range v.Rules.InOrder() {
		if _, isCatchAll := fsm.CatchAllFormTeam(rule, inbox.ID); isCatchAll && rule.Revision == inbox.Revision {
			warnings = append(warnings, WarningView{Code: "form_rule_paused", Detail: fmt.Sprintf(
				"rule %q is paused, because the inbox assigns its own forms; open leads stay where they are", rule.ID)})
		}
	}
	return warnings
}

// settingsIgnoredByFormRule names the inbox's settings that have no effect on the leads that a rule assigns to team.
func settingsIgnoredByFormRule(v *store.State, inbox store.Inbox, team store.TeamID) (names []string) {
	standalone := inbox.Rules.Forms == store.FormsByRules
	for _, setting := range []struct {
		name    string
		ignored bool
	}{
		{"team", v.Teams.IDOf(inbox.Team) != team},
		{"mode", inbox.Mode != store.ModeRotation},
		{"office hours", inbox.Rules.Hours != 0 && inbox.Rules.Outside != store.OutsideAssign},
		{"bot", inbox.Rules.Bot != 0},
		{"last_assignee", inbox.Rules.LastAssignee},
		{"assign_unknown", inbox.Rules.HoldUnknown},
		{"known_without_owner", inbox.Rules.KnownWithoutOwner == store.KnownToTeamInbox},
		{"members", standalone && len(inbox.People.Members)+len(inbox.People.Excluded) > 0},
		{"capacity", standalone && inbox.Capacity.HasLimits()},
		{"service level", standalone && inbox.ServiceLevel.WithinMs != 0},
		{"reassign", standalone && inbox.Rules.Reassign == store.ReassignSupervisors},
	} {
		if setting.ignored {
			names = append(names, setting.name)
		}
	}
	return names
}

func receivesForms(v *store.State, inbox store.Inbox) bool {
	for connector := range v.Connectors.Active() {
		if connector.Kind == fsm.FormKind && connector.Inbox == inbox.Handle {
			return true
		}
	}
	return inbox.Channel.Kind == fsm.FormKind || assignedFormsBefore(v, inbox)
}

// assignedFormsBefore reports whether the inbox assigned its forms until its latest change.
func assignedFormsBefore(v *store.State, inbox store.Inbox) bool {
	previous, found := v.Revisions.CurrentAt(store.ResourceRef{Kind: store.ResourceInbox, Handle: uint64(inbox.Handle)}, inbox.Revision-1)
	if !found {
		return false
	}
	row, _ := store.DecodeRevisionRow[store.Inbox](previous)
	return row.Rules.Forms == store.FormsByInbox
}
