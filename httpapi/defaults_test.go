package httpapi

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

const stepsFormFromKim = `POST inboxes/web/forms {"form":"quote","from":{"address":"kim@example.com"}};`

func TestNewInboxWithATeamAssignsLeadsAndMessages(t *testing.T) {
	run := startEffectRun(t)
	wantTexts(t, run.runSteps(`PUT inboxes/web {"name":"Web","assignment":{"team":"t"}}`), `"mode":"rotation"`, "!warnings")
	wantTexts(t, run.runSteps(stepsFormFromKim), `"assignee":"a"`)
	wantTexts(t, run.runSteps(`POST inboxes/web/messages {"id":"m","from":{"address":"lee@example.com"}}`), `"assignee":"b"`)
}

func TestNewInboxKeepsWhatItsRequestSays(t *testing.T) {
	run := startEffectRun(t)
	wantTexts(t, run.runSteps(`PUT inboxes/claims {"name":"C","assignment":{"mode":"manual","team":"t"}}`), `"mode":"manual"`, "!warnings")
	wantTexts(t, run.runSteps(`PUT inboxes/web {"name":"Web"}`), `"mode":"manual"`, `"forms":"assign"`)
	wantTexts(t, run.runSteps(stepsFormFromKim+"GET conversations?inbox=web"), `"status":"open"`, `"reason":"mode"`)
}

func TestHoursAloneHoldNothing(t *testing.T) {
	run := startEffectRun(t)
	run.runSteps(`PUT inboxes/web {"name":"Web","assignment":{"team":"t","hours":"closed"}}`)
	wantTexts(t, run.runSteps(stepsFormFromKim), `"assignee":"a"`)
}

func TestPutWithoutAModeKeepsItAndItsTarget(t *testing.T) {
	run := startEffectRun(t)
	const rename = `PUT inboxes/i {"name":"Renamed"}`
	wantTexts(t, run.runSteps(rename), `"mode":"rotation"`, `"team":"t"`)
	wantTexts(t, run.runSteps(`inbox assignment {"mode":"default_assignee","agent":"c"};`+rename), `"mode":"default_assignee"`, `"agent":"c"`)
	wantTexts(t, run.runSteps(`PUT inboxes/i {"name":"I","assignment":{"mode":"manual"}}`), `"mode":"manual"`, `"agent":null`)
	wantTexts(t, run.runSteps(`PUT inboxes/i {"name":"I","assignment":{"team":"t"}}`), `"mode":"manual"`, "manual_mode")
	wantTexts(t, run.runSteps("inbox assignment.mode null"), `"mode":"rotation"`)
}

func TestKeyThatExpiresDuringAPutResetsNothing(t *testing.T) {
	for _, tc := range []struct{ path, stored, kept string }{
		{"contacts/kim", `{"name":"First","blocked":true}`, `"blocked":true`},
		{"inboxes/web", `{"name":"First","assignment":{"team":"t"}}`, `"mode":"rotation"`},
	} {
		run := startEffectRun(t)
		run.send("PUT", tc.path, tc.stored, "Idempotency-Key", "reused")
		run.cluster.afterEntry = func(entry fsm.Entry) {
			if len(entry.Items) > 0 { // not the fence of a read
				run.cluster.nowMs += store.KeyLifetimeMs
			}
		}
		wantTexts(t, run.send("PUT", tc.path, `{"name":"Second"}`, "Idempotency-Key", "reused").body, "idempotency_key_reused")
		wantTexts(t, run.runSteps("GET "+tc.path), `"name":"First"`, tc.kept)
	}
}

func TestEscalationCountsOfficeHoursByDefault(t *testing.T) {
	for hours, wantAssignee := range map[string]string{"": "a", `,"hours":"always"`: "b"} {
		run := startEffectRun(t)
		run.runSteps(stepsClosedInbox + `team escalations [{"when":"no_reply","after_seconds":60,"do":"next","only_first":true` + hours + `}]`)
		wantTexts(t, run.runSteps("message 1; wait 2m; GET conversations/LAST"), `"assignee":"`+wantAssignee+`"`)
	}
}

func TestRuleWaitsWhereItsInboxWaits(t *testing.T) {
	for officeHours, want := range map[string]string{"": `"reason":"outside_hours"`, `,"office_hours":"ignore"`: `"assignee":"a"`} {
		run := startEffectRun(t)
		run.runSteps(stepsClosedInbox + `inbox assignment.outside_hours "wait";
			PUT rules/r {"name":"R","on":{"on":"conversation_opened"},"steps":[{"assign":{"team":"t"}}]` + officeHours + `}; POST rules/r/publish`)
		wantTexts(t, run.runSteps("message 1; GET conversations/LAST"), want)
	}
}

// An earlier release stored the zero value where a request omitted a field.
func TestDefaultsChangeNothingThatAnEarlierReleaseStored(t *testing.T) {
	run := startEffectRun(t)
	rule := store.RuleBody{On: store.Trigger{On: store.OnOpened}, Steps: []store.Step{{Assign: &store.AssignStep{Team: "t"}}}}
	run.cluster.mustApply(t, fsm.PutInbox{ID: "web", Name: "Web", Assignment: fsm.InboxAssignment{Team: "t"}})
	run.cluster.mustApply(t, fsm.PutRule{ID: "r", Name: "R", RuleBody: rule})
	for _, method := range []string{"PUT", "PATCH"} {
		wantTexts(t, run.runSteps(method+` inboxes/web {"name":"Web","assignment":{"team":"t"}}`),
			`"mode":"manual"`, `"forms":"rules"`, `"reply_goes_to":"inbox"`)
		wantTexts(t, run.runSteps(method+` rules/r {"name":"R","on":{"on":"conversation_opened"},"steps":[{"assign":{"team":"t"}}]}`),
			`"office_hours":"ignore"`)
	}
	wantTexts(t, run.runSteps(`PATCH rules/r {"office_hours":null}`), `"office_hours":"ignore"`)
	if stored, _ := run.cluster.state.Rules.ByID("r"); !store.IsSameRow(stored.Draft, rule) {
		t.Errorf("got the draft %+v, want %+v", stored.Draft, rule)
	}
}

