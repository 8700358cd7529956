package httpapi

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// These tests use the steps of effectRun. They begin on a Saturday at 09:00.
const (
	stepsExcludedTag = `team rotation.exclude_tags ["legal"]; POST conversations {"inbox":"i","from":{"address":"1"},"tags":["legal"]};`
	stepsBot         = `PUT agents/bot {"name":"Bot","kind":"bot"}; inbox assignment.bot "bot";`
	stepsInKlingon   = `POST conversations {"inbox":"i","from":{"address":"k"},"requires":{"language":"tlh"}};`
	stepsBreakOfA    = `PUT agents/a/presence {"status":"in_break"};`
	stepsMondayShift = `PUT schedules/s {"name":"S","zone":"UTC","presence":true,
		"shifts":[{"name":"day","days":["mon"],"from":"09:00","to":"17:00","agents":[{"agent":"a"},{"agent":"b"}]}]};`
)

func startWaitRun(t *testing.T, steps string) *effectRun {
	t.Helper()
	run := startEffectRun(t)
	run.runSteps(`PUT agents/boss {"name":"Boss","role":"admin"};` + steps)
	return run
}

// listCustomerProblems returns each problem as "CODE REASON COUNT", and checks that its filter lists those customers.
func (r *effectRun) listCustomerProblems(headers ...string) string {
	r.t.Helper()
	var list struct {
		Items []struct {
			Code      string
			Customers *struct {
				Count          int
				Reason, Filter string
			}
		}
	}
	if err := json.Unmarshal([]byte(r.send("GET", "reports/problems", "", headers...).body), &list); err != nil || list.Items == nil {
		r.t.Fatalf("no list of problems: %v", err)
	}
	var lines []string
	for _, p := range list.Items {
		if c := p.Customers; c != nil {
			lines = append(lines, strings.Join(strings.Fields(fmt.Sprintln(p.Code, c.Reason, c.Count)), " "))
			wantTexts(r.t, r.send("GET", "conversations/count?"+c.Filter, "", headers...).body, fmt.Sprintf(`"count":%d`, c.Count))
		}
	}
	return strings.Join(lines, ", ")
}

// countNotices returns how many records of the given types have notified the agent on a channel.
func (r *effectRun) countNotices(id store.AgentID, channel store.NotificationChannels, events ...store.EventType) (count int) {
	agent, _ := r.cluster.state.Agents.ByID(id)
	isToAgent := func(n store.Notice) bool { return n.Agent == agent.Handle && n.Channels&channel != 0 }
	for rec := range r.cluster.state.Records.From(store.RecordID{}) {
		if (len(events) == 0 || slices.Contains(events, rec.Event)) && slices.ContainsFunc(rec.Notices, isToAgent) {
			count++
		}
	}
	return count
}

// wantAfter runs steps, and checks the list and the admin's alerts so far.
func (r *effectRun) wantAfter(steps, problems string, alerts int) {
	r.t.Helper()
	r.runSteps(steps)
	if got := r.listCustomerProblems(); got != problems {
		r.t.Errorf("after %q: the problems are %q, want %q", steps, got, problems)
	}
	if got := r.countNotices("boss", store.ChannelList, store.QueueAlert, store.HeldAlert); got != alerts {
		r.t.Errorf("after %q: %d alerts, want %d", steps, got, alerts)
	}
}

