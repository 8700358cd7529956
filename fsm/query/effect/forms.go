package effect

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
)

var noFormRule = Condition{Name: "no_form_rule", code: "form_rule_disagrees", check: func(s subject) *unmetCondition {
	for rule := range s.state.Rules.PublishedIn(store.OnFormSubmitted, store.RuleScope{Inbox: s.inbox.ID}) {
		if rule.Live.On.Inbox != s.inbox.ID { // spares a list of inboxes the comparison with every rule's body
			continue
		}
		team, isCatchAll := fsm.CatchAllFormTeam(rule, s.inbox.ID)
		if !isCatchAll || leavesAllToRules(s.inbox) {
			continue
		}
		ignored := settingsIgnoredByFormRule(s.state, s.inbox, team)
		if rule.Live.OfficeHours == store.RespectOfficeHours && s.inbox.Rules.Forms == store.FormsByInbox {
			ignored = slices.DeleteFunc(ignored, func(name string) bool { return name == "office hours" })
		}
		if len(ignored) == 0 {
			return nil
		}
		return s.describeFormRule(rule.ID, team, ignored)
	}
	return nil
}}

// MayLoseLeads reports whether an inbox closes the leads that no rule assigns, without anybody having allowed that.
func MayLoseLeads(inbox store.Inbox) bool {
	return inbox.Rules.Forms == store.FormsByRules && !inbox.Rules.AllowUnassignedForms
}

// UnassignedFormsCode is the code of an inbox that leaves its forms to rules, and has no such rule.
const UnassignedFormsCode = "forms_unassigned"

var formRouting = Condition{Name: "form_routing", code: UnassignedFormsCode, check: func(s subject) *unmetCondition {
	if !MayLoseLeads(s.inbox) || !s.receivesForms() {
		return nil
	}
	for rule := range s.state.Rules.PublishedIn(store.OnFormSubmitted, store.RuleScope{Inbox: s.inbox.ID}) {
		applies := rule.Live.On.Inbox == "" || rule.Live.On.Inbox == s.inbox.ID
		discards := slices.ContainsFunc(rule.Live.Steps, func(step store.Step) bool { return step.Close != nil })
		if applies && !discards {
			return nil
		}
	}
	return s.describeFormConversion("no rule assigns this inbox's forms, so their leads close unassigned")
}}

// leavesAllToRules reports whether an inbox would assign no lead by itself, so that pausing its rule would stop all assignments.
func leavesAllToRules(inbox store.Inbox) bool {
	return inbox.Rules.Forms == store.FormsByInbox && inbox.Mode == store.ModeManual && inbox.Team == 0
}

// CheckFormRule reports a rule that is about to be published if it would take all leads from an inbox that assigns them.
func CheckFormRule(s *store.State, id store.RuleID, body *store.RuleBody) []Finding {
	inbox, _ := s.Inboxes.ByID(body.On.Inbox)
	team, isCatchAll := fsm.CatchAllFormTeam(store.Rule{Live: body}, inbox.ID)
	if !isCatchAll || inbox.Rules.Forms != store.FormsByInbox || leavesAllToRules(inbox) {
		return nil
	}
	missing := subject{state: s, inbox: inbox}.describeFormRule(id, team, []string{"team", "mode", "office hours"})
	return []Finding{newFinding("assignment.forms", noFormRule, missing)}
}

func (s subject) describeFormRule(rule store.RuleID, team store.TeamID, ignored []string) *unmetCondition {
	missing := s.describeFormConversion(mention.Sprintf(
		"rule %q sends this inbox's forms to team %q, so leads ignore the inbox's %s", rule, team, strings.Join(ignored, ", ")))
	if s.inbox.Rules.Forms == store.FormsByInbox {
		missing.fix = "pause the rule"
		missing.command = mention.Sprintf("rondo rule pause %s", rule)
	}
	missing.fix = "to route them like messages, " + missing.fix
	return missing
}

// describeFormConversion says how to make the inbox assign its own forms.
func (s subject) describeFormConversion(problem string) *unmetCondition {
	fix := "set assignment.forms to assign"
	if !s.state.Has(feature.InboxLeads) {
		fix = "finish the upgrade, and then " + fix
	}
	return &unmetCondition{problem: problem, fix: fix, command: s.formatInboxCommand("--forms assign")}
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

// FormsMakeOwners reports whether an inbox is set up to receive forms, and their leads make owners.
func FormsMakeOwners(s *store.State, inbox store.Inbox) bool {
	if inbox.Rules.FormOwners == store.FormsIgnoreOwners {
		return false
	}
	for rule := range s.Rules.PublishedFor(store.OnFormSubmitted) {
		if rule.Live.On.Inbox == "" || rule.Live.On.Inbox == inbox.ID {
			return true
		}
	}
	return subject{state: s, inbox: inbox}.receivesForms()
}

func (s subject) receivesForms() bool {
	for connector := range s.state.Connectors.Active() {
		if connector.Kind == fsm.FormKind && connector.Inbox == s.inbox.Handle {
			return true
		}
	}
	return s.inbox.Channel.Kind == fsm.FormKind || s.previous.Rules.Forms == store.FormsByInbox
}