func TestLeadClosedForLackOfARuleIsAProblem(t *testing.T) {
	const problems = "GET reports/problems"
	for _, remedy := range []string{
		`PATCH inboxes/web {"assignment":{"forms":"assign"}}`,
		`PATCH inboxes/web {"assignment":{"allow_unassigned_forms":true}}`,
		"wait 721h",
	} {
		run := startEffectRun(t)
		run.runSteps(`PUT inboxes/web {"name":"Web","assignment":{"team":"t","forms":"rules"}}`)
		wantTexts(t, run.runSteps(problems), "!leads_closed_unassigned")
		wantTexts(t, run.runSteps(stepsFormFromKim+"wait 1m;"+problems),
			"leads_closed_unassigned", "rondo inbox set web --forms assign", "rondo inbox set web --allow-unassigned-forms")
		wantTexts(t, run.runSteps(remedy+"; wait 1m;"+problems), "!leads_closed_unassigned")
	}
}

func TestFormInboxWithoutARuleHasOneProblemThatCanBeDismissed(t *testing.T) {
	run := startEffectRun(t)
	const problems = "wait 1m; GET reports/problems"
	run.runSteps(`PUT inboxes/web {"name":"Web","channel":{"kind":"form"},"assignment":{"team":"t","forms":"rules"}}`)
	wantTexts(t, run.runSteps(problems), "forms_unassigned")
	wantTexts(t, run.runSteps(stepsFormFromKim+problems), "leads_closed_unassigned", "!forms_unassigned")
	wantTexts(t, run.runSteps(`PATCH inboxes/web {"assignment":{"allow_unassigned_forms":true}};`+problems),
		"!leads_closed_unassigned", "!forms_unassigned")
}

func TestFormRuleOfAnInboxWithoutATeamIsNoProblem(t *testing.T) {
	run := startEffectRun(t)
	run.runSteps(`PUT inboxes/web {"name":"Web"};
		PUT rules/r {"name":"R","on":{"on":"form_submitted","inbox":"web"},"steps":[{"assign":{"team":"t","keep_open":true}}]}`)
	wantTexts(t, run.runSteps("POST rules/r/publish"), "!warnings")
	wantTexts(t, run.runSteps(stepsFormFromKim), `"assignee":"a"`)
	wantTexts(t, run.runSteps("GET ineffective-settings"), `{"items":[]}`)
}

func TestLeadThatARuleDiscardsIsNoProblem(t *testing.T) {
	run := startEffectRun(t)
	run.runSteps(`PUT inboxes/web {"name":"Web","assignment":{"team":"t","forms":"rules"}};
		PUT rules/r {"name":"R","on":{"on":"form_submitted","form":"quote"},"steps":[{"close":{}}]}; POST rules/r/publish`)
	wantTexts(t, run.runSteps(stepsFormFromKim), `"reason":"no_rule"`)
	wantTexts(t, run.runSteps("wait 1m; GET reports/problems"), "!leads_closed_unassigned")
}

// A laggingCluster is a node that has yet to apply the newest entries, unless it is asked for a linearizable read.
type laggingCluster struct {
	*fakeCluster
	applied *store.State
}

func (c laggingCluster) Borrow(index uint64) (*store.State, func()) {
	if index == 0 {
		return c.applied, func() {}
	}
	return c.fakeCluster.Borrow(index)
}

func TestNodeThatIsBehindAppliesNoDefaultToAnExistingInbox(t *testing.T) {
	run := startEffectRun(t)
	lagging := newHandler(t, laggingCluster{run.cluster, run.cluster.state.Clone()})
	run.runSteps(`PUT inboxes/web {"name":"Web","assignment":{"mode":"manual","team":"t"}}`)
	response := doRequest(lagging, "PUT", "/v1/inboxes/web", `{"name":"Renamed","assignment":{"team":"t"}}`)
	wantTexts(t, response.body, `"name":"Renamed"`, `"mode":"manual"`)
}

func TestNotifierGetsItsDefaultOnlyAtCreation(t *testing.T) {
	const put = `PUT connectors/n {"name":"N","kind":"slack"%s}`
	unstated, chosen := fmt.Sprintf(put, ""), fmt.Sprintf(put, `,"settings":{"notify":"chosen"}`)
	for _, tc := range []struct{ steps, want string }{
		{unstated, `"settings":{"notify":"work"}`},
		{unstated + ";" + unstated, `"settings":{"notify":"work"}`},
		{unstated + ";" + fmt.Sprintf(put, `,"settings":{"language":"de"}`), `"settings":{"language":"de","notify":"work"}`},
		{chosen + ";" + unstated, `"settings":{"notify":"chosen"}`},
		{chosen + "; DELETE connectors/n;" + unstated, `"settings":{"notify":"work"}`},
		{unstated + `; PATCH connectors/n {"settings":{"notify":null}};` + unstated, `"legacy_defaults":{"notify":"chosen"}`},
		{`PUT connectors/n {"name":"N","kind":"telegram","inbox":"i"};` + unstated, `"settings":{"notify":"work"}`},
		{unstated + `; PUT connectors/n {"name":"N","kind":"telegram","inbox":"i"}`, `"settings":{}`},
	} {
		wantTexts(t, startEffectRun(t).runSteps(tc.steps), tc.want)
	}
}
