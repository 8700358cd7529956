package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// An effectCase shows the effect of one setting. Its steps are separated by semicolons; see effectRun.runStep.
type effectCase struct {
	value string // JSON
	given string // the steps before the setting is changed, which meet its conditions
	steps string // the steps whose results the setting must change
}

// effectSetup precedes every case. The schedule is closed on the day of the test.
const effectSetup = `PUT agents/a {"name":"A"}; PUT agents/b {"name":"B"}; PUT agents/c {"name":"C"}; available a; available b;
	PUT schedules/closed {"name":"Mondays","zone":"UTC","weekly":[{"days":["mon"],"from":"09:00","to":"17:00"}]};
	PUT teams/t {"name":"T","members":[{"agent":"b"},{"agent":"a"}]};
	PUT inboxes/i {"name":"I","assignment":{"mode":"rotation","team":"t"}};
	PUT inboxes/j {"name":"J","assignment":{"mode":"rotation","team":"t"}}`

// An effectRun executes steps against the API, and records their results.
type effectRun struct {
	t             *testing.T
	cluster       *fakeCluster
	handler       http.Handler
	conversations []store.ConversationID // in the order of opening
	requests      int
	results       []string
}

func startEffectRun(t *testing.T) *effectRun {
	t.Helper()
	cluster := newClusterAtLatestLevel(t)
	run := &effectRun{t: t, cluster: cluster, handler: newHandler(t, cluster)}
	run.runSteps(effectSetup)
	return run
}

// runSteps returns the last response.
func (r *effectRun) runSteps(steps string) (response string) {
	r.t.Helper()
	for step := range strings.SplitSeq(steps, ";") {
		if words := strings.Fields(step); len(words) > 0 {
			response = r.runStep(append(words, "", ""))
			r.recordConversations()
		}
	}
	return response
}

func (r *effectRun) runStep(words []string) string {
	r.t.Helper()
	switch verb := words[0]; verb {
	case "team": // team PATH VALUE
		return r.mustSend("PATCH", "teams/t", buildSettingPatch(words[1], words[2]))
	case "inbox":
		return r.mustSend("PATCH", "inboxes/i", buildSettingPatch(words[1], words[2]))
	case "available", "away":
		return r.mustSend("PUT", "agents/"+words[1]+"/presence", fmt.Sprintf(`{"status":%q}`, verb))
	case "message": // message ADDRESS...
		for _, address := range words[1 : len(words)-2] {
			r.mustSend("POST", "inboxes/i/messages", fmt.Sprintf(`{"id":"m%d","from":{"address":%q},"text":"Hello"}`, r.requests, address))
		}
	case "close":
		return r.mustSend("POST", "conversations/LAST/close", "")
	case "wait":
		r.cluster.advanceTime(store.Must(time.ParseDuration(words[1])))
	case "find": // find PATH TEXT
		r.results = append(r.results, fmt.Sprint(strings.Contains(r.mustSend("GET", words[1], ""), words[2])))
	case "as": // as AGENT METHOD PATH BODY, which may be rejected
		r.results = append(r.results, fmt.Sprint(r.send(words[2], words[3], words[4], "Rondo-Actor", "agent:"+words[1]).status))
	default:
		return r.mustSend(verb, words[1], strings.Join(words[2:], ""))
	}
	return ""
}

func buildSettingPatch(path, value string) string {
	for _, name := range slices.Backward(strings.Split(strings.TrimSuffix(path, ".weight"), ".")) {
		value = fmt.Sprintf(`{%q:%s}`, name, value)
	}
	return value
}

// send replaces LAST in the path with the newest conversation.
func (r *effectRun) send(method, path, body string, headers ...string) testResponse {
	if count := len(r.conversations); count > 0 {
		path = strings.Replace(path, "LAST", string(r.conversations[count-1]), 1)
	}
	r.requests++
	response := doRequest(r.handler, method, "/v1/"+path, body, headers...)
	var opened struct {
		Conversation struct{ ID store.ConversationID }
	}
	err := json.Unmarshal([]byte(response.body), &opened)
	if id := opened.Conversation.ID; err == nil && id != "" && !slices.Contains(r.conversations, id) {
		r.conversations = append(r.conversations, id)
	}
	return response
}

func (r *effectRun) mustSend(method, path, body string) string {
	r.t.Helper()
	response := r.send(method, path, body)
	if response.status >= http.StatusMultipleChoices {
		r.t.Fatalf("%s %s %s: %s", method, path, body, response.body)
	}
	return response.body
}

// recordConversations leaves out ids and revisions, which differ between runs whatever the setting does.
func (r *effectRun) recordConversations() {
	state := r.cluster.state
	for _, id := range r.conversations {
		row, _ := state.Conversations.ByID(id)
		at := row.Assignment
		r.results = append(r.results, fmt.Sprint(row.Status, at.State, at.Assignee, at.Offered, row.Response.DueMs))
	}
}