func TestEveryWaitIsListedAndAlertsOnce(t *testing.T) {
	for _, c := range []struct{ reason, steps, atOnce, wait string }{
		{"queued", stepsAllAway + "message 1", "unstaffed", "4m"},
		{"queued", stepsInKlingon, "no_matching_agent", "4m"},
		{"queued", "team capacity.open 1; message 1 2 3", "at_capacity", "4m"},
		{"queued", stepsOffers + "message 1", "", "4m"},
		{"manual", stepsManualInbox + "message 1", "", "4m"},
		{"manual", stepsAllAway + `PUT inboxes/i {"name":"I","assignment":{"mode":"manual"}}; message 1`, "unstaffed", "4m"},
		{"unknown_sender", "inbox assignment.assign_unknown false; message 1", "", "4m"},
		{"known_without_owner", `inbox assignment.known_without_owner "team_inbox";
			PUT contacts/p {"name":"P","addresses":["1"]}; message 1`, "", "4m"},
		{"fallback", stepsAllAway + `team rotation.fallback {"to":"team_inbox","after_seconds":60}; message 1; wait 2m; available a`, "", "2m"},
		{"after_hours", stepsClosedInbox + `inbox assignment.outside_hours "team_inbox"; message 1; wait 48h`, "", "29m"},
		{"excluded_tag", stepsExcludedTag, "", "4m"},
		{"reserved", stepsOwnedByA + `away a; inbox assignment.when_owner_absent "wait"; message p@acme.example`, "", "4m"},
		{"reserved", `team capacity.open 1; inbox assignment {"mode":"default_assignee","agent":"a"}; message 1 2`, "", "4m"},
		{"rule", `PUT rules/r {"name":"R","on":{"on":"conversation_opened"},"steps":[{"wait":{"seconds":86400}},{"assign":{"team":"t"}}]};
			POST rules/r/publish {}; message 1`, "", "4m"},
		{"bot", stepsBot + "message 1; wait 3m; message 1", "", "1m"},
		{"bot", `PUT agents/bot {"name":"Bot","kind":"bot"}; inbox assignment {"mode":"default_assignee","agent":"bot"}; message 1`, "", "4m"},
		{"on_hold", "message 1; DELETE conversations/LAST/assignee", "", "29m"},
		{"assignee_absent", "message 1; wait 1h; away a", "", "29m"},
		{"assignee_absent", "message 1;" + stepsBreakOfA, "", "89m"},
		{"escalation", `away b; team escalations [{"when":"no_reply","after_seconds":60,"do":"next"}]; message 1`, "escalation_blocked", "29m"},
	} {
		t.Run(c.reason, func(t *testing.T) {
			run := startWaitRun(t, c.steps)
			early, late := "", "long_wait "+c.reason+" 1"
			if c.atOnce != "" {
				early = c.atOnce + " " + c.reason + " 1"
				late = early
			}
			run.wantAfter("wait "+c.wait, early, 0)
			run.wantAfter("wait 61s", late, 1)
			run.wantAfter("wait 1h", late, 1)
			run.wantAfter("close", "", 1)
		})
	}
}

func TestStuckCustomerDoesNotMuteLaterOnes(t *testing.T) {
	run := startWaitRun(t, stepsInKlingon)
	run.wantAfter("wait 1h", "no_matching_agent queued 1", 1)
	run.wantAfter(stepsAllAway+"message 1 2 3; wait 1m;"+stepsOtherInbox+"wait 3m", "unstaffed queued 5", 1)
	run.wantAfter("wait 1h", "unstaffed queued 5", 2)
}

func TestTransferredWaitAlertsItsNewTeam(t *testing.T) {
	run := startWaitRun(t, stepsAllAway+`PUT teams/u {"name":"U","rotation":{"alert_after_seconds":0}};
		message 1 2; PUT conversations/LAST/team {"team":"u"}; wait 1h`)
	run.wantAfter(`wait 24h; PUT conversations/LAST/team {"team":"t"}; wait 1s`, "unstaffed queued 2", 2)
}

func TestOnlyWorkingTimeCounts(t *testing.T) {
	for name, hours := range map[string]string{"office hours": stepsClosedInbox, "shifts": stepsMondayShift} {
		t.Run(name, func(t *testing.T) {
			run := startWaitRun(t, hours+"team rotation.alert_after_seconds 36000;"+stepsInKlingon)
			run.wantAfter("wait 47h", "closed 1", 0)
			if got := run.countNotices("boss", store.ChannelList); got != 0 {
				t.Errorf("%d notifications over the weekend, want none", got)
			}
			run.wantAfter("wait 2h", "no_matching_agent queued 1", 0)
			run.wantAfter("wait 168h", "no_matching_agent queued 1", 0)
			run.wantAfter("wait 61m", "no_matching_agent queued 1", 1)
		})
	}
}

