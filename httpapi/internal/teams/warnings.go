package teams

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// warnOfAbsentTeam warns if a new team assigns automatically, and none of its members is eligible.
func warnOfAbsentTeam(d rest.Applied, put fsm.PutTeam) []render.WarningView {
	v := d.State
	team, _ := v.Teams.ByID(put.ID)
	if !d.Created || team.AutoAssignOff {
		return nil
	}
	if team.Members == 0 {
		return []render.WarningView{{Code: "team_empty", Detail: fmt.Sprintf("the team has no members, so it assigns nothing; add some (rondo team set %s --members AGENT)", put.ID)}}
	}
	return warnIfNobodyIsEligible(v, team)
}

// warnOfAbsentFirstMembers is warnOfAbsentTeam for a team that was empty before its latest change.
func warnOfAbsentFirstMembers(v *store.State, team store.Team) []render.WarningView {
	earlier, found := v.Revisions.CurrentAt(store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)}, team.Revision-1)
	hasFirstMembers := found && len(earlier.Seats) == 0 && team.Members > 0
	if !hasFirstMembers || team.AutoAssignOff {
		return nil
	}
	return warnIfNobodyIsEligible(v, team)
}

func warnIfNobodyIsEligible(v *store.State, team store.Team) []render.WarningView {
	now, _ := v.CurrentRevision(store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)})
	for _, agent := range now.Seats {
		if member, _ := v.Members.Lookup(team.Handle, agent); member.Verdict == 0 { // eligible
			return nil
		}
	}
	return render.ViewWarnings(store.WarnTeamUnavailable)
}

func warnOfTeamSettings(v *store.State, team store.Team) []render.WarningView {
	return render.WarnOfIneffectiveSettings(effect.CheckTeam(v, team))
}

func warnOfChangedTeam(v *store.State, team store.Team) []render.WarningView {
	previous := findPreviousRow[store.Team](v, store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)}, team.Revision)
	warnings := render.WarnOfIneffectiveSettings(effect.CheckTeamChange(v, previous, team))
	if previous.Removed { // the team counts as new, so warnOfAbsentTeam has checked it
		return warnings
	}
	return append(warnings, warnOfAbsentFirstMembers(v, team)...)
}

func warnOfAgentSettings(d rest.Applied, put fsm.PutAgent) []render.WarningView {
	agent, _ := d.State.Agents.ByID(put.ID)
	return render.WarnOfIneffectiveSettings(effect.CheckAgent(d.State, agent))
}

// warnOfOverwrittenRole warns of a changed role, unless it is the one that the issuer last named.
func warnOfOverwrittenRole(a *rest.API, d rest.Applied) []render.WarningView {
	agent, _ := d.State.Agents.Get(store.AgentHandle(d.Subject.Handle))
	if agent.Revision != d.Seq || !a.Auth.SSO.SetsRoleOf(d.State, agent) {
		return nil
	}
	credential, _ := d.State.Credentials.Get(agent.Handle)
	isIssuersRole := credential.LastSignOn.AtMs != 0 && credential.LastSignOn.Role == agent.Role
	if isIssuersRole || findPreviousRow[store.Agent](d.State, d.Subject, d.Seq).Role == agent.Role {
		return nil
	}
	return []render.WarningView{{Code: "role_follows_issuer",
		Detail: "the agent's next single sign-on replaces this role with the one that oidc.roles gives them; change their groups at the issuer"}}
}

// warnOfAddressAsID warns if a new agent's id is the email address of another agent, whom the caller may have meant.
func warnOfAddressAsID(c *rest.Request, d rest.Applied, put fsm.PutAgent) []render.WarningView {
	if !d.Created || !strings.Contains(string(put.ID), "@") || c.Principal.Caller(d.State).CheckPermission("agents.read") != nil {
		return nil
	}
	for other := range d.State.Agents.AscendByID("") {
		if other.ID != put.ID && store.IsSameEmail(other.Email, string(put.ID)) {
			return []render.WarningView{render.WarnOfAddressAsID(store.ResourceAgent, string(put.ID), string(other.ID))}
		}
	}
	return nil
}

func warnOfInboxSettings(v *store.State, inbox store.Inbox) []render.WarningView {
	return render.WarnOfIneffectiveSettings(effect.CheckInbox(v, inbox))
}

func warnOfChangedInbox(v *store.State, inbox store.Inbox) []render.WarningView {
	previous := findPreviousRow[store.Inbox](v, store.ResourceRef{Kind: store.ResourceInbox, Handle: uint64(inbox.Handle)}, inbox.Revision)
	if previous.Removed {
		previous = store.Inbox{}
	}
	return slices.Concat(
		render.WarnOfPausedFormRules(v, inbox),
		render.WarnOfIneffectiveSettings(effect.CheckInboxChange(v, previous, inbox)),
		warnOfEarlierInInbox(v, previous, inbox),
		render.WarnOfInboxAccess(v, inbox),
		warnOfRulesReadingPreviews(v, previous, inbox),
		warnOfClosing(v, previous, inbox),
		warnOfBotWithoutStatus(v, previous, inbox),
	)
}