// compareWithSetting runs a case with and without its setting. It returns the response to the write of the setting.
func compareWithSetting(t *testing.T, kind, path string, c effectCase) (differs bool, response string) {
	t.Helper()
	with, without := startEffectRun(t), startEffectRun(t)
	response = with.runSteps(fmt.Sprintf("%s; %s %s %s", c.given, kind, path, c.value))
	without.runSteps(c.given + "; PATCH agents/c {}") // takes the same time
	with.runSteps(c.steps)
	without.runSteps(c.steps)
	t.Logf("with:    %q\nwithout: %q", with.results, without.results)
	return !slices.Equal(with.results, without.results), response
}

// TestSettingsChangeResults checks the table of package effect against the API. With its conditions met, a setting
// changes a result and causes no warning. Without one of them, it causes a warning and changes nothing.
func TestSettingsChangeResults(t *testing.T) {
	tier.Require(t, tier.CI)
	for kind, settings := range map[string][]effect.Setting{"team": effect.TeamSettings, "inbox": effect.InboxSettings} {
		for _, setting := range settings {
			t.Run(kind+" "+setting.Path, func(t *testing.T) {
				c, exists := listEffectCases(kind)[setting.Path]
				if !exists {
					t.Fatal("add a case to setting_effects_cases_test.go")
				}
				differs, response := compareWithSetting(t, kind, setting.Path, c)
				if !differs {
					t.Error("the setting changes no result")
				}
				wantTexts(t, response, "!no effect")
				for _, condition := range setting.Needs {
					t.Run("without "+condition.Name, func(t *testing.T) { checkUnmetCondition(t, kind, setting.Path, condition.Name, c) })
				}
			})
		}
	}
}

func checkUnmetCondition(t *testing.T, kind, path, condition string, c effectCase) {
	t.Helper()
	unmet, exists := unmetConditions[condition]
	if !exists {
		t.Fatal("add the condition to unmetConditions")
	}
	c.given += ";" + unmet.steps
	if unmet.value != "" {
		c.value = unmet.value
	}
	differs, response := compareWithSetting(t, kind, path, c)
	if differs {
		t.Error("the setting changes a result, so the warning is wrong")
	}
	wantTexts(t, response, unmet.command)
}

func TestIneffectiveSettingsFollowTheState(t *testing.T) {
	run := startEffectRun(t)
	wantTexts(t, run.runSteps("GET ineffective-settings"), `{"items":[]}`)
	const weights = "members.weight has no effect, because the team's strategy is round_robin"
	wantTexts(t, run.runSteps(`PUT teams/t/members/a {"weight":3}`), weights, effect.DefaultCode)
	run.runSteps(`inbox assignment.outside_hours "wait"`)
	for _, path := range []string{"teams/t", "teams", "ineffective-settings?team=t"} {
		wantTexts(t, run.runSteps("GET "+path), weights, "rondo team set t --strategy weighted", "!outside_hours")
	}
	wantTexts(t, run.runSteps("GET ineffective-settings?inbox=i"), `"needs":"office_hours"`, "!weight")
	wantTexts(t, run.send("GET", "ineffective-settings?team=nope", "").body, "there is no team")

	run.runSteps(`PUT rules/r {"name":"R","on":{"on":"conversation_opened"},"steps":[{"assign":{"team":"t","strategy":"weighted"}}]}`)
	wantTexts(t, run.runSteps("POST rules/r/publish; GET ineffective-settings"), "!weight", "outside_hours")
	wantTexts(t, run.runSteps("POST rules/r/pause; DELETE inboxes/i; GET ineffective-settings"), weights, "!outside_hours")
	wantTexts(t, run.runSteps(`PUT teams/t {"name":"T","warnings":[],"rotation":{"pause_after_missed":2}}`), "pause_without_offers")
}

func TestIntendedManualInboxWarnsOnlyOnce(t *testing.T) {
	run := startEffectRun(t)
	wantTexts(t, run.runSteps(`PUT inboxes/k {"name":"K"}; PATCH inboxes/k {"assignment":{"team":"t"}}`), "manual_mode")
	wantTexts(t, run.runSteps("GET ineffective-settings"), "!manual_mode")
	wantTexts(t, run.runSteps(`PATCH inboxes/k {"name":"Renamed"}`), "!manual_mode")
}

func TestNewModeWarnsOfEarlierConversations(t *testing.T) {
	run := startEffectRun(t)
	wantTexts(t, run.runSteps(`message 1; inbox assignment.mode "manual"; inbox assignment.mode "rotation"`), "!earlier_unassigned")
	wantTexts(t, run.runSteps(`inbox assignment.mode "manual"; message 2; inbox assignment.mode "rotation"`), "bulk requeue --inbox i")
}