func TestNormalSetupsRaiseNoAlert(t *testing.T) {
	for name, c := range map[string]struct{ steps, problems string }{
		"intended manual inbox": {stepsAllAway + stepsManualInbox + `inbox assignment.unclaimed_waits "ignore"; message 1`, ""},
		"listed manual inbox":   {stepsManualInbox + `inbox assignment.unclaimed_waits "list"; message 1`, "long_wait manual 1"},
		"intended exclusion":    {`inbox assignment.excluded_waits "ignore";` + stepsExcludedTag, ""},
		"unreported replies":    {`inbox assignment.unanswered_waits "ignore"; message 1; away a`, ""},
		"answered":              {"message 1;" + stepsReplyByB + "away a", ""},
		"answered by the bot":   {stepsBot + `message 1; as bot POST conversations/LAST/messages {"id":"r","direction":"outbound"}`, ""},
		"outbound":              {stepsReplyByB + stepsAllAway, ""},
		"snoozed":               {stepsManualInbox + `message 1; POST conversations/LAST/snooze {"until":"2026-11-21T09:58:00Z"}`, ""},
		"owner at lunch":        {stepsOwnedByA + stepsBreakOfA + `inbox assignment.when_owner_absent "wait"; message p@acme.example`, ""},
		"team without statuses": {`team members [{"agent":"c"}]; team rotation.assign_to "anyone"; message 1`, ""},
	} {
		t.Run(name, func(t *testing.T) { startWaitRun(t, c.steps).wantAfter("wait 1h", c.problems, 0) })
	}
}

func TestAssigneeWithoutAStatusIsAbsentBeforeTheFirstShift(t *testing.T) {
	run := startWaitRun(t, `PUT agents/new {"name":"New"}; team rotation.assign_to "anyone"; message 1;
		PUT conversations/LAST/assignee {"agent":"new"}`)
	run.wantAfter("wait 1m", "", 0)
	run.runSteps(`PUT schedules/s {"name":"S","zone":"UTC","presence":true,
		"shifts":[{"name":"day","days":["mon"],"from":"09:00","to":"17:00","agents":[{"agent":"new"}]}]}`)
	run.wantAfter("wait 31m", "long_wait assignee_absent 1", 1)
}

func TestManyHoldsShareOneAlert(t *testing.T) {
	run := startWaitRun(t, "")
	for i := range 20 {
		run.runSteps(fmt.Sprintf("message %d; DELETE conversations/LAST/assignee; wait 1s", i))
	}
	run.wantAfter("wait 2h", "long_wait on_hold 20", 1)
}

func TestAlertsAndProblemsFollowAccess(t *testing.T) {
	run := startWaitRun(t, stepsManualInbox+`inbox access [{"agent":"a"}]; team supervisors [{"agent":"c"}]; message 1`)
	run.wantAfter("wait 10m", "long_wait manual 1", 1) // the team's supervisor has no access
	if got := run.listCustomerProblems("Rondo-Actor", "agent:c"); got != "" {
		t.Errorf("a supervisor without access sees %q", got)
	}
	run.wantAfter(`inbox access [{"agent":"a"},{"agent":"c"}]; message 2; wait 10m`, "long_wait manual 2", 1)
	if got := run.countNotices("c", store.ChannelList, store.QueueAlert); got != 1 {
		t.Errorf("the team's supervisor got %d alerts, want 1", got)
	}
	wantTexts(t, run.runSteps("team supervisors []; DELETE agents/boss; GET reports/problems"), "no_alert_recipient")
}

