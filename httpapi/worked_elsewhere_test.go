package httpapi

import (
	"fmt"
	"testing"
)

const stepsWorkedElsewhere = `inbox assignment {"unanswered_waits":"ignore","close_inactive_days":7};`

func TestOldLeadsWithoutRepliesOfferTheChoice(t *testing.T) {
	run := startEffectRun(t)
	for i := range 20 {
		run.runSteps(fmt.Sprint("message ", i))
	}
	wantTexts(t, run.runSteps("GET reports/problems"), "!replies_not_reported")
	wantTexts(t, run.runSteps("wait 200h; message new; GET reports/problems"), "replies_not_reported", "rondo inbox set i --worked-elsewhere")
	wantTexts(t, run.runSteps(stepsWorkedElsewhere), "closes_inactive", `"count":20`)
	wantTexts(t, run.runSteps("GET reports/problems"), "!replies_not_reported")
	wantTexts(t, run.runSteps("wait 11m; GET conversations/count?status=open"), `"count":1,`)
}

func TestUnseenRepliesAreNotMeasured(t *testing.T) {
	run := startEffectRun(t)
	wantTexts(t, run.runSteps(stepsWorkedElsewhere), "!replies_not_seen")
	wantTexts(t, run.runSteps(`team escalations [{"when":"no_reply","after_seconds":60,"do":"supervisors"}]`), "replies_not_seen")
	wantTexts(t, run.runSteps("inbox service_level.within_seconds 60"), "its service level target and the escalations of team")
	run.runSteps("message 1 2; wait 5m")
	wantTexts(t, run.runSteps("GET reports/waiting?from=1d"), `"not_measured":2`, `"unanswered":0`, `!"percent":0`)
	wantTexts(t, run.runSteps("GET reports/overview"), `"not_measured":2`, `!"percent":0`)
	wantTexts(t, run.runSteps("GET reports/problems"), "replies_not_seen", "!overdue", "!below_target")

	run.runSteps(stepsReplyByB) // replies do arrive, so the figures are real
	wantTexts(t, run.runSteps("GET reports/waiting?from=1d"), "!not_measured", `"unanswered":1`, `"percent":0`)
	wantTexts(t, run.runSteps("GET reports/problems"), "!replies_not_seen", "overdue")
}

func TestReleaseSaysWhatItMoves(t *testing.T) {
	run := startEffectRun(t)
	run.runSteps(`inbox assignment.forms "assign"; away b; POST inboxes/i/forms {"id":"f1","form":"f","from":{"address":"1"}}; wait 80h;
		POST inboxes/i/forms {"id":"f2","form":"f","from":{"address":"2"}}; available b`)
	wantTexts(t, run.runSteps(`POST agents/a/release {"to":"requeue"}`), `"release":{"requeued":2,"kept":0,"owners_changed":1}`)
	wantTexts(t, run.runSteps("GET agents/a/holdings"), `"contacts":1`)
}

func TestRuleGivesEffectToTheHoursOfAManualInbox(t *testing.T) {
	run := startEffectRun(t)
	run.runSteps(stepsClosedInbox + stepsManualInbox + `inbox assignment.outside_hours "wait";
		PUT rules/r {"name":"R","on":{"on":"form_submitted","form":"quote"},"steps":[{"assign":{"team":"t"}}]}`)
	const list = "POST rules/r/publish; GET ineffective-settings"
	wantTexts(t, run.runSteps(list), `{"items":[]}`)
	wantTexts(t, run.runSteps(`PATCH rules/r {"office_hours":"ignore"};`+list), "outside_hours has no effect")
}

func TestUndoneTransferIsNoManualAssignment(t *testing.T) {
	for _, transfer := range []string{`assignee {"agent":"b"}`, `team {"team":"u"}`, `team {"team":"empty"}`} {
		run := startEffectRun(t)
		run.runSteps(`PUT teams/u {"name":"U","members":[{"agent":"b"}]}; PUT teams/empty {"name":"E"}; message 1`)
		run.runSteps("PUT conversations/LAST/" + transfer)
		row, _ := run.cluster.state.Conversations.ByID(run.conversations[0])
		run.runSteps(fmt.Sprintf("POST decisions/%s/undo {}", run.cluster.state.LastDecision(row)))
		wantTexts(t, run.runSteps("GET reports/turns?team=t&from=1d"), `"by_hand":0`, `"kept":1`, `!"by_hand":1`, `!"passed_on":1`)
	}
}

func TestQueuedRequestsHaveNoReplyTimeWhereRepliesAreUnseen(t *testing.T) {
	run := startEffectRun(t)
	run.runSteps(stepsWorkedElsewhere + "away a; away b; message 1 2; wait 36s")
	wantTexts(t, run.runSteps("GET reports/waiting?from=1d"), `"not_measured":2`, `"waiting":2`)
}

func TestRuleThatIgnoresOfficeHoursForAllArrivalsDoesNotWarn(t *testing.T) {
	run := startEffectRun(t)
	run.runSteps(stepsClosedInbox + `inbox assignment.outside_hours "wait";
		PUT rules/r {"name":"R","on":{"on":"conversation_opened"},"steps":[{"assign":{"team":"t"}}]}`)
	wantTexts(t, run.runSteps(`PATCH rules/r {"office_hours":"ignore"}; POST rules/r/publish`), "!outside_hours")
	wantTexts(t, run.runSteps("GET reports/problems"), "!outside_hours")
}

func TestProblemOffersToRemoveWhatWaitsForUnseenReplies(t *testing.T) {
	const escalate = `team escalations [{"when":"no_reply","after_seconds":60,"do":"supervisors"}`
	for _, c := range []struct{ steps, want string }{
		{"team service_level.within_seconds 300", `"rondo team set t --sla-within="`},
		{"inbox service_level.within_seconds 300", `"rondo inbox set i --sla-within="`},
		{escalate + "]", `"rondo team set t --escalate="`},
		{escalate + `,{"when":"waiting","after_seconds":90,"do":"supervisors"}]`, "--escalate=STEP_TO_KEEP"},
	} {
		run := startEffectRun(t)
		run.runSteps(stepsWorkedElsewhere + c.steps)
		wantTexts(t, run.runSteps("GET reports/problems"), c.want, "!has no effect", "!--unanswered-waits")
	}
}

func TestQuicklyReversedTransferIsNoManualAssignment(t *testing.T) {
	for wait, want := range map[string]string{"59s": `!"by_hand":1`, "61s": `"by_hand":1`} {
		run := startEffectRun(t)
		run.runSteps(`message 1; PUT conversations/LAST/assignee {"agent":"b"}; wait ` + wait)
		run.runSteps(`PUT conversations/LAST/assignee {"agent":"a"}`)
		wantTexts(t, run.runSteps("GET reports/turns?team=t&from=1d"), `"kept":1`, want)
	}
}
