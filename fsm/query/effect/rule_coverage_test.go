package effect

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func mustApply[C fsm.Command](t *testing.T, s *store.State, format string, args ...any) {
	t.Helper()
	var command C
	if err := json.Unmarshal(fmt.Appendf(nil, format, args...), &command); err != nil {
		t.Fatal(err)
	}
	item := fsm.NewItem(command, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(s.Index)})
	if rejection := store.Must(fsm.DryRun(s, item))[0].Rejection; rejection != nil {
		t.Fatalf("%+v: %+v", command, rejection)
	}
}

// newOverridableCompany has three teams and their inboxes, with every setting that a rule can override.
func newOverridableCompany(t *testing.T) *store.State {
	s := store.NewState()
	s.NowMs, s.FeatureLevel = 1_800_000_000_000, store.MaxFeatureLevel
	mustApply[fsm.PutAgent](t, s, `{"id":"ana","name":"Ana"}`)
	mustApply[fsm.PutAgent](t, s, `{"id":"ben","name":"Ben"}`)
	for _, id := range []string{"a", "b", "c"} {
		mustApply[fsm.PutTeam](t, s, `{"id":%q,"name":"Team","members":[{"agent":"ana","weight":2},{"agent":"ben"}],
			"rotation":{"strategy":"weighted","assign_to":"anyone"},"capacity":{"open":3}}`, id)
		mustApply[fsm.PutInbox](t, s, `{"id":%q,"name":"Inbox","capacity":{"open":2},
			"assignment":{"mode":"rotation","team":%[1]q,"last_assignee":true,"unanswered_waits":"ignore"}}`, id)
	}
	return s
}

func publish(s *store.State, trigger store.Trigger, when *store.Condition, step store.AssignStep) {
	body := store.RuleBody{On: trigger, When: when, Steps: []store.Step{{Assign: &step}}}
	s.Rules.Put(store.Rule{ID: "r", Handle: 1, Position: 1, State: store.RulePublished, Draft: body, Live: &body})
}

func listOverridden(s *store.State, teams []store.Team, inboxes []store.Inbox) (found []string) {
	add := func(id any, findings []Finding) {
		for _, finding := range findings {
			if finding.OverriddenBy == "r" {
				found = append(found, fmt.Sprint(finding.Needs, " ", id, " ", finding.Setting))
			}
		}
	}
	for _, team := range teams {
		add(team.ID, CheckTeam(s, team))
	}
	for _, inbox := range inboxes {
		add(inbox.ID, CheckInbox(s, inbox))
	}
	return found
}

var vipCondition = &store.Condition{Field: "contact.tags", Op: store.OpHas, Value: "vip"}

func TestListOverridableLosesNoFinding(t *testing.T) {
	company := newOverridableCompany(t)
	var triggers []store.Trigger
	for _, on := range fsm.Triggers() {
		triggers = append(triggers, store.Trigger{On: on}, store.Trigger{On: on, Inbox: "b"}, store.Trigger{On: on, Team: "c"})
	}
	withOptions := store.AssignStep{Team: "b"}
	withOptions.Strategy, withOptions.AssignTo, withOptions.IgnoreLimit = "least_open", "available", true
	steps := []store.AssignStep{{Team: "a"}, {Agent: "ana"}, withOptions, {Team: "c", Otherwise: []store.Step{{Assign: &withOptions}}}}
	seen := map[string]bool{}
	for _, trigger := range triggers {
		for _, when := range []*store.Condition{nil, vipCondition} {
			for _, step := range steps {
				s := company.Clone()
				publish(s, trigger, when, step)
				want := listOverridden(s, slices.Collect(s.Teams.AscendByID("")), slices.Collect(s.Inboxes.AscendByID("")))
				teams, inboxes := ListOverridable(s, "r")
				if got := listOverridden(s, teams, inboxes); !slices.Equal(got, want) {
					t.Errorf("on %+v, when %v, assign %+v: got %q, want %q", trigger, when, step, got, want)
				}
				for _, finding := range want {
					var condition string
					_, _ = fmt.Sscan(finding, &condition)
					seen[condition] = true
				}
			}
		}
	}
	want := []string{NeedsNoAssigningRule, "no_rule_override", "reported_replies"}
	if got := slices.Sorted(maps.Keys(seen)); !slices.Equal(got, want) {
		t.Errorf("the rules broke the conditions %q, want %q", got, want)
	}
}

func TestConditionalRuleOverridesOnlyItsTeam(t *testing.T) {
	s := newOverridableCompany(t)
	publish(s, store.Trigger{On: store.OnOpened}, vipCondition, store.AssignStep{Team: "b"})
	if teams, inboxes := ListOverridable(s, "r"); len(teams) != 1 || len(inboxes) != 0 {
		t.Errorf("got %d teams and %d inboxes to check, want 1 and 0", len(teams), len(inboxes))
	}
}
