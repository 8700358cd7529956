// Package effect finds the settings of teams and inboxes that have no effect as configured.
//
// settings.go declares the conditions that each setting depends on, and the other files check them.
// Nothing is stored, so a finding appears and disappears with whichever team, inbox, group or rule causes it.
// Conditions never look at presence or load: a team whose members are all away is configured correctly.
package effect

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
)

// DefaultCode is the warning code of every condition that has none of its own.
const DefaultCode = "setting_without_effect"

// A Setting is a field of a team or an inbox, and the conditions that it depends on.
type Setting struct {
	Path  string // the field in the API, such as rotation.strategy
	Needs []Condition

	isSet func(subject) bool // whether someone chose a value; a default causes no warning
}

// A Condition must hold for a setting to have its effect.
type Condition struct {
	Name string

	code        string
	check       func(subject) *unmetCondition // nil if the condition holds
	checksWrite func(subject) bool            // whether to check a write even if the setting has its default; may be nil
}

// An unmetCondition says what is missing, and how to supply it. Its texts name resources with mention.Sprintf.
type unmetCondition struct {
	scope   string // limits "... has no effect" to some conversations
	reason  string // completes "... has no effect, because"
	problem string // replaces that whole clause if only a part of the effect is lost
	fix     string
	command string
	rule    store.RuleID
	team    store.TeamID // the team that the command changes; default: the inbox's
}

// A subject is the team or inbox that is being checked.
type subject struct {
	state    *store.State
	team     store.Team // for an inbox, its team
	inbox    store.Inbox
	previous store.Inbox // the inbox before the write; on a read, the inbox itself

	previousTeam store.Team // likewise for a team
}

func isTeamWrite(s subject) bool { return s.team.Revision != s.previousTeam.Revision }

// A Finding is a setting with an unmet condition.
type Finding struct {
	Setting string
	Needs   string // the condition's name
	Code    string
	Detail  string // what is missing, and how to supply it
	Command string // supplies it; words in capitals are placeholders

	OverriddenBy store.RuleID // the rule that causes the finding, if any
	FixedInTeam  store.TeamID // set if an inbox's setting needs a change of its team

	DetailText, CommandText mention.Text // Detail and Command, for a caller who may not see everything
}

// CheckTeam returns a team's settings without effect.
func CheckTeam(s *store.State, team store.Team) []Finding {
	return CheckTeamChange(s, team, team)
}

// CheckTeamChange is CheckTeam for the response to a write. It also reports a new value that loses a part of its effect.
func CheckTeamChange(s *store.State, previous, team store.Team) []Finding {
	if team.Removed {
		return nil
	}
	checked := subject{state: s, team: team, previousTeam: previous}
	return append(checkSettings(TeamSettings, checked), checkRepliesForTeam(checked)...)
}

// CheckInbox returns an inbox's settings without effect.
func CheckInbox(s *store.State, inbox store.Inbox) []Finding {
	return CheckInboxChange(s, inbox, inbox)
}

// CheckInboxChange is CheckInbox for the response to a write. It also reports a new value that has only its lesser
// effect, such as the team of a manual inbox. That can be intended, so reads do not repeat it.
func CheckInboxChange(s *store.State, previous, inbox store.Inbox) []Finding {
	if inbox.Removed {
		return nil
	}
	team, _ := s.Teams.Get(inbox.Team)
	checked := subject{state: s, team: team, inbox: inbox, previous: previous}
	return append(checkSettings(InboxSettings, checked), checkSettings(replySettings, checked)...)
}

func checkSettings(settings []Setting, s subject) (findings []Finding) {
	for _, setting := range settings {
		isSet := setting.isSet != nil && setting.isSet(s)
		for _, condition := range setting.Needs {
			checksWrite := condition.checksWrite != nil && condition.checksWrite(s)
			if !isSet && !checksWrite {
				continue
			}
			if missing := condition.check(s); missing != nil {
				found := newFinding(setting.Path, condition, missing)
				if s.inbox.Handle != 0 && strings.HasPrefix(missing.command, "rondo team ") {
					found.FixedInTeam = cmp.Or(missing.team, s.team.ID)
				}
				findings = append(findings, found)
			}
		}
	}
	return findings
}

func newFinding(path string, condition Condition, missing *unmetCondition) Finding {
	problem := cmp.Or(missing.problem, path+" has no effect"+missing.scope+", because "+missing.reason)
	detail := mention.Text(fmt.Sprintf("%s; %s (%s)", problem, missing.fix, missing.command))
	command := mention.Text(missing.command)
	return Finding{
		Setting: path,
		Needs:   condition.Name,
		Code:    cmp.Or(condition.code, DefaultCode),
		Detail:  detail.RenderAll(),
		Command: command.RenderAll(),

		OverriddenBy: missing.rule,
		DetailText:   detail,
		CommandText:  command,
	}
}

// ListNames returns the paths of the settings that have conditions, and the names of those conditions, both sorted.
func ListNames() (paths, conditions []string) {
	for _, setting := range slices.Concat(TeamSettings, InboxSettings, replySettings) {
		if setting.isSet == nil { // never listed by a read
			continue
		}
		for _, condition := range setting.Needs {
			paths = append(paths, setting.Path)
			conditions = append(conditions, condition.Name)
		}
	}
	slices.Sort(paths)
	slices.Sort(conditions)
	return slices.Compact(paths), slices.Compact(conditions)
}