// warnOfBotWithoutStatus warns if an inbox's new bot is listed as unavailable, although it is about to get conversations.
func warnOfBotWithoutStatus(v *store.State, previous, inbox store.Inbox) []render.WarningView {
	bot, exists := v.Agents.GetUnlessRemoved(inbox.Rules.Bot)
	isNew := exists && bot.Handle != previous.Rules.Bot
	isBlocked := bot.Suspended || bot.NotOnboarded
	if !isNew || isBlocked || bot.LatestPresence != 0 {
		return nil
	}
	return []render.WarningView{render.Warningf("bot_without_status",
		"bot %s is listed as unavailable, but gets the inbox's conversations until you first set its status; "+
			"confirm that it works (rondo agent available %[1]s), or switch it off (rondo agent away %[1]s)", bot.ID)}
}

// findPreviousRow returns a resource as it was before a revision, or the zero value if it was new.
func findPreviousRow[R any](v *store.State, resource store.ResourceRef, revision uint64) (none R) {
	earlier, found := v.Revisions.CurrentAt(resource, revision-1)
	if !found {
		return none
	}
	previous, err := store.DecodeRevisionRow[R](earlier)
	if err != nil {
		return none
	}
	return previous
}

// warnOfClearedAssignee checks the requested default assignee, whom an inbox in another mode does not store.
func warnOfClearedAssignee(d rest.Applied, put fsm.PutInbox) []render.WarningView {
	if d.Warnings&store.WarnDefaultAssigneeTurnedOff == 0 {
		return nil
	}
	requested, _ := d.State.Inboxes.ByID(put.ID)
	agent, _ := d.State.Agents.ByID(put.Assignment.Agent)
	requested.Rules.DefaultAssignee = agent.Handle
	isUnrelated := func(finding effect.Finding) bool { return finding.Code != "default_assignee_turned_off" }
	return render.WarnOfIneffectiveSettings(slices.DeleteFunc(effect.CheckInbox(d.State, requested), isUnrelated))
}

// warnOfFormOwners warns a caller who asks for no owners that forms still make owners. A body that has both settings, and
// leaves set_owner as it was, only repeats what the caller has read.
func warnOfFormOwners(c *rest.Request, d rest.Applied, put fsm.PutInbox) []render.WarningView {
	inbox, _ := d.State.Inboxes.ByID(put.ID)
	if c.StatedValue("assignment", "set_owner") != store.NeverSetOwner.String() || !effect.FormsMakeOwners(d.State, inbox) {
		return nil
	}
	resource := store.ResourceRef{Kind: store.ResourceInbox, Handle: uint64(inbox.Handle)}
	previous := findPreviousRow[store.Inbox](d.State, resource, inbox.Revision)
	if c.StatedValue("assignment", "form_owners") != nil && previous.Rules.SetOwner == store.NeverSetOwner {
		return nil
	}
	return []render.WarningView{{Code: "forms_make_owners", Detail: fmt.Sprintf(
		"set_owner applies only to messages, so the assignee of a form's lead still becomes the contact's owner; "+
			"to prevent that, set assignment.form_owners to ignore (rondo inbox set %s --form-owners ignore)", inbox.ID)}}
}

// warnOfRulesReadingPreviews names the rules that lose their input when an inbox turns previews off.
func warnOfRulesReadingPreviews(v *store.State, previous, inbox store.Inbox) (warnings []render.WarningView) {
	if !previous.Previews || inbox.Previews {
		return nil
	}
	for _, rule := range rulelint.ListRulesReadingPreviews(v, inbox.ID) {
		warnings = append(warnings, render.Warningf(string(rulelint.PreviewsOff),
			"rule %q tests the text of messages, which this inbox no longer keeps; turn previews on again (rondo inbox set %s --previews)",
			rule, inbox.ID))
	}
	return warnings
}

// warnOfClosing says how many conversations a change of an existing inbox is about to close.
func warnOfClosing(v *store.State, previous, inbox store.Inbox) []render.WarningView {
	days := inbox.Rules.CloseInactiveDays
	isChanged := days != previous.Rules.CloseInactiveDays || v.SeesRepliesIn(&inbox) != v.SeesRepliesIn(&previous)
	if days == 0 || !isChanged || previous.Handle == 0 {
		return nil
	}
	count := fsm.CountClosingInactive(v, inbox.Handle)
	detail := fmt.Sprintf("inactive conversations that will close in ten minutes: %d", count)
	if count > 0 {
		detail += fmt.Sprintf("; their owners stay; to keep them open, turn this off (rondo inbox set %s --close-inactive never)", inbox.ID)
	}
	return []render.WarningView{{Code: "closes_inactive", Detail: detail, Count: &count}}
}