func TestRemovedSettingSaysHowToRouteItsCustomers(t *testing.T) {
	for reason, steps := range map[string]string{
		"excluded_tag":   stepsExcludedTag + "team rotation.exclude_tags []",
		"after_hours":    stepsClosedInbox + `inbox assignment.outside_hours "team_inbox"; message 1; inbox assignment.outside_hours "assign"`,
		"outside_hours":  stepsClosedInbox + `inbox assignment.outside_hours "wait"; message 1; inbox assignment.outside_hours "assign"`,
		"unknown_sender": "inbox assignment.assign_unknown false; message 1; inbox assignment.assign_unknown true",
		"manual":         "team auto_assign false; message 1; team auto_assign true",
		"fallback":       stepsAllAway + `team rotation.fallback {"to":"team_inbox"}; message 1; available a; team rotation.fallback null`,
	} {
		t.Run(reason, func(t *testing.T) {
			run := startWaitRun(t, "")
			response := run.runSteps(steps)
			flags := regexp.MustCompile(`the 1 that arrived earlier \(rondo conversation bulk requeue --(.*?) --yes`).FindStringSubmatch(response)
			if flags == nil {
				t.Fatalf("no warning in %s", response)
			}
			query := strings.NewReplacer(" --", "&", " ", "=").Replace(flags[1])
			wantTexts(t, run.runSteps("GET conversations/count?"+query), `"count":1`)
			wantTexts(t, run.runSteps("POST conversations/LAST/requeue {}"), `"assignee":"a"`)
		})
	}
}

func TestRemovedSettingCountsOnlyVisibleCustomers(t *testing.T) {
	for actor, want := range map[string]string{"agent:a": "earlier_unassigned", "agent:c": "!earlier_unassigned"} {
		run := startWaitRun(t, `inbox access [{"agent":"a"}]; team supervisors [{"agent":"a"},{"agent":"c"}]; team auto_assign false; message 1`)
		wantTexts(t, run.send("PATCH", "teams/t", `{"auto_assign":true}`, "Rondo-Actor", actor).body, `"auto_assign":true`, want)
	}
}

func TestStaffingProblemLeadsToItsTeam(t *testing.T) {
	run := startWaitRun(t, stepsAllAway+"message 1")
	wantTexts(t, run.runSteps("GET reports/problems"), "unstaffed", "rondo team rotation t")
}

func TestNotifierDefaultYieldsToOwnChoice(t *testing.T) {
	const notifier = `PUT connectors/mail {"name":"Mail","kind":"smtp","settings":{"notify":%q}};`
	run := startWaitRun(t, "away b")
	wantEmails := func(steps string, agent store.AgentID, want int) {
		t.Helper()
		before := run.countNotices(agent, store.ChannelEmail)
		run.runSteps(steps)
		if got := run.countNotices(agent, store.ChannelEmail) - before; got != want {
			t.Errorf("%q sends %s %d emails, want %d", steps, agent, got, want)
		}
	}
	writeBackPreferences := func(old, replacement string) string {
		var read struct{ Notifications json.RawMessage }
		if err := json.Unmarshal([]byte(run.runSteps("GET agents/a/preferences")), &read); err != nil {
			t.Fatal(err)
		}
		return `PUT agents/a/preferences {"notifications":` + strings.ReplaceAll(string(read.Notifications), old, replacement) + "};"
	}
	wantEmails(fmt.Sprintf(notifier, "chosen")+"message 1", "a", 0)
	wantEmails(writeBackPreferences("", "")+fmt.Sprintf(notifier, "work")+"message 2", "a", 1)
	wantTexts(t, run.runSteps("GET reports/problems"), `"no_email_address"`)
	wantEmails("message 2", "a", 0)
	wantEmails("close; message 2", "a", 1)
	wantEmails(`PUT conversations/LAST/assignee {"agent":"c"}; close`, "c", 1)
	wantEmails(stepsInKlingon, "boss", 0)
	wantEmails("wait 6m", "boss", 1)
	wantEmails(writeBackPreferences("", "")+fmt.Sprintf(notifier, "chosen")+"message 3;"+fmt.Sprintf(notifier, "work"), "a", 0)
	wantEmails(writeBackPreferences(`"email":true`, `"email":false`)+"message 4; close; message 4;"+stepsManualInbox+"message 5", "a", 0)
	wantEmails(`PUT agents/a/preferences {"notifications":{}}; message 6`, "a", 1)
	wantEmails(`PUT agents/a/preferences {"notifications":{"new_work":{"stream":false}}}; message 7`, "a", 1)
	wantEmails(`PUT agents/a/preferences {"notifications":{"new_work":{"email":false}}}; message 8`, "a", 0)
}