func TestRuleThatLeavesASettingUnusedWarnsUntilPaused(t *testing.T) {
	for _, c := range []struct{ setting, steps, condition string }{
		{"members.weight", `team rotation.strategy "weighted"; team members ` + weightedMembers, "no_rule_override"},
		{"rotation.assign_to", `team rotation.assign_to "anyone"`, "no_rule_override"},
		{"capacity.open", "team capacity.open 1", "no_rule_override"},
		{"capacity.agents", `inbox capacity.agents {"a":1}`, "no_rule_override"},
		{"assignment.mode", "", "no_assigning_rule"},
	} {
		t.Run(c.setting, func(t *testing.T) {
			run := startEffectRun(t)
			warning := c.setting + " has no effect on the conversations that rule"
			onPublishing := warning
			if c.condition == effect.NeedsNoAssigningRule { // the rule names no inbox, and lint says so instead
				onPublishing = "takes_over_inbox"
			}
			wantTexts(t, run.runSteps(c.steps+";"+unmetConditions[c.condition].steps), onPublishing)
			wantTexts(t, run.runSteps("GET ineffective-settings"), warning)
			wantTexts(t, run.runSteps("POST rules/r/pause; GET ineffective-settings"), `{"items":[]}`)
			wantTexts(t, run.runSteps("POST rules/r/resume"), onPublishing)
		})
	}
}

func TestWritesReportOverriddenDefaultsAndAgentCapacity(t *testing.T) {
	run := startEffectRun(t)
	run.runSteps(unmetConditions["no_rule_override"].steps)
	wantTexts(t, run.runSteps(`team rotation.assign_to "available"`), "rotation.assign_to has no effect", "!ignore_limits")
	wantTexts(t, run.runSteps(`PATCH agents/a {"limits":{"open":1}}`), "limits.open has no effect")
	wantTexts(t, run.runSteps("available a"), "!no effect")
	wantTexts(t, run.runSteps(`PATCH agents/c {"limits":{"open":1}}`), "!no effect")
	wantTexts(t, run.runSteps("GET ineffective-settings"), `{"items":[]}`)
}

func TestPartialOverrideWarnsOnlyOfAChange(t *testing.T) {
	run := startEffectRun(t)
	run.runSteps(`PUT rules/r {"name":"R","on":{"on":"conversation_opened","inbox":"i"},
		"steps":[{"assign":{"team":"t","strategy":"round_robin"}}]}; POST rules/r/publish`)
	wantTexts(t, run.runSteps(`inbox assignment.mode "manual"`), effect.OverriddenCode)
	wantTexts(t, run.runSteps(`inbox assignment.mode "rotation"`), "!"+effect.OverriddenCode)
	wantTexts(t, run.runSteps(`team rotation.strategy "least_open"`), effect.OverriddenCode)
	wantTexts(t, run.runSteps(`team name "Renamed"`), "!"+effect.OverriddenCode)
	wantTexts(t, run.runSteps("GET ineffective-settings"), `{"items":[]}`)
	wantTexts(t, run.runSteps("DELETE inboxes/j; GET ineffective-settings"), effect.OverriddenCode)
	wantTexts(t, run.runSteps(`POST rules/r/pause; inbox assignment.mode "manual"`), "!"+effect.OverriddenCode)
}

func TestNewMemberOutsideAllInboxesWarnsOnce(t *testing.T) {
	run := startEffectRun(t)
	wantTexts(t, run.runSteps(`inbox members [{"agent":"a"}]; PUT teams/t/members/c`), "!member_no_access")
	wantTexts(t, run.runSteps("DELETE inboxes/j; DELETE teams/t/members/c"), "!member_no_access")
	wantTexts(t, run.runSteps("PUT teams/t/members/c"), "member_no_access", "rondo inbox members add")
	wantTexts(t, run.runSteps("GET ineffective-settings"), `{"items":[]}`)
}

func TestResumedRuleNamesTheRuleThatItPartlyShadows(t *testing.T) {
	run := startEffectRun(t)
	run.runSteps(`PUT rules/all {"name":"All","on":{"on":"conversation_opened","inbox":"i"},"steps":[{"assign":{"team":"t"}}]};
		PUT rules/vip {"name":"VIP","on":{"on":"conversation_opened"},"when":{"field":"contact.tags","op":"has","value":"vip"},
		"steps":[{"assign":{"agent":"a"}}]}; POST rules/all/publish; POST rules/all/pause; POST rules/vip/publish`)
	wantTexts(t, run.runSteps("POST rules/all/resume"), "hides_rule")
	wantTexts(t, run.runSteps(`PUT rules/order {"rules":["vip"]}`), "!warnings")
	wantTexts(t, run.runSteps(`PUT rules/order {"rules":["all"]}`), "rule_partly_hidden", "!hides_rule")
}
