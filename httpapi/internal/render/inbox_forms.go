package render

import (
	"fmt"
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
	fix := fmt.Sprintf("set assignment.forms to assign (rondo inbox set %s --forms assign)", inbox.ID)
	if !v.Has(feature.InboxLeads) {
		fix = "finish the upgrade, and then " + fix
	}
	hasRule := false
	for rule := range v.Rules.PublishedFor(store.OnFormSubmitted) {
		hasRule = hasRule || rule.Live.On.Inbox == "" || rule.Live.On.Inbox == inbox.ID
		team, isCatchAll := fsm.CatchAllFormTeam(rule, inbox.ID)
		if !isCatchAll {
			continue
		}
		ignored := settingsIgnoredByFormRule(v, inbox, team)
		if len(ignored) == 0 {
			return nil
		}
		if inbox.Rules.Forms == store.FormsByInbox {
			fix = fmt.Sprintf("pause the rule (rondo rule pause %q)", rule.ID)
		}
		return []WarningView{{Code: "form_rule_disagrees", Detail: fmt.Sprintf(
			"rule %q sends this inbox's forms to team %q, so leads ignore the inbox's %s; to route them like messages, %s",
			rule.ID, team, strings.Join(ignored, ", "), fix)}}
	}
	if hasRule || inbox.Rules.Forms == store.FormsByInbox || !receivesForms(v, inbox) {
		return nil
	}
	return []WarningView{{Code: "forms_unassigned", Detail: "no rule assigns this inbox's forms, so their leads close unassigned; " + fix}}
}

// WarnOfPausedFormRules names the rules that the latest change of an inbox has paused.
func WarnOfPausedFormRules(v *store.State, inbox store.Inbox) (warnings []WarningView) {
	for rule := range v.Rules.InOrder() {
		if _, isCatchAll := fsm.CatchAllFormTeam(rule, inbox.ID); isCatchAll && rule.Revision == inbox.Revision {
			warnings = append(warnings, WarningView{Code: "form_rule_paused", Detail: fmt.Sprintf(
				"rule %q was paused, because the inbox now assigns its own forms; open leads stay where they are", rule.ID)})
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
	return inbox.Channel.Kind == fsm.FormKind
}
