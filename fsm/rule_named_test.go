package fsm

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestRemovalsWarnOfRules: who removes what a rule in force names is told so, and not
// for a draft, nor for a rule that is paused. What a condition compares with counts.
func TestRemovalsWarnOfRules(t *testing.T) {
	is := func(field, value string) *store.Condition {
		return &store.Condition{Field: field, Op: store.OpIs, Value: value}
	}
	for name, body := range map[string]store.RuleBody{
		"team":     {On: store.Trigger{On: store.OnOpened}, Steps: []store.Step{{Branch: &store.BranchStep{If: is("contact.vip", "true"), Then: []store.Step{{Assign: &store.AssignStep{Team: "team"}}}}}}},
		"agent":    {On: store.Trigger{On: store.OnOpened}, When: &store.Condition{Not: is("contact.owner", "agent")}, Steps: []store.Step{{Close: &store.PlainStep{}}}},
		"inbox":    {On: store.Trigger{On: store.OnOpened, Inbox: "inbox"}, Steps: []store.Step{{Close: &store.PlainStep{}}}},
		"schedule": {On: store.Trigger{On: store.OnOpened}, Steps: []store.Step{{Wait: &store.WaitStep{Schedule: "schedule", Until: "opened"}}}},
	} {
		for state, want := range map[string]store.Warnings{"draft": 0, "paused": 0, "published": store.WarnNamedByRules} {
			l := newHarness(t)
			l.mustApply(PutAgent{ID: "agent", Name: "A"}, PutTeam{ID: "team", Name: "T"}, PutInbox{ID: "inbox", Name: "I"},
				PutSchedule{ID: "schedule", Name: "S", Zone: "UTC", Weekly: []WeeklyHours{{[]string{"mon"}, "09:00", "17:00"}}})
			l.mustApply(PutRule{ID: "r", Name: "R", RuleBody: body})
			if state != "draft" {
				l.mustApply(PublishRule{"r"})
			}
			if state == "paused" {
				l.mustApply(PauseRule{"r"})
			}
			remove := map[string]Command{"team": DeleteTeam{"team"}, "agent": DeleteAgent{ID: "agent"}, "inbox": DeleteInbox{"inbox"}, "schedule": DeleteSchedule{"schedule"}}
			resourceKind := map[string]store.Noun{"team": store.NounTeam, "agent": store.NounAgent, "inbox": store.NounInbox, "schedule": store.NounSchedule}[name]
			named := slices.Equal(RulesNaming(l.state, resourceKind, name), []store.RuleID{"r"})
			if got := l.mustApply(remove[name])[0].Result.Warnings; got&store.WarnNamedByRules != want || named != (want != 0) {
				t.Errorf("%s, %s: %v, named %v", name, state, got.Names(), named)
			}
		}
	}
}

// TestReferenceDeletedBeforePublishing: what is deleted behind the writing of a rule is found
// when it is put in force, by publishing, resuming or rolling back.
func TestReferenceDeletedBeforePublishing(t *testing.T) {
	l := newHarness(t)
	body := ruleWithID("r")
	body.Steps = []store.Step{{Assign: &store.AssignStep{Team: "team"}}}
	l.mustApply(PutTeam{ID: "team", Name: "T"}, body, PublishRule{"r"})
	row, _ := l.state.Rules.ByID("r")
	l.mustApply(PauseRule{"r"}, DeleteTeam{"team"})
	for _, c := range []Command{PublishRule{"r"}, ResumeRule{"r"}, RollBackRule{"r", row.Revision}} {
		r := l.mustReject(c)
		if r.Reason != store.UnknownReference || len(r.Fields) != 1 || r.Fields[0].Pointer != "/steps/0/assign/team" || r.Fields[0].Code != "unknown_team" {
			t.Errorf("%T: %+v", c, r)
		}
	}
	l.mustApply(PutTeam{ID: "team", Name: "T"}, ResumeRule{"r"})
}

// TestUnknownReferencesAreLimited: a refusal names the first of them only.
func TestUnknownReferencesAreLimited(t *testing.T) {
	for _, n := range []int{store.MaxUnknownTold, store.MaxUnknownTold + 1} {
		l := newHarness(t)
		body := ruleWithID("r")
		body.Steps = slices.Repeat([]store.Step{{Follow: &store.FollowStep{Agent: "x"}}}, n)
		l.mustApply(body)
		if r := l.mustReject(PublishRule{"r"}); len(r.Fields) != store.MaxUnknownTold {
			t.Errorf("%d of %d are named", len(r.Fields), n)
		}
	}
}
