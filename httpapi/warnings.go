package httpapi

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A warningView is a warning about a request that succeeded.
type warningView struct {
	Code   string `json:"code"`
	Detail string `json:"detail"`
}

// warnOfRuleReferences returns the warning that published rules refer to a deleted resource, with the
// ids of the rules that still do. A replay may find other rules, or none, in which case the
// generic warning is used.
func warnOfRuleReferences(d applied, resourceKind store.Noun, id string) []warningView {
	if d.Warnings&store.WarnNamedByRules == 0 {
		return nil
	}
	rules := fsm.RulesNaming(d.state, resourceKind, id)
	if len(rules) == 0 {
		return nil
	}
	const shown = 10
	names, more := make([]string, 0, shown), ""
	for _, rule := range rules[:min(len(rules), shown)] {
		names = append(names, string(rule))
	}
	if n := len(rules) - shown; n > 0 {
		more = fmt.Sprintf(" and %d more", n)
	}
	return []warningView{{"named_by_rules", fmt.Sprintf("published rules refer to this %s: %s%s; remove the references and publish the rules again (GET /v1/rules/{id}/lint?of=live shows where)",
		resourceKind, strings.Join(names, ", "), more)}}
}

// warnOfManualInbox warns if an inbox names a team but is in manual mode, the default.
func warnOfManualInbox(_ *store.State, put fsm.PutInbox) []warningView {
	if put.Assignment.Team == "" || put.Assignment.Mode != "" && put.Assignment.Mode != "manual" {
		return nil
	}
	return []warningView{{"manual_mode", fmt.Sprintf("the inbox has a team but is in manual mode, so only rules assign its conversations; to assign all of them, "+
		"set assignment.mode to rotation (rondo inbox set %s --mode rotation)", put.ID)}}
}

// warnOfAbsentTeam warns if a team assigns automatically, and none of its members is eligible.
func warnOfAbsentTeam(v *store.State, put fsm.PutTeam) []warningView {
	team, _ := v.Teams.ByID(put.ID)
	if team.ByHand {
		return nil
	}
	if team.Members == 0 {
		return []warningView{{"team_empty", fmt.Sprintf("the team has no members, so it assigns nothing; add some (rondo team set %s --members AGENT)", put.ID)}}
	}
	now, _ := store.PresentRevision(v, store.Subject{Noun: store.NounTeam, Handle: uint64(team.Handle)})
	for _, agent := range now.Seats {
		if member, _ := v.Members.Of(team.Handle, agent); member.Verdict == 0 { // eligible
			return nil
		}
	}
	return viewWarnings(store.WarnTeamUnavailable)
}

// warnOfUnusedPause warns if a team pauses agents after missed offers, but makes no offers.
func warnOfUnusedPause(_ *store.State, team store.Team) []warningView {
	if team.Rotation.PauseAfterMissed == 0 || team.Rotation.OfferMs > 0 {
		return nil
	}
	return []warningView{{"pause_without_offers", "pause_after_missed has no effect, because the team does not require acceptance; set offer_seconds too"}}
}

// viewWarnings appends a command's warnings to known, skipping duplicate codes. It returns nil
// if there are none.
func viewWarnings(w store.Warnings, known ...warningView) []warningView {
	for code, sentence := range w.All() {
		if !slices.ContainsFunc(known, func(v warningView) bool { return v.Code == code }) {
			known = append(known, warningView{code, sentence})
		}
	}
	return known
}
